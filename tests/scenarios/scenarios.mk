.PHONY: scenarios

$(SCENARIOS): $(call objects,tests/scenarios) $(TEST_ARCHIVES)
	$(link)

CHOSEN_SCENARIOS = $(sort $(wildcard tests/scenarios/*$(basename $(notdir $(ONLY)))*.txt))

scenarios: $(SCENARIOS) ## run the money rules in tests/scenarios/*.txt: ONLY=part of a file's name
	$(if $(CHOSEN_SCENARIOS),,$(error no file name in tests/scenarios contains "$(ONLY)"))
	@TEST_JOBS=4 tests/run.sh scenarios $(foreach file,$(CHOSEN_SCENARIOS),"$(SCENARIOS) $(file)")
