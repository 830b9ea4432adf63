.PHONY: kubernetes-test

# ONLY='upgrade restore' chooses among the scenarios in tests/kubernetes/scenarios.sh.
kubernetes-test: $(BINARIES) ## run the Helm chart in a private Kubernetes cluster (as root: needs micromamba)
	@tests/kubernetes/tools.sh $(BUILD)/kubernetes
	@tests/kubernetes/run.sh $(BUILD) tests/kubernetes/scenarios.sh $(ONLY)
