.PHONY: sim sim-guards sim-mutants

tests: $(SIM)

$(SIM): $(SIM_OBJECTS) $(ROOMS_ARCHIVE)
	$(link)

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
