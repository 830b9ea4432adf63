.PHONY: false-pages

FALSE_PAGES := $(BUILD)/tests/losses/simulate

$(FALSE_PAGES): LIBS += -lm
$(FALSE_PAGES): %: %.o $(ROOMS_ARCHIVE)
	$(link)

false-pages: $(FALSE_PAGES) ## count the pages of FlorinProviderLosing that simulated honest providers cause: YEARS=20
	@$(FALSE_PAGES) $(or $(YEARS),20)
