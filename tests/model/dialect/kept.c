/* Events with flags: capped refunds, checked captures, and the keeping of what is rejected. */
#include <inttypes.h>
#include <stdio.h>

#include "tests/model/dialect/rules.h"
#include "tests/model/payment/rules.h"

/* ---- Capped refunds ---- */

static enum verdict send(struct model *m, const struct command *c, struct slice id, char event,
                         int64_t minor, struct outcome *o)
{
    const char payload = (char)(minor > 0 ? event : PAYMENT_REINSTATED);
    struct command step;

    memcpy(&step, c, offsetof(struct command, items)); /* a generated one ends early */
    step.id = id;
    step.amount = (struct decimal){minor, model_currency(m, c->currency)->scale};
    step.payload = (struct slice){&payload, 1};
    *o = (struct outcome){.at_ms = m->clock_ms};
    model_payment_event(m, &step, o);
    return o->verdict;
}

static enum verdict read_payment(struct model *m, const struct command *c, int64_t *paid,
                                 int64_t *minor, bool *by_staff)
{
    const struct command asker = {.principal = c->principal, .gateway = c->principal};
    struct table_key key = table_key2(c->principal, c->original);
    const struct unallocated *p = table_at(&m->unallocated, &key);
    const struct m_transaction *t = model_payment(m, &asker, c->original, false);
    const struct record *r = t == NULL ? NULL : model_evidence(m, t);

    if (p->seq == 0 && (r == NULL || r->type != COMMAND_DEPOSIT || r->verdict != VERDICT_APPLIED)) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    *by_staff = p->seq == 0 && r->actor.len > 0;
    *paid = p->seq != 0 ? p->amount_minor : r->requested_minor;
    if (!slice_equal(c->currency, p->seq != 0 ? p->currency : r->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    return decimal_to_minor(c->amount, model_currency(m, c->currency)->scale, minor) == 0
               ? VERDICT_APPLIED
               : VERDICT_BAD_AMOUNT;
}

/* The failed refunds hold, newest first, what the standing ones claim and have not taken. */
static enum verdict release_failed(struct model *m, const struct command *c, struct capture *all,
                                   int64_t paid, struct outcome *o)
{
    int64_t holds[CAPPED_REFUNDS_MAX];
    wide_sum claimed = 0, taken = 0;

    for (unsigned i = 0; i < all->n_capped; i++) {
        claimed += all->capped[i].failed ? 0 : all->capped[i].amount_minor;
        taken += all->capped[i].failed ? 0 : all->capped[i].taken_minor;
    }
    wide_sum due = claimed < paid ? claimed : paid;
    int64_t lacking = due > taken ? (int64_t)(due - taken) : 0;

    for (unsigned i = all->n_capped; i-- > 0;) {
        const struct capped_refund *r = &all->capped[i];

        holds[i] = r->failed ? smaller(r->taken_minor, lacking) : r->taken_minor;
        lacking -= r->failed ? holds[i] : 0;
    }
    for (unsigned i = 0; i < all->n_capped; i++) {
        struct capped_refund *r = &all->capped[i];

        if (holds[i] < r->taken_minor &&
            !verdict_is_success(send(m, c, r->id, PAYMENT_PARTLY_REINSTATED, holds[i], o))) {
            break;
        }
        r->taken_minor = holds[i];
    }
    return o->verdict;
}

static enum verdict check_undo(struct model *m, const struct command *c, int64_t minor)
{
    int64_t first;
    wide_sum left = model_still_taken(m, c, c->id, &first), expected = left > 0 ? left : first;

    return first < 0                            ? VERDICT_UNKNOWN_TRANSACTION
           : expected == 0 || expected == minor ? VERDICT_APPLIED
                                                : VERDICT_NEEDS_REVIEW;
}

/* Whether a new refund of an imported deposit is a cancellation, or exceeds a deposit of which more
 * is taken than the cap knows. */
static bool may_repeat_import(struct model *m, const struct command *c, int64_t capped_minor,
                              int64_t minor)
{
    const struct command asker = {.principal = c->principal, .gateway = c->principal};
    const struct m_transaction *t = model_payment(m, &asker, c->original, false);
    const struct m_transaction *own = model_transaction(m, c->principal, slice_of(""), c->id);

    if (t == NULL || !model_evidence(m, t)->imported || model_evidence(m, own) != NULL) {
        return false;
    }
    const int64_t taken = model_taken_from(m, t->seq);

    return !slice_is(c->reason, "REFUND") ||
           (taken > capped_minor && minor > model_evidence(m, t)->requested_minor - taken);
}

enum verdict model_capped_event(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key key = table_key2(c->principal, c->original);
    struct capture *all = table_at(&m->captures, &key);
    struct capped_refund *same = NULL;
    char event = c->payload.base[0];
    bool unsure, capture_failed = false, fails = event == PAYMENT_REFUND_FAILED;
    bool checked = payment_flags(c) & PAYMENT_CHECKED, capped = payment_flags(c) & PAYMENT_CAPPED;
    int64_t paid, minor;

    model_touch(m, all, sizeof *all);
    o->verdict = read_payment(m, c, &paid, &minor, &unsure);
    if (o->verdict != VERDICT_APPLIED) {
        return o->verdict;
    }
    int64_t left = paid;

    for (struct capped_refund *r = all->capped; r < all->capped + all->n_capped; r++) {
        same = capped && slice_equal(r->id, c->id) ? r : same;
        capture_failed |= r->uncaptured;
        unsure |= model_still_taken(m, c, r->id, &(int64_t){0}) < r->taken_minor;
        left -= smaller(left, r->taken_minor);
    }
    all->captured |= event == PAYMENT_CAPTURED;
    if (event == PAYMENT_CAPTURED ? minor != paid || capture_failed
                                  : all->captured && (payment_flags(c) & PAYMENT_UNCAPTURED)) {
        all->doubted = true;
        return VERDICT_NEEDS_REVIEW;
    }
    if (same != NULL && fails) {
        if ((checked && minor != same->amount_minor) || (all->doubted && !same->failed)) {
            return VERDICT_NEEDS_REVIEW;
        }
        same->failed = true;
        return all->doubted ? VERDICT_APPLIED : release_failed(m, c, all, paid, o);
    }
    if (same != NULL) {
        return same->failed || same->amount_minor == minor ? VERDICT_APPLIED
                                                           : VERDICT_IDEMPOTENCY_CONFLICT;
    }
    if (event == PAYMENT_CAPTURED ||
        (checked && (o->verdict = check_undo(m, c, minor)) != VERDICT_APPLIED)) {
        return o->verdict;
    }
    if (!capped) {
        model_payment_event(m, c, o);
        return o->verdict;
    }
    if (all->n_capped == CAPPED_REFUNDS_MAX || all->doubted || (unsure && !fails && minor > left)) {
        return VERDICT_NEEDS_REVIEW;
    }
    int64_t share = fails ? 0 : smaller(minor, left);

    if (!fails && may_repeat_import(m, c, paid - left, share)) {
        return VERDICT_NEEDS_REVIEW;
    }
    if (verdict_is_success(send(m, c, c->id, event, fails ? minor : share, o))) {
        all->capped[all->n_capped++] = (struct capped_refund){
            c->id, minor, share, fails, (payment_flags(c) & PAYMENT_UNCAPTURED) != 0};
    }
    return o->verdict;
}

/* ---- Kept events ---- */

static struct kept_event *kept_named(struct model *m, struct slice name)
{
    struct table_key key = table_key1(name);

    return table_at(&m->kept, &key);
}

struct kept_event *model_kept(struct model *m, uint64_t number)
{
    char name[sizeof "18446744073709551615"];

    snprintf(name, sizeof name, "%" PRIu64, number);
    return kept_named(m, slice_of(name));
}

static void keep(struct model *m, const struct command *c, struct outcome *o)
{
    struct kept_event event = kept_event_of(c), *twin = NULL;
    enum verdict cause = o->verdict;
    unsigned waiting = 0;

    for (size_t i = 0; i < m->kept.n; i++) {
        struct kept_event *k = m->kept.list[i]->object;

        waiting += k->number != 0;
        twin = k->number != 0 && kept_events_equal(k, &event) ? k : twin;
    }
    if (verdict_is_success(cause) && twin != NULL) {
        model_touch(m, twin, sizeof *twin);
        twin->number = 0;
    }
    if (verdict_is_success(cause) || verdict_status(cause) >= 500 ||
        (m->phase != CLUSTER_OPEN && cause != VERDICT_UNKNOWN_TRANSACTION &&
         cause != VERDICT_NEEDS_REVIEW)) {
        return;
    }
    bool full = twin == NULL && waiting == KEPT_MAX;

    *o = (struct outcome){.verdict = full ? VERDICT_TOO_MANY_KEPT : VERDICT_APPLIED,
                          .at_ms = m->clock_ms};
    if (twin == NULL && !full) {
        model_touch(m, &m->last_kept, sizeof m->last_kept);
        event.number = ++m->last_kept;
        event.cause = cause;
        event.at_ms = m->clock_ms;
        model_touch(m, model_kept(m, event.number), sizeof event);
        *model_kept(m, event.number) = event;
    }
}

void model_flagged_event(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_principal *gateway = model_principal(m, c->principal);
    unsigned flags = payment_flags(c);
    char event = c->payload.base[0];

    if (gateway->role != ROLE_GATEWAY || gateway->policy.ids_scope != IDS_PER_PRINCIPAL) {
        o->verdict = VERDICT_UNKNOWN_GATEWAY;
        return;
    }
    if (event == PAYMENT_NOTICE || (flags & PAYMENT_OF_DISPUTE)) {
        o->verdict = event == PAYMENT_NOTICE ? VERDICT_NEEDS_REVIEW : VERDICT_UNKNOWN_TRANSACTION;
    } else if (event == PAYMENT_CAPTURED) {
        model_capture_event(m, c, o);
    } else {
        model_gateway_event(m, c, o);
    }
    if (flags & PAYMENT_KEEP) {
        keep(m, c, o);
    }
}

void model_kept_retried(struct model *m, const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct kept_event *k = kept_named(m, c->name);

    if (k->number != 0 && slice_equal(k->id, c->id)) {
        k->cause = cursor_u16(&in);
        k->number = verdict_is_success(k->cause) ? 0 : k->number;
    }
}
