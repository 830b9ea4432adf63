.PHONY: stress

stress: $(BINARIES) $(SLOW_DISK) ## bets beside a sick disk, shard or neighbour: ONLY=leader,saturation TIME=seconds a case
	@BUILD=$(BUILD) node tests/bench/stress/stress.js '$(ONLY)' '$(TIME)'
