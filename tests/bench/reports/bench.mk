.PHONY: bench-reports bench-downloads

bench-reports: $(BINARIES) ## reports against PostgreSQL, and their cost: ENTRIES=5000000 BETS=100000 PLAYERS=10000
	@BUILD=$(BUILD) node tests/bench/reports/month.js $(or $(ENTRIES),5000000)
	@BUILD=$(BUILD) node tests/bench/reports/overhead.js $(or $(BETS),100000) $(or $(PLAYERS),10000)

bench-downloads: $(BINARIES) ## CPU and memory of a CSV report, and of ten times its rows: ROWS=200000
	@BUILD=$(BUILD) node tests/bench/reports/download.js $(or $(ROWS),200000)
