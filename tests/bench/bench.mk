# Every bench_*.c in this folder is a program. The other sources are linked into each of them.
.PHONY: bench bench-brief bench-state bench-size count count-apply count-node count-renew

BENCHES     := $(call programs,tests/bench/bench_*.c)
BENCH_PARTS := $(filter-out $(BENCHES:=.o) %/slow_file.o $(BUILD)/tests/bench/interfaces/%,$(call objects,tests/bench))

tests: $(BENCHES)

$(BENCHES): %: %.o $(BENCH_PARTS) $(CLUSTER_PARTS) $(TEST_ARCHIVES)
	$(link)

# TLS=1: with TLS between the nodes
bench: $(BINARIES) $(BENCHES) ## measure throughput and latency on three and five local nodes
	@set -e; for b in $(sort $(filter-out %/bench_delay %/bench_search_fill %/bench_send,$(BENCHES))); do \
	    echo "== $${b##*/}"; \
	    case $$b in *bench_http*) $$b $(BUILD)/florind 5 1000 "" $(if $(TLS),tls); \
	        $$b $(BUILD)/florind 5 1000 "bets, 1 connection|64 connections|1,024, JSON" five $(if $(TLS),tls);; \
	    *bench_elections*) $$b $(BUILD)/florind;; *bench_ledger*) $$b $(BUILD) 10000 200000 load;; *bench_state*) $$b $(BUILD)/florind 10000 100000 2000 5;; *bench_size*) $$b $(BUILD)/florind 10000 100000 5;; *) $$b;; esac; \
	done

bench-brief: $(BINARIES) $(BENCHES) ## run each benchmark program for a moment, to see that it works
	@tests/bench/brief.sh $(BUILD)

# NEW_NODE_IN=folder: the new node's data there, on a disk of its own
bench-state: $(BINARIES) $(BUILD)/tests/bench/bench_state ## measure disk, memory, startup and stalls on a large ledger: N=players T=transactions
	@$(BUILD)/tests/bench/bench_state $(BUILD)/florind $(or $(N),1000000) $(or $(T),10000000)

bench-size: $(BINARIES) $(BUILD)/tests/bench/bench_size ## compare the cost of a bet on a large and an empty ledger: N=players T=transactions
	@$(BUILD)/tests/bench/bench_size $(BUILD)/florind $(or $(N),1000000) $(or $(T),20000000)

count: count-apply count-node ## compare a bet's instructions, in apply and in a whole node, with the baselines

count-apply: $(BUILD)/tests/bench/bench_apply
	@CC="$(CC)" tests/bench/count.sh apply $(BUILD)

count-node: $(BINARIES)
	@CC="$(CC)" tests/bench/count.sh node $(BUILD)

count-renew: $(BINARIES) $(BUILD)/tests/bench/bench_apply ## save the current instruction counts as the baselines
	@for part in apply node; do CC="$(CC)" tests/bench/count.sh $$part $(BUILD) --renew || exit; done
