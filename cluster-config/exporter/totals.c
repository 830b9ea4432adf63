/* `export --totals`: keeps the sums of the ledger's figures, the players' labels and the
 * exchange rates in PostgreSQL.
 *
 * This file only carries pages from the cluster to the functions of totals.sql. Each of those adds
 * a page in one transaction, and only at the stored position. So a page counts once, despite a
 * kill, a lost connection or a second exporter. */
#include "cluster-config/exporter/sink.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "cluster-config/ctl/client/pager.h"
#include "statemachine/base/alloc.h"

enum {
    /* Raise it with each change of totals.sql, which an exporter then runs again. */
    SQL_VERSION = 2,
    RATES_EVERY_S = 60,
    FIGURES_PAGE = 500, /* of GET /v1/ledger/figures */
};

static const unsigned char totals_sql[] = {
#embed "totals.sql" suffix(, 0)
};

/* What one turn has found of the current shard. */
struct turn {
    bool is_unreached;    /* the cluster did not answer */
    bool history_changed; /* the cluster does not have the position that was asked for */
    bool has_more;
    int64_t covered_s; /* the Unix time before which everything is stored; 0: not known */
};

static int64_t number_at(const struct sink *s, int column)
{
    return strtoll(PQgetvalue(s->result, 0, column), NULL, 10);
}

static int install(struct sink *s)
{
    char sql[SQL_MAX];

    snprintf(sql, sizeof sql, "DELETE FROM totals_version; INSERT INTO totals_version VALUES (%d)",
             SQL_VERSION);
    const int rc = sink_execute(s, (const char *)totals_sql);

    return rc == CTL_OK ? sink_execute(s, sql) : rc;
}

/* Changes the schema only if it is missing or older, so a running export needs no CREATE
 * privilege. */
static int prepare_schema(struct sink *s)
{
    char sql[SQL_MAX];
    int64_t version = 0;
    int rc = sink_execute_first(s, "BEGIN; SELECT pg_advisory_xact_lock(hashtext('florin export'));"
                                   "SELECT current_schema(), to_regclass('totals_version')");

    if (rc == CTL_OK && PQgetisnull(s->result, 0, 0)) {
        snprintf(sql, sizeof sql, "CREATE SCHEMA %s", s->quoted_schema);
        rc = sink_execute(s, sql);
    } else if (rc == CTL_OK && !PQgetisnull(s->result, 0, 1)) {
        rc = sink_execute(s, "SELECT coalesce(max(version), 0) FROM totals_version");
        version = rc == CTL_OK ? number_at(s, 0) : 0;
    }
    if (version > SQL_VERSION) {
        return ctl_fail(CTL_REFUSED, "a later florinctl has made the totals in %s; use that one",
                        s->schema);
    }
    if (rc == CTL_OK && version < SQL_VERSION) {
        rc = install(s);
    }
    return rc == CTL_OK ? sink_execute(s, "COMMIT") : rc;
}

/* A restore keeps the start of the ledger, and another cluster does not. */
static int check_same_ledger(struct sink *s, struct turn *turn)
{
    struct export_position first;
    char sql[SQL_MAX];
    bool contains = true;

    snprintf(sql, sizeof sql,
             "SELECT 1, first_hash FROM totals_position WHERE shard = '%s' ORDER BY at LIMIT 1",
             s->feed->current->shard);
    int rc = sink_execute_first(s, sql);

    if (rc == CTL_OK && sink_read_position(s, &first)) {
        rc = export_feed_contains(s->feed, &first, &contains);
        turn->is_unreached = rc == CTL_UNAVAILABLE;
    }
    return rc != CTL_OK || contains
               ? rc
               : ctl_fail(CTL_REFUSED,
                          "the totals in %s are of another ledger; use another --schema",
                          s->schema);
}

/* Leaves the page's JSON in s->text, unless the history has changed. */
static int fetch(struct sink *s, const char *path, struct turn *turn)
{
    struct ctl *ctl = s->feed->ctl;
    struct ctl_reply reply = {0};

    ctl->expected = "history_changed";
    ctl->unparsed = true;
    const int rc = ctl_call(ctl, path, NULL, &reply);

    ctl->expected = NULL;
    ctl->unparsed = false;
    turn->is_unreached = rc == CTL_UNAVAILABLE;
    turn->history_changed = ctl_is_problem(&reply, "history_changed");
    ctl_reply_release(&reply);
    bytes_clear(&s->text);
    bytes_append(&s->text, ctl_http_answer(ctl).base, ctl_http_answer(ctl).len);
    bytes_append_u8(&s->text, 0);
    return turn->history_changed ? check_same_ledger(s, turn) : rc;
}

/* Runs the query with the shard, the position and the fetched page, and leaves its result. */
static int store(struct sink *s, const char *query, const char *position, const struct turn *turn)
{
    const char *const values[] = {s->feed->current->shard, position,
                                  turn->history_changed ? NULL : (const char *)s->text.base};
    int rc = sink_execute_first(s, "BEGIN");

    if (rc == CTL_OK) {
        rc = sink_take_result(s, PQexecParams(s->db, query, 3, NULL, values, NULL, NULL, 0));
    }
    if (rc != CTL_OK) {
        return rc;
    }
    PGresult *result = s->result;

    s->result = NULL;
    rc = sink_execute(s, "COMMIT");
    PQclear(s->result);
    s->result = result;
    return rc;
}

static int fetch_figures(struct sink *s, struct export_position *p, struct turn *turn)
{
    char sql[SQL_MAX], path[256], hex[2 * HASH_BYTES + 1];

    snprintf(sql, sizeof sql,
             "SELECT seq, hash FROM totals_position WHERE shard = '%s' ORDER BY at DESC LIMIT 1",
             s->feed->current->shard);
    const int rc = sink_execute_first(s, sql);

    if (rc != CTL_OK) {
        return rc;
    }
    sink_read_position(s, p);
    snprintf(path, sizeof path, "/v1/ledger/figures?from=%" PRIu64 "%s%s", p->seq + 1,
             p->has_hash ? "&prev_hash=" : "",
             p->has_hash ? sodium_bin2hex(hex, sizeof hex, p->hash, HASH_BYTES) : "");
    return fetch(s, path, turn);
}

static int add_figures(struct sink *s, struct turn *turn)
{
    enum { ADDED, LAST_S };
    struct export_ledger *ledger = s->feed->current;
    const time_t asked_s = time(NULL);
    char seq[24];
    int rc = fetch_figures(s, &ledger->position, turn);

    snprintf(seq, sizeof seq, "%" PRIu64, ledger->position.seq);
    if (rc != CTL_OK ||
        (rc = store(s, "SELECT * FROM totals_add($1, $2, $3)", seq, turn)) != CTL_OK) {
        return rc;
    }
    if (turn->history_changed) {
        ctl_progress_end(&s->progress);
        ctl_fail(CTL_OK, "warning: shard %s has lost entry %s; counting its quarter-hour again",
                 ledger->shard, seq);
    }
    if (PQgetisnull(s->result, 0, ADDED)) { /* the stored position has moved */
        turn->has_more = true;
        return CTL_OK;
    }
    const int64_t added = number_at(s, ADDED);

    s->exported += (uint64_t)added;
    ledger->position.seq += (uint64_t)added;
    turn->has_more = added == FIGURES_PAGE && ledger->position.seq < ledger->last_seq;
    turn->covered_s = added == FIGURES_PAGE ? number_at(s, LAST_S) : asked_s;
    if (added > 0) {
        ctl_progress(&s->progress, "added up to seq %" PRIu64, ledger->position.seq);
    }
    return CTL_OK;
}

static int add_player_events(struct sink *s, struct turn *turn)
{
    char sql[SQL_MAX], cursor[SQL_MAX], path[2 * SQL_MAX];

    snprintf(sql, sizeof sql,
             "SELECT coalesce(max(cursor), '') FROM player_events_position WHERE shard = '%s'",
             s->feed->current->shard);
    int rc = sink_execute_first(s, sql);

    if (rc != CTL_OK) {
        return rc;
    }
    snprintf(cursor, sizeof cursor, "%s", PQgetvalue(s->result, 0, 0));
    snprintf(path, sizeof path, "/v1/events?type=player.created,player.labeled&limit=1000%s%s",
             cursor[0] != '\0' ? "&after=" : "", cursor);
    if ((rc = fetch(s, path, turn)) != CTL_OK ||
        (rc = store(s, "SELECT player_events_add($1, $2, $3)", cursor, turn)) != CTL_OK) {
        return rc;
    }
    if (turn->history_changed) {
        ctl_progress_end(&s->progress);
        ctl_fail(CTL_OK, "warning: shard %s was restored; set its later labels again",
                 s->feed->current->shard);
    }
    turn->has_more = sink_is_true(s, 0);
    turn->covered_s = turn->has_more ? 0 : turn->covered_s;
    return CTL_OK;
}

/* A rate of any day can be corrected, so all are read again. */
static int replace_rates(struct sink *s, struct turn *turn)
{
    struct ctl_pager pager = {"/v1/rates?limit=1000", "after", .member = "rates"};
    struct ctl_reply all = {0};
    int rc = ctl_pager_all(s->feed->ctl, &pager, &all);

    turn->is_unreached = rc == CTL_UNAVAILABLE;
    if (rc == CTL_OK && (rc = sink_execute_first(s, "BEGIN")) == CTL_OK) {
        char *text = xcheck(json_dumps(json_object_get(all.body, "rates"), JSON_COMPACT));

        rc = sink_take_result(s, PQexecParams(s->db, "SELECT rates_replace($1)", 1, NULL,
                                              (const char *const[]){text}, NULL, NULL, 0));
        free(text);
    }
    ctl_reply_release(&all);
    if (rc == CTL_OK && (rc = sink_execute(s, "COMMIT")) == CTL_OK) {
        s->rates_read_s = time(NULL);
    }
    return rc;
}

/* Adds a page of the current shard's figures and, once those are at their end, of its events. The
 * home shard's rates follow those. */
static int take_turn(struct sink *s, struct turn *turn)
{
    *turn = (struct turn){0};
    int rc = add_figures(s, turn);

    if (rc == CTL_OK && !turn->has_more) {
        rc = add_player_events(s, turn);
    }
    if (rc == CTL_OK && !turn->has_more && strcmp(s->feed->current->shard, "home") == 0 &&
        llabs(time(NULL) - s->rates_read_s) >= RATES_EVERY_S) {
        rc = replace_rates(s, turn);
    }
    if (rc == CTL_OK && turn->covered_s != 0) {
        s->feed->current->fetched_s = turn->covered_s;
        export_metrics_note_stored(s->feed);
    }
    return rc;
}

static int follow(struct sink *s)
{
    struct turn turn;
    size_t n_idle = 0;
    int rc;

    do {
        export_feed_turn(s->feed, n_idle);
        rc = take_turn(s, &turn);
        s->feed->has_backlog = turn.has_more;
        n_idle = turn.has_more ? 0 : n_idle + 1;
    } while (rc == CTL_OK || turn.is_unreached);
    return rc;
}

int sink_export_totals(struct sink *s)
{
    int rc = prepare_schema(s);

    if (rc == CTL_OK) {
        rc = sink_check_shards(s, "SELECT DISTINCT shard FROM totals_position");
    }
    if (rc == CTL_OK && s->feed->follow) {
        return follow(s);
    }
    for (size_t i = 0; rc == CTL_OK && i < s->feed->n_ledgers; i++) {
        struct turn turn = {.has_more = true};

        export_feed_select(s->feed, i);
        while (rc == CTL_OK && turn.has_more) {
            rc = take_turn(s, &turn);
        }
    }
    return rc;
}
