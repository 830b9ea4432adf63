.PHONY: bench-aged

AGED_PARTS = $(shell echo '$(or $(ONLY),bets lag failover site restore away cold whole payments)' | tr , ' ')
AGED_PAIRS = $(filter-out away cold whole payments,$(AGED_PARTS))
SLOW_FILE  := $(BUILD)/tests/bench/aged/slow_file

bench-aged: $(if $(filter whole,$(AGED_PARTS)),$(SLOW_FILE))
bench-aged: $(if $(filter payments,$(AGED_PARTS)),$(SLOW_FILE))
bench-aged: $(BINARIES) $(SITE) $(BUILD)/tests/bench/bench_send ## an old ledger beside a young one (as root): ENTRIES=50000000 WHOLE_ENTRIES=2000000 STORE=folder CACHE_GB=n RUNS=3 TIME=20 ONLY=bets,lag,failover,site,restore,away,cold,whole,payments
	@$(if $(AGED_PAIRS),BUILD=$(BUILD) node tests/bench/aged/aged.js '$(or $(STORE),$(BUILD)/aged)' \
	    $(or $(ENTRIES),50000000) $(or $(RUNS),3) $(or $(TIME),20) $(shell echo $(AGED_PAIRS) | tr ' ' ,))
	@$(if $(filter away,$(AGED_PARTS)),BUILD=$(BUILD) node tests/bench/aged/away.js 1000000 1024)
	@$(if $(filter cold,$(AGED_PARTS)),BUILD=$(BUILD) node tests/bench/aged/cold.js 2000000 600)
	@$(if $(filter whole,$(AGED_PARTS)),BUILD=$(BUILD) unshare --mount node tests/bench/aged/whole.js \
	    '$(or $(STORE),$(BUILD)/aged)-whole' $(or $(WHOLE_ENTRIES),2000000) $(or $(RUNS),3))
	@$(if $(filter payments,$(AGED_PARTS)),BUILD=$(BUILD) unshare --mount node tests/bench/aged/payments.js \
	    '$(or $(STORE),$(BUILD)/aged)-payments' $(or $(WHOLE_ENTRIES),2000000) $(or $(RUNS),3) $(or $(TIME),20))

$(SLOW_FILE): tests/bench/aged/slow_file.c
	@cluster-config/tools/deps.sh aged
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(CFLAGS) $(LDFLAGS) $< -lfuse3 -o $@
