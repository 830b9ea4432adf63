/* Builds the commands of a restored cluster's phases, for every test suite. Pure. */
#ifndef FLORIN_MODEL_REOPENING_COMMANDS_H
#define FLORIN_MODEL_REOPENING_COMMANDS_H

#include "statemachine/types/reopening/phase.h"
#include "statemachine/types/reopening/restoration.h"

/* Both take an initialized command, which then borrows from the empty `payload`. */

static inline void write_phase(struct command *c, enum command_type type,
                               const struct bytes *payload)
{
    const struct slice name = slice_of("restored");

    c->type = type;
    c->name = name;
    c->payload = slice_of_bytes(payload);
    c->by[0] = (struct actor){name, name, name, name, .role = ROLE_OPERATOR};
    c->n_by = 1;
}

static inline void write_restore(struct command *c, struct bytes *payload, bool closed)
{
    restoration_encode(&(struct restoration){"lost", .closed = closed}, payload);
    write_phase(c, COMMAND_RESTORE, payload);
}

static inline void write_open(struct command *c, struct bytes *payload, enum opening opening)
{
    bytes_append_u8(payload, (uint8_t)opening);
    write_phase(c, COMMAND_OPEN, payload);
}

#endif
