/* Two parts of law 10, for a provider that keeps changing a result between random messages:
 * a correction does not undo a void by staff, and a stake that is returned and taken again gives
 * the loss limit no room. */
#include "statemachine/machine_private.h"
#include "tests/laws/mix/mix.h"

constexpr int STEPS = 10;

static void send_any(struct mix *x)
{
    const struct message m = mix_any_message(x);

    mix_send(x, &m);
}

/* Staff's last word on the result, from what they have booked about its win `t<number>`. */
static bool is_refused(struct trial *t, unsigned number, bool was_refused)
{
    const struct entry_ref win = mix_find(t, number);
    const struct transaction row = win.transaction;
    struct fixture *f = &t->run.memory;
    struct record undo;

    /* Exception: from level 11, the void of a loss refuses nothing. */
    if (row.rolled_by != 0 && (win.record.amount_minor > 0 || t->run.level < FEATURE_LEVEL_11) &&
        state_record(&f->machine->state, row.rolled_by, &undo, &f->fault) == 0 &&
        slice_is(undo.actor, "office")) {
        return true;
    }
    return was_refused && row.released_by == 0;
}

static bool correct(struct mix *x, unsigned old, const char *names)
{
    struct trial *t = x->trial;
    const unsigned id = ++x->n_ids;
    struct message m = {.route = one_in(t, 2) ? PLAY : ATOMIC, .credits = {{id}, 1}};
    struct text steps[2];

    steps[0] = expand(t, "rollback u%u of t%u", id, old);
    steps[1] = expand(t, "win t%u {0|$|%u} %s", id, x->first_amount, names);
    shuffle(t, steps, 2);
    m.line = expand(t, "%s game ann @ round r : %s ; %s", m.route == PLAY ? "play" : "together",
                    steps[0].chars, steps[1].chars);
    return mix_send(x, &m);
}

/* `names` is a pattern for the bet and kind of each new win. NULL keeps those of the first. */
static void correct_voided_win(struct trial *t, const char *names)
{
    unsigned newest = 2;
    bool refused = false;
    struct mix x;

    mix_begin(&x, t);
    for (unsigned i = 0; i < STEPS && x.has_first_win; i++) {
        optional(
            t,
            "{do office {void|void|win_release} provider=game player=ann original=t%u reason=x|||}",
            newest);
        if (one_in(t, 2)) {
            send_any(&x);
            continue;
        }
        const bool follows = refused;

        refused = is_refused(t, newest, refused);
        if (!correct(&x, newest, names != NULL ? names : x.first_names.chars)) {
            continue;
        }
        const bool by_zero = mix_find(t, newest).record.amount_minor == 0;

        newest = x.n_ids;
        const struct entry_ref win = mix_find(t, newest);

        if (refused) { /* the player has what a settle has paid in any case */
            expect(t, win.record.held || win.record.amount_minor == win.transaction.prepaid_minor,
                   "only staff make a result available that they have voided");
            sometimes(t, follows && by_zero && win.record.held,
                      "a voided win returns by way of zero");
        }
        sometimes(t, follows && !refused && !win.record.held && win.record.amount_minor > 0,
                  "a release ends the doubt about a voided win");
    }
}

static void void_outlasts_corrections(struct trial *t)
{
    correct_voided_win(t, NULL);
}

static void void_outlasts_other_names(struct trial *t)
{
    correct_voided_win(t, "{bet t1|} {kind jackpot|kind promo||}");
}

/* In each period: the cash that the stake's movements have paid the player, plus what they have
 * added to the loss. Below zero, the player has lost money that the limit does not know. */
struct margins {
    int64_t minor[LIMIT_PERIODS];
    uint32_t day;
};

static void add_movement(struct mix *x, const struct books *before, struct margins *margins)
{
    struct trial *t = x->trial;
    const uint32_t day = mix_purse(x).day;

    for (enum limit_period p = 0; p < LIMIT_PERIODS; p++) {
        if (period_of_day(p, day) != period_of_day(p, margins->day)) {
            margins->minor[p] = 0;
        }
        margins->minor[p] += rise(t, before, NET) + rise(t, before, LOST + p);
        expect(t, margins->minor[p] >= 0,
               "a stake that is taken again gives the loss limit no room");
    }
    margins->day = day;
}

static void retaken_stake_is_a_loss(struct trial *t)
{
    struct margins margins = {.day = 0};
    unsigned refund = 0;
    struct mix x;

    mix_begin(&x, t);
    const struct text stake = expand(t, "t%u", mix_any_bet(&x));

    x.bets.n = 0; /* no other message returns it */
    for (unsigned i = 0; i < STEPS; i++) {
        if (one_in(t, 2)) {
            send_any(&x);
            continue;
        }
        submit(t, "expire");
        const struct books before = books_now(t);
        const struct text id = expand(t, "u%u", ++x.n_ids);

        if (!deliver(t, refund == 0 ? rollback(t, any_route(t), id.chars, stake.chars)
                                    : undo_rollback(t, id.chars, expand(t, "u%u", refund).chars))) {
            continue;
        }
        /* Exception: a new split or a conversion moves cash that is neither lost nor won. */
        if (bonuses_changed(t, &before)) {
            return;
        }
        sometimes(t, rise(t, &before, NET) < 0 && mix_purse(&x).day != margins.day,
                  "a stake is taken again on a later day");
        add_movement(&x, &before, &margins);
        refund = refund == 0 ? x.n_ids : 0;
    }
}

const struct law law_void = {
    "a correction undoes no void",
    {MUTANT_FORGET_VOID},
    {PROPERTY_AT(FEATURE_LEVEL_8, void_outlasts_corrections)},
};

const struct law law_renamed_void = {
    "a correction under other names undoes no void",
    {MUTANT_FORGET_VOID},
    {PROPERTY_AT(FEATURE_LEVEL_9, void_outlasts_other_names)},
};

const struct law law_retake = {
    "a stake that is taken again is a loss",
    {MUTANT_FREE_RETAKE},
    {PROPERTY_AT(FEATURE_LEVEL_8, retaken_stake_is_a_loss)},
};
