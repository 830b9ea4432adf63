/* A payout that comes back. */
#include "tests/model/payment/rules.h"

int64_t model_returned_of(const struct model *m, const struct record *confirmation)
{
    int64_t minor = 0;

    for (uint64_t i = confirmation->seq; i < m->seq; i++) {
        minor += m->notes[i].deposit_seq == confirmation->seq ? m->records[i].amount_minor : 0;
    }
    return minor;
}

static void decide_return(struct model *m, struct deed *d, const struct record *withdrawal,
                          struct outcome *o)
{
    const uint64_t seq = model_end(m, withdrawal, "confirm")->transaction.seq;

    if (decimal_to_minor(d->c->amount, d->scale, &d->asked) != 0 || d->asked == 0) {
        o->verdict = VERDICT_BAD_AMOUNT;
    } else if (model_has_tombstone(m, d)) {
        model_decline(m, d, VERDICT_ROLLED_BACK, o);
    } else if (seq == 0 || m->records[seq - 1].verdict != VERDICT_APPLIED) {
        o->verdict = VERDICT_NOT_PAID_OUT;
    } else if (d->asked >
               m->records[seq - 1].requested_minor - model_returned_of(m, &m->records[seq - 1])) {
        o->verdict = VERDICT_EXCEEDS_PAYOUT;
    } else if ((o->verdict = model_move(m, d, d->debit, d->credit, d->asked)) != VERDICT_APPLIED) {
        model_decline(m, d, o->verdict, o);
    } else {
        d->deposit_seq = seq;
        model_write_down(m, d, VERDICT_APPLIED, o);
    }
}

void model_return(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_transaction *t = model_payment(m, c, c->original, true);
    const struct record *w = t != NULL && t->seq != 0 ? &m->records[t->seq - 1] : NULL;
    struct command full;

    if (w == NULL || w->type != COMMAND_WITHDRAW || w->verdict != VERDICT_APPLIED) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return;
    }
    if (slice_equal(c->id, c->original)) {
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        o->conflicts = CONFLICT_TYPE;
        return;
    }
    memcpy(&full, c, offsetof(struct command, currencies));
    full.principal = full.gateway = w->gateway;
    full.player = w->player;
    full.currency = w->currency;
    struct deed d = {.c = &full,
                     .own = model_transaction(m, w->gateway, w->player, c->id),
                     .currency = w->currency,
                     .scale = w->scale,
                     .debit = w->credit,
                     .credit = w->debit,
                     .actor = slice_equal(c->principal, w->gateway) ? slice_of("") : c->principal};
    const struct m_transaction *first = model_payment(m, &full, c->id, false);

    first = first != NULL && first->seq != 0 ? first : d.own;
    if (first->seq != 0) {
        model_again(m, first, &full, o);
    } else {
        decide_return(m, &d, w, o);
    }
}
