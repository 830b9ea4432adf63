/* An imported transaction moves no money, its retry is a replay, and what follows it is booked as
 * if Florin had booked the transaction itself.
 *
 * The start of a round or payment is booked in one run and imported in the other. Both runs then
 * get the same later requests. */
#include "tests/laws/laws.h"

enum { EARLY_MAX = 3, LATE = 8 };

struct story {
    struct text requests[EARLY_MAX], rows[EARLY_MAX]; /* two forms of each early transaction */
    unsigned n_early;
    struct text late[LATE];
    bool is_retry[LATE];
    unsigned amount; /* of the bet or deposit, in whole units */
};

static void add_early(struct trial *t, struct story *s, struct text request, struct text row)
{
    s->requests[s->n_early] = request;
    s->rows[s->n_early++] = expand(t, "moved %s {ago {0|90000}|}", row.chars);
}

static void begin_round(struct trial *t, struct story *s)
{
    const unsigned won = any_amount(t);

    add_early(t, s, bet(t, any_route(t), "b", s->amount, "round r"),
              expand(t, "bet b game ann @ %u round r", s->amount));
    if (one_in(t, 2)) {
        add_early(t, s, win(t, any_route(t), "w", won, "round r", "bet b"),
                  expand(t, "win w game ann @ %u round r bet b", won));
    }
    if (one_in(t, 3)) {
        const char *original = one_in(t, 2) ? "b" : "w";

        add_early(t, s, rollback(t, any_route(t), "u", original),
                  expand(t, "rollback u game ann @ - of %s", original));
    }
}

static struct text later_in_round(struct trial *t)
{
    const struct text id = expand(t, "x&"), original = expand(t, "{b|w}");

    switch (chance_below(&t->chance, 8)) {
    case 0:
        return one_in(t, 2) ? staff_void(t, original.chars) : round_void(t);
    case 1:
        return undo_rollback(t, id.chars, "u");
    case 2:
    case 3:
    case 4:
        return rollback(t, any_route(t), id.chars, original.chars);
    default:
        return win(t, any_route(t), id.chars, any_amount(t), "round r", "{bet b|}");
    }
}

static void begin_payment(struct trial *t, struct story *s)
{
    const unsigned taken = 1 + chance_below(&t->chance, s->amount);
    const bool is_refund = one_in(t, 2);

    add_early(t, s, expand(t, "payment psp received p @ %u player ann", s->amount),
              expand(t, "deposit p psp ann @ %u", s->amount));
    if (one_in(t, 3)) {
        return;
    }
    add_early(t, s,
              expand(t, "payment psp %s k of p @ %u", is_refund ? "refunded" : "disputed", taken),
              expand(t, "%s k psp ann @ %u of p", is_refund ? "refund" : "chargeback", taken));
    if (one_in(t, 3)) {
        add_early(t, s, expand(t, "payment psp reinstated k of p"),
                  expand(t, "reversal - psp ann @ - of k"));
    }
}

/* Exception: a row does not say that the gateway has decided a dispute, so the platform is not held
 * to the gateway's ids for a further chargeback. */
static struct text later_of_payment(struct trial *t)
{
    return expand(t,
                  "{payment psp {refunded|disputed} x& of p @ $|payment psp reinstated k of p|"
                  "do office refund id=x& player=ann currency=@ gateway=psp original=p {amount=$|}|"
                  "do office reversal gateway=psp original=k}");
}

static void invent(struct trial *t, struct story *s)
{
    const bool is_round = !one_in(t, 3);

    *s = (struct story){.amount = any_amount(t)};
    (is_round ? begin_round : begin_payment)(t, s);
    for (unsigned i = 0; i < LATE; i++) {
        t->n_events++;
        s->is_retry[i] = one_in(t, 3);
        s->late[i] = s->is_retry[i] ? s->requests[chance_below(&t->chance, s->n_early)]
                     : is_round     ? later_in_round(t)
                                    : later_of_payment(t);
    }
}

/* False if a limit or restriction kept an early transaction from the player. */
static bool book_early(struct trial *t, const struct story *s)
{
    const struct books before = books_now(t);
    bool booked = deliver(t, s->requests[0]) && rise(t, &before, UNALLOCATED) == 0;

    for (unsigned i = 1; booked && i < s->n_early; i++) {
        booked = deliver(t, s->requests[i]);
    }
    return booked;
}

/* False if the player has an active bonus. */
static bool import_early(struct trial *t, const struct story *s)
{
    submit(t, "{used office ann ago 0 : {stake|loss|net_deposit} {day|month} @ $|wait 0 hour}");
    const struct books before = books_now(t);

    for (unsigned i = 0; i < s->n_early; i++) {
        if (!deliver(t, s->rows[i]) &&
            sometimes(t, last_verdict(t) == VERDICT_BONUS_ACTIVE, "an import meets a bonus")) {
            return false;
        }
        expect(t, verdict_is_success(last_verdict(t)), "what Florin would book can be imported");
        expect_books(t, &before, EVERYTHING);
    }
    return true;
}

static void expect_replay(struct trial *t, struct text line)
{
    const uint64_t seq = machine_sequence(t->run.memory.machine);

    expect(t, deliver(t, line) && machine_sequence(t->run.memory.machine) == seq,
           "an imported transaction is repeated without a record");
}

static void imported_as_booked(struct trial *t)
{
    enum verdict verdicts[LATE];
    int64_t gains[LATE];
    struct story s;

    upgrade(t);
    /* Exception: the shortfall of an imported credit is debt under the other policies too. */
    submit(t, "policy provider game shortfall debt");
    submit(t, "policy gateway psp shared_ids yes");
    submit(t, "deposit d ann @ 150 via bank");
    invent(t, &s);
    const unsigned mark = t->n_lines;

    if (!book_early(t, &s)) {
        return;
    }
    struct books before = books_now(t);

    for (unsigned i = 0; i < LATE; i++) {
        deliver(t, s.late[i]);
        verdicts[i] = last_verdict(t);
        gains[i] = rise(t, &before, WORTH);
    }
    rewind_to(t, mark);
    if (!import_early(t, &s)) {
        return;
    }
    before = books_now(t);
    for (unsigned i = 0; i < LATE; i++) {
        if (s.is_retry[i]) {
            expect_replay(t, s.late[i]);
        } else {
            deliver(t, s.late[i]);
        }
        expect(t, last_verdict(t) == verdicts[i], "the result is that of the other run");
        expect(t, rise(t, &before, WORTH) == gains[i], "the player gains as in the other run");
    }
    for (unsigned i = 0; i < s.n_early; i++) {
        expect_replay(t, s.rows[i]);
    }
    sometimes(t, gains[LATE - 1] < 0, "imported money is taken back");
    sometimes(t, s.n_early == EARLY_MAX, "a reversal is imported");
}

const struct law law_moving_in = {
    "an imported transaction moves no money",
    {MUTANT_EMPTY_IMPORT},
    {PROPERTY_AT(FEATURE_LEVEL_6, imported_as_booked),
     PROPERTY_AT(FEATURE_LEVEL_6, stray_imports_nothing)},
};
