/* Game lists and launches, which the nodes fetch from the providers. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/pager.h"

static int dialect_list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"name", "role", "credential", NULL};

    (void)args;
    (void)n_args;
    return ctl_show_pages(ctl, "/v1/dialects", "dialects", columns);
}

static int game_list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id", "name", "studio", "category", "rtp", NULL};
    char path[CTL_PATH_MAX] = "/v1/games?limit=1000";
    struct ctl_pager pager = {.path = path, .cursor = "after", .member = "games"};
    struct ctl_reply reply = {0};

    (void)n_args;
    ctl_path_add(path, sizeof path, "provider", args[0]);
    int rc = ctl_pager_all(ctl, &pager, &reply);

    if (rc == CTL_OK && json_object_get(reply.body, "refresh_error") != NULL) {
        ctl_fail(CTL_OK, "warning: this list is of %s, because its refresh failed: %s",
                 ctl_text(reply.body, "fetched_at"), ctl_text(reply.body, "refresh_error"));
    }
    return ctl_finish_rows(ctl, rc, &reply, "games", columns);
}

static int game_tables(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id", "name", "open", NULL};
    char path[CTL_PATH_MAX] = "/v1/tables";

    (void)n_args;
    ctl_path_add(path, sizeof path, "provider", args[0]);
    ctl_path_add(path, sizeof path, "game", args[1]);
    ctl_path_add(path, sizeof path, "currency", args[2]);
    ctl->patient = true;
    return ctl_show_pages(ctl, path, "tables", columns);
}

static int game_launch(struct ctl *ctl, char **args, int n_args)
{
    bool demo = ctl_flag(ctl, "demo");
    struct ctl_reply reply = {0};

    if (!demo && n_args < 4) {
        return ctl_fail(CTL_USAGE, "give a PLAYER and a CURRENCY, or --demo");
    }
    json_t *body = json_pack(
        "{ss ss ss* ss* sb ss* ss* ss* ss* ss* ss*}", "provider", args[0], "game", args[1],
        "player", n_args > 2 ? args[2] : NULL, "currency", n_args > 3 ? args[3] : NULL, "demo",
        demo, "country", ctl_option(ctl, "country"), "ip", ctl_option(ctl, "ip"), "language",
        ctl_option(ctl, "language"), "device", ctl_option(ctl, "device"), "return_url",
        ctl_option(ctl, "return-url"), "table", ctl_option(ctl, "table"));

    if (body == NULL) {
        return ctl_fail(CTL_USAGE, "the request is not valid UTF-8");
    }
    ctl->patient = true;
    int rc = ctl_call(ctl, "/v1/launches", body, &reply);

    if (rc == CTL_OK && !ctl->options.json) {
        json_t *session = json_object_get(json_object_get(reply.body, "session"), "id");
        json_t *shown =
            json_pack("{sO* sO*}", "url", json_object_get(reply.body, "url"), "session", session);

        json_decref(reply.body);
        reply.body = shown;
    }
    return ctl_finish(ctl, rc, &reply);
}

const struct ctl_command ctl_game_commands[] = {
    {"dialect list", "", 0, 0, CTL_PLATFORM, dialect_list,
     "List the dialects that the nodes serve. With --json, also list their settings.",
     .shards = CTL_ALL_SHARDS},
    {"game list", "PROVIDER", 1, 1, CTL_PLATFORM, game_list,
     "List a provider's games. The first list after a node's start can need a longer --timeout.",
     .shards = CTL_ALL_SHARDS},
    {"game tables", "PROVIDER GAME CURRENCY", 3, 3, CTL_PLATFORM, game_tables,
     "List the tables of a game that needs one to be launched.", .shards = CTL_ALL_SHARDS},
    {"game launch",
     "PROVIDER GAME [PLAYER CURRENCY] [--demo] [--country CODE] [--ip ADDRESS] [--language CODE] "
     "[--device desktop|mobile] [--return-url URL] [--table ID]",
     2, 4, CTL_PLATFORM, game_launch,
     "Open a session and print the game's URL. Whoever has the URL can play as the player.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
