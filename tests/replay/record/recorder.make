# Read after the Makefile of a release: links its test programs with the recorder.
WRAPPED  := open close apply end_entry query query_at
UNITS    := $(addprefix $(BUILD)/record-,machine_shard machine_handover machine_secrets)
RECORDED := $(addprefix $(BUILD)/record-,scenarios laws model sign_on settings) $(UNITS)
PARTS    := $(BUILD)/tests/replay/record/recorder.o $(BUILD)/tests/sim/sim_store.o $(STATEMACHINE_OBJECTS)

# The edges of the store and of hashing say nothing about a rule.
$(filter-out $(call objects,statemachine/store statemachine/base),$(STATEMACHINE_OBJECTS)): \
    CFLAGS += -fsanitize-coverage=trace-pc

$(BUILD)/record-scenarios: $(call objects,tests/scenarios)
$(BUILD)/record-laws: $(call objects,tests/laws) $(filter-out %/runner.o,$(call objects,tests/scenarios))
$(BUILD)/record-model: $(call objects,tests/model) $(BUILD)/cluster-config/verify/ledger_verify.o
$(BUILD)/record-sign_on $(BUILD)/record-settings: $(BUILD)/record-%: $(BUILD)/tests/replay/record/%.o
$(UNITS): $(BUILD)/record-%: $(BUILD)/tests/unit/statemachine/test_%.o
$(RECORDED): $(PARTS)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -lcmocka $(WRAPPED:%=-Wl,--wrap=machine_%) -o $@
