/* Finds what an approved request has posted; posted.h has the contract.
 *
 * An approval stores only the seq of its last entry, so the figures are summed from the ledger on
 * each read. They are the net changes of the player's cash, bonus funds and debt, and the amounts
 * written off and released, for each currency. They cover only the entries that the approval
 * booked, and so do not change if those entries are reversed later.
 *
 * A bonus that had expired is booked with the player's next entry, which may be this request's. It
 * is left out, because the request did not end it. */
#include "api/v1/staff/posted.h"

#include <stdio.h>

#include "api/request/submit.h"
#include "api/v1/render.h"
#include "statemachine/types/staff/effects.h"

constexpr int FIRST_READ = 8; /* few requests book more entries than these */

struct total {
    wide_sum cash_minor, bonus_minor, debt_minor, written_off_minor, released_minor;
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
};

struct totals {
    struct total of[BALANCES_MAX];
    unsigned n;
};

static void add_record(struct totals *totals, const struct record *r)
{
    struct total *t = totals->of;

    /* An expired bonus is booked with the player's next entry, but the request did not end it. */
    if (r->type == COMMAND_BONUS_END && r->bonus.state == BONUS_EXPIRED) {
        return;
    }
    while (t < totals->of + totals->n && !slice_is(r->currency, t->currency)) {
        t++;
    }
    if (t == totals->of + BALANCES_MAX) {
        return; /* no player has money in more currencies */
    }
    if (t == totals->of + totals->n) {
        snprintf(t->currency, sizeof t->currency, "%.*s", (int)r->currency.len, r->currency.base);
        t->scale = r->scale;
        totals->n++;
    }
    t->cash_minor += record_credit_to(r, ACCOUNT_PLAYER, NULL);
    t->bonus_minor += record_credit_to(r, ACCOUNT_BONUS, NULL);
    t->debt_minor -= record_credit_to(r, ACCOUNT_DEBT, NULL);
    t->written_off_minor -= record_credit_to(r, ACCOUNT_HOUSE, "shortfall");
    t->released_minor += r->type == COMMAND_WIN_RELEASE ? r->requested_minor : 0;
}

/* Sums the request's entries. One command books all of them, so they are adjacent in the player's
 * history, which this reads backwards from the last of them. Returns 0 or -1. */
static int add_records(struct exchange *x, const struct decoded_approval *request,
                       struct totals *totals)
{
    struct query q = {.type = QUERY_HISTORY,
                      .player = slice_of(request->charge.player),
                      .seq = request->approval.seq + 1,
                      .limit = FIRST_READ};
    int more = 0;

    while (more == 0 && q.seq != 0) {
        struct ticket *held;
        struct fault fault;
        struct answer a;
        struct record r;

        if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
            return -1;
        }
        while ((more = answer_next_record(&a, &r, &fault)) == 1 &&
               slice_equal(r.approval, request->approval.id)) {
            add_record(totals, &r);
        }
        q.seq = a.next;
        q.limit = QUERY_RECORDS_MAX;
        ticket_release(held);
    }
    return more < 0 ? -1 : 0;
}

void posted_write(struct exchange *x, const struct decoded_approval *request)
{
    const struct problem before = x->problem;
    struct totals totals = {.n = 0};
    struct writer *w = &x->w;

    if (request->approval.seq == 0 || request->charge.player[0] == '\0') {
        return;
    }
    if (add_records(x, request, &totals) != 0) {
        x->problem = before;
        return;
    }
    writer_key(w, "posted");
    writer_open_list(w);
    for (const struct total *t = totals.of; t < totals.of + totals.n; t++) {
        writer_open_map(w);
        writer_put_string(w, "currency", t->currency);
        render_put_money(w, "cash", t->cash_minor, t->scale);
        render_put_money(w, "bonus", t->bonus_minor, t->scale);
        render_put_money(w, "debt", t->debt_minor, t->scale);
        render_put_money(w, "written_off", t->written_off_minor, t->scale);
        if (t->released_minor != 0) {
            render_put_money(w, "released", t->released_minor, t->scale);
        }
        writer_close_map(w);
    }
    writer_close_list(w);
}
