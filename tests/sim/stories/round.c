/* A round of two bets, with their wins, rollbacks and voids. */
#include "tests/sim/stories/round.h"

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

/* ---- Stakes ---- */

/* Whether the bet or win is in the play that has this place. */
static bool is_in_play(const struct story *s, const struct slot *member, unsigned place)
{
    return member->place != 0 && (member->place >= s->second_play) == (place >= s->second_play);
}

static unsigned standing_stakes(const struct story *s, unsigned place)
{
    const struct slot *bet = &s->slots[BET], *side = &s->slots[SIDE_BET];

    return (unsigned)(stands(bet) && is_in_play(s, bet, place)) +
           (unsigned)(stands(side) && is_in_play(s, side, place));
}

/* The second bet begins another play if the first play is over, unless its own win has come first.
 * A round from below level 3 knows only of results. */
static void place_bet(struct story *s, unsigned slot)
{
    const bool has_result = stands(&s->slots[WIN]) || stands(&s->slots[SIDE_WIN]);
    const bool is_second = s->slots[BET + SIDE_BET - slot].place != 0;
    const bool overtaken = (slot == BET && stands(&s->slots[WIN])) || (!is_second && has_result);

    if (is_second && (s->has_legs ? !overtaken && (has_result || s->closed) : has_result)) {
        s->second_play = s->n_placed + 1;
    }
    s->closed &= overtaken;
}

/* For a new win. `has_bet`: its request has one. */
static bool lacks_stake(const struct turn *t, unsigned slot, bool has_bet)
{
    const struct story *s = t->story;
    const struct slot *bet = &s->slots[BET], *side = &s->slots[SIDE_BET];

    if (t->level < FEATURE_LEVEL_10 || s->ended) {
        return t->level >= FEATURE_LEVEL_10;
    }
    if (slot == WIN) {
        return bet->decided ? !stands(bet) : bet->barred;
    }
    if (!s->has_legs) {
        return !has_bet && !stands(bet) && !stands(side) && s->lost_stake;
    }
    if (standing_stakes(s, s->n_placed + 1) > 0) {
        return t->level == FEATURE_LEVEL_10 && !has_bet && s->has_void && is_voided(bet) &&
               is_in_play(s, bet, s->n_placed + 1);
    }
    return !has_bet && (s->lost_stake || bet->place != 0 || side->place != 0);
}

/* Whether it is a void that has left a new win without its stake. The newest lost stake counts. */
static bool is_for_void(const struct story *s, unsigned win)
{
    const struct slot *bet = &s->slots[BET], *side = &s->slots[SIDE_BET];

    return s->ended ||
           (is_voided(bet) && (win == WIN || stands(side) || side->decided_at < bet->decided_at));
}

/* Whether the void of the first bet alone could leave a win without a stake. */
static bool has_won(const struct turn *t)
{
    const struct story *s = t->story;
    const struct slot *side_win = &s->slots[SIDE_WIN];
    const unsigned place = s->slots[BET].place;

    const bool is_of_next_play = round_is_result(s, WIN) &&
                                 s->slots[WIN].place < s->slots[SIDE_BET].place &&
                                 s->slots[SIDE_BET].place < side_win->place;
    const bool is_its_win = t->level < FEATURE_LEVEL_11 ? is_in_play(s, side_win, place)
                            : !s->has_legs              ? side_win->place > place
                            : is_current(s, BET) ? is_current(s, SIDE_WIN)
                                                 : side_win->place > place && !is_of_next_play;

    return stands(&s->slots[WIN]) || (stands(side_win) && is_its_win);
}

/* A round that its refunds had left empty opens again. */
static void take_stake(struct turn *t, unsigned slot)
{
    struct story *s = t->story;

    s->closed &= s->ended || !s->has_legs || !is_current(s, slot) || leg_has_result(s) ||
                 stands(&s->slots[BET]) || stands(&s->slots[SIDE_BET]);
    s->slots[slot].reversed = false;
    t->position.net_minor -= s->slots[slot].amount_minor;
}

/* What the release of a win does first at level 10. */
static void retake(struct turn *t, unsigned win)
{
    struct story *s = t->story;
    const unsigned place = s->slots[win].place;
    const struct slot *other = &s->slots[WIN + SIDE_WIN - win];

    if ((other->reversed && other->by_staff) ||
        (win == SIDE_WIN && standing_stakes(s, place) > 0 && !s->slots[win].lacked_stake)) {
        return;
    }
    for (unsigned slot = BET; slot <= SIDE_BET; slot += SIDE_BET - BET) {
        struct slot *bet = &s->slots[slot];

        if (is_voided(bet) && (win == WIN ? slot == BET : is_in_play(s, bet, place))) {
            take_stake(t, slot);
        }
    }
}

/* What the release of a win does first from level 11. */
static enum verdict undo_voids(struct turn *t, unsigned win)
{
    struct story *s = t->story;
    const unsigned play = round_awaits_version(&s->slots[win]) ? round_play_of(s, win) : 0;
    const unsigned members = s->plays[play].members, other = WIN + SIDE_WIN - win;

    if ((members & 1U << other) && is_voided(&s->slots[other])) {
        return VERDICT_WHICH_VERSION;
    }
    for (unsigned slot = BET; slot <= SIDE_BET; slot += SIDE_BET - BET) {
        if ((members & 1U << slot) && is_voided(&s->slots[slot])) {
            take_stake(t, slot);
        }
    }
    if (play != 0) {
        s->plays[play].decided_at = ++s->clock;
        s->ended &= s->play != play;
    }
    return VERDICT_APPLIED;
}

/* ---- The provider ---- */

static void end_review(struct turn *t, struct slot *win)
{
    t->position.review_minor -= win->held ? win->amount_minor : 0;
    win->held = false;
}

static void reverse(struct turn *t, unsigned slot, bool by_staff)
{
    struct slot *s = &t->story->slots[slot];

    s->reversed = true;
    s->by_staff = by_staff;
    t->story->lost_stake |= steps[slot].type == COMMAND_BET && t->level >= FEATURE_LEVEL_10;
    t->story->has_void |= slot == BET && by_staff && t->level == FEATURE_LEVEL_10;
    s->voided_at = ++t->story->clock;
    t->position.net_minor += steps[slot].type == COMMAND_BET ? s->amount_minor : -s->amount_minor;
    end_review(t, s);
}

static enum verdict redo_bet(struct turn *t)
{
    struct slot *bet = &t->story->slots[BET];

    bet->repeated = false;
    if (!t->story->slots[UNDO_BET].moved) {
        return VERDICT_APPLIED;
    }
    if (t->story->ended) {
        return t->level < FEATURE_LEVEL_3 ? VERDICT_NOT_REVERSIBLE : VERDICT_APPLIED;
    }
    take_stake(t, BET);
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
        if (round_corrects_play(t->story, steps[slot].target)) {
            round_expect_rebooking(t->story, steps[slot].target);
        }
        t->story->slots[slot].moved = true;
        reverse(t, steps[slot].target, false);
    } else if (steps[steps[slot].target].type == COMMAND_BET) {
        original->repeated = t->level >= FEATURE_LEVEL_3;
    } else {
        original->repeated = true;
        if (t->level >= FEATURE_LEVEL_11) {
            round_expect_rebooking(t->story, steps[slot].target);
        }
    }
    return VERDICT_APPLIED;
}

static enum verdict decide_new_step(struct turn *t, unsigned slot, bool has_bet)
{
    struct slot *s = &t->story->slots[slot];
    bool wins = steps[slot].type == COMMAND_WIN;

    if (s->barred) {
        return VERDICT_ROLLED_BACK;
    }
    if (steps[slot].type == COMMAND_ROLLBACK) {
        return roll_back(t, slot);
    }
    if (t->story->ended && (!wins || t->level < FEATURE_LEVEL_10)) {
        return VERDICT_ROUND_CLOSED;
    }
    if (t->story->closed && t->command->type == COMMAND_BET) { /* its void has been undone */
        return VERDICT_ROUND_CLOSED;
    }
    const unsigned play = t->level >= FEATURE_LEVEL_11 ? round_find_play(t->story, slot) : 0;

    s->lacked_stake =
        wins && lacks_stake(t, slot, has_bet) && (!t->story->ended || t->story->lost_stake);
    s->held =
        wins && (s->amount_minor > SIM_MAX_WIN_MINOR || lacks_stake(t, slot, has_bet) || play != 0);
    s->held_for_void = t->level < FEATURE_LEVEL_10 || play != 0 ||
                       (lacks_stake(t, slot, has_bet) && is_for_void(t->story, slot));
    s->level = t->level;
    s->decided_at = ++t->story->clock;
    t->position.review_minor += s->held ? s->amount_minor : 0;
    if (story_transfer(t, slot, wins ? 1 : -1) != VERDICT_APPLIED) {
        return s->verdict;
    }
    t->story->has_legs |= !t->story->opened && t->level >= FEATURE_LEVEL_3;
    t->story->opened = true;
    if (!wins) {
        place_bet(t->story, slot);
    }
    if (!wins && t->story->plays[t->story->play].has_result) { /* it begins another play */
        t->story->play = 0;
    } else if (play != 0) {
        round_join(t->story, play, slot);
        t->story->plays[play].has_result |= wins;
    }
    s->place = ++t->story->n_placed;
    if (s->place == 1 || (t->story->has_legs && s->place == t->story->second_play)) {
        t->story->leg_level = t->level;
    }
    return VERDICT_APPLIED;
}

static enum verdict decide_step(struct turn *t, struct message m, unsigned slot)
{
    const bool in_play = m.type == COMMAND_PLAY;
    struct slot *s = &t->story->slots[slot];
    bool owed = in_play && steps[slot].type != COMMAND_BET && t->level >= FEATURE_LEVEL_3;
    enum verdict verdict;

    if (slot == NONE || s->decided) {
        return s->verdict;
    }
    if (in_play && slot == WIN && !t->story->slots[BET].decided) {
        return VERDICT_INVALID_BET;
    }
    verdict = decide_new_step(t, slot, steps[m.first].type == COMMAND_BET);
    t->story->lost_stake |= steps[slot].type == COMMAND_BET && verdict != VERDICT_APPLIED &&
                            t->level >= FEATURE_LEVEL_10;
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
    enum verdict verdict = decide_step(t, m, m.first);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    verdict = decide_step(t, m, m.second);
    if (verdict != VERDICT_APPLIED) {
        story.slots[m.second] = t->story->slots[m.second];
        *t->story = story;
        t->position = position;
    } else if (!story.slots[m.first].decided ||
               (m.second != NONE && !story.slots[m.second].decided)) {
        t->story->closed |= t->command->close_round && t->story->opened;
    }
    return verdict;
}

/* ---- Staff ---- */

static enum verdict void_one(struct turn *t, unsigned slot, unsigned whole_play)
{
    struct slot *s = &t->story->slots[slot];

    if (stands(s)) {
        const bool was_over = round_is_over(t->story) && !t->story->ended;

        s->voided = true;
        reverse(t, slot, true);
        if (t->level >= FEATURE_LEVEL_11) {
            round_join_void(t->story, slot, t->command->type == COMMAND_ROUND_VOID, whole_play,
                            was_over);
        }
    }
    return s->voided ? VERDICT_APPLIED : VERDICT_INVALID_STATE;
}

static enum verdict void_round(struct turn *t)
{
    if (!t->story->opened) {
        return VERDICT_UNKNOWN_ROUND;
    }
    if (t->story->was_voided) {
        return VERDICT_APPLIED;
    }
    static const unsigned order[] = {BET, SIDE_BET, WIN, SIDE_WIN};
    unsigned play = 0;

    for (const unsigned *slot = order; slot < order + 4; slot++) {
        if (stands(&t->story->slots[*slot])) {
            void_one(t, *slot, play);
            play = t->story->slots[*slot].play;
        }
    }
    t->story->ended = t->story->was_voided = t->story->closed = true;
    if (t->level >= FEATURE_LEVEL_11) {
        round_join_round_void(t->story);
    }
    return VERDICT_APPLIED;
}

static enum verdict release(struct turn *t, unsigned slot)
{
    struct slot *win = &t->story->slots[slot];

    if (win->held && t->level >= FEATURE_LEVEL_11) {
        const struct story before = *t->story;

        if (undo_voids(t, slot) != VERDICT_APPLIED) {
            *t->story = before;
            return VERDICT_WHICH_VERSION;
        }
    } else if (win->held && t->level >= FEATURE_LEVEL_10) {
        retake(t, slot);
    }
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
        if (t->level >= FEATURE_LEVEL_11 && stands(s) && s->voided) {
            return VERDICT_VOID_UNDONE;
        }
        if (t->level >= FEATURE_LEVEL_10 && m.first == BET && stands(s) && has_won(t)) {
            return VERDICT_BET_HAS_RESULT;
        }
        return s->decided ? void_one(t, m.first, 0) : VERDICT_UNKNOWN_TRANSACTION;
    case COMMAND_WIN_RELEASE:
        return s->decided ? release(t, m.first) : VERDICT_UNKNOWN_TRANSACTION;
    default:
        return decide_step(t, m, m.first);
    }
}

const struct story_kind story_round = {sizeof messages / sizeof *messages, write_message, decide};

/* ---- The same story, steered to a retake and to a second void after it ---- */

constexpr int RETAKE_MESSAGES = 3;

static unsigned number_of(enum command_type type, unsigned slot)
{
    unsigned number = 0;

    while (messages[number].type != type || messages[number].first != slot) {
        number++;
    }
    return number;
}

static void write_retake(const struct story *s, unsigned message, struct command *c,
                         struct bytes *payload)
{
    const struct slot *bet = &s->slots[BET], *win = &s->slots[WIN];
    unsigned number = number_of(COMMAND_VOID, message == 0 ? WIN : BET);

    if (!bet->decided) {
        number = number_of(COMMAND_PLAY, BET);
    } else if (!win->decided) {
        number = stands(bet) ? number_of(COMMAND_VOID, BET) : number_of(COMMAND_WIN, WIN);
    } else if (win->held) {
        number = number_of(COMMAND_WIN_RELEASE, WIN);
    } else if (message == 2 && !stands(win)) { /* from level 11, a mere repeat voids nothing */
        number = number_of(COMMAND_ROUND_VOID, NONE);
    }
    write_message(s, number, c, payload);
}

static enum verdict decide_retake(struct turn *t, unsigned message)
{
    const struct command *c = t->command;
    const bool of_bet = c->type == COMMAND_PLAY || slice_is(c->original, t->story->ids[BET]);

    (void)message;
    if (c->type == COMMAND_ROUND_VOID) {
        return void_round(t);
    }
    return decide(t, number_of(c->type, of_bet ? BET : WIN));
}

const struct story_kind story_retake = {RETAKE_MESSAGES, write_retake, decide_retake};
