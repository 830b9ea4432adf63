.PHONY: deployment-test

DEPLOYMENT  := $(BUILD)/deployment
PACKAGE     ?= $(DEPLOYMENT)/florin.deb
OLD_PACKAGE ?= $(DEPLOYMENT)/florin-$(PREVIOUS).deb
TRIXIE      := $(DEPLOYMENT)/trixie

deployment-test: has-node ## run the Ansible playbooks on hosts with systemd, under bets (as root): SEED= STEPS= ONLY=door
ifdef NO_HISTORY
	@$(call say_skipped,building the previous release)
else
	@cluster-config/tools/deps.sh run deb deployment
	@$(MAKE) --no-print-directory -j$(JOBS) $(DEPLOYMENT)/image/.built $(DEPLOYMENT)/ansible-core.deb $(PACKAGE) $(OLD_PACKAGE) \
		$(if $(filter years,$(ONLY)),$(TRIXIE).deb)
	@SEED=$(or $(SEED),1) OLD_COMMIT=$(COMMIT_$(PREVIOUS)) FROM=$(PREVIOUS) TRIXIE=$(TRIXIE) \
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
