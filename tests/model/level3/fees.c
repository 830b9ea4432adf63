/* Which negative adjustments are fees, and which credits must then stand (law 5). */
#include "tests/model/level3/rules.h"

/* The transaction that the item is the first to roll back, or NULL. */
static const struct record *undone_by(struct model *m, const struct command *c,
                                      const struct command_item *item)
{
    const struct record *original =
        item->type == COMMAND_ROLLBACK ? model_record(m, c, item->original) : NULL;

    for (const struct command_item *earlier = c->items; earlier < item; earlier++) {
        if (earlier->type == COMMAND_ROLLBACK && slice_equal(earlier->original, item->original)) {
            return NULL;
        }
    }
    return original != NULL && transaction_of(m, original)->rolled_by == 0 ? original : NULL;
}

static int64_t amount_of(struct model *m, const struct command *c, const struct command_item *item)
{
    uint8_t scale = model_currency(m, c->currency)->scale;
    int64_t minor;

    return decimal_to_minor(item->amount, scale, &minor) == 0 ? minor : 0;
}

/* What a win or an adjustment adds to the money that the player can use. */
static int64_t gain(struct model *m, const struct command *c, const struct command_item *item)
{
    int64_t minor = amount_of(m, c, item);

    return item->negative ? -minor : model_above_max_win(m, c, minor) ? 0 : minor;
}

static int64_t credit(struct model *m, const struct command *c, const struct command_item *item)
{
    const struct record *original = undone_by(m, c, item);

    if (original != NULL && original->type == COMMAND_BET) {
        return model_own_stake(m, original);
    }
    for (const struct command_item *undo = c->items; undo < c->items + c->n_items; undo++) {
        if (undo->type == COMMAND_ROLLBACK && slice_equal(undo->original, item->id)) {
            return 0;
        }
    }
    return item->type == COMMAND_WIN ? gain(m, c, item) : 0;
}

static bool stake_is_barred(struct model *m, const struct command *c, unsigned fee, wide_sum minor)
{
    struct m_mark mark = model_try(m);
    struct outcome o = {.at_ms = m->clock_ms};
    struct command stake;

    command_of_item(c, fee, &stake);
    stake.amount.digits = minor > INT64_MAX ? INT64_MAX : (int64_t)minor;
    stake.amount.after_point = model_currency(m, c->currency)->scale;
    model_money(m, &stake, &o);
    model_undo(m, mark);
    return o.verdict != VERDICT_APPLIED && o.verdict != VERDICT_INSUFFICIENT_FUNDS;
}

void model_plan_fees(struct model *m, const struct command *c, struct m_fees *fees)
{
    wide_sum credits = 0, taken = 0, to_return = 0;
    unsigned fee = 0;

    for (unsigned i = 0; i < c->n_items; i++) {
        const struct record *original = undone_by(m, c, &c->items[i]);

        if (c->items[i].type == COMMAND_BET && credits > taken) {
            credits -= amount_of(m, c, &c->items[i]);
            credits = credits < taken ? taken : credits;
        }
        credits += credit(m, c, &c->items[i]);
        taken -= c->items[i].type == COMMAND_ADJUST ? gain(m, c, &c->items[i]) : 0;
        to_return += original != NULL ? m->notes[original->seq - 1].fee_minor : 0;
        fee = c->items[i].negative ? i : fee;
    }
    bool barred = m->level_3 && taken > 0 && taken <= credits && stake_is_barred(m, c, fee, taken);

    m->call.has_fees = taken <= credits;
    m->call.returns_fees = to_return <= -taken;
    for (unsigned i = 0; i < c->n_items; i++) {
        int64_t most = barred ? credit(m, c, &c->items[i]) : 0;

        fees->paid_minor[i] = barred && taken < most ? (int64_t)taken : most;
        taken -= fees->paid_minor[i];
    }
}

void model_note_fees(struct model *m, const struct command *c, const struct m_fees *fees)
{
    for (unsigned i = 0; i < c->n_items; i++) {
        m->notes[m->seq - c->n_items + i].fee_minor = fees->paid_minor[i];
    }
}

bool model_fee_bars_rollback(struct model *m, const struct record *original)
{
    return m->notes[original->seq - 1].fee_minor > 0 &&
           transaction_of(m, original)->rolled_by == 0 && !m->call.returns_fees;
}
