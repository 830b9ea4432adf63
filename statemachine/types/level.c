/* Finds the feature level that a request needs; level.h has the contract.
 *
 * During an upgrade, nodes of two releases apply the same log. A command that only the newer
 * release understands would stop the older nodes, or make them decide differently. So a request is
 * refused until the cluster has activated the level that the request needs.
 *
 * The level depends on the request's content, so an old kind of command with a new field needs the
 * new level. The upgrade command is the exception: it needs no level, and instead reports the level
 * that it `activates`. */
#include "statemachine/types/level.h"

static void raise_to(unsigned *level, unsigned least)
{
    if (*level < least) {
        *level = least;
    }
}

void command_needs(struct slice encoded, struct request_needs *needs)
{
    struct command c;
    struct fault fault;
    uint64_t time_ms;

    if (command_decode(encoded.base, encoded.len, &c, &fault) != 0) {
        return;
    }
    if (c.type == COMMAND_UPGRADE) {
        raise_to(&needs->activates, c.scale);
        return;
    }
    raise_to(&needs->level, command_level(&c));
    if (c.type == COMMAND_ACTION && slice_is(c.id, ACTION_CLOCK_CONFIRM) &&
        slice_number(c.name, &time_ms) == 0) {
        needs->confirms_ms = time_ms;
    }
}

void query_needs(struct slice encoded, struct request_needs *needs)
{
    struct query q;
    struct fault fault;

    if (query_decode(encoded.base, encoded.len, &q, &fault) == 0) {
        raise_to(&needs->level, query_level(&q));
    }
}

void command_upgrade(struct command *c, unsigned level)
{
    command_init(c);
    c->type = COMMAND_UPGRADE;
    c->scale = (uint8_t)level;
}
