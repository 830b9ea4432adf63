# Runs other suites on builds with sanitizers, each in a subdirectory of BUILD.
.PHONY: asan asan-programs asan-unit asan-untimed replay-faults-plain tsan

# The failpoints are in it, too: what they kill is a node under ASan.
ASAN := BUILD=$(BUILD)/asan SANITIZE=address,undefined DEFINES=-DFLORIN_FAILPOINTS
with_asan = $(patsubst $(BUILD)/%,$(BUILD)/asan/%,$(1))

asan: asan-programs ## unit tests, scenarios, model, failed reads and fuzz corpora under ASan and UBSan
	@$(MAKE) --no-print-directory asan-unit
	@$(MAKE) --no-print-directory asan-untimed

asan-programs:
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) \
	    $(call with_asan,$(SCENARIOS) $(MODEL) $(REPLAY) $(FUZZ_TARGETS:=.replay))

asan-unit: ## the unit tests under ASan and UBSan
	@$(MAKE) --no-print-directory -j$(JOBS) $(ASAN) unit

# The model's logs take too long under ASan, so their failed reads are tried without it.
MODEL_LOGS := %/model.zst

replay-faults-plain:
	@$(MAKE) --no-print-directory replay-faults REPLAY_LOGS='$(filter $(MODEL_LOGS),$(REPLAY_LOGS))'

asan-untimed:
	@$(MAKE) --no-print-directory $(ASAN) scenarios model fuzz-regress N=20000
	@$(MAKE) --no-print-directory $(ASAN) replay-faults REPLAY_LOGS='$(filter-out $(MODEL_LOGS),$(REPLAY_LOGS))'

ifeq ($(SANITIZE),thread)
$(BUILD)/florind: $(BUILD)/tests/tsan_close.o
endif

tsan: export G_SLICE := always-malloc
tsan: export TSAN_OPTIONS += suppressions=$(CURDIR)/tests/tsan.supp
tsan: ## unit tests and the end-to-end tests of e2e-asan under TSan
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/tsan SANITIZE=thread \
	    $(patsubst $(BUILD)/%,$(BUILD)/tsan/%,$(UNIT_TESTS) $(BUILD)/florind)
	@# The slow tests have no concurrent threads.
	@$(MAKE) --no-print-directory BUILD=$(BUILD)/tsan SANITIZE=thread unit SKIP_TESTS='$(SLOW_TESTS)'
	@$(MAKE) --no-print-directory -j$(JOBS) e2e-sanitized NODE_BUILD=tsan
