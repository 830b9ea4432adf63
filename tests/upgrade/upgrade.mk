.PHONY: upgrade-test upgrade-check earlier-releases checked-releases

# CI builds only the oldest release and the newest two, so that it does not grow with each release.
# The saved logs of every release replay there, and the release check runs all of `upgrade-test`.
CHECKED_RELEASES := $(firstword $(RELEASES)) $(wordlist $(shell expr $(words $(RELEASES)) - 1),$(words $(RELEASES)),$(RELEASES))

# Each release is built once from git history. Its tree also supplies the old sample configs.
$(BUILD)/release-%/.built:
	@git cat-file -e $(COMMIT_$*) 2>/dev/null || { \
	    echo "upgrade-test needs commit $(COMMIT_$*): run 'git fetch --unshallow' in a git clone" >&2; exit 1; }
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*) Makefile statemachine consensus api node cluster-config | tar -x -C $(@D)
	$(call say,CC)env -u MAKEFLAGS make -s -C $(@D) -j$(JOBS) BUILD=build CC="$(CCACHE) $(CC)" \
	    CCACHE= DEV= LTO= SANITIZE= DEFINES= OPTIMIZE=-O0 WARNINGS=-w all >/dev/null
	@touch $@

# The TypeScript client exists from 0.4.0 on. It is compiled with today's packages.
clients_of = $(patsubst %,$(BUILD)/client-%/dist/index.js,$(filter-out 0.1.0 0.2.0 0.3.0,$(1)))

$(BUILD)/client-%/dist/index.js: | $(CLIENT_DIR)/node_modules/.package-lock.json
	@mkdir -p $(@D)
	@git archive $(COMMIT_$*):$(CLIENT_DIR) src package.json tsconfig.json | tar -x -C $(@D)/..
	@ln -sfn $(CURDIR)/$(CLIENT_DIR)/node_modules $(@D)/../node_modules
	$(call say,TSC)$(CLIENT_DIR)/node_modules/.bin/tsc --noCheck --declaration false -p $(@D)/..

STATE_DIGEST := $(BUILD)/tests/upgrade/state_digest

$(STATE_DIGEST): %: %.o $(STATEMACHINE_OBJECTS)
	$(link)

builds_of = $(if $(NO_HISTORY),,$(call clients_of,$(1)) $(1:%=$(BUILD)/release-%/.built))

earlier-releases: $(call builds_of,$(RELEASES))
checked-releases: $(call builds_of,$(CHECKED_RELEASES))

ifdef NO_HISTORY
run_upgrades = $(call say_skipped,building the earlier releases)
else
run_upgrades = BUILD=$(BUILD) BUILT_RELEASES='$(1)' TEST_JOBS=3 tests/run.sh upgrade $(wildcard tests/upgrade/*.test.js)
upgrade-test upgrade-check: $(BINARIES) $(SITE) $(NPM_TOOLS) $(SLOW_DISK) $(STATE_DIGEST)
endif

upgrade-test: earlier-releases ## earlier releases beside this build: rolling upgrade, downgrade, activation
	@$(call run_upgrades,$(RELEASES))

upgrade-check: checked-releases ## the part of upgrade-test that CI runs: the oldest release and the newest two
	@$(call run_upgrades,$(CHECKED_RELEASES))
