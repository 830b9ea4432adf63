/* A decision in a merge pays a win that staff may have settled on the owner. */
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "tests/laws/merge/split.h"

/* Voids or releases the settle that now stands in round r. */
static bool review(struct split *s, const char *command)
{
    struct fixture *f = &s->copies[OWNER]->run.memory;
    const struct state *state = &f->machine->state;
    struct record settle;
    struct round round;

    return state_round(state, slice_of("third"), slice_of("ann"), slice_of("r"), &round,
                       &f->fault) == 1 &&
           state_record(state, round.provisional.seq, &settle, &f->fault) == 0 &&
           send_to(s, OWNER,
                   expand(s->t, "do office %s provider=third player=ann original=%.*s", command,
                          (int)settle.id.len, settle.id.base)) == VERDICT_APPLIED;
}

/* Buries the owner's settle under a later one, or rarely under very many entries. */
static void bury(struct split *s)
{
    enum { MANY = 10001 };

    if (one_in(s->t, 3)) {
        send_to(s, OWNER, expand(s->t, "bet e third ann @ 0 round e kind freespin"));
        send_to(s, OWNER,
                expand(s->t, "do office settle id=n provider=third player=ann currency=@ amount=20 "
                             "round=e reason=x"));
        send_to(
            s, OWNER,
            expand(s->t, "do office void provider=third player=ann original=n:settle reason=x"));
    }
    for (unsigned n = one_in(s->t, 100) ? MANY : 0; n > 0; n--) {
        const struct text id = expand(s->t, "many%u", n);

        send_command(s, OWNER,
                     &(struct command){.type = COMMAND_WIN,
                                       .principal = slice_of("third"),
                                       .id = slice_of(id.chars),
                                       .player = slice_of("ann"),
                                       .currency = slice_of(s->t->currency)});
        s->copies[OWNER]->n_lines--; /* too many to print */
    }
}

/* Leaves the stray with a win x of 7 that the owner has barred, and the owner with a settle.
 * Returns the whole units of it that no win has replaced, or -1. */
static int disagree(struct split *s, bool has_bonus, int *settled)
{
    struct trial *t = s->t;
    const bool is_misnamed = one_in(t, 4);
    const char *bet = has_bonus ? "c" : "b";
    int left = is_misnamed ? 7 : 1 + (int)chance_below(&t->chance, 12);

    *settled = left;
    send_to(s, OWNER, expand(t, "policy provider third shortfall {debt|clamp|reject}"));
    send_to(s, OWNER, expand(t, "rollback t third ann @ of x"));
    if (has_bonus) { /* the settle then has a bonus part */
        s->copies[OWNER]->has_bonuses = true;
        send_to(s, OWNER, expand(t, "win lost third ann @ 0 round r"));
        send_to(s, OWNER, expand(t, "bonus g office ann @ 12 wagering {1|10} spend bonus_first"));
        send_to(s, OWNER, expand(t, "bet c third ann @ 10 round r"));
    }
    if (send_to(s, OWNER,
                expand(t,
                       "do office settle id=m provider=third player=ann currency=@ amount=%d "
                       "round=r reason=x %s",
                       left, has_bonus || one_in(t, 2) ? expand(t, "bet=%s", bet).chars : "")) !=
        VERDICT_APPLIED) {
        return -1;
    }
    if (!one_in(t, 3)) {
        review(s, "win_release");
    }
    if (one_in(t, 3) &&
        send_to(s, OWNER, expand(t, "win y third ann @ 3 bet %s", bet)) == VERDICT_APPLIED) {
        left = MAX(left - 3, 0);
    }
    if (one_in(t, 2)) {
        long long units = books_now(s->copies[OWNER]).of[AVAILABLE] / minor_per_unit(t);

        send_to(s, OWNER, expand(t, "bet all third ann @ %lld", units));
    }
    bury(s);
    if (is_misnamed) {
        send_to(s, STRAY, expand(t, "bet z third ann @ 0 round z kind freespin"));
    }
    struct text win =
        expand(t, "win x third ann @ 7 %s",
               expand(t, is_misnamed ? "{bet z|round z}"
                                     : "{bet b|round r|bet b round q|round q|kind promo|}")
                   .chars);

    return send_to(s, STRAY, win) == VERDICT_APPLIED ? left : -1;
}

void merged_settle(struct trial *t)
{
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    const bool ready = open_alike(&s), has_bonus = one_in(t, 3);
    const int64_t others_held = books_now(s.copies[OWNER]).of[HELD_WINS];
    int settled = 0;
    const int64_t left = (ready ? disagree(&s, has_bonus, &settled) : -1) * minor_per_unit(t);

    if (left >= 0) {
        merge(&s);
    }
    if (sometimes(t, s.results[ADOPTION_DIFFERS] == 1, "staff decide a win beside a settle")) {
        struct trial *owner = s.copies[OWNER];
        const struct books before = books_now(owner);
        const wide_sum adjusted = adjustments(owner);
        int64_t won = 7 * minor_per_unit(t);

        send_decision(&s, won);
        expect(t,
               books_now(owner).of[HELD_WINS] == others_held + left &&
                   rise(owner, &before, WORTH) == won,
               "a settle is held beside a decided win that may be its own");
        sometimes(t, rise(owner, &before, DEBT) > 0, "holding a spent settle leaves debt");
        sometimes(t, rise(owner, &before, BONUS_VALUE) < 0, "a settle's bonus part is held again");
        expect_repeatable(&s);
        if (one_in(t, 2)) {
            send_to(&s, OWNER, expand(t, "policy provider third shortfall debt"));
            send_to(&s, OWNER, expand(t, "rollback u third ann @ of x"));
            won = 0;
        }
        bool releases = one_in(t, 2);

        expect(t, left == 0 || review(&s, releases ? "win_release" : "void reason=x"),
               "staff can release or void the held settle");
        won -= releases ? 0 : left;
        expect(t,
               books_now(owner).of[HELD_WINS] == others_held && rise(owner, &before, WORTH) == won,
               "the player has the win and the settle as staff have found them");
        expect(t,
               rise(owner, &before, SHORTFALL) == 0 &&
                   (has_bonus || adjustments(owner) == adjusted),
               "the provider, not the house, has the other side of both");
        send_to(&s, OWNER, expand(t, "policy provider third shortfall debt"));
        if (send_to(&s, OWNER, expand(t, "rollback v third ann @ of y")) == VERDICT_APPLIED) {
            sometimes(t, left == 0, "the win that had replaced the settle is rolled back");
            const int64_t held = books_now(owner).of[HELD_WINS] - others_held;

            expect(t, rise(owner, &before, WORTH) - held <= won - 3 * minor_per_unit(t),
                   "the rollback of an earlier win frees no settle beside the decision");
            expect(t, rise(owner, &before, WORTH) == won - MAX(3 - settled, 0) * minor_per_unit(t),
                   "what that win had replaced is held");
        }
    }
    close_copies(&s);
}

/* The stray has the decision from an earlier merge, and only the new owner has the settle. */
void settle_beside_earlier_decision(struct trial *t)
{
    const int64_t won = 7 * minor_per_unit(t);
    struct split s = {.t = t};
    unsigned n_unmerged = 0;

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s)) {
        n_unmerged = s.copies[OWNER]->n_lines;
        send_to(&s, OWNER, expand(t, "rollback t third ann @ of x"));
        send_to(&s, STRAY, expand(t, "win x third ann @ 7 {bet b|round q|kind promo}"));
        merge(&s);
    }
    if (sometimes(t, s.results[ADOPTION_DIFFERS] == 1, "staff decide a win twice")) {
        send_decision(&s, won);
        restore_owner(&s, n_unmerged);
        const struct books before = books_now(s.copies[OWNER]);

        send_to(&s, OWNER,
                expand(t, "do office settle id=m provider=third player=ann currency=@ "
                          "amount=7 round=r reason=x"));
        merge(&s);
        send_decision(&s, won);
        expect(t,
               rise(s.copies[OWNER], &before, WORTH) == 2 * won &&
                   rise(s.copies[OWNER], &before, HELD_WINS) == won,
               "a settle is held beside the win that an earlier merge has decided");
    }
    close_copies(&s);
}

/* The decision comes first, and its win names another play. */
void settle_after_decision(struct trial *t)
{
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s)) {
        send_to(&s, OWNER, expand(t, "rollback t third ann @ of x"));
        send_to(&s, STRAY, expand(t, "win x third ann @ 7 {round q|kind promo|}"));
        merge(&s);
    }
    if (sometimes(t, s.results[ADOPTION_DIFFERS] == 1, "staff settle after a decided win")) {
        send_decision(&s, 7 * minor_per_unit(t));
        const struct books before = books_now(s.copies[OWNER]);

        expect(t,
               send_to(&s, OWNER,
                       expand(t, "do office settle id=m provider=third player=ann currency=@ "
                                 "amount={3|7} round=r reason=x")) == VERDICT_APPLIED &&
                   rise(s.copies[OWNER], &before, HELD_WINS) ==
                       rise(s.copies[OWNER], &before, WORTH),
               "a settle is held after a decided win that may be its own");
    }
    close_copies(&s);
}
