# The traffic generator invents money, so it is a program of its own that is never installed.
.PHONY: demo

$(DEMO): $(call objects,tests/demo) $(CTL_OBJECTS)
	$(link)

e2e: $(DEMO)

demo: up ## play TIME=60 seconds of traffic through the dialects; write a sample statement
	@$(MAKE) --no-print-directory -s -j$(JOBS) $(DEMO)
	@run="$${FLORIN_RUN:-run}"; unset FLORIN_KEY; . "$$run/demo.env" && \
	    if $(NODE_IS_RECENT); then node tests/demo/studio.js "$$run/studio.log"; \
	    else echo "demo: without Node.js 26 there is no provider of free rounds" >&2; fi && \
	    $(DEMO) "$(or $(TIME),60)" "$$run/hub88-statement.csv"
