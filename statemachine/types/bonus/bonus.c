/* The data types of bonus funds; bonus.h has the contract.
 *
 * A bonus keeps the terms of its grant for good, because a win or rollback may need them long after
 * the bonus has ended. The terms are also part of the grant's record, and so of the hash chain.
 * Decoding therefore accepts only the bytes that encoding would write, and refuses an unknown flag.
 *
 * Terms with free spins need a max_conversion and a wagering above 0. The wins of the spins are not
 * known at the grant, so the cap is the only bound on the cash that such a bonus pays. The checks
 * here see only the terms: the rules check whether the weights and the provider exist. */
#include "statemachine/types/bonus/bonus.h"

#include "statemachine/types/texts.h"

enum { BONUS_FIRST = 1, COUNTS_ALL = 2, KEEPS_ON_WITHDRAWAL = 4, HAS_LINKS = 8, LATE_SPINS = 16 };

void bonus_balance_append(struct bytes *out, struct bonus_balance balance)
{
    bytes_append_u64(out, (uint64_t)(balance.active ? balance.funds_minor : -1));
}

struct bonus_balance bonus_balance_take(struct cursor *in)
{
    int64_t minor = (int64_t)cursor_u64(in);

    in->failed |= minor < -1;
    return minor < 0 ? (struct bonus_balance){0} : (struct bonus_balance){true, minor};
}

/* ---- Terms ---- */

static bool is_amount(struct decimal amount)
{
    return amount.digits >= 0 && amount.after_point <= SCALE_MAX;
}

static bool is_optional_id(struct slice text)
{
    return text.len == 0 || id_valid(text);
}

const char *bonus_terms_error(const struct bonus_terms *t)
{
    bool has_spins = t->spins_provider.len > 0;

    if (t->wagering > WAGERING_MAX) {
        return "wagering: must be from 0 to 200";
    }
    if (t->expires_s == 0 || t->expires_s > BONUS_EXPIRES_S_MAX) {
        return "expires_s: must be from 1 to 31622400";
    }
    if (has_spins && (t->max_conversion.digits == 0 || t->wagering == 0)) {
        return "free_spins: requires max_conversion, and wagering above 0";
    }
    if (t->reviews_late_spins && !has_spins) {
        return "late_spins: requires free_spins";
    }
    if (!is_amount(t->max_bet) || !is_amount(t->max_conversion) || !is_optional_id(t->weights) ||
        !is_optional_id(t->campaign) || !is_optional_id(t->spins_provider) ||
        (t->spins_game.len > 0 && !(has_spins && long_id_valid(t->spins_game)))) {
        return "the terms have an invalid name or amount";
    }
    if (t->spins_reference.len > 0 && !(has_spins && long_id_valid(t->spins_reference))) {
        return "free_spins: the reference must be an id, and needs a provider";
    }
    if ((t->deposit_gateway.len > 0 || t->deposit_id.len > 0) &&
        !(id_valid(t->deposit_gateway) && long_id_valid(t->deposit_id))) {
        return "deposit: requires a gateway and an id";
    }
    return NULL;
}

static uint8_t flags_of(const struct bonus_terms *t)
{
    return (uint8_t)((t->bonus_first ? BONUS_FIRST : 0) | (t->counts_all ? COUNTS_ALL : 0) |
                     (t->keeps_on_withdrawal ? KEEPS_ON_WITHDRAWAL : 0) |
                     (bonus_terms_have_links(t) ? HAS_LINKS : 0) |
                     (t->reviews_late_spins ? LATE_SPINS : 0));
}

static bool same_amount(struct decimal a, struct decimal b)
{
    return decimal_at_largest_scale(a) == decimal_at_largest_scale(b);
}

bool bonus_terms_equal(const struct bonus_terms *a, const struct bonus_terms *b)
{
    return a->expires_s == b->expires_s && a->wagering == b->wagering &&
           flags_of(a) == flags_of(b) && same_amount(a->max_bet, b->max_bet) &&
           same_amount(a->max_conversion, b->max_conversion) &&
           slice_equal(a->weights, b->weights) && slice_equal(a->campaign, b->campaign) &&
           slice_equal(a->spins_provider, b->spins_provider) &&
           slice_equal(a->spins_game, b->spins_game) &&
           slice_equal(a->spins_reference, b->spins_reference) &&
           slice_equal(a->deposit_gateway, b->deposit_gateway) &&
           slice_equal(a->deposit_id, b->deposit_id);
}

/* An absent amount always gets scale 0, so that it has only one encoding. */
static void append_amount(struct bytes *out, struct decimal amount)
{
    bytes_append_u64(out, (uint64_t)amount.digits);
    bytes_append_u8(out, amount.digits == 0 ? 0 : amount.after_point);
}

static struct decimal take_amount(struct cursor *in)
{
    struct decimal amount = {.digits = (int64_t)cursor_u64(in)};

    amount.after_point = cursor_u8(in);
    in->failed |= amount.digits == 0 && amount.after_point != 0;
    return amount;
}

void bonus_terms_append(struct bytes *out, const struct bonus_terms *t)
{
    bytes_append_u32(out, t->expires_s);
    bytes_append_u8(out, t->wagering);
    bytes_append_u8(out, flags_of(t));
    append_amount(out, t->max_bet);
    append_amount(out, t->max_conversion);
    text_append(out, t->weights);
    text_append(out, t->campaign);
    text_append(out, t->spins_provider);
    text_append(out, t->spins_game);
    if (bonus_terms_have_links(t)) {
        text_append(out, t->spins_reference);
        text_append(out, t->deposit_gateway);
        text_append(out, t->deposit_id);
    }
}

struct bonus_terms bonus_terms_take(struct cursor *in)
{
    struct bonus_terms t = {.expires_s = cursor_u32(in)};

    t.wagering = cursor_u8(in);
    uint8_t flags = cursor_u8(in);

    t.bonus_first = (flags & BONUS_FIRST) != 0;
    t.counts_all = (flags & COUNTS_ALL) != 0;
    t.keeps_on_withdrawal = (flags & KEEPS_ON_WITHDRAWAL) != 0;
    t.reviews_late_spins = (flags & LATE_SPINS) != 0;
    t.max_bet = take_amount(in);
    t.max_conversion = take_amount(in);
    t.weights = text_take(in);
    t.campaign = text_take(in);
    t.spins_provider = text_take(in);
    t.spins_game = text_take(in);
    if (flags & HAS_LINKS) {
        t.spins_reference = text_take(in);
        t.deposit_gateway = text_take(in);
        t.deposit_id = text_take(in);
    }
    in->failed |= flags != flags_of(&t) || bonus_terms_error(&t) != NULL;
    return t;
}

int bonus_terms_decode(struct slice encoded, struct bonus_terms *terms)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    *terms = bonus_terms_take(&in);
    return in.failed || in.left > 0 ? -1 : 0;
}

/* ---- Bonuses ---- */

void bonus_append(struct bytes *out, const struct bonus *b)
{
    bytes_append_u64(out, b->seq);
    bytes_append_u64(out, b->previous);
    text_append(out, b->id);
    text_append(out, b->player);
    text_append(out, b->currency);
    bytes_append_u8(out, b->scale);
    bytes_append_u8(out, (uint8_t)b->state);
    bytes_append_u64(out, (uint64_t)b->amount_minor);
    bytes_append_u64(out, (uint64_t)b->value_minor);
    bytes_append_u64(out, (uint64_t)b->required_minor);
    bytes_append_u64(out, (uint64_t)b->wagered_minor);
    bytes_append_u64(out, b->granted_at_ms);
    bytes_append_u64(out, b->expires_at_ms);
    bytes_append_u64(out, b->ended_at_ms);
    bonus_terms_append(out, &b->terms);
}

struct bonus bonus_take(struct cursor *in)
{
    struct bonus b = {.seq = cursor_u64(in)};

    b.previous = cursor_u64(in);
    b.id = text_take_long_id(in);
    b.player = text_take_long_id(in);
    b.currency = text_take_id(in);
    b.scale = cursor_u8(in);
    b.state = cursor_u8(in);
    b.amount_minor = (int64_t)cursor_u64(in);
    b.value_minor = (int64_t)cursor_u64(in);
    b.required_minor = (int64_t)cursor_u64(in);
    b.wagered_minor = (int64_t)cursor_u64(in);
    b.granted_at_ms = cursor_u64(in);
    b.expires_at_ms = cursor_u64(in);
    b.ended_at_ms = cursor_u64(in);
    b.terms = bonus_terms_take(in);
    in->failed |= b.previous >= b.seq || b.scale > SCALE_MAX || b.state < BONUS_ACTIVE ||
                  b.state > BONUS_EXPIRED;
    return b;
}

static const char *const state_names[] = {"none", "active", "converted", "forfeited", "expired"};

const char *bonus_state_name(enum bonus_state state)
{
    return state_names[state <= BONUS_EXPIRED ? state : 0];
}

int bonus_state_parse(struct slice text, enum bonus_state *state)
{
    for (enum bonus_state s = BONUS_ACTIVE; s <= BONUS_EXPIRED; s++) {
        if (slice_is(text, state_names[s])) {
            *state = s;
            return 0;
        }
    }
    return -1;
}
