/* Partial captures: the first standing refund that matches its payment's hint is reinstated. */
#include "tests/model/dialect/rules.h"
#include "tests/model/payment/rules.h"

static const struct m_transaction *known(struct model *m, struct slice gateway, struct slice id)
{
    return model_payment(m, &(struct command){.principal = gateway, .gateway = gateway}, id, false);
}

static bool stands(struct model *m, struct slice gateway, struct slice id)
{
    const struct m_transaction *t = known(m, gateway, id);
    struct slice reversal = model_derived_id(m, id, "reverse");

    return (t == NULL || t->rolled_by == 0) &&
           model_evidence(m, model_transaction(m, gateway, slice_of(""), reversal)) == NULL;
}

static bool fits(struct capture_note payment, struct capture_note refund)
{
    bool same_call = payment.request.len > 0 && slice_equal(payment.request, refund.request);

    return (same_call || refund.automatic) && slice_equal(payment.currency, refund.currency) &&
           payment.amount_minor == refund.amount_minor;
}

static struct capture_note *due_release(struct model *m, struct slice gateway, struct capture *all)
{
    struct capture_note *first = NULL;

    for (struct capture_note *r = all->refunds; r < all->refunds + all->n_refunds; r++) {
        if (r->role == CAPTURE_RELEASE) {
            return NULL;
        }
        if (first == NULL && fits(all->payment, *r) && stands(m, gateway, r->id)) {
            first = r;
        }
    }
    return first;
}

/* Adds the event's hint, if that counts. *at is the place of its refund. */
static bool take_hint(struct model *m, const struct command *c, struct capture *all, unsigned *at)
{
    const struct m_transaction *t = known(m, c->principal, c->id);
    struct table_key key = table_key2(c->principal, c->id);
    const struct unallocated *unallocated = table_at(&m->unallocated, &key);
    struct capture_hint hint;
    bool hinted = payment_command_hint(c, &hint), of_payment = c->original.len == 0;
    struct capture_note note = {c->id, c->currency, hint.request, .automatic = hint.automatic,
                                .made_s = hint.made_s};
    unsigned place = *at;
    bool is_new = place == all->n_refunds;

    if (!hinted || !model_currency(m, c->currency)->exists ||
        decimal_to_minor(of_payment ? hint.uncaptured : c->amount,
                         model_currency(m, c->currency)->scale, &note.amount_minor) != 0) {
        return false;
    }
    if (of_payment) {
        if (all->payment.id.len > 0 || unallocated->seq != 0 ||
            (t != NULL && is_old(m, model_evidence(m, t)->seq))) {
            return false;
        }
        all->payment = note;
        return true;
    }
    key = table_key2(c->principal, c->original);
    unallocated = table_at(&m->unallocated, &key);
    if (t != NULL && stands(m, c->principal, c->id) && unallocated->seq == 0 &&
        known(m, c->principal, c->original) == NULL) {
        return false; /* the id of another payment's refund */
    }
    for (uint32_t i = 0, latest_s = note.made_s; *at == CAPTURE_REFUNDS_MAX && i < *at; i++) {
        if (all->refunds[i].role == CAPTURE_CANDIDATE && all->refunds[i].made_s > latest_s) {
            latest_s = all->refunds[i].made_s;
            place = i;
        }
    }
    *at = place;
    if (place == CAPTURE_REFUNDS_MAX || (all->payment.id.len > 0 && !fits(all->payment, note))) {
        return false;
    }
    if (is_new || hint.request.len > 0 || hint.automatic) {
        all->refunds[place] = note;
    }
    all->n_refunds += place == all->n_refunds;
    return true;
}

/* The deposit of a payment that a platform reported first, at level 3; or NULL. */
static const struct record *reported_first(struct model *m, struct slice gateway, struct slice id)
{
    struct table_key key = table_key2(gateway, id);
    const struct unallocated *p = table_at(&m->unallocated, &key);
    const struct m_transaction *t = known(m, gateway, id);
    const struct record *r = t == NULL || p->seq != 0 ? NULL : model_evidence(m, t);

    return r != NULL && r->type == COMMAND_DEPOSIT &&
                   (r->actor.len > 0 || !slice_equal(r->principal, gateway)) && !is_old(m, r->seq)
               ? r
               : NULL;
}

static bool *is_confirmed(struct model *m, struct slice gateway, struct slice id)
{
    return model_has_outcome(m, gateway, model_derived_id(m, id, "confirmed"));
}

/* A refund from before that deposit waits for the gateway's own report, and one from before an
 * imported deposit waits in any case. */
static bool overtakes(struct model *m, const struct command *c, const struct capture *all)
{
    const struct m_transaction *t = known(m, c->principal, c->original);
    const struct record *own = t != NULL ? model_evidence(m, t) : NULL;
    const bool imported = own != NULL && own->imported;
    const struct record *deposit = imported ? own : reported_first(m, c->principal, c->original);
    struct capture alone = {0};
    const struct capture_note *note = alone.refunds;

    return deposit != NULL &&
           model_principal(m, c->principal)->policy.ids_scope != IDS_PER_PLAYER &&
           (imported || !*is_confirmed(m, c->principal, c->original)) &&
           take_hint(m, c, &alone, &(unsigned){0}) && note->made_s != 0 &&
           (note->made_s + UINT64_C(1)) * 1000 <= deposit->at_ms && !fits(all->payment, *note) &&
           known(m, c->principal, c->id) == NULL && stands(m, c->principal, c->id);
}

/* What may be the release waits: after an automatic capture, or as an update if staff have refunded
 * the whole payment. */
static bool waits(struct model *m, const struct command *c, const struct capture *all)
{
    struct table_key key = table_key2(c->principal, c->original);
    const struct unallocated *p = table_at(&m->unallocated, &key);
    struct capture alone = {0};
    const struct capture_note *note = alone.refunds;

    for (unsigned i = 0; i < all->n_refunds; i++) {
        if (all->refunds[i].role == CAPTURE_RELEASE) {
            return false;
        }
    }
    bool by_staff = p->unconfirmed_minor > 0 && p->player.len == 0 && model_remaining(m, p) <= 0;

    return take_hint(m, c, &alone, &(unsigned){0}) &&
           (all->payment.automatic || (by_staff && note->request.len == 0 && !note->automatic)) &&
           note->amount_minor == all->payment.amount_minor && !fits(all->payment, *note) &&
           known(m, c->principal, c->id) == NULL && stands(m, c->principal, c->id);
}

static void release(struct model *m, const struct command *c, struct capture *all,
                    struct outcome *o)
{
    static const char event = PAYMENT_REINSTATED;
    struct capture_note *refund = due_release(m, c->principal, all);

    if (refund != NULL) {
        const struct command reversal = {.type = COMMAND_PAYMENT,
                                         .origin = c->origin,
                                         .principal = c->principal,
                                         .id = refund->id,
                                         .original = all->payment.id,
                                         .reason = slice_of("uncaptured"),
                                         .payload = {&event, 1}};

        *o = (struct outcome){.at_ms = m->clock_ms};
        model_payment_event(m, &reversal, o);
        refund->role = CAPTURE_RELEASE;
    }
}

static void decide(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key key = table_key2(c->principal, c->original.len > 0 ? c->original : c->id);
    struct capture *stored = table_at(&m->captures, &key), next = *stored;
    char event = c->payload.base[0];
    unsigned place = 0;

    if (event == PAYMENT_CAPTURED || (payment_flags(c) & (PAYMENT_CAPPED | PAYMENT_CHECKED))) {
        enum verdict verdict = model_capped_event(m, c, o);

        o->verdict = verdict;
        return;
    }
    while (place < next.n_refunds && !slice_equal(next.refunds[place].id, c->id)) {
        place++;
    }
    bool was_release = place < next.n_refunds && next.refunds[place].role != CAPTURE_CANDIDATE;

    o->verdict = VERDICT_APPLIED;
    if (was_release && event == PAYMENT_REFUNDED) {
        return;
    }
    if (was_release && (event == PAYMENT_REINSTATED || event == PAYMENT_REFUND_FAILED)) {
        next.refunds[place].role = CAPTURE_FAILED_RELEASE;
    } else if (event == PAYMENT_REFUNDED && (waits(m, c, &next) || overtakes(m, c, &next))) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
    } else if (!take_hint(m, c, &next, &place)) {
        model_payment_event(m, c, o);
        return;
    } else if (event == PAYMENT_RECEIVED || known(m, c->principal, c->id) != NULL ||
               due_release(m, c->principal, &next) != &next.refunds[place]) {
        model_payment_event(m, c, o);
    }
    if (verdict_is_success(o->verdict)) {
        release(m, c, &next, o);
    }
    if (verdict_is_success(o->verdict)) {
        *stored = next;
    }
}

void model_capture_event(struct model *m, const struct command *c, struct outcome *o)
{
    decide(m, c, o);
    if (c->payload.base[0] == PAYMENT_RECEIVED && verdict_is_success(o->verdict) &&
        reported_first(m, c->principal, c->id) != NULL) {
        *is_confirmed(m, c->principal, c->id) = true;
    }
}
