.PHONY: bench-peers

bench-peers: has-node $(BINARIES) $(BUILD)/tests/bench/bench_send $(BUILD)/tests/bench/bench_delay ## compare Florin with PostgreSQL and etcd (as root: installs them): ONLY=local|distant SECONDS=4 RUNS=3
	@cluster-config/tools/deps.sh run peers
	@BUILD=$(BUILD) node tests/bench/peers/peers.js '$(ONLY)' $(or $(SECONDS),4) $(or $(RUNS),3)
