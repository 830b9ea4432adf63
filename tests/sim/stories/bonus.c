/* A bonus and two rounds of one bet and one win each. The story has a player of its own, because a
 * bonus changes how every bet and withdrawal of its player is decided. If it is linked, the grant
 * names the deposit, which may be charged back, and the first win is one of its free spins.
 * From level 5, free rounds may bring the bonus, and staff may settle that win. */
#include <sys/param.h>

#include "statemachine/types/bonus/free_rounds.h"
#include "tests/model/shard/commands.h"
#include "tests/sim/stories/story.h"

/* A win follows its bet. The first slot has the player's creation, and the second the bonus. */
enum { PLAYER, BONUS, BET, WIN, PLAYED_BET, PLAYED_WIN, DEPOSIT, UNDO_BET, UNDO_WIN, CHARGEBACK };
constexpr int CAP_MINOR = 500;

static const struct message {
    enum command_type type;
    unsigned slot;
} messages[] = {
    {COMMAND_BET, BET},
    {COMMAND_PLAY, PLAYED_BET},
    {COMMAND_DEPOSIT, DEPOSIT},
    {COMMAND_WIN, WIN},
    {COMMAND_PLAY, PLAYED_WIN},
    {COMMAND_ROLLBACK, UNDO_BET},
    {COMMAND_ROLLBACK, UNDO_WIN},
    {COMMAND_BONUS_GRANT, BONUS},
    {COMMAND_BONUS_END, BONUS},
    {COMMAND_BONUS_EXPIRE, BONUS},
    {COMMAND_CHARGEBACK, CHARGEBACK},
};

/* Bets often need the bonus and complete its wagering. No win exceeds max_win. */
static int64_t amount_of(const struct story *s, unsigned slot)
{
    slot = slot == CHARGEBACK ? DEPOSIT : slot;
    int64_t minor = s->slots[slot].amount_minor;

    return slot == BONUS ? 400 + minor / 5 : slot == DEPOSIT ? 1 + minor / 8 : 1 + minor / 3;
}

static struct bonus_terms terms_of(const struct story *s)
{
    int64_t random = s->slots[BONUS].amount_minor;

    return (struct bonus_terms){.expires_s = random % 5 < 3 ? 1 : 2 * FREE_ROUNDS_MARGIN_S,
                                .wagering = random % 7 == 0 && !s->linked ? 0 : 1,
                                .bonus_first = s->variant,
                                .counts_all = random % 2 == 0,
                                .max_conversion = {CAP_MINOR, 2},
                                .spins_provider = slice_of(s->linked ? SIM_DIALECT_PROVIDER : ""),
                                .spins_reference = slice_of(s->linked ? s->name : ""),
                                .deposit_gateway = slice_of(s->linked ? "bank" : ""),
                                .deposit_id = slice_of(s->linked ? s->ids[DEPOSIT] : ""),
                                .reviews_late_spins = s->linked && s->is_recent};
}

static unsigned original_of(unsigned slot)
{
    return slot == UNDO_BET ? BET : PLAYED_WIN;
}

static unsigned bet_of(unsigned slot)
{
    return slot <= WIN ? BET : PLAYED_BET;
}

static void write_play(const struct story *s, unsigned slot, struct bytes *payload)
{
    char amount[AMOUNT_TEXT_MAX];

    money_format(amount_of(s, slot), 2, amount);
    bytes_append_u8(payload, 0);
    play_step_append(payload,
                     &(struct play_step){slot == PLAYED_BET ? COMMAND_BET : COMMAND_WIN,
                                         .id = slice_of(s->ids[slot]), .amount = slice_of(amount)});
}

/* Turns the grant into that of free rounds. */
static void write_welcome_offer(const struct story *s, struct command *c, struct bytes *payload)
{
    free_rounds_terms_append(
        payload, &(struct free_rounds_terms){10, FREE_ROUNDS_MARGIN_S, .has_bonus = true,
                                             .reference = slice_of(s->name), .bonus = terms_of(s),
                                             .bonus_amount = c->amount});
    c->type = COMMAND_FREE_ROUNDS;
    c->provider = slice_of(SIM_DIALECT_PROVIDER);
    c->game = slice_of("slots");
    c->amount = (struct decimal){10, 2};
    c->claim_epoch = FIRST_EPOCH;
}

static void write_message(const struct story *s, unsigned number, struct command *c,
                          struct bytes *payload)
{
    struct message m = messages[number];
    const struct bonus_terms terms = terms_of(s);

    /* Little is learned before the player and the bonus exist. */
    if (!s->slots[PLAYER].decided) {
        m = (struct message){COMMAND_PLAYER_CREATE, PLAYER};
    } else if (s->linked && !s->slots[DEPOSIT].decided) {
        m = (struct message){COMMAND_DEPOSIT, DEPOSIT};
    } else if (!s->slots[BONUS].decided && number % 4 != 3) {
        m = (struct message){COMMAND_BONUS_GRANT, BONUS};
    } else if (m.type == COMMAND_CHARGEBACK
                   ? !s->linked
                   : m.type == COMMAND_BONUS_END && s->slots[PLAYER].amount_minor % 3 != 0) {
        m.type = COMMAND_BONUS_EXPIRE; /* most bonuses run their course */
    }
    c->type = m.type;
    c->player = slice_of(m.type == COMMAND_BONUS_EXPIRE ? "" : s->player_name);
    if (m.type == COMMAND_PLAYER_CREATE || m.type == COMMAND_BONUS_EXPIRE) {
        return;
    }
    c->principal = slice_of(m.slot == BONUS ? SIM_PLATFORM : SIM_DIALECT_PROVIDER);
    c->round = slice_of(m.slot >= BET && m.slot <= PLAYED_WIN ? s->ids[bet_of(m.slot)] : "");
    if (m.type == COMMAND_BONUS_END) {
        c->original = slice_of(s->ids[BONUS]);
        c->reason = slice_of("request");
        return;
    }
    if (m.type == COMMAND_PLAY) {
        c->currency = slice_of("EUR");
        write_play(s, m.slot, payload);
        return;
    }
    story_write_money(s, m.slot, c);
    c->amount.digits = amount_of(s, m.slot);
    if (m.type == COMMAND_ROLLBACK) {
        c->amount = (struct decimal){0};
        c->original = slice_of(s->ids[original_of(m.slot)]);
    } else if (m.type == COMMAND_DEPOSIT || m.type == COMMAND_CHARGEBACK) {
        c->principal = c->gateway = slice_of("bank");
        c->original = slice_of(m.type == COMMAND_CHARGEBACK ? s->ids[DEPOSIT] : "");
    } else if (m.type == COMMAND_WIN && terms.reviews_late_spins &&
               s->slots[WIN].amount_minor % 2 == 0) {
        c->type = COMMAND_SETTLE;
        c->provider = c->principal;
        c->principal = slice_of(SIM_PLATFORM);
        c->bet = slice_of(s->variant ? s->ids[BET] : "");
        c->reason = slice_of("missing");
    } else if (m.type == COMMAND_WIN || (m.type == COMMAND_BET && s->is_recent)) {
        c->spins = terms.spins_reference;
    } else if (m.type == COMMAND_BONUS_GRANT && terms.reviews_late_spins && terms.expires_s > 1) {
        write_welcome_offer(s, c, payload);
    } else if (m.type == COMMAND_BONUS_GRANT) {
        bonus_terms_append(payload, &terms);
    }
}

static bool stands(const struct slot *s)
{
    return s->decided && s->verdict == VERDICT_APPLIED && !s->reversed;
}

static int64_t sign_of(const struct story *s, unsigned slot)
{
    return !stands(&s->slots[slot]) ? 0 : slot == bet_of(slot) ? -1 : 1;
}

static int64_t value_of(const struct story *s)
{
    int64_t value = amount_of(s, BONUS);

    for (unsigned slot = BET; slot <= PLAYED_WIN; slot++) {
        value += sign_of(s, slot) * s->slots[slot].bonus_minor;
    }
    return value;
}

/* States all of the player's money, from what stands. */
static void add_up(const struct story *s, struct position *p)
{
    const int64_t value = value_of(s);

    p->net_minor =
        stands(&s->slots[DEPOSIT]) && !stands(&s->slots[CHARGEBACK]) ? amount_of(s, DEPOSIT) : 0;
    p->review_minor = 0;
    for (unsigned slot = BET; slot <= PLAYED_WIN; slot++) {
        const int64_t sign = sign_of(s, slot);

        p->net_minor += sign * (amount_of(s, slot) - s->slots[slot].bonus_minor);
        p->review_minor += s->slots[slot].held ? sign * amount_of(s, slot) : 0;
    }
    p->bonus_minor = s->bonus == BONUS_ACTIVE ? MAX(value, 0) : 0;
    p->net_minor += s->bonus == BONUS_CONVERTED ? MIN(MAX(value, 0), CAP_MINOR) : 0;
}

static enum verdict bet(struct turn *t, unsigned slot)
{
    struct story *s = t->story;
    struct slot *own = &s->slots[slot], *other = &s->slots[BET + PLAYED_BET - slot];
    const struct position *p = &t->position;
    const struct bonus_terms terms = terms_of(s);
    int64_t amount = amount_of(s, slot), lacking = MAX(amount - position_available(p), 0);
    int64_t funds = t->bonus_is_due ? 0 : p->bonus_minor;
    bool qualifies = s->bonus == BONUS_ACTIVE && !t->bonus_is_due && !position_has_debt(p);

    if (lacking > (qualifies ? funds : 0) && !t->has_waiver) {
        return lacking > funds ? VERDICT_INSUFFICIENT_FUNDS : VERDICT_BONUS_RESTRICTED;
    }
    if (qualifies) {
        own->bonus_minor = MIN(terms.bonus_first ? amount : lacking, funds);
        own->wagered_minor = terms.counts_all ? amount : own->bonus_minor;
        if (own->wagered_minor + (stands(other) ? other->wagered_minor : 0) >=
            amount_of(s, BONUS) + (s->linked ? s->slots[WIN].bonus_minor : 0)) {
            s->bonus = BONUS_CONVERTED;
        }
    }
    return VERDICT_APPLIED;
}

/* Whether a new win must wait for this bet, which tells how much of it is cash. */
static bool is_early(const struct turn *t, const struct slot *stake)
{
    return t->level >= FEATURE_LEVEL_11 && t->story->bonus == BONUS_ACTIVE && !t->bonus_is_due &&
           !(stake->decided && stake->verdict == VERDICT_APPLIED);
}

/* The release follows the answer to the bet. */
static void release_early_win(struct turn *t, unsigned slot)
{
    struct story *s = t->story;
    struct slot *stake = &s->slots[slot], *win = &s->slots[slot + 1];

    if (stake->overtaken && stands(stake) && stands(win) && win->held) {
        t->answered = t->position;
        t->has_sequel = true;
        win->held = false;
        win->bonus_minor = amount_of(s, slot + 1) * stake->bonus_minor / amount_of(s, slot);
        add_up(s, &t->position);
    }
}

static enum verdict decide_once(struct turn *t, struct message m)
{
    struct story *s = t->story;
    struct slot *own = &s->slots[m.slot], *stake = &s->slots[bet_of(m.slot)];

    if (own->barred) {
        return VERDICT_ROLLED_BACK;
    }
    if (m.slot == BONUS) {
        if (t->position.net_minor < 0) {
            return VERDICT_PLAYER_IN_DEBT;
        }
        if (stands(&s->slots[CHARGEBACK])) {
            return VERDICT_INVALID_DEPOSIT;
        }
        s->bonus = terms_of(s).wagering == 0 ? BONUS_CONVERTED : BONUS_ACTIVE;
        s->expires_at_ms = t->outcome->at_ms + UINT64_C(1000) * terms_of(s).expires_s;
    } else if (m.type == COMMAND_ROLLBACK) {
        s->slots[original_of(m.slot)].barred |= !s->slots[original_of(m.slot)].decided;
        s->slots[original_of(m.slot)].reversed = true;
    } else if (m.slot == bet_of(m.slot)) {
        return bet(t, m.slot);
    } else if (m.slot == CHARGEBACK) {
        s->ended = s->bonus == BONUS_ACTIVE && !t->bonus_is_due; /* with its deposit */
        s->bonus = s->ended ? BONUS_FORFEITED : s->bonus;
    } else if (m.slot != DEPOSIT && t->command->type != COMMAND_SETTLE &&
               story_lost_stake(t, stake)) {
        own->held = true;
    } else if (m.slot == WIN && s->linked && s->bonus != 0) {
        own->held = s->bonus == BONUS_CONVERTED && terms_of(s).reviews_late_spins &&
                    (t->level < FEATURE_LEVEL_11 || value_of(s) < CAP_MINOR);
        own->bonus_minor = own->held ? 0 : amount_of(s, WIN);
    } else if (m.slot != DEPOSIT && is_early(t, stake)) {
        own->held = stake->overtaken = true;
    } else if (m.slot != DEPOSIT) {
        own->bonus_minor = amount_of(s, m.slot) * stake->bonus_minor / amount_of(s, m.slot - 1);
    }
    return VERDICT_APPLIED;
}

static enum verdict forfeit(struct story *s)
{
    s->bonus = s->bonus == BONUS_ACTIVE ? BONUS_FORFEITED : s->bonus;
    return s->bonus == 0                 ? VERDICT_UNKNOWN_BONUS
           : s->bonus == BONUS_FORFEITED ? VERDICT_APPLIED
                                         : VERDICT_INVALID_STATE;
}

static enum verdict decide(struct turn *t, unsigned number)
{
    enum command_type type = t->command->type;
    struct message m = {type, type == COMMAND_BONUS_GRANT || type == COMMAND_FREE_ROUNDS ? BONUS
                              : type == COMMAND_DEPOSIT ? DEPOSIT
                                                        : messages[number].slot};
    struct slot *slots = t->story->slots;
    enum verdict verdict = VERDICT_APPLIED;

    if (type == COMMAND_PLAYER_CREATE) {
        return story_create(t, PLAYER);
    }
    if (type == COMMAND_SETTLE && !slots[WIN].decided && !stands(&slots[BET])) {
        if (!slots[BET].decided || slots[BET].verdict != VERDICT_APPLIED) {
            return VERDICT_UNKNOWN_ROUND;
        }
        /* Its bet has been rolled back. Below level 10, that matters only if it names the bet. */
        if (t->story->variant || (t->level >= FEATURE_LEVEL_10 && t->is_open)) {
            return VERDICT_INVALID_BET;
        }
    }
    if (type == COMMAND_BONUS_END) {
        verdict = t->bonus_is_due || t->story->ended ? VERDICT_INVALID_STATE : forfeit(t->story);
    } else if (type != COMMAND_BONUS_EXPIRE) {
        verdict = slots[m.slot].decided ? slots[m.slot].verdict : decide_once(t, m);
        slots[m.slot].level = slots[m.slot].decided ? slots[m.slot].level : t->level;
        slots[m.slot].verdict = verdict;
        slots[m.slot].decided = true;
    }
    add_up(t->story, &t->position);
    if (m.slot == BET || m.slot == PLAYED_BET) {
        release_early_win(t, m.slot);
    }
    return verdict;
}

const struct story_kind story_bonus = {sizeof messages / sizeof *messages, write_message, decide};
