.PHONY: failover-model failover-test

EXPLORE := $(BUILD)/tests/failover/explore

# The exploration makes many millions of decisions, so it is optimized in every build.
$(call objects,tests/failover): CFLAGS += -O2
$(EXPLORE): $(call objects,tests/failover)
	$(call say,LD)$(CC) $(LDFLAGS) $^ -o $@

failover-model: $(EXPLORE) ## check the failover's decision in every state of small layouts, and its mutants
	@$(EXPLORE) flaws late four --mutants | sed '/^without/{/SURVIVED/!d}'

TWO_WARM_SHARDS = $(INSTALL) warm-failover\#keep-a-warm-standby haproxy second-shard second-warm-shard warm-haproxy

failover-test: $(EXPLORE) $(BINARIES) $(SITE) $(NPM_TOOLS) $(OLD_VOTERS:%=$(BUILD)/release-%/.built) ## explore the larger layouts, and fail real nodes over: SEEDS=1..20 OLD_VOTERS=2.0.0
	@BUILD=$(BUILD) OLD_VOTERS=$(OLD_VOTERS) SEEDS=$(SEEDS) TEST_LIMIT=1800 TEST_JOBS=2 TEST_SHOW=1 tests/run.sh failover \
	    "$(EXPLORE) five shards" "$(EXPLORE) three lies twice" $(wildcard tests/failover/*.test.js) \
	    "$(RUNBOOKS) $(BUILD) $(TWO_WARM_SHARDS) first-site-dies warm-failover#fail-over first-site-returns warm-failover#return-after-a-failover warm-failover#switch-over second-failover warm-failover#return-after-a-failover"
