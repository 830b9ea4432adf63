/* The commands that import and list exchange rates.
 *
 * An import reads the whole file before it sends anything, so a file that cannot be parsed stores
 * no rate. The rates then go out in batches, and a failed batch leaves the earlier batches stored.
 * Repeating the import is safe, because a rate that is stored already counts as unchanged. */
#include "cluster-config/ctl/cli/period.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/input.h"
#include "cluster-config/ctl/files/rates_file.h"
#include "statemachine/types/rate.h"

static const char *const columns[] = {"date", "base", "currency", "rate", NULL};
static const char *const counts[] = {"added", "changed", "unchanged"};

static int read_mappings(const struct ctl *ctl, json_t *mapped)
{
    const char *pair;

    for (size_t i = 0; (pair = ctl_option_at(ctl, "map", i)) != NULL; i++) {
        char field[SHORT_ID_MAX + 1];
        const char *name = strchr(pair, '=');

        snprintf(field, sizeof field, "%.*s", (int)strcspn(pair, "="), pair);
        if (name == NULL || json_object_set_new(mapped, field, json_string(name + 1)) != 0) {
            return ctl_fail(CTL_USAGE, "--map is '%s'; expected FIELD=COLUMN or CODE=NAME", pair);
        }
    }
    return CTL_OK;
}

/* Leaves *day unchanged without the option. */
static int read_day(const struct ctl *ctl, const char *option, int64_t *day)
{
    const char *text = ctl_option(ctl, option);
    struct csv_date date = {.ms = *day * ZONE_DAY_MS};

    if (text != NULL && csv_date_parse_unambiguous(text, &date) != 0) {
        return ctl_fail(CTL_USAGE, "--%s is '%s'; expected YYYY-MM-DD", option, text);
    }
    *day = date.ms / ZONE_DAY_MS;
    return CTL_OK;
}

static void name_skipped(json_t *skipped)
{
    constexpr int LINE_BYTES = 400;
    char codes[2 * LINE_BYTES] = "";

    for (void *at = json_object_iter(skipped); at != NULL;) {
        snprintf(codes + strlen(codes), sizeof codes - strlen(codes), " %s",
                 json_object_iter_key(at));
        at = json_object_iter_next(skipped, at);
        if (at == NULL || strlen(codes) >= LINE_BYTES) {
            ctl_fail(CTL_OK, "left out, because the ledger has no such currency:%s", codes);
            codes[0] = '\0';
        }
    }
}

static int read_file(struct ctl *ctl, char *path, const json_t *currencies,
                     struct file_rates *rates)
{
    struct rates_options options = {.base = ctl_option(ctl, "base"),
                                    .currencies = currencies,
                                    .mapped = json_object(),
                                    .invert = ctl_flag(ctl, "invert")};
    struct fault fault;
    struct input in;
    int rc = CTL_USAGE;

    if (read_mappings(ctl, options.mapped) == CTL_OK &&
        read_day(ctl, "from", &options.from_day) == CTL_OK &&
        read_day(ctl, "date", &options.day) == CTL_OK &&
        (rc = input_open(ctl, path, &in)) == CTL_OK) {
        options.csv = input_options(ctl, &in);
        const bool is_read = rates_file_read(in.file, options, rates, &fault) == 0;

        name_skipped(rates->skipped);
        if (!is_read) {
            rc = ctl_fail(CTL_USAGE, "%s: %s", path, fault.text);
            input_suggest(ctl, in.causes, "rates import", &path, 1);
        }
        input_close(&in);
    }
    json_decref(options.mapped);
    return rc;
}

/* Adds the responses' counts to `result`, and shows their warnings. */
static int send_rates(struct ctl *ctl, const char *base, const json_t *rates, json_t *result)
{
    int rc = CTL_OK;

    for (size_t i = 0; rc == CTL_OK && i < json_array_size(rates);) {
        json_t *batch = json_array();
        struct ctl_reply reply = {0};

        while (i < json_array_size(rates) && json_array_size(batch) < RATES_PER_REQUEST) {
            json_array_append(batch, json_array_get(rates, i++));
        }
        rc = ctl_call(ctl, "/v1/rates", json_pack("{ss so}", "base", base, "rates", batch), &reply);
        for (size_t c = 0; c < sizeof counts / sizeof *counts; c++) {
            json_t *total = json_object_get(result, counts[c]);

            json_integer_set(total, json_integer_value(total) +
                                        json_integer_value(json_object_get(reply.body, counts[c])));
        }
        const json_t *warnings = json_object_get(reply.body, "warnings");

        for (size_t w = 0; w < json_array_size(warnings); w++) {
            ctl_fail(CTL_OK, "warning: %s", json_string_value(json_array_get(warnings, w)));
        }
        ctl_reply_release(&reply);
    }
    return rc;
}

static int send_all(struct ctl *ctl, json_t *by_base, json_t *result)
{
    const char *base;
    json_t *rates;

    json_object_foreach(by_base, base, rates)
    {
        const json_t *first = json_array_get(rates, 0);
        int rc = send_rates(ctl, base, rates, result);

        if (rc != CTL_OK) {
            return rc;
        }
        ctl_say(ctl, "The first rate of %s: on %s, 1 %s costs %s %s.", base,
                ctl_text(first, "date"), base, ctl_text(first, "rate"),
                ctl_text(first, "currency"));
    }
    return ctl_show(ctl, result);
}

/* Shows each base's rates as the API would list them. */
static int show_rates(const struct ctl *ctl, json_t *by_base)
{
    json_t *all = json_pack("{s[]}", "rates"), *list = json_object_get(all, "rates"), *rates;
    const char *base;

    json_object_foreach(by_base, base, rates)
    {
        for (size_t i = 0; i < json_array_size(rates); i++) {
            json_object_set_new(json_array_get(rates, i), "base", json_string(base));
        }
        json_array_extend(list, rates);
    }
    int rc = ctl->options.json ? ctl_show_json(all) : ctl_show_rows(list, columns);

    json_decref(all);
    return rc;
}

static int import(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_pager pager = {"/v1/currencies?limit=1000", "after", .member = "currencies"};
    struct file_rates rates = {json_object(), json_object(), 0};
    json_t *result = json_pack("{si si si}", counts[0], 0, counts[1], 0, counts[2], 0);
    struct ctl_reply known = {0};
    int rc = ctl_pager_all(ctl, &pager, &known);

    (void)n_args;
    if (rc == CTL_OK) {
        rc = read_file(ctl, args[0], json_object_get(known.body, "currencies"), &rates);
    }
    if (rc == CTL_OK && rates.n_blank_rows > 0) {
        ctl_fail(CTL_OK, "rows without a rate: %zu", rates.n_blank_rows);
    }
    if (rc == CTL_OK) {
        rc = ctl_flag(ctl, "dry-run") ? show_rates(ctl, rates.by_base)
                                      : send_all(ctl, rates.by_base, result);
    }
    ctl_reply_release(&known);
    json_decref(rates.by_base);
    json_decref(rates.skipped);
    json_decref(result);
    return rc;
}

static int list(struct ctl *ctl, char **args, int n_args)
{
    char path[CTL_PATH_MAX] = "/v1/rates?limit=1000";
    struct ctl_period period;

    (void)args;
    (void)n_args;
    if (ctl_period_read(ctl, &period) != CTL_OK) {
        return CTL_USAGE;
    }
    ctl_path_add(path, sizeof path, "from", period.from);
    ctl_path_add(path, sizeof path, "to", period.to);
    ctl_path_add_option(ctl, path, "currency");
    return ctl_show_pages(ctl, path, "rates", columns);
}

const struct ctl_command ctl_rate_commands[] = {
    {"rates import",
     "FILE [--base CODE] [--invert] [--from DATE] [--date DATE] [--dry-run] "
     "[--map FIELD=COLUMN]... [--ignore COLUMN]... [--decimal point|comma] "
     "[--date-order dmy|mdy|ymd] [--encoding NAME] [--separator CHAR] [--header-line N] "
     "[--sheet NAME]",
     1, 1, CTL_OPERATOR, import,
     "Add or correct the exchange rates that reports use. FILE is CSV or xlsx. It has a column "
     "date and one for each currency; a column currency and one for each day; or the columns date, "
     "currency, rate and perhaps base, units or exponent. --map names another column, and "
     "--map USD=NAME what the file calls a currency. Any other column with values needs --ignore. "
     "--date dates a file without dates.\n"
     "A rate is the price of one unit of the base, which is EUR by default. With --invert, it is "
     "the price of the currency in the base. Currencies that the ledger lacks are left out, as are "
     "rates before --from. --dry-run shows the rates and stores none. Importing a file again is "
     "safe. See docs/reference/files.md.",
     .shards = CTL_ALL_SHARDS, .flags = CTL_READS_TABLE},
    {"rates list", "[--month YYYY-MM] [--from DATE] [--to DATE] [--currency CODE]", 0, 0,
     CTL_PLATFORM, list, "List exchange rates, oldest first.", .shards = CTL_ALL_SHARDS},
    {0},
};
