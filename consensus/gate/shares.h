/* Each principal's share of the work under way, counted in commands. A query counts as one. The
 * shares keep one busy principal from locking the others out of an overloaded node.
 *
 * The gate consults the shares only when it is full, so a principal that is alone may use the whole
 * gate. A full gate still admits a principal that is below its share, and refuses the other
 * principals until they are down to their shares. Principals whose hashes fall into the same slot
 * count as one.
 *
 * Any thread; no lock. A zeroed struct is empty. */
#ifndef FLORIN_SHARES_H
#define FLORIN_SHARES_H

#include <stdatomic.h>
#include <stdint.h>

enum {
    SHARE_SLOTS = 1024,
    /* Enough for 300 bets a second that take 200 ms each, however many principals there are. */
    SHARE_MIN_COMMANDS = 64,
};

struct shares {
    atomic_uint commands[SHARE_SLOTS];
    atomic_int active; /* slots with commands */
};

static inline void shares_add(struct shares *s, uint32_t principal, unsigned commands)
{
    if (atomic_fetch_add(&s->commands[principal % SHARE_SLOTS], commands) == 0) {
        atomic_fetch_add(&s->active, 1);
    }
}

static inline void shares_remove(struct shares *s, uint32_t principal, unsigned commands)
{
    if (atomic_fetch_sub(&s->commands[principal % SHARE_SLOTS], commands) == commands) {
        atomic_fetch_sub(&s->active, 1);
    }
}

/* Whether the principal has fewer commands under way than an equal part of `limit`, or than
 * SHARE_MIN_COMMANDS. */
static inline bool shares_admit(const struct shares *s, uint32_t principal, uint64_t limit)
{
    uint64_t own = atomic_load(&s->commands[principal % SHARE_SLOTS]);
    int active = atomic_load(&s->active);

    return own < SHARE_MIN_COMMANDS || (active > 0 && own < limit / (unsigned)active);
}

#endif
