.PHONY: kubernetes-test kubernetes-tools

# ONLY='upgrade restore' chooses among the scenarios in tests/kubernetes/scenarios.sh.
kubernetes-test: $(BINARIES) kubernetes-tools ## run the Helm chart in a private Kubernetes cluster (as root: needs micromamba)
	@tests/kubernetes/run.sh $(BUILD) tests/kubernetes/scenarios.sh $(ONLY)

kubernetes-tools:
	@tests/kubernetes/tools.sh $(BUILD)/kubernetes
