/* The reports of one payment leave the same balance in every order, if their sender repeats those
 * that came too early. The oracle is the bank's: a deposit of 100, its chargeback and its refund
 * have cost the player 100. */
#include "tests/laws/laws.h"

constexpr int REPORTS_MAX = 6;

struct history {
    struct text lines[REPORTS_MAX];
    unsigned n;
    bool has_dialect;
    int64_t net; /* in whole units */
};

static void add_return(struct trial *t, struct history *h, bool is_dispute, const char *id,
                       unsigned amount)
{
    h->net -= amount;
    h->lines[h->n++] =
        h->has_dialect
            ? expand(t, "payment till %s %s of p @ %u", is_dispute ? "disputed" : "refunded", id,
                     amount)
            : expand(t, "do till %s id=%s player=ann currency=@ gateway=till original=p amount=%u",
                     is_dispute ? "chargeback" : "refund", id, amount);
}

/* Up to two parts, which together are at most the deposit. */
static void add_returns(struct trial *t, struct history *h, bool is_dispute, unsigned deposit)
{
    const unsigned first = one_in(t, 2) ? deposit : 1 + chance_below(&t->chance, deposit);

    add_return(t, h, is_dispute, is_dispute ? "d1" : "r1", first);
    if (first < deposit && one_in(t, 2)) {
        add_return(t, h, is_dispute, is_dispute ? "d2" : "r2", deposit - first);
    }
}

static void reports_commute(struct trial *t)
{
    const unsigned amount = any_amount(t);
    struct history h = {.has_dialect = one_in(t, 2), .net = amount};
    const bool is_disputed = !one_in(t, 4), is_refunded = !is_disputed || !one_in(t, 4);

    upgrade(t);
    submit(t, "gateway till");
    submit(t, "policy gateway till {shared_ids yes|disabled no}");
    h.lines[h.n++] = h.has_dialect ? expand(t, "payment till received p @ %u player ann", amount)
                                   : expand(t, "deposit p ann @ %u via till", amount);
    const unsigned mark = t->n_lines;
    const bool is_credited = deliver(t, h.lines[0]) && t->run.memory.outcome.record.player.len > 0;

    rewind_to(t, mark);
    if (!is_credited) { /* the player is restricted */
        return;
    }
    const struct books before = books_now(t);

    if (is_disputed) {
        add_returns(t, &h, true, amount);
    }
    if (is_refunded) {
        add_returns(t, &h, false, amount);
    }
    for (unsigned pass = 0; pass < 2; pass++) {
        shuffle(t, h.lines, h.n);
        for (unsigned i = 0; i < h.n; i++) {
            deliver(t, h.lines[i]);
        }
    }
    sometimes(t, h.net < 0, "a payment is both refunded and charged back");
    expect(t, t->has_bonuses || rise(t, &before, NET) == h.net * minor_per_unit(t),
           "the player has what the bank's books say");
}

const struct law law_report_order = {
    "a payment's reports leave the same balance in every order",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_11, reports_commute)},
};
