/* One play at the provider `plain`, which has no policy unless its dialect brings one. Each seed
 * draws how that provider speaks. Its bets, wins and rollbacks then arrive in any order, while
 * staff void, pay and release, and the player spends and is restricted. */
#ifndef FLORIN_LAWS_STORY_H
#define FLORIN_LAWS_STORY_H

#include "statemachine/state/state.h"
#include "tests/laws/laws.h"

enum { STORY_BETS = 2, STORY_WINS = 3 };

struct style {
    const char *settlement;
    const char *flags; /* of a play */
    enum route route;
    bool names_bets;  /* in its wins */
    bool has_one_win; /* for the whole round */
    bool reverses_wins;
};

struct story {
    struct trial *trial;
    struct style style;
    uint64_t first_seq;
    unsigned n_bets, n_wins, n_ids;
    struct text wins[STORY_WINS]; /* the lines of w0, w1, ...; the bets are b0 and b1 */
    bool keeps_voids[STORY_WINS]; /* staff have released that win with `without_stake` */
    bool is_voided;               /* staff have voided round r */
    bool is_strict;               /* the operator has chosen `checked` or `once` for /v1 */
    bool has_ceilings;            /* from level 11, it may have ceilings and stops */
};

/* Draws the story, and raises the level. */
void story_begin(struct story *x, struct trial *t, bool has_ceilings);
/* Sends one message. Returns the number of the win that it has sent, or -1. */
int story_step(struct story *x);
/* Staff release or void each held win, as they like. */
void story_resolve_holds(struct story *x);
/* The provider's rollback of `id`, as a request of its own. */
struct text story_rollback(struct story *x, const char *id);

/* The provider's transaction with the id that `pattern` gives for `number`. */
bool story_find(const struct story *x, const char *pattern, unsigned number,
                struct entry_ref *entry);
/* Whether bet `number` has been rolled back, and has never arrived. */
bool story_has_tombstone(const struct story *x, unsigned number);
/* How many entries since the story's beginning the exceptions report lists as a rejected win, or as
 * a win without its stake. */
unsigned story_count_listed(const struct story *x, bool rejected);

#endif
