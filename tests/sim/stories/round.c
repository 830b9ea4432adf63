/* A round of two bets, with their wins, rollbacks and voids. */
#include "tests/sim/stories/story.h"

enum {
    NONE,
    BET,
    WIN,
    SIDE_BET,
    SIDE_WIN,
    UNDO_BET,
    UNDO_WIN,
    UNDO_SIDE_BET,
    UNDO_SIDE_WIN,
    REDO_BET,
};

static const struct {
    enum command_type type;
    unsigned target;
} steps[STORY_SLOTS] = {
    [BET] = {COMMAND_BET, NONE},
    [WIN] = {COMMAND_WIN, BET},
    [SIDE_BET] = {COMMAND_BET, NONE},
    [SIDE_WIN] = {COMMAND_WIN, NONE},
    [UNDO_BET] = {COMMAND_ROLLBACK, BET},
    [UNDO_WIN] = {COMMAND_ROLLBACK, WIN},
    [UNDO_SIDE_BET] = {COMMAND_ROLLBACK, SIDE_BET},
    [UNDO_SIDE_WIN] = {COMMAND_ROLLBACK, SIDE_WIN},
    [REDO_BET] = {COMMAND_ROLLBACK, UNDO_BET},
};

static const struct message {
    enum command_type type;
    unsigned first, second;
} messages[] = {
    {COMMAND_PLAY, BET, NONE},
    {COMMAND_BET, BET, NONE},
    {COMMAND_PLAY, WIN, NONE},
    {COMMAND_PLAY, BET, WIN},
    {COMMAND_PLAY, SIDE_BET, SIDE_WIN},
    {COMMAND_WIN, WIN, NONE},
    {COMMAND_PLAY, SIDE_WIN, NONE},
    {COMMAND_PLAY, UNDO_BET, NONE},
    {COMMAND_ROLLBACK, UNDO_BET, NONE},
    {COMMAND_ROLLBACK, UNDO_WIN, NONE},
    {COMMAND_PLAY, UNDO_SIDE_WIN, UNDO_SIDE_BET},
    {COMMAND_PLAY, REDO_BET, NONE},
    {COMMAND_WIN_RELEASE, WIN, NONE},
    {COMMAND_WIN_RELEASE, SIDE_WIN, NONE},
    {COMMAND_VOID, BET, NONE},
    {COMMAND_VOID, WIN, NONE},
    {COMMAND_ROUND_VOID, NONE, NONE},
};

/* Only a dialect's bet enters a closed round, so a round that plays close has no native bet. */
static struct message message_of(const struct story *s, unsigned number)
{
    struct message m = messages[number];

    m.type = s->variant && m.type == COMMAND_BET ? COMMAND_PLAY : m.type;
    return m;
}

static struct slice target_of(const struct story *s, unsigned slot)
{
    return slice_of(steps[slot].target == NONE ? "" : s->ids[steps[slot].target]);
}

static void write_step(const struct story *s, unsigned slot, struct bytes *payload)
{
    if (slot != NONE) {
        story_write_step(
            s, slot, (struct play_step){steps[slot].type, .target = target_of(s, slot)}, payload);
    }
}

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    struct message m = message_of(s, number);

    c->type = m.type;
    c->principal = slice_of(SIM_DIALECT_PROVIDER);
    c->player = slice_of(s->player_name);
    if (m.type == COMMAND_PLAY) {
        c->currency = slice_of("EUR");
        c->round = slice_of(s->name);
        c->close_round = s->variant && steps[m.first].type != COMMAND_BET;
        bytes_append_u8(payload, PLAY_REVERSES_ROLLBACKS);
        write_step(s, m.first, payload);
        write_step(s, m.second, payload);
    } else if (m.type == COMMAND_BET || m.type == COMMAND_WIN) {
        story_write_money(s, m.first, c);
        c->round = slice_of(s->name);
        c->bet = target_of(s, m.first);
    } else if (m.type == COMMAND_ROLLBACK) {
        story_write_money(s, m.first, c);
        c->amount = (struct decimal){0};
        c->original = target_of(s, m.first);
    } else {
        c->provider = c->principal;
        c->principal = slice_of(SIM_PLATFORM);
        c->reason = slice_of("review");
        if (m.type == COMMAND_ROUND_VOID) {
            c->id = c->round = slice_of(s->name);
        } else {
            c->original = slice_of(s->ids[m.first]);
        }
    }
}

/* ---- The provider ---- */

static bool stands(const struct slot *s)
{
    return s->decided && s->verdict == VERDICT_APPLIED && !s->reversed;
}

static void end_review(struct turn *t, struct slot *win)
{
    t->position.review_minor -= win->held ? win->amount_minor : 0;
    win->held = false;
}

static void reverse(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot];

    s->reversed = true;
    t->position.net_minor += steps[slot].type == COMMAND_BET ? s->amount_minor : -s->amount_minor;
    end_review(t, s);
}

static enum verdict redo_bet(struct turn *t)
{
    struct slot *bet = &t->story->slots[BET];

    if (!t->story->slots[UNDO_BET].moved) {
        return VERDICT_APPLIED;
    }
    if (t->story->ended) {
        return t->level < FEATURE_LEVEL_3 ? VERDICT_NOT_REVERSIBLE : VERDICT_APPLIED;
    }
    bet->reversed = false;
    t->position.net_minor -= bet->amount_minor;
    return VERDICT_APPLIED;
}

static enum verdict roll_back(struct turn *t, unsigned slot)
{
    struct slot *original = &t->story->slots[steps[slot].target];

    if (!original->decided) {
        original->barred = true;
    } else if (slot == REDO_BET) {
        return redo_bet(t);
    } else if (stands(original)) {
        t->story->slots[slot].moved = true;
        reverse(t, steps[slot].target);
    }
    return VERDICT_APPLIED;
}

static enum verdict decide_new_step(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot];
    bool wins = steps[slot].type == COMMAND_WIN;

    if (s->barred) {
        return VERDICT_ROLLED_BACK;
    }
    if (steps[slot].type == COMMAND_ROLLBACK) {
        return roll_back(t, slot);
    }
    if (t->story->ended) {
        return VERDICT_ROUND_CLOSED;
    }
    s->held = wins && s->amount_minor > SIM_MAX_WIN_MINOR;
    t->position.review_minor += s->held ? s->amount_minor : 0;
    t->story->opened |= story_transfer(t, slot, wins ? 1 : -1) == VERDICT_APPLIED;
    return s->verdict;
}

static enum verdict decide_step(struct turn *t, unsigned slot, bool in_play)
{
    struct slot *s = &t->story->slots[slot];
    bool owed = in_play && steps[slot].type != COMMAND_BET && t->level >= FEATURE_LEVEL_3;
    enum verdict verdict;

    if (slot == NONE || s->decided) {
        return s->verdict;
    }
    if (in_play && slot == WIN && !t->story->slots[BET].decided) {
        return VERDICT_INVALID_BET;
    }
    verdict = decide_new_step(t, slot);
    if (verdict == VERDICT_APPLIED || verdict == VERDICT_ROLLED_BACK || !owed) {
        s->decided = true;
        s->verdict = verdict;
    }
    return verdict;
}

/* Of a rejected list, at most the rejection remains. */
static enum verdict decide_play(struct turn *t, struct message m)
{
    struct story story = *t->story;
    struct position position = t->position;
    enum verdict verdict = decide_step(t, m.first, true);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    verdict = decide_step(t, m.second, true);
    if (verdict != VERDICT_APPLIED) {
        story.slots[m.second] = t->story->slots[m.second];
        *t->story = story;
        t->position = position;
    }
    return verdict;
}

/* ---- Staff ---- */

static enum verdict void_one(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot];

    if (stands(s)) {
        s->voided = true;
        reverse(t, slot);
    }
    return s->voided ? VERDICT_APPLIED : VERDICT_INVALID_STATE;
}

static enum verdict void_round(struct turn *t)
{
    if (!t->story->opened) {
        return VERDICT_UNKNOWN_ROUND;
    }
    for (unsigned slot = BET; slot <= SIDE_WIN; slot++) {
        void_one(t, slot);
    }
    t->story->ended = true;
    return VERDICT_APPLIED;
}

static enum verdict release(struct turn *t, struct slot *win)
{
    win->released |= win->held;
    end_review(t, win);
    return win->released ? VERDICT_APPLIED : VERDICT_WIN_NOT_HELD;
}

static enum verdict decide(struct turn *t, unsigned number)
{
    struct message m = message_of(t->story, number);
    struct slot *s = &t->story->slots[m.first];

    switch (m.type) {
    case COMMAND_PLAY:
        return decide_play(t, m);
    case COMMAND_ROUND_VOID:
        return void_round(t);
    case COMMAND_VOID:
        return s->decided ? void_one(t, m.first) : VERDICT_UNKNOWN_TRANSACTION;
    case COMMAND_WIN_RELEASE:
        return s->decided ? release(t, s) : VERDICT_UNKNOWN_TRANSACTION;
    default:
        return decide_step(t, m.first, false);
    }
}

const struct story_kind story_round = {sizeof messages / sizeof *messages, write_message, decide};
