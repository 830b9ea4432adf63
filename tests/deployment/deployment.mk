.PHONY: deployment-test

DEPLOYMENT  := $(BUILD)/deployment
PACKAGE     ?= $(DEPLOYMENT)/florin.deb
OLD_PACKAGE ?= $(DEPLOYMENT)/florin-0.6.0.deb
PREVIOUS_PACKAGE ?= $(DEPLOYMENT)/florin-0.7.0.deb
# The release that installs the site of the parts `years`, `old_secrets` and `old_hosts`.
FROM        ?= $(if $(filter years,$(ONLY)),1.0.0,0.9.0)
EARLIER_PACKAGE := $(DEPLOYMENT)/florin-$(FROM).deb
TRIXIE      := $(DEPLOYMENT)/trixie

deployment-test: ## run the Ansible playbooks on hosts with systemd, under bets (as root): SEED= STEPS= ONLY=door
ifdef NO_HISTORY
	@$(call say_skipped,building release 0.6.0)
else
	@cluster-config/tools/deps.sh run deb node deployment
	@$(MAKE) --no-print-directory -j$(JOBS) $(DEPLOYMENT)/image/.built $(DEPLOYMENT)/ansible-core.deb $(PACKAGE) $(OLD_PACKAGE) $(PREVIOUS_PACKAGE) \
		$(if $(filter old_% years,$(ONLY)),$(EARLIER_PACKAGE)) $(if $(filter years,$(ONLY)),$(TRIXIE).deb)
	@SEED=$(or $(SEED),1) OLD_COMMIT=$(COMMIT_0.6.0) PREVIOUS_PACKAGE=$(PREVIOUS_PACKAGE) \
		FROM=$(FROM) EARLIER_PACKAGE=$(EARLIER_PACKAGE) TRIXIE=$(TRIXIE) \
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

$(TRIXIE)/.built: tests/deployment/trixie.sh $(DEPLOYMENT)/image/.built
	$(call say,IMAGE)$< system $(abspath $(DEPLOYMENT)/image $(@D)) >$(@D).log 2>&1 || { tail -n 20 $(@D).log; exit 1; }

$(TRIXIE).deb: $(TRIXIE)/.built all
	$(call say,DEB)tests/deployment/trixie.sh package $(abspath $(TRIXIE) $@) >$@.log 2>&1 || { tail -n 20 $@.log; exit 1; }

$(RELEASES:%=$(DEPLOYMENT)/florin-%.deb): $(DEPLOYMENT)/florin-%.deb: | $(BUILD)/release-%/.built
	@mkdir -p $(@D)
	$(call say,DEB)tests/deployment/package.sh $(COMMIT_$*) $(BUILD)/release-$*/build $@
