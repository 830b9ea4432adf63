.PHONY: laws laws-mutants

LAWS := $(BUILD)/tests/laws/laws

tests: $(LAWS)

# The properties are written as scenario lines, so they need the scenario parser.
$(LAWS): $(call objects,tests/laws) $(filter-out %/runner.o,$(call objects,tests/scenarios)) \
         $(BUILD)/tests/sim/sim_store.o $(STATEMACHINE_OBJECTS)
	$(link)

laws: $(LAWS) ## test the money laws from random states: N=trials SEED=n ONLY=property
	@$(LAWS) $(or $(N),500) $(or $(SEED),1) $(ONLY)

laws-mutants: ## check that each money law detects an injected bug
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/mutants DEFINES=-DFLORIN_MUTANTS laws
