.PHONY: site

site: ## build the manual as a searchable site in build/site
	@cluster-config/tools/deps.sh site
	@PYTHONDONTWRITEBYTECODE=1 mkdocs build --strict --config-file docs/site/mkdocs.yml \
	    --site-dir $(abspath $(BUILD)/site) 2>&1 | sed '/^INFO/d'
	@echo "site: built; serve it with: python3 -m http.server --bind 127.0.0.1 --directory $(BUILD)/site"
