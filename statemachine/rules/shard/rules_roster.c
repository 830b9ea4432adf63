/* The roster's compare-and-set. */
#include "statemachine/rules/rules.h"
#include "statemachine/rules/rules_cluster.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/shard/roster.h"

void rules_roster(struct state *s, const struct command *c, struct decision *d)
{
    struct roster stored, given;
    struct slice encoded;

    TRY(state_roster, s, &encoded);
    if (roster_decode(encoded, &stored) != 0 || roster_decode(c->payload, &given) != 0) {
        EXIT_FAIL(s, "state: the roster is corrupt");
    }
    if (given.revision == stored.revision + 1) {
        state_put_roster(s, c->payload);
    } else {
        d->verdict = VERDICT_SHARD_MAP_CHANGED;
    }
}
