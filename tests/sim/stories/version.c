/* A bet that staff void, and whose win comes all the same. Several people then take a version of
 * the play at once, each another: the first decides, and only its repeats succeed. */
#include <inttypes.h>
#include <stdio.h>

#include "tests/sim/stories/story.h"

enum { BET, VOID, WIN, RESOLVE, STEPS };
enum { PROVIDER, CASINO, BOTH, VERSIONS };

static const enum command_type types[STEPS] = {COMMAND_BET, COMMAND_VOID, COMMAND_WIN,
                                               COMMAND_RESOLVE};
static const char *const versions[VERSIONS] = {"provider", "casino", "both"};

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    const unsigned step = story_step(s, message / VERSIONS, STEPS);

    c->type = types[step];
    c->player = slice_of(s->player_name);
    if (step == BET || step == WIN) {
        story_write_money(s, step, c);
        c->principal = slice_of(SIM_DIALECT_PROVIDER);
        c->round = slice_of(s->name);
        c->bet = slice_of(step == WIN && s->variant ? s->ids[BET] : "");
        return;
    }
    c->principal = slice_of(SIM_PLATFORM);
    c->reason = slice_of("review");
    if (step == VOID) {
        c->provider = slice_of(SIM_DIALECT_PROVIDER);
        c->original = slice_of(s->ids[BET]);
    } else {
        const struct slice win = slice_of(s->ids[WIN]);

        c->original = slice_of(s->row_seq);
        c->category = slice_of(versions[message % VERSIONS]);
        bytes_append(payload, win.base, win.len);
    }
}

static enum verdict take_version(struct turn *t, unsigned version)
{
    struct story *s = t->story;
    const int64_t stake = s->slots[BET].amount_minor, win = s->slots[WIN].amount_minor;
    const int64_t net_minor[VERSIONS] = {[PROVIDER] = -stake, [CASINO] = -win};
    const bool is_first = !s->slots[RESOLVE].decided;

    s->slots[RESOLVE].decided = true;
    if (s->slots[BET].verdict != VERDICT_APPLIED) { /* the win is held, but nothing is void */
        return VERDICT_OTHER_ROW;
    }
    if (is_first) {
        s->version = version;
        t->position.net_minor += net_minor[version];
        t->position.review_minor -= win;
    }
    return version == s->version ? VERDICT_APPLIED : VERDICT_ALREADY_RESOLVED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;
    const bool has_stake = s->slots[BET].verdict == VERDICT_APPLIED;

    switch (t->command->type) {
    case COMMAND_BET:
        return story_transfer(t, BET, -1);
    case COMMAND_VOID:
        if (has_stake && s->slots[RESOLVE].decided && s->version == PROVIDER) {
            return VERDICT_VOID_UNDONE;
        }
        t->position.net_minor +=
            has_stake && !s->slots[VOID].decided ? s->slots[BET].amount_minor : 0;
        s->slots[VOID].decided = true;
        return has_stake ? VERDICT_APPLIED : VERDICT_INVALID_STATE;
    case COMMAND_WIN:
        if (!s->slots[WIN].decided) {
            snprintf(s->row_seq, sizeof s->row_seq, "%" PRIu64, t->outcome->record.seq);
            t->position.review_minor += s->slots[WIN].amount_minor;
        }
        return story_transfer(t, WIN, 1);
    default:
        return take_version(t, message % VERSIONS);
    }
}

const struct story_kind story_version = {STEPS * VERSIONS, write_message, decide};
