/* Creates and shows sets of game weights. */
#include <strings.h>

#include "cluster-config/ctl/commands/money.h"
#include "cluster-config/ctl/files/input.h"
#include "cluster-config/ctl/files/weights_file.h"

#define NO_WORKBOOK "save it as CSV, because a workbook stores 100% as 1"

json_t *ctl_parse_game(struct slice text)
{
    const char *slash = memchr(text.base, '/', text.len);
    size_t len = slash == NULL ? text.len : (size_t)(slash - text.base);

    return slash == NULL ? json_pack("{ss%}", "provider", text.base, len)
                         : json_pack("{ss% ss%}", "provider", text.base, len, "game", slash + 1,
                                     text.len - len - 1);
}

static int read_options(const struct ctl *ctl, json_t *rules)
{
    const char *text;

    for (size_t i = 0; (text = ctl_option_at(ctl, "rule", i)) != NULL; i++) {
        const char *equals = strrchr(text, '=');

        if (equals == NULL ||
            !weights_add_rule(rules, ctl_parse_game((struct slice){text, (size_t)(equals - text)}),
                              slice_of(equals + 1))) {
            return ctl_fail(CTL_USAGE,
                            "--rule %s: expected PROVIDER=N or PROVIDER/GAME=N, where N is %s",
                            text, PERCENT_RULE);
        }
    }
    return CTL_OK;
}

static int read_mappings(const struct ctl *ctl, struct weights_options *options)
{
    const char *pair;

    for (size_t i = 0; (pair = ctl_option_at(ctl, "map", i)) != NULL; i++) {
        struct slice field = {pair, strcspn(pair, "=")};
        const char **column = csv_name_in(field, "provider")  ? &options->provider_column
                              : csv_name_in(field, "game")    ? &options->game_column
                              : csv_name_in(field, "percent") ? &options->percent_column
                                                              : NULL;

        if (column == NULL || pair[field.len] != '=') {
            return ctl_fail(
                CTL_USAGE, "--map is '%s'; expected provider, game or percent, then =COLUMN", pair);
        }
        *column = pair + field.len + 1;
    }
    return CTL_OK;
}

static int read_file(const struct ctl *ctl, char **args, json_t *rules)
{
    const char *path = args[1];
    struct weights_options options = {.unit = ctl_option(ctl, "unit")};
    struct fault fault;
    struct input in;
    const char *extension = strrchr(path, '.');

    if (extension != NULL && strcasecmp(extension, ".xlsx") == 0) {
        return ctl_fail(CTL_USAGE, "%s: %s", path, NO_WORKBOOK);
    }
    int rc = read_mappings(ctl, &options);

    if (rc != CTL_OK || (rc = input_open(ctl, path, &in)) != CTL_OK) {
        return rc;
    }
    options.csv = input_options(ctl, &in);
    rc = in.spreadsheet ? fault_set(&fault, "%s", NO_WORKBOOK)
                        : weights_file_read(in.file, options, rules, &fault);
    if (rc != 0) {
        rc = ctl_fail(CTL_USAGE, "%s: %s", path, fault.text);
        input_suggest(ctl, in.causes, "game-weights add", args, 2);
    }
    input_close(&in);
    return rc;
}

static int call_and_show(struct ctl *ctl, const char *path, json_t *body)
{
    static const char *const columns[] = {"provider", "game", "percent", NULL};
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, path, body, &reply);

    if (rc == CTL_OK && !ctl->options.json) {
        ctl_say(ctl, "%s: games without a rule count %lld%%", ctl_text(reply.body, "id"),
                json_integer_value(json_object_get(reply.body, "default")));
    }
    return ctl_finish_rows(ctl, rc, &reply, "rules", columns);
}

/* Only a warning, because a rule may precede its provider. */
static void warn_of_unknown_providers(struct ctl *ctl, const json_t *rules)
{
    json_t *seen = json_object();

    for (size_t i = 0; i < json_array_size(rules); i++) {
        const char *id = ctl_text(json_array_get(rules, i), "provider");
        struct ctl_reply reply = {0};
        char path[CTL_PATH_MAX];

        if (json_object_get(seen, id) == NULL && ctl_path_of(path, "/v1/providers/", id, "") &&
            ctl_look(ctl, path, &reply) == CTL_OK && reply.status == 404) {
            ctl_fail(CTL_OK, "warning: there is no provider %s, so its rules match no bet", id);
        }
        json_object_set_new(seen, id, json_true());
        ctl_reply_release(&reply);
    }
    json_decref(seen);
}

static int add(struct ctl *ctl, char **args, int n_args)
{
    const char *by_default = ctl_option(ctl, "default");

    if (!ctl_id_ok("the id", args[0])) {
        return CTL_USAGE;
    }
    json_t *body =
        json_pack("{ss so s[]}", "id", args[0], "default",
                  weights_parse_percent(slice_of(by_default == NULL ? "" : by_default)), "rules");
    json_t *rules = json_object_get(body, "rules");
    int rc = body == NULL ? ctl_fail(CTL_USAGE, "give --default %s", PERCENT_RULE)
                          : read_options(ctl, rules);

    if (rc == CTL_OK && n_args == 2) {
        rc = read_file(ctl, args, rules);
    }
    if (rc == CTL_OK) {
        rc = call_and_show(ctl, "/v1/game-weights", json_incref(body));
    }
    if (rc == CTL_OK) {
        warn_of_unknown_providers(ctl, rules);
    }
    json_decref(body);
    return rc;
}

static int show(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    return ctl_path_of(path, "/v1/game-weights/", args[0], "") ? call_and_show(ctl, path, NULL)
                                                               : CTL_USAGE;
}

const struct ctl_command ctl_game_weight_commands[] = {
    {"game-weights add",
     "ID [FILE] --default PERCENT [--rule GAME=PERCENT]... [--map FIELD=COLUMN]... "
     "[--ignore COLUMN]... [--unit percent|fraction] [--decimal point|comma] "
     "[--encoding NAME] [--separator CHAR] [--header-line N] [--literal-ids]",
     1, 2, CTL_OPERATOR, add,
     "Create a set of game weights, which says how much of a stake counts towards wagering and "
     "cannot be changed. GAME is PROVIDER/GAME, or PROVIDER for its other games. FILE holds up to "
     "1,000 rules as CSV, with the columns provider, game and percent. With --unit fraction, the "
     "file's 0.1 is 10% and its 1 is 100%.",
     .shards = CTL_ALL_SHARDS, .flags = CTL_READS_TABLE},
    {"game-weights show", "ID", 1, 1, CTL_PLATFORM, show, "Show a set of game weights.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
