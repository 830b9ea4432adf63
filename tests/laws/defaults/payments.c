/* At a gateway without shared_ids, each real payment moves the player's money once. That holds in
 * any order of the reports, whether the gateway, a platform or both send them. Two platforms number
 * their payments alike. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

constexpr int REPORTS_MAX = 8;

struct reports {
    struct text lines[REPORTS_MAX];
    unsigned n;
    bool has_dialect; /* the gateway sends events */
    bool shares_id;   /* two platforms have given their payments one id */
    int64_t net;      /* in whole units: what the real payments give the player */
};

static void add(struct reports *r, struct text line)
{
    r->lines[r->n++] = line;
}

static void add_deposit(struct trial *t, struct reports *r, const char *id, unsigned amount,
                        const char *platform, bool by_gateway)
{
    r->net += amount;
    add(r, expand(t, "deposit %s ben @ %u via till by %s", id, amount, platform));
    if (by_gateway && !r->has_dialect) {
        add(r, expand(t, "deposit %s ben @ %u via till", id, amount));
    } else if (by_gateway) {
        /* Exception: an unallocated payment does not say which of two platforms has paid it, so
         * both of their reports get a conflict. */
        add(r, expand(t, "payment till received %s @ %u %s", id, amount,
                      r->shares_id ? "player ben" : "{player ben|}"));
    }
}

static void add_return(struct trial *t, struct reports *r, const char *deposit, bool by_gateway)
{
    const bool is_dispute = one_in(t, 2);
    const struct text report =
        expand(t, "%s id=back player=ben currency=@ gateway=till original=%s amount=1",
               is_dispute ? "chargeback" : "refund", deposit);

    r->net -= 1;
    add(r, expand(t, "do office %s", report.chars));
    if (by_gateway && !r->has_dialect) {
        add(r, expand(t, "do till %s", report.chars));
    } else if (by_gateway) {
        add(r, expand(t, "payment till %s back of %s @ 1", is_dispute ? "disputed" : "refunded",
                      deposit));
    }
}

/* Senders repeat their reports, and staff try to assign whatever is unallocated. */
static void send_all(struct trial *t, struct reports *r)
{
    for (unsigned pass = 0; pass < 3; pass++) {
        shuffle(t, r->lines, r->n);
        for (unsigned i = 0; i < r->n; i++) {
            deliver(t, r->lines[i]);
            sometimes(t, pass == 0 && t->lines[t->n_lines - 1].replayed,
                      "a second sender's report is a replay");
            if (pass == 1 || one_in(t, 3)) {
                submit(t, "payment till staff_assign p player ben key k");
                submit(t, "payment till staff_assign q player ben key k");
            }
        }
    }
}

/* The payments are a new player's, because a restriction would reject a platform's report. */
static int64_t net_of_ben(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    struct purse purse;
    const int rc =
        state_purse(&f->machine->state, slice_of("ben"), slice_of(t->currency), &purse, &f->fault);

    assert(rc >= 0);
    return purse.balance_minor - purse.debt_minor;
}

static void each_payment_counts_once(struct trial *t)
{
    const unsigned amount = any_amount(t);
    const bool by_gateway = !one_in(t, 4), shares_id = one_in(t, 2);
    struct reports r = {.has_dialect = one_in(t, 2), .shares_id = shares_id};

    upgrade(t);
    submit(t, "gateway till");
    submit(t, "key k2 platform shop");
    submit(t, "player ben");
    add_deposit(t, &r, "p", amount, "office", by_gateway);
    if (one_in(t, 2)) {
        /* The gateway has only one payment with each id. */
        add_deposit(t, &r, shares_id ? "p" : "q", one_in(t, 2) ? amount : any_amount(t), "shop",
                    !shares_id && one_in(t, 2));
        sometimes(t, shares_id && by_gateway, "two platforms and their gateway use one id");
    }
    send_all(t, &r);
    if (one_in(t, 2)) {
        r.n = 0;
        add_return(t, &r, "p", by_gateway);
        send_all(t, &r);
    }
    expect(t, net_of_ben(t) == r.net * minor_per_unit(t), "each payment has moved its money once");
}

const struct law law_payment_once = {
    "a payment is booked once, whoever reports it",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_10, each_payment_counts_once)},
};
