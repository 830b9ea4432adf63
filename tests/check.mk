# Which suites `make quick`, `make check` and `make check-slow` run. check.py explains the steps.
.PHONY: quick test check check-slow check-timed check-untimed check-slow-timed check-slow-untimed

# `make check` has the first twenty.
CHECK_SEEDS ?= 21..100

# `make check` uses the product's objects from `make up`, and only the packages of the group `check`.
# A suite without a timer is "untimed": it only computes, and runs while the timed ones wait.
CHECK_TIMED   := scenarios unit-check cluster-check
CHECK_UNTIMED := interfaces-covered 'model N=20000' 'laws N=50' sim-guards 'sim SEEDS=1..20'

# On a busy machine, count-node cannot tell a costlier bet from the node's timers.
SLOW_ALONE   := count-node
# The suites that need no further build come first, and the other builds are made beside them.
# jepsen-short and bench-brief mostly wait, so each shares its step with another suite.
SLOW_TIMED   := e2e-check security-test release-runner-test e2e-console cluster-slow stored-test \
                after:previous-release 'docs-test bench-brief' 'jepsen-short upgrade-test'
# The last two can use every core, in case they outlast the timed suites.
SLOW_UNTIMED := tidy previous-release clang-scenarios model laws replay replay-faults-plain \
                failover-model count-apply asan-programs asan-untimed client-lint site lint \
                'sim SEEDS=$(CHECK_SEEDS)'

run_steps = tests/check.py $(BUILD)/logs/$@ $(JOBS)

quick: ## unoptimized build, tidy of changed files, scenarios (ONLY=chargebacks), unit tests of DIR=api
	@$(MAKE) --no-print-directory -j$(JOBS) -O DEV=1 BUILD=$(BUILD)/dev all tidy-changed scenarios $(if $(DIR),unit)

test: check ## the same as `make check`

check: ## run the unit tests, the money rules, the simulator and real nodes, in a few minutes
	@cluster-config/tools/deps.sh run check
	@$(run_steps) --first test-parts --then $(CHECK_TIMED) --beside $(CHECK_UNTIMED)

check-slow: test-deps ## run the rest of what CI runs: sanitizers, end-to-end tests, lint, docs and upgrades
	@$(run_steps) --first tests $(SLOW_ALONE) --then $(SLOW_TIMED) --beside $(SLOW_UNTIMED) --nice 19

# One half of a check alone.
check-timed:
	@$(run_steps) --then $(CHECK_TIMED)

check-untimed:
	@$(run_steps) --then $(CHECK_UNTIMED)

check-slow-timed:
	@$(run_steps) --then $(SLOW_ALONE) $(SLOW_TIMED:after:%=%)

check-slow-untimed:
	@$(run_steps) --then $(SLOW_UNTIMED)
