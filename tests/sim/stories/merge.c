/* A round that the player has played on a stray copy. Its records are adopted in any order, while
 * the provider repeats them. */
#include "tests/model/shard/commands.h"
#include "tests/sim/stories/story.h"

/* The first three have the slot of their own number. */
enum { BET, WIN, REFUND, ADOPT_BOTH, RESEND_BET, ROLL_BACK, MESSAGES };

static struct record record_of(const struct story *s, unsigned slot)
{
    static const enum command_type types[] = {COMMAND_BET, COMMAND_WIN, COMMAND_ROLLBACK};
    struct command c = {types[slot], .principal = slice_of(SIM_DIALECT_PROVIDER)};
    struct record r;

    story_write_money(s, slot, &c);
    r = stray_record(&c, slot == REFUND ? 0 : c.amount.digits, 2);
    if (slot == REFUND) { /* it found no bet on the stray */
        r.original = slice_of(s->ids[BET]);
        r.verdict = VERDICT_TOMBSTONE;
    }
    return r;
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    if (message <= ADOPT_BOTH) {
        const struct record records[] = {record_of(s, message % ADOPT_BOTH), record_of(s, WIN)};

        write_adoption(c, payload, records, message == ADOPT_BOTH ? 2 : 1);
        return;
    }
    story_write_money(s, message == RESEND_BET ? BET : REFUND, c);
    c->type = message == RESEND_BET ? COMMAND_BET : COMMAND_ROLLBACK;
    c->principal = slice_of(SIM_DIALECT_PROVIDER);
    if (message == ROLL_BACK) {
        c->amount = (struct decimal){0};
        c->original = slice_of(s->ids[BET]);
    }
}

/* An adopted bet may overdraw. */
static void adopt(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot];

    if (!s->decided && !s->barred) {
        s->decided = true;
        t->position.net_minor += slot == BET ? -s->amount_minor : s->amount_minor;
    }
}

static void roll_back(struct turn *t)
{
    struct slot *bet = &t->story->slots[BET];

    if (!bet->barred && bet->decided && bet->verdict == VERDICT_APPLIED) {
        t->position.net_minor += bet->amount_minor;
    }
    bet->barred = true;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct slot *bet = &t->story->slots[BET];

    if (message == RESEND_BET) {
        if (bet->barred && !bet->decided) {
            bet->decided = true;
            bet->verdict = VERDICT_ROLLED_BACK;
        }
        return story_transfer(t, BET, -1);
    }
    if (message == REFUND || message == ROLL_BACK) {
        roll_back(t);
        return VERDICT_APPLIED;
    }
    if (message != WIN) {
        adopt(t, BET);
    }
    if (message != BET) {
        adopt(t, WIN);
    }
    return VERDICT_APPLIED;
}

const struct story_kind story_merge = {MESSAGES, write_message, decide};
