/* A payout that was reported as `paid` never returns to the player, except by its return. Any other
 * that returns after a confirmation is listed.
 *
 * The test is the bank, and knows what it has paid out and what has come back. Meanwhile the
 * gateway, a back end and a clerk confirm and cancel without knowing of each other. */
#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

enum { STEPS = 16, RETURNS = 3 };

/* Amounts are in whole units. */
struct bank {
    unsigned requested, paid_out;
    unsigned returns[RETURNS]; /* what the return with the id backN is for */
    bool is_booked[RETURNS];
    unsigned returned;
    unsigned tried; /* the most that anyone has tried to confirm while the hold was open */
    bool is_reported;
    struct books before;
};

static bool is_open(struct trial *t, const struct bank *b)
{
    return rise(t, &b->before, WITHDRAWING) > 0;
}

static struct record newest_record(const struct trial *t)
{
    const struct state *s = &t->run.memory.machine->state;
    struct record r = {0};
    struct fault fault;

    state_record(s, s->seq, &r, &fault);
    return r;
}

static struct text any_caller(struct trial *t, const char *operation)
{
    return expand(
        t, "do {psp %s|office %s|clerk %s key=c staff=yes} original=x player=ann reason=r{&|}",
        operation, operation, operation);
}

/* The money has left. Below level 6, a plain confirmation is the only way to say so. */
static void report_payout(struct trial *t, struct bank *b)
{
    const bool was_open = is_open(t, b),
               is_new = rise(t, &b->before, GATEWAY) == 0 && b->returned == 0;
    const uint64_t seq = machine_sequence(t->run.memory.machine);
    const bool booked =
        submit(t, "do {psp|office} withdrawal_confirm original=x player=ann amount=%u %s",
               b->paid_out, t->run.level >= FEATURE_LEVEL_6 ? "paid=yes" : "");
    const struct record r = newest_record(t);

    /* A conflict tells the caller that someone has confirmed another amount. */
    b->is_reported |= last_verdict(t) != VERDICT_IDEMPOTENCY_CONFLICT;
    if (!booked) {
        return;
    }
    expect(t, (r.seq > seq) == is_new, "a payout is booked once");
    expect(t, !is_new || was_open || r.category.len > 0, "a payout after its hold is listed");
    sometimes(t, is_new && record_is(&r, CATEGORY_PAID_UNDER_LOCK), "a payout meets a lock");
    sometimes(t, is_new && record_is(&r, CATEGORY_PAID_AFTER_EXPIRY),
              "a payout follows the expiry");
    sometimes(t, is_new && record_is(&r, CATEGORY_PAID_AFTER_CANCEL),
              "a payout follows a cancellation");
    sometimes(t, is_new && r.amount_minor < r.requested_minor, "a late payout becomes debt");
}

static void confirm(struct trial *t, struct bank *b)
{
    const unsigned amount = one_in(t, 4) ? b->requested : b->paid_out;
    const bool was_open = is_open(t, b);

    submit(t, "%s amount=%u", any_caller(t, "withdrawal_confirm").chars, amount);
    if (was_open && last_verdict(t) != VERDICT_IDEMPOTENCY_CONFLICT && amount > b->tried) {
        b->tried = amount;
    }
}

/* Whoever sends it, one id is one return. */
static void send_return(struct trial *t, struct bank *b)
{
    const unsigned i = chance_below(&t->chance, RETURNS);
    const int64_t out_minor = rise(t, &b->before, GATEWAY);
    const bool booked =
        submit(t, "do {psp|office} withdrawal_return id=back%u original=x {player=ann|} amount=%u",
               i, b->returns[i]);

    expect(t, booked == (b->is_booked[i] || b->returns[i] * minor_per_unit(t) <= out_minor),
           "exactly what was paid out can return");
    sometimes(t, booked && b->is_booked[i], "a return is reported twice");
    b->returned += booked && !b->is_booked[i] ? b->returns[i] : 0;
    b->is_booked[i] |= booked;
}

static void step(struct trial *t, struct bank *b)
{
    const unsigned kind = chance_below(&t->chance, 12);

    if (kind < 3) {
        confirm(t, b);
    } else if (kind < 6) {
        optional(t, "update ann {withdrawals_locked {yes|yes|no}|frozen {yes|no}}");
    } else if (t->run.level < t->plan->level) {
        upgrade(t); /* with the hold of level 5 */
    } else if (kind < 8) {
        submit(t, "%s {not_paid=yes|}", any_caller(t, "withdrawal_cancel").chars);
    } else if (kind == 8) {
        optional(t, "{as k {approve|approve|reject} last|wait {1|5} hour\nexpire}");
    } else if (kind == 9) {
        if (!is_open(t, b)) {
            spend(t);
        }
        report_payout(t, b);
    } else if (t->run.level >= FEATURE_LEVEL_6) {
        send_return(t, b);
    }
}

static void check(struct trial *t, const struct bank *b, bool was_open)
{
    const int64_t out_minor = rise(t, &b->before, GATEWAY), unit = minor_per_unit(t);

    expect(t,
           !b->is_reported ||
               out_minor + rise(t, &b->before, WITHDRAWING) >= (b->paid_out - b->returned) * unit,
           "a payout that was reported as paid returns only by its return");
    expect(t, !b->is_reported || out_minor <= (b->paid_out - b->returned) * unit,
           "a payout is debited once, and its returns are credited");
    if (sometimes(t, was_open && !is_open(t, b) && out_minor < b->tried * unit,
                  "money returns after a confirmation")) {
        expect(t, newest_record(t).category.len > 0, "what returns after a confirmation is listed");
    }
}

static void payout_leaves_once(struct trial *t)
{
    struct bank b = {.requested = any_amount(t)};

    b.paid_out = one_in(t, 3) ? (b.requested + 1) / 2 : b.requested;
    for (unsigned i = 0; i < RETURNS; i++) {
        b.returns[i] = 1 + chance_below(&t->chance, b.paid_out);
    }
    upgrade_up_to(t, FEATURE_LEVEL_5);
    submit(t, "key c platform clerk");
    submit(t, "allow c");
    submit(t, "policy gateway psp shared_ids yes");
    submit(t, "deposit d ann @ %u via bank", b.requested);
    submit(t, "wait 750 hour"); /* the history's holds end */
    b.before = books_now(t);
    if (!submit(t, "withdraw x ann @ %u via psp {by office|} for 7000", b.requested)) {
        return;
    }
    for (unsigned i = 0; i < STEPS; i++) {
        const bool was_open = is_open(t, &b);

        t->n_events++;
        step(t, &b);
        check(t, &b, was_open && t->run.level >= FEATURE_LEVEL_6); /* level 5 lists nothing */
    }
}

const struct law law_payout_once = {
    "a payout leaves once",
    {MUTANT_IGNORE_PAID, MUTANT_HIDE_CANCEL},
    {PROPERTY_AT(FEATURE_LEVEL_6, payout_leaves_once)},
};
