/* Translates a Stripe dispute into chargebacks and their reversals.
 *
 * A dispute event lists all balance transactions of the dispute so far. Each is a movement: Stripe
 * withdraws funds from the casino's account, or returns them. Events may repeat and come in any
 * order, and the ledger must end the same in every order.
 *
 * Each withdrawal is a chargeback, under the ids ID, ID:2 and so on. Returned funds count against
 * the oldest withdrawal first, and the event reports how much of each chargeback stays lost. If
 * Stripe withdraws 100 and returns 30, then 70 stay lost. That amount can only fall as the list
 * grows. The ledger keeps the lowest amount that it has seen, and so ends at the result of the
 * longest list.
 *
 * A dispute that closes as lost reports what stays lost even if nothing was returned, so that a
 * reversal by the platform cannot give the player that money back.
 *
 * If the Stripe account has another currency than the payment, a movement has only a converted
 * amount and a rate. The movement counts only if exactly one amount converts to it. Otherwise the
 * event fails, and staff enter the amount in the dispute's metadata at Stripe, which then sends a
 * further event. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/adapters/stripe/stripe.h"

enum { WITHDRAWALS_MAX = 16, RATE_TEXT_MAX = 40 };

static const char list_field[] = "balance_transactions";

/* A balance transaction without its fee, in the currency of the Stripe account. */
struct movement {
    struct slice id;
    int64_t amount, created_s;
    double rate; /* from the dispute's currency; 0 if unknown */
};

struct dispute_funds {
    struct movement withdrawals[WITHDRAWALS_MAX]; /* oldest first */
    unsigned n;
    bool converted;
    const struct value *metadata;
    /* `by_staff`: some movement's size came from the metadata. `inexact`: some size is unknown. */
    bool by_staff, inexact;
    struct slice inexact_id;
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

    if (amount != NULL && !(__builtin_fabs((double)amount->integer) < 0x1p53)) {
        call_expect(call, list_field, "amounts below 2^53");
        amount = NULL;
    }
    return (struct movement){
        value_text(value_get(t, "id")), amount == NULL || is_fee ? 0 : amount->integer,
        created == NULL ? 0 : created->integer, read_rate(value_get(t, "exchange_rate"))};
}

/* Stripe multiplies by the rate and rounds. The margin covers the error of floating point. */
static bool converts_to(int64_t amount, struct movement m)
{
    return __builtin_fabs((double)amount * m.rate - __builtin_fabs((double)m.amount)) <= 0.5001;
}

/* The amount in the dispute's currency from which a movement was converted, or -1 if the event does
 * not determine that amount. The first withdrawal is known to be the disputed amount. If its rate
 * does not convert the one into the other, the rates are not trusted for any partial amount. */
static int64_t convert_back(const struct dispute_funds *funds, struct movement m)
{
    const struct movement first = funds->withdrawals[0];
    bool one_rate = m.rate == first.rate || m.rate <= 0 || first.rate <= 0;
    double units = __builtin_fabs((double)m.amount) / (m.rate * (double)funds->unit);

    if (converts_to(funds->disputed, m) || (one_rate && llabs(m.amount) == -first.amount)) {
        return funds->disputed;
    }
    if (!(units > 0 && units < 0x1p40) ||
        (first.rate > 0 && !converts_to(funds->disputed, first))) {
        return -1;
    }
    int64_t amount = (int64_t)(units + 0.5) * funds->unit;

    return converts_to(amount, m) && !converts_to(amount - funds->unit, m) &&
                   !converts_to(amount + funds->unit, m)
               ? amount
               : -1;
}

/* The size of a movement as staff have entered it in the dispute's metadata, under the movement's
 * id. Without such an entry, this marks the funds as inexact and returns 0. */
static int64_t ask_staff(struct call *call, struct dispute_funds *funds, struct slice id)
{
    char key[ID_MAX + 1];
    uint64_t amount;

    snprintf(key, sizeof key, "%.*s", (int)id.len, id.base);
    const struct value *given = value_get(funds->metadata, key);

    if (given == NULL) {
        funds->inexact = true;
        funds->inexact_id = id;
        return 0;
    }
    if (slice_number(value_text(given), &amount) != 0 || amount > (uint64_t)funds->disputed) {
        call_expect(call, key,
                    "digits in the units of the dispute's amount, and at most that amount");
        return 0;
    }
    funds->by_staff = true;
    return (int64_t)amount;
}

/* The movement's size in the dispute's currency; 0 if it is unknown. */
static int64_t size_of(struct call *call, struct dispute_funds *funds, struct movement m)
{
    int64_t size = funds->converted ? convert_back(funds, m) : llabs(m.amount);

    return size >= 0 ? size : ask_staff(call, funds, m.id);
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
        .metadata = value_get(dispute, "metadata"),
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

/* Lists the commands that the event needs, oldest withdrawal first, and returns their number. The
 * caller submits them from the last to the first. So if the first withdrawal conflicts with an old
 * report of it, that error does not hold up the other commands. */
static unsigned plan(struct call *call, struct dispute_funds *funds, enum dispute_change change,
                     bool won, struct step steps[static 2 * WITHDRAWALS_MAX])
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
        if (i > 0 || change == DISPUTE_WITHDRAWN || change == DISPUTE_UPDATED) {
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
        change == DISPUTE_REINSTATED && !lost &&
        (slice_is(status, "won") || (funds.returned == 0 && !funds.inexact && !funds.by_staff));
    unsigned n = plan(call, &funds, change, won, steps);

    if (change == DISPUTE_UPDATED && !funds.by_staff) {
        return;
    }
    if (funds.inexact && change == DISPUTE_LOST) { /* that movement has its own event */
        funds.n = 1;
        funds.returned = 0;
        n = plan(call, &funds, change, won, steps);
    } else if (funds.inexact && !won && !call_failed(call)) {
        problem_set(
            &call->x->problem, PROBLEM_MALFORMED,
            "A converted amount cannot be determined exactly. In the dispute's metadata, set "
            "%.*s to its size in the units of the dispute's amount.",
            (int)funds.inexact_id.len, funds.inexact_id.base);
    }
    if (lost && funds.n == 0) {
        call_expect(call, list_field, "the withdrawal of the disputed funds");
    }
    if (!call_failed(call) && n > 0) {
        take_step(call, dispute, steps[n - 1 - call_part(call, n)]);
    }
}
