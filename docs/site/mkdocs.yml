# `make site` builds this. hooks.py takes the navigation from the tables of docs/README.md.
site_name: Florin manual
docs_dir: ..
site_dir: ../../build/site
use_directory_urls: false
hooks: [hooks.py]
theme:
  name: mkdocs # bookworm's readthedocs theme lacks two of its scripts
  custom_dir: theme
  highlightjs: false # it would come from another host
  navigation_depth: 3
extra_css: [site/site.css]
markdown_extensions: [sane_lists, pymdownx.superfences]
