/* The steps from which the dialect test's checks are built. Each step sends a provider's request,
 * and compares the response with the expected outcome.
 *
 * A correct response does not prove that the right money moved. So each step also reads the
 * player's balance through /v1, and compares it with the balance that the trial expects: a bet of
 * 10 that is sent as eight concurrent copies must lower the balance by exactly 10. After a trial's
 * first failure, its later steps send nothing, so the report names that first failure. */
#include "cluster-config/ctl/dialect_test/checklist.h"

constexpr int CONCURRENT_COPIES = 8;

void step_require(struct trial *t, const char *what, int rc)
{
    if (rc != CTL_OK && !trial_failed(t)) {
        fault_set(&t->failure, "could not %s through /v1", what);
    }
}

static struct provider_result send_one(struct trial *t, const struct provider_call *call)
{
    struct provider_result result = {0};

    if (!trial_failed(t)) {
        provider_send(t->provider, call, 1, &result);
    }
    return result;
}

static void expect_outcome(struct trial *t, const char *what, const struct provider_result *r,
                           enum provider_outcome outcome, const char *code)
{
    static const char *const names[] = {
        [PROVIDER_UNKNOWN] = "a retryable error",
        [PROVIDER_ACCEPTED] = "success",
        [PROVIDER_REJECTED] = "a rejection",
    };
    bool has_detail = r->detail[0] != '\0';

    if (trial_failed(t)) {
        return;
    }
    if (r->outcome == PROVIDER_INVALID || (r->outcome == PROVIDER_UNKNOWN && r->code[0] == '\0')) {
        fault_set(&t->failure, "%s: %s", what, r->detail);
    } else if (r->outcome != outcome || (code[0] != '\0' && strcmp(code, r->code) != 0)) {
        fault_set(&t->failure, "%s: expected %s, got %s%s%s%s", what,
                  code[0] != '\0' ? code : names[outcome],
                  r->code[0] != '\0' ? r->code : names[r->outcome], has_detail ? " (" : "",
                  r->detail, has_detail ? ")" : "");
    }
}

static void expect_shown(struct trial *t, const char *what, const struct provider_result *r,
                         int64_t balance)
{
    if (!trial_failed(t) && r->has_balance && r->balance != balance) {
        fault_set(&t->failure, "%s: the response has the balance %s, expected %s", what,
                  provider_decimal(r->balance).text, provider_decimal(balance).text);
    }
}

static void expect_ledger(struct trial *t, const char *what, int64_t change)
{
    int64_t actual = 0;

    if (trial_failed(t)) {
        return;
    }
    t->balance += change;
    step_require(t, "read the balance", test_player_balance(t->player, &actual));
    if (!trial_failed(t) && actual != t->balance) {
        fault_set(&t->failure, "%s: the ledger has the balance %s, expected %s", what,
                  provider_decimal(actual).text, provider_decimal(t->balance).text);
    }
}

static void expect_same_id(struct trial *t, const char *what, const struct provider_result *r,
                           const struct provider_result *first)
{
    if (!trial_failed(t) && strcmp(r->wallet_id, first->wallet_id) != 0) {
        fault_set(&t->failure, "%s: the wallet's transaction id changed from %s to %s", what,
                  first->wallet_id, r->wallet_id);
    }
}

struct provider_result step_accepted(struct trial *t, const char *what, struct provider_call call,
                                     int64_t change)
{
    struct provider_result r = send_one(t, &call);

    expect_outcome(t, what, &r, PROVIDER_ACCEPTED, "");
    expect_ledger(t, what, change);
    expect_shown(t, what, &r, t->balance);
    return r;
}

void step_rejected(struct trial *t, const char *what, struct provider_call call, const char *code)
{
    struct provider_result r = send_one(t, &call);

    expect_outcome(t, what, &r, PROVIDER_REJECTED, code);
    expect_ledger(t, what, 0);
    expect_shown(t, what, &r, t->balance);
}

void step_deferred(struct trial *t, const char *what, struct provider_call call)
{
    struct provider_result r;

    call.no_retry = true;
    r = send_one(t, &call);
    expect_outcome(t, what, &r, PROVIDER_UNKNOWN, "");
    expect_ledger(t, what, 0);
}

void step_repeated(struct trial *t, const char *what, struct provider_call call,
                   const struct provider_result *first)
{
    struct provider_result r = send_one(t, &call);
    enum repeat_balance rule = t->list->repeat_balance;
    bool as_first = rule == REPEAT_FIRST || (rule == REPEAT_EITHER && r.balance == first->balance);

    expect_outcome(t, what, &r, PROVIDER_ACCEPTED, "");
    expect_ledger(t, what, 0);
    expect_shown(t, what, &r, as_first ? first->balance : t->balance);
    expect_same_id(t, what, &r, first);
}

void step_concurrent(struct trial *t, const char *what, struct provider_call call, int64_t change)
{
    struct provider_call calls[CONCURRENT_COPIES];
    struct provider_result results[CONCURRENT_COPIES];

    if (trial_failed(t)) {
        return;
    }
    for (size_t i = 0; i < CONCURRENT_COPIES; i++) {
        calls[i] = call;
    }
    provider_send(t->provider, calls, CONCURRENT_COPIES, results);
    for (size_t i = 0; i < CONCURRENT_COPIES; i++) {
        expect_outcome(t, what, &results[i], PROVIDER_ACCEPTED, "");
        expect_shown(t, what, &results[i], t->balance + change);
        expect_same_id(t, what, &results[i], &results[0]);
    }
    expect_ledger(t, what, change);
}

static void step_denied(struct trial *t, const char *what, struct provider_call call)
{
    bool is_owed = call.action == PROVIDER_WIN || call.action == PROVIDER_ROLLBACK;

    if (is_owed && !t->list->always_rejects_credential) {
        step_deferred(t, what, call);
        return;
    }
    call.no_retry = t->list->defers_after_rotation && call.action != PROVIDER_BALANCE;
    struct provider_result r = send_one(t, &call);

    if (call.no_retry && r.outcome == PROVIDER_UNKNOWN) {
        expect_outcome(t, what, &r, PROVIDER_UNKNOWN, "");
    } else {
        expect_outcome(t, what, &r, PROVIDER_REJECTED, t->list->bad_signature);
    }
    expect_ledger(t, what, 0);
    expect_shown(t, what, &r, t->balance);
}

void step_unauthenticated(struct trial *t, struct provider_call call)
{
    call.bad_signature = true;
    step_denied(t, "wrong credential", call);
    if (t->list->signature_window_s > 0) {
        call.bad_signature = false;
        call.age_s = 2 * t->list->signature_window_s;
        step_denied(t, "old timestamp", call);
    }
}
