/* The laws for a missing win that staff have paid. Its round r may be from level 2. */
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

constexpr int WINS_MAX = 3;

/* Bets and settles. *before is from between the two. Returns the amount in minor units, or 0. */
static int64_t settle(struct trial *t, struct books *before)
{
    unsigned stake = any_amount(t), amount = any_amount(t);

    if (!deliver(t, bet(t, any_route(t), "b", stake, "round r"))) {
        return 0;
    }
    optional(t, "{close c game ann r||}");
    history(t, 3);
    if (one_in(t, 2)) {
        t->n_events++;
        run_into_debt(t);
    }
    upgrade(t);
    *before = books_now(t);
    bool paid = submit(t,
                       "do office settle id=m provider=game player=ann currency=@ amount=%u "
                       "round=r reason=x {bet=b|}",
                       amount);

    expect(t, paid, "a missing win can be paid, whatever the player's status");
    return paid ? amount * minor_per_unit(t) : 0;
}

/* The same. Exception at level 3: an earlier win of `game`, or a correction of the same amount, can
 * keep later wins from replacing it. */
static int64_t replaceable_settle(struct trial *t, struct books *before)
{
    struct fixture *f = &t->run.memory;
    int64_t minor = settle(t, before);
    struct record r = {.previous = machine_sequence(f->machine)};

    while (t->run.level < FEATURE_LEVEL_4 && r.previous != 0 &&
           state_record(&f->machine->state, r.previous, &r, &f->fault) == 0) {
        if (((r.type == COMMAND_WIN || r.type == COMMAND_ADJUST) &&
             slice_is(r.principal, "game")) ||
            (r.type == COMMAND_CORRECTION && r.amount_minor == minor)) {
            return 0;
        }
    }
    return minor;
}

static struct text late_win(struct trial *t, const char *id, unsigned amount)
{
    /* Exception: under `once`, a bet takes one win. */
    bool names_bet = policy_of(t, "game").settlement != SETTLEMENT_ONCE || id[1] == '0';

    struct text line;

    do { /* Exception: a promo replaces no settle. */
        line = names_bet && one_in(t, 2)
                   ? win(t, any_route(t), id, amount, "{round r|round q|}", "bet b")
                   : win(t, any_route(t), id, amount, "round r", "");
    } while (strstr(line.chars, "promo") != NULL);
    return line;
}

static void release_and_spend(struct trial *t)
{
    sometimes(t, one_in(t, 2) && deliver(t, release(t, "m:settle")), "a settle is released");
    if (one_in(t, 2)) {
        spend(t);
    }
}

/* Law 1, and law 2 for the round void. */
void undo_settle(struct trial *t)
{
    struct books before;
    bool whole_round = one_in(t, 2);

    if (settle(t, &before) == 0) {
        return;
    }
    optional(t, "{%s|}", release(t, "m:settle").chars);
    unsigned n = chance_below(&t->chance, WINS_MAX + 1), start = t->n_lines;

    if (whole_round) { /* the same as without the settle */
        for (unsigned i = 0; i < n; i++) {
            deliver(t, late_win(t, expand(t, "w%u", i).chars, any_amount(t)));
        }
        expect(t, deliver(t, round_void(t)), "the round can be voided");
        struct books after = books_now(t);

        forget(t, start, t->n_lines);
        deliver(t, staff_void(t, "m:settle"));
        deliver(t, round_void(t));
        expect_books(t, &after, EVERYTHING);
        return;
    }
    expect(t, deliver(t, staff_void(t, "m:settle")), "the settle can be voided");
    expect_books(t, &before, EVERYTHING);
}

/* Laws 1 and 2: the wins that have replaced a settle bring back the debt that it repaid, once. */
void undo_replaced_settle(struct trial *t)
{
    struct text wins[WINS_MAX];
    struct books before;
    const int64_t paid_minor = replaceable_settle(t, &before);
    int64_t left = paid_minor / minor_per_unit(t);
    unsigned n = 0;

    if (left == 0) {
        return;
    }
    submit(t, "policy provider game shortfall clamp");
    deliver(t, release(t, "m:settle"));
    const int64_t repaid = -rise(t, &before, DEBT);

    for (; left > 0; n++) {
        unsigned amount = any_amount(t);

        amount = n == WINS_MAX - 1 || amount > left ? (unsigned)left : amount;
        wins[n] = expand(t, "w%u", n);
        deliver(t, late_win(t, wins[n].chars, amount));
        left -= amount;
    }
    if (one_in(t, 2)) {
        spend(t);
    }
    /* After a void a rollback restores nothing, and at level 3 also after a stray win. */
    const bool is_voided = one_in(t, 2);

    deliver(t,
            is_voided ? staff_void(t, "m:settle") : expand(t, "win stray game ann @ 1 kind promo"));
    deliver(t, rollback(t, NATIVE, "unstray", "stray"));
    const struct books spent = books_now(t);

    shuffle(t, wins, n);
    if (one_in(t, 2)) {
        deliver(t, rollback_list(t, one_in(t, 2) ? ATOMIC : PLAY, wins, n));
    }
    for (unsigned i = 0; i < n; i++) {
        deliver(t, rollback(t, any_route(t), expand(t, "u%u", i).chars, wins[i].chars));
    }
    /* Exception: a stake may have converted a bonus, whose cash repays debt too. */
    if (!t->has_bonuses && is_voided) {
        /* From level 10 nothing is written off, so the player owes all that is missing. */
        expect(t,
               t->run.level < FEATURE_LEVEL_10 ? rise(t, &spent, DEBT) == repaid
                                               : rise(t, &spent, NET) == -paid_minor,
               "the debt that a settle repaid comes back once");
    }
    /* Exception: each bonus part is rounded down, so a restored settle's may exceed its wins'. */
    const int64_t rounding = t->has_bonuses && t->run.level >= FEATURE_LEVEL_4 ? n : 0;

    expect(t,
           is_voided || (rise(t, &spent, WORTH) == -rise(t, &spent, SHORTFALL) &&
                         llabs(rise(t, &spent, SHORTFALL)) <= rounding),
           "a settle takes the place of its wins, and the house pays nothing");
    sometimes(t, n > 1 && repaid > 0 && rise(t, &spent, SHORTFALL) != 0,
              "a settle that repaid debt is spent, and replaced by several wins");
}

/* Law 2, for wins that may exceed their settle. */
void list_after_settle(struct trial *t)
{
    struct text wins[WINS_MAX];
    struct books before;

    if (settle(t, &before) == 0) {
        return;
    }
    submit(t, "policy provider game shortfall {clamp|reject}");
    for (unsigned i = 0; i < WINS_MAX; i++) {
        wins[i] = expand(t, "w%u", i);
        release_and_spend(t);
        deliver(t, late_win(t, wins[i].chars, any_amount(t)));
    }
    release_and_spend(t);
    optional(t, "{%s|}", staff_void(t, "m:settle").chars);
    const unsigned n = 2 + chance_below(&t->chance, WINS_MAX - 1), start = t->n_lines;

    shuffle(t, wins, WINS_MAX);
    deliver(t, rollback_list(t, ATOMIC, wins, n));
    const struct books after = books_now(t);

    forget(t, start, t->n_lines);
    shuffle(t, wins, n);
    deliver(t, rollback_list(t, ATOMIC, wins, n));
    expect_books(t, &after, EVERYTHING & ~(USAGE(STAKED) | USAGE(LOST)));
}

/* Laws 1, 2, 4 and 5: each later win succeeds, adds only its excess, and can be undone. */
void wins_after_settle(struct trial *t)
{
    struct books before;
    int64_t left = replaceable_settle(t, &before);

    for (unsigned i = 0, n = left == 0 ? 0 : WINS_MAX; i < n; i++) {
        struct text id = expand(t, "w%u", i);
        unsigned amount = one_in(t, 8) ? 0 : any_amount(t);
        int64_t minor = amount * minor_per_unit(t), excess = MAX(minor - left, 0);

        release_and_spend(t);
        history(t, 2);
        before = books_now(t);
        expect(t, deliver(t, late_win(t, id.chars, amount)), "the provider's win succeeds");
        expect(t, rise(t, &before, WORTH) == excess, "a win adds what it does not replace");
        expect(t, rise(t, &before, DEBT) <= 0 && rise(t, &before, SHORTFALL) == 0,
               "a replacement leaves neither debt nor a shortfall");
        expect(t,
               rise(t, &before, LOST) ==
                   rise(t, &before, HELD_WINS) + rise(t, &before, BONUS_VALUE) - excess,
               "only cash that becomes available lowers the loss");
        sometimes(t, minor > excess && before.of[AVAILABLE] == 0, "a spent settle is replaced");
        sometimes(t, rise(t, &before, HELD_WINS) < 0, "a held settle is replaced");
        if (one_in(t, 2)) {
            left -= minor - excess;
            continue;
        }
        optional(t, "{%s|}", release(t, id.chars).chars);
        expect(t, deliver(t, rollback(t, any_route(t), expand(t, "u%u", i).chars, id.chars)),
               "the rollback succeeds");
        expect_books(t, &before, EVERYTHING);
    }
}

/* Law 3. Under `debt`, so that no order leaves the house with a share. */
void events_after_settle(struct trial *t)
{
    struct text events[2 * WINS_MAX + 2];
    struct books before;
    int64_t settled = replaceable_settle(t, &before), won = 0;
    unsigned n = 0;

    if (settled == 0) {
        return;
    }
    submit(t, "policy provider game shortfall debt");
    for (unsigned i = 0; i < WINS_MAX; i++) {
        struct text id = expand(t, "w%u", i);
        unsigned amount = any_amount(t);

        events[n++] = late_win(t, id.chars, amount);
        if (one_in(t, 2)) {
            events[n++] = rollback(t, any_route(t), expand(t, "u%u", i).chars, id.chars);
        } else {
            won += amount * minor_per_unit(t);
        }
    }
    events[n++] = release(t, "m:settle");
    if (one_in(t, 3)) {
        events[n++] = staff_void(t, "m:settle");
        settled = 0;
    }
    shuffle(t, events, n);
    for (unsigned i = 0; i < 2 * n; i++) {
        deliver(t, events[i % n]);
    }
    expect(t, rise(t, &before, WORTH) == MAX(settled, won),
           "the player has the larger of the settle and the wins");
}
