/* Reads the stakes of one play of a round, for staff's voids and releases (feature level 10).
 *
 * A play is a run of bets and the wins that follow them. The round's row sums up only its current
 * play, so this searches the round's records (related.h). Loop thread. */
#ifndef FLORIN_PLAY_STAKES_H
#define FLORIN_PLAY_STAKES_H

#include "statemachine/state/state.h"

constexpr int PLAY_RECORDS_MAX = 1000; /* bounds the time of one apply */

/* A bet of zero is no stake. */
struct play_stakes {
    unsigned n_standing;
    unsigned n_returned; /* by the provider */
    unsigned n_voided;   /* by staff */
    uint64_t voided[PLAY_RECORDS_MAX];
    bool has_unnamed_payment; /* a win or a settle stands that is not for one bet alone */
    /* Whether it is the round's last play. An earlier one may be several plays, because a close
     * leaves no record. */
    bool is_current;
};

/* Reads the play to which `member`, a bet or win with a round, belongs. Returns false if the round
 * is too long to tell; *play is then empty. */
bool play_stakes_read(const struct state *s, const struct record *member, struct play_stakes *play);

#endif
