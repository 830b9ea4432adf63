/* Reads one player's records forwards, although their chain leads only backwards.
 *
 * The index has about every 64th record of a player (INDEX_SAMPLE). So the next sample, or else the
 * player's last record, is a short walk away from the wanted one. Loop thread. */
#ifndef FLORIN_QUERIES_PLAYER_RECORDS_H
#define FLORIN_QUERIES_PLAYER_RECORDS_H

#include "statemachine/state/state.h"

struct player_records {
    const struct state *state;
    struct slice player; /* borrowed */
    bool is_usable;      /* false: the caller must read every record of the ledger */
    uint64_t last_seq;
    unsigned n_rows;   /* the work so far, in rows as LIST_STEP_ROWS counts them */
    struct bytes seqs; /* of the next records, the oldest last */
};

/* 0 or -1. Release it in either case. All zeros is a reader that is not usable. */
[[nodiscard]] int player_records_open(struct player_records *p, const struct state *s,
                                      struct slice player, struct fault *fault);
void player_records_release(struct player_records *p);

/* Sets *seq to a record after `after`, up to which the player has no other: the player's next one,
 * or the seq that the ledger gives next. `after` must never fall. 0 or -1. */
[[nodiscard]] int player_records_next(struct player_records *p, uint64_t after, uint64_t *seq,
                                      struct fault *fault);

#endif
