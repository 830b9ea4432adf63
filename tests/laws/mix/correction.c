/* Law 10: rolling a win back and paying the same amount in one operation changes nothing, once any
 * hold is released, and no limit gains room.
 *
 * One run corrects the win `t2` once or twice, at times by way of zero. The other only waits as
 * long, and releases `t2` when its replacement becomes available. A bet may come between the new
 * win and the rollback. If the first run accepts that bet, the other must accept it alone. Both
 * runs then bet in the round again, or roll back a stake.
 */
#include <string.h>

#include "tests/laws/mix/mix.h"

enum { EARLIER_MAX = 4, STEPS_MAX = 6 };

/* After each wait, correction and release of the first run. */
struct step {
    struct books books;
    uint64_t time_ms;
    bool is_held;    /* the newest of the corrected wins */
    struct text bet; /* of a correction, as a request of its own; or empty */
};

struct story {
    struct step steps[STEPS_MAX];
    unsigned n;
    unsigned win; /* the number in the id of the newest corrected win */
};

static bool is_held(struct trial *t, unsigned number)
{
    const struct entry_ref win = mix_find(t, number);

    return entry_is_held(&win);
}

static void note_step(struct trial *t, struct story *s)
{
    s->steps[s->n++] =
        (struct step){books_now(t), t->run.memory.time_ms, .is_held = is_held(t, s->win)};
}

/* Staff pay a win that they miss in t2's round. */
static void settle_late(struct mix *x)
{
    struct trial *t = x->trial;

    /* A win of zero shows staff the round's newest seq. */
    if (submit(t, "win z%u game ann @ 0 round r kind promo", ++x->n_ids)) {
        sometimes(t,
                  submit(t,
                         "do office settle id=late provider=game player=ann round=r currency=@ "
                         "amount=$ reason=x if_seq=%llu {bet=t1|}",
                         (unsigned long long)machine_sequence(t->run.memory.machine)),
                  "a settle follows the corrected win");
    }
}

/* Returns whether t2 still stands. */
static bool send_earlier(struct mix *x)
{
    struct trial *t = x->trial;

    for (unsigned n = chance_below(&t->chance, EARLIER_MAX + 1); n > 0; n--) {
        const unsigned choice = chance_below(&t->chance, 12);

        if (choice == 0) {
            settle_late(x);
        } else if (choice <= 2) {
            deliver(t, any_grant(t, "later"));
        } else if (choice <= 4) {
            deliver(t, bet(t, any_route(t), expand(t, "t%u", ++x->n_ids).chars, any_amount(t),
                           "round r"));
        } else {
            const struct message m = mix_any_message(x);

            mix_send(x, &m);
        }
    }
    return x->has_first_win && mix_find(t, 2).transaction.rolled_by == 0;
}

/* Under another policy this operation could write a part of the win off. */
static bool correct_to_zero(struct mix *x, struct story *s)
{
    struct trial *t = x->trial;
    const unsigned id = ++x->n_ids;

    if (policy_of(t, "game").shortfall != SHORTFALL_DEBT || is_held(t, s->win) ||
        !submit(t, "{play|together} game ann @ round r : rollback u%u of t%u ; win t%u 0 %s", id,
                s->win, id, x->first_names.chars)) {
        return false;
    }
    s->win = id;
    return true;
}

static bool correct(struct mix *x, struct story *s, bool may_stake)
{
    struct trial *t = x->trial;
    const unsigned id = ++x->n_ids;
    const bool pays_first = one_in(t, 2);
    struct message m = {.route = one_in(t, 2) ? PLAY : ATOMIC,
                        .stakes = may_stake && pays_first && one_in(t, 2)};
    const struct text head =
        expand(t, "%s game ann @ round r :", m.route == PLAY ? "play" : "together");
    const struct text undo = expand(t, "rollback u%u of t%u", id, s->win),
                      pay = expand(t, "win t%u %u %s", id, x->first_amount, x->first_names.chars),
                      stake = expand(t, "bet b%u $", id);

    m.line = m.stakes ? expand(t, "%s %s ; %s ; %s", head.chars, pay.chars, stake.chars, undo.chars)
                      : expand(t, "%s %s ; %s", head.chars, (pays_first ? pay : undo).chars,
                               (pays_first ? undo : pay).chars);
    if (!mix_send(x, &m)) {
        expect(t, m.stakes || last_verdict(t) != VERDICT_INSUFFICIENT_FUNDS,
               "a correction needs no funds");
        return false;
    }
    s->win = id;
    note_step(t, s);
    if (sometimes(t, m.stakes, "a bet comes between a new win and its rollback")) {
        s->steps[s->n - 1].bet = expand(t, "%s %s", head.chars, stake.chars);
    }
    return true;
}

static void wait_a_while(struct mix *x, struct story *s)
{
    const struct message m = mix_wait(x);

    mix_send(x, &m);
    note_step(x->trial, s);
}

/* Any record lets an expired hold repay a debt, as the new win has in the first run. */
static void book_any_record(struct mix *x)
{
    submit(x->trial, "win n%u other ann @ 0", ++x->n_ids);
}

/* The rollback of a stake splits the later wins of its leg again, and a bet may begin a new leg.
 * Each must treat a corrected win as it would have treated the old one. */
static void expect_same_sequel(struct trial *t, struct text sequel, const struct books *corrected)
{
    if (deliver(t, sequel)) {
        expect_books(t, corrected, ONLY(BONUS_VALUE) | ONLY(TO_WAGER));
    }
}

static void expect_no_more_room(struct trial *t, const struct books *corrected)
{
    const struct books plain = books_now(t);

    for (enum figure usage = DEPOSITED; usage < PAID_OUT; usage++) {
        expect(t, corrected->of[usage] >= plain.of[usage], "no limit gains room");
    }
}

static void correction_changes_nothing(struct trial *t)
{
    struct story s = {.win = 2};
    struct mix x;

    mix_begin(&x, t);
    if (!send_earlier(&x)) {
        return;
    }
    const unsigned start = t->n_lines;

    for (unsigned i = 0, n = 1 + one_in(t, 3); i < n; i++) {
        wait_a_while(&x, &s);
        const bool by_zero = one_in(t, 2) && correct_to_zero(&x, &s);

        /* A held win offsets only a rollback of its own operation. */
        if (!correct(&x, &s, i == 0 && !by_zero) || (by_zero && is_held(t, s.win))) {
            return;
        }
        sometimes(t, by_zero, "a win is corrected to zero and back");
    }
    wait_a_while(&x, &s);
    sometimes(t, deliver(t, release(t, expand(t, "t%u", s.win).chars)) && x.has_waited,
              "a corrected win is released on a later day");
    note_step(t, &s);
    const struct text sequel = one_in(t, 2)
                                   ? expand(t, "rollback v game ann @ of t%u", mix_any_bet(&x))
                                   : expand(t, "bet v game ann @ {1|5} round r");

    book_any_record(&x);
    const bool has_sequel = deliver(t, sequel);
    const struct books after_sequel = books_now(t);

    rewind_to(t, start);
    for (const struct step *step = s.steps; step < s.steps + s.n; step++) {
        t->run.memory.time_ms = step->time_ms;
        if (!step->is_held && is_held(t, 2)) {
            deliver(t, release(t, "t2"));
        }
        if (step->bet.chars[0] != '\0') {
            book_any_record(&x);
            expect(t, deliver(t, step->bet), "a bet that passes within a correction passes alone");
        }
        expect_no_more_room(t, &step->books);
    }
    expect_books(t, &s.steps[s.n - 1].books, EVERYTHING & ~USAGE(LOST));
    if (has_sequel) {
        book_any_record(&x);
        expect_same_sequel(t, sequel, &after_sequel);
    }
}

/* Corrects `t2` to `t0`, and rolls back `t<other>`, which has the same names. Unless `by_way_of` is
 * NULL, a win of that amount comes between. */
static bool correct_both(struct mix *x, unsigned other, bool other_first, const char *by_way_of)
{
    struct trial *t = x->trial;
    const char *names = x->first_names.chars;
    const struct text undo =
        expand(t, "play game ann @ round r : rollback v1 of t%u ; rollback v2 of t%u",
               other_first ? other : 2, other_first ? 2 : other);

    if (by_way_of == NULL) {
        return submit(t, "%s ; win t0 %u %s", undo.chars, x->first_amount, names);
    }
    return submit(t, "%s ; win v3 %s %s", undo.chars, by_way_of, names) &&
           submit(t, "play game ann @ round r : rollback v4 of v3 ; win t0 %u %s", x->first_amount,
                  names);
}

/* No identifier says which of two wins with the same names a new win corrects. So either that
 * makes no difference, or staff are told. */
static void uncertain_split_is_listed(struct trial *t)
{
    struct mix x;

    mix_begin(&x, t);
    if (!send_earlier(&x)) {
        return;
    }
    const unsigned other = ++x.n_ids;

    if (!submit(t, "{play|together} game ann @ round r : win t%u {0|$} %s", other,
                x.first_names.chars) ||
        !send_earlier(&x)) {
        return;
    }
    const char *by_way_of = one_in(t, 2) ? NULL : one_in(t, 2) ? "0" : "1";
    const unsigned start = t->n_lines;

    if (!correct_both(&x, other, true, by_way_of)) {
        return;
    }
    const struct bonus_entry first = mix_find(t, 0).record.bonus;

    rewind_to(t, start);
    if (!correct_both(&x, other, false, by_way_of)) {
        return;
    }
    const struct bonus_entry second = mix_find(t, 0).record.bonus;
    const bool differ = sometimes(t, first.amount_minor != second.amount_minor,
                                  "the order of two rollbacks changes a split");

    expect(t,
           !differ ||
               (first.exception == BONUS_UNMATCHED_WIN && second.exception == first.exception),
           "a win whose split depends on that order is listed");
}

/* A win that names no bet may be the result of another bet of its round, and only share a request
 * with the rollback. So either that makes no difference, or staff are told. */
static void unnamed_correction_is_listed(struct trial *t)
{
    struct mix x;

    mix_begin(&x, t);
    if (!send_earlier(&x) || strstr(x.first_names.chars, "bet") != NULL) {
        return;
    }
    const unsigned start = t->n_lines;
    const struct text pay = expand(t, "win t0 $ %s", x.first_names.chars);

    if (!submit(t, "play game ann @ round r : %s", pay.chars)) {
        return;
    }
    const struct bonus_entry alone = mix_find(t, 0).record.bonus;

    rewind_to(t, start);
    if (!submit(t, "{play|together} game ann @ round r : rollback v1 of t2 ; %s", pay.chars)) {
        return;
    }
    const struct bonus_entry beside = mix_find(t, 0).record.bonus;
    const bool differ = sometimes(t, alone.amount_minor != beside.amount_minor,
                                  "a rollback in its request changes a win's split");

    expect(t, !differ || beside.exception == BONUS_UNMATCHED_WIN,
           "a win that is taken for a correction by its round alone is listed");
}

const struct law law_correction = {
    "an equal correction changes nothing",
    {MUTANT_PAST_WIN, MUTANT_ROOM_AT_RELEASE, MUTANT_LONE_WIN},
    {PROPERTY_AT(FEATURE_LEVEL_7, correction_changes_nothing),
     PROPERTY_AT(FEATURE_LEVEL_7, uncertain_split_is_listed),
     PROPERTY_AT(FEATURE_LEVEL_7, unnamed_correction_is_listed)},
};
