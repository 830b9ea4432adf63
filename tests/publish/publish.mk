.PHONY: publish-test bench-publish

publish-test: $(BINARIES) $(NPM_TOOLS) ## publish events to RabbitMQ, and through faults under load (as root: installs rabbitmq-server)
	@cluster-config/tools/deps.sh broker
	@BUILD=$(BUILD) TEST_LIMIT=600 tests/run.sh publish $(wildcard tests/publish/*.test.js)

bench-publish: $(BINARIES) $(NPM_TOOLS) ## the publisher's rate and memory with RabbitMQ (as root: installs it): ENTRIES=200000 RUNS=3
	@cluster-config/tools/deps.sh broker
	@BUILD=$(BUILD) node tests/bench/publish/amqp.js $(or $(ENTRIES),200000) $(or $(RUNS),3)
