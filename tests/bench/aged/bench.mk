.PHONY: bench-aged

bench-aged: $(BINARIES) $(SITE) $(BUILD)/tests/bench/bench_send ## an old ledger beside a young one (as root): ENTRIES=50000000 STORE=folder RUNS=3 TIME=20 ONLY=bets,lag,failover,site,restore
	@BUILD=$(BUILD) node tests/bench/aged/aged.js '$(or $(STORE),$(BUILD)/aged)' $(or $(ENTRIES),50000000) \
	    $(or $(RUNS),3) $(or $(TIME),20) $(ONLY)
