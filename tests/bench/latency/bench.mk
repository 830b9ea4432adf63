.PHONY: bench-latency bench-routing bench-background

bench-latency: $(BINARIES) $(BUILD)/tests/bench/bench_delay ## a bet and a balance in syncs and round trips, on slow disks and links: RUNS=3 TIME=5
	@BUILD=$(BUILD) node tests/bench/latency/latency.js '$(or $(RUNS),3)' '$(or $(TIME),5)'

bench-routing: $(BINARIES) $(BUILD)/tests/bench/bench_delay ## a bet through HAProxy and the TypeScript client (as root): RUNS=3 TIME=5
	@cluster-config/tools/deps.sh run test
	@$(MAKE) --no-print-directory $(CLIENT)
	@BUILD=$(BUILD) node tests/bench/latency/routing.js '$(or $(RUNS),3)' '$(or $(TIME),5)'

bench-background: $(BINARIES) $(BUILD)/tests/bench/bench_delay $(BUILD)/tests/bench/bench_send ## a backup and a new node beside bets, on slow disks and links: ENTRIES=1000000 RUNS=3
	@BUILD=$(BUILD) node tests/bench/latency/background.js '$(or $(ENTRIES),1000000)' '$(or $(RUNS),3)'
