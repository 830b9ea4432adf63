# Every test_*.c and test_*.sh in this folder is a test on real nodes.
.PHONY: cluster-test alerts-test haproxy-test deb-test chroot-test

CLUSTER_SCRIPTS := $(wildcard tests/cluster/test_*.sh)

tests: $(CLUSTER_TESTS)

$(CLUSTER_TESTS): %: %.o $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

cluster-test: $(BINARIES) $(CLUSTER_TESTS) $(POWER) ## kill, restart and replace real nodes under load
	@TEST_LIMIT=420 TEST_JOBS=3 tests/run.sh cluster \
	    $(foreach t,$(sort $(CLUSTER_SCRIPTS) $(CLUSTER_TESTS)),"$(t) $(BUILD)/florind $(BUILD)/florinctl")

alerts-test: $(BINARIES) ## test the Prometheus alert rules (as root: installs promtool)
	@cluster-config/tools/deps.sh run monitoring
	@tests/cluster/test_monitoring.sh $(BINARIES)

haproxy-test: $(BINARIES) ## test the sample HAProxy configuration (as root: installs haproxy)
	@cluster-config/tools/deps.sh run haproxy
	@tests/cluster/test_haproxy.sh $(BINARIES)

# SUITE=bookworm or trixie
deb-test: ## install, run and remove the package in a clean chroot (as root)
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot_deb.sh $(or $(SUITE),bookworm)

# SUITE=bookworm or trixie
chroot-test: ## `make up` in a bare chroot of SUITE=bookworm|trixie (as root)
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot.sh $(or $(SUITE),bookworm)
