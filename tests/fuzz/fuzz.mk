.PHONY: fuzz fuzz-programs fuzz-regress

FUZZ_TARGETS := $(call programs,tests/fuzz/fuzz_*.c)

# A fuzz target with a small main that feeds it files, for any compiler ...
$(FUZZ_TARGETS:=.replay): %.replay: %.o $(BUILD)/tests/fuzz/replay_main.o $(TEST_ARCHIVES)
	$(link)

# ... and with libFuzzer (clang).
$(FUZZ_TARGETS:=.fuzz): %.fuzz: %.o $(BUILD)/tests/fuzz/caches.o $(TEST_ARCHIVES)
	$(call say,LD)$(CC) $(filter-out -fsanitize=%,$(LDFLAGS)) -fsanitize=fuzzer,address,undefined \
	    -Wl,--wrap=regcomp,--wrap=regfree,--wrap=iconv_open $^ $(LIBS) -o $@

FUZZ_JOBS ?= $(JOBS)
FUZZED    := $(or $(ONLY:%=$(BUILD)/tests/fuzz/fuzz_%),$(FUZZ_TARGETS))

fuzz: ## fuzz every target, or ONLY='body sso', for TIME= seconds each, FUZZ_JOBS= at once (clang)
	@cluster-config/tools/deps.sh run test fuzz
	@$(MAKE) --no-print-directory -j$(JOBS) BUILD=$(BUILD)/fuzz CC=clang-22 WERROR= \
	    SANITIZE=address,undefined,fuzzer-no-link fuzz-programs
	@printf '%s\n' $(notdir $(FUZZED)) | \
	    TIME=$(or $(TIME),60) FUZZ=$(BUILD)/fuzz xargs -P $(FUZZ_JOBS) -n 1 tests/fuzz/run.sh

fuzz-programs: $(FUZZED:=.fuzz)

fuzz-regress: $(FUZZ_TARGETS:=.replay) ## replay the saved fuzz corpora
	@set -e; for t in $(patsubst $(BUILD)/tests/fuzz/%,%,$(FUZZ_TARGETS)); do \
	    $(BUILD)/tests/fuzz/$$t.replay tests/fuzz/corpus/$$t; \
	done
