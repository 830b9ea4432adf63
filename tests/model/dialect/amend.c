/* A gateway's event corrects what a platform or staff have booked under its id. */
#include "tests/model/dialect/payment_event.h"
#include "tests/model/payment/rules.h"

/* Sends the event that leaves `minor` of a charge lost, or that first books it. */
static void leave_lost(struct m_event *e, struct slice id, int kind, int64_t minor, uint8_t scale)
{
    const char payload = (char)(minor > 0 ? kind : PAYMENT_REINSTATED);
    struct command c;

    memcpy(&c, e->c, offsetof(struct command, items));
    c.id = id;
    c.amount = (struct decimal){minor > 0 ? minor : 0, scale};
    c.payload = (struct slice){&payload, 1};
    *e->o = (struct outcome){.at_ms = e->m->clock_ms};
    decide_and_pass_on(e->m, &c, e->o);
}

/* The gateway's amount replaces the one that a platform has reported. */
static bool amend(struct m_event *e, struct record report)
{
    char kind = e->c->payload.base[0],
         first = report.type == COMMAND_REFUND ? PAYMENT_REFUNDED : PAYMENT_DISPUTED;
    struct slice rest = model_derived_id(e->m, report.id, "rest");
    int64_t lost = 0;

    if (kind != PAYMENT_REINSTATED && kind != PAYMENT_REFUND_FAILED &&
        (read_amount(e, report.currency, &lost) != VERDICT_APPLIED ||
         (kind != PAYMENT_PARTLY_REINSTATED && kind != first && report.actor.len == 0))) {
        return false;
    }
    bool same = kind == first && lost == report.requested_minor;

    if (is_taken(e, rest)) {
        leave_lost(e, rest, PAYMENT_PARTLY_REINSTATED, lost - report.requested_minor, report.scale);
    } else if (!same && lost >= report.requested_minor &&
               transaction_of(e->m, &report)->rolled_by == 0 &&
               model_returned(e->m, &e->m->records[report.seq - 1]) == 0) {
        leave_lost(e, rest, first, lost - report.requested_minor, report.scale);
    }
    if (verdict_is_success(e->o->verdict)) {
        leave_lost(e, report.id, same ? first : PAYMENT_PARTLY_REINSTATED, lost, report.scale);
    }
    return true;
}

static bool takes_back(const struct record *r)
{
    return (r->type == COMMAND_REFUND || r->type == COMMAND_CHARGEBACK) &&
           r->verdict == VERDICT_APPLIED;
}

static bool takes_from_payment(const struct m_event *e, const struct record *r)
{
    return takes_back(r) &&
           (slice_equal(r->original, e->c->original) || slice_equal(r->player, e->payment->player));
}

static void decide_or_amend(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key key = table_key2(c->principal, c->original.len > 0 ? c->original : c->id);
    struct m_event e = {m, c, o, table_at(&m->unallocated, &key)};
    const struct record *r = m->level_3 && c->original.len > 0 ? find(&e, c->id) : NULL;

    if (r == NULL || !takes_from_payment(&e, r) || is_old(m, r->seq) ||
        (slice_equal(r->principal, c->principal) && r->actor.len == 0) || !amend(&e, *r)) {
        decide_and_pass_on(m, c, o);
    }
}

static uint64_t reversed_by(struct m_event *e, struct slice id)
{
    const struct command asker = {.principal = e->c->principal, .gateway = e->c->principal};
    const struct m_transaction *t = model_payment(e->m, &asker, id, false);

    return t == NULL ? 0 : t->rolled_by;
}

static bool is_newly_reversed(struct m_event *e, struct slice id)
{
    return reversed_by(e, id) != 0 && !is_old(e->m, reversed_by(e, id));
}

static wide_sum standing(struct m_event *e, struct slice id)
{
    const struct record *r = find(e, id);
    int64_t minor =
        r == NULL || reversed_by(e, id) != 0 ? 0 : full_amount(e, r) - model_returned(e->m, r);

    return minor > 0 ? minor : 0;
}

wide_sum model_still_taken(struct model *m, const struct command *c, struct slice id,
                           int64_t *first_minor)
{
    struct m_event e = {.m = m, .c = c};
    const struct record *r = find(&e, id);

    *first_minor = r == NULL ? -1 : full_amount(&e, r);
    return standing(&e, id) + standing(&e, model_derived_id(m, id, "rest"));
}

/* What /v1 has returned of the part that stays lost is the chargeback ID:lost. */
void model_payment_event(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key key = table_key2(c->principal, c->original.len > 0 ? c->original : c->id);
    struct m_event e = {m, c, o, table_at(&m->unallocated, &key)};
    bool partial = c->payload.base[0] == PAYMENT_PARTLY_REINSTATED;

    if (!m->level_3 || (!partial && c->payload.base[0] != PAYMENT_REINSTATED)) {
        decide_or_amend(m, c, o);
        return;
    }
    struct slice rest = model_derived_id(m, c->id, "rest"),
                 again = model_derived_id(m, c->id, "lost");
    bool booked = is_taken(&e, again);
    bool due = partial && !*model_has_outcome(m, c->principal, c->id) &&
               (is_newly_reversed(&e, c->id) || is_newly_reversed(&e, rest));

    decide_or_amend(m, c, o);
    if (verdict_is_success(o->verdict) && (booked || due)) {
        const struct record *r = find(&e, find(&e, c->id) != NULL ? c->id : rest);
        int64_t lost = 0;
        enum verdict verdict = !partial    ? VERDICT_APPLIED
                               : r == NULL ? VERDICT_CURRENCY_MISMATCH
                                           : read_amount(&e, r->currency, &lost);
        wide_sum missing = lost - standing(&e, c->id) - standing(&e, rest);

        if (verdict != VERDICT_APPLIED) {
            *o = (struct outcome){.verdict = verdict, .at_ms = m->clock_ms};
        } else if (booked || missing > 0) {
            leave_lost(&e, again, booked ? PAYMENT_PARTLY_REINSTATED : PAYMENT_DISPUTED,
                       missing > 0 ? (int64_t)missing : 0, r == NULL ? 0 : r->scale);
        }
    }
    if (verdict_is_success(o->verdict)) {
        *model_has_outcome(m, c->principal, c->id) = true;
        *model_has_outcome(m, c->principal, rest) |= partial;
        *model_has_outcome(m, c->principal, again) |= partial;
        const struct record *r = find(&e, c->id);

        if (r != NULL && r->type == COMMAND_CHARGEBACK) {
            *model_has_outcome(m, c->principal, model_derived_id(m, r->original, "disputed")) =
                true;
        }
    }
}

/* Whether the entry of staff under the event's id is not this refund or dispute at all. */
static bool is_mistaken(struct m_event *e, const struct record *r)
{
    const struct command *c = e->c;
    uint64_t reversal = reversed_by(e, c->id);
    int64_t minor;

    if (!takes_from_payment(e, r)) {
        return true;
    }
    const struct record *deposit = find_deposit(e, r->original);
    const struct record *next = deposit == NULL ? r : &e->m->records[deposit->seq];

    if (!slice_equal(r->original, c->original) &&
        (next->type != COMMAND_UNALLOCATED || next->credit.kind != ACCOUNT_GATEWAY ||
         !slice_equal(next->original, c->original))) {
        return true; /* another deposit of the assigned player */
    }
    if (*model_has_outcome(e->m, c->principal, c->id) || c->payload.base[0] == PAYMENT_REINSTATED) {
        return false;
    }
    return !slice_equal(c->currency, r->currency) ||
           (reversal != 0 && is_by_staff(e, &e->m->records[reversal - 1]) &&
            e->m->records[reversal - 1].requested_minor == r->requested_minor &&
            c->payload.base[0] != PAYMENT_PARTLY_REINSTATED &&
            read_amount(e, r->currency, &minor) == VERDICT_APPLIED && minor != r->requested_minor &&
            !is_taken(e, model_derived_id(e->m, c->id, "rest")));
}

void model_gateway_event(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key key = table_key2(c->principal, c->original);
    struct command renamed;

    if (!m->level_3 || c->original.len == 0 ||
        model_principal(m, c->principal)->role != ROLE_GATEWAY ||
        model_principal(m, c->principal)->policy.ids_scope != IDS_PER_PRINCIPAL) {
        model_capture_event(m, c, o);
        return;
    }
    struct m_event e = {m, c, &(struct outcome){0}, table_at(&m->unallocated, &key)};
    const struct record *r = find(&e, c->id);

    memcpy(&renamed, c, offsetof(struct command, items));
    renamed.id = model_derived_id(m, c->id, "gateway");
    bool used =
        is_taken(&e, renamed.id) || is_taken(&e, model_derived_id(m, renamed.id, "reverse"));

    if (used || !is_by_staff(&e, r) || !is_mistaken(&e, r)) {
        model_capture_event(m, used ? &renamed : c, o);
        return;
    }
    struct m_mark mark = model_try(m);

    o->verdict = takes_back(r) && reversed_by(&e, c->id) == 0
                     ? return_to_player(&e, r, slice_of(""), 0)
                     : VERDICT_APPLIED;
    if (o->verdict == VERDICT_APPLIED) {
        model_capture_event(m, &renamed, o);
    }
    if (verdict_is_success(o->verdict)) {
        model_keep(m);
    } else {
        model_undo(m, mark);
    }
    *o = (struct outcome){.verdict = o->verdict, .at_ms = m->clock_ms};
}
