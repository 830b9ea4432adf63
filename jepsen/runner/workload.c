#include "jepsen/runner/workload.h"

#include <inttypes.h>
#include <stdio.h>

#include "jepsen/runner/run.h"

static_assert(FIRST_BONUS + BONUS_PLAYERS + SETTLEMENT_PLAYERS + CHARGEBACK_PLAYERS +
                      DIALECT_PLAYERS ==
                  PLAYERS,
              "each workload has players of its own");

enum {
    FIRST_REGISTER = BANK_PLAYERS,
    FIRST_IDEMPOTENCY = FIRST_REGISTER + REGISTER_PLAYERS,
    FIRST_APPEND = FIRST_IDEMPOTENCY + IDEMPOTENCY_PLAYERS,
    RACERS = 6, /* clients that send one id */
    PAGE = 40,
};

const struct workload *workload_nth(unsigned n)
{
    static const struct workload *const all[] = {
        &workload_bank,       &workload_register,   &workload_idempotency, &workload_append,
        &workload_settlement, &workload_chargeback, &workload_dialects,    &workload_unallocated,
        &workload_bonuses,    &workload_review};

    return n < sizeof all / sizeof *all ? all[n] : NULL;
}

static void choose_player(struct client *c, unsigned first, unsigned n, struct op *op)
{
    snprintf(op->player, sizeof op->player, "p%u", first + chance_below(&c->chance, n));
}

/* Never retried, so that the checker sees an item that was applied despite its 503. */
void workload_split_batch(struct client *c)
{
    struct op ops[RUN_SHARDS_MAX];

    for (unsigned shard = 0; shard < c->run->options.shards; shard++) {
        ops[shard] = (struct op){.f = chance_in(&c->chance, 1, 2) ? FN_BET : FN_WIN};
        choose_player(c, shard, 1, &ops[shard]);
        client_new_id(c, "batch", ops[shard].id);
        client_amount(c, 5, ops[shard].amount);
    }
    client_batch(c, ops);
}

/* --- register --------------------------------------------------------------------------------- */

static void read_balance(struct client *c, const char *player, bool stale)
{
    struct op op = {.f = FN_BALANCE, .stale = stale};

    snprintf(op.player, sizeof op.player, "%s", player);
    client_call(c, &op, client_node(c));
}

static void register_step(struct client *c)
{
    struct op op = {.f = chance_in(&c->chance, 1, 2) ? FN_BET : FN_WIN};

    choose_player(c, FIRST_REGISTER, REGISTER_PLAYERS, &op);
    if (chance_in(&c->chance, 1, 2)) {
        read_balance(c, op.player, chance_in(&c->chance, 1, 10));
        return;
    }
    client_new_id(c, "reg", op.id);
    client_amount(c, 5, op.amount);
    client_settle(c, &op);
    read_balance(c, op.player, false); /* its own write, at any node */
}

const struct workload workload_register = {"register", register_step};

/* --- idempotency ------------------------------------------------------------------------------ */

static void idempotency_step(struct client *c)
{
    uint64_t race = atomic_fetch_add(&c->run->races, 1) / RACERS;
    struct op op = {.f = race % 3 == 0 ? FN_WIN : FN_BET};

    snprintf(op.id, sizeof op.id, "race-%" PRIu64, race);
    snprintf(op.player, sizeof op.player, "p%u",
             FIRST_IDEMPOTENCY + (unsigned)(race % IDEMPOTENCY_PLAYERS));
    snprintf(op.amount, sizeof op.amount, "%u.5", 1 + (unsigned)(race % 7));
    if (chance_in(&c->chance, 1, 8)) { /* whoever comes first decides what the id means */
        snprintf(op.amount, sizeof op.amount, "9.25");
    }
    client_settle(c, &op);
    if (chance_in(&c->chance, 1, 10)) {
        struct op look = {.f = FN_TRANSACTION};
        memcpy(look.id, op.id, sizeof look.id);
        memcpy(look.player, op.player, sizeof look.player);
        client_call(c, &look, client_node(c));
    }
}

const struct workload workload_idempotency = {"idempotency", idempotency_step};

/* --- append ----------------------------------------------------------------------------------- */

static void append_step(struct client *c)
{
    struct op op = {.f = FN_WIN};
    struct answer_seen seen;

    if (chance_in(&c->chance, 1, 2)) {
        choose_player(c, FIRST_APPEND, APPEND_PLAYERS, &op);
        client_new_id(c, "app", op.id);
        client_amount(c, 2, op.amount);
        client_settle(c, &op);
        return;
    }
    unsigned shard = chance_below(&c->chance, c->run->options.shards);

    op = (struct op){.f = FN_LEDGER,
                     .shard = c->run->options.shards > 1 ? shard_name(shard) : NULL,
                     .from = c->cursors[shard] + 1,
                     .limit = PAGE,
                     .stale = chance_in(&c->chance, 1, 10)};
    seen = client_call(c, &op, client_node(c));
    if (seen.last != 0) {
        c->cursors[shard] = seen.last;
    }
}

const struct workload workload_append = {"append", append_step};
