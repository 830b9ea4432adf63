/* Single cases of law 3 across a merge, where two senders report under one id. See report.c. */
#include "statemachine/machine_private.h"
#include "statemachine/state/state_dialect.h"
#include "tests/laws/merge/split.h"

#define PAY(sender, type) "do " sender " " type " player=ann currency=@ gateway=till id=x amount="
#define OFFICE(amount)    PAY("office", "deposit") #amount
#define TILL(amount)      PAY("till", "deposit") #amount
#define STAFF(amount)     "key 1 platform clerk", PAY("clerk", "deposit") #amount " key=1 staff=yes"
#define REFUND(sender, amount) PAY(sender, "refund") #amount " original=e"
#define DISPUTE(of)                                                                                \
    "do office chargeback player=ann currency=@ gateway=till id=c amount=3 original=" of
#define REVERSE(sender, id) "do " sender " reversal player=ann gateway=till original=" id
#define WITHDRAW(sender)    PAY(sender, "withdrawal") "5"
#define CONFIRM(sender)     "confirm x " sender " player ann"
#define CORRECT             "do office correction id=twice player=ann currency=@ amount=-7 reason=x"
#define SHARE               "policy gateway till shared_ids yes"
#define RECEIVE             "payment till received x @ 7"
#define TAKE_BACK(sender) "do " sender " refund player=ann currency=@ gateway=till id=t original=x"
#define REFUNDED(amount)  "payment till refunded u of x @ " #amount
#define CAPTURE_FAILED    "payment till refunded f of x @ 7 capped capture_failed"
#define RECEIVE_FOR_ANN   "payment till received x @ 7 player ann"
#define DISPUTED          "payment till disputed c of x @ 3"
#define ASSIGN            "payment till staff_assign x player ann key k"

enum { LINES = 6, DECISIONS_MAX = 2 };
enum {
    AMOUNT = 1 << MERGE_AMOUNT,
    SAME = 1 << MERGE_SAME,
    SAME_WITH_AMOUNT = 1 << MERGE_SAME_WITH_AMOUNT,
    OTHER = 1 << MERGE_OTHER,
};

/* Both copies have the deposit e. Amounts are the player's gains in whole units. */
static const struct story {
    const char *claim;
    const char *lines[COPIES][LINES];
    int gain;
    unsigned differences;       /* in the first merge */
    unsigned choices;           /* of the last one, if the story states them */
    int decided;                /* for the same payment, if the owner offers that */
    const char *between[LINES]; /* for the owner, just before the first merge */
    const char *longer[LINES];  /* a later backup of the stray has these too, and is merged */
    const char *first[LINES];   /* all that a later owner has of the story */
    const char *later[LINES];   /* for the last owner */
    unsigned later_owners;      /* each gets the one before as its stray */
    int decided_again;          /* in any of these merges */
    bool is_listed_again;       /* although that decision is 0 */
    bool refunds_assignment;    /* at the end, without an amount */
    bool is_other;              /* the first decision */
    bool is_replaced;           /* the stray, by one that has only the longer lines */
} stories[] = {
    {"a duplicate that was taken back before shared_ids is not taken again",
     {{SHARE}, {OFFICE(7), TILL(7), CORRECT, SHARE}},
     .gain = 7},
    {"the same holds if the owner has one of the reports",
     {{PAY("{office|till}", "deposit") "7", SHARE}, {OFFICE(7), TILL(7), CORRECT, SHARE}},
     .gain = 7},
    {"the same holds if staff have booked the payment on the owner",
     {{STAFF(7)}, {OFFICE(7), TILL(7), CORRECT}},
     .gain = 7},
    {"a third sender's report may be one of the stray's two",
     {{OFFICE(7)}, {"key 1 platform shop", PAY("shop", "deposit") "7", TILL(7), CORRECT}},
     .gain = 7,
     .differences = 1},
    {"a report that gains a twin replaces the decision about it",
     {{TILL(5)}, {OFFICE(7)}},
     .gain = 12,
     .differences = 1,
     .decided = 2,
     .longer = {TILL(5)}},

    {"the reversal of another refund leaves the owner's refund",
     {{REFUND("office", 5)}, {REFUND("till", 7), REVERSE("till", "x")}},
     .gain = -5,
     .differences = 1,
     .is_other = true},
    {"the reversal of the same refund returns it",
     {{REFUND("office", 5)}, {REFUND("till", 5), REVERSE("till", "x")}},
     .differences = 1},
    {"the owner's reversal may be meant for the report that the stray has kept",
     {{REFUND("office", 5), REVERSE("office", "x")},
      {REFUND("till", 5), REFUND("office", 5), REVERSE("office", "x")}},
     .differences = 1},
    {"the reversal of a duplicate does not discard the owner's partial reversal",
     {{"payment till disputed c of e @ 3", "payment till partly_reinstated c of e @ 1"},
      {DISPUTE("e"), "payment till disputed c of e @ 3", REVERSE("till", "c")}},
     .gain = -1,
     .differences = 1,
     .later = {"do office correction id=back player=ann currency=@ amount=3 reason=x"}},
    {"a won dispute follows its partial reversal beside a reversed duplicate",
     {{NULL},
      {"payment till disputed c of e @ 3", DISPUTE("e"), REVERSE("office", "c"),
       "payment till partly_reinstated c of e @ 1", "payment till reinstated c of e"}},
     .gain = 0},
    {"a partial reversal of a platform's chargeback reaches a third copy",
     {{OFFICE(7), DISPUTE("x")},
      {RECEIVE_FOR_ANN, DISPUTED, "payment till partly_reinstated c of x @ 1"}},
     .gain = 6,
     .differences = 1,
     .later_owners = 1},
    {"the confirmation of the same withdrawal pays it out",
     {{WITHDRAW("office")}, {WITHDRAW("till"), CONFIRM("till")}},
     .gain = -5,
     .differences = 1},
    {"the owner may have paid out the report that the stray has cancelled",
     {{WITHDRAW("office"), CONFIRM("office")},
      {WITHDRAW("office"), WITHDRAW("till"), "cancel x office player ann", CONFIRM("till")}},
     .gain = -5,
     .differences = 1},

    {"the platform's reversal finds its chargeback beside an assigned payment",
     {{NULL}, {RECEIVE, ASSIGN, OFFICE(5), DISPUTE("x"), REVERSE("office", "c")}},
     .gain = 12},
    {"a later report of an adopted assignment moves nothing",
     {{NULL}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .later = {OFFICE(7)}},
    {"an adopted assignment does not take the platform's ids for its disputes",
     {{RECEIVE, ASSIGN}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 1,
     .later = {"do office refund player=ann currency=@ gateway=till id=c amount=3 original=e"}},
    {"a payment that is open on the owner is not credited beside its other report",
     {{OFFICE(7), RECEIVE}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later = {ASSIGN}},
    {"a report that both copies have does not assign an open payment",
     {{RECEIVE, OFFICE(7), SHARE}, {RECEIVE, OFFICE(7), SHARE}},
     .gain = 7},
    {"an assignment corrects the amount of its other report",
     {{OFFICE(5)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .decided = 2},
    {"staff decide whether a stray has taken back the duplicate that a merge has",
     {{OFFICE(7)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .longer = {OFFICE(7), CORRECT},
     .decided_again = 7},
    {"staff decide again what a merge has taken back",
     {{OFFICE(7)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later_owners = 1,
     .decided_again = -7},
    {"a dispute that both senders have reported is returned once",
     {{OFFICE(7), DISPUTE("x")}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later = {REVERSE("office", "c"), "payment till reinstated c of x"}},
    {"a dispute reaches the player of a payment that was open on the owner",
     {{OFFICE(7), RECEIVE}, {RECEIVE_FOR_ANN}},
     .gain = 4,
     .differences = 1,
     .later = {DISPUTED}},
    {"a payment that the player has is not assigned after a merge",
     {{OFFICE(7), RECEIVE}, {NULL}},
     .gain = 7,
     .later = {ASSIGN}},
    {"a later report of a payment that was rejected and assigned moves nothing",
     {{NULL}, {"update ann frozen yes", RECEIVE_FOR_ANN, "update ann frozen no", ASSIGN}},
     .gain = 7,
     .later = {OFFICE(7)}},
    {"a payment that the owner's house has refunded leaves the player nothing",
     {{OFFICE(7), RECEIVE, "payment till refunded u of x @ 7"}, {RECEIVE_FOR_ANN}},
     .differences = 1},
    {"a payment that the owner cannot assign is decided by a correction",
     {{OFFICE(7), RECEIVE, "payment till staff_refund x key k"}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1},
    {"the resend of a payment that the owner could not assign moves nothing",
     {{OFFICE(7), "deposit c ann @ 1 via till"}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 8,
     .differences = 1,
     .later = {RECEIVE_FOR_ANN}},
    {"a refund by the gateway is adopted whatever its id",
     {{NULL},
      {TILL(7),
       "do till refund player=ann currency=@ gateway=till id=x:merged amount=2 original=x"}},
     .gain = 5},
    {"nobody reverses what a merge has taken back",
     {{OFFICE(7)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later = {REVERSE("office", "x:merged")}},
    {"an assignment of which the house expects a refund can be another payment",
     {{OFFICE(5)},
      {RECEIVE, "payment till refunded u of x @ 2", "payment till staff_refund x key k",
       "payment till reinstated u of x", ASSIGN}},
     .gain = 12,
     .differences = 1,
     .is_other = true},
    {"a dispute counts once if a resend has equated the reports of its payment",
     {{OFFICE(7), DISPUTE("x"), "restore closed", "open resend", RECEIVE_FOR_ANN, "open"},
      {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 4},
    {"only the assignment that has replaced an entry by staff is listed",
     {{OFFICE(7)}, {STAFF(5), RECEIVE_FOR_ANN, ASSIGN}},
     .gain = 14,
     .differences = 1,
     .is_other = true},

    {"two reports that agree need no amount",
     {{OFFICE(7)}, {RECEIVE, REFUNDED(2), ASSIGN}},
     .gain = 5,
     .differences = 1,
     .choices = SAME | SAME_WITH_AMOUNT | OTHER},
    {"a difference that equals the listed amount is not another payment",
     {{OFFICE(5)}, {RECEIVE, REFUNDED(5), ASSIGN}},
     .gain = 2,
     .differences = 1,
     .choices = SAME_WITH_AMOUNT | OTHER,
     .decided = 2},
    {"a duplicate that staff have refunded is not taken back again",
     {{OFFICE(7), RECEIVE, TAKE_BACK("office")}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .choices = SAME_WITH_AMOUNT | OTHER,
     .decided = 7,
     .later_owners = 1},
    {"a duplicate that staff have corrected is not taken back again",
     {{OFFICE(7), RECEIVE, CORRECT}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .choices = SAME_WITH_AMOUNT | OTHER,
     .decided = 7,
     .later_owners = 1},
    {"a refund that two senders have reported under different ids counts once",
     {{OFFICE(7), TAKE_BACK("office") " amount=2"}, {RECEIVE, REFUNDED(2), ASSIGN}},
     .gain = 5,
     .differences = 1,
     .choices = SAME_WITH_AMOUNT | OTHER,
     .decided = 2},
    {"a payment that the owner cannot assign is not offered as the same",
     {{OFFICE(7), "deposit c ann @ 1 via till"}, {RECEIVE, REFUNDED(2), DISPUTED, ASSIGN}},
     .gain = 3,
     .differences = 1,
     .choices = AMOUNT,
     .decided = -5,
     .later = {RECEIVE_FOR_ANN, REFUNDED(2), DISPUTED}},
    {"the resend of a rejected payment that the owner could not assign is not set aside",
     {{OFFICE(7), "deposit c ann @ 1 via till"},
      {"update ann frozen yes", RECEIVE_FOR_ANN, "update ann frozen no", DISPUTED, ASSIGN}},
     .gain = 5,
     .differences = 1,
     .decided = -3,
     .later = {RECEIVE_FOR_ANN, ASSIGN}},
    {"the assignments of one payment take one amount",
     {{OFFICE(7), RECEIVE, "payment till staff_refund x key k"},
      {RECEIVE, REFUNDED(2), ASSIGN, "payment till reinstated u of x"}},
     .differences = 2,
     .decided = -7},
    {"the owner's assignment is compared as the whole payment",
     {{RECEIVE, REFUNDED(2), ASSIGN}, {OFFICE(7)}},
     .gain = 5,
     .differences = 1,
     .choices = SAME | SAME_WITH_AMOUNT | OTHER},
    {"a duplicate that staff have refunded on the stray needs an amount",
     {{RECEIVE, ASSIGN}, {OFFICE(7), RECEIVE, TAKE_BACK("office")}},
     .gain = 7,
     .differences = 1,
     .choices = SAME_WITH_AMOUNT | OTHER,
     .decided = 7},
    {"a refund cannot take what a decision has paid back of a correction",
     {{OFFICE(7), CORRECT}, {TILL(7)}},
     .differences = 1,
     .decided = 7,
     .later = {TAKE_BACK("office")}},
    {"the same holds if a real refund precedes the correction",
     {{OFFICE(7), "do office refund player=ann currency=@ gateway=till id=q original=x amount=2",
       CORRECT},
      {TILL(7)}},
     .differences = 1,
     .decided = 7,
     .later = {TAKE_BACK("office")}},
    {"the same holds on a third copy",
     {{OFFICE(7), CORRECT}, {TILL(7)}},
     .differences = 1,
     .decided = 7,
     .later_owners = 1,
     .decided_again = 7,
     .later = {TAKE_BACK("office")}},
    {"a withdrawn decision leaves the payment's cap",
     {{OFFICE(7), CORRECT}, {TILL(7)}},
     .gain = 5,
     .differences = 1,
     .decided = 7,
     .is_replaced = true,
     .longer = {OFFICE(7), TILL(7), CORRECT},
     .later = {TAKE_BACK("office") " amount=2"}},
    {"staff may have taken the duplicate back on both copies",
     {{OFFICE(7), TAKE_BACK("office")}, {RECEIVE, ASSIGN, CORRECT}},
     .gain = 7,
     .differences = 1,
     .decided = 14},
    {"a dispute that the stray's house has borne is the platform's of that payment",
     {{RECEIVE_FOR_ANN, DISPUTE("x")}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 4},
    {"that does not hold for another amount",
     {{RECEIVE_FOR_ANN, DISPUTE("x")}, {RECEIVE, "payment till disputed c of x @ 2", ASSIGN}},
     .gain = 2},
    {"the stray's reversal of a second report leaves the dispute that its house has borne",
     {{RECEIVE_FOR_ANN, DISPUTE("x")},
      {RECEIVE, DISPUTED, ASSIGN, DISPUTE("e"), REVERSE("office", "c")}},
     .gain = 4},
    {"a refund that the owner rejects does not stop the others",
     {{TILL(7), "do till refund player=ann currency=@ gateway=till id=u original=x amount=1"},
      {RECEIVE, REFUNDED(2), DISPUTED, ASSIGN}},
     .gain = 3,
     .differences = 1},
    {"the platform's wrong amount does not become the cap",
     {{TILL(7)},
      {OFFICE(5), "do office correction id=twice player=ann currency=@ amount=-5 reason=x"}},
     .differences = 1,
     .decided = 5,
     .later = {TAKE_BACK("till")}},
    {"a decision about a refund of an assignment changes the cap of the owner's deposit",
     {{RECEIVE_FOR_ANN, REFUNDED(1)}, {RECEIVE, ASSIGN, REFUNDED(2)}},
     .differences = 1,
     .decided = -1,
     .later = {TAKE_BACK("till")}},
    {"nobody guesses the rest of a payment whose duplicate has a dispute",
     {{OFFICE(7), DISPUTE("x")}, {RECEIVE, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .refunds_assignment = true},
    {"neither does a third copy if staff had taken the duplicate back",
     {{OFFICE(7), DISPUTE("x"), CORRECT}, {RECEIVE, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .decided = 7,
     .later_owners = 1,
     .refunds_assignment = true},
    {"neither does a later assignment of the payment",
     {{OFFICE(7)}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later = {"payment till reinstated c of x"},
     .refunds_assignment = true},
    {"neither does a refund of the duplicate",
     {{OFFICE(7), CORRECT}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .decided = 7,
     .later = {TAKE_BACK("office")}},
    {"neither does that refund on a third copy",
     {{OFFICE(7), CORRECT}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .decided = 7,
     .later_owners = 1,
     .later = {TAKE_BACK("office")}},
    {"a partial win after the platform's reversal stays won beside both reports",
     {{RECEIVE_FOR_ANN,
       "do office chargeback player=ann currency=@ gateway=till id=c amount=3 original=x",
       "restore closed", "open resend", DISPUTED, "open"},
      {RECEIVE, DISPUTED, ASSIGN, DISPUTE("e")}},
     .gain = 6,
     .between = {REVERSE("office", "c"), "payment till partly_reinstated c of x @ 1"}},
    {"neither does a third copy",
     {{OFFICE(7), DISPUTE("x")}, {RECEIVE, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .later_owners = 1,
     .decided_again = -7,
     .refunds_assignment = true},
    {"a stray with both reports of a dispute finds a payment that is an alias",
     {{OFFICE(7), DISPUTE("x")}, {TILL(7)}},
     .gain = 4,
     .differences = 1,
     .is_replaced = true,
     .longer = {RECEIVE, DISPUTED, ASSIGN, DISPUTE("e"), REVERSE("office", "c")}},
    {"a dispute that was won by its alias stays won beside both reports",
     {{RECEIVE_FOR_ANN, DISPUTE("x")},
      {RECEIVE, DISPUTED, ASSIGN, "payment till reinstated c of x"}},
     .gain = 8,
     .is_replaced = true,
     .longer = {RECEIVE, DISPUTED, "deposit f ann @ 1 via till", ASSIGN, DISPUTE("e"),
                REVERSE("office", "c")}},
    {"a later stray with both reports of a dispute outranks their alias",
     {{RECEIVE_FOR_ANN, DISPUTE("x")}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 5,
     .is_replaced = true,
     .longer = {RECEIVE, DISPUTED, "deposit f ann @ 1 via till", ASSIGN, DISPUTE("e"),
                REVERSE("office", "c")}},
    {"an unrelated correction leaves the payment's cap",
     {{OFFICE(7), TAKE_BACK("office"),
       "do office correction id=fee player=ann currency=@ amount=-1 reason=x"},
      {TILL(7)}},
     .gain = -1,
     .differences = 1,
     .decided = 7,
     .later = {"do office refund player=ann currency=@ gateway=till id=all original=x"}},
    {"a decision about an assignment changes the cap of the owner's deposit",
     {{TILL(9)}, {RECEIVE, ASSIGN}},
     .differences = 1,
     .decided = -2,
     .later = {TAKE_BACK("till")}},
    {"a later stray's house has borne the platform's dispute",
     {{OFFICE(7), DISPUTE("x")}, {RECEIVE, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .is_replaced = true,
     .longer = {RECEIVE, DISPUTED, ASSIGN}},
    {"the refunds of an assigned payment are adopted if its amount differs",
     {{TILL(9)}, {RECEIVE, REFUNDED(2), ASSIGN}},
     .gain = 5,
     .differences = 1,
     .decided = -2},
    {"a decided dispute does not stop the take-back of its deposit",
     {{OFFICE(7), DISPUTE("x")},
      {OFFICE(7),
       "do office chargeback player=ann currency=@ gateway=till id=c amount=4 original=x"}},
     .gain = 3,
     .differences = 1,
     .decided = -1,
     .is_replaced = true,
     .longer = {RECEIVE, "payment till disputed c of x @ 4", ASSIGN},
     .is_listed_again = true},
    {"a won dispute stays won after a late event",
     {{DISPUTE("e")}, {"payment till disputed c of e @ 3", "payment till reinstated c of e"}},
     .differences = 1,
     .later = {"payment till partly_reinstated c of e @ 1"}},
    {"a partial reversal follows the decided amount of its dispute",
     {{DISPUTE("e")},
      {"payment till disputed c of e @ 4", "payment till partly_reinstated c of e @ 2"}},
     .gain = -2,
     .differences = 1,
     .decided = -1},
    {"a reversed report takes no amount",
     {{DISPUTE("e"), REVERSE("office", "c")}, {"payment till disputed c of e @ 4"}},
     .gain = -4,
     .differences = 1,
     .choices = SAME | OTHER,
     .is_other = true},
    {"a withdrawal takes no amount",
     {{WITHDRAW("office")}, {WITHDRAW("till")}},
     .differences = 1,
     .choices = SAME | OTHER},
    {"a pending withdrawal is paid out with its own amount",
     {{WITHDRAW("office")}, {PAY("till", "withdrawal") "6"}},
     .gain = -6,
     .differences = 1,
     .choices = OTHER,
     .is_other = true,
     .later = {"cancel x office player ann", CONFIRM("till")}},
    {"the platform's reversal counts for a dispute that the house has borne",
     {{OFFICE(7), DISPUTE("x"), REVERSE("office", "c")}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 7,
     .differences = 1},
    {"a third copy's report of a dispute that the house has borne counts once",
     {{OFFICE(7)}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .later_owners = 1,
     .first = {OFFICE(7), DISPUTE("x")},
     .decided_again = -7},
    {"a merge's own reversal does not return the dispute on a third copy",
     {{OFFICE(7), DISPUTE("x")}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .later_owners = 1,
     .decided_again = -7},
    {"staff decide a later stray's report of a dispute that the house has borne",
     {{OFFICE(7)}, {RECEIVE, DISPUTED, ASSIGN}},
     .gain = 4,
     .differences = 1,
     .is_replaced = true,
     .longer = {OFFICE(7), DISPUTE("x")},
     .is_listed_again = true},
    {"another stray with both reports replaces the decision about one",
     {{OFFICE(5)}, {TILL(7)}},
     .gain = 7,
     .differences = 1,
     .decided = 2,
     .is_replaced = true,
     .longer = {OFFICE(5), TILL(7), TAKE_BACK("office")}},
    {"the same payment keeps the cap on its refunds",
     {{OFFICE(7)}, {RECEIVE_FOR_ANN, REFUNDED(2) " capped"}},
     .differences = 1,
     .later = {CAPTURE_FAILED}},
    {"a failed capture is not capped at the owner's wrong amount",
     {{OFFICE(8)}, {RECEIVE_FOR_ANN, REFUNDED(1) " capped"}},
     .gain = 6, /* staff review it */
     .differences = 1,
     .decided = -1,
     .later = {CAPTURE_FAILED}},
    {"a failed capture takes only what both copies' refunds have left",
     {{RECEIVE_FOR_ANN, REFUNDED(2) " capped"},
      {RECEIVE_FOR_ANN, "payment till refunded v of x @ 3 capped"}},
     .later = {CAPTURE_FAILED}},
    {"an assignment does not replace a report in another currency",
     {{"currency XTS 2", "do office deposit player=ann currency=XTS gateway=till id=x amount=7"},
      {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .choices = OTHER,
     .is_other = true},
    {"nobody reverses on a third copy what a merge has taken back",
     {{OFFICE(7)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later_owners = 1,
     .decided_again = -7,
     .later = {REVERSE("office", "x:merged")}},
    {"the same holds on a fourth copy",
     {{OFFICE(7)}, {RECEIVE, ASSIGN}},
     .gain = 7,
     .differences = 1,
     .later_owners = 2,
     .decided_again = -7,
     .later = {REVERSE("office", "x:merged")}},
};

/* Returns whether all were applied. */
static bool send_lines(struct split *s, enum copy copy, const char *const *lines)
{
    bool applied = true;

    for (unsigned i = 0; i < LINES && lines[i] != NULL; i++) {
        applied &= send_to(s, copy, expand(s->t, "%s", lines[i])) == VERDICT_APPLIED;
    }
    return applied;
}

/* Each choice that the owner does not offer comes first, and must have no effect. */
static void decide(struct split *s, const struct story *story, bool is_first)
{
    const struct merge_comparison c = compare(s);
    const int64_t unit = minor_per_unit(s->t);
    const struct books before = books_now(s->copies[OWNER]);

    expect(s->t, story->choices == 0 || c.choices == story->choices, "the choices are listed");
    for (enum merge_choice choice = MERGE_AMOUNT; choice < MERGE_CHOICES; choice++) {
        if (!merge_offers(&c, choice)) {
            send_choice(s, (struct merge_decision){choice, choice == MERGE_AMOUNT ? unit : 0});
        }
    }
    expect(s->t, rise(s->copies[OWNER], &before, NET) == 0, "another choice moves nothing");
    if (story->is_other) {
        send_choice(s, (struct merge_decision){MERGE_OTHER, 0});
    } else if (c.choices == (SAME | OTHER)) {
        send_choice(s, (struct merge_decision){MERGE_SAME, 0});
    } else {
        send_decision(s, story->decided * unit);
    }
    if (!is_first) { /* the amount may have been taken */
        send_decision(s, 0);
    }
}

static void merge_again(struct split *s, const struct story *story)
{
    merge(s);
    expect(s->t,
           s->results[ADOPTION_DIFFERS] == (story->decided_again != 0 || story->is_listed_again),
           "it is listed again");
    if (s->results[ADOPTION_DIFFERS] > 0) {
        send_decision(s, story->decided_again * minor_per_unit(s->t));
        merge(s);
    }
}

/* Returns false if a restriction has rejected one of the longer history's lines. */
static bool merge_story(struct split *s, const struct story *story, unsigned n_shared)
{
    struct trial *longer = story->is_replaced
                               ? trial_copy(s->copies[OWNER], n_shared)
                               : trial_copy(s->copies[STRAY], s->copies[STRAY]->n_lines);

    merge(s);
    expect(s->t, s->results[ADOPTION_DIFFERS] == story->differences, "only a report is listed");
    for (unsigned n = 0; n < DECISIONS_MAX && s->results[ADOPTION_DIFFERS] > 0; n++) {
        decide(s, story, n == 0);
        merge(s);
    }
    trial_close(s->copies[STRAY]);
    s->copies[STRAY] = longer;
    bool applied = send_lines(s, STRAY, story->longer);

    if (story->later_owners == 0) {
        merge_again(s, story);
    }
    for (unsigned n = 0; n < story->later_owners; n++) {
        merge(s);
        restore_owner(s, n_shared);
        applied &= send_lines(s, OWNER, story->first);
        merge_again(s, story);
    }
    return applied;
}

static void refund_assignment(struct split *s)
{
    struct fixture *f = &s->copies[OWNER]->run.memory;
    struct unallocated payment;

    if (state_unallocated(&f->machine->state, slice_of("till"), slice_of("x"), &payment,
                          &f->fault) == 1) {
        send_to(s, OWNER,
                expand(s->t,
                       "do till refund player=ann currency=@ gateway=till id=all original=%.*s",
                       (int)payment.deposit.len, payment.deposit.base));
    }
}

void merged_report_story(struct trial *t)
{
    const struct story *story = &stories[chance_below(&t->chance, COUNT_OF(stories))];
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    const bool ready = open_alike(&s) &&
                       send_split(&s, BOTH, expand(t, "deposit e ann @ 100 via till"), false) &&
                       last_verdict(t) == VERDICT_APPLIED;
    const struct books before = books_now(s.copies[OWNER]);
    const unsigned n_shared = s.copies[OWNER]->n_lines;

    if (sometimes(t,
                  ready && send_lines(&s, OWNER, story->lines[OWNER]) &&
                      send_lines(&s, OWNER, story->between) &&
                      send_lines(&s, STRAY, story->lines[STRAY]) &&
                      merge_story(&s, story, n_shared),
                  story->claim)) {
        send_lines(&s, OWNER, story->later);
        if (story->refunds_assignment) {
            refund_assignment(&s);
        }
        expect(t,
               s.results[ADOPTION_DIFFERS] == 0 &&
                   rise(s.copies[OWNER], &before, NET) == story->gain * minor_per_unit(t),
               story->claim);
        expect_repeatable(&s);
    }
    close_copies(&s);
}
