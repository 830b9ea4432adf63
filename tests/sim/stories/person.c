/* Three accounts of one person, without money. The second is linked and unlinked, and the third is
 * created with a link. A break shows on the other accounts in that they refuse a shorter one, and
 * that the person cannot open the third account. */
#include <sys/param.h>

#include "tests/sim/stories/story.h"

/* An account has the slot of the message that creates it. */
enum { FIRST, SECOND, LINK, BREAK_FIRST, BREAK_SECOND, BREAK_THIRD, UNLINK, THIRD, MESSAGES };

static const unsigned accounts[] = {FIRST, SECOND, THIRD};

constexpr int ACCOUNTS = sizeof accounts / sizeof *accounts;

static unsigned account_of(unsigned message)
{
    if (message >= BREAK_FIRST && message <= BREAK_THIRD) {
        return accounts[message - BREAK_FIRST];
    }
    return message == LINK || message == UNLINK ? SECOND : message;
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    const struct slice who = slice_of(SIM_PLATFORM);

    (void)payload;
    c->player = slice_of(s->ids[account_of(message)]);
    c->same_person_as = slice_of(message == LINK || message == THIRD ? s->ids[FIRST] : NULL);
    if (account_of(message) == message) {
        c->type = COMMAND_PLAYER_CREATE;
        return;
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->reason = slice_of("asked");
    c->by[c->n_by++] =
        (struct actor){who, slice_of(SIM_PLATFORM_KEY), who, who, .role = ROLE_PLATFORM};
    if (message == LINK || message == UNLINK) {
        c->sets = SET_PERSON;
        return;
    }
    c->sets = SET_STATUS | SET_KEEPS_BLOCK | SET_LAPSES;
    c->status = PLAYER_SELF_EXCLUDED;
    c->until_ms = s->expires_at_ms + (uint64_t)s->slots[message].amount_minor;
}

static bool belongs(const struct story *s, unsigned account)
{
    return s->slots[account].decided && (account != SECOND || s->assigned);
}

static uint64_t running_break(const struct turn *t, unsigned account)
{
    uint64_t until_ms = t->story->slots[account].break_until_ms;

    return until_ms > t->outcome->at_ms ? until_ms : 0;
}

static uint64_t longest_break(const struct turn *t)
{
    uint64_t longest = 0;

    for (unsigned i = 0; i < ACCOUNTS; i++) {
        longest = MAX(longest, belongs(t->story, accounts[i]) ? running_break(t, accounts[i]) : 0);
    }
    return longest;
}

static enum verdict take_break(struct turn *t, unsigned account)
{
    struct story *s = t->story;

    const uint64_t running_ms = running_break(t, account);

    if (running_ms != 0 && (t->level < FEATURE_LEVEL_7 || t->command->until_ms <= running_ms)) {
        return VERDICT_FORBIDDEN_CHANGE;
    }
    if (t->command->until_ms <= t->outcome->at_ms) {
        return VERDICT_UNTIL_IN_PAST;
    }
    if (t->command->until_ms > t->outcome->at_ms + BREAK_MAX_MS) {
        return VERDICT_BREAK_TOO_LONG;
    }
    for (unsigned i = 0; i < ACCOUNTS; i++) {
        bool covered = accounts[i] == account || (belongs(s, account) && belongs(s, accounts[i]));

        if (covered && running_break(t, accounts[i]) < t->command->until_ms) {
            s->slots[accounts[i]].break_until_ms = t->command->until_ms;
        }
    }
    return VERDICT_APPLIED;
}

static enum verdict link_second(struct turn *t)
{
    struct story *s = t->story;
    const uint64_t own = running_break(t, SECOND), theirs = longest_break(t);

    for (unsigned i = 0; !s->assigned && i < ACCOUNTS; i++) {
        struct slot *slot = &s->slots[accounts[i]];

        if (slot->decided) {
            slot->break_until_ms = MAX(slot->break_until_ms, accounts[i] == SECOND ? theirs : own);
        }
    }
    s->assigned = true;
    return VERDICT_APPLIED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    const unsigned account = account_of(message);
    const bool is_new = !s->slots[account].decided;

    s->expires_at_ms = t->outcome->at_ms; /* later breaks count from here */
    if (is_new && account != message) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    if (t->command->same_person_as.len > 0 && !s->slots[FIRST].decided) {
        return VERDICT_UNKNOWN_ACCOUNT;
    }
    if (account == message) {
        return message == THIRD && is_new && longest_break(t) != 0 ? VERDICT_PERSON_RESTRICTED
                                                                   : story_create(t, account);
    }
    if (message == UNLINK) {
        s->assigned = false;
        return VERDICT_APPLIED;
    }
    return message == LINK ? link_second(t) : take_break(t, account);
}

const struct story_kind story_person = {MESSAGES, write_message, decide};
