.PHONY: bench-shards

bench-shards: $(BINARIES) $(BUILD)/tests/bench/bench_send ## throughput of 1, 2 and 4 shards under a CPU quota (as root): QUOTA=10 TIME=6 RUNS=5 ONLY=single
	@BUILD=$(BUILD) node tests/bench/shards/throughput.js '$(ONLY)' $(or $(QUOTA),10) $(or $(TIME),6) $(or $(RUNS),5)
