/* The ledger as server-sent events: every entry from a seq on, and then each as it is applied.
 *
 * An event is `id: SEQ`, `data: ` and the entry as GET /v1/ledger has it. It comes from this node's
 * own applied state, which holds only what a majority has; so a stream has no gaps and never goes
 * back. It ends when the client leaves, when the node stops, when its key expires, and when its key
 * or policy changes: a disabled key must not go on listening. A client that comes back says where
 * it was by the header Last-Event-ID (browsers do that themselves). With `ids=hash` an id is
 * `SEQ-HASH`, so that a reconnect also detects a restored ledger that has grown past SEQ again. */
#include <time.h>

#include "api/codec/time.h"
#include "api/v1/handlers.h"
#include "api/request/parameters.h"
#include "api/v1/render.h"
#include "api/v1/resume.h"
#include "statemachine/base/split.h"

enum { PAGE = 100, POLL_MS = 20, SILENCE_MS = 2000 };

static void wait_a_moment(void)
{
    const struct timespec moment = {0, POLL_MS * 1000000L};

    nanosleep(&moment, NULL);
}

static void append_id(struct exchange *x, const struct record *r)
{
    char hex[HEX_MAX];

    bytes_append(x->out, "id: ", 4);
    bytes_append_decimal(x->out, r->seq);
    if (x->stream_hashes) {
        render_hex(r->hash, HASH_BYTES, hex);
        bytes_append_u8(x->out, '-');
        bytes_append(x->out, hex, strlen(hex));
    }
}

/* Appends the events of one page to x->out; returns how many, or -1 when the node did not answer.
 */
static int read_page(struct exchange *x, uint64_t from)
{
    const struct query q = {.type = QUERY_LEDGER, .seq = from, .limit = PAGE};
    const struct asker asker = {.name = x->request_id, .timeout_ms = x->api->deadline_ms};
    struct ticket *held;
    struct answer a;
    struct record r;
    struct fault fault;
    struct writer w;
    int n = 0;
    int more;

    bytes_clear(x->out);
    if (ask_query(x->api->gate, TICKET_STALE_QUERY, &q, &asker, &held, &a, &x->problem) != 0) {
        return -1;
    }
    while ((more = answer_next_record(&a, &r, &fault)) == 1) {
        append_id(x, &r);
        bytes_append(x->out, "\ndata: ", 7);
        writer_init(&w, x->out, FORM_JSON);
        writer_open_map(&w);
        render_entry(&w, &r);
        writer_close_map(&w);
        bytes_append(x->out, "\n\n", 2);
        n++;
    }
    ticket_release(held);
    return more < 0 ? -1 : n;
}

/* Replaces *grant with this node's encoded key and policy of the caller; empty if unreadable. */
static void read_grant(struct exchange *x, struct bytes *grant)
{
    const struct query q = {.type = QUERY_KEY, .name = slice_of(x->who.key)};
    const struct asker asker = {.name = x->request_id, .timeout_ms = x->api->deadline_ms};
    struct ticket *held;
    struct answer a;

    bytes_clear(grant);
    if (ask_query(x->api->gate, TICKET_STALE_QUERY, &q, &asker, &held, &a, &x->problem) == 0) {
        if (a.verdict == VERDICT_APPLIED) {
            bytes_append(grant, held->out.base, held->out.len);
        }
        ticket_release(held);
    }
}

/* Every sign-on changes the directory, so only a change of the caller's own grant ends a stream. */
static bool is_still_granted(struct exchange *x, const struct bytes *grant, uint64_t version)
{
    struct bytes current = {0};

    if (version == x->directory_version) {
        return true;
    }
    read_grant(x, &current);
    bool same = grant->len > 0 && slice_equal(slice_of_bytes(grant), slice_of_bytes(&current));

    bytes_release(&current);
    x->directory_version = version;
    return same;
}

/* The next events, if there are any: how many, or -1 when the stream is to end. */
static int send_page(struct exchange *x, const struct sink *sink, const struct bytes *grant,
                     uint64_t from)
{
    struct gate_view view;
    int n;

    gate_view(x->api->gate, &view);
    if (!is_still_granted(x, grant, view.directory_version) ||
        rights_expired(&x->who.rights, time_now_ms())) {
        return -1;
    }
    if (view.applied_seq < from) {
        return 0;
    }
    n = read_page(x, from);
    if (n <= 0) {
        return 0; /* not now: a queue is full, or the node is about to stop */
    }
    return sink->write(sink->context, x->out->base, x->out->len) ? n : -1;
}

static void run(struct exchange *x, const struct sink *sink)
{
    static const char sign_of_life[] = ":\n\n"; /* a comment; shows whether the client is there */
    uint64_t next = x->stream_from;
    unsigned silent_ms = SILENCE_MS; /* one at once: the client sees that it is heard */
    struct bytes grant = {0};
    struct gate_view view;
    int sent = 0;

    read_grant(x, &grant);
    gate_view(x->api->gate, &view);
    if (view.directory_version != x->directory_version) {
        bytes_clear(&grant); /* it may be newer than what the caller was admitted with */
    }
    while (sent >= 0 && !streams_stopping(x->api->streams)) {
        sent = send_page(x, sink, &grant, next);
        if (sent > 0) {
            next += (uint64_t)sent;
            silent_ms = 0;
        } else if (sent == 0 && silent_ms >= SILENCE_MS) {
            sent = sink->write(sink->context, sign_of_life, sizeof sign_of_life - 1) ? 0 : -1;
            silent_ms = 0;
        } else if (sent == 0) {
            wait_a_moment();
            silent_ms += POLL_MS;
        }
    }
    bytes_release(&grant);
    streams_leave(x->api->streams);
}

/* Sets *from to the entry after Last-Event-ID. */
static int resume_after(struct exchange *x, struct slice id, uint64_t *from)
{
    bool has_hash = memchr(id.base, '-', id.len) != NULL;
    struct parameter_hash hash = {0};
    struct gate_view view;
    uint64_t last;

    if (slice_number(slice_cut(&id, '-'), &last) != 0 || last == UINT64_MAX ||
        (has_hash && parameters_decode_hash(id, &hash) != 0)) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "Last-Event-ID: expected a sequence number, or SEQ-HASH");
    }
    *from = last + 1;
    gate_view(x->api->gate, &view);
    return !has_hash && last <= view.applied_seq ? 0 : resume_check_ledger(x, last, &hash);
}

int handle_stream(struct exchange *x)
{
    const char *last = x->headers.last_event_id;
    uint64_t from = 0;
    struct parameter_hash prev_hash = {0};
    char ids[ID_MAX + 1] = "seq";
    const struct parameter parameters[] = {
        {"from", PARAMETER_NUMBER, &from},
        {"prev_hash", PARAMETER_HASH, &prev_hash},
        {"ids", PARAMETER_ID, ids},
    };

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0) {
        return -1;
    }
    x->stream_hashes = strcmp(ids, "hash") == 0;
    if (!x->stream_hashes && strcmp(ids, "seq") != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "ids: expected seq or hash");
    }
    if (resume_check_from(x, QUERY_LEDGER, from, &prev_hash) != 0 ||
        (last != NULL && resume_after(x, slice_of(last), &from) != 0)) {
        return -1;
    }
    x->content_type = "text/event-stream";
    exchange_add_header(x, "X-Accel-Buffering", "no"); /* nginx buffers responses by default */
    x->stream_from = from == 0 ? 1 : from;
    if (x->head) {
        return 0;
    }
    if (!streams_enter(x->api->streams)) {
        return problem_set(
            &x->problem, PROBLEM_OVERLOADED,
            "This node has reached its limit of ledger streams. Close one, or use another node.");
    }
    x->stream = run;
    return 0;
}
