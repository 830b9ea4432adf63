.PHONY: stored-test stored-record

stored-test: $(BINARIES) $(NPM_TOOLS) $(SLOW_DISK) ## open the data that each earlier release has written
	@BUILD=$(BUILD) tests/run.sh stored $(wildcard tests/stored/*.test.js)

stored-record: $(NPM_TOOLS) ## write the missing fixtures of RELEASE= with that release's own programs
	@CC="$(CC)" JOBS=$(JOBS) tests/stored/record/record.sh $(BUILD) $(RELEASE)
