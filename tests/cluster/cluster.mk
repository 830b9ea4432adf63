# Every test_*.c and test_*.sh in this folder is a test on real nodes.
.PHONY: cluster-test cluster-check cluster-slow alerts-test haproxy-test deb-test chroot-test

CLUSTER_SCRIPTS := $(wildcard tests/cluster/test_*.sh)
CLUSTER_ALL     := $(sort $(CLUSTER_SCRIPTS) $(CLUSTER_TESTS))
# Those of `make check`, the longest first. `make check-slow` runs the others.
CLUSTER_CHECKED := $(addprefix $(BUILD)/tests/cluster/test_,members crash catch_up) \
                   $(patsubst %,tests/cluster/test_%.sh,up backup dialects)

run_cluster = TEST_JOBS=3 tests/run.sh cluster $(foreach t,$(1),"$(t) $(BINARIES)")

tests: $(CLUSTER_TESTS)

$(CLUSTER_TESTS): %: %.o $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

cluster-test: $(BINARIES) $(CLUSTER_TESTS) $(POWER) ## kill, restart and replace real nodes under load
	@$(call run_cluster,$(CLUSTER_ALL))

cluster-check: $(BINARIES) $(CLUSTER_CHECKED)
	@$(call run_cluster,$(CLUSTER_CHECKED))

cluster-slow: $(BINARIES) $(CLUSTER_TESTS) $(POWER)
	@$(call run_cluster,$(filter-out $(CLUSTER_CHECKED),$(CLUSTER_ALL)))

alerts-test: $(BINARIES) ## test the Prometheus alert rules (as root: installs promtool)
	@cluster-config/tools/deps.sh run monitoring
	@tests/cluster/test_monitoring.sh $(BINARIES)

haproxy-test: has-node $(BINARIES) ## test the sample HAProxy configuration (as root: installs haproxy)
	@cluster-config/tools/deps.sh run haproxy
	@tests/cluster/test_haproxy.sh $(BINARIES)

# SUITE=bookworm or trixie
deb-test: ## install, run and remove the package in a clean chroot (as root)
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot_deb.sh $(or $(SUITE),bookworm)

# SUITE=bookworm or trixie
chroot-test: ## `make up` in a bare chroot of SUITE=bookworm|trixie (as root): CHECK=1 SUDO=1 BACKPORTS=retired
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot.sh $(or $(SUITE),bookworm)
