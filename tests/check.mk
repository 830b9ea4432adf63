.PHONY: quick check check-timed check-untimed check-slow check-slow-timed check-slow-untimed

CHECK_SEEDS ?= 1..300

quick: ## unoptimized build, tidy of changed files, scenarios (ONLY=chargebacks), unit tests of DIR=api
	@$(MAKE) --no-print-directory -j$(JOBS) -O DEV=1 BUILD=$(BUILD)/dev all tidy-changed scenarios $(if $(DIR),unit)

# Runs $(1)-untimed beside $(1)-timed. A pipe that carries nothing joins them, so that an interrupt
# or a failure of either counts. What both use is built first.
define both_halves
	@$(MAKE) --no-print-directory test-deps
	@mkdir -p $(BUILD)
	@$(MAKE) --no-print-directory -j$(JOBS) tidy all tests | tee $(BUILD)/$(1).log
	@$(MAKE) --no-print-directory asan-programs
	@{ exec 9>&1; nice -n 19 $(MAKE) --no-print-directory $(1)-untimed >&9 9>&- | \
	    $(MAKE) --no-print-directory $(1)-timed 9>&-; } | tee -a $(BUILD)/$(1).log
	@echo "$(1): all suites passed"
	@tests/skips.sh $(BUILD)/$(1).log
endef

check: ## run the main test suites; see docs/internals/testing.md
	+$(call both_halves,check)

check-slow: ## run the rest of what CI runs: lint, docs, console, faults, upgrades and shards
	+$(call both_halves,check-slow)

# Suites without a timer or a time limit. They take the CPU that the others leave idle.
check-untimed:
	@$(MAKE) --no-print-directory -j$(JOBS) -O scenarios model sim-guards count-apply $(CHECK_UNTIMED)

check-slow-untimed:
	@$(MAKE) --no-print-directory -j$(JOBS) -O SEEDS=$(CHECK_SEEDS) sim asan-untimed lint site unit-programs

check-timed:
	@$(MAKE) --no-print-directory $(ASAN) unit
	@$(MAKE) --no-print-directory security-test
	@$(MAKE) --no-print-directory $(CHECK_SUITES)

# jepsen-short mostly waits, so it runs beside a light suite.
check-slow-timed:
	@$(MAKE) --no-print-directory docs-test
	@$(MAKE) --no-print-directory e2e ONLY=tests/e2e/console/
	@$(MAKE) --no-print-directory flips-check
	@$(MAKE) --no-print-directory cluster-test
	@$(MAKE) --no-print-directory failpoints
	@$(MAKE) --no-print-directory -j2 -O jepsen-short upgrade-test
	@$(MAKE) --no-print-directory e2e-asan
