/* `provider test` and `gateway test`: finds the dialect, reads the credential, runs the checklist.
 */
#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/dialect/setup.h"
#include "cluster-config/ctl/dialect_test/checklist.h"

struct target {
    char id[PROVIDER_TEXT_MAX];
    const char *url; /* NULL: florinctl's endpoints */
    bool is_gateway;
};

static bool is_url(const char *text)
{
    return strncmp(text, "http://", strlen("http://")) == 0 ||
           strncmp(text, "https://", strlen("https://")) == 0;
}

/* `name` is an id, or a URL that contains /p/ID or /g/ID. A URL with a query or a user name is
 * refused without being printed, because it may contain a secret. */
static int read_target(const struct ctl *ctl, const char *name, struct target *target)
{
    const char *url = is_url(name) ? name : ctl_option(ctl, "url");

    if (url != NULL && (!is_url(url) || strpbrk(url, "?#@") != NULL)) {
        return ctl_fail(CTL_USAGE, "expected a URL such as https://wallet.example/p/acme/, without "
                                   "a query, fragment or user name");
    }
    if (is_url(name)) {
        target->is_gateway = strstr(name, "/p/") == NULL;
        name = strstr(name, target->is_gateway ? "/g/" : "/p/");
        if (name == NULL || ctl_flag(ctl, "url")) {
            return ctl_fail(CTL_USAGE, "give a URL that contains /p/ID or /g/ID, or ID --url URL");
        }
        name += strlen("/p/");
    }
    target->url = url;
    snprintf(target->id, sizeof target->id, "%.*s", (int)strcspn(name, "/"), name);
    return ctl_id_ok("name", target->id) ? CTL_OK : CTL_USAGE;
}

/* `provider test` also finds a gateway. */
static int read_principal(struct ctl *ctl, const struct target *target, struct ctl_reply *reply)
{
    char path[CTL_PATH_MAX];

    snprintf(path, sizeof path, "/v1/gateways/%s", target->id);
    if (!target->is_gateway) {
        int rc = ctl_look(ctl, path, reply);

        if (rc != CTL_OK || reply->status == 200) {
            return rc;
        }
        snprintf(path, sizeof path, "/v1/providers/%s", target->id);
    }
    return ctl_call(ctl, path, NULL, reply);
}

/* Points the configuration at the credential in `given`, the dialect options. */
static int choose_credential(const json_t *given, struct provider_config *config)
{
    bool rsa = provider_signs_with_key(config->dialect);

    if (ctl_text_or(given, "merchant_id", NULL) != NULL) {
        config->merchant_id = ctl_text_or(given, "merchant_id", NULL);
    }
    config->credential = ctl_text_or(given, rsa ? "private_key" : "secret", NULL);
    if (config->credential != NULL) {
        return CTL_OK;
    }
    if (rsa) {
        return ctl_fail(CTL_USAGE,
                        "%s needs --private-key FILE. The provider keeps its private key, so "
                        "add a second provider with a key pair of your own to test",
                        config->dialect);
    }
    return ctl_fail(CTL_USAGE, "%s needs --secret-file FILE: nodes never reveal the secret",
                    config->dialect);
}

static int run(struct ctl *ctl, const struct target *target, const json_t *principal,
               const struct provider_config *config)
{
    struct test_player player;
    struct trial trial = {config->dialect, checklist_for(config->dialect), .player = &player};
    struct fault fault;
    int rc, closed;

    if (trial.list == NULL) {
        return ctl_fail(CTL_USAGE, "this florinctl has no checklist for %s", config->dialect);
    }
    trial.provider = provider_open(ctl, config, &fault);
    if (trial.provider == NULL) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    rc = test_player_open(&player, ctl, principal);
    if (rc == CTL_OK && trial.list->suite == SUITE_GAMES) {
        rc = test_player_launch(&player, target->id);
    }
    if (rc == CTL_OK) {
        ctl_say(ctl, "Testing %s at %s with player %s in %s", config->dialect, config->url,
                player.id, player.currency);
        rc = checklist_run(&trial);
    }
    closed = test_player_close(&player);
    provider_close(trial.provider);
    return rc != CTL_OK ? rc : closed;
}

static int test_principal(struct ctl *ctl, const struct target *target, const json_t *principal)
{
    const json_t *dialect = json_object_get(principal, "dialect");
    const char *wanted = ctl_option(ctl, "dialect");
    struct provider_config config = {
        .dialect = ctl_text_or(dialect, "name", NULL),
        .url = target->url != NULL ? target->url : ctl_text_or(dialect, "path", NULL),
        .merchant_id = ctl_text_or(dialect, "merchant_id", NULL),
    };

    if (config.dialect == NULL || config.url == NULL) {
        return ctl_fail(CTL_REFUSED, "%s has no dialect; see `florinctl help %s dialect`",
                        target->id, target->is_gateway ? "gateway" : "provider");
    }
    if (wanted != NULL && strcmp(wanted, config.dialect) != 0) {
        return ctl_fail(CTL_REFUSED, "%s has the dialect %s, not %s", target->id, config.dialect,
                        wanted);
    }
    json_t *options = json_object();
    int rc = ctl_dialect_read(ctl, options);

    if (rc == CTL_OK) {
        rc = choose_credential(json_object_get(options, "dialect"), &config);
    }
    if (rc == CTL_OK) {
        rc = run(ctl, target, principal, &config);
    }
    json_decref(options);
    return rc;
}

static int test(struct ctl *ctl, const char *name, bool is_gateway)
{
    struct target target = {.is_gateway = is_gateway};
    struct ctl_reply reply = {0};
    int rc = read_target(ctl, name, &target);

    if (rc == CTL_OK) {
        rc = read_principal(ctl, &target, &reply);
    }
    if (rc == CTL_OK) {
        rc = test_principal(ctl, &target, reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int provider_test(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return test(ctl, args[0], false);
}

static int gateway_test(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return test(ctl, args[0], true);
}

#define TEST_USAGE                                                                                 \
    "ID|URL [--secret-file FILE | --secret TEXT] [--url URL] [--player ID] [--currency CODE] "     \
    "[--dialect NAME] [--merchant-id ID]"

const struct ctl_command ctl_dialect_test_commands[] = {
    {"provider test", TEST_USAGE " [--private-key FILE]", 1, 1, CTL_PLATFORM, provider_test,
     "Play the provider's side of its dialect and print a checklist. Calls go to URL, or to each "
     "endpoint in turn. The test books real transactions that sum to zero, for a temporary player "
     "unless --player names one. Exits with 1 if a check fails.",
     .shards = CTL_ALL_SHARDS},
    {"gateway test", TEST_USAGE, 1, 1, CTL_PLATFORM, gateway_test,
     "Send payments, refunds and disputes as the gateway would, and print a checklist as "
     "`provider test` does.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
