.PHONY: bench-archive

bench-archive: $(BINARIES) ## the archiver's cost, memory and lost seconds: BETS=100000 ENTRIES=2000000 RUNS=5
	@BUILD=$(BUILD) node tests/bench/archive/overhead.js $(or $(BETS),100000) $(or $(RUNS),5)
	@BUILD=$(BUILD) node tests/bench/archive/memory.js $(or $(ENTRIES),2000000)
	@BUILD=$(BUILD) node tests/bench/archive/loss.js $(or $(RUNS),5)
