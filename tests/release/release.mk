.PHONY: release-check release-runner-test

release-check: ## run the long suites before a release, or resume them; ONLY='sim fuzz' repeats parts (as root)
	@$(MAKE) --no-print-directory test-deps
	@tests/release/check.sh tests/release/parts.sh $(BUILD)/release-check/$(VERSION) $(ONLY)

release-runner-test:
	@tests/run.sh release-runner tests/release/check.test.js
