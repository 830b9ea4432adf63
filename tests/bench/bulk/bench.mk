.PHONY: bench-bulk

bench-bulk: $(BINARIES) $(BUILD)/tests/bench/interfaces/probe.so $(NPM_TOOLS) ## the time of large bulk jobs on three nodes, and the main loop's longest turn: ROWS=50000
	@BUILD=$(BUILD) node tests/bench/bulk/jobs.js '$(or $(ROWS),50000)'
