.PHONY: flips flips-check

FLIPS       := $(BUILD)/tests/flips/flips
FLIPS_CASES := $(BUILD)/tests/flips/cases

tests: $(FLIPS) $(FLIPS_CASES)

$(FLIPS) $(FLIPS_CASES): %: %.o $(BUILD)/tests/flips/scene.o $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

$(BUILD)/tests/unit/statemachine/test_store_flips: $(BUILD)/tests/cluster/flips.o

flips: $(BINARIES) $(FLIPS) ## flip bits in the store of a real leader: N=flips SEED=n
	@$(FLIPS) $(BUILD)/florind $(or $(N),5000) $(or $(SEED),1) $$((2 * $(JOBS)))

flips-check: $(BINARIES) $(FLIPS) $(FLIPS_CASES) ## a short run of `make flips`, and its fixed cases
	@TEST_JOBS=2 tests/run.sh flips "$(FLIPS) $(BUILD)/florind 48 1 2" \
	    "$(FLIPS_CASES) $(BINARIES)"
