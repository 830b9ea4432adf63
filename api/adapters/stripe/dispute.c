/* Translates a dispute's balance transactions into chargebacks and reversals.
 *
 * Each withdrawal is a chargeback: ID, ID:2 and so on. Returned funds go to the oldest first, so
 * what stays lost of each can only fall as the list grows. The ledger keeps the lowest amount, and
 * therefore ends at the longest list in every order of events.
 *
 * A dispute that closes as lost reports what stays lost even if that is everything, so that a
 * platform's reversal cannot return it. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/adapters/stripe/stripe.h"

enum { WITHDRAWALS_MAX = 16, RATE_TEXT_MAX = 40 };

static const char list_field[] = "balance_transactions";

/* A balance transaction without its fee, in the currency of the Stripe account. */
struct movement {
    int64_t amount, created_s;
    double rate; /* from the dispute's currency; 0 if unknown */
};

struct dispute_funds {
    struct movement withdrawals[WITHDRAWALS_MAX]; /* oldest first */
    unsigned n;
    bool converted;
    int64_t disputed, returned, unit; /* in the dispute's currency */
};

/* What one command reports. */
struct step {
    enum payment_event event;
    unsigned number; /* of the withdrawal, from 1 */
    int64_t amount;
};

static double read_rate(const struct value *rate)
{
    char text[RATE_TEXT_MAX];

    if (!value_is(rate, VALUE_REAL)) {
        return value_is(rate, VALUE_INTEGER) ? (double)rate->integer : 0;
    }
    snprintf(text, sizeof text, "%.*s", (int)rate->n, rate->text);
    return strtod(text, NULL);
}

static struct movement read_movement(struct call *call, const struct value *t)
{
    const struct value *amount = call_field(call, t, "amount", VALUE_INTEGER, REQUIRED);
    const struct value *created = call_field(call, t, "created", VALUE_INTEGER, OPTIONAL);
    bool is_fee = slice_is(value_text(value_get(t, "reporting_category")), "fee");

    return (struct movement){amount == NULL || is_fee ? 0 : amount->integer,
                             created == NULL ? 0 : created->integer,
                             read_rate(value_get(t, "exchange_rate"))};
}

/* The movement's size in the dispute's currency. The first withdrawal is the disputed amount, and
 * gives the rate if there is none. Floating point only estimates what Stripe has converted. */
static int64_t size_of(struct call *call, const struct dispute_funds *funds, struct movement m)
{
    const struct movement first = funds->withdrawals[0];
    double drift = first.rate > 0 && m.rate > 0 ? first.rate / m.rate : 1;
    double size = __builtin_fabs((double)m.amount), whole = -(double)first.amount;

    if (funds->converted) {
        /* Stripe has rounded both amounts. */
        bool is_whole = __builtin_fabs(size * drift - whole) <= (1 + drift) / 2;

        size = (double)funds->disputed * (is_whole ? 1 : size * drift / whole);
    }
    if (!(size < 0x1p53)) {
        call_expect(call, list_field, "amounts below 2^53");
        return 0;
    }
    return funds->converted ? (int64_t)(size / (double)funds->unit + 0.5) * funds->unit
                            : llabs(m.amount);
}

static void add_withdrawal(struct call *call, struct dispute_funds *funds, struct movement m)
{
    unsigned i = funds->n;

    if (i == WITHDRAWALS_MAX) {
        call_expect(call, list_field, "at most 16 withdrawals");
        return;
    }
    for (funds->n++; i > 0 && funds->withdrawals[i - 1].created_s > m.created_s; i--) {
        funds->withdrawals[i] = funds->withdrawals[i - 1];
    }
    funds->withdrawals[i] = m;
}

static struct dispute_funds read_funds(struct call *call, const struct value *dispute)
{
    const struct value *list =
        value_first(call_field(call, dispute, list_field, VALUE_LIST, OPTIONAL));
    struct slice currency = call_text(call, dispute, "currency", OPTIONAL);
    struct dispute_funds funds = {
        .converted = !slice_equal(call_text(call, list, "currency", OPTIONAL), currency),
        .disputed = value_get(dispute, "amount") ? stripe_amount(call, dispute, "amount") : 0,
        .unit = slice_is(currency, "isk") || slice_is(currency, "ugx") ? 100 : 1};

    for (const struct value *t = list; t != NULL; t = t->next) {
        struct movement m = read_movement(call, t);

        if (m.amount < 0) {
            add_withdrawal(call, &funds, m);
        }
    }
    for (const struct value *t = list; t != NULL && funds.n > 0; t = t->next) {
        struct movement m = read_movement(call, t);

        if (m.amount > 0 && !money_add(funds.returned, size_of(call, &funds, m), &funds.returned)) {
            call_expect(call, list_field, "amounts whose sum fits in 64 bits");
        }
    }
    return funds;
}

/* Returns the number of steps. They are taken from the last, so that a conflict with an old report
 * of the first withdrawal does not hold up the others. */
static unsigned plan(struct call *call, const struct dispute_funds *funds,
                     enum dispute_change change, bool won,
                     struct step steps[static 2 * WITHDRAWALS_MAX])
{
    int64_t returned = funds->returned;
    unsigned n = 0;

    for (unsigned i = 0; i < MAX(funds->n, 1); i++) {
        int64_t amount = i == 0 ? funds->disputed : size_of(call, funds, funds->withdrawals[i]);
        int64_t taken = funds->n > 0 ? size_of(call, funds, funds->withdrawals[i]) : amount;
        int64_t back = MIN(returned, taken);

        returned -= back;
        if (won || (back > 0 && back >= MIN(amount, taken))) {
            steps[n++] = (struct step){PAYMENT_REINSTATED, i + 1, 0};
            continue;
        }
        if (back > 0 || (change == DISPUTE_LOST && funds->n > 0)) {
            steps[n++] = (struct step){PAYMENT_PARTLY_REINSTATED, i + 1, amount - back};
        }
        if (i > 0 || change == DISPUTE_WITHDRAWN) {
            steps[n++] = (struct step){PAYMENT_DISPUTED, i + 1, amount};
        }
    }
    return n;
}

static void take_step(struct call *call, const struct value *dispute, struct step step)
{
    struct slice id = call_text(call, dispute, "id", REQUIRED);
    char number[sizeof "4294967295"], derived[ID_MAX + 1];

    snprintf(number, sizeof number, "%u", step.number);
    call_payment(call, step.event,
                 step.number == 1 ? id : foreign_id_derive(id, slice_of(number), derived),
                 call_text(call, dispute, "payment_intent", REQUIRED));
    if (step.event != PAYMENT_REINSTATED) {
        stripe_amount(call, dispute, "amount");
        stripe_set_money(call, dispute, step.amount);
    }
}

void stripe_parse_dispute(struct call *call, const struct value *dispute,
                          enum dispute_change change)
{
    call_text(call, dispute, "id", REQUIRED);
    if (call_text(call, dispute, "payment_intent", OPTIONAL).len == 0) {
        return; /* its charge was never booked here */
    }
    struct slice status = call_text(call, dispute, "status", OPTIONAL);
    struct dispute_funds funds = read_funds(call, dispute);
    struct step steps[2 * WITHDRAWALS_MAX];
    /* A dispute that is partly won has the status `lost`. */
    bool lost = change == DISPUTE_REINSTATED && slice_is(status, "lost");
    bool won =
        change == DISPUTE_REINSTATED && !lost && (slice_is(status, "won") || funds.returned == 0);
    unsigned n = plan(call, &funds, change, won, steps);

    if (lost && funds.n == 0) {
        call_expect(call, list_field, "the withdrawal of the disputed funds");
    }
    if (!call_failed(call) && n > 0) {
        take_step(call, dispute, steps[n - 1 - call_part(call, n)]);
    }
}
