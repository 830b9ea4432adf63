# The TypeScript client and its example. `make up` and the package build neither.
.PHONY: client client-lint play

CLIENT_DIR := api/clients/typescript
CLIENT     := $(CLIENT_DIR)/dist/index.js

# What `make install` copies, so that the client and the sidecar can be built without the source tree.
CLIENT_SOURCES := api/openapi.yaml $(filter-out %/schema.ts,$(wildcard $(CLIENT_DIR)/src/*.ts)) \
    $(addprefix $(CLIENT_DIR)/,.npmrc README.md generate.js package.json package-lock.json tsconfig.json example/sportsbook.js)

$(CLIENT_DIR)/node_modules/.package-lock.json: $(CLIENT_DIR)/package-lock.json | has-node
	@cd $(CLIENT_DIR) && npm ci --silent --ignore-scripts --no-audit --no-fund

$(CLIENT): $(CLIENT_DIR)/node_modules/.package-lock.json $(CLIENT_DIR)/package.json api/openapi.yaml \
           $(CLIENT_DIR)/generate.js $(filter-out %/schema.ts,$(wildcard $(CLIENT_DIR)/src/*.ts))
	$(call say,TSC)cd $(CLIENT_DIR) && npm run --silent build

# `make check-slow` builds this first, so its two halves do not both try.
tests docs-test: $(CLIENT)

# The console takes its types from the client's schema.ts, which this build generates.
lint: $(CLIENT)

client: $(CLIENT) ## pack the TypeScript client into build/florin-client-VERSION.tgz
	@mkdir -p $(BUILD)
	@cd $(CLIENT_DIR) && echo $(BUILD)/$$(npm pack --silent --ignore-scripts --pack-destination $(abspath $(BUILD)))

client-lint: $(CLIENT)
	@cd $(CLIENT_DIR) && npm run --silent lint && echo "client-lint: passed"

play: up $(CLIENT) ## play an example game on the demo cluster, in a browser: PORT=
	@BUILD=$(BUILD) $(CLIENT_DIR)/example/play.sh $(PORT)
