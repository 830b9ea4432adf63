/* florinctl import players and transactions: validates the whole file into a temporary one, then
 * sends that in batches, one after the other, so that the rows keep their order. Every row is
 * idempotent on the server, so the command keeps no state between runs. */
#include <inttypes.h>
#include <sys/param.h>
#include <time.h>

#include "api/files/scratch.h"
#include "api/files/sorter.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/totals.h"
#include "cluster-config/ctl/files/transaction_file.h"
#include "cluster-config/ctl/files/workbook.h"

enum {
    PLAYER_BATCH_ROWS = 2000,
    TRANSACTION_BATCH_ROWS = 7000,
    BATCH_BYTES = 880 << 10, /* below the limit of a request body */
    ERRORS_SHOWN = 100,
    BAR_WIDTH = 30,
    NO_CURRENCY = UINT16_MAX - 1, /* in a sort key */
    NAMED = UINT16_MAX,           /* likewise: not a row of the player, but one that names it */
};

struct import {
    struct ctl *ctl;
    const char *path;
    bool of_players, dry_run;
    struct player_file file;
    struct ctl_progress progress;
    struct fault fault;
    uint64_t errors, rows, players, self_excluded, blocked, ended, limits, sent, created;
    uint64_t other_segments; /* errors that the ledger causes, and not the file */
    struct totals totals;
    FILE *spool;
    uint64_t spool_bytes;
    struct bytes json;  /* of the current row, and later of the current request */
    struct bytes batch; /* that request's struct spooled_row */
};

static void report_error(struct import *im)
{
    if (++im->errors <= ERRORS_SHOWN && im->file.request_error == CTL_OK) {
        ctl_progress_end(&im->progress);
        ctl_fail(CTL_USAGE, "%s: %s", im->path, im->fault.text);
    }
}

/* A total that does not add up may be a player named "Total", or a sign of missing rows. */
static void check_total_row(struct import *im, const struct player_row *row)
{
    const struct import_currency *c = row->currency;
    char sum[NANOS_TEXT_MAX];

    if (c == NULL || row->balance == c->balances.in_file) {
        ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", im->file.table.row.line);
        return;
    }
    csv_cell_error(&im->file.table, im->file.columns[IMPORT_BALANCE], &im->fault,
                   "is in a total row, but the rows above add up to %s; remove the row, or use "
                   "--literal-ids if it is a player",
                   nanos_format(c->balances.in_file, (unsigned)c->scale, sum));
    report_error(im);
}

/* A sort key. Line 0 stands for a player that exists already, and sorts before the player's rows.
 */
static void write_key(struct bytes *key, struct slice player, uint16_t currency, uint64_t line,
                      struct slice other, struct slice segment)
{
    bytes_clear(key);
    bytes_append_u8(key, (uint8_t)player.len);
    bytes_append(key, player.base, player.len);
    bytes_append_u16(key, currency);
    sorter_append_number(key, line);
    bytes_append_u8(key, (uint8_t)other.len);
    bytes_append(key, other.base, other.len);
    bytes_append(key, segment.base, segment.len);
}

/* Adds the row to the control totals, and writes its sort key. */
static void count_row(struct import *im, const struct player_row *row, struct bytes *key)
{
    bool ended = row->until_ms != 0 && row->until_ms / 1000 <= time(NULL);

    im->ended += ended;
    im->self_excluded += row->status == PLAYER_SELF_EXCLUDED && !ended;
    im->blocked += row->status == PLAYER_BLOCKED && !ended;
    for (int i = 0; i < IMPORT_LIMITS; i++) {
        im->limits += row->limits[i] >= 0;
    }
    if (row->currency != NULL) {
        row->currency->debt += row->debt;
    }
    write_key(key, row->player,
              row->currency != NULL ? (uint16_t)(row->currency - im->file.currencies) : NO_CURRENCY,
              im->file.table.row.line, row->same_person_as, row->segment);
}

static void put_time(struct writer *w, const char *key, int64_t ms)
{
    time_t seconds = (time_t)((ms + 999) / 1000);
    char text[32];
    struct tm tm;

    if (ms != 0) {
        strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &tm));
        writer_put_string(w, key, text);
    }
}

static void begin_row(struct import *im, struct writer *w)
{
    bytes_clear(&im->json);
    writer_init(w, &im->json, FORM_JSON);
    writer_open_map(w);
}

static int spool_row(struct import *im, struct writer *w, struct spooled_row row)
{
    put_time(w, "at", row.at_ms);
    writer_close_map(w);
    row.line = im->file.table.row.line;
    row.len = im->json.len;
    if (row.total != NULL) {
        row.total->rows += row.amount > 0 || !im->of_players;
        row.total->in_file += row.amount;
    }
    if (++im->rows % 65536 == 0) {
        ctl_progress(&im->progress, "checked %" PRIu64 " rows", im->rows);
    }
    if (im->dry_run || im->errors > 0) {
        return 0;
    }
    return scratch_write(im->spool, &im->spool_bytes, (struct slice){(char *)&row, sizeof row},
                         &im->fault) != 0
               ? -1
               : scratch_write(im->spool, &im->spool_bytes, slice_of_bytes(&im->json), &im->fault);
}

/* Writes a list of the amounts that are not -1. Without a currency, it leaves that member out. */
static void put_limits(struct writer *w, const char *key, const nanos *amounts,
                       const char *currency)
{
    char amount[NANOS_TEXT_MAX];

    writer_key(w, key);
    writer_open_list(w);
    for (unsigned i = 0; i < IMPORT_LIMITS; i++) {
        if (amounts[i] >= 0) {
            writer_open_map(w);
            writer_put_string(w, "kind", limit_kind_name(i / LIMIT_PERIODS));
            writer_put_string(w, "period", limit_period_name(i % LIMIT_PERIODS));
            writer_put_given(w, "currency", slice_of(currency));
            writer_put_string(w, "amount", nanos_format(amounts[i], 0, amount));
            writer_close_map(w);
        }
    }
    writer_close_list(w);
}

static int spool_player(struct import *im, const struct player_row *row)
{
    struct import_currency *c = row->currency;
    bool limited = false, used = false;
    char amount[NANOS_TEXT_MAX];
    struct writer w;

    begin_row(im, &w);
    writer_put_text(&w, "id", row->player);
    writer_put_given(&w, "currency", slice_of(c != NULL ? c->code : ""));
    writer_put_given(&w, "balance",
                     slice_of(row->balance > 0 ? nanos_format(row->balance, 0, amount) : ""));
    writer_put_given(&w, "debt", slice_of(row->debt > 0 ? nanos_format(row->debt, 0, amount) : ""));
    writer_put_string(&w, "status", player_status_name(row->status));
    writer_put_given(&w, "segment", row->segment);
    writer_put_given(&w, "rule_set", row->rule_set);
    writer_put_given(&w, "time_zone", row->time_zone);
    writer_put_given(&w, "same_person_as", row->same_person_as);
    put_time(&w, "until", row->until_ms);
    for (unsigned i = 0; i < IMPORT_LIMITS; i++) {
        limited |= row->limits[i] >= 0;
        used |= row->used[i] >= 0;
    }
    if (limited) {
        put_limits(&w, "limits", row->limits, c->code);
    }
    if (used) {
        writer_key(&w, "usage");
        writer_open_map(&w);
        put_time(&w, "at", im->file.usage_at_ms);
        put_limits(&w, "used", row->used, "");
        writer_close_map(&w);
    }
    return spool_row(im, &w,
                     (struct spooled_row){.total = c != NULL ? &c->balances : NULL, row->balance});
}

static int check_rows(struct import *im, struct sorter *keys)
{
    struct bytes key = {0};
    struct player_row row;
    int rc = 0;

    while (rc >= 0 && (rc = csv_table_next(&im->file.table, &im->fault)) == 1) {
        if (player_file_row(&im->file, &row, &im->fault) != 0) {
            if (im->file.request_error != CTL_OK) {
                break;
            }
            report_error(im);
            continue;
        }
        if (totals_check(&im->totals, &im->file, &row, &im->fault) != 0) {
            report_error(im);
        }
        if (row.is_total) {
            check_total_row(im, &row);
        } else {
            count_row(im, &row, &key);
            rc = sorter_add(keys, &key, &im->fault) != 0 ? -1 : spool_player(im, &row);
        }
        if (rc >= 0 && row.same_person_as.len > 0) {
            write_key(&key, row.same_person_as, NAMED, im->file.table.row.line, slice_of(""),
                      slice_of(""));
            rc = sorter_add(keys, &key, &im->fault);
        }
    }
    bytes_release(&key);
    return rc;
}

static int check_transactions(struct import *im)
{
    struct writer w;
    int rc;

    while ((rc = csv_table_next(&im->file.table, &im->fault)) == 1 &&
           im->file.request_error == CTL_OK) {
        struct spooled_row row = {0};

        begin_row(im, &w);
        if (transaction_file_row(&im->file, &w, &row, &im->fault) != 0) {
            report_error(im);
        } else if (row.total == NULL) {
            ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", im->file.table.row.line);
        } else if (spool_row(im, &w, row) != 0) {
            return -1;
        }
    }
    return rc;
}

/* Two brands may each have a player 1001, and the server rejects the second one's row. A dry run
 * sends no row, so it compares the file's segments with those of all players. Links need that
 * list in every run, because an account that went to the wrong shard cannot move. */
static int add_existing(struct import *im, struct sorter *keys)
{
    struct ctl_pager p = {"/v1/players?limit=1000", "after", .member = "players"};
    struct bytes key = {0};
    int rc = 0;

    if (((!im->dry_run || im->file.columns[IMPORT_SEGMENT] == CSV_NO_COLUMN) &&
         im->file.columns[IMPORT_PERSON] == CSV_NO_COLUMN) ||
        im->file.request_error != CTL_OK) {
        return 0;
    }
    while (rc == 0 && ctl_pager_next(im->ctl, &p)) {
        for (size_t i = 0; rc == 0 && i < json_array_size(p.rows); i++) {
            const json_t *player = json_array_get(p.rows, i);

            write_key(&key, slice_of(ctl_text(player, "id")), 0, 0, slice_of(""),
                      slice_of(ctl_text(player, "segment")));
            rc = sorter_add(keys, &key, &im->fault);
        }
    }
    im->file.request_error = ctl_pager_end(&p);
    bytes_release(&key);
    return rc;
}

static int check_duplicates(struct import *im, struct sorter *keys)
{
    char previous[UINT8_MAX + 1] = "", previous_other[sizeof previous] = "",
                              segment[SHORT_ID_MAX + 1] = "";
    uint16_t previous_currency = 0;
    uint64_t first_line = 0, earliest = 0;
    struct cursor key;
    int rc;

    while ((rc = sorter_next(keys, &key, &im->fault)) == 1) {
        char player[sizeof previous] = "", other[sizeof previous] = "";

        cursor_copy(&key, player, cursor_u8(&key));
        uint16_t currency = cursor_u16(&key);
        uint64_t line = sorter_take_number(&key);
        cursor_copy(&key, other, cursor_u8(&key));
        struct slice own = {(const char *)key.at, key.left};
        bool same_player = strcmp(player, previous) == 0;

        if (currency == NAMED) {
            if (!same_player || earliest > line) {
                fault_set(&im->fault,
                          "line %" PRIu64 ": same_person_as: player '%s' does not exist, and has "
                          "no earlier row; name the person's first account",
                          line, player);
                report_error(im);
            }
            continue;
        }
        earliest = same_player ? MIN(earliest, line) : line;
        if (same_player && first_line == 0 && own.len > 0 && !slice_is(own, segment)) {
            fault_set(&im->fault,
                      "line %" PRIu64
                      ": segment_fixed: player '%s' exists %s%s, and may be another "
                      "person; give this player another id, or correct the segment",
                      line, player, segment[0] != '\0' ? "in the segment " : "without a segment",
                      segment);
            report_error(im);
            im->other_segments++;
            continue;
        }
        same_player &= first_line != 0;
        if (same_player && currency == previous_currency) {
            fault_set(&im->fault,
                      "line %" PRIu64
                      ": player '%s' already has a row for this currency in line %" PRIu64
                      "; keep one",
                      line, player, first_line);
            report_error(im);
            continue;
        }
        if (same_player && (!slice_is(own, segment) || strcmp(other, previous_other) != 0)) {
            fault_set(&im->fault,
                      "line %" PRIu64 ": player '%s' has another %s in line %" PRIu64
                      "; give each row the same one",
                      line, player, slice_is(own, segment) ? "same_person_as" : "segment",
                      first_line);
            report_error(im);
        }
        snprintf(segment, sizeof segment, "%.*s", (int)own.len, own.base);
        im->players += !same_player && line != 0;
        memcpy(previous, player, sizeof previous);
        memcpy(previous_other, other, sizeof other);
        previous_currency = currency;
        first_line = line;
    }
    return rc;
}

/* 1 if the player exists and has an opening balance, else 0; or -1 with the request's error set. */
static int has_opening_balance(struct import *im, uint64_t player)
{
    char path[128];
    struct ctl_pager p = {.path = path, .cursor = "before", .member = "transactions"};
    bool found = false;

    snprintf(path, sizeof path, "/v1/players/%" PRIu64 "/transactions?type=opening_balance",
             player);
    im->ctl->expected = "unknown_player";
    while (!found && ctl_pager_next(im->ctl, &p)) {
        found = json_array_size(p.rows) > 0;
    }
    im->ctl->expected = NULL;
    bool unknown = ctl_is_problem(&p.reply, "unknown_player");
    int rc = ctl_pager_end(&p);

    im->file.request_error = unknown ? CTL_OK : rc;
    return im->file.request_error != CTL_OK ? -1 : found;
}

/* A cell that shows 000123 stores 123, and release 0.2.0 imported it as that player.
 * Importing the row under its other id would credit the balance twice. */
static void check_formatted_ids(struct import *im, FILE *formatted)
{
    struct formatted_id id;

    while (im->errors < ERRORS_SHOWN && im->file.request_error == CTL_OK &&
           workbook_next_formatted(formatted, &id)) {
        if (id.column == im->file.columns[IMPORT_PLAYER] &&
            has_opening_balance(im, id.stored) == 1) {
            fault_set(&im->fault,
                      "line %" PRIu64 ": the id's cell stores %" PRIu64
                      " but displays another id, and player %" PRIu64
                      " has been imported. If this is that player, give the cell the format "
                      "General; if not, enter the id as text",
                      id.line, id.stored, id.stored);
            report_error(im);
        }
    }
}

static int validate(struct import *im, const struct input *input)
{
    struct sorter *keys = sorter_open(&im->fault);

    if (im->of_players && totals_survey(&im->totals, &im->file, &im->fault) != 0) {
        report_error(im);
    }
    if (keys == NULL || (im->spool = scratch_open(&im->fault)) == NULL ||
        csv_table_rewind(&im->file.table, &im->fault) != 0 ||
        (im->of_players ? check_rows(im, keys) < 0 || add_existing(im, keys) < 0 ||
                              check_duplicates(im, keys) < 0
                        : check_transactions(im) < 0)) {
        report_error(im);
    }
    sorter_close(keys);
    ctl_progress_end(&im->progress);
    if (im->of_players && input->formatted != NULL) {
        check_formatted_ids(im, input->formatted);
    }
    if (im->file.request_error != CTL_OK) {
        return im->file.request_error;
    }
    if (im->errors > 0) {
        return ctl_fail(im->errors == im->other_segments ? CTL_REFUSED : CTL_USAGE,
                        "%" PRIu64 " error%s; nothing was imported", im->errors,
                        im->errors == 1 ? "" : "s");
    }
    return im->rows > 0 ? CTL_OK : ctl_fail(CTL_USAGE, "%s has no rows below its header", im->path);
}

static void count_result(struct import *im, const struct spooled_row *row, const json_t *result)
{
    const char *code = json_string_value(json_object_get(result, "code"));

    im->created += json_is_true(json_object_get(result, "created"));
    if (code != NULL) {
        fault_set(&im->fault, "line %" PRIu64 ": %s: %s", row->line, code,
                  ctl_text(result, "detail"));
        report_error(im);
    }
    /* A row's balance may be booked although its link was refused. */
    if (row->total != NULL && (code == NULL || json_object_get(result, "replayed") != NULL)) {
        *(json_is_true(json_object_get(result, "replayed")) ? &row->total->already_imported
                                                            : &row->total->imported) += row->amount;
    }
}

static void show_progress(struct import *im)
{
    char bar[BAR_WIDTH + 1] = "";

    for (uint64_t i = 0; i < BAR_WIDTH; i++) {
        bar[i] = i < im->sent * BAR_WIDTH / im->rows ? '#' : '-';
    }
    ctl_progress(&im->progress, "[%s] %3" PRIu64 "%%  %" PRIu64 " of %" PRIu64 " rows", bar,
                 im->sent * 100 / im->rows, im->sent, im->rows);
}

static int batch_send(struct import *im)
{
    const struct spooled_row *rows = (const struct spooled_row *)im->batch.base;
    size_t n = im->batch.len / sizeof *rows;
    struct ctl_reply reply = {0};

    bytes_append(&im->json, "]}", sizeof "]}");
    int rc = ctl_send_text(im->ctl, "POST",
                           im->of_players ? "/v1/imports/players" : "/v1/imports/transactions",
                           (const char *)im->json.base, &reply);
    const json_t *results = json_object_get(reply.body, "results");

    if (rc == CTL_OK && json_array_size(results) != n) {
        rc = ctl_fail(CTL_UNKNOWN, "the response does not have one result for each row");
    }
    if (rc == CTL_OK) {
        for (size_t i = 0; i < n; i++) {
            count_result(im, &rows[i], json_array_get(results, i));
        }
        im->sent += n;
        show_progress(im);
    }
    ctl_reply_release(&reply);
    bytes_clear(&im->batch);
    bytes_clear(&im->json);
    return rc;
}

/* Adds the row whose head has just been read. False if the temporary file ends early. */
static bool batch_add(struct import *im, const struct spooled_row *row)
{
    const char *start = im->of_players ? "{\"players\":[" : "{\"transactions\":[";
    const struct slice before = slice_of(im->batch.len == 0 ? start : ",");

    bytes_append(&im->json, before.base, before.len);
    bytes_append(&im->batch, row, sizeof *row);
    uint8_t *text = bytes_room(&im->json, row->len);

    im->json.len += row->len;
    return fread(text, row->len, 1, im->spool) == 1;
}

static int send_rows(struct import *im)
{
    size_t rows_max = im->of_players ? PLAYER_BATCH_ROWS : TRANSACTION_BATCH_ROWS;
    bool readable = fseek(im->spool, 0, SEEK_SET) == 0;
    struct spooled_row row;
    int rc = CTL_OK;

    bytes_clear(&im->json);
    for (uint64_t i = 0; rc == CTL_OK && i < im->rows; i++) {
        size_t n = im->batch.len / sizeof row;

        readable = readable && fread(&row, sizeof row, 1, im->spool) == 1;
        /* A batch may grow by an eighth for the rest of a list of rollbacks, which shares an id. */
        size_t eighths = readable && row.follows ? 9 : 8;

        if (readable &&
            (n >= rows_max * eighths / 8 || im->json.len >= BATCH_BYTES * eighths / 8)) {
            rc = batch_send(im);
        }
        if (!readable || !batch_add(im, &row)) {
            rc = ctl_fail(CTL_USAGE, "cannot use a temporary file; free space or set TMPDIR");
        }
    }
    rc = rc == CTL_OK ? batch_send(im) : rc;
    ctl_progress_end(&im->progress);
    if (rc != CTL_OK && im->sent > 0) {
        return ctl_fail(rc == CTL_UNAVAILABLE ? CTL_UNKNOWN : rc,
                        "stopped after %" PRIu64 " of %" PRIu64
                        " rows; repeat the command to finish",
                        im->sent, im->rows);
    }
    return rc;
}

/* Takes over `keys`, which say what the total is of. */
static void add_total(json_t *list, json_t *keys, const char *counted,
                      const struct control_total *t, unsigned scale)
{
    char text[3][NANOS_TEXT_MAX];

    json_object_update_new(keys,
                           json_pack("{sI ss ss ss}", counted, (json_int_t)t->rows, "total",
                                     nanos_format(t->in_file, scale, text[0]), "imported",
                                     nanos_format(t->imported, scale, text[1]), "already_imported",
                                     nanos_format(t->already_imported, scale, text[2])));
    json_array_append_new(list, keys);
}

static json_t *currency_totals(const struct import *im)
{
    const struct player_file *f = &im->file;
    json_t *list = json_array();
    char debt[NANOS_TEXT_MAX];

    for (const struct import_currency *c = f->currencies; c < f->currencies + f->n_currencies;
         c++) {
        unsigned scale = (unsigned)c->scale;

        if (im->of_players && c->scale >= 0) {
            add_total(list,
                      json_pack("{ss ss}", "currency", c->code, "debt",
                                nanos_format(c->debt, scale, debt)),
                      "balances", &c->balances, scale);
        }
        for (int i = 0; i < IMPORT_TYPES; i++) {
            if (c->transactions[i].rows > 0) {
                add_total(list,
                          json_pack("{ss ss}", "currency", c->code, "type", transaction_types[i]),
                          "rows", &c->transactions[i], scale);
            }
        }
    }
    return list;
}

static int show_totals(const struct import *im)
{
    const bool dry_run = im->dry_run, of_players = im->of_players;
    const char *columns[7] = {"currency", of_players ? "balances" : "type",
                              of_players ? "total" : "rows", of_players ? "debt" : "total"};
    size_t n = of_players && im->file.columns[IMPORT_DEBT] == CSV_NO_COLUMN ? 3 : 4;
    json_t *currencies = currency_totals(im);
    json_t *totals =
        json_pack(of_players ? "{sI sI sI sI sI sI}" : "{sI}", "rows", (json_int_t)im->rows,
                  "players", (json_int_t)im->players, "self_excluded",
                  (json_int_t)im->self_excluded, "blocked", (json_int_t)im->blocked,
                  "ended_restrictions", (json_int_t)im->ended, "limits", (json_int_t)im->limits);
    int rc;

    columns[n] = dry_run ? NULL : "imported";
    columns[n + 1] = "already_imported";
    if (!dry_run && of_players) {
        json_object_set_new(totals, "created", json_integer((json_int_t)im->created));
    }
    if (!dry_run) {
        json_object_set_new(totals, "rejected", json_integer((json_int_t)im->errors));
    }
    if (im->ctl->options.json) {
        json_object_set_new(totals, "dry_run", json_boolean(dry_run));
        json_object_set(totals, "currencies", currencies);
        rc = ctl_show_json(totals);
    } else {
        fputs(dry_run ? "Dry run: the file is valid. Nothing was imported.\n\n" : "", stdout);
        ctl_show_fields(totals);
        putchar('\n');
        rc = ctl_show_rows(currencies, columns);
    }
    json_decref(totals);
    json_decref(currencies);
    return rc == CTL_OK && im->errors > 0 ? CTL_REFUSED : rc;
}

static int import_file(struct import *im, const struct input *input)
{
    if (player_file_open(&im->file, im->ctl, im->of_players ? &player_form : &transaction_form,
                         input, &im->fault) != 0) {
        return im->file.request_error != CTL_OK
                   ? im->file.request_error
                   : ctl_fail(CTL_USAGE, "%s: %s", im->path, im->fault.text);
    }
    int rc = validate(im, input);
    if (rc != CTL_OK) {
        return rc;
    }
    const char *encoding = csv_reader_encoding(im->file.table.reader);
    if (!ctl_flag(im->ctl, "encoding") && strncmp(encoding, "UTF", 3) != 0) {
        ctl_fail(CTL_OK, "the file is read as %s; --encoding selects another encoding", encoding);
    }
    if (im->file.empty_balances > 0) {
        ctl_fail(CTL_OK, "empty balances, taken as zero: %" PRIu64, im->file.empty_balances);
    }
    rc = im->dry_run ? CTL_OK : send_rows(im);
    return rc == CTL_OK ? show_totals(im) : rc;
}

static int import(struct ctl *ctl, const char *path, bool of_players)
{
    struct input input;
    int rc = input_open(ctl, path, &input);

    if (rc == CTL_OK) {
        struct import im = {ctl, path, of_players, .dry_run = ctl_flag(ctl, "dry-run")};

        rc = import_file(&im, &input);
        if (im.spool != NULL) {
            fclose(im.spool);
        }
        bytes_release(&im.json);
        bytes_release(&im.batch);
        player_file_close(&im.file);
        input_close(&input);
    }
    return rc;
}

static int import_players(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return import(ctl, args[0], true);
}

static int import_transactions(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return import(ctl, args[0], false);
}

const struct ctl_command ctl_import_commands[] = {
    {"import players",
     "FILE [--dry-run] [--tz ZONE] [--usage-at TIME] [--last-row total|player] "
     "[--dash zero|none] " INPUT_USAGE,
     1, 1, CTL_PLATFORM, import_players,
     "Import players, opening balances, exclusions and limits from a CSV or xlsx file with one row "
     "per player and currency. The whole file is validated first. Repeating the command is safe.\n"
     "The fields are player, currency, balance, debt, status, until, self_excluded_until, "
     "rule_set, time_zone, same_person_as, "
     "limits such as deposit_limit_day, stake_limit_week or loss_limit_month, and their use at "
     "--usage-at, such as deposit_used_day. The field segment is "
     "read only with --map segment=COLUMN, and so is unit, a column that says with 2 or 100 that "
     "amounts are in cents. --last-row says what a row is that could be a total, "
     "and --dash what a dash means as a limit. See "
     "docs/integrating/migration.md."},
    {"import transactions", "FILE [--dry-run] [--tz ZONE] " INPUT_USAGE, 1, 1, CTL_PLATFORM,
     import_transactions,
     "Import the bets and deposits that are still open in another wallet, each with what has "
     "followed it, from a CSV or xlsx file with the oldest row first. They move no money. Import "
     "the players first. The whole file is validated first. Repeating the command is safe.\n"
     "The fields are type, id, player, currency, amount, at, provider, gateway, bet, original, "
     "reference, round, game, kind and spins. See docs/integrating/migration.md."},
    {0},
};
