/* A win that staff void, and that its provider replaces by a jackpot. The jackpot is held until
 * staff release it. */
#include "tests/sim/stories/story.h"

enum { WIN, VOID, JACKPOT, RELEASE, STEPS };

static const enum command_type types[STEPS] = {COMMAND_WIN, COMMAND_VOID, COMMAND_PLAY,
                                               COMMAND_WIN_RELEASE};

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    const unsigned step = story_step(s, message, STEPS);

    c->type = types[step];
    c->principal = slice_of(SIM_DIALECT_PROVIDER);
    c->player = slice_of(s->player_name);
    if (step == WIN) {
        story_write_money(s, WIN, c);
    } else if (step == JACKPOT) {
        c->currency = slice_of("EUR");
        bytes_append_u8(payload, 0);
        story_write_step(s, VOID,
                         (struct play_step){COMMAND_ROLLBACK, .target = slice_of(s->ids[WIN])},
                         payload);
        story_write_step(s, JACKPOT, (struct play_step){COMMAND_WIN, .kind = WIN_JACKPOT}, payload);
    } else {
        c->provider = c->principal;
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("review");
        c->original = slice_of(s->ids[step == VOID ? WIN : JACKPOT]);
    }
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct slot *slots = t->story->slots;
    const int64_t win = slots[WIN].amount_minor, jackpot = slots[JACKPOT].amount_minor;
    const int64_t held = win > SIM_MAX_WIN_MINOR ? win : 0;
    const int64_t net_minor[STEPS] = {win, -win, jackpot, 0};
    const int64_t review_minor[STEPS] = {held, -held, jackpot, -jackpot};

    (void)message;
    for (unsigned step = 0; step < STEPS; step++) {
        if (types[step] == t->command->type && !slots[step].decided) {
            slots[step].decided = true;
            t->position.net_minor += net_minor[step];
            t->position.review_minor += review_minor[step];
        }
    }
    return VERDICT_APPLIED;
}

const struct story_kind story_voided = {STEPS, write_message, decide};
