.PHONY: bench-shards

bench-shards: $(BINARIES) $(SLOW_DISK) $(BUILD)/tests/bench/bench_send ## 1, 2 and 4 shards under a CPU quota, and a slow shard (as root): QUOTA=10 TIME=6 RUNS=5 ONLY=single,batches,slow
	@BUILD=$(BUILD) node tests/bench/shards/main.js '$(ONLY)' $(or $(QUOTA),10) $(or $(TIME),6) $(or $(RUNS),5)
