/* Level 11: which of a round's bets and wins belong to a play in which staff have voided one. */
#include <assert.h>

#include "tests/sim/stories/round.h"

bool round_is_over(const struct story *s)
{
    return s->has_legs && (is_current(s, BET) || is_current(s, SIDE_BET)) &&
           (leg_has_result(s) || s->closed);
}

/* The bet that the slot names, if that was applied; or else the slot. */
static unsigned first_of(const struct story *s, unsigned slot)
{
    return slot == WIN && s->slots[BET].place != 0 ? BET : slot;
}

void round_join(struct story *s, unsigned play, unsigned slot)
{
    s->plays[s->slots[slot].play].members &= ~(1U << slot);
    s->plays[play].members |= 1U << slot;
    s->slots[slot].play = play;
}

static unsigned new_play(struct story *s, bool has_result)
{
    assert(s->n_plays + 1 < STORY_PLAYS);
    s->plays[++s->n_plays].has_result = has_result;
    return s->n_plays;
}

bool round_awaits_version(const struct slot *win)
{
    return win->held && win->held_for_void;
}

/* Adds what was voided or held below level 11 to `play`, or else to the round's play or a new one.
 * `named` is the slot that tells of it, or NONE. */
static unsigned adopt(struct story *s, unsigned play, unsigned named)
{
    const unsigned first = first_of(s, named);
    const bool takes_leg = named == NONE || s->ended || is_current(s, first);
    unsigned found = named != NONE ? 1U << named | 1U << first : 0;
    bool has_void = s->ended || s->slots[named].reversed ||
                    s->slots[named].level >= FEATURE_LEVEL_10 || is_voided(&s->slots[first]);

    for (unsigned slot = BET; slot <= SIDE_WIN; slot++) {
        const struct slot *e = &s->slots[slot];
        const bool is_near =
            (takes_leg && (s->ended || is_current(s, slot))) || (slot == WIN && first == BET);

        if (is_near && e->play == 0 && e->level < FEATURE_LEVEL_11 &&
            (e->reversed ? e->by_staff : round_awaits_version(e))) {
            found |= 1U << slot;
            has_void |= e->reversed;
        }
    }
    play = play == 0 && takes_leg ? s->play : play;
    if (play == 0 && !has_void) {
        return 0;
    }
    play = play != 0 ? play : new_play(s, !takes_leg || (s->has_legs && leg_has_result(s)));
    for (unsigned slot = BET; slot <= SIDE_WIN; slot++) {
        if (found & 1U << slot) {
            round_join(s, play, slot);
        }
    }
    if (takes_leg && s->play == 0) {
        s->play = play;
        s->has_void = false;
    }
    return play;
}

unsigned round_play_of(struct story *s, unsigned slot)
{
    const struct slot *e = &s->slots[slot];

    return e->play == 0 && e->level < FEATURE_LEVEL_11 &&
                   (e->reversed ? e->by_staff : round_awaits_version(e))
               ? adopt(s, 0, slot)
               : e->play;
}

static unsigned play_of_round(struct story *s)
{
    bool may_have_void = s->has_void && is_current(s, BET);

    for (unsigned slot = BET; slot <= SIDE_BET; slot += SIDE_BET - BET) {
        may_have_void |= is_current(s, slot) && s->slots[slot].level < FEATURE_LEVEL_10;
    }
    return s->play == 0 && (s->ended || (s->has_legs && may_have_void)) ? adopt(s, 0, NONE)
                                                                        : s->play;
}

/* Whether the provider's next entry continues the play. */
static bool is_disputed(const struct story *s, unsigned play)
{
    bool found = false;

    for (unsigned slot = BET; slot <= SIDE_WIN; slot++) {
        const struct slot *e = &s->slots[slot];
        const bool may_be_rebooked = (slot == WIN || slot == SIDE_WIN) && e->reversed &&
                                     e->by_staff && e->voided_at > s->plays[play].decided_at;

        found |= (s->plays[play].members & 1U << slot) &&
                 (is_voided(e) || round_awaits_version(e) || may_be_rebooked);
    }
    return found;
}

unsigned round_find_play(struct story *s, unsigned slot)
{
    const unsigned of_bet = first_of(s, slot) != slot ? round_play_of(s, BET) : 0;

    if (is_disputed(s, of_bet)) {
        return of_bet;
    }
    /* A bet, and a win of a standing bet, do not look for voids from below level 10. */
    const bool looks =
        s->has_void || s->ended ||
        (first_of(s, slot) != slot ? s->slots[BET].play != 0 || s->slots[BET].reversed
                                   : (slot == WIN || slot == SIDE_WIN));
    const unsigned play = looks ? play_of_round(s) : s->play;

    return s->ended || is_disputed(s, play) ? play : 0;
}

bool round_is_result(const struct story *s, unsigned win)
{
    const struct slot *e = &s->slots[win];

    return e->place > s->slots[BET].place && (!e->reversed || e->by_staff);
}

void round_join_void(struct story *s, unsigned slot, bool is_whole, unsigned whole_play,
                     bool was_over)
{
    const unsigned first = first_of(s, slot);
    const bool is_finished = !is_whole && !s->ended && !is_current(s, first);
    unsigned play = s->slots[slot].play != 0 ? s->slots[slot].play : s->slots[first].play;

    play = play != 0 ? play : whole_play;
    play = play != 0 || is_finished ? play : play_of_round(s);
    play = play != 0 ? play : new_play(s, false);
    s->plays[play].has_result &=
        slot != BET || is_whole || round_is_result(s, WIN) || round_is_result(s, SIDE_WIN);
    s->plays[play].has_result |= was_over || is_finished;
    round_join(s, play, slot);
    if (s->slots[first].play == 0) {
        round_join(s, play, first);
    }
    if (whole_play == 0 &&
        (s->slots[first].level < FEATURE_LEVEL_11 || s->leg_level < FEATURE_LEVEL_11)) {
        adopt(s, play, slot);
    }
    s->play = s->play == 0 && !is_finished ? play : s->play;
}

void round_join_round_void(struct story *s)
{
    s->play = s->play != 0 ? s->play : new_play(s, false);
    for (unsigned slot = BET; slot <= SIDE_WIN; slot++) {
        if (s->slots[slot].reversed && s->slots[slot].by_staff) {
            round_join(s, s->play, slot);
        }
    }
}

void round_expect_rebooking(struct story *s, unsigned win)
{
    const unsigned play = round_play_of(s, win);

    if (play != 0 && (play_of_round(s) == 0 || (!s->ended && !is_disputed(s, s->play)))) {
        s->play = play;
    }
}

bool round_corrects_play(const struct story *s, unsigned slot)
{
    const unsigned members = s->plays[s->slots[slot].play].members;

    return slot == SIDE_WIN && s->slots[slot].play != 0 &&
           (((members & 1U << BET) && is_voided(&s->slots[BET])) ||
            ((members & 1U << SIDE_BET) && is_voided(&s->slots[SIDE_BET])));
}
