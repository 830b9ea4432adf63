.PHONY: bench-latency

bench-latency: $(BINARIES) $(BUILD)/tests/bench/bench_delay ## a bet and a balance in syncs and round trips, on slow disks and links: RUNS=3 TIME=5
	@BUILD=$(BUILD) node tests/bench/latency/latency.js '$(or $(RUNS),3)' '$(or $(TIME),5)'
