.PHONY: bench-compare bench-ledger bench-repeat bench-profile

# Shell commands that build the commit BASE in $$base/build.
BUILD_BASE = set -e; commit=$$(git rev-parse --quiet --verify '$(BASE)^{commit}') || \
    { echo 'BASE=$(BASE) is not a commit: choose one from git log' >&2; exit 1; }; \
    base=$(BUILD)/compare/$$commit; \
    mkdir -p $$base; git archive $$commit | tar -x -C $$base; \
    env -u MAKEFLAGS make -s -C $$base -j$(JOBS) BUILD=build CC="$(CC)" WERROR= build/florind build/florinctl >/dev/null;

bench-compare: $(BINARIES) $(BUILD)/tests/bench/bench_http $(BUILD)/tests/bench/bench_ledger ## compare with another commit: BASE=REV PAIRS=5 SECONDS=5 LOAD=batches N=players LEDGER_PAIRS=3 T=entries
	$(if $(BASE),,$(error name the commit to compare with, such as BASE=1e3017b))
	@$(BUILD_BASE) \
	BUILD=$(BUILD) node tests/bench/compare/pairs.js $$base/build $(or $(PAIRS),5) $(or $(SECONDS),5) $(or $(N),1000) \
	    $(or $(LEDGER_PAIRS),3) $(or $(T),4000000)

bench-ledger: $(BINARIES) $(BUILD)/tests/bench/bench_ledger ## grow a ledger at full speed, then verify, back up, restore and transfer it: N=players T=entries RUNS=n WINS=prompt
	@$(if $(RUNS),BUILD=$(BUILD) node tests/bench/compare/repeat.js ledger $(RUNS),$(BUILD)/tests/bench/bench_ledger $(BUILD)) \
	    $(or $(N),100000) $(or $(T),4000000)

bench-repeat: LOAD ?= bets, 64|HTTPS, 64
bench-repeat: $(BINARIES) $(BUILD)/tests/bench/bench_http ## rows of `make bench` in alternating runs: LOAD='bets, 64|HTTPS, 64' RUNS=5 SECONDS=5 N=players NODES=5
	@BUILD=$(BUILD) node tests/bench/compare/repeat.js http $(or $(RUNS),5) $(or $(SECONDS),5) $(or $(N),1000) '$(LOAD)' \
	    $(if $(TLS),tls) $(if $(filter 5,$(NODES)),five)

bench-profile: LOAD ?= 1,024, JSON
bench-profile: $(BINARIES) $(BUILD)/tests/bench/bench_http ## CPU by thread and function (as root: installs perf): LOAD='bets, 64' SECONDS=10 N=players
	@cluster-config/tools/deps.sh run profile
	@tests/bench/compare/profile.sh $(BUILD) '$(LOAD)' $(or $(SECONDS),10) $(or $(N),1000)
