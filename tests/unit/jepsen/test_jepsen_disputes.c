/* Violations of the rules for chargebacks, debt, settle-once, bonuses and dialects, planted in
 * ledgers whose hashes and books are correct. Player p0 starts with the deposit d0 of 10000 minor
 * units. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "api/v1/render.h"
#include "tests/unit/support/jepsen_judge.h"

/* A request of p0 and what the cluster did with it. Amounts are in minor units. */
struct step {
    enum command_type type;
    const char *id;
    const char *refers_to; /* the original, or a win's bet */
    int64_t change;        /* requested; negative takes from the player */
    int64_t owed;          /* the part of it that became debt */
    int64_t repaid;
    int64_t replaced;       /* of a settle, by a win */
    int64_t part;           /* the bonus part of a bet or win */
    enum bonus_state bonus; /* after it; 0 if it concerns no bonus */
    unsigned at_s;
    enum verdict verdict;
    bool no_amount;
    const char *response; /* more fields of the response */
    bool dialect;         /* its response has no seq */
    bool by_platform;     /* recorded under the platform's name */
    bool unrecorded, fails;
    bool held, by_staff, retakes;
    bool uncalled;        /* a step of a version */
    const char *category; /* a version, or after_void */
};

struct script {
    struct rig *g;
    int64_t provider_minor, psp_minor, debt_account_minor;
    int64_t value_minor, converted_minor, funds_minor, house_minor;
};

static int64_t *balance_of(struct script *s, struct account account)
{
    switch (account.kind) {
    case ACCOUNT_PLAYER:
        return &s->g->players[0];
    case ACCOUNT_GATEWAY:
        return slice_is(account.name, "bank") ? &s->g->bank : &s->psp_minor;
    case ACCOUNT_DEBT:
        return &s->debt_account_minor;
    case ACCOUNT_BONUS:
        return &s->funds_minor;
    case ACCOUNT_HOUSE:
        return &s->house_minor;
    default:
        return &s->provider_minor;
    }
}

static void post(struct script *s, struct record *r, struct account from, struct account to,
                 int64_t minor)
{
    if (minor > 0) {
        *balance_of(s, from) -= minor;
        *balance_of(s, to) += minor;
        r->postings[r->n_postings++] =
            (struct posting){from, to, minor, *balance_of(s, from), *balance_of(s, to)};
    }
}

static void append_entry(struct rig *g, struct record *r)
{
    struct rig_answer answer = {r->amount_minor, r->balance_minor, "", r->verdict};
    struct writer w;

    r->previous = g->last[0];
    r->seq = g->last[0] = ++g->seq;
    memcpy(r->prev_hash, g->hash, HASH_BYTES);
    bytes_clear(&g->canonical);
    record_encode(r, &g->canonical);
    record_hash(r->prev_hash, g->canonical.base, g->canonical.len, r->hash);
    memcpy(g->hash, r->hash, HASH_BYTES);
    render_hex(r->hash, HASH_BYTES, answer.hash);
    bytes_append(&g->answers, &answer, sizeof answer);
    writer_init(&w, &g->ledger, FORM_JSON);
    writer_open_map(&w);
    render_entry(&w, r);
    writer_close_map(&w);
    bytes_append_u8(&g->ledger, '\n');
}

static void append_call(struct rig *g, const struct step *step, const struct record *r)
{
    const char *f = step->type == COMMAND_RESOLVE       ? "resolve"
                    : step->type == COMMAND_WIN_RELEASE ? "release"
                    : step->by_staff                    ? "void"
                    : step->type == COMMAND_REVERSAL    ? "reverse"
                    : step->type == COMMAND_WITHDRAW    ? "withdraw"
                    : step->type == COMMAND_BONUS_GRANT ? "bonus"
                    : step->type == COMMAND_BONUS_END   ? "forfeit"
                                                        : command_type_name(step->type);
    const char *response = step->response == NULL ? "" : step->response;
    char amount[AMOUNT_TEXT_MAX];

    money_format(r->requested_minor, RIG_SCALE, amount);
    rig_line(
        g, 1, "invoke", f,
        ":node 1 :provider \"%s\" :id \"%s\" :player \"p0\" :currency \"EUR\" :amount \"%s\" "
        ":%s \"%s\" :gateway \"%s\" :dialect %s :wagering 1 :expires-s 30 :spend \"bonus_first\""
        " :version \"%s\"",
        ledger_owner(r).base, step->id, step->no_amount ? "" : amount,
        step->type == COMMAND_WIN      ? "bet"
        : step->type == COMMAND_SETTLE ? "round"
                                       : "original",
        step->refers_to, r->gateway.len > 0 ? r->gateway.base : "",
        step->dialect ? "true" : "false", step->type == COMMAND_RESOLVE ? step->category : "");
    if (step->dialect || step->fails) {
        rig_line(g, 1, step->fails ? "fail" : "ok", f, ":node 1 %s", response);
    } else {
        rig_ok(g, 1, 1, f, r->seq, false, response);
    }
}

/* Books what the step claims of the bonus "g", whose wagering is 1. Returns what the player owes
 * it. */
static int64_t post_bonus(struct script *s, const struct step *step, struct record *r)
{
    const struct account player = {ACCOUNT_PLAYER, r->player}, funds = {ACCOUNT_BONUS, r->player};
    const struct account house = {ACCOUNT_HOUSE, slice_of("bonus")};
    bool grants = step->type == COMMAND_BONUS_GRANT, ends = step->type == COMMAND_BONUS_END;
    int64_t played = step->type == COMMAND_BET ? -step->part : step->part;

    if (grants || ends) {
        r->principal = slice_of("casino");
        r->gateway = slice_of(NULL);
        r->debit = grants ? house : funds;
        r->credit = grants ? funds : house;
        r->terms = (struct bonus_terms){30, 1, .bonus_first = true};
    }
    s->value_minor += grants ? step->change : played;
    int64_t converted = bonus_cash(step->bonus, s->value_minor, 0) - s->converted_minor;

    s->converted_minor += converted;
    r->bonus =
        (struct bonus_entry){slice_of("g"),
                             .state = step->bonus,
                             .value_minor = s->value_minor,
                             .amount_minor = grants || ends ? r->requested_minor : step->part,
                             .won_minor = step->type == COMMAND_WIN ? step->part : 0,
                             .wagered_minor = step->type == COMMAND_BET ? step->part : 0,
                             .required_minor = grants ? step->change : 0,
                             .converted_minor = converted};
    post(s, r, house, funds, grants ? step->change : 0);
    post(s, r, funds, house, ends ? s->funds_minor : 0);
    post(s, r, funds, player, converted - played);
    return played - converted;
}

static void run_step(struct script *s, const struct step *step)
{
    bool play = step->type <= COMMAND_ROLLBACK || step->type == COMMAND_SETTLE ||
                step->type == COMMAND_WIN_RELEASE || step->type == COMMAND_RESOLVE;
    struct account player = {ACCOUNT_PLAYER, slice_of("p0")}, debt = {ACCOUNT_DEBT, player.name};
    const char *provider = step->dialect ? DIALECT_PROVIDER : STRICT_PROVIDER;
    const char *gateway = step->dialect ? DIALECT_GATEWAY : "bank";
    struct account other = {play ? ACCOUNT_PROVIDER : ACCOUNT_GATEWAY,
                            slice_of(play ? provider : gateway)};
    struct record r = {.at_ms = UINT64_C(1767225600000) + 1000 * step->at_s,
                       .type = step->type,
                       .verdict = step->verdict,
                       .scale = RIG_SCALE,
                       .requested_minor = llabs(step->change),
                       .principal = step->by_platform ? slice_of("casino") : other.name,
                       .id = slice_of(step->id),
                       .player = player.name,
                       .currency = slice_of("EUR"),
                       .gateway = slice_of(play ? NULL : gateway),
                       .debit = step->change < 0 ? player : other,
                       .credit = step->change < 0 ? other : player};

    *(step->type == COMMAND_WIN      ? &r.bet
      : step->type == COMMAND_SETTLE ? &r.round
                                     : &r.original) = slice_of(step->refers_to);
    r.held = step->held;
    r.reinstates = step->retakes;
    r.category = slice_of(step->retakes ? CATEGORY_RETAKE : step->category);
    if (step->type == COMMAND_SETTLE || step->by_staff) {
        r.actor = slice_of("casino");
        r.reason = slice_of("missing win");
    }
    int64_t to_bonus = step->bonus != 0 ? post_bonus(s, step, &r) : 0;

    if (step->unrecorded) {
        append_call(s->g, step, &r);
        return;
    }
    if (step->verdict == VERDICT_APPLIED && step->type != COMMAND_WITHDRAW &&
        step->type != COMMAND_WIN_RELEASE && step->type != COMMAND_BONUS_GRANT &&
        step->type != COMMAND_BONUS_END) {
        r.amount_minor = r.requested_minor - step->owed;
        post(s, &r, r.debit, r.credit, r.amount_minor);
        post(s, &r, r.credit, r.debit, step->replaced);
        post(s, &r, debt, other, step->owed);
        post(s, &r, player, (struct account){ACCOUNT_BONUS, player.name}, to_bonus);
        post(s, &r, player, debt, step->repaid);
    }
    r.balance_minor = s->g->players[0];
    r.debt_minor = -s->debt_account_minor;
    append_entry(s->g, &r);
    if (step->bonus != BONUS_EXPIRED && !step->retakes && !step->uncalled) {
        append_call(s->g, step, &r);
    }
}

static struct rig *run_steps(struct rig *g, const struct step *steps)
{
    struct script s = {.g = g};

    for (; steps->id != NULL; steps++) {
        g->second = steps->at_s;
        run_step(&s, steps);
    }
    rig_finish(g);
    return g;
}

#define STEP(kind, name, other, ...)                                                               \
    {.type = COMMAND_##kind, .id = (name), .refers_to = (other), .change = __VA_ARGS__}
#define RUN(...)   run_steps(*state, (const struct step[]){__VA_ARGS__, {0}})
#define BET        STEP(BET, "b", "", -7000)
#define WIN        STEP(WIN, "w", "b", 500)
#define ROLLBACK   STEP(ROLLBACK, "r", "b", 7000)
#define SETTLE     STEP(SETTLE, "s:settle", "b", 300)
#define CHARGEBACK STEP(CHARGEBACK, "c", "d0", -10000, .owed = 7000)
#define VOID       STEP(ROLLBACK, "b:void", "b", 7000, .by_staff = true)
#define HELD_WIN   STEP(WIN, "w", "b", 500, .held = true)
#define LATER_WIN  STEP(WIN, "w", "b", 500, .held = true, .category = CATEGORY_AFTER_VOID)
#define RETAKE     STEP(ROLLBACK, "b:retake:4", "b", -7000, .retakes = true)
#define RELEASE    STEP(WIN_RELEASE, "w:release", "w", 500, .by_staff = true)
#define PAID       STEP(WIN_RELEASE, "w:release", "w", 500, .by_staff = true, .uncalled = true)
#define UNPAID     STEP(ROLLBACK, "w:void", "w", -500, .by_staff = true, .uncalled = true)
#define TAKE(name, ...)                                                                            \
    STEP(RESOLVE, LATER_SEQ ":resolve", LATER_SEQ, 0, .by_staff = true, .category = name,          \
         __VA_ARGS__)
#define LATER_SEQ "5" /* after two deposits, BET and VOID */

static void accepts_a_release_with_its_retake(void **state)
{
    clean(RUN(BET, VOID,
              STEP(WIN, "w", "b", 500, .held = true, .category = CATEGORY_AFTER_VOID,
                   .response = ":available \"100.00\""),
              RETAKE, RELEASE));
}

static void accepts_the_providers_version(void **state)
{
    clean(RUN(BET, VOID, LATER_WIN, RETAKE, PAID, TAKE("provider")));
}

static void accepts_the_casinos_version(void **state)
{
    clean(RUN(BET, VOID, LATER_WIN, UNPAID, TAKE("casino")));
}

static void accepts_both_versions_and_a_conflict_with_them(void **state)
{
    clean(RUN(BET, VOID, LATER_WIN, PAID, TAKE("both"),
              TAKE("casino", .unrecorded = true, .fails = true,
                   .response = ":error \"already_resolved\"")));
}

static void accepts_the_providers_rollback_of_a_voided_bet(void **state)
{
    clean(RUN(BET, VOID, STEP(ROLLBACK, "r", "b", 0),
              STEP(WIN, "w", "b", 500, .verdict = VERDICT_ALREADY_SETTLED)));
}

static void accepts_the_refund_of_a_charged_back_deposit(void **state)
{
    clean(RUN(STEP(CHARGEBACK, "c", "d0", -10000), STEP(REFUND, "f", "d0", -10000, .owed = 10000)));
}

static void accepts_the_chargeback_of_a_refunded_deposit(void **state)
{
    clean(RUN(STEP(REFUND, "f", "d0", -10000), STEP(CHARGEBACK, "c", "d0", -10000, .owed = 10000)));
}

static void accepts_debt_and_its_repayment(void **state)
{
    clean(RUN(BET, WIN, STEP(CHARGEBACK, "c", "d0", -10000, .owed = 6500, .no_amount = true),
              STEP(ROLLBACK, "r", "w", -500, .owed = 500, .response = ":debt \"70.00\""),
              STEP(CHARGEBACK, "c1", "d0", -1, .verdict = VERDICT_EXCEEDS_DEPOSIT),
              STEP(REVERSAL, "c:reverse", "c", 10000, .repaid = 7000),
              STEP(REFUND, "f2", "d0", -1000, .response = ":available \"20.00\"")));
}

static void accepts_one_settlement_at_a_time(void **state)
{
    clean(RUN(BET, WIN, STEP(ROLLBACK, "r1", "b", 7000, .verdict = VERDICT_ALREADY_SETTLED),
              STEP(ROLLBACK, "r2", "w", -500), ROLLBACK,
              STEP(WIN, "w2", "b", 500, .verdict = VERDICT_ALREADY_SETTLED)));
}

static void accepts_a_late_win_that_replaces_a_settle(void **state)
{
    clean(RUN(BET, SETTLE, STEP(WIN, "w", "b", 500, .replaced = 300)));
}

static void catches_broken_rules(void **state)
{
    static const struct {
        const char *message;
        struct step steps[7];
    } cases[] = {
        {"already settled", {BET, WIN, ROLLBACK}},
        {"already settled", {BET, ROLLBACK, HELD_WIN}},
        {"already settled", {BET, WIN, STEP(WIN, "w2", "b", 500)}},
        {"wrong amount", {BET, SETTLE, WIN}},
        {"already paid", {BET, WIN, SETTLE}},
        {"already paid", {BET, SETTLE, STEP(SETTLE, "t:settle", "b", 300)}},
        {"bet was open", {BET, STEP(WIN, "w", "b", 500, .verdict = VERDICT_ALREADY_SETTLED)}},
        {"paid without its stake", {BET, VOID, WIN}},
        {"held for no reason", {BET, HELD_WIN}},
        {"not taken again", {BET, VOID, LATER_WIN, RELEASE}},
        {"category after_void", {BET, VOID, HELD_WIN}},
        {"stake is not as in that version", {BET, VOID, LATER_WIN, PAID, TAKE("provider")}},
        {"stake is not as in that version", {BET, VOID, LATER_WIN, RETAKE, PAID, TAKE("both")}},
        {"win is not as in that version", {BET, VOID, LATER_WIN, PAID, TAKE("casino")}},
        {"win is not as in that version", {BET, VOID, LATER_WIN, TAKE("both")}},
        {"no release of that bet", {BET, VOID, LATER_WIN, RETAKE}},
        {"no applied bet", {WIN}},
        {"can always",
         {BET, WIN, STEP(ROLLBACK, "r", "w", -500, .verdict = VERDICT_INSUFFICIENT_FUNDS)}},
        {"exceeds the deposit", {BET, CHARGEBACK, STEP(CHARGEBACK, "c2", "d0", -1, .owed = 1)}},
        {"exceeds the deposit",
         {STEP(REFUND, "f", "d0", -10000), STEP(REFUND, "f2", "d0", -1, .owed = 1)}},
        {"covers it", {STEP(REFUND, "f", "d0", -10000, .verdict = VERDICT_EXCEEDS_DEPOSIT)}},
        {"take the rest", {BET, STEP(CHARGEBACK, "c", "d0", -3000, .no_amount = true)}},
        {"no applied deposit", {STEP(CHARGEBACK, "c", "d1", -100)}},
        {"no applied chargeback", {STEP(REVERSAL, "d0:reverse", "d0", 10000)}},
        {"did not repay", {BET, CHARGEBACK, STEP(DEPOSIT, "d", "", 10000)}},
        {"did not repay", {CHARGEBACK}},
        {"wrong amount", {BET, CHARGEBACK, STEP(REVERSAL, "c:reverse", "c", 3000, .repaid = 3000)}},
        {"held for a withdrawal", {STEP(WITHDRAW, "x", "", -9000), STEP(REFUND, "f", "d0", -2000)}},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        set_up(state);
        condemned(run_steps(*state, cases[i].steps), NULL, ANOMALY_BROKEN_RULE, 0,
                  cases[i].message);
        tear_down(state);
    }
}

static void catches_a_second_reversal(void **state)
{
    condemned(RUN(STEP(REFUND, "f", "d0", -100), STEP(REVERSAL, "f:reverse", "f", 100),
                  STEP(REVERSAL, "f:reverse", "f", 100)),
              NULL, ANOMALY_DECIDED_TWICE, 2, "in the ledger twice");
}

static void catches_a_response_that_hides_debt(void **state)
{
    condemned(
        RUN(BET, CHARGEBACK, STEP(WIN, "w", "b", 1, .repaid = 1, .response = ":debt \"0.00\"")),
        NULL, ANOMALY_WRONG_ANSWER, 1, "another debt");
}

static void catches_held_money_shown_as_available(void **state)
{
    condemned(RUN(STEP(WITHDRAW, "x", "", -9000, .response = ":available \"100.00\"")), NULL,
              ANOMALY_WRONG_ANSWER, 1, "10.00 as available");
}

#define EVENT(kind, name, other, ...) {COMMAND_##kind, name, other, __VA_ARGS__, .dialect = true}
#define PAYMENT                       EVENT(DEPOSIT, "pi", "", 500)
#define REJECTED(code)                .unrecorded = true, .fails = true, .response = ":error " #code

static void accepts_events_in_any_order(void **state)
{
    clean(RUN(EVENT(REFUND, "re", "pi", -100, REJECTED("unknown_transaction")),
              EVENT(DEPOSIT, "pi", "", 500, .by_platform = true),
              EVENT(DEPOSIT, "pi", "", 500, .unrecorded = true), EVENT(REFUND, "re", "pi", -100),
              EVENT(REVERSAL, "dp:reverse", "dp", 0, .verdict = VERDICT_TOMBSTONE),
              EVENT(CHARGEBACK, "dp", "pi", -100, .unrecorded = true),
              EVENT(ROLLBACK, "r", "w", 0, .verdict = VERDICT_TOMBSTONE),
              EVENT(WIN, "w", "", 100, .verdict = VERDICT_ROLLED_BACK)));
}

static void catches_wrong_dialect_results(void **state)
{
    static const struct {
        enum anomaly_kind kind;
        const char *words;
        struct step steps[4];
    } cases[] = {
        {ANOMALY_LOST, "deposit pi", {EVENT(DEPOSIT, "pi", "", 500, .unrecorded = true)}},
        {ANOMALY_LOST, "refund re", {PAYMENT, EVENT(REFUND, "re", "pi", -1, .unrecorded = true)}},
        {ANOMALY_DECIDED_TWICE,
         "twice",
         {PAYMENT, EVENT(DEPOSIT, "pi", "", 500, .by_platform = true)}},
        {ANOMALY_WRONG_ANSWER,
         "another balance",
         {EVENT(BET, "b", "", -100, .response = ":balance \"100.00\"")}},
        {ANOMALY_IMPOSSIBLE_READ,
         "never was",
         {EVENT(BET, "b", "", -20000, .verdict = VERDICT_INSUFFICIENT_FUNDS,
                .response = ":balance-now \"1.00\"")}},
        {ANOMALY_FAILED_APPLIED,
         "not applied",
         {EVENT(BET, "b", "", -100, .fails = true, .response = ":error \"unavailable\"")}},
        {ANOMALY_WRONG_REFUSAL,
         "no reason",
         {PAYMENT, EVENT(REFUND, "re", "pi", -1, REJECTED("unknown_transaction"))}},
        {ANOMALY_WRONG_ANSWER,
         "another outcome",
         {EVENT(WIN, "w", "", 1, .response = ":outcome \"rolled_back\"")}},
        {ANOMALY_BROKEN_RULE,
         "its reversal came first",
         {PAYMENT, EVENT(REVERSAL, "re:reverse", "re", 0, .verdict = VERDICT_TOMBSTONE),
          EVENT(REFUND, "re", "pi", -1)}},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        set_up(state);
        condemned(run_steps(*state, cases[i].steps), NULL, cases[i].kind,
                  cases[i].kind == ANOMALY_BROKEN_RULE ? 0 : 1, cases[i].words);
        tear_down(state);
    }
}

#define GRANT     STEP(BONUS_GRANT, "g", "", 2000, .bonus = BONUS_ACTIVE)
#define BONUS_BET STEP(BET, "b", "", -1000, .part = 1000, .bonus = BONUS_ACTIVE)

static void accepts_the_conversion_of_a_bonus(void **state)
{
    clean(RUN(GRANT, BONUS_BET, STEP(WIN, "w", "b", 500, .part = 500, .bonus = BONUS_ACTIVE),
              STEP(BET, "b2", "", -1000, .part = 1000, .bonus = BONUS_CONVERTED)));
}

static void catches_a_bonus_win_paid_as_cash(void **state)
{
    condemned(RUN(GRANT, BONUS_BET, WIN), NULL, ANOMALY_BROKEN_RULE, 0, "by the wrong amount");
}

static void catches_a_missed_conversion(void **state)
{
    condemned(RUN(GRANT, STEP(BET, "b", "", -2000, .part = 2000, .bonus = BONUS_ACTIVE)), NULL,
              ANOMALY_BROKEN_RULE, 0, "should be in another state");
}

static void catches_an_early_expiry(void **state)
{
    condemned(RUN(GRANT, STEP(BONUS_END, "g:end", "g", 2000, .bonus = BONUS_EXPIRED, .at_s = 29)),
              NULL, ANOMALY_BROKEN_RULE, 0, "should be in another state");
}

static void catches_a_bet_with_an_expired_bonus(void **state)
{
    condemned(
        RUN(GRANT, STEP(BET, "b", "", -1000, .part = 1000, .bonus = BONUS_ACTIVE, .at_s = 30)),
        NULL, ANOMALY_BROKEN_RULE, 0, "should have expired");
}

static void catches_a_forfeit_rejected_for_no_reason(void **state)
{
    condemned(
        RUN(GRANT, STEP(BONUS_END, "g:end", "g", 0, .bonus = BONUS_FORFEITED, .unrecorded = true,
                        .fails = true, .response = ":error \"invalid_state\"")),
        NULL, ANOMALY_WRONG_REFUSAL, 1, "for no reason");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(accepts_debt_and_its_repayment, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_one_settlement_at_a_time, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_a_late_win_that_replaces_a_settle, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(accepts_a_release_with_its_retake, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_providers_version, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_casinos_version, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_both_versions_and_a_conflict_with_them, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_providers_rollback_of_a_voided_bet, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_refund_of_a_charged_back_deposit, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_chargeback_of_a_refunded_deposit, set_up,
                                        tear_down),
        cmocka_unit_test(catches_broken_rules),
        cmocka_unit_test_setup_teardown(accepts_events_in_any_order, set_up, tear_down),
        cmocka_unit_test(catches_wrong_dialect_results),
        cmocka_unit_test_setup_teardown(catches_a_second_reversal, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_a_response_that_hides_debt, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_held_money_shown_as_available, set_up, tear_down),
        cmocka_unit_test_setup_teardown(accepts_the_conversion_of_a_bonus, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_a_bonus_win_paid_as_cash, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_a_missed_conversion, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_an_early_expiry, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_a_bet_with_an_expired_bonus, set_up, tear_down),
        cmocka_unit_test_setup_teardown(catches_a_forfeit_rejected_for_no_reason, set_up,
                                        tear_down),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
