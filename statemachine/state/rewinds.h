/* The clock resets of feature level 4, which rewrite no row.
 *
 * A session, hold, balance or set of limits is stored with a stamp: the number of these resets that
 * preceded it. Its getter applies the later ones, so it reads as if each had rewritten it. Until
 * the first reset no row has a stamp. Loop thread. */
#ifndef FLORIN_REWINDS_H
#define FLORIN_REWINDS_H

#include "statemachine/state/state.h"

enum { REWIND_BYTES = 16, STAMP_BYTES = 4 }; /* u64 old time, u64 new time; u32 */

static inline uint32_t rewinds_count(const struct state *s)
{
    return (uint32_t)(s->rewinds.len / REWIND_BYTES);
}

/* Ends the row in s->value with its stamp. */
static inline void rewinds_stamp(struct state *s)
{
    if (s->rewinds.len > 0) {
        bytes_append_u32(&s->value, rewinds_count(s));
    }
}

static inline uint32_t rewinds_take_stamp(struct cursor *in)
{
    return in->left > 0 ? cursor_u32(in) : 0;
}

/* A deadline after one reset: it keeps the time that it had left, and a missed one stays missed. */
uint64_t rewind_deadline(uint64_t deadline_ms, uint64_t from_ms, uint64_t to_ms);

/* The same after every reset since the stamp. */
uint64_t rewinds_deadline(const struct state *s, uint32_t stamp, uint64_t deadline_ms);

/* The earliest time that a reset since the stamp has set. There must be one. */
uint64_t rewinds_earliest_ms(const struct state *s, uint32_t stamp);

#endif
