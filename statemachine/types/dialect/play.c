/* The payload of COMMAND_PLAY and of its outcome: one call of a game provider's protocol.
 *
 * A step's amount stays text until the play is applied, because only the state machine knows the
 * currency's scale. Only a win is rounded: in a currency with two places, a win of 1.239 pays 1.23,
 * and its metadata keeps the exact amount. A bet of 1.239 is rejected (rules/dialect/play_step.c).
 *
 * A play must name its player and currency, with two exceptions in which the ledger knows them. A
 * single rollback may omit the currency, which its original has. The payout of a grant is a single
 * win, and may omit both. */
#include "statemachine/types/dialect/play.h"

#include <stdckdint.h>

#include "statemachine/base/split.h"
#include "statemachine/types/texts.h"

static bool all_digits(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (text.base[i] < '0' || text.base[i] > '9') {
            return false;
        }
    }
    return text.len > 0;
}

bool play_amount_valid(struct slice text)
{
    struct slice fraction = text, whole = slice_cut(&fraction, '.');

    return text.len <= PLAY_AMOUNT_TEXT_MAX && all_digits(whole) &&
           (whole.len == text.len || all_digits(fraction));
}

int play_amount_to_minor(struct slice text, uint8_t scale, int64_t *minor, bool *exact)
{
    struct slice fraction = text, whole = slice_cut(&fraction, '.');

    *minor = 0;
    *exact = true;
    for (size_t i = 0; i < whole.len + scale; i++) {
        size_t at = i < whole.len ? i : i + 1; /* skips the point */

        if (ckd_mul(minor, *minor, 10) ||
            !money_add(*minor, at < text.len ? text.base[at] - '0' : 0, minor)) {
            return -1;
        }
    }
    for (size_t i = scale; i < fraction.len; i++) {
        *exact &= fraction.base[i] == '0';
    }
    return 0;
}

static bool step_valid(const struct play_step *step)
{
    if (!long_id_valid(step->id) || (step->target.len > 0 && !long_id_valid(step->target)) ||
        (step->reference.len > 0 && !long_id_valid(step->reference)) ||
        step->metadata.len > PLAY_METADATA_MAX || !metadata_valid(step->metadata)) {
        return false;
    }
    switch (step->type) {
    case COMMAND_BET:
        return play_amount_valid(step->amount) && step->target.len == 0 &&
               (step->kind == WIN_PLAIN || step->kind == WIN_FREESPIN);
    case COMMAND_WIN:
        return play_amount_valid(step->amount) && step->kind <= WIN_FREESPIN;
    case COMMAND_ROLLBACK:
        return (step->amount.len == 0 || play_amount_valid(step->amount)) && step->target.len > 0 &&
               step->kind == WIN_PLAIN;
    default:
        return false;
    }
}

bool play_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    unsigned flags = cursor_u8(&in), n = 0;
    struct play_step step = {0};

    for (; in.left > 0; n++) {
        step = play_step_take(&in);
        if (in.failed || n == PLAY_STEPS_MAX || !step_valid(&step)) {
            return false;
        }
    }
    if (in.failed || flags > PLAY_FLAGS_ALL) {
        return false;
    }
    if (flags & PLAY_PAYS_GRANT) {
        return n == 1 && step.type == COMMAND_WIN && step.reference.len > 0;
    }
    return c->player.len > 0 && (c->currency.len > 0 || (n == 1 && step.type == COMMAND_ROLLBACK));
}

unsigned play_command_level(const struct command *c)
{
    return c->payload.len > 0 && (c->payload.base[0] & PLAY_SETTLES_ROUND) ? FEATURE_LEVEL_3
                                                                           : FEATURE_LEVEL_2;
}

void play_step_append(struct bytes *out, const struct play_step *step)
{
    bytes_append_u8(out, (uint8_t)step->type);
    bytes_append_u8(out, (uint8_t)step->kind);
    text_append(out, step->id);
    text_append(out, step->target);
    text_append(out, step->reference);
    text_append(out, step->amount);
    bytes_append_u16(out, (uint16_t)step->metadata.len);
    bytes_append(out, step->metadata.base, step->metadata.len);
}

struct play_step play_step_take(struct cursor *in)
{
    struct play_step step;
    size_t len;

    step.type = (enum command_type)cursor_u8(in);
    step.kind = (enum win_kind)cursor_u8(in);
    step.id = text_take(in);
    step.target = text_take(in);
    step.reference = text_take(in);
    step.amount = text_take(in);
    len = cursor_u16(in);
    step.metadata.base = (const char *)cursor_take(in, len);
    step.metadata.len = in->failed ? 0 : len;
    return step;
}

/* This bit in a wallet's scale, or in a step result's `tombstone` byte, says that an i64 bonus
 * amount follows. Bonuses need level 3, so a node that knows only level 2 never meets the bit. */
constexpr int HAS_BONUS = 0x80;

static void append_flagged(struct bytes *out, uint8_t value, int64_t bonus_minor)
{
    bytes_append_u8(out, bonus_minor == 0 ? value : value | HAS_BONUS);
    if (bonus_minor != 0) {
        bytes_append_u64(out, (uint64_t)bonus_minor);
    }
}

static uint8_t take_flagged(struct cursor *in, int64_t *bonus_minor)
{
    uint8_t value = cursor_u8(in);

    *bonus_minor = value & HAS_BONUS ? (int64_t)cursor_u64(in) : 0;
    in->failed |= *bonus_minor < 0;
    return value & (HAS_BONUS - 1);
}

void wallet_append(struct bytes *out, const struct wallet *wallet)
{
    text_append(out, wallet->currency);
    append_flagged(out, wallet->scale, wallet->bonus_minor);
    bytes_append_u64(out, (uint64_t)wallet->available_minor);
}

struct wallet wallet_take(struct cursor *in)
{
    struct wallet wallet;

    wallet.currency = text_take(in);
    wallet.scale = take_flagged(in, &wallet.bonus_minor);
    wallet.available_minor = (int64_t)cursor_u64(in);
    in->failed |= wallet.scale > SCALE_MAX || wallet.available_minor < 0 ||
                  !money_add(wallet.available_minor, wallet.bonus_minor, &(int64_t){0});
    return in->failed ? (struct wallet){0} : wallet;
}

enum { STEP_REPEATED = 1, STEP_HELD = 2 };

void step_result_append(struct bytes *out, const struct step_result *result)
{
    bytes_append_u64(out, result->seq);
    bytes_append_u64(out, result->first_seq);
    bytes_append_u8(out, (result->repeated ? STEP_REPEATED : 0) | (result->held ? STEP_HELD : 0));
    append_flagged(out, result->tombstone, result->bonus_minor);
}

struct step_result step_result_take(struct cursor *in)
{
    struct step_result result;

    result.seq = cursor_u64(in);
    result.first_seq = cursor_u64(in);
    const uint8_t flags = cursor_u8(in);

    result.repeated = (flags & STEP_REPEATED) != 0;
    result.held = (flags & STEP_HELD) != 0;
    result.tombstone = take_flagged(in, &result.bonus_minor) != 0;
    return result;
}

void grant_append(struct bytes *out, const struct grant *grant)
{
    bytes_append_u8(out, (uint8_t)grant->status);
    text_append(out, grant->player);
    text_append(out, grant->currency);
    text_append(out, grant->game);
    text_append(out, grant->transaction);
}

struct grant grant_take(struct cursor *in)
{
    struct grant grant;

    grant.status = (enum grant_status)cursor_u8(in);
    grant.player = text_take_long_id(in);
    grant.currency = text_take_id(in);
    grant.game = text_take_long_id(in);
    grant.transaction = text_take_long_id(in);
    in->failed |= grant.status > GRANT_CANCELLED;
    return grant;
}
