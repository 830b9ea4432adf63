# What several suites share. The Makefile reads this before the other fragments, so a name that
# is a prerequisite in two of them is defined here.
.PHONY: tests test-parts test-deps

programs = $(patsubst %.c,$(BUILD)/%,$(wildcard $(1)))

UNIT_TESTS      := $(call programs,$(call below,tests/unit,test_*.c))
CLUSTER_TESTS   := $(call programs,tests/cluster/test_*.c)
CLUSTER_PARTS   := $(filter-out $(CLUSTER_TESTS:=.o),$(call objects,tests/cluster))
SIM_OBJECTS     := $(call objects,tests/sim)
SIM             := $(BUILD)/tests/sim/sim
SCENARIOS       := $(BUILD)/tests/scenarios/runner
DEMO            := $(BUILD)/tests/demo/demo
POWER           := $(BUILD)/jepsen/power.so
NAMES           := $(BUILD)/jepsen/names.so
COPY_BALANCE    := $(BUILD)/tests/e2e/support/copy_balance
APPEND_COMMANDS := $(BUILD)/tests/e2e/support/append_commands
SLOW_DISK       := $(BUILD)/tests/e2e/support/slow_disk.so

# Test programs link against archives, so that only what a program uses comes in: a test may
# bring a fake of its own for the rest.
ROOMS_ARCHIVE   := $(BUILD)/librooms.a
SIM_ARCHIVE     := $(BUILD)/tests/libsim.a
CHECKER_ARCHIVE := $(BUILD)/jepsen/libchecker.a
TEST_ARCHIVES   := $(CHECKER_ARCHIVE) $(SIM_ARCHIVE) $(ROOMS_ARCHIVE)

$(ROOMS_ARCHIVE): $(ALL_OBJECTS)
$(SIM_ARCHIVE): $(filter-out %/main.o %/sim_main.o,$(SIM_OBJECTS))
$(CHECKER_ARCHIVE): $(call objects,jepsen/history jepsen/checks jepsen/html)
$(TEST_ARCHIVES):
	@mkdir -p $(@D)
	@rm -f $@
	$(call say,AR)ar rcs $@ $^

# The recipe of a library that a node preloads. It defines functions of libc, so it is built
# without their checked wrappers.
define link_preloaded
@mkdir -p $(@D)
$(call say,CC)$(CC) $(filter-out -fPIE -D_FORTIFY_SOURCE=% -fsanitize=% -MMD -MP,$(CFLAGS)) -fPIC -shared $(filter %.c,$^) -ldl -o $@
endef

# In the optimized build, these tests would take longer to optimize than to run. The simulator and
# the cluster's harness stay optimized, because long runs and benchmarks use them.
ifeq ($(DEV)$(SANITIZE)$(origin OPTIMIZE),file)
$(foreach part,unit/ scenarios/ model/ laws/ cluster/test_,$(BUILD)/tests/$(part)%.o): \
    CFLAGS += $(UNOPTIMIZED) -U_FORTIFY_SOURCE
$(BUILD)/tests/%: LINKER := $(MOLD)
# Each of 200 programs would have its own copy of the product's debugging information.
$(UNIT_TESTS): LDFLAGS += -Wl,--strip-debug
endif

# What more than one suite of `make check` needs. It is built before two suites run at once.
test-parts: all $(TEST_ARCHIVES) $(SCENARIOS)

# The same for `make check-slow`. Each suite adds its programs.
tests: test-parts

test-deps: ## also install the tools of `make check-slow`
	@cluster-config/tools/deps.sh run test jepsen
	@$(MAKE) --no-print-directory -s $(NPM_TOOLS)
