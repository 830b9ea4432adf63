/* What payment_event.c and amend.c share. */
#ifndef FLORIN_MODEL_DIALECT_PAYMENT_EVENT_H
#define FLORIN_MODEL_DIALECT_PAYMENT_EVENT_H

#include "tests/model/dialect/rules.h"
#include "tests/model/payment/rules.h"

struct m_event {
    struct model *m;
    const struct command *c;
    struct outcome *o;
    struct unallocated *payment; /* its seq is 0 if the payment never was unallocated */
};

/* Whether events ignore this record: it was entered after its reversal, and refused. */
static inline bool is_barred_entry(const struct m_event *e, const struct record *r)
{
    return e->m->level_9 && r->verdict == VERDICT_ROLLED_BACK &&
           (r->type == COMMAND_REFUND || r->type == COMMAND_CHARGEBACK);
}

/* The record or tombstone that the gateway knows under this id, or NULL. */
static inline const struct record *find(const struct m_event *e, struct slice id)
{
    const struct command asker = {.principal = e->c->principal, .gateway = e->c->principal};
    const struct m_transaction *t = model_payment(e->m, &asker, id, false);
    const struct record *r = t == NULL ? NULL : model_evidence(e->m, t);

    if (r != NULL && is_barred_entry(e, r) && t->rolled_by != 0) {
        e->m->call.meets_refusal = true;
        return &e->m->records[t->rolled_by - 1];
    }
    return r;
}

static inline const struct record *find_deposit(const struct m_event *e, struct slice id)
{
    const struct record *r = find(e, id);

    return r != NULL && r->type == COMMAND_DEPOSIT && r->verdict == VERDICT_APPLIED ? r : NULL;
}

static inline bool is_taken(const struct m_event *e, struct slice id)
{
    return model_evidence(e->m, model_transaction(e->m, e->c->principal, slice_of(""), id)) != NULL;
}

static inline bool is_by_staff(const struct m_event *e, const struct record *r)
{
    return e->m->level_3 && r != NULL && r->actor.len > 0 && r->verdict != VERDICT_TOMBSTONE &&
           r->type != COMMAND_UNALLOCATED && !is_barred_entry(e, r);
}

static inline enum verdict read_amount(const struct m_event *e, struct slice currency,
                                       int64_t *minor)
{
    if (!slice_equal(currency, e->c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    return decimal_to_minor(e->c->amount, model_currency(e->m, currency)->scale, minor) == 0
               ? VERDICT_APPLIED
               : VERDICT_BAD_AMOUNT;
}

static inline int64_t full_amount(const struct m_event *e, const struct record *charge)
{
    return charge->type == COMMAND_UNALLOCATED ? e->m->notes[charge->seq - 1].reported_minor
                                               : charge->requested_minor;
}

/* payment_event.c */
enum verdict return_to_player(struct m_event *e, const struct record *owner, struct slice id,
                              int64_t minor);
void decide_and_pass_on(struct model *m, const struct command *c, struct outcome *o);

#endif
