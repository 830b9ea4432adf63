/* A payment that staff book with a wrong amount, before or after the gateway reports it. */
#include "statemachine/types/dialect/payment.h"
#include "tests/sim/stories/story.h"

enum { MISTYPE, RECEIVE, ASSIGN, MESSAGES };
constexpr int EXCESS_MINOR = 7;

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    story_write_money(s, 0, c);
    if (message == MISTYPE) {
        c->type = COMMAND_DEPOSIT;
        c->principal = slice_of(SIM_PLATFORM);
        c->gateway = slice_of(SIM_DIALECT_GATEWAY);
        c->key = slice_of(SIM_PLATFORM_KEY);
        c->staff = true;
        c->amount.digits += EXCESS_MINOR;
        return;
    }
    c->type = COMMAND_PAYMENT;
    c->principal = slice_of(SIM_DIALECT_GATEWAY);
    if (message == ASSIGN) {
        c->currency = slice_of("");
        c->amount = (struct decimal){0};
    }
    bytes_append_u8(payload, message == ASSIGN ? PAYMENT_STAFF_ASSIGN : PAYMENT_RECEIVED);
}

/* The story is opened by the deposit of staff, and ended by its replacement. */
static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    int64_t minor = s->slots[0].amount_minor;

    if (message == ASSIGN) {
        t->position.net_minor += s->remaining_minor;
        t->position.unallocated_minor -= s->remaining_minor;
        s->remaining_minor = 0;
        return s->ended ? VERDICT_APPLIED : VERDICT_UNKNOWN_TRANSACTION;
    }
    if (!s->slots[0].decided) {
        s->slots[0].decided = true;
        s->opened = message == MISTYPE;
        t->position.net_minor += minor + (s->opened ? EXCESS_MINOR : 0);
    } else if (message == RECEIVE && s->opened && !s->ended) {
        if (t->sharded && t->command->claim_epoch == 0) {
            return VERDICT_UNCLAIMED;
        }
        s->ended = true;
        s->remaining_minor = minor;
        t->position.net_minor -= minor + EXCESS_MINOR;
        t->position.unallocated_minor += minor;
    }
    return message == MISTYPE && !s->opened ? VERDICT_IDEMPOTENCY_CONFLICT : VERDICT_APPLIED;
}

const struct story_kind story_mistake = {MESSAGES, write_message, decide};
