#define _GNU_SOURCE 1 /* strcasestr */
/* florinctl's calls against scripted nodes: when it repeats, where, and which exit code it ends
 * with. */
#include "tests/unit/support/ctl_fixture.h"

static int bet(struct rig *r)
{
    return ctl_call(&r->ctl, "/v1/bets", json_pack("{s:s}", "id", "b1"), &r->reply);
}

static void an_answer_is_an_answer(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {200, "{\"seq\":7}"});
    SCRIPT(&r.b, {500, ""});
    rig_open(&r);
    assert_int_equal(bet(&r), CTL_OK);
    assert_int_equal(json_integer_value(json_object_get(r.reply.body, "seq")), 7);
    assert_int_equal(requests(&r.b), 0);
    assert_non_null(strstr(got(&r.a, r.a.last), "POST /v1/bets HTTP/1.1\r\n"));
    assert_non_null(strstr(got(&r.a, r.a.last), "Authorization: Bearer key.0123456789abcdef\r\n"));
    assert_non_null(strstr(got(&r.a, r.a.last), "Content-Type: application/json\r\n"));
    assert_non_null(strstr(got(&r.a, r.a.last), "\r\n\r\n{\"id\":\"b1\"}"));
    rig_close(&r);
}

static void unavailable_goes_to_the_next(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {503, "{\"code\":\"unavailable\"}"});
    SCRIPT(&r.b, {200, "{}"});
    rig_open(&r);
    assert_int_equal(bet(&r), CTL_OK);
    assert_int_equal(requests(&r.a), 1);
    assert_int_equal(requests(&r.b), 1);
    rig_close(&r);
}

static void an_unknown_outcome_is_asked_again_with_the_same_id(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {504, "{\"code\":\"outcome_unknown\"}"}, {200, "{\"replayed\":true}"});
    SCRIPT(&r.b, {HANG_UP, ""});
    rig_open(&r);
    assert_int_equal(bet(&r), CTL_OK);
    assert_int_equal(requests(&r.a), 2);
    assert_string_equal(strstr(got(&r.a, r.a.first), "\r\n\r\n"),
                        strstr(got(&r.a, r.a.last), "\r\n\r\n"));
    assert_string_equal(strstr(got(&r.a, r.a.first), "\r\n\r\n"),
                        strstr(got(&r.b, r.b.last), "\r\n\r\n"));
    rig_close(&r);
}

/* One 504 is enough: no later 503 may turn it into "nothing was applied". */
static void unknown_stays_unknown(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {504, "{}"}, {503, "{}"});
    SCRIPT(&r.b, {503, "{}"});
    rig_open(&r);
    r.ctl.options.timeout_ms = 200;
    assert_int_equal(bet(&r), CTL_UNKNOWN);
    rig_close(&r);
}

static void a_lost_connection_is_unknown(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {HANG_UP, ""});
    SCRIPT(&r.b, {503, "{}"});
    rig_open(&r);
    r.ctl.options.timeout_ms = 200;
    assert_int_equal(bet(&r), CTL_UNKNOWN);
    rig_close(&r);
}

/* The node dies while it has a request that came over a kept connection. curl tries by itself once
 * more, and that attempt is refused: what is known is about the second, not about the first. */
static void a_kept_connection_that_breaks_is_unknown(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {503, "{}"}, {VANISH, ""});
    SCRIPT(&r.b, {503, "{}"});
    rig_open(&r);
    r.ctl.n_endpoints = 1;
    r.ctl.options.timeout_ms = 500;
    assert_int_equal(bet(&r), CTL_UNKNOWN);
    assert_int_equal(requests(&r.a), 2);
    rig_close(&r);
}

static void a_lost_read_is_just_unavailable(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {HANG_UP, ""});
    SCRIPT(&r.b, {504, "{}"});
    rig_open(&r);
    r.ctl.options.timeout_ms = 200;
    assert_int_equal(ctl_call(&r.ctl, "/v1/ledger", NULL, &r.reply), CTL_UNAVAILABLE);
    assert_non_null(strstr(got(&r.a, r.a.last), "GET /v1/ledger HTTP/1.1\r\n"));
    rig_close(&r);
}

static void certain_unavailability(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {503, "{}"});
    SCRIPT(&r.b, {429, "{}"});
    rig_open(&r);
    r.ctl.options.timeout_ms = 1000; /* a busy machine needs some of it for the first answer */
    assert_int_equal(bet(&r), CTL_UNAVAILABLE);
    assert_true(requests(&r.a) > 1);
    /* The same when nobody is there at all: a port that was just closed. */
    snprintf(r.ctl.endpoints[0], sizeof r.ctl.endpoints[0], "http://127.0.0.1:%u", 1u);
    r.ctl.n_endpoints = 1;
    assert_int_equal(bet(&r), CTL_UNAVAILABLE);
    rig_close(&r);
}

/* A majority is lost: what the live node says is why, not that the dead one is silent. */
static void an_answer_counts_more_than_silence(void **state)
{
    struct rig r = {0};
    struct hearing heard;

    (void)state;
    SCRIPT(&r.a, {503, "{\"code\":\"unavailable\",\"detail\":\"No leader is known.\"}"});
    SCRIPT(&r.b, {200, "{}"});
    rig_open(&r);
    snprintf(r.ctl.endpoints[1], sizeof r.ctl.endpoints[1], "http://127.0.0.1:%u", 1u);
    r.ctl.options.timeout_ms = 500;
    hear(&heard);
    int rc = bet(&r);
    const char *said = hear_end(&heard);
    assert_int_equal(rc, CTL_UNAVAILABLE);
    if (strstr(said, "unavailable (503): No leader is known.") == NULL) {
        fail_msg("%s", said);
    }
    rig_close(&r);
}

static void refusals_have_their_codes(void **state)
{
    static const struct {
        int status;
        int code;
    } cases[] = {{400, CTL_USAGE},   {401, CTL_CREDENTIALS}, {403, CTL_CREDENTIALS},
                 {404, CTL_REFUSED}, {409, CTL_REFUSED},     {413, CTL_USAGE},
                 {422, CTL_REFUSED}, {500, CTL_UNKNOWN}};

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct rig r = {0};

        SCRIPT(&r.b, {200, "{}"});
        r.a.script[0] = (struct reply_line){cases[i].status, "{\"code\":\"x\",\"fields\":[\"y\"]}"};
        r.a.n_script = 1;
        rig_open(&r);
        assert_int_equal(bet(&r), cases[i].code);
        assert_int_equal(requests(&r.a), 1); /* answered for good: not asked again */
        assert_int_equal(requests(&r.b), 0);
        rig_close(&r);
    }
}

static void what_exists_may_have_been_ours(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {409, "{\"code\":\"already_exists\"}"});
    SCRIPT(&r.b, {200, "{}"});
    rig_open(&r);
    assert_int_equal(bet(&r), CTL_REFUSED);
    r.ctl.options.if_missing = true;
    assert_int_equal(bet(&r), CTL_OK);
    rig_close(&r);

    r = (struct rig){0};
    SCRIPT(&r.a, {HANG_UP, ""});
    SCRIPT(&r.b, {409, "{\"code\":\"already_exists\"}"});
    rig_open(&r);
    assert_int_equal(bet(&r), CTL_OK); /* the lost attempt may have made it */
    rig_close(&r);
}

static void endpoints_and_keys(void **state)
{
    struct ctl ctl = {.options.endpoints = "127.0.0.1:1,http://[::1]:2/,https://x:3"};

    (void)state;
    assert_int_equal(ctl_endpoints_resolve(&ctl), CTL_OK);
    assert_int_equal(ctl.n_endpoints, 3);
    assert_string_equal(ctl.endpoints[0], "http://127.0.0.1:1");
    assert_string_equal(ctl.endpoints[1], "http://[::1]:2");
    assert_string_equal(ctl.endpoints[2], "https://x:3");
    ctl.options.endpoints = "a,,b";
    assert_int_equal(ctl_endpoints_resolve(&ctl), CTL_USAGE);

    setenv("FLORIN_KEY", "any.0123456789abcdef", 1);
    setenv("FLORIN_PLATFORM_KEY", "platform.0123456789abcdef", 1);
    unsetenv("FLORIN_OPERATOR_KEY");
    assert_int_equal(ctl_key_resolve(&ctl, CTL_PLATFORM), CTL_OK);
    assert_string_equal(ctl.key, "any.0123456789abcdef");
    ctl.options.as = "platform";
    assert_int_equal(ctl_key_resolve(&ctl, CTL_PROVIDER), CTL_OK);
    assert_string_equal(ctl.key, "platform.0123456789abcdef");
    ctl.options.as = "king";
    assert_int_equal(ctl_key_resolve(&ctl, CTL_PROVIDER), CTL_USAGE);
    ctl.options.as = NULL;
    unsetenv("FLORIN_KEY");
    assert_int_equal(ctl_key_resolve(&ctl, CTL_OPERATOR), CTL_CREDENTIALS);
    ctl.options.key = "nonsense";
    assert_int_equal(ctl_key_resolve(&ctl, CTL_OPERATOR), CTL_CREDENTIALS);
    ctl.options.key = "given.0123456789abcdef";
    assert_int_equal(ctl_key_resolve(&ctl, CTL_OPERATOR), CTL_OK);
    assert_string_equal(ctl.key, "given.0123456789abcdef");
}

static void paths(void **state)
{
    char path[64] = "/v1/ledger";

    (void)state;
    ctl_path_add_number(path, sizeof path, "from", 5);
    ctl_path_add(path, sizeof path, "consistency", "stale");
    assert_string_equal(path, "/v1/ledger?from=5&consistency=stale");
    assert_true(ctl_id_ok("player", "a.b_c:d-1"));
    assert_false(ctl_id_ok("player", "a/b"));
    assert_false(ctl_id_ok("player", ""));
}

static void one_call_each(void **state)
{
    const struct {
        ctl_command_fn *command;
        const char *args[6];
        const char *line, *body;
    } cases[] = {
        {command_named("withdrawal add"),
         {"w1", "alice", "EUR", "5", "bank"},
         "POST /v1/withdrawals ",
         "{\"id\":\"w1\",\"player\":\"alice\",\"currency\":\"EUR\",\"amount\":\"5\",\"gateway\":"
         "\"bank\",\"seen\":\"\"}"},
        {command_named("withdrawal confirm"),
         {"w1"},
         "POST /v1/withdrawals/w1/confirm ",
         "{\"seen\":\"\"}"},
        {command_named("withdrawal confirm"),
         {"w1", "2.5"},
         "POST /v1/withdrawals/w1/confirm ",
         "{\"amount\":\"2.5\",\"seen\":\"\"}"},
        {command_named("withdrawal cancel"),
         {"w1"},
         "POST /v1/withdrawals/w1/cancel ",
         "{\"seen\":\"\"}"},
        {command_named("player show"), {"alice"}, "GET /v1/players/alice ", ""},
        {command_named("player status"),
         {"alice", "blocked"},
         "PATCH /v1/players/alice ",
         "{\"status\":\"blocked\"}"},
        {command_named("player limit"),
         {"alice", "loss", "day", "EUR", "50"},
         "PATCH /v1/players/alice ",
         "{\"limits\":[{\"kind\":\"loss\",\"period\":\"day\",\"currency\":\"EUR\",\"amount\":"
         "\"50\"}]}"},
        {command_named("player limit"),
         {"alice", "loss", "day", "EUR", "none"},
         "PATCH /v1/players/alice ",
         "{\"limits\":[{\"kind\":\"loss\",\"period\":\"day\",\"currency\":\"EUR\",\"remove\":true}]"
         "}"},
        {command_named("session show"), {"s1"}, "GET /v1/sessions/s1 ", ""},
        {command_named("session close"), {"s1"}, "DELETE /v1/sessions/s1 ", ""},
        {command_named("provider show"), {"demo"}, "GET /v1/providers/demo ", ""},
        {command_named("provider disable"),
         {"demo"},
         "PATCH /v1/providers/demo ",
         "{\"disabled\":true}"},
        {command_named("provider enable"),
         {"demo"},
         "PATCH /v1/providers/demo ",
         "{\"disabled\":false}"},
        {command_named("gateway show"), {"bank"}, "GET /v1/gateways/bank ", ""},
        {command_named("gateway disable"),
         {"bank"},
         "PATCH /v1/gateways/bank ",
         "{\"disabled\":true}"},
        {command_named("gateway enable"),
         {"bank"},
         "PATCH /v1/gateways/bank ",
         "{\"disabled\":false}"},
        {command_named("key disable"), {"k1"}, "PATCH /v1/keys/k1 ", "{\"disabled\":true}"},
        {command_named("key enable"), {"k1"}, "PATCH /v1/keys/k1 ", "{\"disabled\":false}"},
    };
    struct rig r = {0};
    size_t i;

    (void)state;
    SCRIPT(&r.a, {200, "{}"});
    rig_open(&r);
    for (i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *args[6];
        int n = 0;

        for (; n < 6 && cases[i].args[n] != NULL; n++) {
            args[n] = (char *)cases[i].args[n];
        }
        assert_int_equal(cases[i].command(&r.ctl, args, n), CTL_OK);
        const char *request = got(&r.a, r.a.last);
        assert_int_equal(strncmp(request, cases[i].line, strlen(cases[i].line)), 0);
        assert_string_equal(strstr(request, "\r\n\r\n") + 4, cases[i].body);
    }
    assert_int_equal(requests(&r.a), i);
    assert_int_equal(command_named("key disable")(&r.ctl, (char *[]){"k/1"}, 1), CTL_USAGE);
    assert_int_equal(requests(&r.a), i);
    rig_close(&r);
}

/* Of a gateway whose ids are unique for each player only, it must be said whose it is. */
static void a_withdrawal_ends_for_its_player(void **state)
{
    struct rig r = {0};
    char *part[] = {"w1", "2.5"};

    (void)state;
    SCRIPT(&r.a, {200, "{}"});
    rig_open(&r);
    r.ctl.options.player = "alice";
    assert_int_equal(command_named("withdrawal confirm")(&r.ctl, part, 2), CTL_OK);
    assert_string_equal(strstr(got(&r.a, r.a.last), "\r\n\r\n") + 4,
                        "{\"amount\":\"2.5\",\"player\":\"alice\",\"seen\":\"\"}");
    assert_int_equal(command_named("withdrawal cancel")(&r.ctl, part, 1), CTL_OK);
    assert_string_equal(strstr(got(&r.a, r.a.last), "\r\n\r\n") + 4,
                        "{\"player\":\"alice\",\"seen\":\"\"}");
    rig_close(&r);
}

/* Nobody can take it back: one without an end is not had by leaving an option out. */
static void a_self_exclusion_says_until_when(void **state)
{
    struct rig r = {0};
    char *excluded[] = {"alice", "self_excluded"}, *active[] = {"alice", "active"};

    (void)state;
    SCRIPT(&r.a, {200, "{}"});
    rig_open(&r);
    assert_int_equal(command_named("player status")(&r.ctl, excluded, 2), CTL_USAGE);
    assert_int_equal(requests(&r.a), 0);
    r.ctl.options.until = "2027-01-31T00:00:00Z";
    assert_int_equal(command_named("player status")(&r.ctl, active, 2), CTL_USAGE);
    assert_int_equal(requests(&r.a), 0);
    assert_int_equal(command_named("player status")(&r.ctl, excluded, 2), CTL_OK);
    assert_string_equal(strstr(got(&r.a, r.a.last), "\r\n\r\n") + 4,
                        "{\"status\":\"self_excluded\",\"until\":\"2027-01-31T00:00:00Z\"}");
    r.ctl.options.until = "never";
    assert_int_equal(command_named("player status")(&r.ctl, excluded, 2), CTL_OK);
    assert_string_equal(strstr(got(&r.a, r.a.last), "\r\n\r\n") + 4,
                        "{\"status\":\"self_excluded\"}");
    rig_close(&r);
}

/* Ids may be dots, which a URL's path would be shortened by. */
static void dots_are_ids(void **state)
{
    struct rig r = {0};

    (void)state;
    SCRIPT(&r.a, {200, "{}"});
    rig_open(&r);
    assert_int_equal(ctl_look(&r.ctl, "/v1/players/../balances", &r.reply), CTL_OK);
    assert_non_null(strstr(got(&r.a, r.a.last), "GET /v1/players/../balances HTTP/1.1\r\n"));
    rig_close(&r);
}

#define HEX64 "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

/* Without a majority nothing else is answered: the question where ids are unique is stale, too. */
static void a_stale_verification_asks_nothing_else(void **state)
{
    struct rig r = {.ctl.options = {.stale = true, .verify = true}};

    (void)state;
    rig_open(&r);
    r.ctl.n_endpoints = 1;
    SCRIPT(&r.a,
           {200,
            "{\"entries\":[{\"id\":\"b1\",\"type\":\"bet\",\"player\":\"al\",\"currency\":\"EUR\","
            "\"amount\":\"2.50\",\"balance\":\"1.00\",\"seq\":1,"
            "\"at\":\"2026-12-20T05:58:47.770Z\",\"hash\":\"" HEX64 "\",\"outcome\":\"applied\","
            "\"debit\":\"player:al\",\"credit\":\"provider:demo\",\"provider\":\"demo\","
            "\"prev_hash\":\"" HEX64 "\",\"previous\":0,\"postings\":[{\"debit\":\"player:al\","
            "\"credit\":\"provider:demo\",\"amount\":\"2.50\",\"debit_balance\":\"1.00\","
            "\"credit_balance\":\"2.50\"}]}],\"next\":null}"},
           {404, "{\"code\":\"unknown_provider\"}"});
    assert_int_equal(command_named("ledger")(&r.ctl, NULL, 0), CTL_REFUSED);
    assert_non_null(
        strstr(got(&r.a, r.a.last), "GET /v1/providers/demo?consistency=stale HTTP/1.1"));
    rig_close(&r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_answer_is_an_answer),
        cmocka_unit_test(unavailable_goes_to_the_next),
        cmocka_unit_test(an_unknown_outcome_is_asked_again_with_the_same_id),
        cmocka_unit_test(unknown_stays_unknown),
        cmocka_unit_test(a_lost_connection_is_unknown),
        cmocka_unit_test(a_kept_connection_that_breaks_is_unknown),
        cmocka_unit_test(a_lost_read_is_just_unavailable),
        cmocka_unit_test(certain_unavailability),
        cmocka_unit_test(an_answer_counts_more_than_silence),
        cmocka_unit_test(refusals_have_their_codes),
        cmocka_unit_test(what_exists_may_have_been_ours),
        cmocka_unit_test(endpoints_and_keys),
        cmocka_unit_test(paths),
        cmocka_unit_test(dots_are_ids),
        cmocka_unit_test(one_call_each),
        cmocka_unit_test(a_withdrawal_ends_for_its_player),
        cmocka_unit_test(a_self_exclusion_says_until_when),
        cmocka_unit_test(a_stale_verification_asks_nothing_else),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
