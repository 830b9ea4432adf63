.PHONY: replay replay-faults replay-record

REPLAY      := $(BUILD)/tests/replay/replay
REPLAY_LOGS ?= $(sort $(wildcard tests/replay/logs/*/*.zst))
# The saved logs must apply every type of command up to the highest released feature level.
RELEASED_LEVEL  := 10
REPLAY_COMPLETE := $(if $(filter file,$(origin REPLAY_LOGS)),-c $(RELEASED_LEVEL))

tests: $(REPLAY)

$(REPLAY): $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/replay/*.c)) $(BUILD)/tests/sim/sim_store.o \
           $(STATEMACHINE_OBJECTS)
	$(link)

replay: $(REPLAY) ## check that saved command logs give the results of their release: REPLAY_LOGS= LOG=n
	@$(EMULATOR) $(REPLAY) $(or $(LOG:%=-l %),$(REPLAY_COMPLETE)) $(REPLAY_LOGS)

replay-faults: $(REPLAY) ## fail the store reads of those logs in turn: ONE_IN=n SEED=n ALL=1
	@$(REPLAY) $(LOG:%=-l %) -f $(or $(ONE_IN),1) -s $(or $(SEED),1) $(if $(ALL),-a) $(REPLAY_LOGS)

replay-record: ## save command logs from the commit of RELEASE=
	$(if $(COMMIT_$(RELEASE)),,$(error set RELEASE to one of: $(RELEASES)))
	@CC="$(CC)" JOBS=$(JOBS) tests/replay/record/record.sh $(COMMIT_$(RELEASE)) $(BUILD)/record-$(RELEASE) \
	    tests/replay/logs/$(RELEASE)
