/* A payment with a refund and a dispute, which together may exceed it. */
#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/payment.h"
#include "tests/sim/stories/story.h"

/* The parts are what stays lost of the dispute. */
enum { PAYMENT, REFUND, DISPUTE, PART, OTHER_PART, STAFF_REFUND };

static const struct message {
    enum payment_event event;
    unsigned slot;
    /* If the player is known, the last two send a native deposit or reversal instead.
     * Otherwise they reverse the first refund by staff, once there is one. */
    enum { GATEWAY, BACK_END, PERSON } sender;
} messages[] = {
    {PAYMENT_RECEIVED, PAYMENT, GATEWAY},       {PAYMENT_RECEIVED, PAYMENT, BACK_END},
    {PAYMENT_RECEIVED, PAYMENT, PERSON},        {PAYMENT_DISPUTED, DISPUTE, GATEWAY},
    {PAYMENT_REFUNDED, REFUND, GATEWAY},        {PAYMENT_REINSTATED, REFUND, GATEWAY},
    {PAYMENT_REINSTATED, DISPUTE, GATEWAY},     {PAYMENT_STAFF_ASSIGN, PAYMENT, GATEWAY},
    {PAYMENT_STAFF_REFUND, PAYMENT, GATEWAY},   {PAYMENT_REFUND_FAILED, REFUND, GATEWAY},
    {PAYMENT_PARTLY_REINSTATED, PART, GATEWAY}, {PAYMENT_PARTLY_REINSTATED, OTHER_PART, GATEWAY},
    {PAYMENT_REINSTATED, DISPUTE, BACK_END},    {PAYMENT_REINSTATED, DISPUTE, PERSON},
};

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    struct message m = messages[number];
    bool by_staff = m.event == PAYMENT_STAFF_ASSIGN || m.event == PAYMENT_STAFF_REFUND;

    c->staff = m.sender == PERSON && !s->variant;
    c->key = slice_of(c->staff ? SIM_PLATFORM_KEY : "");
    if (m.sender != GATEWAY && (s->variant ? s->staff_refund_id[0] != '\0' : m.slot == DISPUTE)) {
        c->type = COMMAND_REVERSAL;
        c->principal = slice_of(SIM_PLATFORM);
        c->gateway = slice_of(SIM_DIALECT_GATEWAY);
        c->original = slice_of(s->variant ? s->staff_refund_id : s->ids[DISPUTE]);
        return;
    }
    story_write_money(s, m.slot, c);
    if (m.sender != GATEWAY && !s->variant) {
        c->type = COMMAND_DEPOSIT;
        c->principal = slice_of(SIM_PLATFORM);
        c->gateway = slice_of(SIM_DIALECT_GATEWAY);
        return;
    }
    c->type = COMMAND_PAYMENT;
    c->principal = slice_of(SIM_DIALECT_GATEWAY);
    c->id = slice_of(s->ids[m.slot >= PART ? DISPUTE : m.slot]);
    c->original = slice_of(m.slot == PAYMENT ? "" : s->ids[PAYMENT]);
    if (m.event != PAYMENT_STAFF_ASSIGN && (m.event != PAYMENT_RECEIVED || s->variant)) {
        c->player = slice_of("");
    }
    if (by_staff || m.event == PAYMENT_REINSTATED) {
        c->currency = slice_of("");
        c->amount = (struct decimal){0};
    }
    bytes_append_u8(payload, (uint8_t)m.event);
}

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static void credit(struct turn *t, bool house, int64_t minor)
{
    t->position.net_minor += house ? 0 : minor;
    t->position.unallocated_minor += house ? minor : 0;
    t->story->remaining_minor += house ? minor : 0;
}

/* A refund confirms what staff have refunded, and that part does not move again. */
static void take_back(struct turn *t, unsigned slot)
{
    struct story *p = t->story;
    struct slot *s = &p->slots[slot];
    int64_t confirmed_minor = slot == REFUND ? smaller(p->unconfirmed_minor, s->amount_minor) : 0;

    if (s->decided || (s->barred && t->level < FEATURE_LEVEL_3)) {
        return;
    }
    s->decided = true;
    if (s->barred) { /* it has failed, so what staff refunded is back */
        p->unconfirmed_minor -= confirmed_minor;
        credit(t, true, confirmed_minor);
        return;
    }
    s->from_house =
        p->variant && (!p->assigned || s->amount_minor - confirmed_minor <= p->remaining_minor);
    confirmed_minor = s->from_house || t->level >= FEATURE_LEVEL_3 ? confirmed_minor : 0;
    p->unconfirmed_minor -= confirmed_minor;
    credit(t, true, confirmed_minor);
    credit(t, s->from_house, -s->amount_minor);
}

static void give_back(struct turn *t, struct slot *s, int64_t total_minor)
{
    s->barred |= !s->decided;
    if (!s->barred && total_minor > s->returned_minor) {
        credit(t, s->from_house, total_minor - s->returned_minor);
        s->returned_minor = total_minor;
    }
}

/* From level 3, the gateway's first outcome overrules the platform's reversal. */
static void report_outcome(struct turn *t, struct slot *s, int64_t returned_minor)
{
    if (s->reversed && !s->has_outcome) {
        credit(t, false, returned_minor - s->returned_minor);
        s->returned_minor = returned_minor;
    }
    s->has_outcome |= t->level >= FEATURE_LEVEL_3;
    give_back(t, s, returned_minor);
}

static enum verdict reverse_on_v1(struct turn *t, struct slot *s)
{
    if (s->barred || s->reversed || s->ended) {
        return VERDICT_APPLIED;
    }
    if (!s->decided || s->has_outcome) {
        return s->decided ? VERDICT_INVALID_STATE : VERDICT_UNKNOWN_TRANSACTION;
    }
    give_back(t, s, s->amount_minor);
    s->reversed = t->level >= FEATURE_LEVEL_3;
    s->ended = !s->reversed;
    return VERDICT_APPLIED;
}

static enum verdict resolve(struct turn *t, bool assigns)
{
    struct story *p = t->story;
    int64_t minor = p->remaining_minor;

    if (!p->variant) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (minor <= 0) {
        bool repeated = assigns ? p->assigned : !p->assigned || p->unconfirmed_minor > 0;

        return repeated ? VERDICT_APPLIED : VERDICT_PAYMENT_RESOLVED;
    }
    credit(t, true, -minor);
    credit(t, false, assigns ? minor : 0);
    p->assigned |= assigns;
    p->unconfirmed_minor += assigns ? 0 : minor;
    if (!assigns && p->staff_refund_id[0] == '\0') {
        snprintf(p->staff_refund_id, sizeof p->staff_refund_id, "%s:refund:%" PRIu64,
                 p->ids[PAYMENT], t->head_seq + 1);
        p->slots[STAFF_REFUND].amount_minor = minor;
    }
    return VERDICT_APPLIED;
}

/* From level 8, what the gateway has not confirmed returns to the house, once. */
static enum verdict reverse_staff_refund(struct turn *t)
{
    struct story *p = t->story;
    struct slot *s = &p->slots[STAFF_REFUND];
    const int64_t minor = smaller(s->amount_minor, p->unconfirmed_minor);

    if (s->reversed) {
        return VERDICT_APPLIED;
    }
    if (minor == 0 || t->level < FEATURE_LEVEL_8) {
        return VERDICT_INVALID_STATE;
    }
    s->reversed = true;
    p->unconfirmed_minor -= minor;
    credit(t, true, minor);
    return VERDICT_APPLIED;
}

static enum verdict decide_event(struct turn *t, struct message m)
{
    struct slot *slots = t->story->slots, *s = &slots[m.slot];

    if (m.event != PAYMENT_RECEIVED && !slots[PAYMENT].decided) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    switch (m.event) {
    case PAYMENT_RECEIVED:
        credit(t, t->story->variant, s->decided ? 0 : s->amount_minor);
        s->decided = true;
        break;
    case PAYMENT_REFUNDED:
    case PAYMENT_DISPUTED:
        take_back(t, m.slot);
        break;
    case PAYMENT_REFUND_FAILED:
        take_back(t, m.slot);
        give_back(t, s, s->amount_minor);
        break;
    case PAYMENT_REINSTATED:
        if (m.sender != GATEWAY && !t->story->variant) {
            return reverse_on_v1(t, s);
        }
        report_outcome(t, s, s->amount_minor);
        s->ended = true;
        break;
    case PAYMENT_PARTLY_REINSTATED:
        if (!slots[DISPUTE].decided && !slots[DISPUTE].barred) {
            return VERDICT_UNKNOWN_TRANSACTION;
        }
        report_outcome(t, &slots[DISPUTE], slots[DISPUTE].amount_minor - s->amount_minor);
        break;
    default:
        return resolve(t, m.event == PAYMENT_STAFF_ASSIGN);
    }
    return VERDICT_APPLIED;
}

/* From level 3, money that returns to an assigned payment goes on to its player. */
static enum verdict decide(struct turn *t, unsigned number)
{
    const struct story *p = t->story;
    int64_t before_minor = p->remaining_minor;

    if (p->variant && t->command->type == COMMAND_REVERSAL) {
        return reverse_staff_refund(t);
    }
    enum verdict verdict = decide_event(t, messages[number]);

    if (t->level >= FEATURE_LEVEL_3 && p->assigned && p->remaining_minor > before_minor) {
        resolve(t, true);
    }
    return verdict;
}

const struct story_kind story_payment = {sizeof messages / sizeof *messages, write_message, decide};
