/* Free rounds without a bonus: nodes race to attempt and to cancel them, and the provider pays. */
#include "statemachine/types/bonus/free_rounds.h"
#include "tests/sim/stories/story.h"

/* Each message has the slot of its own number. */
enum { GRANT, ATTEMPT, PAYOUT, REFUSED, ISSUED, CANCEL, MESSAGES };

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    static const struct free_rounds_step steps[MESSAGES] = {
        [ATTEMPT] = {.status = ROUNDS_UNCONFIRMED},
        [REFUSED] = {ROUNDS_PENDING, .attempts = 1},
        [ISSUED] = {ROUNDS_ISSUED, .is_proven = true},
        [CANCEL] = {.status = ROUNDS_CANCELLED},
    };
    const struct slice reference = slice_of(s->name), by = slice_of(SIM_PLATFORM);

    if (message == PAYOUT) {
        c->type = COMMAND_PLAY;
        c->principal = slice_of(SIM_DIALECT_PROVIDER);
        bytes_append_u8(payload, PLAY_PAYS_GRANT);
        story_write_step(s, PAYOUT,
                         (struct play_step){COMMAND_WIN, WIN_FREESPIN, .reference = reference},
                         payload);
    } else if (message == GRANT) {
        story_write_money(s, GRANT, c);
        c->type = COMMAND_FREE_ROUNDS;
        c->principal = by;
        c->provider = slice_of(SIM_DIALECT_PROVIDER);
        c->game = slice_of("slots");
        free_rounds_terms_append(payload,
                                 &(struct free_rounds_terms){10, FREE_ROUNDS_EXPIRES_S_MAX, true,
                                                             .reference = reference});
    } else {
        c->type = message == CANCEL ? COMMAND_FREE_ROUNDS_CANCEL : COMMAND_FREE_ROUNDS_STEP;
        c->id = slice_of(s->ids[GRANT]);
        c->player = slice_of(s->player_name);
        c->by[0] = (struct actor){by, by, by, by, .role = ROLE_PLATFORM};
        c->n_by = message == CANCEL;
        free_rounds_step_append(payload, &steps[message]);
    }
}

/* The grant's slot has the origin of the last step. One attempt or one cancel wins the race. */
static enum verdict step(struct story *s, unsigned message, uint64_t origin)
{
    struct slot *slots = s->slots;
    bool is_open = !slots[CANCEL].decided;

    if (slots[GRANT].origin == origin) {
        return VERDICT_APPLIED;
    }
    if (message != ISSUED) {
        is_open &= !slots[ISSUED].decided && slots[ATTEMPT].decided == (message == REFUSED);
    }
    if (!is_open) {
        return VERDICT_STALE;
    }
    slots[GRANT].origin = origin;
    slots[message].decided = true;
    s->ended |= message == CANCEL && !slots[PAYOUT].decided;
    return VERDICT_APPLIED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    const struct slot *payout = &s->slots[PAYOUT];

    s->opened |= message == GRANT;
    if (message == GRANT) {
        return VERDICT_APPLIED;
    }
    if (message == CANCEL && t->outcome->verdict == VERDICT_UNKNOWN_FREE_ROUNDS &&
        s->slots[CANCEL].barred) {
        return VERDICT_UNKNOWN_FREE_ROUNDS; /* a repeat of an audited command keeps its verdict */
    }
    if (!s->opened) {
        s->slots[message].barred = message == CANCEL;
        return message == PAYOUT ? VERDICT_UNKNOWN_GRANT : VERDICT_UNKNOWN_FREE_ROUNDS;
    }
    if (message != PAYOUT) {
        return step(s, message, t->command->origin);
    }
    if (s->ended) {
        return VERDICT_GRANT_CANCELLED;
    }
    if (!payout->decided && payout->amount_minor > SIM_MAX_WIN_MINOR) {
        t->position.review_minor += payout->amount_minor;
    }
    return story_transfer(t, PAYOUT, 1);
}

const struct story_kind story_free_rounds = {MESSAGES, write_message, decide};
