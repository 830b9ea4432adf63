/* /v1/kept-events: gateway events that Florin has acknowledged but could not apply, such as a
 * refund that arrived before its payment. See statemachine/types/dialect/kept.h. */
#include "statemachine/types/dialect/kept.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/codec/time.h"
#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/dialects/handlers.h"
#include "api/v1/render.h"
#include "statemachine/base/split.h"

enum { PAGE_DEFAULT = 100, NAME_MAX_BYTES = sizeof "4294967295-18446744073709551615" };

/* The API names an event "SHARD-NUMBER". Such a name is also a cursor. */
static void put_name(struct exchange *x, const char *key, uint64_t number)
{
    char name[NAME_MAX_BYTES];

    snprintf(name, sizeof name, "%u-%" PRIu64, x->shard, number);
    writer_put_string(&x->w, key, name);
}

/* Parses an event's name, and sets x->shard to the event's shard. */
static bool read_name(struct exchange *x, struct slice name, uint64_t *number)
{
    uint64_t shard;

    if (slice_number(slice_cut(&name, '-'), &shard) != 0 || shard < SHARD_HOME ||
        shard > routing_shard_count(x) || slice_number(name, number) != 0) {
        return false;
    }
    x->shard = (unsigned)shard;
    return true;
}

static void write_event(struct exchange *x, const struct kept_event *k)
{
    struct writer *w = &x->w;
    char at[TIME_TEXT_MAX];

    time_render(k->at_ms, at);
    writer_open_map(w);
    put_name(x, "id", k->number);
    writer_put_text(w, "gateway", k->gateway);
    writer_put_string(w, "type", kept_event_type(k));
    writer_put_given(w, "event", k->reason);
    writer_put_text(w, "transaction", k->id);
    writer_put_given(w, k->flags & PAYMENT_OF_DISPUTE ? "dispute" : "payment",
                     k->event == PAYMENT_RECEIVED ? k->id : k->original);
    writer_put_given(w, "named_player", k->player);
    writer_put_given(w, "currency", k->currency);
    if (k->amount.digits > 0) {
        render_put_money(w, "amount", k->amount.digits, k->amount.after_point);
    }
    writer_put_string(w, "cause", verdict_code(k->cause));
    routing_put_shard(x);
    writer_put_string(w, "at", at);
    writer_close_map(w);
}

/* Writes the events of x->shard, deducts them from the limit, and advances q->seq. */
static int write_events(struct exchange *x, struct query *q)
{
    struct ticket *held;
    struct answer answer;

    if (reads_ask(x, TICKET_QUERY, q, &held, &answer) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(answer.payload.base, answer.payload.len);

    for (; in.left > 0 && q->limit > 0; q->limit--) {
        const struct kept_event k = kept_event_take(&in);

        if (in.failed) {
            break;
        }
        write_event(x, &k);
        q->seq = k.number;
    }
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A kept event is malformed.") : 0;
}

int handle_kept_list(struct exchange *x)
{
    struct query q = {.type = QUERY_KEPT, .limit = PAGE_DEFAULT};
    char gateway[ID_MAX + 1] = "", after[PARAMETER_TEXT_MAX + 1] = "";
    const struct parameter parameters[] = {
        {"gateway", PARAMETER_ID, gateway},
        {"after", PARAMETER_TEXT, after},
        {"limit", PARAMETER_LIMIT, &q.limit},
    };

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        routing_cover_all(x, TICKET_QUERY) != 0) {
        return -1;
    }
    x->shard = SHARD_HOME;
    if (after[0] != '\0' && !read_name(x, slice_of(after), &q.seq)) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "after: expected the `next` of the previous page");
    }
    q.principal = slice_of(gateway);
    writer_open_map(&x->w);
    writer_key(&x->w, "events");
    writer_open_list(&x->w);
    for (; x->shard <= routing_shard_count(x); x->shard++, q.seq = 0) {
        if (write_events(x, &q) != 0) {
            return -1;
        }
        if (q.limit == 0) {
            break;
        }
    }
    writer_close_list(&x->w);
    if (q.limit == 0) {
        put_name(x, "next", q.seq);
    } else {
        writer_key(&x->w, "next");
        writer_null(&x->w);
    }
    writer_close_map(&x->w);
    return 0;
}

int handle_kept_dismiss(struct exchange *x)
{
    static const struct field reason = {"reason", FIELD_REASON, offsetof(struct command, reason),
                                        true};
    struct command c = {.type = COMMAND_KEPT_DISMISS};
    char name[NAME_MAX_BYTES];
    struct outcome outcome;
    struct ticket *held;
    uint64_t number;

    if (fields_read(x->tree.root, &reason, 1, &c, &x->problem) != 0) {
        return -1;
    }
    if (!read_name(x, slice_of(x->ids[0]), &number)) {
        problem_of_verdict(&x->problem, VERDICT_UNKNOWN_KEPT_EVENT);
        return -1;
    }
    snprintf(name, sizeof name, "%" PRIu64, number);
    c.name = slice_of(name);
    if (commands_run(x, &c, &held, &outcome) != 0) {
        return -1;
    }
    ticket_release(held);
    writer_open_map(&x->w);
    put_name(x, "id", number);
    writer_put_string(&x->w, "status", "dismissed");
    writer_put_bool(&x->w, "replayed", outcome.replayed);
    writer_close_map(&x->w);
    return 0;
}
