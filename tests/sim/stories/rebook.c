/* A win replaces a settle, a promo follows that may be the same money, and the win is rolled back.
 * Level 3 then books a held settle, which staff release or void; level 4 restores the first. Few
 * random orders would get that far, so no step is sent before the previous one has been applied. */
#include <stdio.h>

#include "tests/sim/stories/story.h"

enum { BET, SETTLE, WIN, PROMO, UNDO_WIN, RELEASE, VOID, MESSAGES }; /* also the slots */

static unsigned latest_due(const struct story *s, unsigned wanted)
{
    for (unsigned step = 0; step < wanted && step < RELEASE; step++) {
        const struct slot *slot = &s->slots[step];

        if (!slot->decided || slot->verdict != VERDICT_APPLIED || (step == SETTLE && slot->held)) {
            return step;
        }
    }
    return wanted;
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    static const enum command_type types[MESSAGES] = {
        COMMAND_BET,      COMMAND_SETTLE,      COMMAND_WIN, COMMAND_WIN,
        COMMAND_ROLLBACK, COMMAND_WIN_RELEASE, COMMAND_VOID};
    unsigned step = latest_due(s, message);

    (void)payload;
    c->type = types[step];
    c->principal = slice_of(SIM_SETTLE_PROVIDER);
    c->player = slice_of(s->player_name);
    if (step == SETTLE || step >= RELEASE) {
        c->provider = c->principal;
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("missing");
    }
    if (step >= RELEASE) {
        c->original = slice_of(s->held_settle_id);
        return;
    }
    story_write_money(s, step, c);
    if (step == UNDO_WIN) {
        c->amount = (struct decimal){0};
        c->original = slice_of(s->ids[WIN]);
    } else if (step == PROMO) {
        c->win_kind = WIN_PROMO;
    } else {
        c->round = slice_of(s->name);
        c->bet = slice_of(step == BET ? "" : s->ids[BET]);
    }
}

/* The win repeats the settle, and max_win holds nothing. */
void story_rebook_prepare(struct story *s)
{
    for (unsigned step = SETTLE; step <= PROMO; step++) {
        s->slots[step].amount_minor = 1 + s->slots[step].amount_minor % SIM_MAX_WIN_MINOR;
    }
    s->slots[WIN].amount_minor = s->slots[SETTLE].amount_minor;
    snprintf(s->held_settle_id, sizeof s->held_settle_id, "%s:held:settle", s->ids[WIN]);
}

static enum verdict review(struct turn *t, bool voids)
{
    struct slot *slots = t->story->slots;
    const int64_t amount = slots[SETTLE].amount_minor;

    if (!slots[UNDO_WIN].held) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (!slots[RELEASE].decided && !slots[VOID].decided) {
        t->position.review_minor -= amount;
        slots[RELEASE].decided = !voids;
    }
    if (voids) {
        t->position.net_minor -= slots[VOID].decided ? 0 : amount;
        slots[VOID].decided = true;
    }
    return voids || slots[RELEASE].decided ? VERDICT_APPLIED : VERDICT_WIN_NOT_HELD;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    unsigned step = BET;

    (void)message; /* an earlier step may have been sent in its place */
    if (t->command->original.len > 0 && t->command->type != COMMAND_ROLLBACK) {
        return review(t, t->command->type == COMMAND_VOID);
    }
    while (!slice_is(t->command->id, s->ids[step])) {
        step++;
    }
    struct slot *slot = &s->slots[step];

    if (!slot->decided && t->level < FEATURE_LEVEL_4 &&
        (step == UNDO_WIN || (step == SETTLE && s->corrected))) {
        slot->held = true;
        t->position.review_minor += s->slots[SETTLE].amount_minor;
    }
    return story_transfer(t, step, step == BET ? -1 : step == SETTLE || step == PROMO);
}

const struct story_kind story_rebook = {MESSAGES, write_message, decide};
