/* Grants, lists and forfeits bonuses. */
#include "cluster-config/ctl/commands/bonus.h"
#include "statemachine/types/bonus/bonus.h"

int ctl_required_number(const struct ctl *ctl, const char *option, uint64_t least, uint64_t most,
                        uint64_t *number)
{
    const char *text = ctl_option(ctl, option);

    if (text == NULL || slice_number(slice_of(text), number) != 0 || *number < least ||
        *number > most) {
        return ctl_fail(CTL_USAGE, "give --%s a whole number from %llu to %llu", option,
                        (unsigned long long)least, (unsigned long long)most);
    }
    return CTL_OK;
}

int ctl_put_bonus_terms(const struct ctl *ctl, json_t *body)
{
    static const char *const texts[][2] = {
        {"spend", "spend"},
        {"counts", "counts"},
        {"on-withdrawal", "on_withdrawal"},
        {"late-spins", "late_spins"},
        {"max-bet", "max_bet"},
        {"max-conversion", "max_conversion"},
        {"wagering-left", "wagering_left"},
        {"weights", "weights"},
        {"campaign", "campaign"},
    };
    const char *deposit = ctl_option(ctl, "deposit");
    const char *slash = deposit == NULL ? NULL : strchr(deposit, '/');

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const char *value = ctl_option(ctl, texts[i][0]);

        if (value != NULL && json_object_set_new(body, texts[i][1], json_string(value)) != 0) {
            return ctl_fail(CTL_USAGE, "--%s is not UTF-8", texts[i][0]);
        }
    }
    if (deposit != NULL &&
        (slash == NULL ||
         json_object_set_new(body, "deposit",
                             json_pack("{ss% ss}", "gateway", deposit, (size_t)(slash - deposit),
                                       "id", slash + 1)) != 0)) {
        return ctl_fail(CTL_USAGE, "--deposit %s: expected GATEWAY/ID", deposit);
    }
    return CTL_OK;
}

static int put_terms(const struct ctl *ctl, json_t *body)
{
    const char *spins = ctl_option(ctl, "free-spins");
    uint64_t wagering = 0, days = 0;

    if (ctl_flag(ctl, "days") == ctl_flag(ctl, "expires-s")) {
        return ctl_fail(CTL_USAGE, "give either --days or --expires-s");
    }
    if (ctl_required_number(ctl, "wagering", 0, WAGERING_MAX, &wagering) != CTL_OK ||
        (ctl_flag(ctl, "days") &&
         ctl_required_number(ctl, "days", 1, BONUS_EXPIRES_S_MAX / DAY_S, &days) != CTL_OK)) {
        return CTL_USAGE;
    }
    json_object_set_new(body, "wagering", json_integer((json_int_t)wagering));
    if (days != 0) {
        json_object_set_new(body, "expires_s", json_integer((json_int_t)days * DAY_S));
    }
    if (spins != NULL) {
        json_object_set_new(body, "free_spins", ctl_parse_game(slice_of(spins)));
    }
    return spins != NULL && json_object_get(body, "free_spins") == NULL
               ? ctl_fail(CTL_USAGE, "--free-spins is not UTF-8")
               : ctl_put_bonus_terms(ctl, body);
}

static int put_reference(const struct ctl *ctl, json_t *body)
{
    const char *reference = ctl_option(ctl, "spins");

    if (reference != NULL && json_object_set_new(json_object_get(body, "free_spins"), "reference",
                                                 json_string(reference)) != 0) {
        return ctl_fail(CTL_USAGE, "--spins must be UTF-8, and needs --free-spins");
    }
    return CTL_OK;
}

static int grant(struct ctl *ctl, char **args, int n_args)
{
    json_t *body = json_pack("{ss ss ss ss}", "id", args[0], "player", args[1], "currency", args[2],
                             "amount", args[3]);

    (void)n_args;
    if (body == NULL) {
        return ctl_fail(CTL_USAGE, "an argument is not UTF-8");
    }
    if (put_terms(ctl, body) != CTL_OK || put_reference(ctl, body) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    return ctl_post_judged(ctl, "/v1/bonuses", body);
}

/* `args` are the player and the id. */
static bool path_of_bonus(char path[static CTL_PATH_MAX], char **args, const char *after)
{
    char list[CTL_PATH_MAX];

    return ctl_path_of(list, "/v1/players/", args[0], "/bonuses/") &&
           ctl_path_of(path, list, args[1], after);
}

static int forfeit(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    return path_of_bonus(path, args, "/forfeit") ? ctl_post_judged(ctl, path, json_object())
                                                 : CTL_USAGE;
}

static int show(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (!path_of_bonus(path, args, "")) {
        return CTL_USAGE;
    }
    ctl_path_add_consistency(ctl, path, sizeof path);
    return ctl_send_and_show(ctl, "GET", path, NULL);
}

static int list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id",         "state",     "currency", "amount",
                                          "funds",      "wagered",   "required", "converted",
                                          "expires_at", "?campaign", NULL};
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (!ctl_path_of(path, "/v1/players/", args[0], "/bonuses")) {
        return CTL_USAGE;
    }
    ctl_path_add_option(ctl, path, "status");
    ctl_path_add_option(ctl, path, "currency");
    ctl_path_add_consistency(ctl, path, sizeof path);
    return ctl_show_pages(ctl, path, "bonuses", columns);
}

const struct ctl_command ctl_bonus_commands[] = {
    {"bonus grant",
     "ID PLAYER CURRENCY AMOUNT --wagering N [--days N | --expires-s N] "
     "[--spend cash_first|bonus_first] [--counts bonus|all] [--on-withdrawal forfeit|keep] "
     "[--max-bet AMOUNT] [--max-conversion AMOUNT] [--weights ID] [--campaign ID] "
     "[--free-spins GAME] [--spins REFERENCE] [--late-spins pay|review] [--deposit GATEWAY/ID] "
     "[--wagering-left AMOUNT] [--reason TEXT] " JUDGED_USAGE " " REVISION_USAGE " " METADATA_USAGE,
     4, 4, CTL_PLATFORM, grant,
     "Grant bonus funds, which become cash once N times AMOUNT has been wagered. One of --days and "
     "--expires-s is required. With --free-spins the bonus takes the wins of free spins, and "
     "AMOUNT may be 0. GAME is PROVIDER or PROVIDER/GAME, and REFERENCE is the provider's id for "
     "those spins. A refund or chargeback of --deposit forfeits the bonus. --wagering-left is for "
     "a bonus that began in another wallet.",
     .shards = CTL_ALL_SHARDS},
    {"bonus list", "PLAYER [--status STATUS] [--currency CODE] [--stale]", 1, 1, CTL_PLATFORM, list,
     "List the player's bonuses, newest first. STATUS is active, converted, forfeited or expired.",
     .shards = CTL_ALL_SHARDS},
    {"bonus show", "PLAYER ID [--stale]", 2, 2, CTL_PLATFORM, show,
     "Show a bonus with its terms and wagering progress.", .shards = CTL_ALL_SHARDS},
    {"bonus forfeit", "PLAYER ID --reason TEXT " JUDGED_USAGE " " METADATA_USAGE, 2, 2,
     CTL_PLATFORM, forfeit, "End an active bonus. The player loses its funds and keeps all cash.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
