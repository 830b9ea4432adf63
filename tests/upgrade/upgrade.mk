.PHONY: upgrade-test earlier-releases

# Each release is built once from git history. Its tree also supplies the old sample configs.
$(BUILD)/release-%/.built:
	@git cat-file -e $(COMMIT_$*) 2>/dev/null || { \
	    echo "upgrade-test needs commit $(COMMIT_$*): run 'git fetch --unshallow' in a git clone" >&2; exit 1; }
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*) Makefile statemachine consensus api node cluster-config | tar -x -C $(@D)
	$(call say,CC)env -u MAKEFLAGS make -s -C $(@D) -j$(JOBS) BUILD=build CC="$(CCACHE) $(CC)" \
	    CCACHE= DEV= SANITIZE= DEFINES= OPTIMIZE=-O0 WARNINGS=-w all >/dev/null
	@touch $@

# The TypeScript client exists from 0.4.0 on. It is compiled with today's packages.
OLD_CLIENTS := $(patsubst %,$(BUILD)/client-%/dist/index.js,$(filter-out 0.1.0 0.2.0 0.3.0,$(RELEASES)))

$(BUILD)/client-%/dist/index.js: | $(CLIENT_DIR)/node_modules/.package-lock.json
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*):$(CLIENT_DIR) src package.json tsconfig.json | tar -x -C $(@D)/..
	@ln -sfn $(CURDIR)/$(CLIENT_DIR)/node_modules $(@D)/../node_modules
	$(call say,TSC)$(CLIENT_DIR)/node_modules/.bin/tsc --noCheck --declaration false -p $(@D)/..

STATE_DIGEST := $(BUILD)/tests/upgrade/state_digest

$(STATE_DIGEST): %: %.o $(STATEMACHINE_OBJECTS)
	$(link)

earlier-releases: $(if $(NO_HISTORY),,$(OLD_CLIENTS) $(RELEASES:%=$(BUILD)/release-%/.built))

upgrade-test: ## earlier releases beside this build: rolling upgrade, downgrade, activation
ifdef NO_HISTORY
	@$(call say_skipped,building the earlier releases)
else
upgrade-test: $(BINARIES) $(SITE) $(NPM_TOOLS) $(STATE_DIGEST) earlier-releases
	@BUILD=$(BUILD) TEST_JOBS=3 tests/run.sh upgrade $(wildcard tests/upgrade/*.test.js)
endif
