/* Who bears what a player cannot pay back: the player's debt, the house, or nobody (law 2). */
#include "tests/model/level3/rules.h"

enum verdict model_take_credit(struct model *m, struct deed *d, const struct record *credit,
                               int64_t minor)
{
    int64_t repaid = minor - smaller(minor, m->notes[credit->seq - 1].available_minor);

    return model_take(m, d, (struct m_claim){credit->seq, minor, repaid, 0});
}

enum verdict model_take(struct model *m, struct deed *d, struct m_claim claim)
{
    const struct command *c = d->c;
    enum shortfall policy =
        m->call.has_waiver ? SHORTFALL_DEBT : model_principal(m, c->principal)->policy.shortfall;
    wide_sum *uncovered = &model_currency(m, d->currency)->uncovered_minor;
    int64_t minor = claim.owed_minor, repaid = claim.repaid_minor;
    int64_t paid = smaller(minor, model_available(m, c->player, d->currency));
    int64_t lost = policy == SHORTFALL_DEBT ? 0 : minor - paid - smaller(minor - paid, repaid);
    enum verdict verdict;

    if (m->call.netting == NETTING_TRIAL) {
        *uncovered -= claim.credit_seq <= m->call.seq_before ? repaid : 0;
        lost = 0;
    } else if (m->call.netting == NETTING_KNOWN && policy != SHORTFALL_DEBT) {
        lost = *uncovered < minor - paid ? (int64_t)*uncovered : minor - paid;
        *uncovered -= lost;
    }
    if (lost > 0 && (policy == SHORTFALL_REJECT || m->phase != CLUSTER_OPEN)) {
        return VERDICT_INSUFFICIENT_FUNDS;
    }
    model_move(m, d, d->debit, d->credit, paid + claim.covered_minor);
    verdict =
        model_move(m, d, (struct account){ACCOUNT_DEBT, c->player}, d->credit, minor - paid - lost);
    model_move(m, d, shortfall_account(), d->credit, d->asked - claim.covered_minor - minor + lost);
    return verdict;
}

bool model_net(struct model *m, struct slice player, bool (*steps)(struct model *m, void *context),
               void *context)
{
    size_t n = m->currencies.n;

    if (m->level_3) {
        struct m_mark mark = model_try(m);

        for (size_t i = 0; i < n; i++) {
            struct m_currency *currency = m->currencies.list[i]->object;

            currency->uncovered_minor =
                -model_deficit(m, player, table_part(m->currencies.list[i], 0));
        }
        m->call.netting = NETTING_TRIAL;
        if (!steps(m, context)) {
            model_keep(m);
            return false;
        }
        for (size_t i = 0; i < n; i++) {
            struct m_currency *currency = m->currencies.list[i]->object;
            wide_sum net = currency->uncovered_minor +
                           model_deficit(m, player, table_part(m->currencies.list[i], 0));

            currency->uncovered_minor = net > 0 ? net : 0;
        }
        model_undo(m, mark);
        m->call.netting = NETTING_KNOWN;
    }
    return steps(m, context);
}
