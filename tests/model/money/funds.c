/* Available money and debt. */
#include "tests/model/money/rules.h"

static struct account debt_account(struct slice player)
{
    return (struct account){ACCOUNT_DEBT, player};
}

static int64_t not_held(struct model *m, struct slice player, struct slice currency)
{
    const struct m_account *account = model_account(m, player_account(player), currency);
    unsigned holds;

    return (int64_t)account->minor - account->review_minor -
           model_held(m, player, currency, &holds);
}

int64_t model_debt(struct model *m, struct slice player, struct slice currency)
{
    return (int64_t)-model_account(m, debt_account(player), currency)->minor;
}

int64_t model_available(struct model *m, struct slice player, struct slice currency)
{
    int64_t minor = not_held(m, player, currency) - model_debt(m, player, currency);

    return minor > 0 ? minor : 0;
}

int64_t model_deficit(struct model *m, struct slice player, struct slice currency)
{
    return -smaller(0, not_held(m, player, currency) - model_debt(m, player, currency));
}

bool model_is_square(struct model *m, struct slice player, struct slice currency)
{
    int64_t balance = model_balance(m, player, currency);

    return balance == not_held(m, player, currency) && balance == model_debt(m, player, currency);
}

int64_t model_owed(const struct record *r)
{
    for (unsigned i = 0; i < r->n_postings; i++) {
        if (r->postings[i].debit.kind == ACCOUNT_DEBT && posting_is_in_amount(&r->postings[i])) {
            return r->postings[i].amount_minor;
        }
    }
    return 0;
}

enum verdict model_take_or_owe(struct model *m, struct deed *d, struct account to)
{
    struct slice player = d->c->player;
    int64_t taken = smaller(d->asked, model_available(m, player, d->currency));

    model_move(m, d, player_account(player), to, taken);
    return model_move(m, d, debt_account(player), to, d->asked - taken);
}

void model_follow_funds(struct model *m, struct deed *d)
{
    struct slice player = d->c->player;
    struct m_account *account = model_account(m, player_account(player), d->currency);
    int64_t debt = model_debt(m, player, d->currency);

    model_touch(m, account, sizeof *account);
    account->review_minor += d->review_minor;
    account->has_opening_balance |= d->c->type == COMMAND_OPENING_BALANCE;
    /* A free spin's win must be payable. */
    account->used |= d->c->type == COMMAND_BET || d->c->type == COMMAND_BONUS_GRANT ||
                     d->c->type == COMMAND_OPENING_BALANCE;
    if (debt > 0) {
        model_move(m, d, player_account(player), debt_account(player),
                   smaller(debt, not_held(m, player, d->currency)));
    }
}
