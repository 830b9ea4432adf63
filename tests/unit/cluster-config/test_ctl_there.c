/* florinctl's --if-missing: what is there already must be what was asked for. */
#define _GNU_SOURCE
#include "tests/unit/support/ctl_fixture.h"

#define THERE   "{\"code\":\"already_exists\"}"
#define MISSING "{\"code\":\"unknown\"}"
#define KEY(principal, role, disabled)                                                             \
    "{\"key\":\"k1\",\"principal\":\"" principal "\",\"role\":\"" role "\",\"disabled\":" disabled \
    "}"

struct scene {
    ctl_command_fn *command;
    const char *args[3];
    int exit_code;
    struct reply_line script[3];
    const char *ids_scope;
    const char *last; /* what the node was asked last */
};

static int run(const struct scene *s, const char *credential_file)
{
    struct rig r = {0};
    char *args[3] = {0};
    int n = 0, rc;

    for (; n < 3 && s->args[n] != NULL; n++) {
        args[n] = strdup(s->args[n]);
    }
    memcpy(r.a.script, s->script, sizeof s->script);
    r.a.n_script = 3;
    SCRIPT(&r.b, {500, "{}"});
    rig_open(&r);
    r.ctl.options.if_missing = true;
    r.ctl.options.ids_scope = s->ids_scope;
    r.ctl.options.credential_file = credential_file;
    rc = s->command(&r.ctl, args, n);
    if (s->last != NULL && strstr(got(&r.a, r.a.last), s->last) == NULL) {
        fail_msg("%s: expected %s, got %s", s->args[0], s->last, r.a.last);
    }
    assert_string_equal(r.ctl.key, "key.0123456789abcdef");
    rig_close(&r);
    while (n-- > 0) {
        free(args[n]);
    }
    return rc;
}

static void what_is_there_is_compared(void **state)
{
    const struct scene scenes[] = {
        {command_named("currency add"),
         {"EUR", "5"},
         CTL_OK,
         {{409, THERE}, {200, "{\"scale\":5}"}},
         NULL,
         NULL},
        {command_named("currency add"),
         {"EUR", "2"},
         CTL_REFUSED,
         {{409, THERE}, {200, "{\"scale\":5}"}},
         NULL,
         "GET /v1/currencies/EUR "},
        {command_named("currency add"),
         {"EUR"},
         CTL_OK,
         {{409, THERE}, {200, "{\"scale\":2}"}},
         NULL,
         NULL},
        {command_named("provider add"), {"demo"}, CTL_OK, {{409, THERE}, {200, "{}"}}, NULL, NULL},
        {command_named("provider add"),
         {"alice"},
         CTL_REFUSED,
         {{409, THERE}, {404, MISSING}},
         NULL,
         "GET /v1/providers/alice "},
        {command_named("gateway add"),
         {"bank"},
         CTL_REFUSED,
         {{409, THERE}, {200, "{\"ids_scope\":\"provider\"}"}},
         "player",
         NULL},
        {command_named("player add"), {"bob"}, CTL_OK, {{409, THERE}, {200, "{}"}}, NULL, NULL},
        /* The new key's id can't be taken: the principal is, by another role. */
        {command_named("key add"),
         {"alice", "platform"},
         CTL_REFUSED,
         {{409, THERE}},
         NULL,
         "POST /v1/keys "},
    };
    size_t i;

    (void)state;
    for (i = 0; i < sizeof scenes / sizeof *scenes; i++) {
        int rc = run(&scenes[i], NULL);

        if (rc != scenes[i].exit_code) {
            fail_msg("scene %zu: %d", i, rc);
        }
    }
}

static void a_credential_is_tried(void **state)
{
    const struct scene scenes[] = {
        {command_named("key add"),
         {"demo", "provider"},
         CTL_OK,
         {{409, THERE}, {200, KEY("demo", "provider", "false")}, {403, "{}"}},
         NULL,
         "Bearer k1.secret-of-the-file"},
        {command_named("key add"),
         {"demo", "provider"},
         CTL_REFUSED,
         {{409, THERE}, {200, KEY("demo", "provider", "false")}, {401, "{}"}},
         NULL,
         "Bearer k1.secret-of-the-file"},
        {command_named("key add"),
         {"demo", "provider"},
         CTL_REFUSED,
         {{409, THERE}, {200, KEY("demo", "provider", "true")}, {403, "{}"}},
         NULL,
         "GET /v1/keys/k1 "},
        {command_named("key add"),
         {"demo", "provider"},
         CTL_REFUSED,
         {{409, THERE}, {200, KEY("other", "provider", "false")}, {403, "{}"}},
         NULL,
         "GET /v1/keys/k1 "},
        {command_named("key add"),
         {"demo", "platform"},
         CTL_REFUSED,
         {{409, THERE}, {404, MISSING}, {403, "{}"}},
         NULL,
         "GET /v1/keys/k1 "},
    };
    char path[] = "/tmp/florin-test-XXXXXX";
    int fd = mkstemp(path);
    size_t i;

    (void)state;
    assert_true(fd >= 0);
    assert_int_equal(write(fd, "k1.secret-of-the-file", 21), 21);
    close(fd);
    for (i = 0; i < sizeof scenes / sizeof *scenes; i++) {
        int rc = run(&scenes[i], path);

        if (rc != scenes[i].exit_code) {
            fail_msg("scene %zu: %d", i, rc);
        }
    }
    unlink(path);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_is_there_is_compared),
        cmocka_unit_test(a_credential_is_tried),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
