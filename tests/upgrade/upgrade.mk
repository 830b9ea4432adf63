.PHONY: upgrade-test upgrade-check previous-release

# The previous release is built once from git history. Its tree also supplies the old sample configs.
$(BUILD)/release-%/.built:
	@git cat-file -e $(COMMIT_$*) 2>/dev/null || { \
	    echo "upgrade-test needs commit $(COMMIT_$*): run 'git fetch --unshallow' in a git clone" >&2; exit 1; }
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*) Makefile statemachine consensus api node cluster-config | tar -x -C $(@D)
	$(call say,CC)env -u MAKEFLAGS make -s -C $(@D) -j$(JOBS) BUILD=build CC="$(CCACHE) $(CC)" \
	    CCACHE= DEV= LTO= SANITIZE= DEFINES= OPTIMIZE=-O0 WARNINGS=-w all >/dev/null
	@touch $@

# Its TypeScript client is compiled with today's packages.
$(BUILD)/client-%/dist/index.js: | $(CLIENT_DIR)/node_modules/.package-lock.json
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*):$(CLIENT_DIR) src package.json tsconfig.json | tar -x -C $(@D)/..
	@ln -sfn $(CURDIR)/$(CLIENT_DIR)/node_modules $(@D)/../node_modules
	$(call say,TSC)$(CLIENT_DIR)/node_modules/.bin/tsc --noCheck --declaration false --rootDir $(@D)/../src -p $(@D)/..

STATE_DIGEST := $(BUILD)/tests/upgrade/state_digest

$(STATE_DIGEST): %: %.o $(STATEMACHINE_OBJECTS)
	$(link)

ifdef NO_HISTORY
previous-release:
run_upgrades = $(call say_skipped,building the previous release)
else
previous-release: $(BUILD)/release-$(PREVIOUS)/.built $(BUILD)/client-$(PREVIOUS)/dist/index.js
run_upgrades = BUILD=$(BUILD) TEST_JOBS=3 tests/run.sh upgrade $(wildcard tests/upgrade/*.test.js)
upgrade-test: $(BINARIES) $(SITE) $(NPM_TOOLS) $(SLOW_DISK) $(STATE_DIGEST)
endif

upgrade-test: previous-release ## the previous release beside this build: rolling upgrade, downgrade, activation
	@$(run_upgrades)

upgrade-check: upgrade-test ## the same as `make upgrade-test`
