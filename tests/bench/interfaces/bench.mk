.PHONY: bench-interfaces interfaces-covered interfaces-test

CPU_PROBE       := $(BUILD)/tests/bench/interfaces/probe.so
RUSAGE          := $(BUILD)/tests/bench/interfaces/rusage
INTERFACE_PARTS := $(BINARIES) $(CPU_PROBE) $(RUSAGE) $(NPM_TOOLS)

tests: $(CPU_PROBE) $(RUSAGE)

$(CPU_PROBE): tests/bench/interfaces/probe.c | $(BUILD)/.checked
	$(link_preloaded)

$(RUSAGE): %: %.o
	$(call say,LD)$(CC) $(LDFLAGS) $< -o $@

bench-interfaces: $(INTERFACE_PARTS) ## the CPU time of every route, command and console page: SIZE=20000 SEED=1 MIX=play|payments SHARDS=1,2 ONLY=regex|goals
	@BUILD=$(BUILD) node tests/bench/interfaces/main.js --size '$(or $(SIZE),20000)' --seed '$(or $(SEED),1)' \
	    --mix '$(or $(MIX),play)' --shards '$(or $(SHARDS),1,2)' --only '$(ONLY)'

interfaces-covered: $(BUILD)/florinctl ## check that bench-interfaces has a case for every route, command and console page
	@tests/run.sh interfaces-covered 'tests/bench/interfaces/covered.py $(BUILD)/florinctl'

interfaces-test: $(INTERFACE_PARTS) ## run each case of bench-interfaces once, on a tiny ledger
	@BUILD=$(BUILD) tests/run.sh interfaces tests/bench/interfaces/cases.test.js
