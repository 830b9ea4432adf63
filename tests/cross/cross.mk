.PHONY: cross-test

CROSS    := $(BUILD)/arm64
SYSROOT  := $(abspath $(CROSS)/sysroot)
CROSS_MAKE = $(MAKE) --no-print-directory BUILD=$(CROSS) CC='clang-22 --target=aarch64-linux-gnu --sysroot=$(SYSROOT)' \
    OPTIMIZE=-O3 EMULATOR='$(QEMU)'
# The default model has pointer authentication, which is slow to emulate.
QEMU := qemu-aarch64 -cpu neoverse-n1 -L $(SYSROOT)
for_arm64 = $(patsubst $(BUILD)/%,$(CROSS)/%,$(1))

cross-test: ## build for arm64, and run the unit tests, replay and a mixed cluster under qemu (as root)
	@cluster-config/tools/deps.sh run cross
	@$(MAKE) --no-print-directory -s $(NPM_TOOLS)
	@$(MAKE) --no-print-directory -s -j$(JOBS) $(SYSROOT)/.unpacked $(BINARIES)
	@$(CROSS_MAKE) -j$(JOBS) $(call for_arm64,$(BINARIES) $(SITE))
	@# The native build checks the tests' own code for warnings.
	@$(CROSS_MAKE) -j$(JOBS) OPTIMIZE=-O1 WARNINGS=-w $(call for_arm64,$(REPLAY) $(UNIT_TESTS))
	@$(CROSS_MAKE) replay unit
	@BUILD=$(BUILD) EMULATED_FLORIND='$(QEMU) $(abspath $(CROSS))/florind' tests/run.sh cross tests/cross/mixed.test.js

$(SYSROOT)/.unpacked: tests/cross/sysroot.sh debian/control
	@rm -rf $(@D)
	$(call say,GET)$< $(@D)
	@touch $@
