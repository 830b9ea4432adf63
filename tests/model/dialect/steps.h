/* The payload of a generated play, as an array. Slices borrow from the payload. Pure. */
#ifndef FLORIN_MODEL_DIALECT_STEPS_H
#define FLORIN_MODEL_DIALECT_STEPS_H

#include <assert.h>

#include "statemachine/types/dialect/play.h"

constexpr int STEPS_MAX = 8;

struct steps {
    unsigned flags;
    unsigned n;
    struct play_step at[STEPS_MAX];
};

static inline struct steps steps_of(const struct command *play)
{
    struct cursor in = cursor_of(play->payload.base, play->payload.len);
    struct steps steps = {.flags = cursor_u8(&in)};

    while (in.left > 0) {
        assert(steps.n < STEPS_MAX);
        steps.at[steps.n++] = play_step_take(&in);
    }
    return steps;
}

#endif
