/* Prepares the player for a dialect test, and cleans up afterwards.
 *
 * The test books real transactions. A provider's test needs 5 units of the currency, such as 5 EUR,
 * which a temporary player gets by a correction. A gateway's test needs no money. At the end a
 * correction takes back whatever a temporary player has left, and the account is closed. A player
 * that --player names gets no correction, and stays open.
 *
 * The ledger deletes nothing, so the test's entries and the closed account remain. A temporary
 * player keeps those entries out of real players' histories. If the clean-up fails, the error names
 * the account that is still open. A run that is killed does not clean up, and leaves its temporary
 * player open, with the test money. */
#include "cluster-config/ctl/dialect_test/player.h"

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/path.h"

#define FUNDS       (5 * PROVIDER_UNIT)
#define BALANCE_MAX (INT64_MAX / 2)

static int read_balances(const struct test_player *p, struct ctl_reply *reply)
{
    char path[CTL_PATH_MAX];

    if (!ctl_path_of(path, "/v1/players/", p->id, "/balances")) {
        return CTL_USAGE;
    }
    return ctl_call(p->ctl, path, NULL, reply);
}

/* Chooses the test's currency from a list of codes, or of objects with the code in the member
 * `name`. Prefers EUR or USD, in which the test's amounts are small change. The list's first
 * currency is only a fallback, because it may be BTC. */
static void choose_currency(struct test_player *p, const json_t *list, const char *name)
{
    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *item = json_array_get(list, i);
        const char *code = json_is_string(item) ? json_string_value(item) : ctl_text(item, name);

        if (strcmp(code, "EUR") == 0 || strcmp(code, "USD") == 0 ||
            (i == 0 && p->currency[0] == '\0')) {
            snprintf(p->currency, sizeof p->currency, "%s", code);
        }
    }
}

/* A currency of the principal, or else of the given player, or else of the ledger. */
static int default_currency(struct test_player *p, const json_t *principal)
{
    struct ctl_reply reply = {0};
    int rc = CTL_OK;

    choose_currency(p, json_object_get(principal, "currencies"), "code");
    if (p->currency[0] == '\0' && p->id[0] != '\0') {
        rc = read_balances(p, &reply);
        choose_currency(p, json_object_get(reply.body, "balances"), "currency");
    }
    if (p->currency[0] == '\0' && rc == CTL_OK) {
        rc = ctl_call(p->ctl, "/v1/currencies?limit=1000", NULL, &reply);
        choose_currency(p, json_object_get(reply.body, "currencies"), "code");
    }
    ctl_reply_release(&reply);
    if (rc == CTL_OK && p->currency[0] == '\0') {
        return ctl_fail(CTL_REFUSED, "the ledger has no currency; run `florinctl currency add`");
    }
    return rc;
}

static int read_scale(struct test_player *p)
{
    char path[CTL_PATH_MAX] = "/v1/currencies/";
    struct ctl_reply reply = {0};
    int rc;

    ctl_path_escape(path, sizeof path, p->currency);
    rc = ctl_call(p->ctl, path, NULL, &reply);
    p->scale = json_integer_value(json_object_get(reply.body, "scale"));
    ctl_reply_release(&reply);
    return rc;
}

int test_player_open(struct test_player *p, struct ctl *ctl, const json_t *principal)
{
    const char *id = ctl_option(ctl, "player"), *currency = ctl_option(ctl, "currency");
    int rc;

    *p = (struct test_player){.ctl = ctl};
    snprintf(p->id, sizeof p->id, "%s", id != NULL ? id : "");
    snprintf(p->currency, sizeof p->currency, "%s", currency != NULL ? currency : "");
    rc = currency == NULL ? default_currency(p, principal) : CTL_OK;
    if (rc == CTL_OK) {
        rc = read_scale(p);
    }
    if (rc == CTL_OK && id == NULL) {
        snprintf(p->id, sizeof p->id, TEST_GAME "-%.13s", provider_uuid().text);
        rc = ctl_submit(ctl, "POST", "/v1/players", json_pack("{ss}", "id", p->id));
        p->temporary = rc == CTL_OK;
    }
    return rc;
}

int test_player_balance(const struct test_player *p, int64_t *balance)
{
    struct ctl_reply reply = {0};
    int rc = read_balances(p, &reply);
    const json_t *list = json_object_get(reply.body, "balances");

    *balance = 0;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *row = json_array_get(list, i);
        const char *text = ctl_text(row, "available");

        if (strcmp(ctl_text(row, "currency"), p->currency) == 0 &&
            (!provider_decimal_parse(slice_of(text), balance) || *balance > BALANCE_MAX)) {
            *balance = 0;
            rc = ctl_fail(CTL_REFUSED, "the balance %s is too large; use another player", text);
        }
    }
    ctl_reply_release(&reply);
    return rc;
}

static int correct(const struct test_player *p, int64_t amount)
{
    return ctl_submit(p->ctl, "POST", "/v1/corrections",
                      json_pack("{ss ss ss ss ss}", "id", provider_uuid().text, "player", p->id,
                                "currency", p->currency, "amount", provider_decimal(amount).text,
                                "reason", "test money of florinctl's dialect checklist"));
}

static int require_funds(const struct test_player *p)
{
    int64_t balance;
    int rc = test_player_balance(p, &balance);

    if (rc == CTL_OK && balance < FUNDS) {
        return ctl_fail(CTL_REFUSED,
                        "%s has %s %s, and the test needs %s; add money, or omit "
                        "--player to use a temporary player",
                        p->id, provider_decimal(balance).text, p->currency,
                        provider_decimal(FUNDS).text);
    }
    return rc;
}

int test_player_launch(struct test_player *p, const char *provider)
{
    struct ctl_reply reply = {0};
    int rc = p->temporary ? correct(p, FUNDS) : require_funds(p);

    if (rc == CTL_OK) {
        rc = ctl_call(p->ctl, "/v1/sessions",
                      json_pack("{ss ss ss ss}", "player", p->id, "provider", provider, "currency",
                                p->currency, "game", TEST_GAME),
                      &reply);
    }
    if (rc == CTL_OK) {
        snprintf(p->session, sizeof p->session, "%s", ctl_text(reply.body, "id"));
        snprintf(p->token, sizeof p->token, "%s", ctl_text(reply.body, "token"));
    }
    ctl_reply_release(&reply);
    return rc;
}

int test_player_end_session(struct test_player *p)
{
    char path[CTL_PATH_MAX] = "/v1/sessions/";

    if (p->session[0] == '\0') {
        return CTL_OK;
    }
    ctl_path_escape(path, sizeof path, p->session);
    p->session[0] = '\0';
    return ctl_submit(p->ctl, "DELETE", path, NULL);
}

int test_player_close(struct test_player *p)
{
    char path[CTL_PATH_MAX] = "/v1/players/";
    int rc = test_player_end_session(p);
    int64_t balance = 0;

    if (!p->temporary) {
        return rc;
    }
    if (rc == CTL_OK) {
        rc = test_player_balance(p, &balance);
    }
    if (rc == CTL_OK && balance > 0) {
        rc = correct(p, -balance);
    }
    if (rc == CTL_OK) {
        ctl_path_escape(path, sizeof path, p->id);
        rc = ctl_submit(p->ctl, "PATCH", path, json_pack("{ss}", "status", "closed"));
    }
    return rc == CTL_OK ? rc : ctl_fail(rc, "the test player %s was not closed", p->id);
}
