/* Adds, lists and erases notes about a player. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/commands/ctl_named.h"

static int add(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];
    json_t *body =
        json_pack("{ss ss}", "id", args[1], "kind", ctl_flag(ctl, "check") ? "check" : "note");

    if (body == NULL || (n_args > 2 && json_object_set_new(body, "text", json_string(args[2])))) {
        json_decref(body);
        return ctl_fail(CTL_USAGE, "an argument is not valid UTF-8");
    }
    if (!ctl_path_of(path, "/v1/players/", args[0], "")) {
        json_decref(body);
        return CTL_USAGE;
    }
    return ctl_named_call(ctl, "POST", path, "notes", body);
}

static int erase(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    return ctl_path_of(path, "/v1/players/", args[0], "/notes")
               ? ctl_named_call(ctl, "DELETE", path, args[1], NULL)
               : CTL_USAGE;
}

static int list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"at", "id", "kind", "author", "?erased_at", "text", NULL};
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (!ctl_path_of(path, "/v1/players/", args[0], "/notes")) {
        return CTL_USAGE;
    }
    return ctl_show_pages(ctl, path, "notes", columns);
}

const struct ctl_command ctl_note_commands[] = {
    {"note add", "PLAYER ID [TEXT] [--check]", 2, 3, CTL_PLATFORM, add,
     "Add a note about a player. Repeating it with the same ID adds no second one. --check marks "
     "the player as checked in the reports thresholds and dormant, and needs no text.",
     .shards = CTL_ALL_SHARDS},
    {"note list", "PLAYER", 1, 1, CTL_PLATFORM, list, "List the player's notes, newest first.",
     .shards = CTL_ALL_SHARDS},
    {"note erase", "PLAYER ID", 2, 2, CTL_PLATFORM, erase,
     "Erase a note's text for good. Its kind, author and time stay.", .shards = CTL_ALL_SHARDS},
    {0},
};
