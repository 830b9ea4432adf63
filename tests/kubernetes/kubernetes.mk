.PHONY: kubernetes-test kubernetes-tools

# ONLY='upgrade restore' chooses among the scenarios in tests/kubernetes/scenarios.sh.
kubernetes-test: $(BINARIES) kubernetes-tools $(BUILD)/release-$(PREVIOUS)/.built ## run the Helm chart in a private Kubernetes cluster (as root: needs micromamba)
	@BUILD=$(BUILD) tests/run.sh stored tests/stored/helm.test.js
	@mkdir -p $(BUILD)/kubernetes/previous
	@cp $(BUILD)/release-$(PREVIOUS)/build/florind $(BUILD)/release-$(PREVIOUS)/build/florinctl $(BUILD)/kubernetes/previous
	@git archive $(COMMIT_$(PREVIOUS)) cluster-config/deploy/kubernetes docs/monitoring | tar -x -C $(BUILD)/kubernetes/previous
	@tests/kubernetes/run.sh $(BUILD) tests/kubernetes/scenarios.sh $(ONLY)

kubernetes-tools:
	@tests/kubernetes/tools.sh $(BUILD)/kubernetes
