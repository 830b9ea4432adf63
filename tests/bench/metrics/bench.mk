.PHONY: bench-metrics

bench-metrics: $(BINARIES) ## the CPU time of a scrape, and of a request with a wrong key: PROVIDERS=300
	@BUILD=$(BUILD) node tests/bench/metrics/cost.js $(or $(PROVIDERS),300)
