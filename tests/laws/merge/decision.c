/* Laws 1 and 3 where two copies of a player disagree, and after the decision of staff. */
#include "tests/laws/merge/split.h"

/* Each follows open_alike. */
static const struct disagreement {
    const char *owner, *stray;
    int gain; /* of the owner, in whole units and without held wins */
    unsigned differences;
} disagreements[] = {
    {"bet x third ann @ 5", "bet x third ann @ 7", 0, 1},
    {"bet x third ann @ 900", "bet y third ann @ 900", -900, 0},
    {"rollback u third ann @ of x", "bet x third ann @ 7", 0, 1},
    {"rollback u third ann @ of b", "rollback v third ann @ of b", 0, 0},
    {"do office deposit id=x player=ann currency=@ amount=7 gateway=till",
     "do till deposit id=x player=ann currency=@ amount=7 gateway=till", 0, 1},
    {"cancel w bank player ann", "confirm w bank player ann", -20, 0},
    {"confirm w bank player ann", "cancel w bank player ann", 0, 0},
    {"wait 170 hour", "confirm w bank player ann", -20, 0},
    {"do office round_void id=v provider=third player=ann round=r reason=x",
     "win x third ann @ 7 bet b", 0, 1},
    {"win x third ann @ 7 bet b",
     "do office round_void id=v provider=third player=ann round=r reason=x", 3, 0},
    {"win x third ann @ 7 bet b",
     "do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x", 0, 1},
    {"do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x",
     "win x third ann @ 9 bet b", 2, 0},
    {"win x third ann @ 7",
     "do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x", 0, 0},
    {"do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x",
     "win x third ann @ 7", 0, 0},
};

/* Staff decide the one difference. Neither a repeated decision nor a merge books it again. */
static void decide(struct split *s)
{
    struct trial *t = s->t, *owner = s->copies[OWNER];
    int64_t minor = ((int64_t)chance_below(&t->chance, 3) - 1) * 5000 * minor_per_unit(t);
    struct books before = books_now(owner);
    struct cursor in = cursor_of(s->differing.base, s->differing.len);
    struct record r;

    merge_item_take(&in, &r);
    minor = r.type == COMMAND_SETTLE ? 0 : minor;
    send_decision(s, minor);
    expect(t, rise(owner, &before, NET) == minor, "a decision corrects the player once");

    /* This lets the rules accept a settle that the owner's win has stopped. */
    send_to(s, OWNER, expand(t, "{rollback z third ann @ of x|wait 1 hour}"));
    expect_repeatable(s);
    expect(t, s->results[ADOPTION_DIFFERS] == 0, "a decision ends the difference");
}

void merged_disagreement(struct trial *t)
{
    const struct disagreement *d =
        &disagreements[chance_below(&t->chance, COUNT_OF(disagreements))];
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s) && verdict_is_success(send_to(&s, OWNER, expand(t, "%s", d->owner))) &&
        verdict_is_success(send_to(&s, STRAY, expand(t, "%s", d->stray)))) {
        struct books before = books_now(s.copies[OWNER]);
        wide_sum adjusted = adjustments(s.copies[OWNER]);

        merge(&s);
        expect(t,
               rise(s.copies[OWNER], &before, NET) - rise(s.copies[OWNER], &before, HELD_WINS) ==
                   d->gain * minor_per_unit(t),
               "each transaction counts once, and a difference moves nothing");
        expect(t, s.results[ADOPTION_DIFFERS] == d->differences, "a difference is reported");
        expect_repeatable(&s);
        expect(t, s.results[ADOPTION_DIFFERS] == d->differences, "a difference is reported again");
        if (s.results[ADOPTION_DIFFERS] > 0) {
            decide(&s);
        }
        expect(t, adjustments(s.copies[OWNER]) + adjustments(s.copies[STRAY]) == adjusted,
               "providers and gateways, not the house, have the other side of the player's money");
    }
    close_copies(&s);
}

#define PAY(sender, type) "do " sender " " type " player=ann currency=@ gateway=till "
#define ROUND_VOID        "do office round_void id=v2 provider=third player=ann round=r reason=x"
#define ROLLBACK                                                                                   \
    "rollback u third ann @ of x|together third ann @ : rollback u of x ; win y 0|"                \
    "play third ann @ : rollback u of x"
#define REFUND       PAY("till", "refund") "id=x original=e amount="
#define DEPOSIT      PAY("till", "deposit") "id=x amount="
#define BOOKED       PAY("office", "deposit") "id=x amount="
#define TAKE_BACK    PAY("till", "refund") "id=u original=x"
#define VOID         "do office void provider=third player=ann original=x reason=x"
#define TOO_HIGH     "bet x third ann @ 9000000"
#define BET          "bet x third ann @ 7"
#define WIN(id, bet) "win " id " third ann @ 3 bet " bet "|play third ann @ : win " id " 3 of " bet
#define POLICY       "policy provider third "
#define ONCE         POLICY "settlement once"
#define CHECKED      POLICY "settlement {checked|once}"
#define BARRED       "rollback t third ann @ of x"

/* Amounts are the player's gains in whole units. */
static const struct ruling {
    const char *before[3], *stray; /* two lines for the owner, and one for the stray */
    int64_t decided;
    const char *undo;
    int64_t undone;         /* with `between` */
    const char *between[2]; /* lines for the owner that precede the undo */
} rulings[] = {
    {{"bet x third ann @ 5"}, "bet x third ann @ 7", -2, "{" ROLLBACK "|" VOID "}", .undone = 7},
    {{"bet x third ann @ 5"},
     "bet x third ann @ 7",
     -2,
     "rollback u third nobody @ of x",
     .undone = 0},
    {{"bet x third ann @ 5"},
     "bet x third ann @ 7",
     -2,
     "together third ann @ : rollback u of x ; bet y 9000000",
     .undone = 0},
    {{"bet x third ann @ 5 round r"}, "bet x third ann @ 7 round r", -2, ROUND_VOID, .undone = 17},
    {{"bet x third ann @ 9000000"}, "bet x third ann @ 7", -7, "{" ROLLBACK "}", .undone = 7},
    {{"bet x third ann @ 9000000 round r"},
     "bet x third ann @ 7 round r",
     -7,
     ROUND_VOID,
     .undone = 17},
    {{"bet x third ann @ 7"},
     "bet x third ann @ 9000000",
     7,
     "{" ROLLBACK "|" VOID "}",
     .undone = 0},
    {{"rollback t third ann @ of x"}, "bet x third ann @ 7", -7, "{" ROLLBACK "}", .undone = 7},
    {{"win x third ann @ 5"}, "win x third ann @ 7", 2, "{" ROLLBACK "|" VOID "}", .undone = -7},
    {{"do office round_void id=v provider=third player=ann round=r reason=x"},
     "win x third ann @ 7 bet b",
     7,
     "{" ROLLBACK "}",
     .undone = -7},
    {{DEPOSIT "5"},
     DEPOSIT "7",
     2,
     PAY("till", "{refund|chargeback}") "id=u original=x {amount=7|}",
     .undone = -7},
    {{DEPOSIT "7"}, DEPOSIT "5", -2, TAKE_BACK, .undone = -5},
    {{BOOKED "7"}, DEPOSIT "7", 0, PAY("{till|office}", "refund") "id=u original=x", .undone = -7},
    {{BOOKED "5"}, DEPOSIT "7", 2, TAKE_BACK, .undone = -7},
    {{BOOKED "5"}, DEPOSIT "7", 7, TAKE_BACK, .undone = -7},
    {{"update ann frozen yes", DEPOSIT "7"},
     DEPOSIT "7",
     7,
     "{" PAY("till", "refund") "id=u original=x|payment till refunded u of x @ 7}",
     .undone = -7},
    {{REFUND "5"},
     REFUND "7",
     -2,
     "{do till reversal original=x player=ann gateway=till|payment till reinstated x of e}",
     .undone = 7},
    {{"withdraw x ann @ 5 via till", NULL, "withdraw x ann @ 7 via till"},
     "confirm x till player ann",
     -7,
     "confirm x till player ann",
     .undone = 0},
    {{REFUND "5"}, REFUND "7", -2, PAY("till", "refund") "id=u original=e", .undone = -93},
    {{REFUND "5"}, REFUND "7", -2, "payment till partly_reinstated x of e @ 3", .undone = 4},
    {{REFUND "5"}, REFUND "7", -2, "payment till partly_reinstated x of e @ 6", .undone = 1},
    {{REFUND "5"}, REFUND "7", -2, "payment till partly_reinstated x of e @ 5", .undone = 2},
    {{REFUND "900"}, REFUND "7", -7, "payment till partly_reinstated x of e @ 3", .undone = 4},
    {{REFUND "900"},
     REFUND "7",
     -7,
     "{do till reversal original=x player=ann gateway=till|payment till reinstated x of e}",
     .undone = 7},
    {{REFUND "900"},
     REFUND "7",
     -7,
     "payment till reinstated x of e",
     7,
     {"payment till partly_reinstated x of e @ 3"}},
    {{TOO_HIGH}, BET, -7, VOID, .undone = 7},
    {{TOO_HIGH}, BET, -7, "{" ROLLBACK "}", 7, {VOID}},

    /* What refers to a decided bet or win goes by the decision. */
    {{TOO_HIGH}, BET, -7, "{" WIN("w", "x") "}", 3, {CHECKED}},
    {{BARRED}, BET, -7, "{" WIN("w", "x") "}", 3, {CHECKED}},
    {{TOO_HIGH}, "bet x third ann @ 0 kind freespin", 0, "{" WIN("w", "x") "}", 3, {CHECKED}},
    {{TOO_HIGH}, BET, -7, "win w third ann @ 3 bet x", 3, {POLICY "require_session yes"}},
    {{TOO_HIGH}, BET, 0, "{" WIN("w", "x") "}", 0, {CHECKED}},
    {{BET}, TOO_HIGH, 7, "{" WIN("w", "x") "}", 0, {CHECKED}},
    {{TOO_HIGH}, BET, -7, "{" WIN("w2", "x") "|" ROLLBACK "}", 3, {ONCE, "{" WIN("w", "x") "}"}},
    {{TOO_HIGH}, BET, -7, "{" WIN("w", "x") "}", 7, {CHECKED, "{" ROLLBACK "|" VOID "}"}},
    {{TOO_HIGH " round r"}, BET " round r", -7, ROUND_VOID, 17, {"win w third ann @ 3 bet x"}},
    {{TOO_HIGH " round r"}, BET " round r", -7, "win w third ann @ 3 bet x", 17, {ROUND_VOID}},
    {{BARRED},
     "win x third ann @ 7 bet b",
     7,
     "{" WIN("w", "b") "|rollback u third ann @ of b}",
     0,
     {ONCE}},
    {{BARRED},
     "win x third ann @ 7 bet b",
     7,
     "{play third ann @ round r settles_round : win w 3|"
     "do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x}",
     .undone = 0},
    {{BARRED}, "win x third ann @ 7 bet b", 7, "{" WIN("w", "b") "}", -4, {ONCE, "{" ROLLBACK "}"}},
    {{"win x third ann @ 5 bet b"},
     "win x third ann @ 7 bet b",
     2,
     "{" WIN("w", "b") "}",
     -4,
     {ONCE, "{" ROLLBACK "}"}},
};

/* Law 1 after a decision, and law 3 for the id that was decided. */
void merged_decision(struct trial *t)
{
    const struct ruling *r = &rulings[chance_below(&t->chance, COUNT_OF(rulings))];
    struct split s = {.t = t};
    unsigned n_unmerged = 0;

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s) && send_split(&s, BOTH, expand(t, "deposit e ann @ 100 via till"), false) &&
        last_verdict(t) == VERDICT_APPLIED) {
        n_unmerged = s.copies[OWNER]->n_lines;
        for (unsigned i = 0; i < COUNT_OF(r->before); i++) {
            if (r->before[i] != NULL) {
                send_to(&s, i < 2 ? OWNER : STRAY, expand(t, "%s", r->before[i]));
            }
        }
        bool accepted = verdict_is_success(send_to(&s, STRAY, expand(t, "%s", r->stray)));

        if (accepted || strstr(r->stray, "9000000") != NULL) {
            /* A third copy has the owner's outcome itself, or adopts it. */
            n_unmerged = one_in(t, 2) ? s.copies[OWNER]->n_lines : n_unmerged;
            merge(&s);
        }
    }
    if (sometimes(t, s.results[ADOPTION_DIFFERS] == 1U + (r->before[2] != NULL),
                  "staff decide a difference")) {
        /* A third copy would adopt two distinct payments without a difference. */
        const bool is_distinct =
            r->decided == 7 && r->before[0] != NULL && strstr(r->before[0], BOOKED) != NULL;

        if (one_in(t, 3) && !is_distinct &&
            (r->decided != 0 || strstr(r->stray, "freespin") != NULL)) {
            send_decision(&s, r->decided * minor_per_unit(t));
            restore_owner(&s, n_unmerged);
            merge(&s);
            sometimes(t, true, "a second merge brings the decision to a third copy");
        }
        struct trial *owner = s.copies[OWNER];
        struct text undo = expand(t, "%s", r->undo);
        struct books before = books_now(owner);
        wide_sum adjusted = adjustments(owner) + adjustments(s.copies[STRAY]);
        int64_t unit = minor_per_unit(t);

        if (is_distinct) {
            send_choice(&s, (struct merge_decision){MERGE_OTHER, 0});
        } else {
            send_decision(&s, r->decided * unit);
        }
        send_to(&s, OWNER, expand(t, "%s", r->stray));
        expect(t, rise(owner, &before, NET) == r->decided * unit, "a resend moves nothing");
        for (unsigned i = 0; i < COUNT_OF(r->between) && r->between[i] != NULL; i++) {
            send_to(&s, OWNER, expand(t, "%s", r->between[i]));
        }
        for (unsigned i = 0; i < 2; i++) {
            send_to(&s, OWNER, undo);
            send_to(&s, OWNER, expand(t, "%s", r->stray));
            expect(t, rise(owner, &before, NET) == (r->decided + r->undone) * unit,
                   "an undo takes the decision into account, once");
        }
        expect(t, adjustments(owner) + adjustments(s.copies[STRAY]) == adjusted,
               "the house keeps nothing of a decision");
        expect_repeatable(&s);
    }
    close_copies(&s);
}

/* Only the first stray has paid a withdrawal out. It is lost, and returns after the second merge.
 */
void payout_merged_twice(struct trial *t)
{
    const int64_t paid = 20 * minor_per_unit(t);
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (sometimes(t, open_alike(&s), "an earlier merge has taken a payout")) {
        const unsigned n_unmerged = s.copies[OWNER]->n_lines;
        const struct books before = books_now(s.copies[OWNER]);

        send_to(&s, OWNER, expand(t, "cancel w bank player ann"));
        send_to(&s, STRAY, expand(t, "confirm w bank player ann"));
        struct trial *first = trial_copy(s.copies[STRAY], s.copies[STRAY]->n_lines);

        merge(&s);
        restore_owner(&s, n_unmerged);
        merge(&s);
        const wide_sum adjusted = adjustments(s.copies[OWNER]);

        send_decision(&s, -paid);
        expect(t, adjustments(s.copies[OWNER]) == adjusted, "the gateway's account has the payout");
        trial_close(s.copies[STRAY]);
        s.copies[STRAY] = first;
        merge(&s);
        expect(t, rise(s.copies[OWNER], &before, NET) == -paid, "a payout is taken once");
    }
    close_copies(&s);
}

/* The stray's bonus has paid a whole stake, so both decisions are 0. */
void bonus_stake_merged_twice(struct trial *t)
{
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    const bool ready = open_alike(&s);
    const unsigned n_unmerged = s.copies[OWNER]->n_lines;
    const struct books staked = books_now(s.copies[STRAY]);

    send_to(&s, STRAY, expand(t, "bonus g office ann @ 50 wagering 10 spend bonus_first"));
    bool accepted = verdict_is_success(send_to(&s, STRAY, expand(t, BET " round q")));

    if (sometimes(t, ready && accepted && rise(s.copies[STRAY], &staked, NET) == 0,
                  "an earlier merge has decided a bonus stake")) {
        const bool is_undone = one_in(t, 2);
        const int64_t unit = minor_per_unit(t);

        merge(&s);
        send_decision(&s, 0);
        if (is_undone) {
            send_to(&s, OWNER, expand(t, "{" ROLLBACK "|" VOID "}"));
        }
        restore_owner(&s, n_unmerged);
        merge(&s);
        struct trial *owner = s.copies[OWNER];
        const struct books before = books_now(owner);
        const wide_sum owed = account_balance(owner, ACCOUNT_PROVIDER, "third");

        send_decision(&s, 0);
        expect(t,
               account_balance(owner, ACCOUNT_PROVIDER, "third") - owed ==
                   (is_undone ? 0 : 7 * unit),
               "the provider's account has a bonus stake that stands");
        send_to(&s, OWNER, expand(t, "win y2 third ann @ 3 bet x round q"));
        expect(t, is_undone || rise(owner, &before, HELD_WINS) == 3 * unit,
               "a win for the bonus stake is held");
    }
    close_copies(&s);
}
