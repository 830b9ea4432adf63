.PHONY: deployment-test

DEPLOYMENT  := $(BUILD)/deployment
PACKAGE     ?= $(DEPLOYMENT)/florin.deb
OLD_PACKAGE ?= $(DEPLOYMENT)/florin-0.6.0.deb
PREVIOUS_PACKAGE ?= $(DEPLOYMENT)/florin-0.7.0.deb
PACKAGE_0_9_0 ?= $(DEPLOYMENT)/florin-0.9.0.deb

deployment-test: ## run the Ansible playbooks on hosts with systemd, under bets (as root): SEED= STEPS= ONLY=door
ifdef NO_HISTORY
	@$(call say_skipped,building release 0.6.0)
else
	@cluster-config/tools/deps.sh run deb node deployment
	@$(MAKE) --no-print-directory -j$(JOBS) $(DEPLOYMENT)/image/.built $(DEPLOYMENT)/ansible-core.deb $(PACKAGE) $(OLD_PACKAGE) $(PREVIOUS_PACKAGE) \
		$(if $(filter old_%,$(ONLY)),$(PACKAGE_0_9_0))
	@SEED=$(or $(SEED),1) OLD_COMMIT=$(COMMIT_0.6.0) PREVIOUS_PACKAGE=$(PREVIOUS_PACKAGE) PACKAGE_0_9_0=$(PACKAGE_0_9_0) \
		tests/deployment/run.sh $(DEPLOYMENT)/image $(PACKAGE) $(OLD_PACKAGE)
endif

$(DEPLOYMENT)/image/.built: tests/deployment/image.sh
	@mkdir -p $(DEPLOYMENT)
	$(call say,IMAGE)$< $(abspath $(@D)) >$(@D).log 2>&1 || { tail -n 20 $(@D).log; exit 1; }

$(DEPLOYMENT)/ansible-core.deb: tests/deployment/ansible.sh
	@mkdir -p $(@D)
	$(call say,GET)$< $@

$(DEPLOYMENT)/florin.deb: all
	@mkdir -p $(@D)
	$(call say,DEB)tests/deployment/package.sh . $(BUILD) $@

$(DEPLOYMENT)/florin-0.6.0.deb $(DEPLOYMENT)/florin-0.7.0.deb $(DEPLOYMENT)/florin-0.9.0.deb: $(DEPLOYMENT)/florin-%.deb: | $(BUILD)/release-%/.built
	@mkdir -p $(@D)
	$(call say,DEB)tests/deployment/package.sh $(COMMIT_$*) $(BUILD)/release-$*/build $@
