.PHONY: bench-reconcile bench-import

bench-reconcile: $(BINARIES) ## time and memory of a statement, against a tenth of it: ROWS=1000000
	@BUILD=$(BUILD) node tests/bench/files/reconcile.js $(or $(ROWS),1000000)

bench-import: $(BINARIES) ## imports, against as many batched bets: PLAYERS=200000 ROWS=1000000
	@BUILD=$(BUILD) node tests/bench/files/import.js $(or $(PLAYERS),200000) $(or $(ROWS),1000000)
