/* A round whose win staff pay, before or after the provider's two partial wins arrive. A player has
 * one such story, because a settle may hold the wins of other rounds. */
#include "tests/sim/stories/story.h"

enum { BET, SETTLE, WIN, LAST_WIN, UNDO_WIN };

static const struct message {
    enum command_type type;
    unsigned slot;
} messages[] = {
    {COMMAND_BET, BET},       {COMMAND_SETTLE, SETTLE},       {COMMAND_WIN, WIN},
    {COMMAND_PLAY, LAST_WIN}, {COMMAND_ROLLBACK, UNDO_WIN},   {COMMAND_WIN_RELEASE, SETTLE},
    {COMMAND_VOID, SETTLE},   {COMMAND_SETTLE_FINAL, SETTLE}, {COMMAND_WIN_RELEASE, LAST_WIN},
};

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    struct message m = messages[number];

    c->type = m.type;
    c->principal = slice_of(s->reviewed ? SIM_REVIEW_PROVIDER : SIM_SETTLE_PROVIDER);
    c->player = slice_of(s->player_name);
    if (m.slot == SETTLE || m.type == COMMAND_WIN_RELEASE) {
        c->provider = c->principal;
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("missing");
    }
    if (m.type == COMMAND_VOID || m.type == COMMAND_WIN_RELEASE) {
        c->missing_win = m.slot == LAST_WIN;
        c->original = slice_of(c->missing_win ? s->ids[LAST_WIN] : s->settle_id);
    } else if (m.type == COMMAND_SETTLE_FINAL) {
        c->round = slice_of(s->name);
    } else if (m.type == COMMAND_ROLLBACK) {
        story_write_money(s, m.slot, c);
        c->amount = (struct decimal){0};
        c->original = slice_of(s->ids[WIN]);
    } else if (m.type == COMMAND_PLAY) {
        c->currency = slice_of("EUR");
        c->round = slice_of(s->name);
        bytes_append_u8(payload, 0);
        story_write_step(s, m.slot, (struct play_step){.type = COMMAND_WIN}, payload);
    } else {
        story_write_money(s, m.slot, c);
        c->round = slice_of(s->name);
        if (m.type == COMMAND_SETTLE || (m.type == COMMAND_WIN && s->variant)) {
            c->bet = slice_of(s->ids[BET]);
        }
    }
}

static int64_t standing_minor(const struct slot *s)
{
    return s->decided && s->verdict == VERDICT_APPLIED && !s->reversed ? s->amount_minor : 0;
}

/* A win that came before the settle makes it stale, so all that stand beside it came later. */
static int64_t won_minor(const struct story *s)
{
    return standing_minor(&s->slots[WIN]) + standing_minor(&s->slots[LAST_WIN]);
}

/* Whether a new win is held beside the settle, instead of replacing it. */
static bool holds_wins(const struct turn *t)
{
    const struct story *s = t->story;

    return standing_minor(&s->slots[SETTLE]) > 0 &&
           (s->ended ? t->level >= FEATURE_LEVEL_6
                     : s->reviewed || (s->corrected && t->level < FEATURE_LEVEL_4));
}

static int64_t unreplaced_minor(const struct story *s)
{
    int64_t left = standing_minor(&s->slots[SETTLE]);

    for (unsigned slot = WIN; slot <= LAST_WIN; slot++) {
        left -= s->slots[slot].replaces ? standing_minor(&s->slots[slot]) : 0;
    }
    return left > 0 ? left : 0;
}

/* Adds or removes all that the settle and the wins are worth now. */
static void count(struct turn *t, int sign)
{
    const struct story *s = t->story;

    t->position.net_minor += sign * (won_minor(s) + unreplaced_minor(s));
    t->position.review_minor += s->slots[SETTLE].held ? sign * unreplaced_minor(s) : 0;
    for (unsigned slot = WIN; slot <= LAST_WIN; slot++) {
        const struct slot *win = &s->slots[slot];

        if (win->held && !win->reversed) {
            t->position.review_minor += sign * (win->amount_minor - win->prepaid_minor);
        }
    }
}

/* The story never reverses its bet, but that bet may be rejected. */
static bool lacks_stake(const struct turn *t)
{
    const struct slot *bet = &t->story->slots[BET];

    return t->command->bet.len > 0 ? t->level >= FEATURE_LEVEL_10 && bet->verdict != VERDICT_APPLIED
                                   : story_lost_stake(t, bet);
}

static enum verdict pay(struct turn *t, unsigned slot)
{
    struct story *story = t->story;
    struct slot *s = &story->slots[slot];
    bool in_doubt = slot == SETTLE ? story->corrected && t->level < FEATURE_LEVEL_4 : holds_wins(t);
    bool replaces = slot != SETTLE && !in_doubt && !story->ended;
    int64_t left = story->slots[SETTLE].held || !replaces ? 0 : unreplaced_minor(story);

    if (s->decided) {
        return s->verdict;
    }
    if (slot == SETTLE && standing_minor(&story->slots[BET]) == 0) {
        return story->opened ? VERDICT_INVALID_BET : VERDICT_UNKNOWN_ROUND;
    }
    if (slot == SETTLE && won_minor(story) > 0 && t->level >= FEATURE_LEVEL_10) {
        return VERDICT_TOTAL_DIFFERS;
    }
    if (slot == SETTLE && (won_minor(story) > 0 || story->slots[BET].overtaken)) {
        return VERDICT_STALE;
    }
    s->decided = true;
    s->replaces = replaces;
    s->verdict = s->barred ? VERDICT_ROLLED_BACK : VERDICT_APPLIED;
    s->held = !s->barred && (in_doubt || lacks_stake(t) || s->amount_minor > SIM_MAX_WIN_MINOR);
    s->prepaid_minor = left < s->amount_minor ? left : s->amount_minor;
    story->opened |= !s->barred;
    return s->verdict;
}

/* The story is ended once its settle is final. */
static enum verdict make_final(struct story *s)
{
    s->ended |= unreplaced_minor(s) > 0 && unreplaced_minor(s) == standing_minor(&s->slots[SETTLE]);
    return s->ended ? VERDICT_APPLIED : s->opened ? VERDICT_INVALID_STATE : VERDICT_UNKNOWN_ROUND;
}

/* Staff say that the last win is the one that they have paid in advance. */
static enum verdict resolve(struct story *s)
{
    struct slot *settle = &s->slots[SETTLE], *win = &s->slots[LAST_WIN];

    if (!win->decided || win->released) {
        return win->released ? VERDICT_APPLIED : VERDICT_UNKNOWN_TRANSACTION;
    }
    if (!win->held || win->amount_minor == win->prepaid_minor) {
        return VERDICT_WIN_NOT_HELD;
    }
    if (standing_minor(settle) == 0) {
        return VERDICT_NO_SETTLE;
    }
    settle->reversed = win->released = true;
    win->held = false;
    return VERDICT_APPLIED;
}

static enum verdict act(struct turn *t, struct message m)
{
    struct story *s = t->story;
    struct slot *settle = &s->slots[SETTLE], *win = &s->slots[WIN];

    if (m.type == COMMAND_ROLLBACK) {
        win->barred |= !win->decided;
        win->reversed = true;
        return VERDICT_APPLIED;
    }
    if (m.type == COMMAND_SETTLE_FINAL) {
        return make_final(s);
    }
    if (t->command->missing_win) {
        return resolve(s);
    }
    if (m.type != COMMAND_VOID && m.type != COMMAND_WIN_RELEASE) {
        return pay(t, m.slot);
    }
    if (!settle->decided) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (m.type == COMMAND_VOID) {
        settle->reversed = true;
        return VERDICT_APPLIED;
    }
    settle->released |= settle->held && unreplaced_minor(s) > 0;
    settle->held &= !settle->released;
    return settle->released ? VERDICT_APPLIED : VERDICT_WIN_NOT_HELD;
}

static enum verdict decide(struct turn *t, unsigned number)
{
    if (messages[number].slot == BET) {
        struct slot *bet = &t->story->slots[BET];

        bet->overtaken |=
            !bet->decided && t->story->variant && standing_minor(&t->story->slots[WIN]) > 0;
        t->story->opened |= story_transfer(t, BET, -1) == VERDICT_APPLIED;
        return bet->verdict;
    }
    count(t, -1);
    enum verdict verdict = act(t, messages[number]);

    count(t, 1);
    return verdict;
}

const struct story_kind story_settle = {sizeof messages / sizeof *messages, write_message, decide};
