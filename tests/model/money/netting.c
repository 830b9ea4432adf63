/* Who bears what a player cannot pay back: the player's debt, the house, or nobody (law 2). */
#include "tests/model/bonus/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

int64_t model_repaid_by(struct model *m, const struct record *r)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    int64_t own = r->debit.kind == ACCOUNT_PLAYER ? -r->amount_minor
                  : r->held                       ? 0
                                                  : r->amount_minor - note->prepaid_minor;
    int64_t gain = own + note->bonus_paid_minor;

    return gain - smaller(gain, r->imported ? 0 : note->available_minor);
}

enum verdict model_take_credit(struct model *m, struct deed *d, const struct record *credit,
                               int64_t minor)
{
    const struct m_note *note = &m->notes[credit->seq - 1];
    int64_t cash = minor + note->bonus_paid_minor,
            repaid = cash - smaller(cash, credit->imported ? 0 : note->available_minor);

    return model_take(m, d, (struct m_claim){credit->seq, minor, .repaid_minor = repaid});
}

/* The house's part of what the player lacks, or -1 if the policy rejects that. */
static int64_t house_part(struct model *m, const struct deed *d, struct m_claim claim,
                          int64_t lacking)
{
    enum shortfall policy =
        m->call.has_waiver ? SHORTFALL_DEBT : model_shortfall(m, d->c->principal);
    wide_sum *uncovered = &model_currency(m, d->currency)->uncovered_minor;
    int64_t repaid = claim.repaid_minor;
    int64_t lost =
        policy == SHORTFALL_DEBT ? 0 : lacking - smaller(lacking, repaid > 0 ? repaid : 0);

    if (m->call.netting == NETTING_TRIAL) {
        *uncovered -= claim.credit_seq <= m->call.seq_before ? repaid : 0;
        lost = 0;
    } else if (m->call.netting == NETTING_KNOWN && policy != SHORTFALL_DEBT) {
        lost = *uncovered < lacking ? (int64_t)*uncovered : lacking;
        *uncovered -= lost;
    }
    return lost > 0 && (policy == SHORTFALL_REJECT || m->phase != CLUSTER_OPEN) ? -1 : lost;
}

enum verdict model_pay_bonus(struct model *m, struct deed *d, int64_t refund_minor,
                             struct m_claim claim)
{
    struct slice player = d->c->player;
    int64_t due = -model_bonus_pays(m, d);
    int64_t cash = model_available(m, player, d->currency) + model_debt(m, player, d->currency) -
                   model_deficit(m, player, d->currency) + refund_minor;
    int64_t lacking = due - smaller(due, cash);

    d->bonus.from_house = house_part(m, d, claim, lacking);
    d->bonus.from_debt = lacking - d->bonus.from_house;
    return d->bonus.from_house < 0 ? VERDICT_INSUFFICIENT_FUNDS : VERDICT_APPLIED;
}

enum verdict model_take(struct model *m, struct deed *d, struct m_claim claim)
{
    const struct command *c = d->c;
    int64_t pays = model_bonus_pays(m, d) + d->bonus.from_house;
    int64_t from_bonus = smaller(pays > 0 ? pays : 0, claim.owed_minor);

    claim.covered_minor += from_bonus;
    claim.owed_minor -= from_bonus;
    claim.repaid_minor += claim.settled_minor;
    int64_t minor = claim.owed_minor;
    int64_t paid = smaller(minor, model_available(m, c->player, d->currency));
    int64_t lost = house_part(m, d, claim, minor - paid);
    enum verdict verdict;

    if (lost < 0) {
        return VERDICT_INSUFFICIENT_FUNDS;
    }
    model_move(m, d, d->debit, d->credit, paid + claim.covered_minor);
    verdict =
        model_move(m, d, (struct account){ACCOUNT_DEBT, c->player}, d->credit, minor - paid - lost);
    model_move(m, d, shortfall_account(), d->credit, d->asked - claim.covered_minor - minor + lost);
    if (verdict != VERDICT_APPLIED || pays >= 0) {
        return verdict;
    }
    /* What is left of the repaid debt. An operation has counted it already. */
    int64_t repaid = model_repaid_by(m, &m->records[claim.credit_seq - 1]) - (minor - paid - lost);

    return model_pay_bonus(m, d, claim.restored_minor - paid,
                           (struct m_claim){UINT64_MAX, .repaid_minor = repaid > 0 ? repaid : 0});
}

bool model_net(struct model *m, struct slice player, bool (*steps)(struct model *m, void *context),
               void *context)
{
    const uint64_t seq_before = m->seq;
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
        for (uint64_t i = seq_before, last = m->seq; m->level_7 && i < last; i++) {
            if (model_win_is_held(m, &m->records[i])) {
                model_try_release(m, &m->records[i]);
            }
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
    if (!steps(m, context)) {
        return false;
    }
    if (m->level_7) {
        model_offset_loss(m, seq_before);
    }
    return true;
}
