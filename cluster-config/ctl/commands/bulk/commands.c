/* The commands `bulk ...`. The server reads the file's rows and selects the wins, so these commands
 * only send the request, and have run.c do the rest. */
#include <sodium.h>
#include <unistd.h>

#include "cluster-config/ctl/cli/bulk_summary.h"
#include "cluster-config/ctl/cli/notices.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/commands/bulk/run.h"
#include "cluster-config/ctl/files/input.h"
#include "statemachine/base/alloc.h"
#include "statemachine/files/bulk_table.h"
#include "statemachine/types/staff/bulk.h"

/* Takes over `body`. */
static int start(struct ctl *ctl, const char *path, const char *id, json_t *body)
{
    struct ctl_reply reply = {0};

    if (json_object_set_new(body, "reason", json_string(ctl_option(ctl, "reason"))) != 0) {
        json_decref(body);
        return ctl_fail(CTL_USAGE, "give --reason TEXT; every argument must be UTF-8");
    }
    json_object_set_new(body, "dry_run", json_boolean(ctl_flag(ctl, "dry-run")));
    ctl->patient = true;
    const int rc = ctl_call_judged(ctl, path, body, &reply);

    if (rc != CTL_OK || ctl_flag(ctl, "dry-run")) {
        return ctl_finish(ctl, rc, &reply);
    }
    ctl_reply_release(&reply);
    return ctl_bulk_run(ctl, id);
}

/* JSON holds only UTF-8, so any other file goes as base64. */
static void put_contents(json_t *file, struct slice bytes, bool has_encoding)
{
    json_t *text = has_encoding || memchr(bytes.base, 0, bytes.len) != NULL
                       ? NULL
                       : json_stringn(bytes.base, bytes.len);

    if (text != NULL) {
        json_object_set_new(file, "csv", text);
        return;
    }
    const size_t size = sodium_base64_ENCODED_LEN(bytes.len, sodium_base64_VARIANT_ORIGINAL);
    char *base64 = xmalloc(size);

    sodium_bin2base64(base64, size, (const uint8_t *)bytes.base, bytes.len,
                      sodium_base64_VARIANT_ORIGINAL);
    json_object_set_new(file, "base64", json_string(base64));
    free(base64);
}

static int put_map(const struct ctl *ctl, json_t *file, const char *headers[static BULK_COLUMNS])
{
    static const char *const fields[BULK_COLUMNS + 1] = {[BULK_PLAYER] = "player_column",
                                                         [BULK_CURRENCY] = "currency_column",
                                                         [BULK_AMOUNT] = "amount_column",
                                                         [BULK_ID] = "id_column"};
    const char *pair;

    for (size_t i = 0; (pair = ctl_option_at(ctl, "map", i)) != NULL; i++) {
        const size_t len = strcspn(pair, "=");
        const char *const *field = fields;

        while (*field != NULL && (strncmp(*field, pair, len) != 0 || (*field)[len] != '_')) {
            field++;
        }
        if (*field == NULL || pair[len] != '=' ||
            json_object_set_new(file, *field, json_string(pair + len + 1)) != 0) {
            return ctl_fail(CTL_USAGE,
                            "--map is '%s'; expected FIELD=COLUMN, with the field player, "
                            "currency, amount or id",
                            pair);
        }
        headers[field - fields] = pair + len + 1;
    }
    return CTL_OK;
}

/* A node names only a file's first cause, so the columns are found here too. Any other error is
 * left to the node. */
static int check_causes(const struct ctl *ctl, const struct input *in, const char *const *headers,
                        const json_t *body)
{
    const char *name = ctl_text(body, "operation");
    char command[32], *job = (char *)ctl_text(body, "id");
    struct csv_causes *causes = in->causes;
    enum bulk_operation operation = BULK_VOID;
    struct bulk_table found;
    struct fault other;

    while (strcmp(bulk_operation_name(operation), name) != 0) {
        operation++;
    }
    const struct bulk_form form = {bulk_moves_money(operation), bulk_names_entries(operation),
                                   operation == BULK_RESOLVE, ctl_flag(ctl, "currency"), headers};
    const int rc = bulk_table_open(&found, in->file, &form, input_options(ctl, in), &other);

    csv_table_close(&found.table);
    if (rc != 0 || csv_causes_count(causes) == 0) {
        return CTL_OK;
    }
    ctl_fail(CTL_USAGE, "no job was started, for these causes. Before you ignore a column, check "
                        "that it marks no row to be left out");
    snprintf(command, sizeof command, "bulk %s", name);
    causes->n_unshown = csv_causes_count(causes);
    input_suggest(ctl, causes, command, &job, 1);
    return CTL_USAGE;
}

static int put_input(const struct ctl *ctl, const char *name, const struct input *in, json_t *body)
{
    const struct csv_options options = input_options(ctl, in);
    json_t *file =
        json_pack("{sb sb ss* ss* ss* ss* ss* ss*}", "workbook", options.spreadsheet, "literal_ids",
                  options.literal_ids, "encoding", options.encoding, "separator", options.separator,
                  "decimal", options.decimal, "header_line", options.header_line, "ignore",
                  options.ignore, "currency", ctl_option(ctl, "currency"));

    if (json_object_set_new(body, "file", file) != 0) {
        return ctl_fail(CTL_USAGE, "an argument is not UTF-8");
    }
    if (in->size == 0 || in->size > BULK_BODY_MAX) {
        return ctl_fail(CTL_USAGE, "%s: %s", name,
                        in->size == 0 ? "it is empty" : "a job's file has at most 8 MiB; split it");
    }
    char *bytes = xmalloc(in->size);
    const bool is_whole = pread(fileno(in->file), bytes, in->size, 0) == (ssize_t)in->size;
    const char *headers[BULK_COLUMNS] = {0};
    int rc =
        is_whole ? put_map(ctl, file, headers) : ctl_fail(CTL_USAGE, "%s: cannot read it", name);

    if (rc == CTL_OK && (rc = check_causes(ctl, in, headers, body)) == CTL_OK) {
        put_contents(file, (struct slice){bytes, in->size}, options.encoding != NULL);
    }
    free(bytes);
    return rc;
}

static int put_file(const struct ctl *ctl, const char *name, json_t *body)
{
    struct input in;
    int rc = input_open(ctl, name, &in);

    if (rc == CTL_OK) {
        rc = put_input(ctl, name, &in, body);
        input_close(&in);
    }
    return rc;
}

static int put_terms(const struct ctl *ctl, json_t *body)
{
    uint64_t wagering = 0, expires_s = 0;

    if (!ctl_flag(ctl, "wagering") || !ctl_flag(ctl, "expires-s")) {
        return ctl_fail(CTL_USAGE, "give --wagering N and --expires-s N");
    }
    if (ctl_option_number(ctl, "wagering", &wagering) != CTL_OK ||
        ctl_option_number(ctl, "expires-s", &expires_s) != CTL_OK) {
        return CTL_USAGE;
    }
    json_object_set_new(body, "terms",
                        json_pack("{sI sI ss* ss*}", "wagering", (json_int_t)wagering, "expires_s",
                                  (json_int_t)expires_s, "campaign", ctl_option(ctl, "campaign"),
                                  "weights", ctl_option(ctl, "weights")));
    return CTL_OK;
}

static int create(struct ctl *ctl, const char *operation, const char *id)
{
    const char *file = ctl_option(ctl, "file"), *code;
    json_t *include = json_array();
    json_t *body = json_pack("{ss ss ss* ss* sb so}", "id", id, "operation", operation, "provider",
                             ctl_option(ctl, "provider"), "category", ctl_option(ctl, "category"),
                             "allow_debt", ctl_flag(ctl, "allow-debt"), "include", include);
    int rc = CTL_OK;

    for (size_t i = 0; body != NULL && (code = ctl_option_at(ctl, "include", i)) != NULL; i++) {
        json_array_append_new(include, json_string(code));
    }
    if (strcmp(operation, "resolve") == 0) {
        json_object_set_new(body, "version", json_string(ctl_option(ctl, "take")));
    }
    if (strcmp(operation, "bonus") == 0) {
        rc = put_terms(ctl, body);
    }
    /* Both may be sent, so that the server refuses a filter that a file would ignore. */
    if (file == NULL || ctl_flag(ctl, "from") || ctl_flag(ctl, "to") || ctl_flag(ctl, "game") ||
        ctl_flag(ctl, "held")) {
        json_object_set_new(body, "select",
                            json_pack("{ss* ss* ss* sb}", "game", ctl_option(ctl, "game"), "from",
                                      ctl_option(ctl, "from"), "to", ctl_option(ctl, "to"), "held",
                                      ctl_flag(ctl, "held")));
    }
    if (rc == CTL_OK && file != NULL) {
        rc = put_file(ctl, file, body);
    }
    if (rc != CTL_OK) {
        json_decref(body);
        return rc;
    }
    return start(ctl, "/v1/bulk-jobs", id, body);
}

#define CREATE(operation)                                                                          \
    static int bulk_##operation(struct ctl *ctl, char **args, int)                                 \
    {                                                                                              \
        return create(ctl, #operation, args[0]);                                                   \
    }

CREATE(void)
CREATE(release)
CREATE(resolve)
CREATE(correction)
CREATE(bonus)
CREATE(lock)
CREATE(unlock)

static int run(struct ctl *ctl, char **args, int)
{
    return ctl_bulk_run(ctl, args[0]);
}

static int resume(struct ctl *ctl, char **args, int)
{
    char path[CTL_PATH_MAX];

    return ctl_bulk_path(path, args[0], "/resume") ? start(ctl, path, args[0], json_object())
                                                   : CTL_USAGE;
}

static int stop(struct ctl *ctl, char **args, int)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    if (!ctl_bulk_path(path, args[0], "/stop")) {
        return CTL_USAGE;
    }
    const int rc = ctl_send(ctl, "POST", path,
                            json_pack("{ss*}", "reason", ctl_option(ctl, "reason")), &reply);

    ctl_print_bulk_summary(ctl, reply.body);
    return ctl_finish(ctl, rc, &reply);
}

static int show(struct ctl *ctl, char **args, int)
{
    return ctl_bulk_show(ctl, args[0]);
}

static int list(struct ctl *ctl, char **, int)
{
    static const char *const columns[] = {
        "id",           "status",    "operation",  "rows",   "rows_run",
        "requested_by", "?approver", "started_at", "reason", NULL};

    return ctl_show_pages(ctl, "/v1/bulk-jobs", "bulk_jobs", columns);
}

#define OUTPUT "[--output FILE]"
#define START  "--reason TEXT [--include NOTICE]... [--dry-run] " SEEN_USAGE " " OUTPUT
#define TABLE                                                                                      \
    "[--map FIELD=COLUMN]... [--ignore COLUMN]... [--currency CODE] [--decimal point|comma] "      \
    "[--encoding NAME] [--separator CHAR] [--header-line N] [--sheet NAME] [--literal-ids] "
#define SELECT "[--game GAME] [--from TIME] [--to TIME] "
#define ALL    .shards = CTL_ALL_SHARDS, .flags = CTL_WAITS

const struct ctl_command ctl_bulk_commands[] = {
    {"bulk void", "JOB --provider ID " SELECT "[--held] [--file FILE] " TABLE START, 1, 1,
     CTL_PLATFORM, bulk_void,
     "Void a provider's wins of a time, or those in a file. Shows a preview first. Anyone may "
     "repeat the command: it continues the job, and applies no row twice.",
     ALL},
    {"bulk release", "JOB --provider ID " SELECT "[--file FILE] " TABLE START, 1, 1, CTL_PLATFORM,
     bulk_release, "Release a provider's wins that a ceiling or a stop has held.", ALL},
    {"bulk resolve", "JOB --provider ID --take VERSION --file FILE " TABLE START, 1, 1,
     CTL_PLATFORM, bulk_resolve,
     "Take one version for each row of a file from `report exceptions --kind after_void`.", ALL},
    {"bulk correction", "JOB --file FILE [--category NAME] [--allow-debt] " TABLE START, 1, 1,
     CTL_PLATFORM, bulk_correction,
     "Book a correction for each row of a file with the columns player, currency and amount.", ALL},
    {"bulk bonus",
     "JOB --file FILE --wagering N --expires-s N [--campaign NAME] [--weights ID] " TABLE START, 1,
     1, CTL_PLATFORM, bulk_bonus, "Grant a bonus for each row of such a file.", ALL},
    {"bulk lock", "JOB [--provider ID] " SELECT "[--file FILE] " TABLE START, 1, 1, CTL_PLATFORM,
     bulk_lock, "Lock the withdrawals of a provider's winners, or of the players in a file.", ALL},
    {"bulk unlock", "JOB --file FILE " TABLE START, 1, 1, CTL_PLATFORM, bulk_unlock,
     "Lift the withdrawal lock of the players in a file. With the --output of `bulk lock`, lift "
     "only "
     "the locks that it has set.",
     ALL},
    {"bulk run", "JOB " OUTPUT, 1, 1, CTL_PLATFORM, run, "Continue a job that has started.", ALL},
    {"bulk stop", "JOB --reason TEXT", 1, 1, CTL_PLATFORM, stop,
     "Stop a job. The rows that have run stay.", ALL},
    {"bulk resume", "JOB --reason TEXT [--dry-run] " SEEN_USAGE " " OUTPUT, 1, 1, CTL_PLATFORM,
     resume, "Request the remaining rows of a stopped job again, with a new preview.", ALL},
    {"bulk show", "JOB " OUTPUT, 1, 1, CTL_PLATFORM, show,
     "Show a job and its result. --output saves the result of each row as CSV.", ALL},
    {"bulk list", "", 0, 0, CTL_PLATFORM, list, "List the bulk jobs.", ALL},
    {0},
};
