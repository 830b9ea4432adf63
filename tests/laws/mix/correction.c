/* Law 10: rolling a win back and paying the same amount in one operation changes nothing, once any
 * hold is released, and no limit gains room.
 *
 * One run corrects the win `t2` once or twice. The other only waits as long, and releases `t2` when
 * its replacement becomes available. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "tests/laws/mix/mix.h"

enum { EARLIER_MAX = 4, STEPS_MAX = 6 };

/* After each wait, correction and release of the first run. */
struct step {
    struct books books;
    uint64_t time_ms;
    bool is_held; /* the newest of the corrected wins */
};

struct story {
    struct step steps[STEPS_MAX];
    unsigned n;
    unsigned win; /* the number in the id of the newest corrected win */
};

static struct entry_ref find_win(struct trial *t, unsigned number)
{
    struct fixture *f = &t->run.memory;
    const struct text id = expand(t, "t%u", number);
    struct entry_ref win;
    struct id_space ids;
    bool found = state_id_space(&f->machine->state, slice_of("game"), slice_of("ann"), &ids,
                                &f->fault) == 0 &&
                 state_entry(&f->machine->state, ids, slice_of(id.chars), &win, &f->fault) == 1;

    assert(found);
    return win;
}

static bool is_held(struct trial *t, unsigned number)
{
    const struct entry_ref win = find_win(t, number);

    return entry_is_held(&win);
}

static void note_step(struct trial *t, struct story *s)
{
    s->steps[s->n++] = (struct step){books_now(t), t->run.memory.time_ms, is_held(t, s->win)};
}

/* Returns whether t2 still stands. */
static bool send_earlier(struct mix *x)
{
    struct trial *t = x->trial;

    for (unsigned n = chance_below(&t->chance, EARLIER_MAX + 1); n > 0; n--) {
        const struct message m = mix_any_message(x);

        /* Exception: a new win is split by the stakes before it, and passes a settle that a bet has
         * followed. So a further bet in the round can put it elsewhere than the old win. */
        if (!m.stakes_in_round || (!t->has_bonuses && !(x->drawn & 1U << FEATURE_SETTLE))) {
            mix_send(x, &m);
        }
    }
    return x->has_first_win && find_win(t, 2).transaction.rolled_by == 0;
}

/* Exception: without a reference, the win of a free spin belongs to the bonus whose spins are
 * running when it arrives. */
static bool spins_have_changed(struct mix *x)
{
    const struct entry_ref first = find_win(x->trial, 2);
    const struct purse p = mix_purse(x);

    return first.record.win_kind == WIN_FREESPIN && p.has_had_bonus && p.bonus.spins_seq != 0 &&
           (first.record.seq < p.bonus.spins_seq ||
            p.bonus.spins_until_ms <= x->trial->run.memory.time_ms);
}

static bool correct(struct mix *x, struct story *s)
{
    struct trial *t = x->trial;
    const unsigned id = ++x->n_ids;
    const struct text undo = expand(t, "rollback u%u of t%u", id, s->win),
                      pay = expand(t, "win t%u %u %s", id, x->first_amount, x->first_names.chars);
    const bool pays_first = one_in(t, 3);
    struct message m = {.route = one_in(t, 2) ? PLAY : ATOMIC};

    m.line = expand(t, "%s game ann @ round r : %s ; %s", m.route == PLAY ? "play" : "together",
                    (pays_first ? pay : undo).chars, (pays_first ? undo : pay).chars);
    if (!mix_send(x, &m)) {
        expect(t, last_verdict(t) != VERDICT_INSUFFICIENT_FUNDS, "a correction needs no funds");
        return false;
    }
    s->win = id;
    note_step(t, s);
    return true;
}

/* Exception: a bonus may expire during a hold, so no time passes then. */
static void wait_a_while(struct mix *x, struct story *s)
{
    const struct message m = mix_wait(x);

    if (!is_held(x->trial, s->win) || !mix_has_active_bonus(x)) {
        mix_send(x, &m);
    }
    note_step(x->trial, s);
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

    for (unsigned n = 1 + one_in(t, 3); n > 0; n--) {
        wait_a_while(&x, &s);
        if (spins_have_changed(&x) || !correct(&x, &s)) {
            return;
        }
    }
    wait_a_while(&x, &s);
    sometimes(t, deliver(t, release(t, expand(t, "t%u", s.win).chars)) && x.has_waited,
              "a corrected win is released on a later day");
    note_step(t, &s);
    rewind_to(t, start);
    for (const struct step *step = s.steps; step < s.steps + s.n; step++) {
        t->run.memory.time_ms = step->time_ms;
        if (!step->is_held && is_held(t, 2)) {
            deliver(t, release(t, "t2"));
        }
        expect_no_more_room(t, &step->books);
    }
    expect_books(t, &s.steps[s.n - 1].books, EVERYTHING & ~USAGE(LOST));
}

const struct law law_correction = {
    "an equal correction changes nothing",
    {MUTANT_PAST_WIN, MUTANT_ROOM_AT_RELEASE},
    {PROPERTY_AT(FEATURE_LEVEL_7, correction_changes_nothing)},
};
