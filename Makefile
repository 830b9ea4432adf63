# Florin: every command a person types. `make help` and `make help-all` list them.

# Searching the built-in rules for each dependency file takes most of the time of a start.
MAKEFLAGS += --no-builtin-rules
SHELL    := /bin/bash
.SHELLFLAGS := -o pipefail -c
VERSION  := $(shell sed -n 's/.*define FLORIN_RELEASE "\(.*\)"/\1/p' statemachine/base/feature_level.h)
BUILD    ?= build
SANITIZE ?=
DEFINES  ?=
WERROR   ?= -Werror
JOBS     ?= $(shell nproc)
CC       ?= cc
ifeq ($(origin CC),default)
CC := gcc
endif

WARNINGS := -Wall -Wextra $(WERROR) -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes \
            -Wpointer-arith -Wvla -Wformat=2 -Wno-format-nonliteral
# What a compiler only suspects, by how it has put functions into each other, stops no other one.
WARNINGS += $(if $(WERROR),$(addprefix -Wno-error=,maybe-uninitialized array-bounds stringop-overflow stringop-overread))
# GCC checks these too. Clang extends them to every enum, and to partly designated initializers.
ifneq ($(findstring clang,$(CC)),)
WARNINGS += -Wno-sign-conversion -Wno-implicit-int-conversion -Wno-missing-field-initializers
endif
HARDEN   := -fstack-protector-strong -fPIE
ifneq ($(filter x86_64-% i686-%,$(shell $(CC) -dumpmachine 2>/dev/null)),)
HARDEN += -fcf-protection
endif
# DEV=1 compiles several times faster, for the edit and test loop.
OPTIMIZE ?= $(if $(DEV),-O0 -g1 -pipe -Wno-format-truncation -Wno-maybe-uninitialized,-O3 -g)
ifneq ($(SANITIZE),)
# -g1: the lines for reports; all else of -g takes the compiler a fifth of its time.
OPTIMIZE := -O1 -g1 -fno-omit-frame-pointer -fsanitize=$(SANITIZE)
# The sanitizers' own code makes the compiler see what is not there.
ifeq ($(findstring clang,$(CC)),)
WARNINGS += -Wno-maybe-uninitialized -Wno-format-truncation -Wno-stringop-overflow
endif
ifneq ($(findstring undefined,$(SANITIZE)),)
OPTIMIZE += -fno-sanitize-recover=undefined
endif
else ifeq ($(DEV),)
HARDEN += -fstack-clash-protection -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2
endif
CFLAGS  += -std=gnu11 $(WARNINGS) $(HARDEN) $(OPTIMIZE) $(DEFINES) -I. -MMD -MP -pthread
LDFLAGS += -pie -Wl,-z,relro,-z,now,--as-needed -pthread
ifneq ($(SANITIZE),)
LDFLAGS += -fsanitize=$(SANITIZE)
endif
# Test builds link some 200 programs, so they use mold where it is installed. By default it
# returns while a child still has the output open, and running that then fails with ETXTBSY.
ifneq ($(SANITIZE)$(DEV),)
LDFLAGS += $(if $(shell command -v mold),-fuse-ld=mold -Xlinker --no-fork)
endif
CCACHE ?= $(shell command -v ccache)
GLIB_CFLAGS = $(patsubst -I%,-isystem %,$(shell pkgconf --cflags-only-I glib-2.0))
# msgpack-c's package and library are called one way or the other by Debian release; both have
# msgpack.h.
LIBS := -lraft -luv -llmdb -lmsgpackc -lcivetweb -lyajl -ljansson -lssl -lcrypto -lsodium -lisal -lcurl -lsystemd \
        -lsqlite3 -lcsv -lxlsxwriter -lpq -lglib-2.0 -lzstd -ljose -lrabbitmq -lm
ifneq ($(wildcard /usr/lib/*/libmsgpack-c.so),)
LIBS := $(subst -lmsgpackc,-lmsgpack-c,$(LIBS))
endif

# V=1 shows the compiler's whole lines.
say = $(if $(V),,@echo "  $(1) $@";)

# The files below folder $(1), at any depth, whose names match $(2).
below   = $(sort $(shell find $(1) -name node_modules -prune -o -name '$(2)' -print 2>/dev/null))
objects = $(patsubst %.c,$(BUILD)/%.o,$(call below,$(1),*.c))

STATEMACHINE_OBJECTS := $(call objects,statemachine)
CONSENSUS_OBJECTS    := $(call objects,consensus)
API_OBJECTS          := $(call objects,api)
CONFIG_OBJECTS       := $(filter-out %/ctl_main.o %/site_main.o,$(call objects,cluster-config))
NODE_OBJECTS         := $(filter-out %/main.o,$(call objects,node))
ALL_OBJECTS := $(STATEMACHINE_OBJECTS) $(CONSENSUS_OBJECTS) $(API_OBJECTS) $(CONFIG_OBJECTS) \
               $(NODE_OBJECTS)
# florinctl decodes log entries to replay an archive, and resolves names and reads files as a node does.
SITE_OBJECTS := $(call objects,cluster-config/site)
CTL_OBJECTS := $(filter-out $(SITE_OBJECTS),$(CONFIG_OBJECTS)) $(STATEMACHINE_OBJECTS) \
               $(BUILD)/consensus/replica/entry.o \
               $(BUILD)/consensus/os/resolver.o $(BUILD)/consensus/os/monotonic.o \
               $(BUILD)/api/http/resolve.o $(BUILD)/api/codec/writer.o $(call objects,api/files) \
               $(BUILD)/api/tls/certificate_path.o

BINARIES := $(BUILD)/florind $(BUILD)/florinctl
SITE     := $(BUILD)/florin-site

# Tests: every tests/unit/test_*.c, tests/cluster/test_*.c, tests/bench/bench_*.c is a program; what
# else lies beside them is linked into them. The simulator's parts serve unit tests too.
programs = $(patsubst %.c,$(BUILD)/%,$(wildcard $(1)))
# Programs of tests link against archives, so that only what a program uses comes in: a test may
# bring a fake of its own for the rest.
ROOMS_ARCHIVE   := $(BUILD)/librooms.a
SIM_OBJECTS     := $(call objects,tests/sim)
SIM_ARCHIVE     := $(BUILD)/tests/libsim.a
UNIT_TESTS      := $(call programs,$(call below,tests/unit,test_*.c))
UNIT_PARTS      := $(filter-out $(UNIT_TESTS:=.o),$(call objects,tests/unit))
CLUSTER_TESTS   := $(call programs,tests/cluster/test_*.c)
CLUSTER_PARTS   := $(filter-out $(CLUSTER_TESTS:=.o),$(call objects,tests/cluster))
CLUSTER_SCRIPTS := $(wildcard tests/cluster/test_*.sh)
SECURITY_TESTS   := $(call programs,tests/security/test_*.c)
SECURITY_PARTS   := $(filter-out $(SECURITY_TESTS:=.o),$(call objects,tests/security))
SECURITY_SCRIPTS := $(wildcard tests/security/test_*.sh)
BENCHES         := $(call programs,tests/bench/bench_*.c)
FAILPOINTS      := $(BUILD)/asan/tests/failpoints/failpoints
BENCH_PARTS     := $(filter-out $(BENCHES:=.o) %/slow_file.o,$(call objects,tests/bench))
FUZZ_TARGETS    := $(call programs,tests/fuzz/fuzz_*.c)
SIM             := $(BUILD)/tests/sim/sim
SCENARIOS       := $(BUILD)/tests/scenarios/runner
# Of the fault-injection suite: what judges a history (the runner and the tests use it too).
CHECKER_ARCHIVE := $(BUILD)/jepsen/libchecker.a
CHECKER_OBJECTS := $(call objects,jepsen/history jepsen/checks jepsen/html)
CHECKER         := $(BUILD)/jepsen/checker
# ... and what runs the cluster, its clients and its faults.
JEPSEN          := $(BUILD)/jepsen/jepsen
JEPSEN_OBJECTS  := $(BUILD)/jepsen/main.o $(call objects,jepsen/runner)
POWER           := $(BUILD)/jepsen/power.so
NAMES           := $(BUILD)/jepsen/names.so
COPY_BALANCE    := $(BUILD)/tests/e2e/support/copy_balance
APPEND_COMMANDS := $(BUILD)/tests/e2e/support/append_commands
SLOW_DISK       := $(BUILD)/tests/e2e/support/slow_disk.so
MODEL           := $(BUILD)/tests/model/model

.PHONY: all help help-all deps test-deps up down replace status clean check quick tests tidy tidy-changed lint unit scenarios model sim \
        sim-guards sim-mutants install deb deb-test alerts-test haproxy-test asan tsan \
        cluster-test security-test failpoints \
        fuzz fuzz-programs fuzz-regress bench bench-state bench-size count count-apply count-node count-renew chroot-test \
        jepsen jepsen-short check-timed check-untimed check-slow check-slow-timed check-slow-untimed \
        asan-programs asan-untimed unit-programs
.SECONDARY:

all: $(BINARIES) $(SITE) ## build florind, florinctl and florin-site
	@: # says nothing when there is nothing to do

HELP_RUN     := up play demo status down clean
HELP_DEVELOP := all quick unit e2e lint docs docs-test check check-slow
HELP_PACKAGE := install deb client

# Each target that has a `##` comment, as "NAME DESCRIPTION".
described = sed -n 's/^\([a-z0-9-]*\):.*\#\# /\1 /p' Makefile $(FRAGMENTS)
as_table  = while read -r name text; do printf '  make %-$(1)s %s\n' "$$name" "$$text"; done
help_group = echo $(1); for t in $(2); do $(described) | grep "^$$t "; done | $(call as_table,11)

help:
	@$(call help_group,Run,$(HELP_RUN))
	@$(call help_group,Develop,$(HELP_DEVELOP))
	@$(call help_group,Package,$(HELP_PACKAGE))
	@echo '`make help-all` lists the other targets: single test suites, benchmarks and tools.'

help-all:
	@$(described) | grep -v $(patsubst %,-e '^% ',$(HELP_RUN) $(HELP_DEVELOP) $(HELP_PACKAGE)) | \
	    sort | $(call as_table,16)

$(BUILD)/%.o: %.c | $(BUILD)/.checked
	@mkdir -p $(@D)
	$(call say,CC)$(CCACHE) $(CC) $(CPPFLAGS) $(CFLAGS) -c $< -o $@

# The driver uses fields of struct raft and this release's memory ownership rules.
$(BUILD)/.checked: $(wildcard /usr/include/raft.h)
	@mkdir -p $(BUILD)
	@v=$$(sed -n 's/^#define RAFT_VERSION_\(MAJOR\|MINOR\|RELEASE\) //p' /usr/include/raft.h 2>/dev/null | paste -sd.); \
	if [ "$$v" != 0.22.1 ]; then \
	    echo "florin needs libraft 0.22.1, found '$${v:-none}': run 'make deps' as root" >&2; exit 1; \
	fi
	@touch $@

$(BUILD)/node/main.o $(BUILD)/cluster-config/ctl/ctl_main.o $(BUILD)/api/metrics/metrics.o: CFLAGS += -DFLORIN_VERSION='"$(VERSION)"'
$(BUILD)/statemachine/base/zone.o $(BUILD)/statemachine/base/fold.o \
    $(BUILD)/api/v1/reopening/locks.o: CFLAGS += $(GLIB_CFLAGS)

$(BUILD)/florind: $(BUILD)/node/main.o $(filter-out $(CONFIG_OBJECTS),$(ALL_OBJECTS)) \
                  $(call objects,cluster-config/config cluster-config/archive)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

ifeq ($(SANITIZE),thread)
$(BUILD)/florind: $(BUILD)/tests/tsan_close.o
endif

$(BUILD)/florinctl: $(BUILD)/cluster-config/ctl/ctl_main.o $(CTL_OBJECTS)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(SITE): $(SITE_OBJECTS) $(call objects,cluster-config/config cluster-config/os statemachine/base)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(ROOMS_ARCHIVE): $(ALL_OBJECTS)
$(SIM_ARCHIVE): $(filter-out %/main.o %/sim_main.o,$(SIM_OBJECTS))
$(CHECKER_ARCHIVE): $(CHECKER_OBJECTS)
$(ROOMS_ARCHIVE) $(SIM_ARCHIVE) $(CHECKER_ARCHIVE):
	@mkdir -p $(@D)
	@rm -f $@
	$(call say,AR)ar rcs $@ $^

TEST_ARCHIVES := $(CHECKER_ARCHIVE) $(SIM_ARCHIVE) $(ROOMS_ARCHIVE)

# The simulator's archive has functions with the same names as a real node's.
NODE_TEST := $(BUILD)/tests/unit/node/test_node_loop
$(filter-out $(NODE_TEST),$(UNIT_TESTS)): %: %.o $(UNIT_PARTS) $(TEST_ARCHIVES)
$(NODE_TEST): %: %.o $(ROOMS_ARCHIVE)
$(UNIT_TESTS):
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -lcmocka -o $@

$(BUILD)/tests/unit/api/test_api_openapi: LIBS += -lyaml
$(BUILD)/tests/unit/node/test_trial: LIBS += -Wl,--wrap=replay_caches_load,--wrap=machine_end_entry
$(BUILD)/tests/unit/node/test_follower: LIBS += -Wl,--wrap=pace_yield,--wrap=feed_source_head,--wrap=read_model_download
$(BUILD)/tests/unit/api/test_issuing: LIBS += -Wl,--wrap=callee_find,--wrap=commands_apply

$(SCENARIOS): $(call objects,tests/scenarios) $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(COPY_BALANCE) $(APPEND_COMMANDS): %: %.o $(ROOMS_ARCHIVE)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(MODEL): $(call objects,tests/model) $(ROOMS_ARCHIVE)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(SIM): $(SIM_OBJECTS) $(ROOMS_ARCHIVE)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(CHECKER): $(BUILD)/jepsen/checker_main.o $(CHECKER_ARCHIVE) $(ROOMS_ARCHIVE)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(SECURITY_TESTS): %: %.o $(SECURITY_PARTS) $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(JEPSEN): $(JEPSEN_OBJECTS) $(CHECKER_ARCHIVE) $(CLUSTER_PARTS) $(ROOMS_ARCHIVE)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

# Loaded before a node: no checked wrappers, it defines the functions that they would replace.
$(POWER): $(wildcard jepsen/power/*.c) jepsen/power/power.h jepsen/power/power_private.h
$(NAMES): jepsen/names/names.c
$(SLOW_DISK): tests/e2e/support/slow_disk.c
$(POWER) $(NAMES) $(SLOW_DISK): | $(BUILD)/.checked
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(filter-out -fPIE -D_FORTIFY_SOURCE=2 -fsanitize=% -MMD -MP,$(CFLAGS)) -fPIC -shared $(filter %.c,$^) -ldl -o $@

$(BUILD)/tests/failpoints/failpoints $(CLUSTER_TESTS): %: %.o $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

$(BENCHES): %: %.o $(BENCH_PARTS) $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -lm -o $@

# A fuzz target with a small main that feeds it files, for any compiler ...
$(FUZZ_TARGETS:=.replay): %.replay: %.o $(BUILD)/tests/fuzz/replay_main.o $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

# ... and with libFuzzer (clang).
$(FUZZ_TARGETS:=.fuzz): %.fuzz: %.o $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(filter-out -fsanitize=%,$(LDFLAGS)) -fsanitize=fuzzer,address,undefined $^ $(LIBS) -o $@

# The assembler takes the API's reference into the program.
# ccache does not notice changes to embedded files.
$(BUILD)/api/v1/openapi.o $(BUILD)/jepsen/html/report_assets.o \
    $(BUILD)/cluster-config/ctl/files/workbook.o: export CCACHE_DISABLE := 1
$(BUILD)/cluster-config/ctl/files/workbook.o: cluster-config/ctl/files/workbook.py
$(BUILD)/api/v1/openapi.o: api/openapi.yaml
$(BUILD)/jepsen/html/report_assets.o: jepsen/html/report.css jepsen/html/report.js

-include $(call below,$(addprefix $(BUILD)/,statemachine consensus api cluster-config node jepsen tests),*.d)

# --- people -------------------------------------------------------------------------------------

deps: ## install the build and runtime dependencies (as root)
	@cluster-config/tools/deps.sh run

test-deps: ## also install the test dependencies (as root)
	@cluster-config/tools/deps.sh run test jepsen
	@$(MAKE) --no-print-directory -s $(NPM_TOOLS)

# Test tools from npm, pinned by tests/package-lock.json.
NPM_TOOLS := tests/node_modules/.package-lock.json
$(NPM_TOOLS): tests/package-lock.json
	@cd tests && npm ci --silent --ignore-scripts --no-audit --no-fund

up: ## install dependencies, build, and start three demo nodes in run/: SHARDS=2
	@cluster-config/tools/deps.sh run
	@$(MAKE) --no-print-directory -j$(JOBS) all
	@BUILD=$(BUILD) cluster-config/up.sh

down: ## stop the nodes and keep their data
	@cluster-config/down.sh

replace: ## replace a node that has lost its data: NODE=2
	@BUILD=$(BUILD) cluster-config/replace.sh "$(NODE)"

status: ## show the state of each node
	@BUILD=$(BUILD) cluster-config/status.sh

clean: ## stop the nodes, then remove build/ and run/ with all data
	@cluster-config/down.sh
	rm -rf $(BUILD) "$(or $(FLORIN_RUN),run)"

# --- packages -----------------------------------------------------------------------------------

PREFIX     ?= /usr/local
DESTDIR    ?=
SYSCONFDIR ?= $(if $(filter /usr,$(PREFIX)),/etc,$(PREFIX)/etc)
COLLECTION := $(PREFIX)/share/ansible/collections/ansible_collections/florin/cluster
MAN        := $(BUILD)/florind.8 $(BUILD)/florinctl.1 $(BUILD)/florin-site.1 $(BUILD)/florin.conf.5

$(BUILD)/florind.8 $(BUILD)/florinctl.1: $(BUILD)/%: $(BINARIES) docs/man/page.sh
	@docs/man/page.sh $(basename $*) $(VERSION) $(BUILD)/$(basename $*) >$@
$(BUILD)/florin-site.1: $(SITE) docs/man/page.sh
	@docs/man/page.sh florin-site $(VERSION) $< >$@
$(BUILD)/florin.conf.5: cluster-config/florin.conf.example docs/man/page.sh
	@docs/man/page.sh florin.conf $(VERSION) >$@

install: $(BINARIES) $(SITE) $(MAN) ## install under DESTDIR= PREFIX= (/usr/local)
	install -D -m 755 $(BUILD)/florind $(DESTDIR)$(PREFIX)/sbin/florind
	install -D -m 755 $(BUILD)/florinctl $(DESTDIR)$(PREFIX)/bin/florinctl
	install -D -m 755 $(SITE) $(DESTDIR)$(PREFIX)/bin/florin-site
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man8 $(BUILD)/florind.8
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man1 $(BUILD)/florinctl.1 $(BUILD)/florin-site.1
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man5 $(BUILD)/florin.conf.5
	install -D -m 644 cluster-config/ctl/florinctl.bash \
	    $(DESTDIR)$(PREFIX)/share/bash-completion/completions/florinctl
	install -D -m 644 cluster-config/deploy/systemd/florin.sysusers $(DESTDIR)$(PREFIX)/lib/sysusers.d/florin.conf
	install -D -m 644 cluster-config/florin.conf.example $(DESTDIR)$(SYSCONFDIR)/florin/florin.conf.example
	install -D -m 644 cluster-config/deploy/haproxy.cfg $(DESTDIR)$(SYSCONFDIR)/florin/haproxy.cfg.example
	install -D -m 644 cluster-config/deploy/systemd/haproxy.conf $(DESTDIR)$(SYSCONFDIR)/florin/haproxy.service.example
	install -D -m 644 cluster-config/deploy/journal.rules $(DESTDIR)$(PREFIX)/share/florin/journal.rules
	install -d $(DESTDIR)$(COLLECTION) $(DESTDIR)$(PREFIX)/lib/systemd/system
	cp -RL cluster-config/deploy/ansible/. $(DESTDIR)$(COLLECTION)
	chmod -R u=rwX,go=rX $(DESTDIR)$(COLLECTION)
	set -e; for unit in florind.service florin-archive.service florin-publish@.service; do \
	    sed -e 's|/usr/\(s\?bin\)/|$(PREFIX)/\1/|' -e 's|/etc/florin/|$(SYSCONFDIR)/florin/|' \
	        cluster-config/deploy/systemd/$$unit >$(DESTDIR)$(PREFIX)/lib/systemd/system/$$unit; \
	    chmod 644 $(DESTDIR)$(PREFIX)/lib/systemd/system/$$unit; \
	done

deb: ## build the Debian package in build/deb (as root)
	@cluster-config/tools/deps.sh run deb
	@cluster-config/tools/deb.sh $(BUILD)/deb

# SUITE=bookworm or trixie
deb-test: ## install, run and remove the package in a clean chroot (as root)
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot_deb.sh $(or $(SUITE),bookworm)

alerts-test: $(BINARIES) ## test the Prometheus alert rules (as root: installs promtool)
	@cluster-config/tools/deps.sh run monitoring
	@tests/cluster/test_monitoring.sh $(BINARIES)

haproxy-test: $(BINARIES) ## test the sample HAProxy configuration (as root: installs haproxy)
	@cluster-config/tools/deps.sh run haproxy
	@tests/cluster/test_haproxy.sh $(BINARIES)

# --- tests --------------------------------------------------------------------------------------

CHECK_SEEDS ?= 1..300

RELEASES     := 0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0 0.8.0 0.9.0
COMMIT_0.1.0 := 1e3017b3eb6cb8108c362628a98f9f6051786581
COMMIT_0.2.0 := b9f931a49dc6777b7c297321447b8089336c3977
COMMIT_0.3.0 := 58fb15fcbd859b397cf4e25c95a57ced9e2242bf
COMMIT_0.4.0 := 515f47ff76ab6f925f6e403fb5fda94185f180ff
COMMIT_0.5.0 := d60686dc209baccf56ebc4724ddab6bea7b43e43
COMMIT_0.6.0 := 627779e796fa59c901643a5b96e088bf1e385e5d
COMMIT_0.7.0 := 14531eabfd3773a1703e2af541b76dc84af4519b
COMMIT_0.8.0 := 221afbc737d37292fc3eeaa2739db4097e744a5f
COMMIT_0.9.0 := 40e076a91cfdc4a3367913cad6f1aa484632060a

# A shallow clone or a source archive lacks the releases, so what needs them is skipped.
# With GIT_HISTORY=yes it fails instead.
ifndef GIT_HISTORY
GIT_HISTORY := $(shell [ -e .git ] && $(foreach r,$(RELEASES),git cat-file -e $(COMMIT_$(r)) 2>/dev/null &&) echo yes || echo no)
endif
export GIT_HISTORY
NO_HISTORY  := $(filter no,$(GIT_HISTORY))
say_skipped  = echo "$@: skipped: $(1) needs the git history (a full clone, or git fetch --unshallow)"

# Runs $(1)-untimed beside $(1)-timed. A pipe that carries nothing joins them, so that an interrupt
# or a failure of either counts. What both use is built first.
define both_halves
	@$(MAKE) --no-print-directory test-deps
	@mkdir -p $(BUILD)
	@$(MAKE) --no-print-directory -j$(JOBS) tidy all tests | tee $(BUILD)/$(1).log
	@$(MAKE) --no-print-directory asan-programs
	@{ exec 9>&1; nice -n 19 $(MAKE) --no-print-directory $(1)-untimed >&9 9>&- | \
	    $(MAKE) --no-print-directory $(1)-timed 9>&-; } | tee -a $(BUILD)/$(1).log
	@echo "$(1): all suites passed"
	@tests/skips.sh $(BUILD)/$(1).log
endef

check: ## run the main test suites; see docs/internals/testing.md
	+$(call both_halves,check)

check-slow: ## run the rest of what CI runs: lint, docs, console, faults, upgrades and shards
	+$(call both_halves,check-slow)

# Suites without a timer or a time limit. They take the CPU that the others leave idle.
check-untimed:
	@$(MAKE) --no-print-directory -j$(JOBS) -O scenarios model sim-guards count-apply $(CHECK_UNTIMED)

check-slow-untimed:
	@$(MAKE) --no-print-directory -j$(JOBS) -O SEEDS=$(CHECK_SEEDS) sim asan-untimed lint site unit-programs

check-timed:
	@$(MAKE) --no-print-directory $(ASAN) unit
	@$(MAKE) --no-print-directory security-test
	@$(MAKE) --no-print-directory $(CHECK_SUITES)

# jepsen-short mostly waits, so it runs beside a light suite.
check-slow-timed:
	@$(MAKE) --no-print-directory docs-test
	@$(MAKE) --no-print-directory e2e ONLY=tests/e2e/console/
	@$(MAKE) --no-print-directory flips-check
	@$(MAKE) --no-print-directory cluster-test
	@$(MAKE) --no-print-directory failpoints
	@$(MAKE) --no-print-directory -j2 -O jepsen-short upgrade-test
	@$(MAKE) --no-print-directory e2e-asan

tests: $(CLUSTER_TESTS) $(SECURITY_TESTS) $(BENCHES) $(MODEL) $(if $(wildcard tests/scenarios/runner.c),$(SCENARIOS)) \
       $(if $(wildcard tests/sim/main.c tests/sim/sim_main.c),$(SIM))

tidy: ## check formatting, include layers, banned calls and file lengths
	@cluster-config/tools/tidy.sh

tidy-changed: | $(BUILD)/.checked
	@cluster-config/tools/tidy.sh $(BUILD)/.tidied

lint: $(NPM_TOOLS) ## static analysis of the files added since 0.1.0, or of FILES=
ifeq ($(GIT_HISTORY)$(FILES),no)
	@$(call say_skipped,finding the files added since 0.1.0)
else
	@JOBS=$(JOBS) cluster-config/tools/lint.sh $(FILES)
endif

quick: ## unoptimized build, tidy of changed files, scenarios (ONLY=chargebacks), unit tests of DIR=api
	@$(MAKE) --no-print-directory -j$(JOBS) -O DEV=1 BUILD=$(BUILD)/dev all tidy-changed scenarios $(if $(DIR),unit)

# DIR=api: only the tests of that top folder.
CHOSEN_TESTS := $(filter $(BUILD)/tests/unit/$(firstword $(subst /, ,$(DIR:tests/unit/%=%)))%,$(UNIT_TESTS))
SLOW_TESTS   := %/test_store_scrub %/test_store_damage %/test_log_crash # started first

# Four at once: most of their time they wait.
unit: $(filter-out $(SKIP_TESTS),$(CHOSEN_TESTS)) ## the unit tests, or those of DIR=
	$(if $^,,$(error DIR=$(DIR) has no unit tests; name a top folder, such as api))
	@TEST_LIMIT=$(if $(EMULATOR),1800,420) TEST_JOBS=4 tests/run.sh "unit$(if $(SANITIZE), ($(SANITIZE)))" \
	    $(filter $(SLOW_TESTS),$^) $(filter-out $(SLOW_TESTS),$^)

# The checks run the unit tests with sanitizers. The optimizer has warnings of its own.
unit-programs: $(UNIT_TESTS)

CHOSEN_SCENARIOS = $(sort $(wildcard tests/scenarios/*$(basename $(notdir $(ONLY)))*.txt))

scenarios: $(SCENARIOS) ## run the money rules in tests/scenarios/*.txt: ONLY=part of a file's name
	$(if $(CHOSEN_SCENARIOS),,$(error no file name in tests/scenarios contains "$(ONLY)"))
	@$(SCENARIOS) $(CHOSEN_SCENARIOS) | sed '$$s/^/scenarios: /'

# SEED=n: other commands; EPISODE=n: only that part of them
model: $(MODEL) ## compare the state machine with a reference model: N=commands SEED=n
	@$(MODEL) $(or $(N),200000) $(or $(SEED),1) $(EPISODE)

# SEED=n or SEEDS=a..b
sim: $(SIM) ## run the deterministic simulator: SEED=n or SEEDS=a..b
	@if [ -n "$(SEED)" ]; then $(SIM) --seed $(SEED); \
	else $(SIM) --seeds $(or $(SEEDS),1..20) --jobs $(JOBS) | sed -e '/^seed [0-9]* ok /d' -e '$$s/^/sim: /'; fi

sim-guards: $(SIM) ## run a scripted simulation for each safety check of the Raft driver
	@$(SIM) --guards | sed '$$s/^/sim-guards: /'

sim-mutants: ## check that the simulator detects injected bugs; SEEDS=a..b always tries seeds too
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/mutants DEFINES=-DFLORIN_MUTANTS \
	    $(BUILD)/mutants/tests/sim/sim
	@$(BUILD)/mutants/tests/sim/sim --mutants $(if $(SEEDS),--seeds $(SEEDS)) --jobs $(JOBS)

# The failpoints are in it, too: what they kill is a node under ASan.
ASAN := BUILD=$(BUILD)/asan SANITIZE=address,undefined DEFINES=-DFLORIN_FAILPOINTS

asan: asan-programs ## unit tests, scenarios, model, failed reads and fuzz corpora under ASan and UBSan
	@$(MAKE) --no-print-directory $(ASAN) unit
	@$(MAKE) --no-print-directory asan-untimed

asan-programs:
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) \
	    $(patsubst $(BUILD)/%,$(BUILD)/asan/%,$(UNIT_TESTS) $(SCENARIOS) $(MODEL) $(REPLAY) $(FUZZ_TARGETS:=.replay))

asan-untimed:
	@$(MAKE) --no-print-directory $(ASAN) scenarios model fuzz-regress N=20000
	@$(MAKE) --no-print-directory $(ASAN) replay-faults REPLAY_LOGS='$(filter-out %/model.zst,$(REPLAY_LOGS))'

# Fault injection on real nodes, as root: NEMESIS=kill,partition WORKLOAD=bank TIME=seconds NODES=5
# CLIENTS= RATE=steps a second SEED=. The report is jepsen/report/index.html.
jepsen: ## inject faults into real nodes and check linearizability (as root): NODES= SHARDS= TIME= SEED=
	@cluster-config/tools/deps.sh run jepsen
	@$(MAKE) --no-print-directory -j$(JOBS) $(BINARIES) $(JEPSEN) $(POWER) $(NAMES) $(CHECKER)
	@BUILD=$(BUILD) TIME=$(or $(TIME),600) jepsen/run.sh

# A short one for `make check-slow`; where it can't run, it says so.
jepsen-short: $(BINARIES) $(JEPSEN) $(POWER) $(NAMES) $(CHECKER)
	@BUILD=$(BUILD) TIME=45 SEED=2 SHORT=yes jepsen/run.sh

tsan: export G_SLICE := always-malloc
tsan: export TSAN_OPTIONS += suppressions=$(CURDIR)/tests/tsan.supp
tsan: ## unit tests and the end-to-end tests of e2e-asan under TSan
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/tsan SANITIZE=thread \
	    $(patsubst $(BUILD)/%,$(BUILD)/tsan/%,$(UNIT_TESTS) $(BUILD)/florind)
	@# The slow tests have no concurrent threads.
	@$(MAKE) --no-print-directory BUILD=$(BUILD)/tsan SANITIZE=thread unit SKIP_TESTS='$(SLOW_TESTS)'
	@$(MAKE) --no-print-directory -j$(JOBS) e2e-sanitized NODE_BUILD=tsan

cluster-test: $(BINARIES) $(CLUSTER_TESTS) $(POWER) ## kill, restart and replace real nodes under load
	@TEST_LIMIT=420 TEST_JOBS=3 tests/run.sh cluster \
	    $(foreach t,$(sort $(CLUSTER_SCRIPTS) $(CLUSTER_TESTS)),"$(t) $(BUILD)/florind $(BUILD)/florinctl")

security-test: $(BINARIES) $(SECURITY_TESTS) ## check that a test cluster rejects hostile requests
	@TEST_LIMIT=420 TEST_SHOW=1 tests/run.sh security \
	    $(foreach t,$(sort $(SECURITY_SCRIPTS) $(SECURITY_TESTS)),"$(t) $(BINARIES)")

# POINT='vote: a copy written' tries that one alone.
failpoints: $(BUILD)/florinctl ## kill a node at each step of checkpoints and snapshot transfers: POINT=
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) $(BUILD)/asan/florind $(FAILPOINTS)
	@run="$(FAILPOINTS) $(BUILD)/asan/florind $(BUILD)/florinctl"; \
	TEST_LIMIT=420 TEST_SHOW=1 TEST_JOBS=2 tests/run.sh failpoints \
	    $(if $(POINT),"$$run","$$run 0 2" "$$run 1 2")

FUZZ_JOBS ?= $(JOBS)
FUZZED    := $(or $(ONLY:%=$(BUILD)/tests/fuzz/fuzz_%),$(FUZZ_TARGETS))

fuzz: ## fuzz every target, or ONLY='body sso', for TIME= seconds each, FUZZ_JOBS= at once (clang)
	@cluster-config/tools/deps.sh run test fuzz
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/fuzz CC=clang WERROR= \
	    SANITIZE=address,undefined,fuzzer-no-link fuzz-programs
	@printf '%s\n' $(notdir $(FUZZED)) | \
	    TIME=$(or $(TIME),60) FUZZ=$(BUILD)/fuzz xargs -P $(FUZZ_JOBS) -n 1 tests/fuzz/run.sh

fuzz-programs: $(FUZZED:=.fuzz)

fuzz-regress: $(FUZZ_TARGETS:=.replay) ## replay the saved fuzz corpora
	@set -e; for t in $(patsubst $(BUILD)/tests/fuzz/%,%,$(FUZZ_TARGETS)); do \
	    $(BUILD)/tests/fuzz/$$t.replay tests/fuzz/corpus/$$t; \
	done

# TLS=1: with TLS between the nodes
bench: $(BINARIES) $(BENCHES) ## measure throughput and latency on three and five local nodes
	@set -e; for b in $(sort $(filter-out %/bench_delay %/bench_search_fill %/bench_send,$(BENCHES))); do \
	    echo "== $${b##*/}"; \
	    case $$b in *bench_http*) $$b $(BUILD)/florind 5 1000 "" $(if $(TLS),tls); \
	        $$b $(BUILD)/florind 5 1000 "bets, 1 connection|64 connections|1,024, JSON" five $(if $(TLS),tls);; \
	    *bench_elections*) $$b $(BUILD)/florind;; *bench_ledger*) $$b $(BUILD) 10000 200000 load;; *bench_state*) $$b $(BUILD)/florind 10000 100000 2000 5;; *bench_size*) $$b $(BUILD)/florind 10000 100000 5;; *) $$b;; esac; \
	done

# NEW_NODE_IN=folder: the new node's data there, on a disk of its own
bench-state: $(BINARIES) $(BUILD)/tests/bench/bench_state ## measure disk, memory, startup and stalls on a large ledger: N=players T=transactions
	@$(BUILD)/tests/bench/bench_state $(BUILD)/florind $(or $(N),1000000) $(or $(T),10000000)

bench-size: $(BINARIES) $(BUILD)/tests/bench/bench_size ## compare the cost of a bet on a large and an empty ledger: N=players T=transactions
	@$(BUILD)/tests/bench/bench_size $(BUILD)/florind $(or $(N),1000000) $(or $(T),20000000)

count: count-apply count-node ## compare a bet's instructions, in apply and in a whole node, with the baselines

count-apply: $(BUILD)/tests/bench/bench_apply
	@tests/bench/count.sh apply $(BUILD)

# Its requests have deadlines, so it is not among the untimed suites.
CHECK_SUITES += count-node
count-node: $(BINARIES)
	@tests/bench/count.sh node $(BUILD)

count-renew: $(BINARIES) $(BUILD)/tests/bench/bench_apply ## save the current instruction counts as the baselines
	@for part in apply node; do tests/bench/count.sh $$part $(BUILD) --renew || exit; done

# SUITE=bookworm or trixie
chroot-test: ## `make up` in a bare chroot of SUITE=bookworm|trixie (as root)
	@cluster-config/tools/deps.sh chroot
	@tests/cluster/chroot.sh $(or $(SUITE),bookworm)

# Rules that belong to one module stand beside it. A fragment adds its suite to CHECK_SUITES,
# or to CHECK_UNTIMED if it only computes.
FRAGMENTS := $(call below,api node cluster-config tests docs,*.mk)
include $(FRAGMENTS)
