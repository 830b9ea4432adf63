.PHONY: kubernetes-test kubernetes-tools

# ONLY='upgrade restore' chooses among the scenarios in tests/kubernetes/scenarios.sh.
kubernetes-test: $(BINARIES) kubernetes-tools ## run the Helm chart in a private Kubernetes cluster (as root: needs micromamba)
	@BUILD=$(BUILD) tests/run.sh stored tests/stored/helm.test.js
	@tests/kubernetes/run.sh $(BUILD) tests/kubernetes/scenarios.sh $(ONLY)

kubernetes-tools:
	@tests/kubernetes/tools.sh $(BUILD)/kubernetes
