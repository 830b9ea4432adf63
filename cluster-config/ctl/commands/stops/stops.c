/* Sets, lifts and lists stops, and shows the providers' losses of the day.
 *
 * A request sets one stop, so `stop bets,wins` sends two. The stops that keep money in the casino
 * go first. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/shard/select.h"
#include "statemachine/base/split.h"

static const char *const whats[] = {"wins", "payouts", "bets"}; /* in the order of sending */
enum { WINS, PAYOUTS, BETS, WHATS };

static json_t *with_options(const struct ctl *ctl, json_t *body)
{
    static const char *const names[] = {"provider", "gateway", "game", "reason"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (ctl_option(ctl, names[i]) != NULL) {
            /* An option that is not UTF-8 must fail the request, and not widen the stop. */
            json_t *text = json_string(ctl_option(ctl, names[i]));

            json_object_set_new(body, names[i], text != NULL ? text : json_false());
        }
    }
    return body;
}

static int show_stops(const struct ctl *ctl, json_t *response)
{
    static const char *const columns[] = {"id",    "what", "?provider", "?game", "?gateway",
                                          "since", "by",   "reason",    NULL};
    json_t *stops = json_object_get(response, "stops"), *stop;
    size_t i;

    if (ctl->options.json) {
        return ctl_show_json(response);
    }
    if (json_array_size(stops) == 0) {
        ctl_say(ctl, "Nothing is stopped.");
        return CTL_OK;
    }
    json_array_foreach(stops, i, stop)
    {
        const char *party = ctl_text_is(stop, "what", "payouts") ? "gateway" : "provider";

        if (json_object_get(stop, party) == NULL) {
            json_object_set_new(stop, party, json_string("(all)"));
        }
    }
    return ctl_show_rows(stops, columns);
}

/* Ends a call that returned `rc`, and releases its reply. */
static int finish(const struct ctl *ctl, int rc, struct ctl_reply *reply)
{
    if (rc == CTL_OK) {
        rc = show_stops(ctl, reply->body);
    }
    if (rc == CTL_OK && json_object_get(reply->body, "warning") != NULL) {
        ctl_fail(CTL_OK, "warning: %s", ctl_text(reply->body, "warning"));
    }
    if (rc == CTL_OK) {
        rc = ctl_shard_check_applied(reply->body);
    }
    ctl_reply_release(reply);
    return rc;
}

static int read_whats(const struct ctl *ctl, const char *list, bool chosen[static WHATS])
{
    struct slice rest = slice_of(list);

    do {
        const struct slice word = slice_cut(&rest, ',');
        size_t i = 0;

        while (i < WHATS && !slice_is(word, whats[i])) {
            i++;
        }
        if (i == WHATS) {
            return ctl_fail(CTL_USAGE,
                            "stop %s: expected bets, wins or payouts, or several with commas; or "
                            "`stop list`, or `stop lift ID`",
                            list);
        }
        chosen[i] = true;
    } while (rest.len > 0);
    if (chosen[PAYOUTS] && (chosen[BETS] || chosen[WINS]) && !ctl_flag(ctl, "all")) {
        return ctl_fail(CTL_USAGE, "payouts belong to a gateway, and bets and wins to a provider; "
                                   "use two commands, or --all. Nothing was stopped");
    }
    return CTL_OK;
}

/* A shard applies changes in order, so the last response speaks for the earlier stops too. */
static int stop_set(struct ctl *ctl, char **args, int)
{
    struct ctl_reply reply = {0};
    bool chosen[WHATS] = {};
    int rc = read_whats(ctl, args[0], chosen);
    bool has_set = false;

    for (size_t i = 0; i < WHATS && rc == CTL_OK; i++) {
        if (!chosen[i]) {
            continue;
        }
        json_t *body = json_pack("{ss sb}", "what", whats[i], "all", ctl_flag(ctl, "all"));

        ctl_reply_release(&reply);
        rc = ctl_call(ctl, "/v1/stops", with_options(ctl, body), &reply);
        if (rc != CTL_OK && has_set) {
            rc = ctl_fail(CTL_UNKNOWN,
                          "only a part is stopped: the stop of %s has failed. Repeat the command",
                          whats[i]);
        }
        has_set = true;
    }
    return finish(ctl, rc, &reply);
}

static int stop_lift(struct ctl *ctl, char **args, int)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    if (!ctl_path_of(path, "/v1/stops/", args[0], "/lift")) {
        return CTL_USAGE;
    }
    return finish(ctl, ctl_call(ctl, path, with_options(ctl, json_object()), &reply), &reply);
}

static int stop_list(struct ctl *ctl, char **, int)
{
    struct ctl_reply reply = {0};

    return finish(ctl, ctl_call(ctl, "/v1/stops", NULL, &reply), &reply);
}

static int loss_list(struct ctl *ctl, char **, int)
{
    static const char *const columns[] = {"provider", "currency", "loss",
                                          "max_loss", "max_win",  NULL};
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, "/v1/losses", NULL, &reply);
    json_t *unanswered = json_incref(json_object_get(reply.body, "unanswered")), *place;
    size_t i;

    rc = ctl_finish_rows(ctl, rc, &reply, "losses", columns);
    json_array_foreach(unanswered, i, place)
    {
        rc = ctl_fail(CTL_UNAVAILABLE, "shard %s did not answer, so its losses are missing",
                      ctl_text(place, "shard"));
    }
    json_decref(unanswered);
    return rc;
}

const struct ctl_command ctl_stop_commands[] = {
    {"stop",
     "bets|wins|bets,wins|payouts [--provider ID] [--game GAME] [--gateway ID] [--all] "
     "--reason TEXT",
     1, 1, CTL_OPERATOR, stop_set,
     "Stop a game, a provider, a gateway, or with --all every one. `bets` refuses new bets, and "
     "still books wins and rollbacks. `wins` holds every new win for review. `payouts` refuses "
     "withdrawals and their confirmations. Staff need the scope disputes.",
     .shards = CTL_ALL_SHARDS},
    {"stop lift", "ID [--reason TEXT]", 1, 1, CTL_OPERATOR, stop_lift,
     "End a stop, and list those that remain. Held wins stay held. Staff may lift only a stop of "
     "bets.",
     .shards = CTL_ALL_SHARDS},
    {"stop list", "", 0, 0, CTL_OPERATOR, stop_list, "List the active stops.",
     .shards = CTL_ALL_SHARDS},
    {"provider losses", "", 0, 0, CTL_OPERATOR, loss_list,
     "Show what each provider has lost since midnight UTC on each shard, and its ceilings.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
