/* Shows staff what an operation would do before they confirm it, because the result can differ from
 * the amount that they ask for. The void of a win of 500 may take only 50 in cash from a player who
 * has spent the rest.
 *
 * For each currency that the operation affects, the response has the funds before the operation,
 * the change of each, and what would be written off. The figures come from the ledger's dry run of
 * the real rule. The dry run omits the cash of an expired withdrawal that is about to repay a debt,
 * so this file adds that cash to the funds that were held before the operation.
 *
 * A preview books and reserves nothing, and holds only for the state of its moment. If the player
 * bets before staff confirm, the real operation can have other figures. Staff can bound the amount
 * that is written off by sending max_write_off with a void or with the approval of a request. */
#include "api/v1/staff/preview.h"

#include "api/v1/render.h"
#include "statemachine/types/staff/effects.h"

/* Adds to the held funds any cash that is about to repay a debt. Returns 0 or -1.
 *
 * If a withdrawal expires while the player has a debt, its cash is neither held nor available, and
 * the player's next entry repays the debt with it. The preview's outcome omits that cash, so its
 * changes would not add up. The outcome is frozen with its feature level, so the correction is made
 * here. Other reads also show such cash as part of the balance that is not available. */
static int add_cash_due_to_debt(struct exchange *x, struct slice player, struct effect_on_funds *e)
{
    const struct query q = {.type = QUERY_BALANCES, .player = player};
    int64_t *before = e->before_minor;
    struct ticket *held;
    struct answer a;

    if (before[FUND_DEBT] == 0) {
        return 0;
    }
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    for (const struct balance *b = a.balances; b < a.balances + a.n_balances; b++) {
        const int64_t due_minor = b->balance_minor - b->available_minor - before[FUND_HELD];
        /* If an entry has come between the preview and this read, their figures cannot be
         * combined. */
        const bool is_unchanged =
            b->available_minor == before[FUND_AVAILABLE] && b->debt_minor == before[FUND_DEBT];

        if (slice_is(b->currency, e->currency) && is_unchanged && due_minor > 0 &&
            due_minor <= b->debt_minor) {
            before[FUND_HELD] += due_minor;
        }
    }
    ticket_release(held);
    return 0;
}

static void write_effect(struct writer *w, const struct effect_on_funds *e)
{
    static const char *const names[FUND_KINDS] = {"available", "held", "bonus", "debt"};

    writer_open_map(w);
    writer_put_string(w, "currency", e->currency);
    for (enum fund fund = 0; fund < FUND_KINDS; fund++) {
        render_put_money(w, names[fund], (wide_sum)e->after_minor[fund] - e->before_minor[fund],
                         e->scale);
    }
    render_put_money(w, "written_off", e->written_off_minor, e->scale);
    writer_key(w, "before");
    writer_open_map(w);
    for (enum fund fund = 0; fund < FUND_KINDS; fund++) {
        render_put_money(w, names[fund], e->before_minor[fund], e->scale);
    }
    writer_close_map(w);
    writer_close_map(w);
}

int preview_write(struct exchange *x, struct slice player, const struct outcome *o)
{
    struct cursor in = cursor_of(o->payload.base, o->payload.len);
    struct effect_on_funds effect;
    struct writer *w = &x->w;

    if (!o->dry_run || in.left == 0) {
        return 0;
    }
    writer_put_bool(w, "needs_approval", cursor_u8(&in) != 0);
    writer_key(w, "effects");
    writer_open_list(w);
    while (effect_next(&in, &effect)) {
        if (add_cash_due_to_debt(x, player, &effect) != 0) {
            return -1;
        }
        write_effect(w, &effect);
    }
    writer_close_list(w);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A preview is malformed.") : 0;
}
