.PHONY: clients-test

GENERATORS := tests/clients/node_modules/.package-lock.json
$(GENERATORS): tests/clients/package-lock.json
	@cd tests/clients && npm ci --silent --ignore-scripts --no-audit --no-fund

# ONLY='java go' chooses among the languages in tests/clients/languages.js.
clients-test: $(BINARIES) $(NPM_TOOLS) $(GENERATORS) $(CLIENT) ## generate clients in six languages, and run them (as root: needs micromamba)
	@tests/clients/tools.sh $(BUILD)/clients
	@BUILD=$(BUILD) ONLY='$(ONLY)' PREVIOUS_COMMIT=$(COMMIT_$(PREVIOUS)) TEST_LIMIT=900 \
	    tests/run.sh clients $(wildcard tests/clients/*.test.js)
