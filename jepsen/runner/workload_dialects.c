/* Clients draw from the messages of one round or payment at random, so that these repeat, race and
 * come in any order, some through the dialect and some through the native API. */
#include <inttypes.h>
#include <stdio.h>

#include "jepsen/runner/run.h"
#include "jepsen/runner/workload.h"

enum { STEPS_PER_CASE = 3, CALLS_PER_STEP = 3 };

static void name(char id[static OP_TEXT_MAX], const char *what, uint64_t number)
{
    snprintf(id, OP_TEXT_MAX, "%s-%" PRIu64, what, number);
}

/* Every client derives the same content from the number. */
static struct op message(enum fn f, uint64_t number, unsigned min_units, unsigned max_units)
{
    struct chance chance = {number * FN_COUNT + f};
    struct op op = {.f = f, .channel = CHANNEL_DIALECT};

    name(op.id, fn_name(f), number);
    snprintf(op.player, sizeof op.player, "p%" PRIu64, FIRST_DIALECT + number % DIALECT_PLAYERS);
    snprintf(op.amount, sizeof op.amount, "%u.25",
             min_units + chance_below(&chance, max_units - min_units));
    return op;
}

static void send_play(struct client *c, uint64_t number)
{
    struct op op = chance_in(&c->chance, 3, 5) ? message(FN_BET, number, 1, 400)
                                               : message(FN_WIN, number, 1, 60);

    name(op.round, "spin", number);
    if (chance_in(&c->chance, 1, 6)) {
        memcpy(op.original, op.id, sizeof op.original);
        name(op.id, op.f == FN_BET ? "undo-bet" : "undo-win", number);
        op.f = FN_ROLLBACK;
        op.amount[0] = '\0';
    }
    if (chance_in(&c->chance, 1, 4)) {
        /* The round may be closed, which only a dialect's bet overcomes. */
        if (op.f == FN_BET && !client_settle(c, &op).applied) {
            return;
        }
        op.channel = CHANNEL_BESIDE_DIALECT;
    }
    client_settle(c, &op);
}

static void send_payment(struct client *c, uint64_t number)
{
    struct op op = message(FN_DEPOSIT, number, 80, 100);

    if (chance_in(&c->chance, 2, 3)) {
        op = message(chance_in(&c->chance, 1, 2) ? FN_REFUND : FN_CHARGEBACK, number, 1, 40);
        name(op.original, fn_name(FN_DEPOSIT), number);
    }
    if (op.f != FN_DEPOSIT && chance_in(&c->chance, 1, 4)) {
        op_make_reversal(&op);
    } else if (chance_in(&c->chance, 1, 3)) {
        op.channel = CHANNEL_BESIDE_DIALECT;
    }
    client_settle(c, &op);
}

static void dialects_step(struct client *c)
{
    uint64_t step = atomic_fetch_add(&c->run->dialect_steps, 1), number = step / 2 / STEPS_PER_CASE;
    struct op read = {.f = FN_BALANCE, .channel = CHANNEL_DIALECT};

    for (unsigned i = 0; i < CALLS_PER_STEP; i++) {
        (step % 2 == 0 ? send_play : send_payment)(c, number);
    }
    snprintf(read.player, sizeof read.player, "p%" PRIu64,
             FIRST_DIALECT + number % DIALECT_PLAYERS);
    client_call(c, &read, client_node(c));
}

const struct workload workload_dialects = {"dialects", dialects_step};
