/* Law 4: where the caller cannot choose a new id, a rejected win, rollback or payment event does
 * not bar its own later success. Rejections of bets and of native wins stay final. */
#include "tests/laws/laws.h"

static void lift_restrictions(struct trial *t)
{
    optional(t, "wait 3 hour\n"
                "if current state ann active\n"
                "update ann frozen no currencies all\n"
                "policy gateway psp currencies all\n"
                "policy provider game currencies all {settlement unchecked|}\n"
                "{policy provider game require_session no|session cure ann game}\n"
                "do office correction id=cure player=ann currency=@ amount=1000 reason=x");
}

/* If `attempt` is rejected, `retry` must end as if there had been no attempt. `cure` is a pattern
 * for the lines between them. Returns whether the retry succeeded. */
static bool expect_no_trace(struct trial *t, struct text attempt, const char *cure,
                            struct text retry)
{
    upgrade(t);
    unsigned attempted_at = t->n_lines;

    if (deliver(t, attempt)) {
        return false;
    }
    lift_restrictions(t);
    optional(t, "%s", cure);
    bool paid = deliver(t, retry);
    struct books after = books_now(t);

    rewind_to(t, t->n_lines - 1);
    forget(t, attempted_at, attempted_at + 1);
    expect(t, deliver(t, retry) == paid, "the rejected attempt does not change the result");
    expect_books(t, &after, EVERYTHING);
    return paid;
}

static void rejected_win(struct trial *t)
{
    struct text line = expand(
        t,
        "{play game ann @ round r {settles_round|} : {win w0 $ ;||} win w $ {bet b|ref x|}|"
        "play game ann @ : win w $ bet b|play game - - pays_grant : win w $ ref g kind freespin}");

    optional(t, "{play game ann @ round r : bet b $ ref x|}\n"
                "{win first game ann @ $ bet b round r|rollback first game ann @ of b}\n"
                "{grant game g ann @|}\n"
                "{policy provider game require_session yes|}");
    restrict_player(t);
    sometimes(t,
              expect_no_trace(t, line,
                              "grant game g ann @\n"
                              "play game ann @ round r : bet b $ ref x\n"
                              "play game ann @ reverses_rollbacks : rollback u of first",
                              line),
              "a rejected win is paid later");
}

static void rejected_rollback(struct trial *t)
{
    const struct text ids[] = {{"b"}, {"w"}};
    struct text line = one_in(t, 4)   ? staff_void(t, "w")
                       : one_in(t, 3) ? rollback_list(t, PLAY, ids, COUNT_OF(ids))
                                      : undo_rollback(t, "u", "{b|w|refund}");

    optional(t, "policy provider game shortfall reject\n"
                "play game ann @ : bet b {10|30}\n"
                "play game ann @ : win w $ bet b\n"
                "play game ann @ : bet b2 $ ; rollback refund of b2");
    spend(t);
    history(t, 2);
    sometimes(t, expect_no_trace(t, line, "{rollback u2 game ann @ of w||}", line),
              "a rejected rollback succeeds later");
}

static void rejected_payment_event(struct trial *t)
{
    struct text line = expand(
        t, "payment psp {{refunded|disputed|refund_failed} f of p @ $|reinstated c of p|"
           "partly_reinstated c of p @ $|staff_assign p player ann key k|staff_refund p key k}");

    restrict_player(t);
    optional(t, "{payment psp received p @ 100 {player ann|}|deposit p ann @ 100 via psp|}");
    sometimes(t,
              expect_no_trace(t, line,
                              "payment psp received p @ 100 {player ann|}\n"
                              "payment psp disputed c of p @ 60",
                              line),
              "a rejected payment event succeeds later");
}

/* Under shared_ids, the platform's report has the id that the gateway's event needs. */
static void rejected_platform_report(struct trial *t)
{
    bool disputed = one_in(t, 2);
    struct text report = expand(t,
                                "do {office|psp} %s id=c player={ann|ann|ben} currency={@|@|%s} "
                                "gateway=psp original=p amount=105",
                                disputed ? "chargeback" : "refund", t->other_currency);
    struct text event =
        expand(t, "payment psp %s c of p @ 105", disputed ? "disputed" : "refunded");

    if (!policy_of(t, "psp").shared_ids) {
        return;
    }
    optional(t,
             "player ben\n"
             "{deposit p ann @ 100 via psp by office|payment psp received p @ 100 {player ann|}}");
    sometimes(t, expect_no_trace(t, report, "payment psp received p @ 100", event),
              "a gateway's event succeeds after the platform's report was rejected");
}

static void accepted_bet_can_end(struct trial *t)
{
    unsigned amount = any_amount(t);

    if (!deliver(t, bet(t, any_route(t), "b", amount, "round r"))) {
        return;
    }
    history(t, 3);
    restrict_player(t);
    restrict_player(t);
    upgrade(t);
    enum route route = any_route(t);
    struct books after = books_now(t);
    struct text end = one_in(t, 3)   ? rollback(t, route, "u", "b")
                      : one_in(t, 2) ? win(t, route, "w", amount, "{round r|}", "")
                                     : win(t, route, "w", amount, "{round r|}", "bet b");

    after.of[WORTH] += amount * minor_per_unit(t);
    expect(t, deliver(t, end), "no later restriction stops the win or refund of a bet");
    expect_books(t, &after, ONLY(WORTH));
}

/* Booking to unallocated is a success. */
static void received_payment_is_booked(struct trial *t)
{
    struct books after = books_now(t);

    restrict_player(t);
    optional(t, "{deposit p ann @ 100 via psp %s|}",
             policy_of(t, "psp").shared_ids ? "by office" : "");
    upgrade(t);
    expect(t, submit(t, "payment psp received p @ 100 {player ann|}"), "the payment is booked");
    sometimes(t, rise(t, &after, UNALLOCATED) > 0, "a payment is booked to unallocated");
    restrict_player(t);
    expect(t, submit(t, "payment psp {refunded|disputed} c of p @ 30"), "its refund is booked");
    after.of[GATEWAY] -= 70 * minor_per_unit(t);
    expect_books(t, &after, ONLY(GATEWAY));
}

static void other_rejections_are_final(struct trial *t)
{
    /* From level 3 on, a dialect's rejected win stays payable. */
    bool old = t->run.level < t->plan->level && t->run.level < FEATURE_LEVEL_3;
    enum route route = any_route(t);
    struct text line = one_in(t, 2) || (route == PLAY && !old)
                           ? bet(t, route, "x", 300, "")
                           : win(t, route, "x", any_amount(t), "", route == PLAY ? "" : "bet b");

    restrict_player(t);
    if (deliver(t, line)) {
        return;
    }
    enum verdict verdict = last_verdict(t);

    upgrade(t);
    lift_restrictions(t);
    struct books before = books_now(t);

    deliver(t, line);
    expect(t, last_verdict(t) == verdict, "the retry gets the same rejection");
    expect_books(t, &before, EVERYTHING);
}

const struct law law_owed = {
    "money that is owed stays payable",
    {MUTANT_RECORD_REJECTION},
    {PROPERTY(rejected_win), PROPERTY(rejected_rollback), PROPERTY(rejected_payment_event),
     PROPERTY(rejected_platform_report), PROPERTY(accepted_bet_can_end),
     PROPERTY(received_payment_is_booked), PROPERTY(other_rejections_are_final),
     PROPERTY(wins_after_settle), PROPERTY_AT(FEATURE_LEVEL_3, missing_wins),
     PROPERTY_AT(FEATURE_LEVEL_4, settle_or_win)},
};
