/* Fails each read from the store in turn, and pauses each query at each of its reads.
 *
 * The replica is checkpointed before the step under test. Each attempt opens another machine on a
 * copy of that store, without the id filter or resident players, so every read reaches the store.
 */
#include <execinfo.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "tests/model/random.h"
#include "tests/replay/replay.h"

#define FAULT_TEXT "store: the injected read failure"

constexpr int AUDITED_COMMANDS_MAX =
    100; /* an audit reads the whole state, so only short logs have one */
enum { FRAMES_MAX = 24, PATH_FRAMES = 10 };

struct attempt {
    struct replica replica;
    struct store inner;
    uint64_t reads, failing_read; /* from 1; 0: none fails */
    const char *failed_call;      /* NULL until a read has failed */
    enum store_table failed_table;
    bool failed_hint;         /* the failed read only chooses between two ways to the same result */
    void *frames[FRAMES_MAX]; /* the stack of the failed read */
    int n_frames;
    unsigned commits;
    struct faults *faults; /* if set, the reads to fail are chosen and appended to `chosen` */
    struct bytes *chosen;  /* u64 each */
};

/* Whether no read had these innermost callers before. */
static bool is_new_path(struct faults *f)
{
    void *frames[PATH_FRAMES];
    uintptr_t offsets[PATH_FRAMES] = {0};

    /* Relative, so that address randomization does not change the choice. */
    for (int i = backtrace(frames, PATH_FRAMES) - 1; i >= 0; i--) {
        offsets[i] = (uintptr_t)frames[i] - (uintptr_t)is_new_path;
    }
    bool *seen = &f->paths[log_hash((const uint8_t *)offsets, sizeof offsets) % FAULTS_PATHS];
    bool is_new = !*seen;

    *seen = true;
    return is_new;
}

static bool read_fails(struct attempt *a, const char *call, enum store_table table,
                       struct fault *fault)
{
    a->reads++;
    if (a->faults != NULL && (a->faults->every_read || is_new_path(a->faults))) {
        bytes_append_u64(a->chosen, a->reads);
    }
    if (a->reads != a->failing_read) {
        return false;
    }
    a->failed_call = call;
    a->failed_table = table;
    a->n_frames = backtrace(a->frames, FRAMES_MAX);
    fault_set(fault, FAULT_TEXT);
    return true;
}

/* The two reads of index_has_stored_old, which takes the slow way if one fails. */
static bool is_hint(const struct attempt *a, enum store_table table, struct slice key,
                    const struct fault *fault)
{
    return fault != &a->replica.fault && ((table == TABLE_META && slice_is(key, "level3")) ||
                                          (table == TABLE_INDEX && key.len == 1));
}

static int faulty_get(void *impl, enum store_table table, struct slice key, struct slice *value,
                      struct fault *fault)
{
    struct attempt *a = impl;

    if (read_fails(a, "get", table, fault)) {
        a->failed_hint = is_hint(a, table, key, fault);
        return -1;
    }
    return a->inner.get(a->inner.impl, table, key, value, fault);
}

/* A cursor seeks once to open and once for each step. */
static int faulty_seek(void *impl, enum store_table table, struct slice key, struct slice *found,
                       struct slice *value, struct fault *fault)
{
    struct attempt *a = impl;

    return read_fails(a, "seek", table, fault)
               ? -1
               : a->inner.seek(a->inner.impl, table, key, found, value, fault);
}

static int faulty_each(void *impl, enum store_table table,
                       bool (*take)(void *context, struct slice key, struct slice value),
                       void *context, struct fault *fault)
{
    struct attempt *a = impl;

    return read_fails(a, "each", table, fault)
               ? -1
               : a->inner.each(a->inner.impl, table, take, context, fault);
}

static int count_commit(void *impl, const struct store_write *writes, size_t n, struct fault *fault)
{
    struct attempt *a = impl;

    a->commits++;
    return a->inner.commit(a->inner.impl, writes, n, fault);
}

/* machine_open fills no id filter for a store above 32 MiB. */
static uint64_t claim_large(void *impl)
{
    (void)impl;
    return (32 << 20) + 1;
}

static void close_inner(void *impl)
{
    struct attempt *a = impl;

    a->inner.close(a->inner.impl);
}

static void attempt_open(struct attempt *a, const struct replica *from, uint64_t failing_read)
{
    const struct machine_options options = {
        .changes_bytes_soft = 8 << 20, .changes_bytes_hard = 16 << 20, .filter_bytes = 4096};
    const struct store store = {.impl = a,
                                .get = faulty_get,
                                .seek = faulty_seek,
                                .each = faulty_each,
                                .commit = count_commit,
                                .bytes = claim_large,
                                .close = close_inner};
    struct replica *r = &a->replica;

    *a = (struct attempt){.replica.store = sim_store_copy(from->store)};
    sim_store_open(r->store, &a->inner);
    replica_require(r, machine_open(&r->machine, store, &options, &r->fault));
    a->reads = 0;
    a->failing_read = failing_read;
}

/* Reads the next event of a step: an entry, a query between entries, or a state event. */
static bool step_next(struct log *log, struct event *e, bool *in_entry, bool is_first)
{
    if ((!is_first && !*in_entry) || !log_next(log, e)) {
        return false;
    }
    *in_entry = log_stays_in_entry(*in_entry, e);
    return true;
}

/* A state event stands for an audit. Returns the machine's own result. */
static int run_event(struct replica *r, const struct event *e, bool *broken)
{
    struct machine *m = r->machine;
    uint64_t index = machine_applied_index(m) + 1;

    bytes_clear(&r->output);
    *broken = e->kind != EVENT_STATE;
    if (e->kind == EVENT_COMMAND) {
        return machine_apply(m, index, e->time_ms, e->input.base, e->input.len, &r->output,
                             &r->fault);
    }
    if (e->kind == EVENT_QUERY) {
        return machine_query_at(m, e->time_ms, e->input.base, e->input.len, &r->output, broken,
                                &r->fault);
    }
    return e->kind == EVENT_END ? machine_end_entry(m, index, 1, &r->fault)
                                : machine_audit(m, &r->fault);
}

/* What is wrong with a machine that should have stopped at entry `applied`, or NULL. */
static const char *check_broken(struct attempt *a, const struct event *e, uint64_t applied)
{
    struct replica *r = &a->replica;
    struct machine *m = r->machine;
    uint64_t reads = a->reads;

    if (machine_apply(m, applied + 1, e->time_ms, e->input.base, e->input.len, NULL, &r->fault) !=
            -1 ||
        strstr(r->fault.text, "broken") == NULL || a->reads != reads) {
        return "the machine does not refuse the next command as broken";
    }
    if (machine_end_entry(m, applied + 1, 1, &r->fault) != -1 ||
        machine_applied_index(m) != applied) {
        return "the entry counts as applied";
    }
    if (machine_checkpoint_begin(m) || a->commits > 0) {
        return "the entry can be checkpointed";
    }
    return machine_invariants(m, &r->fault) == -1 ? NULL : "machine_invariants passes";
}

/* What is wrong with the call in which the read failed, or NULL. */
static const char *check_failure(struct attempt *a, const struct event *e, int rc, bool broken,
                                 uint64_t applied)
{
    if (rc == 0 && a->failed_hint) {
        return e->kind != EVENT_COMMAND ||
                       log_hash(a->replica.output.base, a->replica.output.len) == e->hash
                   ? NULL
                   : "the slow way gives another outcome";
    }
    if (rc != -1) {
        return "the call does not return -1";
    }
    if (e->kind == EVENT_STATE) {
        return NULL; /* an audit may name the check that it could not finish */
    }
    if (strstr(a->replica.fault.text, FAULT_TEXT) == NULL) {
        return "the store's fault text is lost";
    }
    if (!broken) {
        return "the query does not report a broken replica";
    }
    return a->replica.output.len > 0 ? "there is an answer" : check_broken(a, e, applied);
}

static bool fail_one_read(const struct replica *from, struct log log, uint64_t read)
{
    uint64_t applied = machine_applied_index(from->machine);
    bool in_entry = false, broken = false;
    struct attempt a;
    struct event e = {0};
    int rc = 0;

    attempt_open(&a, from, read);
    for (bool first = true; rc == 0 && !a.failed_call && step_next(&log, &e, &in_entry, first);
         first = false) {
        rc = run_event(&a.replica, &e, &broken);
    }
    const char *wrong = a.failed_call == NULL ? "the step reads less than it did before"
                                              : check_failure(&a, &e, rc, broken, applied);

    if (wrong != NULL) {
        log_report(&log, &e, "read %" PRIu64 " (%s, table %u) fails, but %s", read,
                   a.failed_call == NULL ? "none" : a.failed_call, a.failed_table, wrong);
        backtrace_symbols_fd(a.frames, a.n_frames, STDOUT_FILENO);
    }
    replica_close(&a.replica);
    return wrong == NULL;
}

/* A slice of one read. `context` says whether that is still to come. */
static bool may_read_once(void *context)
{
    bool *is_first = context, may = *is_first;

    *is_first = false;
    return may;
}

static bool always_waits(void *context)
{
    (void)context;
    return true;
}

/* Pauses a query before each of its reads but the first. It must still give the saved answer. */
static bool slice_query(const struct replica *from, struct log log)
{
    struct attempt a;
    struct event e;
    bool broken, is_first;
    const struct read_meter meter = {may_read_once, always_waits, &is_first};
    const char *wrong = NULL;
    int rc = 1;

    if (!log_next(&log, &e) || e.kind != EVENT_QUERY) {
        return true;
    }
    attempt_open(&a, from, 0);
    struct replica *r = &a.replica;

    while (rc == 1 && wrong == NULL) {
        a.reads = 0;
        is_first = true;
        rc = machine_query_slice(r->machine, e.time_ms, e.input, &meter, &r->output, &broken,
                                 &r->fault);
        wrong = rc < 0 ? r->fault.text : a.reads > 1 ? "a slice reads past its meter" : NULL;
    }
    if (wrong == NULL && log_hash(r->output.base, r->output.len) != e.hash) {
        wrong = "the answer differs";
    }
    bool passed = wrong == NULL || log_report(&log, &e, "in slices: %s", wrong);

    replica_close(r);
    return passed;
}

/* Also shows that a machine without caches gives the saved results. */
static bool choose_reads(struct faults *f, const struct replica *from, struct log log,
                         struct bytes *chosen)
{
    bool in_entry = false, same = true, broken;
    struct attempt a;
    struct event e;

    attempt_open(&a, from, 0);
    a.faults = f;
    a.chosen = chosen;
    for (bool first = true; same && step_next(&log, &e, &in_entry, first); first = false) {
        same = e.kind != EVENT_STATE ? replica_play(&a.replica, &log, &e)
                                     : run_event(&a.replica, &e, &broken) == 0 ||
                                           log_report(&log, &e, "%s", a.replica.fault.text);
    }
    replica_close(&a.replica);
    return same;
}

static bool is_sampled(const struct faults *f, struct log log)
{
    struct chance chance = {f->seed << 48 ^ (uint64_t)log.number << 32 ^ log.rest.left};
    bool in_entry = false, eligible = false;
    struct event e;

    for (bool first = true; step_next(&log, &e, &in_entry, first); first = false) {
        eligible |= e.kind == EVENT_STATE ? log.command <= AUDITED_COMMANDS_MAX
                                          : e.new_edge || f->every_read;
    }
    return eligible && chance_next(&chance) % f->one_in == 0;
}

bool faults_try_step(struct faults *f, struct replica *r, const struct log *log)
{
    struct bytes chosen = {0};

    if (!is_sampled(f, *log)) {
        return true;
    }
    replica_checkpoint(r);
    bool passed = choose_reads(f, r, *log, &chosen) && slice_query(r, *log);

    for (size_t at = 0; passed && at < chosen.len; at += sizeof(uint64_t)) {
        passed = fail_one_read(r, *log, load_le64(chosen.base + at));
        f->failed_reads++;
    }
    bytes_release(&chosen);
    return passed;
}
