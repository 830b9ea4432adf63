# Every test_*.c below this folder is a program. The other sources are linked into each of them.
.PHONY: unit unit-check unit-programs damage-test

UNIT_PARTS := $(filter-out $(UNIT_TESTS:=.o),$(call objects,tests/unit))

# The simulator's archive has functions with the same names as a real node's.
NODE_TEST := $(BUILD)/tests/unit/node/test_node_loop
$(filter-out $(NODE_TEST),$(UNIT_TESTS)): %: %.o $(UNIT_PARTS) $(TEST_ARCHIVES)
$(NODE_TEST): %: %.o $(ROOMS_ARCHIVE)
$(UNIT_TESTS):
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -lcmocka -o $@

$(BUILD)/tests/unit/api/test_api_openapi: LIBS += -lyaml
$(BUILD)/tests/unit/node/test_trial: LIBS += -Wl,--wrap=replay_caches_load,--wrap=machine_end_entry
$(BUILD)/tests/unit/node/test_follower: LIBS += -Wl,--wrap=pace_yield,--wrap=feed_source_scan,--wrap=feed_source_head,--wrap=read_model_download
$(BUILD)/tests/unit/api/test_issuing: LIBS += -Wl,--wrap=callee_find,--wrap=commands_apply

# DIR=api: only the tests of that top folder.
CHOSEN_TESTS := $(filter $(BUILD)/tests/unit/$(firstword $(subst /, ,$(DIR:tests/unit/%=%)))%,$(UNIT_TESTS))
# These try a sample of many damages (support/sample.h). They are started first.
SLOW_TESTS   := %/test_store_scrub %/test_store_damage %/test_log_crash

# Four at once: most of their time they wait.
run_unit = TEST_JOBS=4 tests/run.sh "unit$(if $(SANITIZE), ($(SANITIZE)))" \
    $(filter $(SLOW_TESTS),$^) $(filter-out $(SLOW_TESTS),$^)

unit: $(filter-out $(SKIP_TESTS),$(CHOSEN_TESTS)) ## the unit tests, or those of DIR=
	$(if $^,,$(error DIR=$(DIR) has no unit tests; name a top folder, such as api))
	@$(run_unit)

# `make release-check` runs all of them, with the sanitizers.
unit-check: $(filter-out $(SLOW_TESTS),$(UNIT_TESTS))
	@$(run_unit)

damage-test: ## the unit tests that damage a store or a log, with every case and under ASan
	@ONE_IN=1 TEST_LIMIT=3600 $(MAKE) --no-print-directory -j$(JOBS) $(ASAN) unit \
	    CHOSEN_TESTS='$(call with_asan,$(filter $(SLOW_TESTS),$(UNIT_TESTS)))'

unit-programs: $(UNIT_TESTS)
