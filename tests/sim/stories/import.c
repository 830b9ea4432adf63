/* A player who moves in with a deposit and a bet. Each transaction comes as a row of the old wallet
 * and from its counterpart, in any order: whichever is first decides whether money moves. The story
 * has a player of its own, because a bonus or a settle stops every import. */
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/import.h"
#include "tests/sim/stories/story.h"

enum { DEPOSIT, BET, DISPUTE, WIN, UNDO_BET, TRANSACTIONS, OPENING = TRANSACTIONS, USAGE, PLAYER };

static const struct {
    enum command_type type;
    int sign;          /* of what it gives the player */
    unsigned original; /* or itself */
} transactions[TRANSACTIONS] = {
    [DEPOSIT] = {COMMAND_DEPOSIT, 1, DEPOSIT},     [BET] = {COMMAND_BET, -1, BET},
    [DISPUTE] = {COMMAND_CHARGEBACK, -1, DEPOSIT}, [WIN] = {COMMAND_WIN, 1, BET},
    [UNDO_BET] = {COMMAND_ROLLBACK, 1, BET},
};

static const struct message {
    unsigned slot;
    bool is_row;
} messages[] = {
    {OPENING, false}, {DEPOSIT, true},  {BET, true},    {DISPUTE, true},
    {WIN, true},      {UNDO_BET, true}, {USAGE, false}, {DEPOSIT, false},
    {BET, false},     {DISPUTE, false}, {WIN, false},   {UNDO_BET, false},
};

static bool is_payment(unsigned slot)
{
    return slot == DEPOSIT || slot == DISPUTE;
}

static void write_transaction(const struct story *s, struct message m, struct command *c,
                              struct bytes *payload)
{
    const enum command_type type = transactions[m.slot].type;
    const unsigned original = transactions[m.slot].original;
    const struct slice target = slice_of(original == m.slot ? "" : s->ids[original]);

    story_write_money(s, m.slot, c);
    c->principal = slice_of(is_payment(m.slot) ? SIM_DIALECT_GATEWAY : SIM_DIALECT_PROVIDER);
    c->round = slice_of(is_payment(m.slot) ? "" : s->name);
    if (m.is_row) {
        c->type = COMMAND_IMPORT;
        c->key = slice_of(SIM_PLATFORM_KEY);
        c->gateway = is_payment(m.slot) ? c->principal : c->gateway;
        c->amount = m.slot == UNDO_BET ? (struct decimal){0} : c->amount;
        *(m.slot == WIN ? &c->bet : &c->original) = target;
        import_row_append(payload, (struct import_row){.type = type});
    } else if (is_payment(m.slot)) {
        c->type = COMMAND_PAYMENT;
        c->original = target;
        c->player = m.slot == DEPOSIT ? c->player : slice_of("");
        bytes_append_u8(payload, m.slot == DEPOSIT ? PAYMENT_RECEIVED : PAYMENT_DISPUTED);
    } else {
        c->type = COMMAND_PLAY;
        c->id = slice_of("");
        c->amount = (struct decimal){0};
        bytes_append_u8(payload, 0);
        story_write_step(s, m.slot, (struct play_step){type, .target = target}, payload);
    }
}

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    const struct message m = messages[number];

    if (!s->slots[PLAYER].decided) {
        c->type = COMMAND_PLAYER_CREATE;
        c->player = slice_of(s->player_name);
    } else if (m.slot == OPENING) {
        story_write_money(s, OPENING, c);
        c->type = COMMAND_OPENING_BALANCE;
        c->principal = slice_of(SIM_PLATFORM);
        c->negative = s->variant;
    } else if (m.slot == USAGE) {
        const struct slice who = slice_of(SIM_PLATFORM);

        *c = (struct command){COMMAND_IMPORT_USAGE,
                              .principal = who,
                              .key = slice_of(SIM_PLATFORM_KEY),
                              .player = slice_of(s->player_name),
                              .currency = slice_of("EUR"),
                              .until_ms = 1};
        c->by[c->n_by++] = (struct actor){who, c->key, who, who, .role = ROLE_PLATFORM};
        c->limits[c->n_limits++] = (struct limit_change){
            LIMIT_STAKE, PERIOD_MONTH, c->currency, .amount = {s->slots[USAGE].amount_minor, 2}};
    } else {
        write_transaction(s, m, c, payload);
    }
}

static enum verdict decide_row(const struct turn *t, unsigned slot)
{
    struct story *story = t->story;
    struct slot *s = &story->slots[slot], *original = &story->slots[transactions[slot].original];

    if (s->decided || s->barred) {
        return s->imported ? VERDICT_APPLIED : VERDICT_ALREADY_BOOKED;
    }
    if (original->decided && !original->imported &&
        (slot != WIN || original->verdict == VERDICT_APPLIED)) {
        return VERDICT_ALREADY_BOOKED;
    }
    /* Until a restored cluster opens, the bet of a rollback may still be resent. The rollback
     * stops waiting once it has a waiver, and the story does not track who has one. */
    bool waived = t->has_waiver && t->outcome->verdict == VERDICT_TOMBSTONE;

    if ((slot == DISPUTE || (slot == UNDO_BET && !t->is_open && !waived && !original->barred)) &&
        !original->decided) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    original->barred |= slot == UNDO_BET && !original->decided;
    s->decided = s->imported = true;
    return VERDICT_APPLIED;
}

static bool holds_win(const struct turn *t)
{
    const struct slot *slots = t->story->slots;

    return slots[WIN].amount_minor > SIM_MAX_WIN_MINOR ||
           (t->level >= FEATURE_LEVEL_10 &&
            (slots[BET].verdict != VERDICT_APPLIED || slots[UNDO_BET].decided));
}

static enum verdict decide_request(struct turn *t, unsigned slot)
{
    struct slot *s = &t->story->slots[slot],
                *original = &t->story->slots[transactions[slot].original];

    if (s->decided) {
        return s->verdict;
    }
    if (slot == BET && !s->barred) {
        return story_transfer(t, BET, -1);
    }
    if ((slot == DISPUTE || slot == WIN) && !original->decided) {
        return slot == WIN ? VERDICT_INVALID_BET : VERDICT_UNKNOWN_TRANSACTION;
    }
    s->decided = true;
    if (slot == BET) {
        s->verdict = VERDICT_ROLLED_BACK;
    } else if (slot != UNDO_BET) {
        t->position.net_minor += transactions[slot].sign * s->amount_minor;
        t->position.review_minor += slot == WIN && holds_win(t) ? s->amount_minor : 0;
    } else if (!original->decided) {
        original->barred = true;
    } else if (original->verdict == VERDICT_APPLIED) {
        t->position.net_minor += original->amount_minor;
    }
    return s->verdict;
}

static enum verdict decide(struct turn *t, unsigned number)
{
    const struct message m = messages[number];
    struct slot *s = &t->story->slots[m.slot];

    if (t->command->type == COMMAND_PLAYER_CREATE) {
        return story_create(t, PLAYER);
    }
    if (m.slot < TRANSACTIONS) {
        return m.is_row ? decide_row(t, m.slot) : decide_request(t, m.slot);
    }
    if (m.slot == OPENING && !s->decided) {
        t->position.net_minor += t->story->variant ? -s->amount_minor : s->amount_minor;
    }
    s->decided = true;
    return VERDICT_APPLIED;
}

const struct story_kind story_import = {sizeof messages / sizeof *messages, write_message, decide};
