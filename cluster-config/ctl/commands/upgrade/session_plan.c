/* Turns require_session on for the existing providers at the raise to level 10; session_plan.h has
 * the contract.
 *
 * Only the operator knows whether the platform opens sessions for a provider. So the run that
 * raises the home shard needs --without-sessions, unless the bets of every provider carry a
 * session's token already. All providers that the option does not name then need a session.
 *
 * Below level 10, require_session also stops prizes. The home shard is raised last, so the policies
 * change only after its raise. A later run changes them only if it has the option: that finishes an
 * interrupted run, and a plain repeat does not undo `provider set --require-session no`. */
#include "cluster-config/ctl/commands/upgrade/session_plan.h"

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/client/path.h"
#include "statemachine/base/feature_level.h"
#include "statemachine/base/split.h"

static bool is_listed(const char *list, const char *id)
{
    for (struct slice rest = slice_of(list); rest.len > 0;) {
        if (slice_is(slice_trimmed(slice_cut(&rest, ',')), id)) {
            return true;
        }
    }
    return false;
}

static int read_levels(struct ctl *ctl, struct session_plan *plan)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, "/v1/cluster", NULL, &reply);

    const bool is_home = strcmp(ctl_text_or(reply.body, "shard", "home"), "home") == 0;

    plan->asks_home = ctl->shard != NULL ? strcmp(ctl->shard, "home") == 0 : is_home;
    if (rc == CTL_OK && !is_home) {
        ctl_reply_release(&reply);
        rc = ctl_call(ctl, "/v1/cluster?shard=home", NULL, &reply);
    }
    plan->home_is_raised = ctl_number(reply.body, "feature_level") >= FEATURE_LEVEL_10;
    ctl_reply_release(&reply);
    return rc;
}

static bool has_provider(const json_t *providers, struct slice id)
{
    for (size_t i = 0; i < json_array_size(providers); i++) {
        if (slice_is(id, ctl_text(json_array_get(providers, i), "id"))) {
            return true;
        }
    }
    return false;
}

/* A misspelt name would stop the bets of the provider that was meant. */
static int check_names(const char *list, const json_t *providers)
{
    for (struct slice rest = slice_of(strcmp(list, "none") == 0 ? "" : list); rest.len > 0;) {
        const struct slice id = slice_trimmed(slice_cut(&rest, ','));

        if (!has_provider(providers, id)) {
            return ctl_fail(CTL_USAGE,
                            "--without-sessions: \"%.*s\" is no provider, so nothing was changed. "
                            "See `florinctl provider list`",
                            (int)id.len, id.base);
        }
    }
    return list[0] != '\0' ? CTL_OK
                           : ctl_fail(CTL_USAGE, "--without-sessions: name providers, or `none`");
}

/* Refuses a provider whose bets may come without a session. Those of three dialects have always
 * needed a session's token. */
static int check_sends_tokens(struct ctl *ctl, const char *id)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];
    int rc =
        ctl_path_of(path, "/v1/providers/", id, "") ? ctl_call(ctl, path, NULL, &reply) : CTL_USAGE;
    const char *dialect = ctl_text(json_object_get(reply.body, "dialect"), "name");

    if (rc == CTL_OK && !is_listed("hub88,evolution,qtech", dialect)) {
        rc = ctl_fail(CTL_USAGE, "%s takes bets without a session", id);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int choose_providers(struct ctl *ctl, const json_t *providers, json_t *chosen)
{
    const char *exempt = ctl_option(ctl, "without-sessions");
    int rc = exempt != NULL ? check_names(exempt, providers) : CTL_OK;
    bool needs_list = false;

    for (size_t i = 0; i < json_array_size(providers) && rc == CTL_OK; i++) {
        const json_t *provider = json_array_get(providers, i);
        const char *id = ctl_text(provider, "id");

        if (!json_is_false(json_object_get(provider, "require_session")) || is_listed(exempt, id)) {
            continue;
        }
        json_array_append_new(chosen, json_string(id));
        if (exempt == NULL && (rc = check_sends_tokens(ctl, id)) == CTL_USAGE) {
            needs_list = true;
            rc = CTL_OK;
        }
    }
    return rc == CTL_OK && needs_list
               ? ctl_fail(CTL_USAGE,
                          "nothing was changed. Repeat with --without-sessions LIST, naming the "
                          "providers for which your platform opens no sessions, or `none`. The "
                          "bets of all others will then need a session")
               : rc;
}

int session_plan_make(struct ctl *ctl, struct session_plan *plan)
{
    struct ctl_pager p = {.path = "/v1/providers", .cursor = "after", .member = "providers"};
    struct ctl_reply list = {0};

    *plan = (struct session_plan){0};
    int rc = read_levels(ctl, plan);
    const bool raises_home = plan->asks_home && !plan->home_is_raised;

    if (rc != CTL_OK || (!raises_home && ctl_option(ctl, "without-sessions") == NULL)) {
        return rc;
    }
    plan->providers = json_array();
    rc = ctl_pager_all(ctl, &p, &list);
    if (rc == CTL_OK) {
        rc = choose_providers(ctl, json_object_get(list.body, "providers"), plan->providers);
    }
    for (size_t i = 0; i < json_array_size(plan->providers) && rc == CTL_OK; i++) {
        ctl_fail(CTL_OK, "the bets of %s will need a session",
                 json_string_value(json_array_get(plan->providers, i)));
    }
    ctl_reply_release(&list);
    return rc;
}

int session_plan_apply(struct ctl *ctl, const struct session_plan *plan, json_int_t level)
{
    char path[CTL_PATH_MAX];

    if (json_array_size(plan->providers) == 0) {
        return CTL_OK;
    }
    if (!plan->home_is_raised && !(plan->asks_home && level >= FEATURE_LEVEL_10)) {
        return ctl_fail(CTL_OK, "no provider was changed, because the home shard is below level "
                                "10. Give --without-sessions to the run that raises it");
    }
    for (size_t i = 0; i < json_array_size(plan->providers); i++) {
        const char *id = json_string_value(json_array_get(plan->providers, i));
        const char *exempt = ctl_option(ctl, "without-sessions");

        if (!ctl_path_of(path, "/v1/providers/", id, "") ||
            ctl_submit(ctl, "PATCH", path, json_pack("{sb}", "require_session", true)) != CTL_OK) {
            return ctl_fail(CTL_UNKNOWN,
                            "the level is raised, but %s may still take bets without a session. "
                            "Repeat the command with --without-sessions %s",
                            id, exempt != NULL ? exempt : "none");
        }
    }
    return CTL_OK;
}
