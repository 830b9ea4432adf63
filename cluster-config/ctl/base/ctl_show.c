/* Output for people: columns as wide as their widest cell, numbers and amounts to the right. What
 * came from a node is escaped (escape.h): a terminal must not obey it. */
#include "cluster-config/ctl/base/ctl.h"

#include <glib.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cluster-config/ctl/base/escape.h"
#include "statemachine/base/split.h"

enum { CELL_MAX = 8192, COLUMNS_MAX = 32, PROGRESS_EVERY_MS = 1000 };

static int flushed(void)
{
    if (fflush(stdout) != 0 || ferror(stdout)) {
        return ctl_fail(CTL_UNAVAILABLE, "the output could not be written");
    }
    return CTL_OK;
}

int ctl_show_json(const json_t *body)
{
    char *text = json_dumps(body, JSON_INDENT(2) | JSON_PRESERVE_ORDER | JSON_ENCODE_ANY);

    if (text == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "the output could not be written");
    }
    for (struct slice rest = slice_of(text); rest.len > 0;) {
        escape_print_line(stdout, "", slice_cut(&rest, '\n'));
    }
    free(text);
    return flushed();
}

static void cell(const json_t *value, char out[static CELL_MAX])
{
    char *dumped = NULL;
    const char *text = "-";

    if (json_is_string(value)) {
        text = json_string_value(value);
    } else if (value != NULL && !json_is_null(value)) {
        dumped = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
        text = dumped != NULL ? dumped : "-";
    }
    escape_text(slice_of(text), out, CELL_MAX);
    free(dumped);
}

int ctl_show_fields(const json_t *object)
{
    char text[CELL_MAX];
    size_t width = 0;
    const char *key;
    json_t *value;

    json_object_foreach((json_t *)object, key, value)
    {
        width = strlen(key) > width ? strlen(key) : width;
    }
    json_object_foreach((json_t *)object, key, value)
    {
        escape_text(slice_of(key), text, sizeof text);
        printf("%-*s  ", (int)width, text);
        cell(value, text);
        puts(text);
    }
    return flushed();
}

/* Amounts and numbers line up at their right end. */
static bool to_the_right(const char *text)
{
    return strcmp(text, "-") != 0 && strspn(text, "0123456789.-") == strlen(text);
}

static size_t count_characters(const char *text)
{
    return (size_t)g_utf8_strlen(text, (gssize)strlen(text));
}

static int show_table(const json_t *list, const char *const *columns)
{
    size_t width[COLUMNS_MAX];
    char text[CELL_MAX];
    size_t n = 0;
    size_t i;
    json_t *row;

    for (; columns[n] != NULL && n < COLUMNS_MAX; n++) {
        width[n] = strlen(columns[n]);
    }
    json_array_foreach(list, i, row)
    {
        for (size_t c = 0; c < n; c++) {
            cell(json_object_get(row, columns[c]), text);
            width[c] = count_characters(text) > width[c] ? count_characters(text) : width[c];
        }
    }
    for (size_t c = 0; c < n; c++) {
        escape_text(slice_of(columns[c]), text, sizeof text);
        printf("%-*s%s", c + 1 < n ? (int)width[c] : 0, text, c + 1 < n ? "  " : "\n");
    }
    json_array_foreach(list, i, row)
    {
        for (size_t c = 0; c < n; c++) {
            cell(json_object_get(row, columns[c]), text);
            int bytes = (int)(width[c] + strlen(text) - count_characters(text));
            int w = to_the_right(text) ? bytes : -bytes;
            printf("%*s%s", c + 1 < n || w > 0 ? w : 0, text, c + 1 < n ? "  " : "\n");
        }
    }
    return flushed();
}

static bool any_row_has(const json_t *list, const char *member)
{
    size_t i = 0;

    while (i < json_array_size(list) && json_object_get(json_array_get(list, i), member) == NULL) {
        i++;
    }
    return i < json_array_size(list);
}

/* Rows from a sharded deployment get a last column: a seq means nothing without its shard. */
int ctl_show_rows(const json_t *list, const char *const *columns)
{
    const char *shown[COLUMNS_MAX + 2] = {NULL};
    bool add_shard = json_is_string(json_object_get(json_array_get(list, 0), "shard"));
    size_t n = 0;

    for (; n < COLUMNS_MAX && *columns != NULL; columns++) {
        bool optional = **columns == '?';

        if (!optional || any_row_has(list, *columns + 1)) {
            shown[n++] = *columns + optional;
        }
        add_shard &= strcmp(*columns, "shard") != 0;
    }
    shown[n] = add_shard ? "shard" : NULL;
    return show_table(list, shown);
}

void ctl_say(const struct ctl *ctl, const char *format, ...)
{
    FILE *to = ctl->options.json ? stderr : stdout;
    char text[1280];
    va_list args;

    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    escape_print_line(to, "", slice_of(text));
    fflush(to); /* who watches wants it now, not at the end */
}

void ctl_progress(struct ctl_progress *p, const char *format, ...)
{
    bool terminal = isatty(STDERR_FILENO) == 1;
    uint64_t now = ctl_now_ms();
    char raw[sizeof p->text], text[sizeof p->text];
    va_list args;

    va_start(args, format);
    vsnprintf(raw, sizeof raw, format, args);
    va_end(args);
    escape_text(slice_of(raw), text, sizeof text);
    if (strcmp(text, p->text) == 0 ||
        (!terminal && p->said_ms != 0 && now - p->said_ms < PROGRESS_EVERY_MS)) {
        return;
    }
    memcpy(p->text, text, sizeof text);
    p->said_ms = now;
    fprintf(stderr, terminal ? "\r%s\033[K" : "%s\n", text);
}

void ctl_progress_end(struct ctl_progress *p)
{
    if (p->said_ms != 0 && isatty(STDERR_FILENO) == 1) {
        fputc('\n', stderr);
    }
    *p = (struct ctl_progress){0};
}

json_t *ctl_totals(const struct audit_total *totals, size_t n)
{
    json_t *list = json_array();
    char text[AMOUNT_TEXT_MAX];
    size_t i, k;

    for (i = 0; i < n; i++) {
        const struct audit_total *t = &totals[i];
        const struct {
            const char *name;
            wide_sum minor;
        } sums[] = {{"players", t->players_minor},
                    {"providers", t->providers_minor},
                    {"gateways", t->gateways_minor},
                    {"house", t->house_minor},
                    {"debts", t->debts_minor},
                    {"bonuses", t->bonuses_minor},
                    {"sum", 0}}; /* checked: it is zero */
        json_t *row = json_object();

        json_object_set_new(row, "currency", json_string(t->currency));
        for (k = 0; k < sizeof sums / sizeof *sums; k++) {
            money_format(sums[k].minor, t->scale, text);
            json_object_set_new(row, sums[k].name, json_string(text));
        }
        json_array_append_new(list, row);
    }
    return list;
}

int ctl_show_totals(const json_t *list)
{
    static const char *const columns[] = {"currency", "players", "providers", "gateways", "house",
                                          "sum",      "debts",   "bonuses",   NULL};

    return ctl_show_rows(list, columns);
}
