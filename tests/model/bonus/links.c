/* What a grant can name: the provider's free spins, and the deposit that earned it. */
#include "tests/model/payment/rules.h"
#include "tests/model/bonus/rules.h"

const struct m_bonus *model_referenced(struct model *m, struct slice provider, struct slice player,
                                       struct slice reference)
{
    for (size_t i = 0; reference.len > 0 && i < m->bonuses.n; i++) {
        const struct m_bonus *b = m->bonuses.list[i]->object;

        if (slice_equal(b->terms.spins_reference, reference) && slice_equal(b->player, player) &&
            slice_equal(b->terms.spins_provider, provider)) {
            return b;
        }
    }
    return NULL;
}

uint64_t model_spins_of(struct model *m, const struct command *win)
{
    const struct m_bonus *b = model_referenced(m, win->principal, win->player, win->spins);

    return b != NULL && slice_equal(b->currency, win->currency) ? b->seq : 0;
}

bool model_spins_mismatch(struct model *m, const struct command *win)
{
    const struct m_bonus *b = model_referenced(m, win->principal, win->player, win->spins);

    return b != NULL && !slice_equal(b->currency, win->currency);
}

bool model_overtakes_spins(struct model *m, const struct command *win)
{
    return win->spins.len > 0 && m->phase == CLUSTER_RESEND &&
           model_referenced(m, win->principal, win->player, win->spins) == NULL;
}

uint64_t model_suspected_spins(struct model *m, const struct command *win)
{
    if (!m->level_4 ||
        (win->win_kind != WIN_FREESPIN && !m->call.settles_spin && win->spins.len == 0)) {
        return 0;
    }
    uint64_t last = model_last_spins_bonus(m, win->player, win->currency);
    uint64_t live = model_live_bonus(m, win->player, win->currency);

    if (last != 0 || live == 0) {
        return last;
    }
    return slice_equal(model_bonus(m, live)->terms.spins_provider, win->principal) ? live : 0;
}

const struct record *model_grant_deposit(struct model *m, const struct command *grant,
                                         const struct bonus_terms *terms)
{
    const struct slice player = grant->player;
    const struct command asker = {COMMAND_BONUS_GRANT, .principal = grant->principal,
                                  .player = player, .gateway = terms->deposit_gateway};
    const struct table_key key = table_key2(terms->deposit_gateway, terms->deposit_id);

    if (terms->deposit_id.len == 0) {
        return NULL;
    }
    const struct unallocated *assigned = table_at(&m->unallocated, &key);
    /* If staff gave the payment to someone else, the player still has the rejected deposit. */
    const struct slice ids[] = {assigned->deposit, terms->deposit_id};

    for (unsigned i = assigned->deposit.len == 0; i < 2; i++) {
        const struct m_transaction *t = model_payment(m, &asker, ids[i], true);
        const struct record *r = t == NULL || t->seq == 0 ? NULL : model_evidence(m, t);

        if (r != NULL && slice_equal(r->player, player)) {
            return r;
        }
    }
    return NULL;
}

enum verdict model_check_grant_deposit(struct model *m, const struct deed *grant)
{
    const struct record *deposit = model_grant_deposit(m, grant->c, &grant->terms);
    unsigned holds;

    if (deposit == NULL) {
        return VERDICT_APPLIED;
    }
    if (deposit->type != COMMAND_DEPOSIT || deposit->verdict != VERDICT_APPLIED ||
        !slice_equal(deposit->currency, grant->currency) || model_taken_from(m, deposit->seq) > 0) {
        return VERDICT_INVALID_DEPOSIT;
    }
    model_held(m, grant->c->player, grant->currency, &holds);
    return holds > 0 ? VERDICT_WITHDRAWAL_PENDING : VERDICT_APPLIED;
}

void model_forfeit_with_deposit(struct model *m, struct deed *d)
{
    uint64_t seq = model_live_bonus(m, d->c->player, d->currency);
    uint64_t earned_by = seq != 0 ? model_bonus(m, seq)->deposit_seq : 0;
    const struct record *taken = &m->records[d->deposit_seq - 1];

    /* Any reporter's record of that payment counts. */
    if (earned_by != 0 && slice_equal(m->records[earned_by - 1].id, taken->id) &&
        slice_equal(m->records[earned_by - 1].gateway, taken->gateway)) {
        d->bonus =
            (struct m_shift){seq, BONUS_FORFEITED,
                             .part = model_bonus_balance(m, d->c->player, d->currency).funds_minor};
    }
}

bool model_is_late_spin(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    uint64_t seq = model_spins_taking(m, d);

    /* A win that only takes a spin's place is not a spin. */
    if (seq == 0 || (c->type == COMMAND_WIN && c->win_kind != WIN_FREESPIN && c->spins.len == 0)) {
        return false;
    }
    const struct m_bonus *b = model_bonus(m, seq);
    const int64_t cap = b->terms.max_conversion.digits;

    return b->state == BONUS_CONVERTED && b->terms.reviews_late_spins &&
           !(m->level_11 && cap > 0 && b->value >= cap);
}
