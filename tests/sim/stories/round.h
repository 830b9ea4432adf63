/* What the two files of the story of a round share. */
#ifndef FLORIN_SIM_ROUND_H
#define FLORIN_SIM_ROUND_H

#include "tests/sim/stories/story.h"

enum {
    NONE,
    BET,
    WIN,
    SIDE_BET,
    SIDE_WIN,
    UNDO_BET,
    UNDO_WIN,
    UNDO_SIDE_BET,
    UNDO_SIDE_WIN,
    REDO_BET,
};

static inline bool stands(const struct slot *s)
{
    return s->decided && s->verdict == VERDICT_APPLIED && !s->reversed;
}

static inline bool is_voided(const struct slot *bet)
{
    return bet->reversed && bet->by_staff && !bet->repeated;
}

/* Whether the slot is in the round's last leg. A round from below level 3 has only one. */
static inline bool is_current(const struct story *s, unsigned slot)
{
    return s->slots[slot].place != 0 && (!s->has_legs || s->slots[slot].place >= s->second_play);
}

static inline bool leg_has_result(const struct story *s)
{
    return (stands(&s->slots[WIN]) && (is_current(s, WIN) || is_current(s, BET))) ||
           (stands(&s->slots[SIDE_WIN]) && is_current(s, SIDE_WIN));
}

/* round_plays.c: a play is an index of story.plays, or 0 for none. */
bool round_is_over(const struct story *s);
void round_join(struct story *s, unsigned play, unsigned slot);
bool round_awaits_version(const struct slot *win);
unsigned round_play_of(struct story *s, unsigned slot);
/* For a new bet or win: the play that it continues, or 0. */
unsigned round_find_play(struct story *s, unsigned slot);
/* `whole_play` is that of the last void by the same round void, or 0. */
void round_join_void(struct story *s, unsigned slot, bool is_whole, unsigned whole_play,
                     bool was_over);
/* A voided round is one play. */
void round_join_round_void(struct story *s);
/* The win that replaces this one may name only the round. */
void round_expect_rebooking(struct story *s, unsigned win);
/* Whether the win followed the first bet, and the provider has not taken it back. */
bool round_is_result(const struct story *s, unsigned win);
/* Whether the slot is a win without a bet, whose play has a voided stake. */
bool round_corrects_play(const struct story *s, unsigned slot);

#endif
