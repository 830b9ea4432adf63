/* A refund whose failure comes first. Staff then enter the refund in vain, and the gateway's late
 * event must take nothing. */
#include "statemachine/types/dialect/payment.h"
#include "tests/sim/stories/story.h"

enum { RECEIVE, FAIL, ENTER, REFUND, STEPS };

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    static const uint8_t events[STEPS] = {
        [RECEIVE] = PAYMENT_RECEIVED, [FAIL] = PAYMENT_REFUND_FAILED, [REFUND] = PAYMENT_REFUNDED};
    const unsigned step = story_step(s, message, STEPS);

    story_write_money(s, RECEIVE, c);
    if (step != RECEIVE) {
        c->original = c->id;
        c->id = slice_of(s->ids[REFUND]);
    }
    if (step == ENTER) {
        c->type = COMMAND_REFUND;
        c->principal = slice_of(SIM_PLATFORM);
        c->gateway = slice_of(SIM_DIALECT_GATEWAY);
        c->key = slice_of(SIM_PLATFORM_KEY);
        c->staff = true;
        return;
    }
    c->type = COMMAND_PAYMENT;
    c->principal = slice_of(SIM_DIALECT_GATEWAY);
    c->player = slice_of(step == RECEIVE ? s->player_name : "");
    bytes_append_u8(payload, events[step]);
}

static enum verdict decide(struct turn *t, unsigned message)
{
    const struct command *c = t->command;

    (void)message;
    if (c->type == COMMAND_REFUND) {
        t->story->slots[ENTER].decided = true;
        return VERDICT_ROLLED_BACK;
    }
    if (c->payload.base[0] == PAYMENT_RECEIVED) {
        return story_transfer(t, RECEIVE, 1);
    }
    t->story->slots[c->payload.base[0] == PAYMENT_REFUNDED ? REFUND : FAIL].decided = true;
    return VERDICT_APPLIED;
}

const struct story_kind story_refused = {STEPS, write_message, decide};
