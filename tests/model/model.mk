.PHONY: model

MODEL := $(BUILD)/tests/model/model

tests: $(MODEL)

$(MODEL): $(call objects,tests/model) $(ROOMS_ARCHIVE)
	$(link)

# SEED=n: other commands; EPISODE=n: only that part of them
model: $(MODEL) ## compare the state machine with a reference model: N=commands SEED=n
	@$(MODEL) $(or $(N),200000) $(or $(SEED),1) $(EPISODE)
