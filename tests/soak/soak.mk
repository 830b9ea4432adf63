.PHONY: soak
HEAP_GAUGE := $(BUILD)/tests/soak/heap_gauge.so

$(HEAP_GAUGE): tests/soak/heap_gauge.c | $(BUILD)/.checked
	$(link_preloaded)

soak: $(BINARIES) $(DEMO) $(HEAP_GAUGE) $(NPM_TOOLS) ## watch two shards under the demo's traffic for leaks: TIME=1800 seconds
	@BUILD=$(BUILD) node tests/soak/soak.js $(or $(TIME),1800) $(BUILD)/soak.jsonl
