.PHONY: docs docs-test pictures

docs: $(BINARIES) $(NPM_TOOLS) ## regenerate the pages in docs/reference from the code
	@BUILD=$(BUILD) node tests/docs/reference.js --write

pictures: $(BINARIES) $(BUILD)/tests/demo/demo $(NPM_TOOLS) ## renew the pictures of the console in docs/images
	@BUILD=$(BUILD) node tests/e2e/console/pictures.js

INSTALL  := install-by-hand install\#4-create-keys-and-take-a-bet
RUNBOOKS = tests/docs/run.sh $(BUILD)

ifdef NO_HISTORY
MAINTENANCE := $(BUILD) $(INSTALL) membership
else
MAINTENANCE := $(BUILD)/release-$(PREVIOUS)/build $(INSTALL) upgrading membership
docs-test: $(BUILD)/release-$(PREVIOUS)/.built
endif

docs-test: $(BINARIES) $(SITE) $(FLORIN_DEV) $(COPY_BALANCE) $(NPM_TOOLS) ## run the manual's commands; check its links and reference pages
	@$(if $(NO_HISTORY),$(call say_skipped,the upgrade runbook))
	@BUILD=$(BUILD) TEST_JOBS=3 tests/run.sh docs \
	    tests/docs/unit_file.sh $(wildcard tests/docs/*.test.js) \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) install#5-set-the-ceilings secret-box tls haproxy tls" \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) archive#set-up restoring-by-hand#restore reopening second-shard site-loss restoring-by-hand#restore" \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) archive#set-up warm-failover#keep-a-cold-standby drill#rehearse-by-hand to-the-standby restoring-by-hand#restore reopening" \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) warm-failover#keep-a-warm-standby second-shard second-warm-shard first-site-dies warm-failover#fail-over first-site-returns warm-failover#return-after-a-failover warm-failover#switch-over" \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) archive#take-a-backup only-a-backup restoring-by-hand#restore reopening restoring-by-hand#give-up-a-restore disaster-recovery reopening" \
	    "$(RUNBOOKS) $(BUILD) $(INSTALL) wrong-leader differing-replicas#replicas-differ" \
	    "$(RUNBOOKS) $(MAINTENANCE)"
