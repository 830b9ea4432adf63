/* The CSV reader, its number and date parsers, and reconciliation, on any bytes. The output must be
 * valid JSON, and an error must be a 400 with valid UTF-8. */
#include <jansson.h>
#include <stdlib.h>

#include "node/reconcile/reconcile.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct tiny_ledger {
    struct ledger_source source;
    uint64_t seq;
};

static int seek(struct ledger_source *s, int64_t from_ms, int64_t to_ms)
{
    (void)s, (void)from_ms, (void)to_ms;
    return 1;
}

static int next(struct ledger_source *s, struct record *r)
{
    uint64_t seq = ++((struct tiny_ledger *)s)->seq;

    *r = (struct record){.seq = seq, .type = seq == 1 ? COMMAND_BET : COMMAND_WIN, .n_postings = 1};
    r->principal = r->id = r->player = r->round = slice_of("a");
    r->currency = slice_of("EUR");
    r->postings[0].amount_minor = 1;
    return seq <= 3;
}

static int scale(struct ledger_source *s, struct slice currency)
{
    (void)s;
    return (int)(currency.len % 10);
}

static int keep_going(struct ledger_source *s)
{
    (void)s;
    return 0;
}

static void check(int (*work)(const struct reconcile_request *), FILE *file, enum account_kind kind,
                  struct reconcile_options options)
{
    struct tiny_ledger ledger = {
        .source = {.seek = seek, .next = next, .scale = scale, .poll = keep_going}};
    struct problem problem = {0};
    struct bytes out = {0}, unread = {0};
    struct writer w;
    const struct reconcile_request request = {.statement = file,
                                              .counterparty = {kind, slice_of("a")},
                                              .options = options,
                                              .ledger = &ledger.source,
                                              .w = &w,
                                              .problem = &problem,
                                              .unread = &unread};
    json_t *parsed = NULL;

    writer_init(&w, &out, FORM_JSON);
    writer_open_map(&w);
    if (work(&request) == 0) {
        writer_close_map(&w);
        parsed = json_loadb((const char *)out.base, out.len, JSON_ALLOW_NUL, NULL);
    } else if (problem.status == 400) {
        parsed = json_string(problem.detail);
    }
    if (parsed == NULL) {
        abort();
    }
    json_decref(parsed);
    bytes_release(&out);
    bytes_release(&unread);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    /* A run opens two databases and reads the file many times, so its length picks one of these. */
    static const struct {
        enum account_kind kind;
        struct reconcile_options options;
    } runs[] = {{ACCOUNT_PROVIDER, {.from = "2026-10-01"}},
                {ACCOUNT_PROVIDER, {0}},
                {ACCOUNT_GATEWAY, {.spreadsheet = "true", .currency = "EUR"}},
                {ACCOUNT_PROVIDER, {.encoding = "cp949", .date_order = "ymd"}},
                {ACCOUNT_PROVIDER, {.unit_column = "unit", .ignore = "note|column 2"}}};
    const size_t n_runs = sizeof runs / sizeof *runs, choice = size % (n_runs + 1);
    FILE *file = fmemopen((void *)data, size, "r");

    if (file != NULL) {
        check(choice == n_runs ? reconcile_preview : reconcile_run, file,
              runs[choice % n_runs].kind, runs[choice % n_runs].options);
        fclose(file);
    }
    return 0;
}
