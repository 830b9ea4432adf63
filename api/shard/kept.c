/* A retry has three steps: it checks by queries that the event's cause has passed, submits the
 * event, and reports the verdict to the shard that keeps the event. A retry ends an event only
 * after its command has succeeded, and that command is idempotent. Any number of nodes may
 * therefore retry the same event, and each may fail at any step.
 *
 * Only a missing payment, refund, dispute or currency is waited for. An event that is kept for any
 * other cause is not tried again, and waits for staff. Until an event is applied, balances lack it,
 * although the gateway has had its success.
 *
 * Events are tried oldest first, but one that fails does not hold up the later ones. A call tries
 * at most 16 of the shard's events, or 64 of one payment, and leaves the rest to the poller's later
 * rounds. */
#include "api/shard/kept.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/shard/claims.h"
#include "api/shard/directory.h"
#include "api/shard/owner.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/kept.h"

enum { EVENTS_PER_ROUND = 16, EVENTS_PER_PAYMENT = 64 };

/* Leaves *payment empty if no shard knows the dispute. */
static int find_disputed_payment(const struct shard_call *call, const struct kept_event *k,
                                 struct bytes *payment)
{
    const struct query q = {QUERY_DISPUTE, k->gateway, .id = k->original};
    unsigned count = call->topology == NULL ? 1 : call->topology->map.count;
    int rc = 0;

    for (unsigned shard = SHARD_HOME; rc == 0 && shard <= count && payment->len == 0; shard++) {
        rc = shard_query(call, shard, TICKET_QUERY, &q, payment);
    }
    return rc;
}

/* An enum owner_match, or -1. */
static int match(struct shard_call *call, struct slice gateway, struct slice id,
                 enum owned_kind kind)
{
    const struct query q = {QUERY_OWNER, gateway, id, .seq = kind};
    struct owner owner = {0};
    int rc = call->topology == NULL ? directory_match(call, SHARD_LOCAL, TICKET_QUERY, &q, &owner)
                                    : directory_find_owner(call, TICKET_QUERY, &q, &owner);

    return rc != 0 ? -1 : (int)owner.match;
}

/* Whether the refund or dispute that the event undoes has arrived: 1, 0 or -1. A refund of which
 * the cap left nothing has no record of its own, so its reversal is looked for too. */
static int has_original(struct shard_call *call, const struct command *c)
{
    char reversal[ID_MAX + 1];
    int rc = match(call, c->principal, c->id, OWNED_TRANSACTION);

    if (rc >= 0 && rc < MATCH_SHARED_ID) {
        rc = match(call, c->principal, foreign_id_derive(c->id, slice_of("reverse"), reversal),
                   OWNED_TRANSACTION);
    }
    return rc < 0 ? -1 : rc >= MATCH_SHARED_ID;
}

/* Whether the cause has passed: 1, 0 or -1. Asking first keeps futile attempts out of the log. */
static int is_ready(struct shard_call *call, enum verdict cause, const struct command *c)
{
    if (cause == VERDICT_UNKNOWN_CURRENCY) {
        const struct query q = {QUERY_CURRENCY, .name = c->currency};

        if (shard_query(call, SHARD_LOCAL, TICKET_QUERY, &q, NULL) == 0) {
            return 1;
        }
        return call->problem->verdict == VERDICT_UNKNOWN_CURRENCY ? 0 : -1;
    }
    int rc =
        c->original.len > 0 ? match(call, c->principal, c->original, OWNED_PAYMENT) : MATCH_NONE;

    if (rc == MATCH_EXACT) { /* unallocated, or a transaction of another type */
        rc = match(call, c->principal, c->original, OWNED_UNALLOCATED);
    }
    if (rc >= MATCH_EXACT && (payment_flags(c) & PAYMENT_CHECKED)) {
        return has_original(call, c);
    }
    return rc < 0 ? -1 : rc >= MATCH_EXACT;
}

static int submit(struct shard_call *call, struct command *c, enum verdict *verdict)
{
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    unsigned shard = SHARD_LOCAL;

    c->origin = ask_origin(call->shards->origins);
    t->n_commands = 1;
    ticket_name(t, call->request_id);
    bool done = (call->topology == NULL || owner_of_command(call, c, &shard) == 0) &&
                commands_append(c, &t->in, call->problem) == 0 &&
                claims_submit(call, &shard, t) == 0;
    /* After a timeout, the loop may still write to the ticket. */
    struct cursor frames = done ? cursor_of(t->out.base, t->out.len) : cursor_of(NULL, 0);
    struct slice frame = {0};

    done = done && frame_next(&frames, &frame);
    struct cursor outcome = cursor_of(frame.base, frame.len); /* begins with the verdict */

    *verdict = (enum verdict)cursor_u16(&outcome);
    ticket_release(t);
    return !done ? -1 : verdict_status(*verdict) >= 500 ? shard_call_reject(call, *verdict) : 0;
}

static int report_result(const struct shard_call *call, unsigned keeper, const struct kept_event *k,
                         enum verdict verdict)
{
    const char payload[] = {(char)(verdict & 0xff), (char)(verdict >> 8)};
    char number[sizeof "18446744073709551615"];

    snprintf(number, sizeof number, "%" PRIu64, k->number);
    return shard_command(call, keeper,
                         &(struct command){COMMAND_KEPT_RETRIED, .id = k->id,
                                           .name = slice_of(number),
                                           .payload = {payload, sizeof payload}},
                         NULL);
}

static int retry(struct shard_call call, unsigned keeper, const struct kept_event *k)
{
    const char payload[] = {(char)k->event,
                            (char)(k->flags & ~(unsigned)(PAYMENT_KEEP | PAYMENT_OF_DISPUTE))};
    struct command c = {
        COMMAND_PAYMENT,         .principal = k->gateway, .id = k->id,
        .original = k->original, .player = k->player,     .currency = k->currency,
        .amount = k->amount,     .reason = k->reason,     .payload = {payload, sizeof payload}};
    struct bytes payment = {0};
    enum verdict verdict;
    int rc = 0;

    if (k->cause != VERDICT_UNKNOWN_TRANSACTION && k->cause != VERDICT_UNKNOWN_CURRENCY) {
        return 0; /* it waits for staff */
    }
    if (k->flags & PAYMENT_OF_DISPUTE) {
        rc = find_disputed_payment(&call, k, &payment);
        c.original = slice_of_bytes(&payment);
    }
    if (rc == 0 && (rc = is_ready(&call, k->cause, &c)) == 1 &&
        (rc = submit(&call, &c, &verdict)) == 0 && verdict != k->cause) {
        rc = report_result(&call, keeper, k, verdict);
    }
    bytes_release(&payment);
    return rc;
}

/* A failure does not hold up the later events. Returns as kept_retry_next does. */
static int retry_page(const struct shard_call *call, unsigned keeper, enum ticket_kind kind,
                      struct query *q)
{
    struct bytes page = {0};
    unsigned n = 0;
    int rc = shard_query(call, keeper, kind, q, &page);
    struct cursor in = cursor_of(page.base, page.len);

    for (; in.left > 0 && shard_call_left_ms(call) > 1; n++) {
        const struct kept_event k = kept_event_take(&in);
        struct shard_call part = shard_call_part(call, 2);
        struct problem problem = {0};

        if (in.failed) {
            rc = problem_set(call->problem, PROBLEM_INTERNAL, "A kept event is malformed.");
            break;
        }
        part.problem = &problem;
        if (retry(part, keeper, &k) != 0) {
            *call->problem = problem;
            rc = -1;
        }
        q->seq = k.number;
    }
    if (in.left == 0 && n < q->limit) {
        q->seq = 0;
    }
    bytes_release(&page);
    return rc;
}

int kept_retry_payment(const struct shard_call *call, unsigned shard, struct slice gateway,
                       struct slice payment)
{
    struct query q = {QUERY_KEPT, gateway, payment, .limit = EVENTS_PER_PAYMENT};

    return retry_page(call, shard, TICKET_QUERY, &q);
}

int kept_retry_next(const struct shard_call *call, uint64_t *after)
{
    struct query q = {QUERY_KEPT, .seq = *after, .limit = EVENTS_PER_ROUND};
    int rc = retry_page(call, SHARD_LOCAL, TICKET_STALE_QUERY, &q);

    *after = q.seq;
    return rc;
}
