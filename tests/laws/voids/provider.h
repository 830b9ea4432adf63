/* An honest provider, `plain`, and its own books of what `ann` has played. It knows nothing of
 * staff, and none of Florin's rules. Each seed draws how it speaks: its route or dialect, what its
 * wins name, whether it reuses round ids, and whether it reports a loss. */
#ifndef FLORIN_LAWS_PROVIDER_H
#define FLORIN_LAWS_PROVIDER_H

#include "tests/laws/laws.h"

enum { PLAYS_MAX = 3, BOOKINGS_MAX = 96 };

/* A transaction in the provider's books. Booking number N has the id `tN`. */
struct booking {
    enum command_type type; /* bet, win or adjust */
    int64_t units;          /* what it gives the player; negative if it takes */
    unsigned play, request;
    unsigned bet;       /* the stake that it is or answers; BOOKINGS_MAX if none */
    unsigned line;      /* the trial's n_lines after its request */
    unsigned undone_by; /* the request that has rolled it back or evened it out, or 0 */
    bool stands;
};

struct real_play {
    struct text round; /* unused without has_rounds */
    bool is_over;
    unsigned closed_line; /* of a close that has reported its loss, or 0 */
};

struct dialect {
    const char *settlement, *flags;
    enum route route; /* NATIVE may use atomic transactions too */
    bool names_bets, reverses_wins, reverses_rollbacks, has_one_win, has_references;
};

struct provider {
    struct trial *trial;
    struct dialect dialect;
    bool has_rounds, reuses_rounds, adjusts, reports_losses, renames_rounds;
    unsigned n_plays, n_bookings, n_requests;
    struct real_play plays[PLAYS_MAX];
    struct booking bookings[BOOKINGS_MAX];
};

void provider_begin(struct provider *p, struct trial *t);
/* Plays on, pays, corrects or cancels something. It may do nothing. */
void provider_step(struct provider *p);
/* Gives every play its result. */
void provider_finish(struct provider *p);

#endif
