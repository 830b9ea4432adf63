/* The data types of the free rounds that Florin issues at a provider.
 *
 * The rounds' bonus must have the rounds' provider and reference, so that their wins reach that
 * bonus. The bonus must also outlast the rounds by FREE_ROUNDS_MARGIN_S, because a win that arrives
 * after the bonus has expired gives the player nothing.
 *
 * Only a step to issued or cancelled can be proven. A proven step skips the compare-and-set, so a
 * late confirmation still counts, unless the rounds are cancelled. The status says what Florin
 * knows of its request, and not whether the rounds have been played or have expired.
 * COMMAND_FREE_ROUNDS_CANCEL does not end their bonus, because a win may be held or still on its
 * way.
 *
 * free_rounds_terms_equal tells a retry from a conflict. It therefore compares only what the caller
 * has asked for. */
#include "statemachine/types/bonus/free_rounds.h"

#include "statemachine/types/texts.h"

enum { PAYS_BY_GRANT = 1, HAS_BONUS = 2, WINS_LACK_REFERENCE = 4, HAS_AMOUNT = 8 };

void free_rounds_terms_append(struct bytes *out, const struct free_rounds_terms *t)
{
    bytes_append_u32(out, t->rounds);
    bytes_append_u32(out, t->expires_s);
    bytes_append_u8(out, (t->pays_by_grant ? PAYS_BY_GRANT : 0) | (t->has_bonus ? HAS_BONUS : 0) |
                             (t->wins_lack_reference ? WINS_LACK_REFERENCE : 0) |
                             (t->bonus_amount.digits != 0 ? HAS_AMOUNT : 0));
    text_append(out, t->reference);
    if (t->has_bonus) {
        bonus_terms_append(out, &t->bonus);
    }
    if (t->bonus_amount.digits != 0) {
        bytes_append_u64(out, (uint64_t)t->bonus_amount.digits);
        bytes_append_u8(out, t->bonus_amount.after_point);
    }
}

static struct free_rounds_terms take_terms(struct cursor *in)
{
    struct free_rounds_terms t = {.rounds = cursor_u32(in)};

    t.expires_s = cursor_u32(in);
    uint8_t flags = cursor_u8(in);

    t.pays_by_grant = (flags & PAYS_BY_GRANT) != 0;
    t.has_bonus = (flags & HAS_BONUS) != 0;
    t.wins_lack_reference = (flags & WINS_LACK_REFERENCE) != 0;
    t.reference = text_take_id(in);
    in->failed |= flags >= 2 * HAS_AMOUNT || t.reference.len == 0;
    in->failed |= t.rounds == 0 || t.rounds > FREE_ROUNDS_MAX;
    in->failed |= t.expires_s == 0 || t.expires_s > FREE_ROUNDS_EXPIRES_S_MAX;
    if (t.has_bonus) {
        t.bonus = bonus_terms_take(in);
        in->failed |= !slice_equal(t.bonus.spins_reference, t.reference) ||
                      t.bonus.expires_s < (uint64_t)t.expires_s + FREE_ROUNDS_MARGIN_S;
    }
    if (flags & HAS_AMOUNT) {
        t.bonus_amount.digits = (int64_t)cursor_u64(in);
        t.bonus_amount.after_point = cursor_u8(in);
        in->failed |=
            !t.has_bonus || t.bonus_amount.digits <= 0 || t.bonus_amount.after_point > SCALE_MAX;
    }
    return t;
}

unsigned free_rounds_terms_level(const struct free_rounds_terms *t)
{
    return t->bonus_amount.digits != 0 || t->bonus.reviews_late_spins ? FEATURE_LEVEL_5
                                                                      : FEATURE_LEVEL_4;
}

bool free_rounds_terms_equal(const struct free_rounds_terms *a, const struct free_rounds_terms *b)
{
    return a->rounds == b->rounds && a->expires_s == b->expires_s && a->has_bonus == b->has_bonus &&
           decimal_at_largest_scale(a->bonus_amount) == decimal_at_largest_scale(b->bonus_amount) &&
           (!a->has_bonus || bonus_terms_equal(&a->bonus, &b->bonus));
}

static enum free_rounds_status take_status(struct cursor *in)
{
    uint8_t status = cursor_u8(in);

    in->failed |= status < ROUNDS_PENDING || status > ROUNDS_CANCELLED;
    return status;
}

void free_rounds_step_append(struct bytes *out, const struct free_rounds_step *step)
{
    bytes_append_u8(out, (uint8_t)step->status);
    bytes_append_u8(out, step->is_proven);
    bytes_append_u32(out, step->attempts);
    text_append(out, step->provider_id);
}

static struct free_rounds_step take_step(struct cursor *in)
{
    struct free_rounds_step step = {.status = take_status(in)};
    uint8_t is_proven = cursor_u8(in);

    step.is_proven = is_proven != 0;
    step.attempts = cursor_u32(in);
    step.provider_id = text_take_long_id(in);
    in->failed |= is_proven > (step.status >= ROUNDS_ISSUED);
    return step;
}

struct free_rounds_terms free_rounds_terms_of(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    return take_terms(&in);
}

struct free_rounds_step free_rounds_step_of(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    return take_step(&in);
}

bool free_rounds_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    if (c->type == COMMAND_FREE_ROUNDS) {
        const struct free_rounds_terms t = take_terms(&in);

        in.failed |= t.has_bonus && !slice_equal(t.bonus.spins_provider, c->provider);
    } else {
        bool cancels = take_step(&in).status == ROUNDS_CANCELLED;

        in.failed |= cancels != (c->type == COMMAND_FREE_ROUNDS_CANCEL);
    }
    return !in.failed && in.left == 0;
}

void free_rounds_append(struct bytes *out, const struct free_rounds *f)
{
    const struct slice texts[] = {f->id,   f->player,   f->currency,    f->provider,
                                  f->game, f->previous, f->provider_id, f->granted_by};

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        text_append(out, texts[i]);
    }
    bytes_append_u16(out, (uint16_t)f->reason.len);
    bytes_append(out, f->reason.base, f->reason.len);
    bytes_append_u64(out, (uint64_t)f->bet.digits);
    bytes_append_u8(out, f->bet.after_point);
    bytes_append_u8(out, (uint8_t)f->status);
    bytes_append_u32(out, f->attempts);
    bytes_append_u64(out, f->bonus_seq);
    bytes_append_u64(out, f->granted_at_ms);
    bytes_append_u64(out, f->changed_at_ms);
    bytes_append_u64(out, f->origin);
    free_rounds_terms_append(out, &f->terms);
}

struct free_rounds free_rounds_take(struct cursor *in)
{
    struct free_rounds f = {0};

    f.id = text_take_long_id(in);
    f.player = text_take_long_id(in);
    f.currency = text_take_long_id(in);
    f.provider = text_take_long_id(in);
    f.game = text_take_long_id(in);
    f.previous = text_take_long_id(in);
    f.provider_id = text_take_long_id(in);
    f.granted_by = text_take_long_id(in);
    size_t len = cursor_u16(in);

    f.reason.base = (const char *)cursor_take(in, len);
    f.reason.len = f.reason.base == NULL ? 0 : len;
    f.bet.digits = (int64_t)cursor_u64(in);
    f.bet.after_point = cursor_u8(in);
    f.status = take_status(in);
    f.attempts = cursor_u32(in);
    f.bonus_seq = cursor_u64(in);
    f.granted_at_ms = cursor_u64(in);
    f.changed_at_ms = cursor_u64(in);
    f.origin = cursor_u64(in);
    f.terms = take_terms(in);
    in->failed |= f.bet.digits <= 0 || f.bet.after_point > SCALE_MAX;
    return f;
}

const char *free_rounds_status_name(enum free_rounds_status status)
{
    static const char *const names[] = {"none", "pending", "unconfirmed", "issued", "cancelled"};

    return names[status <= ROUNDS_CANCELLED ? status : 0];
}
