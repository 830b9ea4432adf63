.PHONY: docs docs-test

docs: $(BINARIES) ## regenerate the pages in docs/reference from the code
	@BUILD=$(BUILD) node tests/docs/reference.js --write

RUNBOOKS = tests/docs/run.sh $(BUILD)

docs-test: $(BINARIES) $(BUILD)/release-0.1.0/.built ## run the manual's commands; check its links and reference pages
	@BUILD=$(BUILD) TEST_LIMIT=420 TEST_JOBS=2 tests/run.sh docs \
	    tests/docs/unit_file.sh $(wildcard tests/docs/*.test.js) \
	    "$(RUNBOOKS) $(BUILD) install secret-box tls haproxy" \
	    "$(RUNBOOKS) $(BUILD) install archive" \
	    "$(RUNBOOKS) $(BUILD) install backup-restore reopening disaster-recovery reopening" \
	    "$(RUNBOOKS) $(BUILD)/release-0.1.0/build install upgrading membership"
