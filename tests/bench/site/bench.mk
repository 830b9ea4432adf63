.PHONY: bench-site

bench-site: $(BINARIES) $(BUILD)/tests/bench/bench_delay $(NPM_TOOLS) ## bets through the site that the playbooks install: RUNS=3 TIME=3 ROUND_TRIP_US=0 CONNECTIONS=64
	@cluster-config/tools/deps.sh run test
	@BUILD=$(BUILD) node tests/bench/site/site.js '$(or $(RUNS),3)' '$(or $(TIME),3)' \
	    '$(or $(ROUND_TRIP_US),0)' '$(or $(CONNECTIONS),64)'
