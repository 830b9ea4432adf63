/* A deposit that both its gateway and the platform report, although that gateway lacks shared_ids.
 * From level 10 it is credited once, and a report with another amount is a conflict. */
#include "tests/sim/stories/story.h"

enum { DEPOSIT };
enum { BY_GATEWAY, BY_PLATFORM, MISSTATED, MESSAGES };

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    (void)payload;
    story_write_money(s, DEPOSIT, c);
    c->type = COMMAND_DEPOSIT;
    c->gateway = slice_of("bank");
    c->principal = message == BY_GATEWAY ? c->gateway : slice_of(SIM_PLATFORM);
    c->amount.digits += message == MISSTATED && s->slots[DEPOSIT].decided;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    (void)message;
    return t->command->amount.digits == t->story->slots[DEPOSIT].amount_minor
               ? story_transfer(t, DEPOSIT, 1)
               : VERDICT_IDEMPOTENCY_CONFLICT;
}

const struct story_kind story_paired = {MESSAGES, write_message, decide};
