.PHONY: failpoints

FAILPOINTS := $(BUILD)/asan/tests/failpoints/failpoints

$(BUILD)/tests/failpoints/failpoints: %: %.o $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

# POINT='vote: a copy written' tries that one alone.
failpoints: $(BUILD)/florinctl ## kill a node at each step of checkpoints and snapshot transfers: POINT=
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) $(BUILD)/asan/florind $(FAILPOINTS)
	@run="$(FAILPOINTS) $(BUILD)/asan/florind $(BUILD)/florinctl"; \
	TEST_SHOW=1 TEST_JOBS=2 tests/run.sh failpoints \
	    $(if $(POINT),"$$run","$$run 0 2" "$$run 1 2")
