.PHONY: security-test

SECURITY_TESTS   := $(call programs,tests/security/test_*.c)
SECURITY_PARTS   := $(filter-out $(SECURITY_TESTS:=.o),$(call objects,tests/security))
SECURITY_SCRIPTS := $(wildcard tests/security/test_*.sh)

tests: $(SECURITY_TESTS)

$(SECURITY_TESTS): %: %.o $(SECURITY_PARTS) $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

security-test: $(BINARIES) $(SECURITY_TESTS) ## check that a test cluster rejects hostile requests
	@TEST_SHOW=1 tests/run.sh security \
	    $(foreach t,$(sort $(SECURITY_SCRIPTS) $(SECURITY_TESTS)),"$(t) $(BINARIES)")
