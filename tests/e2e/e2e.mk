.PHONY: e2e e2e-check e2e-console e2e-long e2e-asan e2e-sanitized

e2e_matching = $(foreach t,$(2),$(if $(findstring $(1),$(t)),$(t)))
E2E_TESTS   := $(call e2e_matching,$(or $(ONLY),/),$(call below,tests/e2e,*.test.js))
# Unit tests hardly reach the code behind these, so they run on nodes with sanitizers.
E2E_SANITIZED := $(filter $(addprefix tests/e2e/,shards/% reports/% dialects/% launch/% archive/% restore/%),$(E2E_TESTS))
# These test only florinctl, and play many days.
E2E_SANITIZED := $(filter-out %/archive/years.test.js %/archive/room.test.js,$(E2E_SANITIZED))
E2E_RUN       := BUILD=$(BUILD) tests/run.sh

$(COPY_BALANCE) $(APPEND_COMMANDS): %: %.o $(ROOMS_ARCHIVE)
	$(link)

$(SLOW_DISK): tests/e2e/support/slow_disk.c | $(BUILD)/.checked
	$(link_preloaded)

LOCKSTEP := $(BUILD)/tests/e2e/archive/lockstep.so

$(LOCKSTEP): tests/e2e/archive/lockstep.c | $(BUILD)/.checked
	$(link_preloaded)

e2e e2e-sanitized: $(LOCKSTEP)

e2e: $(BINARIES) $(SITE) $(FLORIN_DEV) $(NAMES) $(COPY_BALANCE) $(APPEND_COMMANDS) $(SLOW_DISK) $(NPM_TOOLS) ## end-to-end tests against real nodes: ONLY=part of a file's path
	$(if $(strip $(E2E_TESTS)),,$(error no path under tests/e2e contains "$(ONLY)"))
	@TEST_JOBS=$(or $(E2E_JOBS),3) $(E2E_RUN) e2e $(E2E_TESTS)

e2e e2e-sanitized: $(if $(filter tests/e2e/client/% tests/e2e/dialects/%,$(E2E_TESTS)),$(CLIENT))

e2e-asan: ## the shard, report, dialect, launch, archive and restore end-to-end tests under ASan and UBSan: ONLY=
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) $(BUILD)/asan/florind
	@$(MAKE) --no-print-directory e2e-sanitized NODE_BUILD=asan

# The nodes come from a subdirectory of BUILD; florinctl is the plain one. These tests start
# no browser and wait more, so one more runs at once.
e2e-sanitized: $(BINARIES) $(SITE) $(COPY_BALANCE) $(APPEND_COMMANDS) $(SLOW_DISK) $(NPM_TOOLS)
	@TEST_JOBS=4 FLORIND=$(BUILD)/$(NODE_BUILD)/florind $(E2E_RUN) e2e-$(NODE_BUILD) $(E2E_SANITIZED)

# A browser costs several times what a node does, so CI runs a sample of the console's files.
E2E_CONSOLE := $(patsubst %,tests/e2e/console/%.test.js,bulk compliance currencies first-screen \
    held-stakes level-10 missing-wins paid-once payments person preview stops versions)

# Each of these takes several times the CPU time of an ordinary file. `make e2e ONLY=` runs them too.
E2E_LONG := $(patsubst %,tests/e2e/%.test.js,alerts/outages alerts/year analysis/totals \
    $(addprefix archive/,mishaps room s3 years) dev/florin-dev \
    files/safeguards files/workbook full-store $(addprefix large-store/,held-log hold lost-sender) \
    proxy-file repeated-updates $(addprefix reports/,due-diligence property rebuild threads) \
    $(addprefix restore/,follow overlap remote second-attempt shards site) slow-apply) \
    $(filter-out $(E2E_CONSOLE),$(wildcard tests/e2e/console/*.test.js))

# `make check-slow` has the first two, and `make release-check` the third.
e2e-check:
	@$(MAKE) --no-print-directory e2e E2E_TESTS="$(filter-out $(E2E_LONG) tests/e2e/console/%,$(E2E_TESTS))"

e2e-console:
	@$(MAKE) --no-print-directory e2e E2E_TESTS="$(E2E_CONSOLE)"

e2e-long: ## the end-to-end files that take too long for CI
	@$(MAKE) --no-print-directory e2e E2E_TESTS="$(E2E_LONG)" E2E_JOBS=2
