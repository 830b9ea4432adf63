/* Warns an approver of what a pending request seems to repeat; repeats.h has the contract.
 *
 * The search is bounded, so an empty list proves nothing. It matches only the exact amount and
 * currency, and shows at most five matches. Rejected requests, reversed wins and voided settles are
 * left out, because they have paid nothing.
 *
 * An operation such as a void gets no search, because the ledger applies it only once to its
 * transaction or round. For a settle, `voids` lists the wins and settles of the round that staff
 * have taken back, so that the approver does not pay one of them again unawares.
 *
 * Only the request's own player is searched, and not a linked account. A request without a player
 * gets no search.
 *
 * `duplicates_incomplete` says only that the player had too many entries in the week to read them
 * all. The flag is not set for more than five matches, nor if the search of other requests or of 90
 * days of settles was cut short. */
#include "api/v1/staff/repeats.h"

#include "api/v1/listing.h"
#include "api/v1/lookups/handlers.h"
#include "api/v1/render.h"
#include "statemachine/types/command_spec.h"

/* Settles are searched further back, because a monthly statement can list a win as missing long
 * after staff have paid it. */
enum { LOOK_BACK_DAYS = 7, SETTLE_LOOK_BACK_DAYS = 90 };
enum { SHOWN_MAX = 5, ENTRIES_MAX = LISTING_STEPS_MAX * QUERY_RECORDS_MAX };

struct search {
    struct exchange *x;
    const struct decoded_approval *request;
    bool in_ledger; /* an approved request of this type leaves an entry */
    unsigned n_shown;
    bool failed; /* a visitor has set the problem */
};

int approval_decode(struct exchange *x, struct cursor *in, struct decoded_approval *d)
{
    const struct approval *a = &d->approval;
    struct fault fault;

    d->approval = approval_take(in);
    struct cursor charge = cursor_of(a->charge.base, a->charge.len);

    charge_take(&charge, &d->charge);
    return in->failed || charge.failed ||
                   command_decode(a->operation.base, a->operation.len, &d->operation, &fault) != 0
               ? problem_set(&x->problem, PROBLEM_INTERNAL, "An approval is malformed.")
               : 0;
}

/* Staff can pay a missing win by a settle or by a credit correction, and the provider may have paid
 * the same win too. */
static bool may_pay_win(const struct command *c)
{
    return c->type == COMMAND_SETTLE || (c->type == COMMAND_CORRECTION && !c->negative);
}

static uint64_t days_before(const struct search *s, unsigned days)
{
    uint64_t at_ms = s->request->approval.requested_at_ms, span_ms = days * UINT64_C(86400000);

    return at_ms > span_ms ? at_ms - span_ms : 0;
}

/* Whether a second request could apply the operation again. The other operations name a transaction
 * or a round, and the ledger applies them to it only once. */
static bool is_repeatable(const struct decoded_approval *d)
{
    const struct command *c = &d->operation;

    return c->id.len > 0 && (c->round.len == 0 || may_pay_win(c)) && c->type != COMMAND_PAYMENT &&
           d->charge.player[0] != '\0';
}

/* A repeatable operation has at most one currency. */
static bool is_alike(const struct decoded_approval *a, const struct decoded_approval *b)
{
    const struct charged *x = a->charge.amounts, *y = b->charge.amounts;
    bool same_kind = a->operation.type == b->operation.type &&
                     a->operation.negative == b->operation.negative &&
                     slice_equal(a->operation.game, b->operation.game);

    return (same_kind || (may_pay_win(&a->operation) && may_pay_win(&b->operation))) &&
           a->charge.n_amounts == b->charge.n_amounts &&
           (a->charge.n_amounts == 0 ||
            (x->amount_minor == y->amount_minor && strcmp(x->currency, y->currency) == 0));
}

static void consider_request(struct search *s, const struct decoded_approval *other)
{
    const struct approval *a = &other->approval;
    struct writer *w = &s->x->w;

    if (a->number == s->request->approval.number ||
        a->requested_at_ms < days_before(s, LOOK_BACK_DAYS) ||
        (a->status != APPROVAL_PENDING && a->status != APPROVAL_APPROVED) ||
        !is_alike(s->request, other) || s->n_shown == SHOWN_MAX) {
        return;
    }
    s->n_shown++;
    writer_open_map(w);
    writer_put_string(w, "status", approval_status_name(a->status));
    render_put_time(w, "at", a->requested_at_ms);
    writer_put_text(w, "id", other->operation.id);
    writer_put_string(w, "type", operation_name(&other->operation));
    writer_put_text(w, "approval", a->id);
    writer_put_text(w, "requested_by", a->requester);
    writer_close_map(w);
}

static int search_requests(struct search *s)
{
    struct query q = {QUERY_APPROVALS, .player = slice_of(s->request->charge.player),
                      .id = slice_of(s->in_ledger ? "pending" : ""), .limit = QUERY_RECORDS_MAX};
    struct decoded_approval other;
    int steps = 0, rc = 0;

    do {
        struct ticket *held;
        struct answer answer;

        if (reads_ask(s->x, TICKET_QUERY, &q, &held, &answer) != 0) {
            return -1;
        }
        struct cursor in = cursor_of(answer.payload.base, answer.payload.len);

        cursor_u32(&in);
        q.seq = cursor_u64(&in);
        while (in.left > 0 && (rc = approval_decode(s->x, &in, &other)) == 0) {
            consider_request(s, &other);
        }
        ticket_release(held);
    } while (rc == 0 && q.seq != 0 && ++steps < LISTING_STEPS_MAX);
    return rc;
}

static void note_reversal(struct listing *l, const struct listed *listed)
{
    *(bool *)l->context = listed->item.name.len > 0;
}

/* A voided settle or a reversed win has paid nothing. */
static bool was_taken_back(struct search *s, const struct record *r)
{
    bool reversed = false;
    struct listing l;

    if (r->type != COMMAND_SETTLE && r->type != COMMAND_WIN) {
        return false;
    }
    listing_init(&l, s->x, LIST_RECORD);
    l.context = &reversed;
    l.query.seq = r->seq;
    s->failed = s->failed || listing_run(&l, note_reversal) != 0;
    return reversed;
}

static void consider_entry(struct listing *l, const struct listed *listed)
{
    struct search *s = l->context;
    const struct command *c = &s->request->operation;
    const struct record *r = listed->record;
    struct writer *w = &s->x->w;

    if (r->verdict != VERDICT_APPLIED || s->n_shown == SHOWN_MAX ||
        r->requested_minor != s->request->charge.amounts[0].amount_minor ||
        (command_spec(c->type)->flow == FLOW_EITHER &&
         c->negative != (r->debit.kind == ACCOUNT_PLAYER)) ||
        was_taken_back(s, r)) {
        return;
    }
    s->n_shown++;
    writer_open_map(w);
    writer_put_string(w, "status", "booked");
    render_put_time(w, "at", r->at_ms);
    writer_put_text(w, "id", r->id);
    writer_put_string(w, "type", command_type_name(r->type));
    writer_put_text(w, "provider", r->principal);
    writer_close_map(w);
}

static int search_entries(struct search *s, enum command_type type, unsigned days, bool *incomplete)
{
    struct listing l;

    listing_init(&l, s->x, LIST_HISTORY);
    l.context = s;
    l.query.limit = ENTRIES_MAX;
    l.query.player = slice_of(s->request->charge.player);
    l.query.name = slice_of(s->request->charge.amounts[0].currency);
    l.query.list.type = type;
    l.query.list.from_ms = days_before(s, days);
    int rc = listing_run(&l, consider_entry);

    *incomplete |= l.cursor_len > 0;
    return s->failed ? -1 : rc;
}

/* Sets *incomplete only if a search of the last LOOK_BACK_DAYS was cut short. The longer search for
 * settles does not count, or every keen player would get that warning. */
static int search_ledger(struct search *s, bool *incomplete)
{
    const struct command *c = &s->request->operation;
    bool ignored = false;

    if (!may_pay_win(c)) {
        return search_entries(s, c->type, LOOK_BACK_DAYS, incomplete);
    }
    return search_entries(s, COMMAND_SETTLE, SETTLE_LOOK_BACK_DAYS, &ignored) != 0 ||
                   search_entries(s, COMMAND_CORRECTION, LOOK_BACK_DAYS, incomplete) != 0
               ? -1
               : search_entries(s, COMMAND_WIN, LOOK_BACK_DAYS, incomplete);
}

int repeats_write(struct exchange *x, const struct decoded_approval *request)
{
    struct search s = {x, request,
                       .in_ledger = request->charge.n_amounts > 0 &&
                                    command_spec(request->operation.type)->flow != FLOW_UNRECORDED};
    bool incomplete = false;

    writer_key(&x->w, "duplicates");
    writer_open_list(&x->w);
    /* The requests are searched before the ledger, so a request that is approved in between is
     * found at least once. */
    if (is_repeatable(request) &&
        (search_requests(&s) != 0 || (s.in_ledger && search_ledger(&s, &incomplete) != 0))) {
        return -1;
    }
    writer_close_list(&x->w);
    if (incomplete) {
        writer_put_bool(&x->w, "duplicates_incomplete", true);
    }
    const struct command *c = &request->operation;

    return c->type == COMMAND_SETTLE
               ? round_put_voids(x, TICKET_QUERY, c->provider, c->player, c->round)
               : 0;
}
