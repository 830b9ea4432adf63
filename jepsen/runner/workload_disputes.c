/* Workloads in which pairs of clients compete for one bet or one deposit. */
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "jepsen/runner/run.h"
#include "jepsen/runner/workload.h"

enum {
    FIRST_CHARGEBACK = FIRST_DIALECT - CHARGEBACK_PLAYERS,
    FIRST_SETTLEMENT = FIRST_CHARGEBACK - SETTLEMENT_PLAYERS,
    PARTNER_POLL_US = 500,
    PARTNER_POLLS = 400,
};

/* Returns the number of the client's pair. The first of a pair waits briefly for the second, so
 * that their requests overlap. */
static uint64_t join_pair(atomic_ulong *arrivals)
{
    uint64_t pair = atomic_fetch_add(arrivals, 1) / 2;

    for (unsigned i = 0; i < PARTNER_POLLS && atomic_load(arrivals) / 2 == pair; i++) {
        usleep(PARTNER_POLL_US);
    }
    return pair;
}

/* Staff pay the bet's win. The partner may send the same id, or the late win. */
static void pay_missing_win(struct client *c, const struct op *bet)
{
    struct op settle = client_follow_up(c, bet, FN_SETTLE, 0);

    if (chance_in(&c->chance, 1, 2)) {
        memcpy(settle.id, bet->id, sizeof settle.id);
        memcpy(settle.amount, "5", sizeof "5");
    } else {
        snprintf(settle.amount, sizeof settle.amount, "%u", 1 + chance_below(&c->chance, 10));
        memcpy(settle.bet, bet->id, sizeof settle.bet);
    }
    memcpy(settle.round, bet->round, sizeof settle.round);
    client_settle(c, &settle);
}

static void settlement_step(struct client *c)
{
    uint64_t pair = join_pair(&c->run->settlements);
    struct op bet = {.f = FN_BET, .strict = true, .amount = "2"};

    snprintf(bet.id, sizeof bet.id, "contested-%" PRIu64, pair);
    snprintf(bet.player, sizeof bet.player, "p%" PRIu64,
             FIRST_SETTLEMENT + pair % SETTLEMENT_PLAYERS);
    memcpy(bet.round, bet.id, sizeof bet.round);
    if (!chance_in(&c->chance, 1, 8)) { /* otherwise this client also races the bet itself */
        client_settle(c, &bet);
    }
    if (chance_in(&c->chance, 1, 3)) {
        pay_missing_win(c, &bet);
    }
    while (chance_in(&c->chance, 1, 2)) {
        struct op win = client_follow_up(c, &bet, FN_WIN, 10);

        memcpy(win.bet, bet.id, sizeof win.bet);
        memcpy(win.round, bet.round, sizeof win.round);
        client_settle(c, &win);
        if (!chance_in(&c->chance, 1, 4)) {
            return;
        }
        client_conclude(c, &win, FN_ROLLBACK); /* reopens the bet */
    }
    client_conclude(c, &bet, FN_ROLLBACK);
}

const struct workload workload_settlement = {"settlement", settlement_step};

/* The partner may take another version at the same moment. */
static void take_version(struct client *c, const struct op *win, uint64_t seq)
{
    static const char *const versions[] = {"provider", "casino", "both"};
    struct op op = client_follow_up(c, win, FN_RESOLVE, 0);

    memcpy(op.id, win->id, sizeof op.id);
    snprintf(op.original, sizeof op.original, "%" PRIu64, seq);
    op.version = versions[chance_below(&c->chance, 3)];
    client_settle(c, &op);
}

/* Both clients of a pair send the same bet and win, and each may void the bet. Every second pair
 * then releases the win, and the others take a version of the play. */
static void review_step(struct client *c)
{
    uint64_t pair = join_pair(&c->run->reviews);
    struct op bet = {.f = FN_BET, .strict = true, .amount = "3"};

    snprintf(bet.id, sizeof bet.id, "reviewed-%" PRIu64, pair);
    snprintf(bet.player, sizeof bet.player, "p%" PRIu64,
             FIRST_SETTLEMENT + pair % SETTLEMENT_PLAYERS);
    memcpy(bet.round, bet.id, sizeof bet.round);
    struct op win = bet;

    win.f = FN_WIN;
    snprintf(win.id, sizeof win.id, "result-%" PRIu64, pair);
    snprintf(win.amount, sizeof win.amount, "%" PRIu64, 1 + pair % 7);
    memcpy(win.bet, bet.id, sizeof win.bet);
    client_settle(c, &bet);
    if (chance_in(&c->chance, 3, 4)) {
        client_conclude(c, &bet, FN_VOID);
    }
    const uint64_t seq = client_settle(c, &win).seq;

    if (pair % 2 == 0 && chance_in(&c->chance, 3, 4)) {
        client_conclude(c, &win, FN_RELEASE);
    } else if (pair % 2 == 1 && seq != 0) {
        take_version(c, &win, seq);
    }
}

const struct workload workload_review = {"review", review_step};

static void take_back(struct client *c, const struct op *deposit)
{
    enum fn f = chance_in(&c->chance, 1, 3) ? FN_REFUND : FN_CHARGEBACK;
    struct op op = client_follow_up(c, deposit, f, chance_in(&c->chance, 1, 3) ? 0 : 90);

    memcpy(op.original, deposit->id, sizeof op.original);
    client_settle(c, &op);
    while (chance_in(&c->chance, 1, 3)) {
        client_conclude(c, &op, FN_REVERSE);
    }
}

static void chargeback_step(struct client *c)
{
    uint64_t pair = join_pair(&c->run->chargebacks);
    struct op deposit = {.f = FN_DEPOSIT, .amount = "100"};
    bool wins = chance_in(&c->chance, 1, 4);
    struct op win, spending;

    snprintf(deposit.id, sizeof deposit.id, "disputed-%" PRIu64, pair);
    snprintf(deposit.player, sizeof deposit.player, "p%" PRIu64,
             FIRST_CHARGEBACK + pair % CHARGEBACK_PLAYERS);
    win = client_follow_up(c, &deposit, FN_WIN, 60);
    spending =
        client_follow_up(c, &deposit, chance_in(&c->chance, 1, 3) ? FN_WITHDRAW : FN_BET, 200);
    deposit.by_gateway = chance_in(&c->chance, 1, 2);
    client_settle(c, &deposit);
    if (wins) {
        client_settle(c, &win);
    }
    client_settle(c, &spending);
    take_back(c, &deposit);
    if (wins) {
        client_conclude(c, &win, FN_ROLLBACK);
    }
    if (spending.f == FN_WITHDRAW) {
        client_conclude(c, &spending, chance_in(&c->chance, 1, 2) ? FN_CONFIRM : FN_CANCEL);
    }
}

const struct workload workload_chargeback = {"chargeback", chargeback_step};
