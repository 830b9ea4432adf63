/* Clients race to grant and forfeit the same bonus while they bet with it. The games pay less than
 * they take, so the players soon depend on bonus funds. */
#include <inttypes.h>
#include <stdio.h>

#include "jepsen/runner/run.h"
#include "jepsen/runner/workload.h"

constexpr int STEPS_PER_BONUS = 8;

/* Every client sends the same terms for one number. */
static struct op grant_of(uint64_t number)
{
    struct chance chance = {number};
    struct op op = {.f = FN_BONUS, .amount = "60"};

    snprintf(op.id, sizeof op.id, "bonus-%" PRIu64, number);
    snprintf(op.player, sizeof op.player, "p%" PRIu64, FIRST_BONUS + number % BONUS_PLAYERS);
    op.terms.wagering = chance_below(&chance, 4);
    op.terms.expires_s = chance_in(&chance, 1, 3) ? 1 : 3600;
    op.terms.spend = chance_in(&chance, 1, 2) ? "bonus_first" : "cash_first";
    op.terms.max_conversion = chance_in(&chance, 1, 2) ? "25" : "";
    return op;
}

static void forfeit(struct client *c, uint64_t number)
{
    struct op op = grant_of(number);

    if (op.terms.expires_s == 1 && chance_in(&c->chance, 9, 10)) {
        return; /* lets it expire */
    }
    op.f = FN_FORFEIT;
    op.amount[0] = '\0';
    memcpy(op.original, op.id, sizeof op.original);
    client_settle(c, &op);
}

static void play_round(struct client *c, const struct op *grant)
{
    struct op bet = client_follow_up(c, grant, FN_BET, 50);
    struct op win = client_follow_up(c, grant, FN_WIN, 90);

    memcpy(bet.round, bet.id, sizeof bet.round);
    memcpy(win.round, bet.id, sizeof win.round);
    memcpy(win.bet, bet.id, sizeof win.bet);
    client_settle(c, &bet);
    if (chance_in(&c->chance, 1, 8)) {
        client_conclude(c, &bet, FN_ROLLBACK);
    } else if (chance_in(&c->chance, 1, 2)) {
        client_settle(c, &win);
        if (chance_in(&c->chance, 1, 4)) {
            play_round(c, grant); /* spends the win */
            client_conclude(c, &win, FN_ROLLBACK);
        }
    }
}

static void bonuses_step(struct client *c)
{
    uint64_t number = atomic_fetch_add(&c->run->bonus_steps, 1) / STEPS_PER_BONUS;
    struct op grant = grant_of(number);

    if (number >= BONUS_PLAYERS && chance_in(&c->chance, 1, 2)) {
        forfeit(c, number - (chance_in(&c->chance, 1, 8) ? 0 : BONUS_PLAYERS));
    }
    if (chance_in(&c->chance, 1, 2)) {
        client_settle(c, &grant);
    }
    play_round(c, &grant);
    if (chance_in(&c->chance, 1, 10)) {
        bool pays_in = chance_in(&c->chance, 1, 2);
        struct op payment = client_follow_up(c, &grant, pays_in ? FN_DEPOSIT : FN_WITHDRAW, 100);

        client_settle(c, &payment);
        if (!pays_in) {
            client_conclude(c, &payment, FN_CONFIRM);
        }
    }
}

const struct workload workload_bonuses = {"bonuses", bonuses_step};
