/* A grant of free spins, and the other money that moves without a bet or a payment. */
#include "tests/sim/stories/story.h"

/* Each message has the slot of its own number. */
enum { GRANT, PAYOUT, CANCEL, CORRECT_UP, CORRECT_DOWN, ADJUST_DOWN, OPEN_BALANCE, MESSAGES };
constexpr int OPENING_MINOR = 1000;

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    struct slice grant = slice_of(s->ids[GRANT]);

    c->principal = slice_of(SIM_DIALECT_PROVIDER);
    if (message == PAYOUT) {
        c->type = COMMAND_PLAY;
        bytes_append_u8(payload, PLAY_PAYS_GRANT);
        story_write_step(
            s, PAYOUT, (struct play_step){COMMAND_WIN, WIN_FREESPIN, .reference = grant}, payload);
        return;
    }
    story_write_money(s, message, c);
    if (message == GRANT || message == CANCEL) {
        c->type = COMMAND_GRANT;
        c->id = grant;
        c->disabled = message == CANCEL;
        c->amount = (struct decimal){0};
    } else if (message == ADJUST_DOWN) {
        c->type = COMMAND_ATOMIC;
        c->items[c->n_items++] = (struct command_item){COMMAND_ADJUST, .id = c->id,
                                                       .amount = c->amount, .negative = true};
        c->id = slice_of("");
        c->amount = (struct decimal){0};
    } else if (message == OPEN_BALANCE) { /* a player has one, so all stories send the same */
        c->type = COMMAND_OPENING_BALANCE;
        c->principal = slice_of(SIM_PLATFORM);
        c->id = c->player;
        c->amount.digits = OPENING_MINOR;
    } else {
        c->type = COMMAND_CORRECTION;
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("review");
        c->negative = message == CORRECT_DOWN;
    }
}

static enum verdict decide_grant(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    const struct slot *payout = &s->slots[PAYOUT];

    if (!s->opened) {
        return VERDICT_UNKNOWN_GRANT;
    }
    if (message == CANCEL) {
        s->ended = !payout->decided;
        return s->ended ? VERDICT_APPLIED : VERDICT_ALREADY_SETTLED;
    }
    if (s->ended) {
        return VERDICT_GRANT_CANCELLED;
    }
    if (!payout->decided && payout->amount_minor > SIM_MAX_WIN_MINOR) {
        t->position.review_minor += payout->amount_minor;
    }
    return story_transfer(t, PAYOUT, 1);
}

static enum verdict decide(struct turn *t, unsigned message)
{
    switch (message) {
    case GRANT:
        t->story->opened = true;
        return VERDICT_APPLIED;
    case PAYOUT:
    case CANCEL:
        return decide_grant(t, message);
    case OPEN_BALANCE:
        t->position.net_minor += t->position.migrated ? 0 : OPENING_MINOR;
        t->position.migrated = true;
        return VERDICT_APPLIED;
    default:
        return story_transfer(t, message, message == CORRECT_UP ? 1 : -1);
    }
}

const struct story_kind story_grant = {MESSAGES, write_message, decide};
