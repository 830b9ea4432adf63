# Packs the console's files and Debian's Chart.js for serve.c, which describes the format.
CHART_JS      ?= /usr/share/javascript/chart.js/chart.min.js
CONSOLE_FILES := $(filter %.html %.css %.js %.svg,$(call below,api/console/web,[!.]*))

# The directories are prerequisites so that deleting a file rebuilds the pack.
$(BUILD)/api/console/console_files.bin: $(CONSOLE_FILES) $(sort $(dir $(CONSOLE_FILES))) $(wildcard $(CHART_JS))
	@[ -r $(CHART_JS) ] || { echo "$(CHART_JS) is missing: run 'make deps'" >&2; exit 1; }
	@mkdir -p $(@D)
	$(call say,PACK)set -e; pack() { printf '%s\0' "$$1"; cat "$$2"; printf '\0'; }; \
	{ for file in $(CONSOLE_FILES); do pack "$${file#api/console/web/}" "$$file"; done; \
	  pack vendor/chart.js $(CHART_JS); printf '\0'; } >$@.new; mv $@.new $@

$(BUILD)/api/console/serve.o: $(BUILD)/api/console/console_files.bin
$(BUILD)/api/console/serve.o: CFLAGS += --embed-dir=$(BUILD)/api/console

lint: $(BUILD)/api/console/console_files.bin
