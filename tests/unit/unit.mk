# Every test_*.c below this folder is a program. The other sources are linked into each of them.
.PHONY: unit unit-programs

UNIT_PARTS := $(filter-out $(UNIT_TESTS:=.o),$(call objects,tests/unit))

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
