/* Some episodes are restored now and then, and spend a while closed and taking resent commands. */
#include "tests/model/generate.h"

#include "tests/model/reopening/commands.h"

bool generator_reopening(struct generator *g, struct command *c)
{
    static const unsigned mean_length[] = {
        [CLUSTER_OPEN] = 300, [CLUSTER_CLOSED] = 25, [CLUSTER_RESEND] = 60};
    struct bytes payload = {0};

    if (!g->level_3 || g->script->seed % 3 != 0 ||
        !chance_in(&g->chance, 1, mean_length[g->phase])) {
        return false;
    }
    command_init(c);
    if (generator_percent(g, g->phase == CLUSTER_OPEN ? 90 : 10)) {
        bool closed = generator_percent(g, 85);

        write_restore(c, &payload, closed);
        g->phase = closed || g->phase != CLUSTER_OPEN ? CLUSTER_CLOSED : CLUSTER_OPEN;
    } else if (generator_percent(g, g->phase == CLUSTER_OPEN ? 20 : 75)) {
        bool waives = generator_percent(g, g->phase == CLUSTER_RESEND ? 90 : 30);

        write_open(c, &payload, waives ? OPENING_WAIVE : OPENING_RESEND);
        g->phase = CLUSTER_RESEND;
    } else {
        bool forced = generator_percent(g, 70);

        write_open(c, &payload, forced ? OPENING_FORCED : OPENING_PLAIN);
        g->phase = forced ? CLUSTER_OPEN : g->phase;
    }
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
    return true;
}
