/* A partly captured payment, the release of the rest, and a real refund of the same amount. */
#include "statemachine/types/dialect/payment.h"
#include "tests/model/shard/commands.h"
#include "tests/sim/stories/story.h"

enum { PAYMENT, RELEASE, REFUND };

static const struct message {
    unsigned slot;
    const char *request; /* NULL: no hint, as at level 2 */
} messages[] = {
    {PAYMENT, "capture"}, {RELEASE, "capture"}, {PAYMENT, NULL}, {RELEASE, NULL}, {REFUND, "other"},
};

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    struct message m = messages[number];
    struct decimal rest = {s->slots[RELEASE].amount_minor, 2};
    struct capture_hint hint = {.request = slice_of(m.request)};

    story_write_money(s, m.slot, c);
    c->type = COMMAND_PAYMENT;
    c->principal = slice_of(SIM_DIALECT_GATEWAY);
    c->player = m.slot == PAYMENT && !s->variant ? c->player : slice_of("");
    if (m.slot == PAYMENT) {
        hint.uncaptured = rest;
        /* Even a repeated report needs a claim if its hint books the release. */
        c->claim_epoch = m.request != NULL ? FIRST_EPOCH : 0;
    } else {
        c->original = slice_of(s->ids[PAYMENT]);
        c->amount = rest;
    }
    bytes_append_u8(payload, m.slot == PAYMENT ? PAYMENT_RECEIVED : PAYMENT_REFUNDED);
    if (m.request != NULL) {
        capture_hint_append(payload, &hint);
    }
}

static int64_t worth(const struct slot *slots)
{
    bool recognized = slots[PAYMENT].hinted && slots[RELEASE].hinted;
    int refunds = slots[REFUND].decided + (slots[RELEASE].decided && !recognized);

    return slots[PAYMENT].decided * slots[PAYMENT].amount_minor -
           refunds * slots[RELEASE].amount_minor;
}

static enum verdict decide(struct turn *t, unsigned number)
{
    struct message m = messages[number];
    struct story *p = t->story;
    struct slot *s = &p->slots[m.slot];
    int64_t *account = p->variant ? &t->position.unallocated_minor : &t->position.net_minor;

    if (m.slot != PAYMENT && !p->slots[PAYMENT].decided) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    *account -= worth(p->slots);
    s->decided = true;
    s->hinted |= m.request != NULL && !s->ignores_hints;
    s->ignores_hints |= m.slot == PAYMENT && (p->variant || t->level < FEATURE_LEVEL_3);
    *account += worth(p->slots);
    return VERDICT_APPLIED;
}

const struct story_kind story_capture = {sizeof messages / sizeof *messages, write_message, decide};
