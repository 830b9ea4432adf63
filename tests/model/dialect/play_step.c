/* One step of a play: the checks that leave no record, then the native bet, win or rollback. */
#include "tests/model/dialect/rules.h"
#include "tests/model/reopening/rules.h"

struct amount {
    int64_t minor; /* rounded down */
    uint8_t scale;
    bool fits, exact;
};

/* Generated amounts have at most 25 digits, so the arithmetic fits 128 bits. */
static struct amount amount_of(struct slice text, uint8_t scale)
{
    wide_sum numerator = 0, denominator = 1;
    bool in_fraction = false;

    for (size_t i = 0; i < text.len; i++) {
        if (text.base[i] == '.') {
            in_fraction = true;
        } else {
            numerator = numerator * 10 + (text.base[i] - '0');
            denominator *= in_fraction ? 10 : 1;
        }
    }
    for (unsigned i = 0; i < scale; i++) {
        numerator *= 10;
    }
    return (struct amount){(int64_t)(numerator / denominator), scale,
                           numerator / denominator <= INT64_MAX, numerator % denominator == 0};
}

/* The id of the bet that has the step's reference; empty if none has. */
static struct slice *referenced(struct model *m, const struct command *c,
                                const struct play_step *step)
{
    struct table_key key = table_key3(c->principal, c->player, step->reference);

    return table_at(&m->references, &key);
}

static struct slice target_of(struct model *m, const struct command *c,
                              const struct play_step *step)
{
    struct slice bet = *referenced(m, c, step);

    return bet.len > 0 || (step->type == COMMAND_WIN && step->reference.len > 0) ? bet
                                                                                 : step->target;
}

/* The stake of a free bet, whether it is debited or only noted. */
static int64_t free_stake(int64_t debited_minor, struct slice metadata, uint8_t scale)
{
    struct amount noted = amount_of(metadata_get(metadata, "free_stake"), scale);

    return debited_minor == 0 && noted.fits ? noted.minor : debited_minor;
}

/* The step's amount. The retry of a free bet may differ from the first attempt in being debited. */
static struct amount step_amount(struct model *m, const struct command *c,
                                 const struct play_step *step)
{
    const struct record *first = model_record(m, c, step->id);

    if (m->level_3 && step->type == COMMAND_BET && first != NULL &&
        first->win_kind == WIN_FREESPIN) {
        struct amount now = amount_of(step->amount, first->scale);

        if (now.fits && (now.minor == 0) != (first->requested_minor == 0) &&
            free_stake(now.minor, step->metadata, first->scale) ==
                free_stake(first->requested_minor, first->metadata, first->scale)) {
            return (struct amount){first->requested_minor, first->scale, true, true};
        }
    }
    return amount_of(step->amount, model_currency(m, c->currency)->scale);
}

int64_t model_step_stake(struct model *m, const struct command *c, const struct play_step *step)
{
    struct amount amount = amount_of(step->amount, model_currency(m, c->currency)->scale);

    return step->type == COMMAND_BET && amount.fits ? amount.minor : 0;
}

bool model_step_is_new_stake(struct model *m, const struct command *c, const struct play_step *step)
{
    return model_step_stake(m, c, step) > 0 &&
           model_transaction(m, c->principal, c->player, step->id)->seq == 0 &&
           referenced(m, c, step)->len == 0;
}

static void to_native(struct model *m, const struct command *c, const struct play_step *step,
                      struct amount amount, struct command *native)
{
    const struct record *first = model_record(m, c, step->id);

    command_init(native);
    native->type = step->type;
    native->origin = c->origin;
    native->principal = c->principal;
    native->id = step->id;
    native->player = c->player;
    native->currency = c->currency;
    native->metadata = step->metadata;
    if (step->type == COMMAND_ROLLBACK) {
        native->original = target_of(m, c, step);
        return;
    }
    native->amount = (struct decimal){amount.minor, amount.scale};
    native->win_kind = step->kind;
    native->round = c->round;
    native->game = c->game;
    native->session = first != NULL ? first->session : c->session;
    if (step->type == COMMAND_WIN) {
        native->bet = target_of(m, c, step);
    }
    if (step->type == COMMAND_WIN || (step->type == COMMAND_BET && step->kind == WIN_FREESPIN)) {
        native->spins = c->spins;
    }
    if (m->level_3 && first != NULL && step->kind == WIN_PROMO) {
        native->bet = first->bet;
    }
    if (!amount.exact) {
        native->metadata = model_with_pair(m, step->metadata, "exact_amount", step->amount);
    }
}

static enum verdict submit(struct model *m, struct m_step *s)
{
    const struct outcome *o = &s->outcome;

    model_money_deed(m, &s->command, &s->deed, &s->outcome);
    s->result = (struct step_result){.seq = o->record.seq,
                                     .first_seq = o->record.seq,
                                     .repeated = o->replayed,
                                     .held = m->level_10 && !o->replayed && o->record.held,
                                     .tombstone = o->verdict == VERDICT_TOMBSTONE,
                                     .bonus_minor = o->record.bonus.amount_minor};
    return o->verdict;
}

static enum verdict bet(struct model *m, const struct command *c, const struct play_step *step,
                        struct m_step *s)
{
    struct slice holder = *referenced(m, c, step);

    if (holder.len > 0 && !slice_equal(holder, step->id)) {
        const struct record *first = model_record(m, c, holder);

        if (first == NULL || first->verdict != VERDICT_APPLIED) {
            return VERDICT_ROLLED_BACK;
        }
        s->result = (struct step_result){first->seq, first->seq, .repeated = true,
                                         .bonus_minor = first->bonus.amount_minor};
        return VERDICT_APPLIED;
    }
    if (model_record(m, c, step->id) != NULL) {
        if (submit(m, s) == VERDICT_APPLIED && step->reference.len > 0 && holder.len == 0 &&
            !s->outcome.record.imported) {
            s->outcome.conflicts = CONFLICT_BET;
            return VERDICT_IDEMPOTENCY_CONFLICT;
        }
        return s->outcome.verdict;
    }
    if (is_resending(m)) {
        return submit(m, s);
    }
    if (c->session.len == 0) {
        return m->call.flags & PLAY_NEEDS_TOKEN ? VERDICT_UNKNOWN_SESSION : submit(m, s);
    }
    return memcmp(model_session(m, c->session)->token.base, c->token_hash, SECRET_HASH_BYTES) == 0
               ? submit(m, s)
               : VERDICT_SESSION_EXPIRED;
}

static enum verdict win(struct model *m, const struct play_step *step, struct m_step *s)
{
    const struct command *c = &s->command;
    const struct record *named;

    if (c->bet.len == 0) {
        return step->reference.len > 0 ? VERDICT_INVALID_BET : submit(m, s);
    }
    if (model_record(m, c, c->id) != NULL) {
        submit(m, s);
        if (step->reference.len > 0 && s->outcome.conflicts == CONFLICT_AMOUNT) {
            s->outcome.conflicts = 0;
            return VERDICT_ALREADY_SETTLED;
        }
        return s->outcome.verdict;
    }
    named = model_record(m, c, c->bet);
    if (named == NULL) {
        return VERDICT_INVALID_BET;
    }
    return named->verdict == VERDICT_APPLIED && slice_equal(named->player, c->player) &&
                   !slice_equal(named->currency, c->currency)
               ? VERDICT_CURRENCY_MISMATCH
               : submit(m, s);
}

static enum verdict rollback(struct model *m, const struct play_step *step, struct amount amount,
                             struct m_step *s)
{
    const struct command *c = &s->command;
    const struct record *original = model_record(m, c, c->original);
    uint64_t earlier = model_transaction(m, c->principal, c->player, c->original)->rolled_by;

    if (original != NULL && model_record(m, c, c->id) == NULL) {
        if (!slice_equal(original->player, c->player)) {
            return VERDICT_PLAYER_MISMATCH;
        }
        if (original->verdict == VERDICT_CURRENCY_MISMATCH) {
            s->result = (struct step_result){original->seq, original->seq, .tombstone = true};
            return VERDICT_TOMBSTONE;
        }
        if (!slice_equal(original->currency, c->currency)) {
            return VERDICT_CURRENCY_MISMATCH;
        }
        if (original->type != COMMAND_BET && (m->call.flags & PLAY_REVERSES_BETS_ONLY)) {
            return VERDICT_NOT_REVERSIBLE;
        }
        if (step->amount.len > 0 && original->amount_minor > 0 &&
            !(amount.fits && amount.exact && amount.minor == original->amount_minor)) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    submit(m, s);
    if (earlier != 0 && earlier < s->result.seq) {
        s->result.first_seq = earlier;
        s->result.repeated = true;
    }
    return s->outcome.verdict;
}

void model_play_step(struct model *m, const struct command *c, const struct play_step *step,
                     struct m_step *out)
{
    struct amount amount = step_amount(m, c, step);
    struct slice *holder = referenced(m, c, step);
    uint64_t seq_before = m->seq;
    enum verdict verdict = VERDICT_BAD_AMOUNT;

    out->outcome = (struct outcome){0};
    out->result = (struct step_result){0};
    to_native(m, c, step, amount, &out->command);
    if (step->type == COMMAND_ROLLBACK) {
        verdict = rollback(m, step, amount, out);
    } else if (step->type == COMMAND_WIN && amount.fits) {
        verdict = win(m, step, out);
    } else if (amount.fits && amount.exact) {
        verdict = bet(m, c, step, out);
    }
    out->outcome.verdict = verdict;
    if (verdict_is_success(verdict) && m->seq > seq_before && step->reference.len > 0 &&
        holder->len == 0) {
        model_touch(m, holder, sizeof *holder);
        *holder = step->type == COMMAND_BET ? step->id : step->target;
    }
}
