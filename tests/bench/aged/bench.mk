.PHONY: bench-aged

AGED_PARTS = $(shell echo '$(or $(ONLY),bets lag failover site restore away cold)' | tr , ' ')
AGED_PAIRS = $(filter-out away cold,$(AGED_PARTS))

bench-aged: $(BINARIES) $(SITE) $(BUILD)/tests/bench/bench_send ## an old ledger beside a young one (as root): ENTRIES=50000000 STORE=folder RUNS=3 TIME=20 ONLY=bets,lag,failover,site,restore,away,cold
	@$(if $(AGED_PAIRS),BUILD=$(BUILD) node tests/bench/aged/aged.js '$(or $(STORE),$(BUILD)/aged)' \
	    $(or $(ENTRIES),50000000) $(or $(RUNS),3) $(or $(TIME),20) $(shell echo $(AGED_PAIRS) | tr ' ' ,))
	@$(if $(filter away,$(AGED_PARTS)),BUILD=$(BUILD) node tests/bench/aged/away.js 1000000 1024)
	@$(if $(filter cold,$(AGED_PARTS)),BUILD=$(BUILD) node tests/bench/aged/cold.js 2000000 600)
