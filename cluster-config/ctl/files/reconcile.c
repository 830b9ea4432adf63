/* florinctl reconcile. A node compares the statement with the ledger. This command only turns its
 * options and a profile file into API parameters, uploads the statement as CSV, and shows the
 * result. An option overrides the profile's value. */
#include <ctype.h>
#include <errno.h>

#include "statemachine/files/csv/table.h"
#include "statemachine/files/scratch.h"
#include "cluster-config/ctl/cli/period.h"
#include "cluster-config/ctl/files/input.h"
#include "cluster-config/ctl/files/result.h"
#include "cluster-config/ctl/base/escape.h"

#define PREVIEW_ROUTE "/v1/reconciliations/preview"

static void set_parameter(json_t *parameters, struct slice name, const char *suffix,
                          struct slice value)
{
    char key[128];

    name = slice_trimmed(name);
    snprintf(key, sizeof key, "%.*s%s", csv_excerpt(name, 64), name.base, suffix);
    for (char *c = key; *c != '\0'; c++) {
        *c = (char)(*c == '-' ? '_' : tolower((unsigned char)*c));
    }
    json_object_set_new(parameters, key, json_stringn(value.base, value.len));
}

static void set_text(json_t *parameters, const char *name, const char *value)
{
    if (value != NULL) {
        set_parameter(parameters, slice_of(name), "", slice_of(value));
    }
}

static struct slice without_comment(struct slice value)
{
    const char *comment = strstr(value.base, " # ");

    return comment != NULL
               ? slice_trimmed((struct slice){value.base, (size_t)(comment - value.base)})
               : value;
}

/* Lines of `name = value`, read as CSV with '=' as the separator. The node checks the names. */
static int read_profile(FILE *file, json_t *parameters, struct fault *fault)
{
    struct csv_reader *reader = csv_reader_open(file, NULL, '=', fault);
    struct csv_row row;
    int rc = reader != NULL ? 1 : -1;

    while (rc == 1 && (rc = csv_reader_next(reader, &row, fault)) == 1) {
        if (row.cells[0].base[0] == '#') {
            continue;
        }
        if (row.n_cells == 2 && json_object_size(parameters) < CTL_OPTIONS_MAX) {
            set_parameter(parameters, row.cells[0], "", without_comment(row.cells[1]));
        } else {
            rc = fault_set(fault, "line %llu: expected NAME = VALUE, such as id_column = Reference",
                           (unsigned long long)row.line);
        }
    }
    csv_reader_close(reader);
    return rc;
}

static int add_profile(const char *profile, json_t *parameters)
{
    struct fault fault;

    if (strpbrk(profile, "./") == NULL) {
        set_text(parameters, "profile", profile);
        return CTL_OK;
    }
    FILE *file = fopen(profile, "re");
    if (file == NULL) {
        return ctl_fail(CTL_USAGE, "%s: %s", profile, strerror(errno));
    }
    int rc = read_profile(file, parameters, &fault);
    fclose(file);
    return rc == 0 ? CTL_OK : ctl_fail(CTL_USAGE, "%s: %s", profile, fault.text);
}

static int collect_parameters(const struct ctl *ctl, json_t *parameters)
{
    static const char *const forwarded[] = {
        "provider",     "gateway",      "tz",       "file-tz",  "by",      "types",      "currency",
        "amount-scale", "reversal-ids", "cutoff-s", "margin-h", "decimal", "date-order", "encoding",
        "separator",    "header-line",  "limit",    "format",   "save"};
    static const char *const flags[] = {"literal-ids", "signed-amounts", "bom"};
    const char *value = ctl_option(ctl, "profile");
    struct ctl_period period;

    if (ctl_period_read(ctl, &period) != CTL_OK ||
        (value != NULL && add_profile(value, parameters) != CTL_OK)) {
        return CTL_USAGE;
    }
    set_text(parameters, "from", period.from);
    set_text(parameters, "to", period.to);
    for (size_t i = 0; i < sizeof forwarded / sizeof forwarded[0]; i++) {
        set_text(parameters, forwarded[i], ctl_option(ctl, forwarded[i]));
    }
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
        if (ctl_flag(ctl, flags[i])) {
            set_text(parameters, flags[i], "true");
        }
    }
    for (size_t i = 0; (value = ctl_option_at(ctl, "map", i)) != NULL; i++) {
        struct slice field = {value, strcspn(value, "=")};

        if (value[field.len] != '=') {
            return ctl_fail(CTL_USAGE,
                            "--map is \"%s\"; expected FIELD=COLUMN, such as id=Reference", value);
        }
        set_parameter(parameters, field, "_column", slice_of(value + field.len + 1));
    }
    const char *given = ctl_text_or(parameters, "format", NULL), *format = given;
    int rc = result_choose_format(ctl, &format);

    set_text(parameters, "format", given == NULL ? format : NULL);
    return rc;
}

/* A file has no summary, so only a header says whether the statement agrees. */
static int write_file(const struct ctl *ctl, FILE *response)
{
    uint64_t n;

    if (slice_number(slice_of(ctl_http_header(ctl, "Florin-Differences")), &n) != 0) {
        return ctl_fail(CTL_UNAVAILABLE,
                        "the response has no number in the header Florin-Differences, so the "
                        "result is unknown; let any proxy pass that header, or use --json");
    }
    const int rc = result_write_file(ctl, response);

    return rc == CTL_OK && n > 0 ? CTL_REFUSED : rc;
}

static int show(const struct ctl *ctl, const char *format, FILE *response)
{
    bool preview = ctl_flag(ctl, "preview");

    if (!preview && result_is_file(format)) {
        return write_file(ctl, response);
    }
    json_t *result = json_loadf(response, JSON_ALLOW_NUL, NULL);
    if (result == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "the response is not JSON");
    }
    int rc = preview || ctl->options.json || strcmp(format, "json") == 0 ? ctl_show_json(result)
                                                                         : result_show(ctl, result);
    if (rc == CTL_OK && !preview && !json_is_true(json_object_get(result, "agrees"))) {
        rc = CTL_REFUSED;
    }
    json_decref(result);
    return rc;
}

static bool is_final(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault)
{
    (void)r;
    (void)fault;
    return !ctl_is_transient(reply);
}

/* Neither the statement nor the response is held in memory. Prints any error, except that it sets
 * *refusal if the node has refused the file. */
static int upload_csv(struct ctl *ctl, const char *route, json_t *parameters,
                      const struct input *input, FILE *response, struct fault *refusal)
{
    enum { PATH_BYTES = 32 << 10, SILENCE_S = 3600 };
    char path[PATH_BYTES];
    const struct ctl_sink sink = {.fd = fileno(response), .silence_s = SILENCE_S};
    const struct ctl_request request = {.method = "POST",
                                        .path = path,
                                        .csv = input->file,
                                        .csv_bytes = input->size,
                                        .sink = &sink};
    struct ctl_retry r = {.is_final = is_final};
    struct ctl_reply reply = {0};
    const char *name;
    json_t *value;
    int rc = CTL_UNAVAILABLE;

    snprintf(path, sizeof path, "%s", route);
    json_object_foreach(parameters, name, value)
    {
        ctl_path_add(path, sizeof path, name, json_string_value(value));
    }
    if (strlen(path) == sizeof path - 1) {
        return ctl_fail(CTL_USAGE, "the options exceed %d bytes when URL-encoded", PATH_BYTES);
    }
    if (ctl_retry(ctl, &request, &r, &reply)) {
        rc = reply.status / 100 == 2 ? CTL_OK : ctl_exit_of_status(EXITS_FILE, reply.status);
    }
    if (json_object_get(parameters, "save") != NULL && (rc == CTL_OK || r.maybe_applied)) {
        ctl->has_written = true;
    }
    if (reply.status == 400 && ctl_text(reply.body, "detail")[0] != '\0') {
        snprintf(refusal->text, sizeof refusal->text, "%s", ctl_text(reply.body, "detail"));
    } else if (rc != CTL_OK) {
        ctl_fail(rc, "%s", r.fault.text);
    } else if (ctl_http_header(ctl, "Florin-Warning")[0] != '\0') {
        escape_print_line(stderr, "florinctl: ", slice_of(ctl_http_header(ctl, "Florin-Warning")));
    }
    ctl_reply_release(&reply);
    return rc;
}

/* A run stops at the first cause, so a preview is asked for the others. */
static void explain_refusal(struct ctl *ctl, json_t *parameters, const struct input *input,
                            const struct fault *refusal)
{
    struct fault unavailable;
    FILE *response = scratch_open(&unavailable);
    json_t *preview = NULL, *each;
    size_t i;

    ctl_fail(CTL_USAGE, "%s", refusal->text);
    if (response == NULL) {
        return;
    }
    json_object_del(parameters, "save");
    if (upload_csv(ctl, PREVIEW_ROUTE, parameters, input, response, &unavailable) == CTL_OK) {
        preview = json_loadf(response, JSON_ALLOW_NUL, NULL);
    }
    json_array_foreach(json_object_get(preview, "causes"), i, each)
    {
        const char *detail = ctl_text(each, "detail");
        struct csv_cause cause = {0};

        if (strncmp(detail, refusal->text, strlen(refusal->text)) != 0) {
            ctl_fail(CTL_USAGE, "%s", detail);
        }
        snprintf(cause.option, sizeof cause.option, "%s", ctl_text(each, "option"));
        bytes_append(&input->causes->list, &cause, sizeof cause);
    }
    json_decref(preview);
    fclose(response);
}

static int send_statement(struct ctl *ctl, json_t *parameters, const struct input *input)
{
    const char *path = ctl_flag(ctl, "preview") ? PREVIEW_ROUTE : "/v1/reconciliations";
    struct fault fault, refusal = {""};
    FILE *response = scratch_open(&fault);

    if (response == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
    }
    set_text(parameters, "ignore", json_string_value(input->ignored));
    if (input->spreadsheet) {
        set_text(parameters, "spreadsheet", "true");
        set_text(parameters, "separator", ",");
        json_object_del(parameters, "encoding");
    }
    int rc = upload_csv(ctl, path, parameters, input, response, &refusal);
    if (rc == CTL_OK) {
        rc = show(ctl, ctl_text_or(parameters, "format", ""), response);
    } else if (refusal.text[0] != '\0') {
        explain_refusal(ctl, parameters, input, &refusal);
    }
    fclose(response);
    return rc;
}

static int reconcile(struct ctl *ctl, char **args, int n_args)
{
    json_t *parameters = json_object();
    struct input input;
    int rc = collect_parameters(ctl, parameters);

    if (rc == CTL_OK && (rc = input_open(ctl, args[0], &input)) == CTL_OK) {
        rc = send_statement(ctl, parameters, &input);
        input_suggest(ctl, input.causes, "reconcile", args, n_args);
        input_close(&input);
    }
    json_decref(parameters);
    return rc;
}

const struct ctl_command ctl_reconcile_commands[] = {
    {"reconcile",
     "FILE --provider ID | --gateway ID [--month YYYY-MM] [--from DATE] [--to DATE] [--tz ZONE] "
     "[--profile NAME|FILE] [--by transaction|round] " RESULT_FILE_USAGE " [--limit N] [--preview] "
     "[--save ID] "
     "[--types VALUE:TYPE,...] [--amount-scale N] [--signed-amounts] [--file-tz ZONE] "
     "[--reversal-ids own|original] [--cutoff-s SECONDS] [--margin-h HOURS] " INPUT_USAGE,
     1, 1, CTL_PLATFORM, reconcile,
     "Compare a CSV or xlsx statement with the ledger. No money moves. Exits with 0 if they agree "
     "and 1 if they differ or the result is incomplete, as while a column with values is neither "
     "read nor named by --ignore. The period defaults to the days that the statement covers.\n"
     "FIELD is id, type, player, currency, amount, debit, credit, time, zone, round, bet or win; "
     "columns with these names need no --map. --map unit=COLUMN reads a column that says with 2 or "
     "100 that amounts are in cents. The built-in profiles are stripe, adyen and pragmatic. "
     "--preview shows how the file is read. --save keeps the result in the cluster. --output "
     "writes all differences as CSV "
     "or xlsx. See "
     "docs/integrating/reconciliation.md.",
     .shards = CTL_ALL_SHARDS, .flags = CTL_READS_TABLE},
    {0},
};
