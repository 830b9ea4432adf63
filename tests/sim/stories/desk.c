/* Clerks who update one account at once. Each sends the revision that the log had when the request
 * was made, so a request that is delayed or overtaken is stale. The account has no money; the
 * correction is for the story's ordinary player. */
#include <sys/param.h>

#include "tests/sim/stories/story.h"

enum { EXCLUDE, KEEP_RECORDS, BLOCK, CLOSE, ERASE, REOPEN, CORRECT, CORRECT_OUTDATED, MESSAGES };
constexpr int ACCOUNT = MESSAGES; /* the slot of its creation */
constexpr int OUTDATED = 2;       /* no player has this revision: the one after 1 is a time */

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    static const enum player_status statuses[] = {
        [EXCLUDE] = PLAYER_SELF_EXCLUDED, [KEEP_RECORDS] = PLAYER_CLOSED, [BLOCK] = PLAYER_BLOCKED,
        [CLOSE] = PLAYER_CLOSED,          [ERASE] = PLAYER_CLOSED,        [REOPEN] = PLAYER_ACTIVE};
    const struct slice who = slice_of(SIM_PLATFORM);

    (void)payload;
    c->player = slice_of(s->ids[ACCOUNT]);
    if (!s->slots[ACCOUNT].decided) {
        c->type = COMMAND_PLAYER_CREATE;
        return;
    }
    c->reason = slice_of("ticket");
    if (message >= CORRECT) {
        story_write_money(s, CORRECT, c);
        c->type = COMMAND_CORRECTION;
        c->principal = who;
        c->if_revision = message == CORRECT_OUTDATED ? OUTDATED : 0;
        return;
    }
    c->type = COMMAND_PLAYER_UPDATE;
    c->by[c->n_by++] =
        (struct actor){who, slice_of(SIM_PLATFORM_KEY), who, who, .role = ROLE_PLATFORM};
    c->status = statuses[message];
    c->sets = SET_STATUS | (message == KEEP_RECORDS ? SET_KEEP_RECORDS : 0) |
              (message == ERASE ? SET_ERASE : 0);
    c->if_revision = message == EXCLUDE ? 0 : s->revision;
}

/* The story has ended while its account is closed. */
static enum verdict update(struct story *s, unsigned message, unsigned level)
{
    if (message == CLOSE && level >= FEATURE_LEVEL_10) {
        s->records_kept |= !s->ended;
        s->ended = true;
        return VERDICT_APPLIED;
    }
    if (message == REOPEN && s->excluded) {
        return VERDICT_FORBIDDEN_CHANGE;
    }
    if (message == CLOSE && s->records_kept) {
        return VERDICT_RECORDS_KEPT;
    }
    if ((message == ERASE && !s->ended) ||
        (message == KEEP_RECORDS && s->ended && !s->records_kept)) {
        return VERDICT_RECORDS_NOT_KEPT;
    }
    if (message == EXCLUDE) {
        s->excluded = true;
    } else if (message != BLOCK) {
        s->ended = message != REOPEN;
        s->records_kept = message == KEEP_RECORDS;
    }
    return VERDICT_APPLIED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    const uint64_t seen = t->command->if_revision;
    struct story *s = t->story;

    if (t->command->type == COMMAND_PLAYER_CREATE) {
        s->revision = MAX(s->revision, 1);
        return story_create(t, ACCOUNT);
    }
    if (message >= CORRECT) {
        return seen != 0 && !s->slots[CORRECT].decided ? VERDICT_PLAYER_CHANGED
                                                       : story_transfer(t, CORRECT, 1);
    }
    const enum verdict verdict =
        seen != 0 && seen != s->revision ? VERDICT_PLAYER_CHANGED : update(s, message, t->level);

    if (verdict == VERDICT_APPLIED) {
        s->revision = MAX(s->revision + 1, t->outcome->at_ms);
    }
    return verdict;
}

const struct story_kind story_desk = {MESSAGES, write_message, decide};
