/* Grants, reads and cancels free rounds. */
#include "cluster-config/ctl/commands/bonus.h"
#include "cluster-config/ctl/commands/money.h"
#include "statemachine/types/bonus/free_rounds.h"

static int put_number(const struct ctl *ctl, const char *option, uint64_t most, json_t *object,
                      const char *member, unsigned unit)
{
    uint64_t number = 0;

    if (!ctl_flag(ctl, option)) {
        return CTL_OK;
    }
    if (ctl_required_number(ctl, option, 1, most / unit, &number) != CTL_OK) {
        return CTL_USAGE;
    }
    json_object_set_new(object, member, json_integer((json_int_t)number * unit));
    return CTL_OK;
}

static int put_terms(const struct ctl *ctl, json_t *body)
{
    json_t *bonus = json_object();
    const char *amount = ctl_option(ctl, "bonus-amount");

    json_object_set_new(body, "bonus", bonus);
    if (amount != NULL && json_object_set_new(bonus, "amount", json_string(amount)) != 0) {
        return ctl_fail(CTL_USAGE, "--bonus-amount is not UTF-8");
    }
    if (!ctl_flag(ctl, "rounds") || ctl_flag(ctl, "days") == ctl_flag(ctl, "expires-s")) {
        return ctl_fail(CTL_USAGE, "give --rounds, and either --days or --expires-s");
    }
    if (put_number(ctl, "rounds", FREE_ROUNDS_MAX, body, "rounds", 1) != CTL_OK ||
        put_number(ctl, "days", FREE_ROUNDS_EXPIRES_S_MAX, body, "expires_s", DAY_S) != CTL_OK ||
        put_number(ctl, "wagering", WAGERING_MAX, bonus, "wagering", 1) != CTL_OK ||
        put_number(ctl, "bonus-days", BONUS_EXPIRES_S_MAX, bonus, "expires_s", DAY_S) != CTL_OK ||
        ctl_put_bonus_terms(ctl, bonus) != CTL_OK) {
        return CTL_USAGE;
    }
    if (json_object_size(bonus) == 0) {
        json_object_del(body, "bonus");
    }
    return CTL_OK;
}

static int grant(struct ctl *ctl, char **args, int n_args)
{
    json_t *body = json_pack("{ss ss ss ss ss ss}", "id", args[0], "player", args[1], "provider",
                             args[2], "game", args[3], "currency", args[4], "bet", args[5]);

    (void)n_args;
    if (body == NULL) {
        return ctl_fail(CTL_USAGE, "an argument is not UTF-8");
    }
    if (put_terms(ctl, body) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    return ctl_post_judged(ctl, "/v1/free-rounds", body);
}

static int request(struct ctl *ctl, const char *method, const char *id, const char *after)
{
    char path[CTL_PATH_MAX];

    if (!ctl_path_of(path, "/v1/free-rounds/", id, after)) {
        return CTL_USAGE;
    }
    json_t *body = strcmp(method, "POST") == 0 ? json_object() : NULL;

    return ctl_send_and_show(ctl, method, path, body);
}

static int show(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return request(ctl, "GET", args[0], "");
}

static int retry(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return request(ctl, "POST", args[0], "/retry");
}

static int cancel(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return request(ctl, "DELETE", args[0], ctl_flag(ctl, "force") ? "?force=true" : "");
}

static int list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id",  "status",   "provider",   "game", "rounds",
                                          "bet", "currency", "expires_at", NULL};
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (!ctl_path_of(path, "/v1/players/", args[0], "/free-rounds")) {
        return CTL_USAGE;
    }
    return ctl_show_pages(ctl, path, "free_rounds", columns);
}

static int bets(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"bet", "?any", "?rounds", NULL};
    char path[CTL_PATH_MAX] = "/v1/free-rounds/bets";
    struct ctl_reply reply = {0};

    (void)n_args;
    ctl_path_add(path, sizeof path, "provider", args[0]);
    ctl_path_add(path, sizeof path, "game", args[1]);
    ctl_path_add(path, sizeof path, "currency", args[2]);
    int rc = ctl_call(ctl, path, NULL, &reply);
    const long long left_out = json_integer_value(json_object_get(reply.body, "left_out"));

    if (left_out > 0) {
        ctl_fail(CTL_OK,
                 "the provider lists %lld more, which Florin cannot use; see "
                 "docs/integrating/free-rounds.md#stakes",
                 left_out);
    }
    return ctl_finish_rows(ctl, rc, &reply, "bets", columns);
}

const struct ctl_command ctl_free_rounds_commands[] = {
    {"free-rounds bets", "PROVIDER GAME CURRENCY", 3, 3, CTL_PLATFORM, bets,
     "Ask the provider for the stakes that free rounds of a game may have.",
     .shards = CTL_ALL_SHARDS},
    {"free-rounds grant",
     "ID PLAYER PROVIDER GAME CURRENCY BET --rounds N [--days N | --expires-s N] [--wagering N] "
     "[--max-conversion AMOUNT] [--bonus-days N] [--spend cash_first|bonus_first] "
     "[--counts bonus|all] [--on-withdrawal forfeit|keep] [--max-bet AMOUNT] [--weights ID] "
     "[--bonus-amount AMOUNT] [--late-spins pay|review] "
     "[--campaign ID] [--deposit GATEWAY/ID] [--reason TEXT] " SEEN_USAGE " " REVISION_USAGE,
     6, 6, CTL_PLATFORM, grant,
     "Issue free rounds at the provider, each with the stake BET. One of --days and --expires-s is "
     "required. With --wagering and --max-conversion their wins go to a bonus, and otherwise to "
     "cash. --bonus-amount adds funds to that bonus. "
     "Repeating it never issues them twice.",
     .shards = CTL_ALL_SHARDS},
    {"free-rounds list", "PLAYER", 1, 1, CTL_PLATFORM, list,
     "List the player's free rounds, newest first.", .shards = CTL_ALL_SHARDS},
    {"free-rounds show", "ID", 1, 1, CTL_PLATFORM, show, "Show free rounds and their status.",
     .shards = CTL_ALL_SHARDS},
    {"free-rounds retry", "ID", 1, 1, CTL_PLATFORM, retry,
     "Finish issuing free rounds that are pending or unconfirmed.", .shards = CTL_ALL_SHARDS},
    {"free-rounds cancel", "ID [--force]", 1, 1, CTL_PLATFORM, cancel,
     "Cancel free rounds at the provider. Use --force only if it does not confirm that, and its "
     "back "
     "office shows that the player does not have them.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
