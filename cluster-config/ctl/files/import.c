/* florinctl import players: validates the whole file, then reads it again and sends it in batches.
 * Every row is idempotent on the server, so the command keeps no state between runs. */
#include <inttypes.h>
#include <time.h>

#include "api/files/sorter.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/files/totals.h"
#include "cluster-config/ctl/files/workbook.h"

enum {
    BATCH_ROWS = 2000,
    BATCH_BYTES = 900 << 10, /* below the limit of a request body */
    ROW_BYTES_MAX = 216,     /* of JSON, without the player's id and limits */
    LIMIT_BYTES_MAX = 114,
    ERRORS_SHOWN = 100,
    BAR_WIDTH = 30,
};

struct batch {
    json_t *players;
    size_t n, bytes;
    struct {
        uint64_t line;
        struct import_currency *currency;
        nanos balance;
    } rows[BATCH_ROWS];
};

struct import {
    struct ctl *ctl;
    const char *path;
    struct player_file file;
    struct ctl_progress progress;
    struct fault fault;
    uint64_t errors, rows, players, self_excluded, blocked, ended, limits, sent, created;
    uint64_t other_segments; /* errors that the ledger causes, and not the file */
    struct totals totals;
    struct batch batch;
};

static void report_error(struct import *im)
{
    if (++im->errors <= ERRORS_SHOWN) {
        ctl_progress_end(&im->progress);
        ctl_fail(CTL_USAGE, "%s: %s", im->path, im->fault.text);
    }
}

/* A total that does not add up may be a player named "Total", or a sign of missing rows. */
static void check_total_row(struct import *im, const struct player_row *row)
{
    const struct import_currency *c = row->currency;
    char sum[NANOS_TEXT_MAX];

    if (c == NULL || row->balance == c->in_file) {
        ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", im->file.table.row.line);
        return;
    }
    csv_cell_error(&im->file.table, im->file.columns[IMPORT_BALANCE], &im->fault,
                   "is in a total row, but the rows above add up to %s; remove the row, or use "
                   "--literal-ids if it is a player",
                   nanos_format(c->in_file, (unsigned)c->scale, sum));
    report_error(im);
}

/* A sort key. Line 0 stands for a player that exists already, and sorts before the player's rows.
 */
static void write_key(struct bytes *key, struct slice player, uint16_t currency, uint64_t line,
                      struct slice segment)
{
    bytes_clear(key);
    bytes_append_u8(key, (uint8_t)player.len);
    bytes_append(key, player.base, player.len);
    bytes_append_u16(key, currency);
    sorter_append_number(key, line);
    bytes_append(key, segment.base, segment.len);
}

/* Adds the row to the control totals, and writes its sort key. */
static void count_row(struct import *im, const struct player_row *row, struct bytes *key)
{
    bool ended = row->until_ms != 0 && row->until_ms / 1000 <= time(NULL);

    im->rows++;
    im->ended += ended;
    im->self_excluded += row->status == PLAYER_SELF_EXCLUDED && !ended;
    im->blocked += row->status == PLAYER_BLOCKED && !ended;
    for (int i = 0; i < IMPORT_LIMITS; i++) {
        im->limits += row->limits[i] >= 0;
    }
    if (row->currency != NULL) {
        row->currency->balances += row->balance > 0;
        row->currency->in_file += row->balance;
    }
    write_key(key, row->player,
              row->currency != NULL ? (uint16_t)(row->currency - im->file.currencies) : UINT16_MAX,
              im->file.table.row.line, row->segment);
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
            rc = sorter_add(keys, &key, &im->fault);
        }
    }
    bytes_release(&key);
    return rc;
}

/* Two brands may each have a player 1001, and the server rejects the second one's row. A dry run
 * sends no row, so it compares the file's segments with those of all players. */
static int add_existing(struct import *im, struct sorter *keys)
{
    struct ctl_pager p = {"/v1/players?limit=1000", "after", .member = "players"};
    struct bytes key = {0};
    int rc = 0;

    if (!ctl_flag(im->ctl, "dry-run") || im->file.columns[IMPORT_SEGMENT] == CSV_NO_COLUMN ||
        im->file.request_error != CTL_OK) {
        return 0;
    }
    while (rc == 0 && ctl_pager_next(im->ctl, &p)) {
        for (size_t i = 0; rc == 0 && i < json_array_size(p.rows); i++) {
            const json_t *player = json_array_get(p.rows, i);

            write_key(&key, slice_of(ctl_text(player, "id")), 0, 0,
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
    char previous[UINT8_MAX + 1] = "", segment[SHORT_ID_MAX + 1] = "";
    uint16_t previous_currency = 0;
    uint64_t first_line = 0;
    struct cursor key;
    int rc;

    while ((rc = sorter_next(keys, &key, &im->fault)) == 1) {
        char player[sizeof previous] = "";

        cursor_copy(&key, player, cursor_u8(&key));
        uint16_t currency = cursor_u16(&key);
        uint64_t line = sorter_take_number(&key);
        struct slice own = {(const char *)key.at, key.left};
        bool same_player = strcmp(player, previous) == 0;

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
        if (same_player && !slice_is(own, segment)) {
            fault_set(&im->fault,
                      "line %" PRIu64 ": player '%s' has another segment in line %" PRIu64
                      "; give each row the same one",
                      line, player, first_line);
            report_error(im);
        }
        snprintf(segment, sizeof segment, "%.*s", (int)own.len, own.base);
        im->players += !same_player && line != 0;
        memcpy(previous, player, sizeof previous);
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

    if (keys != NULL && totals_survey(&im->totals, &im->file, &im->fault) != 0) {
        report_error(im);
    }
    if (keys == NULL || csv_table_rewind(&im->file.table, &im->fault) != 0 ||
        check_rows(im, keys) < 0 || add_existing(im, keys) < 0 || check_duplicates(im, keys) < 0) {
        report_error(im);
    }
    sorter_close(keys);
    if (input->formatted != NULL) {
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

static json_t *until_json(int64_t until_ms)
{
    time_t seconds = (time_t)((until_ms + 999) / 1000);
    char text[32];
    struct tm tm;

    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &tm));
    return json_string(text);
}

static void batch_add(struct batch *b, const struct player_row *row, uint64_t line)
{
    json_t *player = json_object(), *limits = NULL;
    char amount[NANOS_TEXT_MAX];

    json_object_set_new(player, "id", json_stringn(row->player.base, row->player.len));
    if (row->balance > 0) {
        json_object_set_new(player, "currency", json_string(row->currency->code));
        json_object_set_new(player, "balance", json_string(nanos_format(row->balance, 0, amount)));
    }
    if (row->status != PLAYER_ACTIVE) {
        json_object_set_new(player, "status", json_string(player_status_name(row->status)));
    }
    if (row->segment.len > 0) {
        json_object_set_new(player, "segment", json_stringn(row->segment.base, row->segment.len));
    }
    if (row->rule_set.len > 0) {
        json_object_set_new(player, "rule_set",
                            json_stringn(row->rule_set.base, row->rule_set.len));
    }
    if (row->until_ms != 0) {
        json_object_set_new(player, "until", until_json(row->until_ms));
    }
    for (unsigned i = 0; i < IMPORT_LIMITS; i++) {
        if (row->limits[i] < 0) {
            continue;
        }
        if (limits == NULL) {
            limits = json_array();
            json_object_set_new(player, "limits", limits);
        }
        json_array_append_new(
            limits, json_pack("{ss ss ss ss}", "kind", limit_kind_name(i / LIMIT_PERIODS), "period",
                              limit_period_name(i % LIMIT_PERIODS), "currency", row->currency->code,
                              "amount", nanos_format(row->limits[i], 0, amount)));
    }
    b->bytes += ROW_BYTES_MAX + 2 * (row->player.len + row->segment.len + row->rule_set.len) +
                LIMIT_BYTES_MAX * json_array_size(limits);
    b->rows[b->n].line = line;
    b->rows[b->n].currency = row->currency;
    b->rows[b->n++].balance = row->balance;
    json_array_append_new(b->players, player);
}

static void count_result(struct import *im, size_t i, const json_t *result)
{
    const char *code = json_string_value(json_object_get(result, "code"));
    const char *detail = json_string_value(json_object_get(result, "detail"));
    struct import_currency *c = im->batch.rows[i].currency;

    im->created += json_is_true(json_object_get(result, "created"));
    if (code != NULL) {
        fault_set(&im->fault, "line %" PRIu64 ": %s: %s", im->batch.rows[i].line, code,
                  detail != NULL ? detail : "");
        report_error(im);
    } else if (c != NULL) {
        *(json_is_true(json_object_get(result, "replayed")) ? &c->already_imported
                                                            : &c->imported) +=
            im->batch.rows[i].balance;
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
    struct batch *b = &im->batch;
    struct ctl_reply reply = {0};
    int rc =
        ctl_call(im->ctl, "/v1/imports/players", json_pack("{sO}", "players", b->players), &reply);
    const json_t *results = json_object_get(reply.body, "results");

    if (rc == CTL_OK && json_array_size(results) != b->n) {
        rc = ctl_fail(CTL_UNKNOWN, "the response does not have one result for each row");
    }
    if (rc == CTL_OK) {
        for (size_t i = 0; i < b->n; i++) {
            count_result(im, i, json_array_get(results, i));
        }
        im->sent += b->n;
        show_progress(im);
    }
    ctl_reply_release(&reply);
    json_array_clear(b->players);
    b->n = b->bytes = 0;
    return rc;
}

static int send_rows(struct import *im)
{
    struct csv_table *t = &im->file.table;
    struct batch *b = &im->batch;
    struct player_row row;
    int rc = CTL_OK;
    bool readable = csv_table_rewind(t, &im->fault) == 0;

    while (rc == CTL_OK && im->sent < im->rows) {
        if (!readable || csv_table_next(t, &im->fault) != 1 ||
            player_file_row(&im->file, &row, &im->fault) != 0) {
            rc = ctl_fail(CTL_USAGE, "%s changed during the import", im->path);
        } else if (!row.is_total) {
            batch_add(b, &row, t->row.line);
            if (b->n == BATCH_ROWS || b->bytes >= BATCH_BYTES || im->sent + b->n == im->rows) {
                rc = batch_send(im);
            }
        }
    }
    ctl_progress_end(&im->progress);
    if (rc != CTL_OK && im->sent > 0) {
        return ctl_fail(rc == CTL_UNAVAILABLE ? CTL_UNKNOWN : rc,
                        "stopped after %" PRIu64 " of %" PRIu64
                        " rows; repeat the command to finish",
                        im->sent, im->rows);
    }
    return rc;
}

static json_t *currency_totals(const struct player_file *f)
{
    json_t *list = json_array();
    char text[3][NANOS_TEXT_MAX];

    for (const struct import_currency *c = f->currencies; c < f->currencies + f->n_currencies;
         c++) {
        unsigned scale = (unsigned)c->scale;

        if (c->scale >= 0) {
            json_array_append_new(
                list, json_pack("{ss sI ss ss ss}", "currency", c->code, "balances",
                                (json_int_t)c->balances, "total",
                                nanos_format(c->in_file, scale, text[0]), "imported",
                                nanos_format(c->imported, scale, text[1]), "already_imported",
                                nanos_format(c->already_imported, scale, text[2])));
        }
    }
    return list;
}

static int show_totals(const struct import *im, bool dry_run)
{
    const char *const columns[] = {
        "currency", "balances", "total", dry_run ? NULL : "imported", "already_imported", NULL};
    json_t *currencies = currency_totals(&im->file);
    json_t *totals = json_pack(
        "{sI sI sI sI sI sI}", "rows", (json_int_t)im->rows, "players", (json_int_t)im->players,
        "self_excluded", (json_int_t)im->self_excluded, "blocked", (json_int_t)im->blocked,
        "ended_restrictions", (json_int_t)im->ended, "limits", (json_int_t)im->limits);
    int rc;

    if (!dry_run) {
        json_object_set_new(totals, "created", json_integer((json_int_t)im->created));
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
    bool dry_run = ctl_flag(im->ctl, "dry-run");

    if (player_file_open(&im->file, im->ctl, input, &im->fault) != 0) {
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
    rc = dry_run ? CTL_OK : send_rows(im);
    return rc == CTL_OK ? show_totals(im, dry_run) : rc;
}

static int import_players(struct ctl *ctl, char **args, int n_args)
{
    struct input input;
    int rc = input_open(ctl, args[0], &input);

    (void)n_args;
    if (rc == CTL_OK) {
        struct import im = {ctl, args[0], .batch.players = json_array()};

        rc = import_file(&im, &input);
        json_decref(im.batch.players);
        player_file_close(&im.file);
        input_close(&input);
    }
    return rc;
}

const struct ctl_command ctl_import_commands[] = {
    {"import players",
     "FILE [--dry-run] [--tz ZONE] [--last-row total|player] "
     "[--dash zero|none] " INPUT_USAGE,
     1, 1, CTL_PLATFORM, import_players,
     "Import players, opening balances, exclusions and limits from a CSV or xlsx file with one row "
     "per player and currency. The whole file is validated first. Repeating the command is safe.\n"
     "The fields are player, currency, balance, status, until, self_excluded_until, rule_set and "
     "limits such as deposit_limit_day, stake_limit_week or loss_limit_month. The field segment is "
     "read only with --map segment=COLUMN, and so is unit, a column that says with 2 or 100 that "
     "amounts are in cents. --last-row says what a row is that could be a total, "
     "and --dash what a dash means as a limit. See "
     "docs/integrating/migration.md."},
    {0},
};
