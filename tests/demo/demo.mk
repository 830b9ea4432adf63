# The traffic generator invents money, so it is a program of its own that is never installed.
.PHONY: demo
DEMO := $(BUILD)/tests/demo/demo

$(DEMO): $(call objects,tests/demo) $(CTL_OBJECTS)
	$(call say,LD)$(CC) $(LDFLAGS) $^ $(LIBS) -o $@

e2e: $(DEMO)

demo: up ## play TIME=60 seconds of traffic through the dialects, and write a sample statement
	@$(MAKE) --no-print-directory -s -j$(JOBS) $(DEMO)
	@run="$${FLORIN_RUN:-run}"; unset FLORIN_KEY; . "$$run/demo.env" && \
	    $(DEMO) "$(or $(TIME),60)" "$$run/hub88-statement.csv"
