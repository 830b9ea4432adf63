/* Which negative adjustments are fees, and which credits must then stand (law 5). */
#include "tests/model/money/rules.h"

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

static bool has_voided_fee(struct model *m, const struct record *of)
{
    if (!m->level_10 || of == NULL) {
        return false;
    }
    for (const struct record *r = newest_of(m, of->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_ADJUST && r->debit.kind == ACCOUNT_PLAYER &&
            m->notes[r->seq - 1].call_seq == m->notes[of->seq - 1].call_seq &&
            transaction_of(m, r)->rolled_by != 0) {
            return true;
        }
    }
    return false;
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

    return item->negative ? -minor : !m->level_11 && model_above_max_win(m, c, minor) ? 0 : minor;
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

/* Whether the item is a rollback of nothing that stands or that its own command makes. */
static bool undoes_nothing(struct model *m, const struct command *c,
                           const struct command_item *item)
{
    if (item->type != COMMAND_ROLLBACK) {
        return false;
    }
    const struct record *original = model_record(m, c, item->original);

    for (const struct command_item *other = c->items; other < c->items + c->n_items; other++) {
        if (slice_equal(other->id, item->original)) {
            return false;
        }
    }
    return original == NULL || original->verdict != VERDICT_APPLIED ||
           transaction_of(m, original)->rolled_by != 0;
}

static wide_sum take(wide_sum *from, wide_sum most)
{
    wide_sum part = *from < most ? *from : most;

    part = part > 0 ? part : 0;
    *from -= part;
    return part;
}

/* The money of an atomic command that no bet has staked yet. */
struct pot {
    wide_sum adjustments, credits[ITEMS_MAX];
};

static wide_sum pot_total(const struct pot *pot)
{
    wide_sum total = pot->adjustments;

    for (unsigned i = 0; i < ITEMS_MAX; i++) {
        total += pot->credits[i];
    }
    return total;
}

/* Stakes adjustments first, then the latest credits. Returns what the player adds. */
static wide_sum stake_from(struct pot *pot, wide_sum stake)
{
    wide_sum due = take(&stake, pot_total(pot));

    due -= take(&pot->adjustments, due);
    for (unsigned i = ITEMS_MAX; i-- > 0;) {
        due -= take(&pot->credits[i], due);
    }
    return stake;
}

/* All fees of a request go with its first win. Another credit has only those that are bound to it.
 */
static wide_sum fees_of(struct model *m, const struct record *of)
{
    const uint64_t call_seq = m->notes[of->seq - 1].call_seq;
    const struct record *first_win = NULL;
    wide_sum minor = 0;

    for (uint64_t i = call_seq; i < m->seq && m->notes[i].call_seq == call_seq; i++) {
        const struct record *r = &m->records[i];

        if (r->verdict == VERDICT_APPLIED) {
            first_win = first_win == NULL && r->type == COMMAND_WIN ? r : first_win;
            minor +=
                r->type == COMMAND_ADJUST && r->debit.kind == ACCOUNT_PLAYER ? r->amount_minor : 0;
        }
    }
    const int64_t bound_minor = m->notes[of->seq - 1].fee_minor;

    return first_win == of && minor > bound_minor ? minor : bound_minor;
}

/* Returns whether protection would stop the fees as a stake. */
static bool plan(struct model *m, const struct command *c, struct m_fees *fees)
{
    struct pot pot = {0};
    wide_sum own_stakes = 0, unreturned = 0;
    unsigned fee = 0;

    m->call.in_doubt = m->call.has_credit = m->call.has_fees = false;
    fees->returnable_minor = 0;
    for (unsigned i = 0; i < c->n_items; i++) {
        m->call.in_doubt |=
            undoes_nothing(m, c, &c->items[i]) || has_voided_fee(m, undone_by(m, c, &c->items[i]));
    }
    for (unsigned i = 0; i < c->n_items; i++) {
        const struct command_item *item = &c->items[i];
        const struct record *original = undone_by(m, c, item);
        const bool counts = !fees->is_unstaked[i];
        int64_t adjusted = item->type == COMMAND_ADJUST && counts ? gain(m, c, item) : 0;
        const bool pays =
            item->type == COMMAND_WIN || (item->type == COMMAND_ADJUST && !item->negative);

        own_stakes += item->type == COMMAND_BET ? stake_from(&pot, amount_of(m, c, item)) : 0;
        pot.credits[i] = counts ? credit(m, c, item) : 0;
        pot.adjustments += adjusted > 0 && m->call.in_doubt ? 0 : adjusted;
        unreturned += (original != NULL ? m->notes[original->seq - 1].fee_minor : 0);
        unreturned -= adjusted;
        if (m->level_11 && original != NULL && original->verdict == VERDICT_APPLIED &&
            !has_voided_fee(m, original)) {
            fees->returnable_minor += fees_of(m, original);
        }
        m->call.has_credit |= pays;
        fee = item->negative ? i : fee;
    }
    wide_sum taken = -pot.adjustments;
    const bool covered = pot_total(&pot) >= 0;
    const bool barred = m->level_3 && taken > 0 && stake_is_barred(m, c, fee, own_stakes + taken);

    m->call.has_fees = covered;
    m->call.returns_fees = unreturned <= 0;
    for (unsigned i = 0; i < c->n_items; i++) {
        fees->paid_minor[i] = barred && covered ? (int64_t)take(&taken, pot.credits[i]) : 0;
    }
    return barred;
}

void model_plan_fees(struct model *m, const struct command *c, struct m_fees *fees)
{
    *fees = (struct m_fees){0};
    plan(m, c, fees);
}

/* Those credits still cover a fee that the player could have staked. */
void model_plan_fees_again(struct model *m, const struct command *c, struct m_fees *fees)
{
    const bool had_fees = m->call.has_fees;
    struct m_fees without = *fees;

    if (plan(m, c, &without) || m->call.has_fees) {
        *fees = without;
    } else {
        m->call.has_fees = had_fees;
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
