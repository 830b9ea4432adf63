/* A dated label of a player, such as country=de since 1 March (feature level 10).
 *
 * A value holds from its time until that name's next time, and a label of the same name and time
 * replaces it. A label is only an audit event, so no money rule can read one.
 *
 *   COMMAND_PLAYER_LABEL   player, by; id: the name; category: the value; until_ms: the time
 *
 * Slices borrow. Pure; any thread. */
#ifndef FLORIN_TYPES_LABEL_H
#define FLORIN_TYPES_LABEL_H

#include "statemachine/types/command.h"

/* The reports' smallest period, so that a row of totals has one value of each label. */
constexpr int LABEL_STEP_MS = 15 * 60 * 1000;

struct label {
    struct slice name, value; /* each passes id_valid */
    uint64_t since_ms;        /* Unix time */
};

/* Rounds the time down. The caller adds the sender. */
static inline struct command label_command(struct slice player, struct label label)
{
    return (struct command){COMMAND_PLAYER_LABEL, .id = label.name, .player = player,
                            .category = label.value,
                            .until_ms = label.since_ms - label.since_ms % LABEL_STEP_MS};
}

static inline struct label label_of_command(const struct command *c)
{
    return (struct label){c->id, c->category, c->until_ms};
}

static inline bool label_command_valid(const struct command *c)
{
    const struct label label = label_of_command(c);

    return id_valid(label.name) && id_valid(label.value) && label.since_ms % LABEL_STEP_MS == 0;
}

#endif
