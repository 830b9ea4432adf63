.PHONY: jepsen jepsen-short

# One program runs the cluster, its clients and its faults. The other judges the history.
JEPSEN         := $(BUILD)/jepsen/jepsen
JEPSEN_OBJECTS := $(BUILD)/jepsen/main.o $(call objects,jepsen/runner)
CHECKER        := $(BUILD)/jepsen/checker

$(JEPSEN): $(JEPSEN_OBJECTS) $(CHECKER_ARCHIVE) $(CLUSTER_PARTS) $(ROOMS_ARCHIVE)
	$(link)

$(CHECKER): $(BUILD)/jepsen/checker_main.o $(CHECKER_ARCHIVE) $(ROOMS_ARCHIVE)
	$(link)

$(POWER): $(wildcard jepsen/power/*.c) jepsen/power/power.h jepsen/power/power_private.h
$(NAMES): jepsen/names/names.c
$(POWER) $(NAMES): | $(BUILD)/.checked
	$(link_preloaded)

# Fault injection on real nodes, as root: NEMESIS=kill,partition WORKLOAD=bank TIME=seconds NODES=5
# CLIENTS= RATE=steps a second SEED=. The report is jepsen/report/index.html.
jepsen: has-node ## inject faults into real nodes and check linearizability (as root): NODES= SHARDS= TIME= SEED=
	@cluster-config/tools/deps.sh run jepsen
	@$(MAKE) --no-print-directory -j$(JOBS) $(BINARIES) $(JEPSEN) $(POWER) $(NAMES) $(CHECKER)
	@BUILD=$(BUILD) TIME=$(or $(TIME),600) jepsen/run.sh

# A short one for `make check-slow`; where it can't run, it says so.
jepsen-short: $(BINARIES) $(JEPSEN) $(POWER) $(NAMES) $(CHECKER)
	@BUILD=$(BUILD) TIME=45 SEED=2 SHORT=yes jepsen/run.sh
