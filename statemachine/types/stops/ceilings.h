/* The ceilings of a currency (feature level 11). They apply to each provider that has no value of
 * its own for that currency. Pure; any thread.
 *
 * Encoding: nothing if neither is set. Else i64 max_win and i64 max_loss, each -1 if not set. */
#ifndef FLORIN_TYPES_CEILINGS_H
#define FLORIN_TYPES_CEILINGS_H

#include "statemachine/base/bytes.h"

constexpr int CEILING_NONE = -1;

struct ceilings {
    int64_t max_win_minor, max_loss_minor;
};

static inline void ceilings_append(struct bytes *out, struct ceilings c)
{
    if (c.max_win_minor != CEILING_NONE || c.max_loss_minor != CEILING_NONE) {
        bytes_append_u64(out, (uint64_t)c.max_win_minor);
        bytes_append_u64(out, (uint64_t)c.max_loss_minor);
    }
}

/* Reads the end of a row or of an answer. */
static inline struct ceilings ceilings_take(struct cursor *in)
{
    struct ceilings c = {CEILING_NONE, CEILING_NONE};

    if (in->left > 0) {
        c.max_win_minor = (int64_t)cursor_u64(in);
        c.max_loss_minor = (int64_t)cursor_u64(in);
        in->failed |= c.max_win_minor < CEILING_NONE || c.max_loss_minor < CEILING_NONE;
    }
    return c;
}

#endif
