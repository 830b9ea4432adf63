/* Law 3: the events of one payment, or of one accepted bet, give the same balance less debt in
 * every order that their protocol allows, once all have been resent. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "statemachine/state/state_dialect.h"
#include "tests/laws/laws.h"

enum { EVENTS_MAX = 16, ORDERS = 3 };

struct events {
    struct text lines[EVENTS_MAX];
    unsigned n;
};

static void add(struct events *e, struct text line)
{
    assert(e->n < EVENTS_MAX);
    e->lines[e->n++] = line;
}

/* Adds the event to one trial in `n`, and returns whether it did. */
static bool add_one_in(struct trial *t, unsigned n, struct events *e, struct text line)
{
    bool added = one_in(t, n);

    if (added) {
        add(e, line);
    }
    return added;
}

/* Sends all events, and resends them until that records nothing more. Returns whether the player
 * was short of money for one: the house paid, or it is still rejected. */
static bool deliver_all(struct trial *t, const struct events *e)
{
    struct books before = books_now(t);
    bool progress = true, unpaid = false;

    for (unsigned pass = 0; progress && pass < 6; pass++) {
        uint64_t seq = machine_sequence(t->run.memory.machine);

        unpaid = false;
        for (unsigned i = 0; i < e->n; i++) {
            deliver(t, e->lines[i]);
            unpaid |= last_verdict(t) == VERDICT_INSUFFICIENT_FUNDS;
        }
        progress = machine_sequence(t->run.memory.machine) > seq;
        sometimes(t, progress && pass > 0, "an event takes effect only when it is resent");
    }
    expect(t, !progress, "resending comes to an end");
    return unpaid || rise(t, &before, SHORTFALL) != 0;
}

static void expect_any_order(struct trial *t, struct events *e, unsigned figures)
{
    upgrade(t);
    unsigned start = t->n_lines;
    bool in_debt = books_now(t).of[DEBT] > 0;
    bool first_short = deliver_all(t, e);
    struct books first = books_now(t);

    for (unsigned i = 1; i < ORDERS; i++) {
        rewind_to(t, start);
        shuffle(t, e->lines, e->n);
        bool was_short = deliver_all(t, e) || first_short;

        /* Exception: order decides which credit repays a debt, and so whether `clamp` or `reject`
         * applies when the credits are taken back. */
        if (!in_debt || !was_short) {
            expect_books(t, &first, figures);
        }
    }
}

/* ---- Bets ---- */

static void events_after_a_bet(struct trial *t)
{
    enum route route = one_in(t, 2) ? PLAY : any_route(t);
    struct events e = {.n = 0};

    if (!deliver(t, bet(t, route, "b", any_amount(t), "round r"))) {
        return;
    }
    history(t, 3);
    enum settlement settlement = policy_of(t, "game").settlement;
    bool refunded = add_one_in(t, 2, &e, rollback(t, route, "u1", "b"));

    if (refunded) {
        bool twice = add_one_in(t, 2, &e, rollback(t, route, "u2", "b"));

        if (route == PLAY && add_one_in(t, 2, &e, undo_rollback(t, "un-u1", "u1")) && twice) {
            add_one_in(t, 2, &e, undo_rollback(t, "un-u2", "u2"));
        }
    }
    const unsigned n_without_wins = e.n;

    for (unsigned i = 0; i < 2; i++) {
        struct text id = expand(t, "w%u", i);
        struct text line = win(t, route, id.chars, any_amount(t), "{round r|}", "bet b");
        /* Exception: under `once`, the first win or rollback to arrive ends the bet. */
        if ((settlement == SETTLEMENT_ONCE && (refunded || i > 0)) ||
            !add_one_in(t, i + 1, &e, line)) {
            continue;
        }
        /* Exception: under `checked`, a win is paid before its bet's rollback but not after it, so
         * the provider must roll back both. */
        bool must_go = settlement == SETTLEMENT_CHECKED && refunded;

        add_one_in(t, must_go ? 1 : 2, &e,
                   rollback(t, route, expand(t, "un-w%u", i).chars, id.chars));
        /* From level 10, a win that follows its bet's rollback waits for staff. */
        add_one_in(t, refunded && t->plan->level >= FEATURE_LEVEL_10 ? 1 : 3, &e,
                   release(t, id.chars));
        add_one_in(t, 6, &e, staff_void(t, id.chars));
    }
    /* Exception: from level 10, a win that follows its round's void is held for staff. */
    if (t->plan->level < FEATURE_LEVEL_10 || e.n == n_without_wins) {
        add_one_in(t, 5, &e, round_void(t));
    }
    add_one_in(t, 3, &e, expand(t, "{close c game ann r|play game ann @ round r close round}"));
    expect_any_order(t, &e, ONLY(NET) | OF_BONUSES);
}

/* The bet itself may be overtaken. It is one that the player can afford in any order. */
static void events_before_a_bet(struct trial *t)
{
    enum route route = any_route(t);
    unsigned stake = any_amount(t);
    struct events e = {.n = 0};

    upgrade(t);
    if (!submit(t, "bet b game ann @ %u round r dry run", stake)) {
        return;
    }
    bool converts = t->run.memory.outcome.record.bonus.state == BONUS_CONVERTED;

    add(&e, bet(t, route, "b", stake, "round r"));
    bool cancelled = add_one_in(t, 2, &e, rollback(t, route, "u", "b"));
    enum settlement settlement = policy_of(t, "game").settlement;
    const unsigned n_without_wins = e.n;

    /* The native protocol lets a win overtake its bet only if settlement is unchecked. */
    if (route == PLAY || settlement == SETTLEMENT_UNCHECKED) {
        add(&e, win(t, route, "w", any_amount(t), "{round r|}", "bet b"));
        add_one_in(t, cancelled ? 1 : 3, &e, rollback(t, route, "un-w", "w"));
    }
    /* Exception: from level 10, a win that follows its round's void is held for staff. */
    if (t->plan->level < FEATURE_LEVEL_10 || e.n == n_without_wins) {
        add_one_in(t, 4, &e, round_void(t));
    }
    /* Exception: a native win that overtakes its bet has no stake to be split by, and a bet
     * converts a bonus only if it precedes its rollback. */
    expect_any_order(
        t, &e,
        ONLY(WORTH) | (t->has_bonuses && (route != PLAY || converts) ? 0 : ONLY(NET) | OF_BONUSES));
}

/* ---- Payments ---- */

/* At a shared_ids gateway, the platform may report the same refund or chargeback, with any amount.
 */
static void add_platform_report(struct trial *t, struct events *e, const char *type, const char *id,
                                unsigned amount, bool reversed)
{
    if (policy_of(t, "psp").shared_ids && one_in(t, 2)) {
        add(e, expand(t,
                      "do office %s id=%s player=ann currency=@ gateway=psp original=p "
                      "{amount=%u|amount=$|}",
                      type, id, amount));
        if (reversed) {
            add_one_in(t, 2, e, expand(t, "do office reversal original=%s gateway=psp", id));
        }
    }
}

static void add_refund(struct trial *t, struct events *e, const char *id, unsigned amount)
{
    add(e, expand(t, "payment psp refunded %s of p @ %u", id, amount));
    bool failed = add_one_in(
        t, 2, e,
        expand(t, "payment psp {reinstated %s of p|refund_failed %s of p @ %u}", id, id, amount));

    add_platform_report(t, e, "refund", id, amount, failed);
}

static void add_dispute(struct trial *t, struct events *e)
{
    unsigned amount = one_in(t, 2) ? 100 : any_amount(t);

    add(e, expand(t, "payment psp disputed c of p @ %u", amount));
    bool partly_won = false;

    for (unsigned n = 3; n <= 4; n++) {
        unsigned lost = one_in(t, 3) ? amount : 1 + chance_below(&t->chance, amount);

        partly_won |=
            add_one_in(t, n, e, expand(t, "payment psp partly_reinstated c of p @ %u", lost));
    }
    bool won = add_one_in(t, 3, e, expand(t, "payment psp reinstated c of p"));

    add_platform_report(t, e, "chargeback", "c", amount, won || partly_won);
    if (won || partly_won) {
        add_one_in(t, 3, e, expand(t, "do office reversal original={c|c:rest} gateway=psp"));
    }
}

static void add_refunds_and_dispute(struct trial *t, struct events *e)
{
    if (one_in(t, 2)) {
        add_refund(t, e, "f1", 30);
    }
    if (one_in(t, 3)) {
        add_refund(t, e, "f2", one_in(t, 2) ? 70 : 20);
    }
    if (!one_in(t, 3)) {
        add_dispute(t, e);
    }
}

static void events_of_a_payment(struct trial *t)
{
    struct events e = {.n = 0};
    bool named = !one_in(t, 3);

    add(&e, expand(t, "payment psp received p @ 100 %s", named ? "player ann" : ""));
    optional(t, "{%s||}", e.lines[0].chars);
    bool reported_twice = policy_of(t, "psp").shared_ids &&
                          add_one_in(t, 2, &e, expand(t, "deposit p ann @ 100 via psp by office"));

    add_refunds_and_dispute(t, &e);
    /* Exception: a payment that is first reported without a player stays unallocated. */
    expect_any_order(t, &e,
                     reported_twice && !named ? ONLY(GATEWAY) : ONLY(NET) | ONLY(UNALLOCATED));
}

/* One other reporter: without shared_ids, the gateway and the back end do not see each other. */
static void reports_of_a_staff_payment(struct trial *t)
{
    static const char *const reports[] = {
        "do office deposit id=p player=ann currency=@ amount=100 gateway=psp",
        "do psp deposit id=p player=ann currency=@ amount=100 gateway=psp",
        "payment psp received p @ 100 player ann",
    };
    struct events e = {.n = 0};

    upgrade(t);
    submit(t, "key 1 platform clerk");
    submit(t, "key 2 platform chief");
    optional(t, "policy gateway psp shared_ids {yes|no}");
    struct books before = books_now(t);

    for (unsigned key = 1; key <= 2; key++) {
        add(&e,
            expand(
                t,
                "do %s deposit key=%u staff=yes id=p player=ann currency=@ amount=100 gateway=psp",
                key == 1 ? "clerk" : "chief", key));
    }
    add(&e, expand(t, "%s", reports[chance_below(&t->chance, COUNT_OF(reports))]));
    expect_any_order(t, &e, ONLY(NET) | ONLY(GATEWAY));
    if (sometimes(t, rise(t, &before, NET) != 0, "a payment by staff is credited")) {
        expect(t, rise(t, &before, NET) == 100 * minor_per_unit(t), "it is credited once");
    }
}

/* Whatever staff have booked under the gateway's ids, its events leave the gateway's figures. */
static void events_after_a_mistake(struct trial *t)
{
    struct events e = {.n = 0};

    upgrade(t);
    submit(t, "key 1 platform clerk");
    add(&e, expand(t, "payment psp received p @ 100 {player ann|}"));
    add(&e, expand(t, "payment psp received q @ 100 player ann"));
    add_refunds_and_dispute(t, &e);
    for (unsigned i = e.n; i-- > 0;) { /* the platform's reports would be further mistakes */
        if (strncmp(e.lines[i].chars, "do ", 3) == 0) {
            e.lines[i] = e.lines[--e.n];
        }
    }
    unsigned start = t->n_lines;

    deliver_all(t, &e);
    struct books right = books_now(t);

    rewind_to(t, start);
    submit(t, "payment psp received q @ 100 player ann");
    optional(t, "do clerk deposit key=1 staff=yes id=p player=ann currency=@ amount=$ gateway=psp");
    for (unsigned i = 0; i < e.n; i++) {
        char id[3];

        if (sscanf(e.lines[i].chars, "payment psp refunded %2s", id) == 1 ||
            sscanf(e.lines[i].chars, "payment psp disputed %2s", id) == 1) {
            optional(t,
                     "do clerk {refund|chargeback} key=1 staff=yes id=%s player=ann currency=@ "
                     "amount={1|30|90} gateway=psp original={p|q}",
                     id);
        }
    }
    shuffle(t, e.lines, e.n);
    deliver_all(t, &e);
    expect_books(t, &right, ONLY(GATEWAY));
}

/* The deposit by which the player has the payment `p`. An assignment derives another id. */
static struct text deposit_of_payment(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    struct unallocated payment;

    if (state_unallocated(&f->machine->state, slice_of("psp"), slice_of("p"), &payment,
                          &f->fault) == 1 &&
        payment.deposit.len > 0) {
        return expand(t, "%.*s", (int)payment.deposit.len, payment.deposit.base);
    }
    return expand(t, "p");
}

/* A clerk enters the gateway's refund or dispute at any moment, and the ledger may refuse that
 * entry. A gateway resends only what has not been acknowledged, so a repeat must not be needed to
 * repair the books. The events have Stripe's form or Adyen's. */
static void events_around_an_entry(struct trial *t)
{
    const bool is_adyen = one_in(t, 2), is_refund = one_in(t, 2);
    const char *flags = !is_adyen ? "" : is_refund ? "keep capped" : "keep";
    struct events e = {.n = 0};

    upgrade(t);
    submit(t, "key 1 platform clerk");
    submit(t, "payment psp received p @ 100 {player ann|player ann|} %s", is_adyen ? "keep" : "");
    submit(t, "payment psp staff_assign p player ann key k");
    const struct books paid = books_now(t);

    add(&e, expand(t, "payment psp %s f of p @ 30 %s", is_refund ? "refunded" : "disputed", flags));
    const char *undo =
        is_refund && (is_adyen || one_in(t, 2)) ? "refund_failed f of p @ 30" : "reinstated f of p";
    const bool is_undone = !one_in(t, 4);

    if (is_undone) {
        add(&e, expand(t, "payment psp %s %s", undo, flags));
    }
    add_one_in(t, 3, &e, e.lines[chance_below(&t->chance, e.n)]);
    add(&e, expand(t,
                   "do clerk %s key=1 staff=yes id=f player=ann currency=@ amount={20|30|300} "
                   "gateway=psp original=%s",
                   is_refund ? "refund" : "chargeback", deposit_of_payment(t).chars));
    shuffle(t, e.lines, e.n);
    for (unsigned i = 0; i < e.n; i++) {
        const bool is_entry = strncmp(e.lines[i].chars, "do ", 3) == 0;

        expect(t, deliver(t, e.lines[i]) || is_entry, "every event is acknowledged");
        sometimes(t, last_verdict(t) == VERDICT_ROLLED_BACK && is_adyen,
                  "an entry is refused between Adyen's events");
        sometimes(t, last_verdict(t) == VERDICT_ROLLED_BACK && !is_adyen,
                  "an entry is refused between Stripe's events");
    }
    expect(t,
           rise(t, &paid, NET) + rise(t, &paid, UNALLOCATED) ==
               (is_undone ? 0 : -30) * minor_per_unit(t),
           "only what the gateway has taken is gone");
}

/* Staff act on what they see, so their decision is not one of the events that change places. */
static void events_after_assignment(struct trial *t)
{
    struct events e = {.n = 0};

    submit(t, "payment psp received p @ 100");
    struct books received = books_now(t);

    add_refunds_and_dispute(t, &e);
    for (unsigned i = 0; i < e.n; i++) {
        optional(t, "{%s|||}", e.lines[i].chars);
    }
    bool whole = rise(t, &received, UNALLOCATED) == 0;

    submit(t, "payment psp staff_assign p player ann key k");
    history(t, 2);
    bool may_deposit = submit(
        t, "do psp deposit id=probe player=ann currency=@ amount=1000 gateway=psp dry_run=yes");

    sometimes(t, !whole && may_deposit, "the house bore a refund before the assignment");
    /* Exception: money that returns while the player cannot deposit stays with the house, which
     * then bears later events. Only the sum of both is independent of order. */
    expect_any_order(t, &e, whole || may_deposit ? ONLY(NET) | ONLY(UNALLOCATED) : ONLY(GATEWAY));
}

static void events_after_staff_refund(struct trial *t)
{
    struct events e = {.n = 0};
    unsigned part = one_in(t, 2) ? 100 : 30;

    submit(t, "payment psp received p @ 100");
    submit(t, "payment psp staff_refund p key k");
    add_refund(t, &e, "f1", part);
    if (one_in(t, 2)) { /* the rest, or a second attempt */
        add_refund(t, &e, "f2", part < 100 ? 100 - part : 100);
    }
    if (one_in(t, 3)) {
        add_dispute(t, &e);
    }
    expect_any_order(t, &e, ONLY(NET) | ONLY(UNALLOCATED));
}

/* 60 of 100 are captured. A real refund may have the same amount as the release of the rest. */
static void events_of_a_partial_capture(struct trial *t)
{
    struct events e = {.n = 0};
    bool named = one_in(t, 2), by_request = !one_in(t, 3), released = !one_in(t, 4);
    bool identified = by_request || one_in(t, 2); /* or the release is never booked */
    int64_t expected = 60, unit = strcmp(t->currency, "EUR") == 0 ? 100 : 1;

    upgrade(t);
    struct books before = books_now(t);

    add(&e, expand(t, "payment psp received p @ 60 %s uncaptured 40 request %s made 100",
                   named ? "player ann" : "", by_request ? "q" : "any"));
    if (named && policy_of(t, "psp").shared_ids) {
        add(&e, expand(t, "deposit p ann @ 60 via psp by office"));
    }
    if (released) {
        add(&e, expand(t, "payment psp refunded rest of p @ 40 request %s made 99",
                       identified ? (by_request && one_in(t, 2) ? "q" : "any") : "q"));
        add(&e, expand(t, "payment psp refunded rest of p @ 40 %s",
                       !identified || one_in(t, 2) ? "request - made 99" : ""));
    }
    if (add_one_in(t, 2, &e, expand(t, "payment psp refunded f of p @ 40 request other"))) {
        /* After an automatic capture, the refund may wait for staff to vouch for it. */
        add(&e,
            expand(t, "payment psp refunded f of p @ 40 %s",
                   (by_request || (released && identified)) && one_in(t, 2) ? "request -" : ""));
        expected -=
            add_one_in(t, 2, &e, expand(t, "payment psp refund_failed f of p @ 40")) ? 0 : 40;
    }
    if (!named) {
        add_one_in(t, 2, &e, expand(t, "payment psp staff_assign p player ann key k"));
    }
    shuffle(t, e.lines, e.n);
    deliver_all(t, &e);
    expect(t, rise(t, &before, NET) + rise(t, &before, UNALLOCATED) == expected * unit,
           "the captured amount is left, less real refunds");
}

/* Several events may tell of one loss. Those that come early are kept, and sent again. */
static void events_of_a_capped_payment(struct trial *t)
{
    struct events e = {.n = 0};
    bool named = one_in(t, 2), shared = named && policy_of(t, "psp").shared_ids;
    int64_t refunded = 0, disputed = 0, unit = strcmp(t->currency, "EUR") == 0 ? 100 : 1;

    upgrade(t);
    struct books before = books_now(t);

    add(&e, expand(t, "payment psp received p @ 100 %s keep", named ? "player ann" : ""));
    add(&e, shared ? expand(t, "deposit p ann @ 100 via psp by office")
                   : expand(t, "payment psp {staff_assign p player ann key k|notice p keep}"));
    add(&e, expand(t, "payment psp captured cap of p @ 100 keep"));
    for (unsigned i = 0; i < 3; i++) {
        unsigned amount = one_in(t, 3) ? 100 : 1 + chance_below(&t->chance, 70);

        add(&e, expand(t, "payment psp refunded f%u of p @ %u keep capped", i, amount));
        if (!add_one_in(
                t, 2, &e,
                expand(t, "payment psp refund_failed f%u of p @ %u keep capped", i, amount))) {
            refunded += amount;
        }
        if (shared) {
            add_one_in(t, 3, &e,
                       expand(t,
                              "do office refund id=f%u player=ann currency=@ gateway=psp "
                              "original=p amount=%u",
                              i, amount));
        }
    }
    if (add_one_in(t, 2, &e, expand(t, "payment psp disputed c of p @ 80 keep")) &&
        (!add_one_in(t, 2, &e, expand(t, "payment psp reinstated c of p keep")) ||
         add_one_in(t, 2, &e, expand(t, "payment psp disputed c:second of p @ 80 keep")))) {
        disputed = 80;
    }
    sometimes(t, refunded > 100, "the standing refunds exceed their payment");
    shuffle(t, e.lines, e.n);
    deliver_all(t, &e);
    expect(t,
           rise(t, &before, NET) + rise(t, &before, UNALLOCATED) ==
               (100 - (refunded < 100 ? refunded : 100) - disputed) * unit,
           "refunds take at most the payment, and a dispute its amount");
}

static void events_of_a_withdrawal(struct trial *t)
{
    struct events e = {.n = 0};

    add(&e, expand(t, "withdraw x ann @ {20|50} via bank"));
    add(&e, expand(t, "{confirm x bank {10|}|cancel x bank} player ann"));
    expect_any_order(t, &e, EVERYTHING);
}

const struct law law_delivery = {
    "delivery order does not matter",
    {MUTANT_FIRST_ROLLBACK},
    {PROPERTY(events_after_a_bet),
     PROPERTY(events_before_a_bet),
     PROPERTY(events_of_a_payment),
     PROPERTY(events_after_assignment),
     PROPERTY(events_after_staff_refund),
     PROPERTY(reports_of_a_staff_payment),
     PROPERTY(events_of_a_partial_capture),
     PROPERTY(events_of_a_withdrawal),
     PROPERTY(events_across_shards),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_history),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_disagreement),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_decision),
     PROPERTY_AT(FEATURE_LEVEL_3, blocked_undo),
     PROPERTY_AT(FEATURE_LEVEL_3, payout_merged_twice),
     PROPERTY_AT(FEATURE_LEVEL_3, bonus_stake_merged_twice),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_settle),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_void),
     PROPERTY_AT(FEATURE_LEVEL_3, settle_after_decision),
     PROPERTY_AT(FEATURE_LEVEL_3, settle_beside_earlier_decision),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_release),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_payment),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_after_lost_handover),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_replacement),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_reports),
     PROPERTY_AT(FEATURE_LEVEL_3, merged_report_story),
     PROPERTY(events_after_a_mistake),
     PROPERTY(lost_tail),
     PROPERTY(events_after_settle),
     PROPERTY(events_of_a_capped_payment)},
};

/* A law of its own, so that a full run requires it to fail at level 8. */
const struct law law_refused_entry = {
    "delivery order does not matter beside an entry by staff",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_9, events_around_an_entry)},
};
