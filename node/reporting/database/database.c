/* Connections, the schema and transactions.
 *
 * A power loss may undo the last commits. That loses nothing, because the position goes back with
 * the rows, and those entries are indexed again. Closing a connection discards what it has not
 * committed.
 *
 * Only some errors make the file invalid: damage, another SCHEMA_VERSION, a failed constraint or
 * SQL statement, and database_invalidate. A full disk or a failed write does not, so it causes no
 * rebuild.
 *
 * A commit empties the WAL unless a reader is in the way, and does not wait for readers. While a
 * long report or copy runs, the WAL therefore grows, and the erased text of a player stays on
 * disk. */
#define _GNU_SOURCE /* qsort_r */

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "consensus/os/system_clock.h"
#include "node/reporting/database/checksum_vfs.h"
#include "node/reporting/database/sql.h"
#include "statemachine/base/alloc.h"

enum { STATEMENTS_MAX = 64, BUSY_TIMEOUT_MS = 1000 };
enum { PROGRESS_STEPS = 500, ASK_EVERY_US = 10000 };

static const char schema[] =
    "CREATE TABLE position (version, seq, hash, first_ms, last_ms, n_series, clock_epoch,"
    "  action_number, action_hash, expired_ms);"
    "CREATE TABLE text_position (version, action_number);"
    "CREATE TABLE player (start INTEGER PRIMARY KEY, size, name UNIQUE);"
    "CREATE TABLE player_block (number INTEGER PRIMARY KEY, text);"
    "CREATE TABLE series (kind, name, detail, currency, segment, scale, id, first, bucket, totals,"
    "  PRIMARY KEY (kind, name, detail, currency, segment)) WITHOUT ROWID;"
    "CREATE TABLE history (place INTEGER PRIMARY KEY, bucket NOT NULL, totals);"
    "CREATE TABLE source (id INTEGER PRIMARY KEY, kind, provider, segment,"
    "  UNIQUE (kind, provider, segment));"
    "CREATE TABLE exception (seq, kind, at_ms, amount, currency, player, segment, listed, source,"
    "  PRIMARY KEY (seq, kind)) WITHOUT ROWID;"
    "CREATE INDEX exception_by_source ON exception (source, at_ms) WHERE listed;"
    "CREATE INDEX exception_by_kind ON exception (kind, at_ms);"
    "CREATE INDEX exception_by_player ON exception (player, at_ms);"
    "CREATE TABLE early_win (bet, currency, PRIMARY KEY (bet, currency)) WITHOUT ROWID;"
    "CREATE TABLE open_bet (closed, opened_ms, round, seq, amount, player, source,"
    "  PRIMARY KEY (closed, opened_ms, round, seq)) WITHOUT ROWID;"
    "CREATE INDEX open_bet_by_source ON open_bet (source, opened_ms, round)"
    "  WHERE closed = 0;"
    "CREATE INDEX open_bet_by_player ON open_bet (" OPEN_BET_ERA ", player, opened_ms, round)"
    "  WHERE closed = 0;"
    "CREATE TABLE stake (opened_ms, round, seq, amount, currency, scale,"
    "  PRIMARY KEY (opened_ms, round, seq)) WITHOUT ROWID;";

/* With synchronous = NORMAL a power loss may undo the last commits, whose entries are then indexed
 * again. secure_delete = FAST clears a table's first page when its rows move to a second page.
 * players.c relies on that to leave no copy of erased text. */
static const char writer_settings[] = "PRAGMA journal_mode = WAL;"
                                      "PRAGMA synchronous = NORMAL;"
                                      "PRAGMA secure_delete = FAST;"
                                      "PRAGMA cache_size = -16384;";

static const char *const file_suffixes[] = {"-wal", "-journal", ""};

struct database {
    sqlite3 *connection;
    struct checksum_vfs vfs;
    struct database_position position;
    struct {
        const char *sql;
        sqlite3_stmt *prepared;
    } statements[STATEMENTS_MAX];
    size_t n_statements;
    int history_bound;
    int64_t pages_read, n_pages;      /* of a frozen file */
    const struct report_query *query; /* borrowed; see database_begin_report */
    uint64_t ask_due_us;
    int error;
    struct fault fault;
};

static const char *file_path(const char *directory, const char *suffix, char path[static PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" DATABASE_FILE "%s", directory, suffix);
    return path;
}

static void set_error(struct database *db, int error, const char *reason)
{
    if (db->error == SQLITE_OK) {
        db->error = error;
        fault_set(&db->fault, "report database: %s", reason);
    }
}

static bool succeeded(struct database *db, int rc)
{
    if (rc != SQLITE_OK && rc != SQLITE_ROW && rc != SQLITE_DONE) {
        set_error(db, rc,
                  rc == SQLITE_IOERR_DATA ? "page checksum mismatch"
                                          : sqlite3_errmsg(db->connection));
    }
    return db->error == SQLITE_OK;
}

int database_check(const struct database *db, struct fault *fault)
{
    return db->error == SQLITE_OK ? 0 : fault_set(fault, "%s", db->fault.text);
}

void database_invalidate(struct database *db, const char *reason)
{
    set_error(db, SQLITE_CORRUPT, reason);
}

bool database_is_invalid(const struct database *db)
{
    int primary = db->error & 0xff;

    return primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB || primary == SQLITE_ERROR ||
           primary == SQLITE_CONSTRAINT || db->error == SQLITE_IOERR_DATA ||
           db->error == SQLITE_IOERR_SHORT_READ;
}

bool database_proceeds(struct database *db)
{
    if (db->query != NULL && time_steady_us() >= db->ask_due_us) {
        const char *reason = db->query->interruption(db->query->context);

        db->ask_due_us = time_steady_us() + ASK_EVERY_US;
        if (reason != NULL) {
            set_error(db, SQLITE_INTERRUPT, reason);
        }
    }
    return db->error == SQLITE_OK;
}

static int must_stop(void *db)
{
    return !database_proceeds(db);
}

void database_begin_report(struct database *db, const struct report_query *query)
{
    db->query = query;
    sqlite3_progress_handler(db->connection, PROGRESS_STEPS, must_stop, db);
}

bool database_was_interrupted(const struct database *db)
{
    return db->error == SQLITE_INTERRUPT;
}

uint64_t database_steps(const struct database *db)
{
    uint64_t steps = 0;

    for (size_t i = 0; i < db->n_statements && db->statements[i].prepared != NULL; i++) {
        steps +=
            (uint32_t)sqlite3_stmt_status(db->statements[i].prepared, SQLITE_STMTSTATUS_VM_STEP, 0);
    }
    return steps;
}

sqlite3_stmt *sql_statement(struct database *db, const char *sql)
{
    size_t i = 0;

    if (db->error != SQLITE_OK) {
        return NULL;
    }
    while (i < db->n_statements && db->statements[i].sql != sql) {
        i++;
    }
    if (i == db->n_statements) {
        assert(i < STATEMENTS_MAX);
        db->statements[db->n_statements++].sql = sql;
        succeeded(db,
                  sqlite3_prepare_v2(db->connection, sql, -1, &db->statements[i].prepared, NULL));
    }
    return db->statements[i].prepared;
}

sqlite3_stmt *sql_bind(struct database *db, const char *sql, const char *types, ...)
{
    sqlite3_stmt *statement = sql_statement(db, sql);
    va_list args;

    if (statement == NULL) {
        return NULL;
    }
    sqlite3_reset(statement);
    va_start(args, types);
    for (int i = 0; types[i] != '\0'; i++) {
        if (types[i] == 'i') {
            succeeded(db, sqlite3_bind_int64(statement, i + 1, va_arg(args, int64_t)));
        } else {
            struct slice blob = va_arg(args, struct slice);

            succeeded(db, sqlite3_bind_blob(statement, i + 1, blob.len > 0 ? blob.base : "",
                                            (int)blob.len, SQLITE_STATIC));
        }
    }
    va_end(args);
    return statement;
}

bool sql_step(struct database *db, sqlite3_stmt *statement)
{
    checksum_vfs_yield(&db->vfs);
    int rc = db->error == SQLITE_OK ? sqlite3_step(statement) : db->error;

    return succeeded(db, rc) && rc == SQLITE_ROW;
}

struct slice sql_slice(sqlite3_stmt *statement, int column)
{
    const char *base = sqlite3_column_blob(statement, column);

    return (struct slice){base, (size_t)sqlite3_column_bytes(statement, column)};
}

int *sql_history_bound(struct database *db)
{
    return &db->history_bound;
}

void sql_overwrite(struct database *db, const char *table, const char *column, int64_t rowid,
                   int offset, struct slice data)
{
    sqlite3_blob *blob = NULL;

    if (db->error == SQLITE_OK &&
        succeeded(db, sqlite3_blob_open(db->connection, "main", table, column, rowid, 1, &blob))) {
        succeeded(db, sqlite3_blob_write(blob, data.base, (int)data.len, offset));
    }
    sqlite3_blob_close(blob);
}

static void execute(struct database *db, const char *sql)
{
    for (size_t i = 0; i < db->n_statements; i++) {
        sqlite3_reset(db->statements[i].prepared);
    }
    if (db->error == SQLITE_OK) {
        succeeded(db, sqlite3_exec(db->connection, sql, NULL, NULL, NULL));
    }
}

static void read_position(struct database *db)
{
    sqlite3_stmt *row =
        sql_bind(db,
                 "SELECT seq, hash, first_ms, last_ms, n_series, clock_epoch, "
                 "EXISTS (SELECT 1 FROM early_win), action_number, action_hash, expired_ms "
                 "FROM position WHERE version = ?",
                 "i", (int64_t)SCHEMA_VERSION);

    if (!sql_step(db, row) || sql_slice(row, 1).len != HASH_BYTES ||
        sql_slice(row, 8).len != HASH_BYTES) {
        database_invalidate(db, "written by another version of Florin");
        return;
    }
    db->position.seq = (uint64_t)sqlite3_column_int64(row, 0);
    memcpy(db->position.hash, sql_slice(row, 1).base, HASH_BYTES);
    db->position.first_ms = sqlite3_column_int64(row, 2);
    db->position.last_ms = sqlite3_column_int64(row, 3);
    db->position.n_series = sqlite3_column_int64(row, 4);
    db->position.clock_epoch = (uint64_t)sqlite3_column_int64(row, 5);
    db->position.has_early_wins = sqlite3_column_int(row, 6) != 0;
    db->position.action = (uint64_t)sqlite3_column_int64(row, 7);
    memcpy(db->position.action_hash, sql_slice(row, 8).base, HASH_BYTES);
    db->position.expired_ms = sqlite3_column_int64(row, 9);
}

void database_commit(struct database *db)
{
    const struct database_position *p = &db->position;

    history_flush(db);
    player_text_save_version(db);
    execute(db, "DELETE FROM position");
    SQL_RUN(db, "INSERT INTO position VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", "iibiiiiibi",
            (int64_t)SCHEMA_VERSION, p->seq, (struct slice){(const char *)p->hash, HASH_BYTES},
            p->first_ms, p->last_ms, p->n_series, p->clock_epoch, p->action,
            (struct slice){(const char *)p->action_hash, HASH_BYTES}, p->expired_ms);
    /* The checkpoint moves pages to the main file, where their checksums are verified. It does not
     * wait for readers. */
    execute(db, "COMMIT; PRAGMA wal_checkpoint(TRUNCATE); BEGIN");
}

static int64_t read_number(struct database *db, const char *sql)
{
    sqlite3_stmt *row = sql_bind(db, sql, "");

    return sql_step(db, row) ? sqlite3_column_int64(row, 0) : -1;
}

/* SQLite writes to the main file only in a checkpoint, and never beyond a reader's snapshot. So
 * once the whole WAL is checkpointed, and no commit has come in between, this reader's snapshot
 * keeps the main file from changing. */
bool database_freeze(struct database *db)
{
    int64_t version = read_number(db, "PRAGMA data_version");
    int n_frames = 0, n_moved = 0;

    execute(db, "COMMIT");
    int rc = sqlite3_wal_checkpoint_v2(db->connection, NULL, SQLITE_CHECKPOINT_PASSIVE, &n_frames,
                                       &n_moved);

    execute(db, "BEGIN");
    db->n_pages = read_number(db, "PRAGMA page_count");
    return rc == SQLITE_OK && n_moved == n_frames && db->n_pages > 0 &&
           read_number(db, "PRAGMA data_version") == version;
}

/* Reads through SQLite's own descriptor. Closing any other descriptor of the file would release the
 * process's POSIX lock on it. */
size_t database_read_pages(struct database *db, uint8_t *to, size_t size)
{
    sqlite3_file *file = NULL;
    size_t len = 0;

    assert(size >= CHECKSUM_PAGE_BYTES);
    sqlite3_file_control(db->connection, "main", SQLITE_FCNTL_FILE_POINTER, &file);
    for (; len + CHECKSUM_PAGE_BYTES <= size && db->pages_read < db->n_pages;
         len += CHECKSUM_PAGE_BYTES) {
        if (!succeeded(db, file->pMethods->xRead(file, to + len, CHECKSUM_PAGE_BYTES,
                                                 db->pages_read++ * CHECKSUM_PAGE_BYTES))) {
            return 0;
        }
    }
    return len;
}

void database_set_yield(struct database *db, void (*yield)(void *context), void *context)
{
    db->vfs.yield = yield;
    db->vfs.yield_context = context;
}

struct sort {
    const struct checksum_vfs *vfs;
    int (*compare)(const void *, const void *);
};

static int yield_and_compare(const void *left, const void *right, void *context)
{
    const struct sort *sort = context;

    checksum_vfs_yield(sort->vfs);
    return sort->compare(left, right);
}

void database_sort(struct database *db, void *items, size_t n, size_t size,
                   int (*compare)(const void *, const void *))
{
    qsort_r(items, n, size, yield_and_compare, &(struct sort){&db->vfs, compare});
}

static void prepare_writer(struct database *db)
{
    int reserved = CHECKSUM_RESERVED_BYTES;

    succeeded(db,
              sqlite3_file_control(db->connection, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved));
    execute(db, writer_settings);
    execute(db, "BEGIN");
    if (!SQL_RUN(db, "SELECT 1 FROM sqlite_schema", "")) {
        execute(db, schema);
        database_commit(db);
    }
}

struct database *database_open(const char *directory, enum database_mode mode)
{
    /* Readers also open for writing, because unix-excl ignores read-only connections. */
    int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE |
                (mode == DATABASE_WRITE ? SQLITE_OPEN_CREATE : 0);
    struct database *db = xcalloc(1, sizeof *db);
    char path[PATH_MAX];

    if (!succeeded(db, checksum_vfs_register(&db->vfs)) ||
        !succeeded(db, sqlite3_open_v2(file_path(directory, "", path), &db->connection, flags,
                                       db->vfs.name))) {
        return db;
    }
    if (mode == DATABASE_WRITE) {
        chmod(path, 0600); /* the WAL inherits the mode */
        prepare_writer(db);
    } else {
        sqlite3_busy_timeout(db->connection, BUSY_TIMEOUT_MS);
        execute(db, "PRAGMA query_only = ON; BEGIN");
    }
    read_position(db);
    if (mode == DATABASE_WRITE) {
        player_text_check_version(db);
    }
    return db;
}

void database_close(struct database *db)
{
    for (size_t i = 0; i < db->n_statements; i++) {
        sqlite3_finalize(db->statements[i].prepared);
    }
    sqlite3_close(db->connection);
    sqlite3_vfs_unregister(&db->vfs.vfs);
    free(db);
}

struct database_position *database_position(struct database *db)
{
    return &db->position;
}

void database_check_file(struct database *db)
{
    int moved = 0;

    if (db->error != SQLITE_OK) {
        return;
    }
    sqlite3_file_control(db->connection, "main", SQLITE_FCNTL_HAS_MOVED, &moved);
    if (moved) {
        database_invalidate(db, "the file was deleted or replaced");
    }
}

uint64_t database_size(const char *directory)
{
    char path[PATH_MAX];
    struct stat info;
    uint64_t bytes = 0;

    for (size_t i = 0; i < sizeof file_suffixes / sizeof *file_suffixes; i++) {
        if (stat(file_path(directory, file_suffixes[i], path), &info) == 0) {
            bytes += (uint64_t)info.st_size;
        }
    }
    return bytes;
}

void database_move(const char *from, const char *to)
{
    char old_path[PATH_MAX], new_path[PATH_MAX];

    database_remove(to);
    (void)rename(file_path(from, "", old_path), file_path(to, "", new_path));
}

void database_remove(const char *directory)
{
    char path[PATH_MAX];

    for (size_t i = 0; i < sizeof file_suffixes / sizeof *file_suffixes; i++) {
        unlink(file_path(directory, file_suffixes[i], path));
    }
}
