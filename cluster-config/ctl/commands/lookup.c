/* The back office's reads: balances, history, lookups, lists and search. They change nothing. A
 * command's options become the parameters of a GET, so the node does the filtering, and florinctl
 * shows what the API would.
 *
 * A list prints one page, of 100 rows unless --limit is given. A node examines only so many rows
 * for one request, so a filter can give an empty response although matches follow. The command
 * therefore asks again until its page is full or the list ends. The option that gives the next page
 * goes to stderr, so that stdout has only the table.
 *
 * `search`, `round show` and `transaction show` send only one request. --format csv, where a
 * command has it, prints all rows, or fails if the list is too large for one download. A page that
 * took several requests is no snapshot of one moment. With --stale a node answers from its own
 * state, even without a majority, so recent transactions may be missing. */
#include "cluster-config/ctl/commands/lookup.h"

#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/commands/held_wins.h"
#include "cluster-config/ctl/commands/refusals.h"
#include "statemachine/types/dialect/foreign_id.h"

enum { TABLES_MAX = 5, DEFAULT_ROWS = 100 };

/* A list in a response, printed as a table. */
struct table {
    const char *member;
    const char *const *columns;
};

static const char *const balance_columns[] = {"currency",       "balance",   "available", "debt",
                                              "?bonus_balance", "?playable", NULL};
static const char *const entry_columns[] = {"seq",       "at",         "type",      "id",
                                            "amount",    "currency",   "balance",   "outcome",
                                            "provider",  "round",      "requested", "?bonus_amount",
                                            "?imported", "?direction", "?debt",     NULL};
static const char *const found_columns[] = {
    "seq",      "at",      "type",      "id",        "player",     "provider", "amount",
    "currency", "outcome", "lifecycle", "?imported", "?direction", NULL};
static const char *const related_columns[] = {
    "seq",           "at",        "type",       "id",    "amount",    "currency",
    "balance",       "outcome",   "provider",   "round", "requested", "lifecycle",
    "?bonus_amount", "?imported", "?direction", NULL};
static const char *const posting_columns[] = {"debit", "credit", "amount", NULL};
static const char *const player_columns[] = {"id",
                                             "status",
                                             "until",
                                             "frozen",
                                             "created_at",
                                             "?withdrawals_locked",
                                             "?locked_by_compliance",
                                             "?next_status",
                                             "?records_kept",
                                             NULL};
static const char *const round_columns[] = {"round", "provider",  "player",    "currency",
                                            "state", "opened_at", "lifecycle", NULL};
static const char *const open_round_columns[] = {"round", "player",    "currency",
                                                 "bets",  "opened_at", NULL};
static const char *const principal_columns[] = {"id", "disabled", "ids_scope", "currencies", NULL};
static const char *const rule_set_columns[] = {"id",
                                               "cooling_off_s",
                                               "confirm_increase",
                                               "return_wait_s",
                                               "withdrawals_no_expiry",
                                               "max_wagering",
                                               NULL};
static const char *const weights_columns[] = {"id", "default", NULL};
static const char *const currency_columns[] = {"code", "scale", "?max_win", "?max_loss", NULL};
static const char *const session_columns[] = {"id",    "player",    "provider",   "game",
                                              "state", "opened_at", "expires_at", NULL};
static const char *const found_session_columns[] = {"id",        "player",     "provider",   "game",
                                                    "opened_at", "expires_at", "?closed_at", NULL};
static const char *const withdrawal_columns[] = {"at",
                                                 "id",
                                                 "player",
                                                 "gateway",
                                                 "requested",
                                                 "currency",
                                                 "state",
                                                 "expires_at",
                                                 "?confirmation_approval",
                                                 "?confirmation_refused",
                                                 "?lifecycle",
                                                 NULL};

/* Appends the command's options, apart from those of paging. */
static void add_filters(const struct ctl *ctl, char path[static CTL_PATH_MAX])
{
    static const char *const filters[] = {
        "player", "provider", "gateway",   "prefix",  "status", "from",  "to",    "at", "type",
        "round",  "currency", "principal", "subject", "call",   "since", "until", "tz", "game"};

    for (size_t i = 0; i < sizeof filters / sizeof *filters; i++) {
        ctl_path_add_option(ctl, path, filters[i]);
    }
    ctl_path_add(path, CTL_PATH_MAX, "min_amount", ctl_option(ctl, "min-amount"));
    ctl_path_add(path, CTL_PATH_MAX, "max_amount", ctl_option(ctl, "max-amount"));
    ctl_path_add_consistency(ctl, path, CTL_PATH_MAX);
}

static void first_path(const struct ctl *ctl, const char *start, char path[static CTL_PATH_MAX])
{
    snprintf(path, CTL_PATH_MAX, "%s", start);
    ctl_path_add_option(ctl, path, "limit");
    ctl_path_add_option(ctl, path, "before");
    ctl_path_add_option(ctl, path, "after");
    add_filters(ctl, path);
}

static int fetch(struct ctl *ctl, const char *start, struct ctl_reply *reply)
{
    char path[CTL_PATH_MAX];

    first_path(ctl, start, path);
    return ctl_call(ctl, path, NULL, reply);
}

/* A node examines a bounded number of rows for each request, so a filtered page can be short or
 * empty. Continues until the page is full or the list ends. */
static int fetch_page(struct ctl *ctl, const char *start, const char *member,
                      struct ctl_reply *reply)
{
    const char *limit = ctl_option(ctl, "limit");
    size_t wanted = limit == NULL ? DEFAULT_ROWS : strtoul(limit, NULL, 10);
    char path[CTL_PATH_MAX];
    struct ctl_pager pager = {.path = path, .member = member};

    first_path(ctl, start, path);
    while (ctl_pager_next(ctl, &pager)) {
        ctl_pager_collect(&pager, reply);
        size_t rows = json_array_size(json_object_get(reply->body, member));

        if (rows >= wanted) {
            break;
        }
        pager.cursor = json_is_string(pager.next) ? "after" : "before";
        snprintf(path, sizeof path, "%s", start);
        ctl_path_add_number(path, sizeof path, "limit", wanted - rows);
        add_filters(ctl, path);
    }
    return ctl_pager_end(&pager);
}

/* On stderr, so that stdout holds only the table. */
static void print_next(const json_t *body, const char *seq_option)
{
    const json_t *next = json_object_get(body, "next");

    if (json_is_string(next)) {
        ctl_fail(CTL_OK, "for the next page add --after %s", json_string_value(next));
    } else if (json_is_integer(next)) {
        ctl_fail(CTL_OK, "for the next page add --%s %lld", seq_option,
                 (long long)json_integer_value(next));
    } else if (json_is_true(json_object_get(body, "more"))) {
        ctl_fail(CTL_OK, "there may be more matches; add --provider, --player or --limit");
    }
}

static bool is_players(const char *account)
{
    return strncmp(account, "player:", strlen("player:")) == 0 ||
           strncmp(account, "bonus:", strlen("bonus:")) == 0;
}

/* A timeline's event has null for what it removes, which a table would show like no change. */
static void name_removals(json_t *row)
{
    const bool set = json_is_null(json_object_get(row, "rule_set"));
    const bool link = json_is_null(json_object_get(row, "same_person_as"));

    if (set || link) {
        json_object_set_new(row, "removed",
                            json_string(set && link ? "rule_set,link"
                                        : set       ? "rule_set"
                                                    : "link"));
    }
}

/* An amount has no sign, and a correction or a rollback can go either way. So each ledger entry in
 * a table says whether it paid the player or charged the player. */
static int show_rows(const json_t *list, const char *const *columns)
{
    json_t *row;
    size_t i;

    json_array_foreach(list, i, row)
    {
        const bool pays = is_players(ctl_text(row, "credit"));
        const char *amount = ctl_text(row, "amount");

        if (pays != is_players(ctl_text(row, "debit")) && strspn(amount, "0.") < strlen(amount)) {
            json_object_set_new(row, "direction", json_string(pays ? "to player" : "from player"));
        }
        name_removals(row);
    }
    return ctl_show_rows(list, columns);
}

static int show_list(struct ctl *ctl, const char *path, const char *member,
                     const char *const *columns)
{
    struct ctl_reply reply = {0};
    int rc = fetch_page(ctl, path, member, &reply);
    const json_t *list = json_object_get(reply.body, member);

    if (rc == CTL_OK && ctl->options.json) {
        rc = ctl_show_json(reply.body);
    } else if (rc == CTL_OK) {
        rc = show_rows(list, columns);
        print_next(reply.body, "before");
    }
    ctl_reply_release(&reply);
    return rc;
}

int ctl_search_list(struct ctl *ctl, const char *path, const char *member,
                    const char *const *columns)
{
    const char *format = ctl_option(ctl, "format");
    char download[CTL_PATH_MAX];
    struct ctl_reply reply = {0};

    if (format == NULL || strcmp(format, "table") == 0 || strcmp(format, "json") == 0) {
        ctl->options.json |= format != NULL && strcmp(format, "json") == 0;
        return show_list(ctl, path, member, columns);
    }
    snprintf(download, sizeof download, "%s", path);
    ctl_path_add(download, sizeof download, "format", format);
    if (ctl_flag(ctl, "bom")) {
        ctl_path_add(download, sizeof download, "bom", "true");
    }
    ctl->patient = true;
    int rc = fetch(ctl, download, &reply);
    struct slice csv = ctl_http_answer(ctl);

    if (rc == CTL_OK && (fwrite(csv.base, 1, csv.len, stdout) != csv.len || fflush(stdout) != 0)) {
        rc = ctl_fail(CTL_UNAVAILABLE, "cannot write the output");
    }
    ctl_reply_release(&reply);
    return rc;
}

/* The plain members, then each table that has rows. */
static int print_object(json_t *body, const struct table tables[static TABLES_MAX])
{
    json_t *fields = json_copy(body);
    bool printed;
    int rc;

    json_object_del(fields, "next");
    json_object_del(fields, "more");
    json_object_del(fields, "unanswered");
    for (size_t i = 0; i < TABLES_MAX && tables[i].member != NULL; i++) {
        json_object_del(fields, tables[i].member);
    }
    printed = json_object_size(fields) > 0;
    rc = ctl_show_fields(fields);
    json_decref(fields);
    for (size_t i = 0; i < TABLES_MAX && tables[i].member != NULL && rc == CTL_OK; i++) {
        const json_t *list = json_object_get(body, tables[i].member);

        if (json_array_size(list) > 0) {
            printf("%s%s:\n", printed ? "\n" : "", tables[i].member);
            rc = show_rows(list, tables[i].columns);
            printed = true;
        }
    }
    ctl_warn_unanswered(body);
    print_next(body, "after");
    return printed ? rc : ctl_fail(rc, "nothing found");
}

static int show_object(struct ctl *ctl, const char *path,
                       const struct table tables[static TABLES_MAX])
{
    struct ctl_reply reply = {0};
    int rc = fetch(ctl, path, &reply);

    if (rc == CTL_OK && reply.body != NULL) {
        rc = ctl->options.json ? ctl_show_json(reply.body) : print_object(reply.body, tables);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int balance(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    return ctl_path_of(path, "/v1/players/", args[0], "/balances")
               ? show_list(ctl, path, "balances", balance_columns)
               : CTL_USAGE;
}

static int history(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX];

    (void)n_args;
    return ctl_path_of(path, "/v1/players/", args[0], "/transactions")
               ? show_list(ctl, path, "transactions", entry_columns)
               : CTL_USAGE;
}

static int timeline(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"at",
                                          "principal",
                                          "type",
                                          "status",
                                          "until",
                                          "returns_at",
                                          "frozen",
                                          "rule_set",
                                          "limits",
                                          "reason",
                                          "?next_status",
                                          "?next_until",
                                          "?keep_records",
                                          "?erase",
                                          "?lapses",
                                          "?withdrawals_locked",
                                          "?same_person_as",
                                          "?copied_from",
                                          "?metadata",
                                          "?currencies",
                                          "?time_zone",
                                          "?reminder_s",
                                          "?removed",
                                          NULL};
    char path[CTL_PATH_MAX];

    (void)n_args;
    return ctl_path_of(path, "/v1/players/", args[0], "/timeline")
               ? show_list(ctl, path, "events", columns)
               : CTL_USAGE;
}

static int activity(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"at",      "source", "type",     "subject",
                                          "id",      "amount", "currency", "credit",
                                          "outcome", "detail", NULL};

    (void)args;
    (void)n_args;
    return ctl_search_list(ctl, "/v1/reports/activity", "rows", columns);
}

/* With --provider or --gateway, the id may be any that a dialect has mapped to a ledger id. */
static bool path_of_any_id(const struct ctl *ctl, char path[static CTL_PATH_MAX],
                           const char *collection, const char *id)
{
    bool foreign = ctl_option(ctl, "provider") != NULL || ctl_option(ctl, "gateway") != NULL;
    char mapped[RECORD_ID_MAX + 1];

    /* A long id with a suffix, such as ID:void, may have been mapped as a whole, or before the
     * ledger appended the suffix. Only the node knows which, so the id is sent unmapped. */
    if (strlen(id) < CTL_PATH_MAX / 4 && foreign_id_with_suffix(slice_of(id), mapped).len > 0) {
        snprintf(path, CTL_PATH_MAX, "%s", collection);
        ctl_path_escape(path, CTL_PATH_MAX, id);
        return true;
    }
    return ctl_path_of(path, collection, foreign ? foreign_id(slice_of(id), mapped).base : id, "");
}

static int transaction(struct ctl *ctl, char **args, int n_args)
{
    static const struct table tables[TABLES_MAX] = {{"postings", posting_columns},
                                                    {"related", related_columns},
                                                    {"transactions", entry_columns}};
    char path[CTL_PATH_MAX];

    (void)n_args;
    return path_of_any_id(ctl, path, "/v1/transactions/", args[0]) ? show_object(ctl, path, tables)
                                                                   : CTL_USAGE;
}

static int round_show(struct ctl *ctl, char **args, int n_args)
{
    static const char *const void_columns[] = {"at", "original", "amount", "actor", "reason", NULL};
    static const char *const row_columns[] = {"seq", "id", "amount", NULL};
    static const struct table tables[TABLES_MAX] = {{"transactions", related_columns},
                                                    {"wins_elsewhere", related_columns},
                                                    {"voids", void_columns},
                                                    {"after_void", row_columns}};
    char path[CTL_PATH_MAX];

    (void)n_args;
    return path_of_any_id(ctl, path, "/v1/rounds/", args[0]) ? show_object(ctl, path, tables)
                                                             : CTL_USAGE;
}

static int search(struct ctl *ctl, char **args, int n_args)
{
    static const struct table tables[TABLES_MAX] = {{"players", player_columns},
                                                    {"transactions", found_columns},
                                                    {"rounds", round_columns},
                                                    {"sessions", found_session_columns},
                                                    {"requests", ctl_refusal_columns}};
    char path[CTL_PATH_MAX] = "/v1/search";

    (void)n_args;
    ctl_path_add(path, sizeof path, "q", args[0]);
    return show_object(ctl, path, tables);
}

static int whoami(struct ctl *ctl, char **args, int n_args)
{
    static const struct table none[TABLES_MAX];

    (void)args;
    (void)n_args;
    return show_object(ctl, "/v1/whoami", none);
}

static int list_wins(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    int rc = fetch_page(ctl, "/v1/held-wins", "wins", &reply);

    (void)args;
    (void)n_args;
    if (rc == CTL_OK && ctl->options.json) {
        rc = ctl_show_json(reply.body);
    } else if (rc == CTL_OK) {
        rc = ctl_show_held_wins(ctl, json_object_get(reply.body, "wins"));
        print_next(reply.body, "before");
    }
    ctl_reply_release(&reply);
    return rc;
}

#define LIST_COMMAND(member, path, columns)                                                        \
    static int list_##member(struct ctl *ctl, char **args, int n_args)                             \
    {                                                                                              \
        (void)args;                                                                                \
        (void)n_args;                                                                              \
        return show_list(ctl, path, #member, columns);                                             \
    }

LIST_COMMAND(players, "/v1/players", player_columns)
LIST_COMMAND(providers, "/v1/providers", principal_columns)
LIST_COMMAND(gateways, "/v1/gateways", principal_columns)
LIST_COMMAND(currencies, "/v1/currencies", currency_columns)
LIST_COMMAND(game_weights, "/v1/game-weights", weights_columns)
LIST_COMMAND(rule_sets, "/v1/rule-sets", rule_set_columns)
LIST_COMMAND(sessions, "/v1/sessions", session_columns)
LIST_COMMAND(withdrawals, "/v1/withdrawals", withdrawal_columns)
LIST_COMMAND(rounds, "/v1/rounds", open_round_columns)

#define PAGED "[--limit N] [--after NEXT] [--stale]"

const struct ctl_command ctl_lookup_commands[] = {
    {"balance", "PLAYER [--at TIME] [--stale]", 1, 1, CTL_PLATFORM, balance,
     "Show the player's balance and debt in each currency, now or at a past time.",
     .shards = CTL_ALL_SHARDS},
    {"history",
     "PLAYER [--from TIME] [--to TIME] [--tz ZONE] [--type TYPE] [--provider ID] [--gateway ID] "
     "[--round ID] [--game ID] [--min-amount AMOUNT] [--max-amount AMOUNT] "
     "[--currency CODE] [--limit N] [--before SEQ] [--stale]",
     1, 1, CTL_PLATFORM, history,
     "List the player's transactions, newest first. TIME is an RFC 3339 time or a UTC date.",
     .shards = CTL_ALL_SHARDS},
    {"search", "TEXT [--provider ID] [--player PLAYER] [--limit N] [--stale]", 1, 1, CTL_PLATFORM,
     search,
     "Find players by part of their id or metadata, and transactions, rounds, sessions and refused "
     "requests by id.",
     .shards = CTL_ALL_SHARDS},
    {"transaction", "ID [--player PLAYER] [--stale]", 1, 1, CTL_PROVIDER, transaction,
     "Show the outcome of a transaction sent by the key's principal. --player is required if ids "
     "are scoped by player. Staff use `transaction show`.",
     .shards = CTL_ALL_SHARDS},
    {"transaction show", "ID [--provider ID] [--gateway ID] [--player PLAYER] [--stale]", 1, 1,
     CTL_PLATFORM, transaction,
     "Show a provider's or gateway's transaction, and what settled or reversed it.",
     .shards = CTL_ALL_SHARDS},
    {"round show", "ID [--provider ID] [--player PLAYER] " PAGED, 1, 1, CTL_PLATFORM, round_show,
     "Show a round's state, totals and transactions.", .shards = CTL_ALL_SHARDS},
    {"round list", "--provider ID [--player PLAYER] " PAGED, 0, 0, CTL_PLATFORM, list_rounds,
     "List a provider's open rounds.", .shards = CTL_ALL_SHARDS},
    {"player list", "[--prefix TEXT] [--status STATUS] " PAGED, 0, 0, CTL_PLATFORM, list_players,
     "List players. STATUS is active, blocked, self_excluded, closed, frozen or "
     "closed_with_funds.",
     .shards = CTL_ALL_SHARDS},
    {"player timeline", "ID " PAGED, 1, 1, CTL_PLATFORM, timeline,
     "List the changes of a player's status, freeze, rule set and limits, with who made them and "
     "why.",
     .shards = CTL_ALL_SHARDS},
    {"report activity",
     "--principal NAME [--from TIME] [--to TIME] [--format table|json|csv] [--bom] " PAGED, 0, 0,
     CTL_OPERATOR, activity,
     "List all that a principal did, from the ledger and the audit log, newest first on each "
     "shard. "
     "csv holds all rows.",
     .shards = CTL_ALL_SHARDS},
    {"session list", "[--player PLAYER] [--provider ID] [--status STATUS] " PAGED, 0, 0,
     CTL_PLATFORM, list_sessions,
     "List sessions, newest first. STATUS is active, closed or expired.", .shards = CTL_ALL_SHARDS},
    {"withdrawal list", "[--player PLAYER] [--gateway ID] [--status STATUS] " PAGED, 0, 0,
     CTL_PLATFORM, list_withdrawals,
     "List withdrawals, newest first. STATUS is pending, confirmed, cancelled or expired.",
     .shards = CTL_ALL_SHARDS},
    {"held-win list", "[--player PLAYER] [--provider ID] [--status STATUS] " PAGED, 0, 0,
     CTL_PLATFORM, list_wins,
     "List wins that are held for review, newest first. The table shows the settle that stands in "
     "a held win's round. STATUS is held (the default), released, voided or all.",
     .shards = CTL_ALL_SHARDS},
    {"provider list", "[--prefix TEXT] [--status STATUS] " PAGED, 0, 0, CTL_OPERATOR,
     list_providers, "List providers. STATUS is active or disabled.", .shards = CTL_ALL_SHARDS},
    {"gateway list", "[--prefix TEXT] [--status STATUS] " PAGED, 0, 0, CTL_OPERATOR, list_gateways,
     "List gateways. STATUS is active or disabled.", .shards = CTL_ALL_SHARDS},
    {"currency list", "[--prefix TEXT] " PAGED, 0, 0, CTL_OPERATOR, list_currencies,
     "List currencies.", .shards = CTL_ALL_SHARDS},
    {"rule-set list", "[--prefix TEXT] " PAGED, 0, 0, CTL_OPERATOR, list_rule_sets,
     "List rule sets.", .shards = CTL_ALL_SHARDS},
    {"game-weights list", "[--prefix TEXT] " PAGED, 0, 0, CTL_PLATFORM, list_game_weights,
     "List the sets of game weights.", .shards = CTL_ALL_SHARDS},
    {"whoami", "", 0, 0, CTL_PLATFORM, whoami, "Show the key's id, principal, role and rights.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
