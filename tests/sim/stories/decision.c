/* A bet that was higher on a stray copy of the player. Staff charge the difference while the
 * provider repeats the bet and rolls it back, and while the stray's record is lost and found. */
#include "tests/model/shard/commands.h"
#include "tests/sim/stories/story.h"

enum { BET, EXTRA, REFUND, SECOND_REFUND, ITEM }; /* slots */
enum {
    SEND_BET,
    ADOPT,
    DECIDE,
    ADOPT_AGAIN,
    DECIDE_AGAIN,
    COVER,
    ROLL_BACK,
    ROLL_BACK_AGAIN,
    MESSAGES
};

static int64_t stray_minor(const struct story *s)
{
    return s->slots[BET].amount_minor + s->slots[EXTRA].amount_minor;
}

static void append_item(const struct story *s, struct bytes *payload)
{
    struct command c = {COMMAND_BET, .principal = slice_of(SIM_DIALECT_PROVIDER)};
    struct bytes sealed = {0};

    story_write_money(s, BET, &c);
    struct record r = stray_record(&c, stray_minor(s), 2);

    r.postings[r.n_postings++] =
        (struct posting){r.debit, r.credit, .amount_minor = r.amount_minor};
    record_seal(&r, &sealed);
    merge_item_append(
        payload, &(struct merge_item){MERGE_RECORD,
                                      .record = {.sealed = slice_of_bytes(&sealed),
                                                 .offset = slice_of(MERGE_OFFSET_PREFIX "bet")}});
    bytes_release(&sealed);
}

static unsigned slot_of(unsigned message)
{
    return message == SEND_BET ? BET : message == ROLL_BACK ? REFUND : SECOND_REFUND;
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    struct slice player = slice_of(s->player_name), none = slice_of("");

    if (message == ADOPT || message == ADOPT_AGAIN) {
        write_merge(c, payload, player, MERGE_ADOPT, none);
        append_item(s, payload);
    } else if (message == DECIDE || message == DECIDE_AGAIN) {
        write_merge(c, payload, player, MERGE_DECIDE, none);
        merge_decision_append(payload,
                              (struct merge_decision){MERGE_AMOUNT, -s->slots[EXTRA].amount_minor});
        append_item(s, payload);
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("statement");
    } else if (message == COVER) {
        write_merge(c, payload, player, MERGE_COVER, none);
        bytes_append_u32(payload, 1); /* no pass has begun, so every record counts as lost */
    } else {
        story_write_money(s, slot_of(message), c);
        c->type = message == SEND_BET ? COMMAND_BET : COMMAND_ROLLBACK;
        c->principal = slice_of(SIM_DIALECT_PROVIDER);
        if (message != SEND_BET) {
            c->amount = (struct decimal){0};
            c->original = slice_of(s->ids[BET]);
        }
    }
}

/* Takes the bet's id with the stray's amount, so that the owner's request conflicts. */
static void take_id(struct slot *bet)
{
    bet->decided = true;
    bet->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
}

/* The item is `held` while it awaits a decision, and `decided` once it is done. */
static void adopt(struct turn *t)
{
    struct slot *bet = &t->story->slots[BET], *item = &t->story->slots[ITEM];

    if (!bet->decided && !bet->barred) {
        take_id(bet);
        item->decided = item->moved = true;
        t->position.net_minor -= stray_minor(t->story);
    }
    item->held = !item->decided;
}

static void charge(struct turn *t)
{
    struct slot *slots = t->story->slots;

    if (slots[ITEM].held) {
        slots[ITEM].held = false;
        slots[ITEM].decided = slots[EXTRA].moved = true;
        t->position.net_minor -= slots[EXTRA].amount_minor;
        if (!slots[BET].decided) {
            take_id(&slots[BET]);
        }
    }
}

static void roll_back(struct turn *t)
{
    struct slot *slots = t->story->slots, *bet = &slots[BET];

    if (!bet->barred && slots[ITEM].moved) {
        t->position.net_minor += stray_minor(t->story);
    } else if (!bet->barred && bet->decided && bet->verdict == VERDICT_APPLIED) {
        t->position.net_minor += bet->amount_minor;
    }
    t->position.net_minor += slots[EXTRA].moved ? slots[EXTRA].amount_minor : 0;
    slots[EXTRA].moved = false;
    bet->barred = true;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct slot *slot = &t->story->slots[slot_of(message)];

    if (message == SEND_BET) {
        if (slot->barred && !slot->decided) {
            slot->decided = true;
            slot->verdict = VERDICT_ROLLED_BACK;
        }
        return story_transfer(t, BET, -1);
    }
    if (message == ADOPT || message == ADOPT_AGAIN) {
        adopt(t);
    } else if (message == DECIDE || message == DECIDE_AGAIN) {
        charge(t);
    } else if (message != COVER && !slot->decided) {
        slot->decided = true;
        roll_back(t);
    }
    return VERDICT_APPLIED;
}

const struct story_kind story_decision = {MESSAGES, write_message, decide};
