/* Records the calls that a test program makes to the state machine, in the file $REPLAY_OUTPUT.
 *
 * The linker's --wrap sends the calls here. The state machine is compiled with
 * -fsanitize-coverage=trace-pc, and a log is kept only if it reaches a new edge between two basic
 * blocks, or with $REPLAY_KEEP_ALL. Neither hook takes a context, so the recorder is a global. One
 * thread only. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/replay/format.h"

enum {
    MACHINES_MAX = 64, /* open at once */
    EDGE_BITS = 22,
    STATE_EVERY = 256,    /* entries between two digests */
    QUERIES_IN_FULL = 64, /* per log; after these, only a sample and those with a new edge */
    QUERY_SAMPLE = 16,
};

struct recording {
    const struct machine *machine; /* NULL: a free slot */
    struct bytes events;
    struct bytes entry_ends; /* per entry: u64 length of `events`, u64 time_ms */
    uint64_t time_ms;
    unsigned queries;
    bool is_new, failed;
};

static struct {
    struct recording open[MACHINES_MAX];
    struct recording closed; /* held back, because the test may restart that machine */
    FILE *output;
    bool tracing, new_edge;
    uint64_t last_block;
    bool edges[1 << EDGE_BITS];
} recorder;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the toolchain's names */
#define WRAPPED(name) __typeof__(name) __real_##name, __wrap_##name
WRAPPED(machine_open);
WRAPPED(machine_close);
WRAPPED(machine_apply);
WRAPPED(machine_end_entry);
WRAPPED(machine_query);
WRAPPED(machine_query_at);
void __sanitizer_cov_trace_pc(void);

void __sanitizer_cov_trace_pc(void)
{
    if (!recorder.tracing) {
        return;
    }
    /* Relative, so that address randomization does not change which logs are kept. */
    uint64_t block = (uintptr_t)__builtin_return_address(0) - (uintptr_t)&recorder;
    uint64_t edge = ((recorder.last_block << 24) ^ block) * 0x9e3779b97f4a7c15U >> (64 - EDGE_BITS);

    recorder.new_edge |= !recorder.edges[edge];
    recorder.edges[edge] = true;
    recorder.last_block = block;
}

static void begin_trace(void)
{
    recorder.tracing = true;
    recorder.new_edge = false;
    recorder.last_block = 0;
}

static void end_trace(struct recording *r)
{
    recorder.tracing = false;
    r->is_new |= recorder.new_edge;
}

static struct recording *recording_of(const struct machine *m)
{
    for (unsigned i = 0; i < MACHINES_MAX; i++) {
        if (recorder.open[i].machine == m) {
            return &recorder.open[i];
        }
    }
    abort();
}

static void save_closed(void)
{
    struct recording *r = &recorder.closed;
    uint8_t len[4];

    store_le32(len, (uint32_t)r->events.len);
    if (r->is_new && !r->failed &&
        (fwrite(len, sizeof len, 1, recorder.output) != 1 ||
         fwrite(r->events.base, r->events.len, 1, recorder.output) != 1 ||
         fflush(recorder.output) != 0)) {
        perror("recorder");
        abort();
    }
    bytes_release(&r->events);
    bytes_release(&r->entry_ends);
    *r = (struct recording){0};
}

__attribute__((constructor)) static void open_output(void)
{
    const char *path = getenv("REPLAY_OUTPUT");

    recorder.output = path == NULL ? NULL : fopen(path, "wb");
    if (recorder.output == NULL || atexit(save_closed) != 0) {
        fprintf(stderr, "recorder: set REPLAY_OUTPUT to a file that can be written\n");
        exit(2);
    }
}

static void append_state(struct recording *r, struct machine *m)
{
    uint8_t head[MACHINE_CHECK_BYTES], digest[HASH_BYTES];
    struct fault fault;

    machine_head(m, head);
    r->failed |= machine_digest(m, digest, &fault) != 0;
    bytes_append_u8(&r->events, EVENT_STATE);
    bytes_append(&r->events, head, sizeof head);
    bytes_append(&r->events, digest, sizeof digest);
}

static void append_kind(struct recording *r, enum event_kind kind)
{
    bytes_append_u8(&r->events, (uint8_t)(kind | (recorder.new_edge ? EVENT_NEW_EDGE : 0)));
}

static void append_input(struct recording *r, enum event_kind kind, uint64_t time_ms,
                         const void *input, size_t len)
{
    append_kind(r, kind);
    bytes_append_u64(&r->events, time_ms - r->time_ms);
    bytes_append_u32(&r->events, (uint32_t)len);
    bytes_append(&r->events, input, len);
}

/* A restarted machine continues the log of the one closed last, from its checkpoint. */
static void resume(struct recording *r, uint64_t index)
{
    *r = recorder.closed;
    recorder.closed = (struct recording){0};
    assert(16 * index <= r->entry_ends.len);
    r->entry_ends.len = 16 * index;
    r->events.len = load_le64(r->entry_ends.base + r->entry_ends.len - 16);
    r->time_ms = load_le64(r->entry_ends.base + r->entry_ends.len - 8);
}

int __wrap_machine_open(struct machine **machine, struct store store,
                        const struct machine_options *options, struct fault *fault)
{
    struct recording *r = recording_of(NULL);

    if (__real_machine_open(machine, store, options, fault) != 0) {
        return -1;
    }
    if (machine_applied_index(*machine) > 0) {
        resume(r, machine_applied_index(*machine));
    }
    r->machine = *machine;
    r->is_new |= getenv("REPLAY_KEEP_ALL") != NULL;
    return 0;
}

void __wrap_machine_close(struct machine *m)
{
    if (m != NULL) {
        struct recording *r = recording_of(m);

        if (r->is_new) {
            append_state(r, m);
        }
        save_closed();
        recorder.closed = *r;
        *r = (struct recording){0};
    }
    __real_machine_close(m);
}

int __wrap_machine_apply(struct machine *m, uint64_t index, uint64_t time_ms, const void *command,
                         size_t len, struct bytes *outcome, struct fault *fault)
{
    struct recording *r = recording_of(m);
    uint64_t seq = machine_sequence(m);
    size_t from = outcome->len;

    assert(index == machine_applied_index(m) + 1);
    begin_trace();
    int rc = __real_machine_apply(m, index, time_ms, command, len, outcome, fault);
    end_trace(r);
    r->failed |= rc != 0;
    if (rc == 0) {
        append_input(r, EVENT_COMMAND, time_ms, command, len);
        r->time_ms = time_ms;
        bytes_append_u16(&r->events, load_le16(outcome->base + from));
        bytes_append_u32(&r->events, log_hash(outcome->base + from, outcome->len - from));
        bytes_append_u32(&r->events, (uint32_t)(machine_sequence(m) - seq));
        bytes_append_u16(&r->events, log_head_hash(m));
    }
    return rc;
}

int __wrap_machine_end_entry(struct machine *m, uint64_t index, uint64_t term, struct fault *fault)
{
    struct recording *r = recording_of(m);

    begin_trace();
    int rc = __real_machine_end_entry(m, index, term, fault);
    end_trace(r);
    r->failed |= rc != 0;
    append_kind(r, EVENT_END);
    if (index % STATE_EVERY == 0) {
        append_state(r, m);
    }
    bytes_append_u64(&r->entry_ends, r->events.len);
    bytes_append_u64(&r->entry_ends, r->time_ms);
    return rc;
}

int __wrap_machine_query_at(struct machine *m, uint64_t time_ms, const void *query, size_t len,
                            struct bytes *answer, bool *broken, struct fault *fault)
{
    struct recording *r = recording_of(m);
    size_t from = answer->len;

    begin_trace();
    int rc = __real_machine_query_at(m, time_ms, query, len, answer, broken, fault);
    end_trace(r);
    r->failed |= *broken;
    r->queries++;
    if (rc == 0 &&
        (recorder.new_edge || r->queries <= QUERIES_IN_FULL || r->queries % QUERY_SAMPLE == 0)) {
        append_input(r, EVENT_QUERY, time_ms, query, len);
        bytes_append_u32(&r->events, log_hash(answer->base + from, answer->len - from));
    }
    return rc;
}

int __wrap_machine_query(struct machine *m, const void *query, size_t len, struct bytes *answer,
                         bool *broken, struct fault *fault)
{
    return __wrap_machine_query_at(m, machine_clock_ms(m), query, len, answer, broken, fault);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
