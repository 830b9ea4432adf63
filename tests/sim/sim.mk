.PHONY: sim sim-guards sim-mutants sim-assertions

tests: $(SIM)

$(SIM): $(SIM_OBJECTS) $(ROOMS_ARCHIVE)
	$(link)

# SEED=n or SEEDS=a..b
sim: $(SIM) ## run the deterministic simulator: SEED=n or SEEDS=a..b
	@if [ -n "$(SEED)" ]; then $(SIM) --seed $(SEED); \
	else $(SIM) --seeds $(or $(SEEDS),1..20) --jobs $(JOBS) | sed -e '/^seed [0-9]* ok /d' -e '$$s/^/sim: /'; fi

sim-guards: $(SIM) ## run a scripted simulation for each safety check of the Raft driver
	@$(SIM) --guards | sed '$$s/^/sim-guards: /'

# An assertion would catch many a mutant first, and so hide a check of the simulator that has broken.
ifdef WITHOUT_ASSERTIONS
$(CONSENSUS_OBJECTS): CFLAGS += -DNDEBUG -Wno-unused -Wno-unused-parameter
endif

sim-mutants: ## check that the simulator detects injected bugs; SEEDS=a..b always tries seeds too
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/sim-mutants DEFINES=-DFLORIN_MUTANTS \
	    WITHOUT_ASSERTIONS=1 $(BUILD)/sim-mutants/tests/sim/sim
	@$(BUILD)/sim-mutants/tests/sim/sim --mutants $(if $(SEEDS),--seeds $(SEEDS)) --jobs $(JOBS)

sim-assertions: ## count the injected bugs of consensus/ that trip its own assertions: SEEDS=a..b
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/mutants DEFINES=-DFLORIN_MUTANTS \
	    $(BUILD)/mutants/tests/sim/sim
	@tests/sim/assertions.sh $(BUILD)/mutants/tests/sim/sim $(or $(SEEDS),1..20) $(JOBS)
