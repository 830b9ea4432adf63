/* Clock resets from feature level 4 on. A reset (rewind.h) moves the deadlines in many rows, and
 * rewriting them all would stall apply. So the state only keeps a list of the resets, and a row is
 * adjusted when it is read.
 *
 * Each session, hold, balance and set of limits is stored with a *stamp*: the number of resets in
 * the list when the row was written. The row's getter applies the later resets, so the row reads as
 * if each reset had rewritten it. Until the first reset, no row has a stamp. Loop thread. */
#ifndef FLORIN_REWINDS_H
#define FLORIN_REWINDS_H

#include "statemachine/state/state.h"

/* A reset is the u64 old time and the u64 new time. A stamp is a u32. */
enum { REWIND_BYTES = 16, STAMP_BYTES = 4 };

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

/* A deadline after one reset. It keeps the time that it had left, and a deadline that had passed
 * stays passed. */
uint64_t rewind_deadline(uint64_t deadline_ms, uint64_t from_ms, uint64_t to_ms);

/* The same after every reset since the stamp. */
uint64_t rewinds_deadline(const struct state *s, uint32_t stamp, uint64_t deadline_ms);

/* The earliest time that any reset since the stamp has set. There must be such a reset. */
uint64_t rewinds_earliest_ms(const struct state *s, uint32_t stamp);

#endif
