# `make coverage` runs the scenarios, the saved logs, the simulator's guards and four seeds, all but
# three slow unit tests, and COVERED_E2E.
#
# Nodes and simulator seeds save their counters at `_exit`, and a preloaded library lets a node save
# them before a test kills it. A process that aborts saves nothing.
#
# Three end-to-end files each have a test that can fail only because of coverage:
# - `config-files.test.js` runs a node as another user, who cannot write the counters.
# - `host-limits.test.js` allows a node only one thread, and saving the counters needs a second.
# - `shards/growth.test.js` kills paused nodes. They are resumed to save their counters, and so
#   serve a waiting request.
.PHONY: coverage coverage-programs coverage-suites

COVERAGE := $(BUILD)/coverage
COVERED  := --no-print-directory BUILD=$(COVERAGE) DEV=1 DEFINES=--coverage CCACHE=

# A sample that favours the data directory's tools and the CSV reader, which unit tests hardly reach.
COVERED_E2E := $(patsubst %,tests/e2e/%.test.js,back-office money replicas archive/disaster doctor/cluster \
    dev/clock-ahead dialects/checklist files/ambiguous files/import files/locales files/reconcile \
    files/statement-forms files/unread-columns dns reopening/skip restore/cluster restore/site restore/site-shards \
    restore/verify-later restore/divergence shards/handover shards/restore \
    shards/money/missing-wins shards/money/withdrawals)

coverage: ## measure coverage (as root: installs gcovr); ADD='e2e ONLY=sso' adds a suite to the last run
	$(if $(findstring clang,$(CC)),$(error make coverage needs GCC 16))
	@cluster-config/tools/deps.sh run test jepsen coverage
	@$(MAKE) $(COVERED) -j$(JOBS) coverage-programs
	@$(if $(ADD),,find $(COVERAGE) -name '*.gcda' -delete)
	@COVERED_FLORIND=$(abspath $(COVERAGE)/florind) LD_PRELOAD=$(abspath $(COVERAGE)/tests/coverage/kill.so) \
	    $(MAKE) $(COVERED) $(or $(ADD),coverage-suites); tests=$$?; \
	JOBS=$(JOBS) tests/coverage/report.sh $(COVERAGE) && exit $$tests

coverage-programs: all $(BUILD)/tests/coverage/kill.so $(UNIT_TESTS) $(SCENARIOS) $(SIM)

coverage-suites:
	@$(MAKE) --no-print-directory -k -j$(JOBS) scenarios replay sim sim-guards unit e2e SEEDS=1..4 \
	    SKIP_TESTS='$(SLOW_TESTS)' E2E_TESTS='$(COVERED_E2E)'

$(BUILD)/tests/coverage/kill.so: tests/coverage/kill.c tests/coverage/counters.h
	@mkdir -p $(@D)
	$(call say,CC)$(CC) -std=gnu23 $(WARNINGS) -I. -fPIC -shared $< -o $@

ifeq ($(DEFINES),--coverage)
LDFLAGS += --coverage
$(BUILD)/florind $(SIM): $(BUILD)/tests/coverage/counters.o
$(BUILD)/florind $(SIM): LIBS += -Wl,--wrap=_exit
endif
