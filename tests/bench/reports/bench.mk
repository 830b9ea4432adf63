.PHONY: bench-reports bench-downloads bench-search bench-totals bench-year

bench-reports: $(BINARIES) ## reports against PostgreSQL, and their cost: ENTRIES=5000000 BETS=100000 PLAYERS=10000
	@BUILD=$(BUILD) node tests/bench/reports/month.js $(or $(ENTRIES),5000000)
	@BUILD=$(BUILD) node tests/bench/reports/overhead.js $(or $(BETS),100000) $(or $(PLAYERS),10000)

bench-downloads: $(BINARIES) ## CPU and memory of a CSV report, and of ten times its rows: ROWS=200000
	@BUILD=$(BUILD) node tests/bench/reports/download.js $(or $(ROWS),200000)

bench-search: $(BINARIES) $(BUILD)/tests/bench/bench_search_fill ## a search for a player, and a bet's cost against a commit: PLAYERS=1000000 BETS=50000 BASE=REV
	@$(if $(BASE),$(BUILD_BASE)) \
	BUILD=$(BUILD) node tests/bench/reports/search.js $(or $(PLAYERS),1000000) $(or $(BETS),50000) $(if $(BASE),$$base/build)

bench-totals: $(BINARIES) ## the cost of export --totals, and the time of an analyst's questions: ENTRIES=1000000
	@BUILD=$(BUILD) node tests/bench/reports/totals.js $(or $(ENTRIES),1000000)

bench-year: $(BINARIES) $(APPEND_COMMANDS) ## staff's pages in months 1 and 25, and a rebuild: PLAYERS=100000 STEP_MINUTES=15 DATA=folder ONLY=calls,rebuild-12,rebuild-25
	@BUILD=$(BUILD) DATA='$(DATA)' ONLY='$(ONLY)' \
	    node tests/bench/reports/year.js $(or $(PLAYERS),100000) $(or $(STEP_MINUTES),15)
