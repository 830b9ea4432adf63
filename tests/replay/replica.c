#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "statemachine/store/resident.h"
#include "tests/replay/replay.h"

void replica_require(const struct replica *r, int rc)
{
    if (rc != 0) {
        fprintf(stderr, "replay: %s\n", r->fault.text);
        exit(1);
    }
}

void replica_open(struct replica *r)
{
    const struct machine_options options = {.changes_bytes_soft = 8 << 20,
                                            .changes_bytes_hard = 16 << 20,
                                            .filter_bytes = 1 << 16,
                                            .resident_bytes = RESIDENT_LEAST};
    struct store store;

    *r = (struct replica){.store = sim_store_new()};
    sim_store_open(r->store, &store);
    replica_require(r, machine_open(&r->machine, store, &options, &r->fault));
}

void replica_checkpoint(struct replica *r)
{
    uint64_t index;

    if (machine_checkpoint_begin(r->machine)) {
        replica_require(r, machine_checkpoint_write(r->machine, &r->fault));
        replica_require(r, machine_checkpoint_end(r->machine, &index, &r->fault));
    }
}

void replica_close(struct replica *r)
{
    machine_close(r->machine);
    sim_store_free(r->store);
    bytes_release(&r->output);
}

static bool play_command(struct replica *r, const struct log *log, const struct event *e)
{
    struct machine *m = r->machine;
    uint64_t seq = machine_sequence(m);
    struct outcome o;

    if (machine_apply(m, machine_applied_index(m) + 1, e->time_ms, e->input.base, e->input.len,
                      &r->output, &r->fault) != 0 ||
        outcome_decode(r->output.base, r->output.len, &o, &r->fault) != 0) {
        return log_report(log, e, "failed: %s", r->fault.text);
    }
    if (o.verdict != e->verdict) {
        return log_report(log, e, "the verdict is %s, saved: %s", verdict_code(o.verdict),
                          verdict_code((enum verdict)e->verdict));
    }
    if (machine_sequence(m) - seq != e->records) {
        return log_report(log, e, "it adds %" PRIu64 " ledger records, saved: %" PRIu32,
                          machine_sequence(m) - seq, e->records);
    }
    if (log_head_hash(m) != e->head_hash) {
        return log_report(log, e, "the chain head differs at ledger record %" PRIu64,
                          machine_sequence(m));
    }
    if (log_hash(r->output.base, r->output.len) != e->hash) {
        return log_report(log, e,
                          "the outcome's bytes differ; the verdict (%s) and the chain agree",
                          verdict_code(o.verdict));
    }
    return true;
}

static bool play_query(struct replica *r, const struct log *log, const struct event *e)
{
    bool broken;

    if (machine_query_at(r->machine, e->time_ms, e->input.base, e->input.len, &r->output, &broken,
                         &r->fault) != 0) {
        return log_report(log, e, "failed: %s", r->fault.text);
    }
    return log_hash(r->output.base, r->output.len) == e->hash ||
           log_report(log, e, "the answer differs");
}

static bool compare_state(struct replica *r, const struct log *log, const struct event *e)
{
    uint8_t head[MACHINE_CHECK_BYTES], digest[HASH_BYTES];

    machine_head(r->machine, head);
    if (memcmp(head, e->head, sizeof head) != 0) {
        return log_report(log, e, "the chain head differs");
    }
    if (machine_digest(r->machine, digest, &r->fault) != 0) {
        return log_report(log, e, "the digest failed: %s", r->fault.text);
    }
    return memcmp(digest, e->digest, sizeof digest) == 0 ||
           log_report(log, e, "the state digest differs; the outcomes and the chain agree");
}

bool replica_play(struct replica *r, const struct log *log, const struct event *e)
{
    bytes_clear(&r->output);
    if (e->kind == EVENT_COMMAND) {
        return play_command(r, log, e);
    }
    if (e->kind == EVENT_QUERY) {
        return play_query(r, log, e);
    }
    if (e->kind == EVENT_STATE) {
        return compare_state(r, log, e);
    }
    return machine_end_entry(r->machine, machine_applied_index(r->machine) + 1, 1, &r->fault) ==
               0 ||
           log_report(log, e, "ending the entry failed: %s", r->fault.text);
}
