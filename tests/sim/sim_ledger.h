/* The rules of the money once more, small and naive: every record that the cluster makes is decided
 * here a second time, from the records before it alone.
 *
 * What must hold: the chain (each record names the hash of the one before it), a clock that never
 * goes back, each verdict, each movement, each balance after it. So a bug in the rules shows at the
 * record that it spoils, on whichever node. It knows what the clients of the simulator do, and
 * nothing else. */
#ifndef FLORIN_SIM_LEDGER_H
#define FLORIN_SIM_LEDGER_H

#include "statemachine/types/record.h"
#include "tests/sim/sim.h"

struct ledger;

struct ledger *ledger_new(void);
void ledger_free(struct ledger *l);

/* The next record. `of_refused`: it is what remains of an atomic command, whose items before this
 * one were taken back: what was too little for it was so with them. */
void sim_ledger_record(struct world *w, const struct record *r, bool of_refused, unsigned level);

/* What a story's command may depend on or change (stories/stories.h). */
struct position {
    int64_t net_minor;         /* the player's balance less debt */
    int64_t withdrawing_minor; /* held for withdrawals */
    int64_t review_minor;      /* held wins */
    int64_t unallocated_minor; /* the house's account */
    int64_t bonus_minor;       /* bonus funds */
    bool migrated;             /* the player has an opening balance */
};

/* Held money does not repay debt. */
static inline bool position_has_debt(const struct position *p)
{
    return p->net_minor - p->withdrawing_minor - p->review_minor < 0;
}

static inline int64_t position_available(const struct position *p)
{
    int64_t minor = p->net_minor - p->withdrawing_minor - p->review_minor;

    return minor > 0 ? minor : 0;
}

/* For a story's command: take the position before it, post its records, and state the position that
 * they must have reached (0, or -1 with the fault). */
struct position ledger_position(struct ledger *l, uint32_t player, uint64_t at_ms);
void sim_ledger_post(struct world *w, uint32_t player, const struct record *r);
int ledger_reach(struct ledger *l, uint32_t player, const struct position *p, struct fault *fault);

/* Whether a bet or win at or before `seq` opened the player's round. */
bool ledger_has_round(const struct ledger *l, uint32_t player, uint32_t round, uint64_t seq);

#endif
