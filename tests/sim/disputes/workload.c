/* The level 2 workload: chargebacks and refunds, and wins and rollbacks that compete for the bets
 * of a provider with settlement "once" and shortfall "debt". */
#include "tests/sim/client_private.h"
#include "tests/sim/sim_upgrade.h"

constexpr int LOOK_BACK = 200; /* intents */

/* Makes `i` refer to a recent acknowledged intent of the type; false if there is none. The newest
 * is the most likely, so that concurrent clients choose the same one. */
static bool refer_to(struct world *w, struct intent *i, enum command_type type)
{
    const struct clients *c = w->clients;

    for (uint64_t back = 1; back <= LOOK_BACK && back <= c->n_intents; back++) {
        const struct intent *other = &c->intents[c->n_intents - back];

        if (other->type == type && other->strict == i->strict && other->decided &&
            random_chance(&w->random, 600)) {
            i->original = c->n_intents - back;
            i->player = other->player;
            return true;
        }
    }
    return false;
}

bool disputes_choose(struct world *w, struct intent *i)
{
    static const struct {
        enum command_type type, refers_to;
    } kinds[] = {
        {COMMAND_BET, 0},
        {COMMAND_BET, 0},
        {COMMAND_WIN, COMMAND_BET},
        {COMMAND_WIN, COMMAND_BET},
        {COMMAND_ROLLBACK, COMMAND_BET},
        {COMMAND_ROLLBACK, COMMAND_WIN},
        {COMMAND_CHARGEBACK, COMMAND_DEPOSIT},
        {COMMAND_REFUND, COMMAND_DEPOSIT},
    };
    struct intent next = *i;
    uint64_t kind;

    if (!upgrade_has_principals(w) || !random_chance(&w->random, 400)) {
        return false;
    }
    kind = random_below(&w->random, sizeof kinds / sizeof *kinds);
    next.type = kinds[kind].type;
    next.strict = !clients_is_payment(next.type);
    next.player = (uint32_t)random_below(&w->random, SIM_PLAYERS);
    next.amount_minor =
        (int64_t)random_between(&w->random, 1, next.type == COMMAND_WIN ? 6000 : 2000);
    if (kinds[kind].refers_to != 0 && !refer_to(w, &next, kinds[kind].refers_to)) {
        return false;
    }
    *i = next;
    return true;
}

void disputes_reversal_answered(struct world *w, const struct attempt *a, const struct outcome *o)
{
    const struct intent *i = &w->clients->intents[a->intent];
    bool right = i->applied ? o->has_record && o->record.seq == i->ended_seq
                            : o->verdict == VERDICT_INVALID_STATE;

    if (!right) {
        world_fail(w, "the reversal of t%llu got %s", (unsigned long long)a->intent,
                   verdict_code(o->verdict));
    } else if (i->ended_seq > w->check->acknowledged) {
        w->check->acknowledged = i->ended_seq;
    }
}
