/* Cached prepared statements, private to this folder. Errors are recorded in the connection. */
#ifndef FLORIN_REPORTING_SQL_H
#define FLORIN_REPORTING_SQL_H

#include <sqlite3.h>

#include "node/reporting/database/database.h"

/* An era is two or three weeks. Keys begin with it, so that new rows fall on few pages. */
enum { HISTORY_ERA_BUCKETS = 2048, OPEN_BET_ERA_SHIFT = 31 };
#define OPEN_BET_ERA "opened_ms >> 31"

#define FOUR_TIMES(text) text "," text "," text "," text

/* The statement for a constant string, which is cached by its address. NULL after an error. */
sqlite3_stmt *sql_statement(struct database *db, const char *sql);

/* Resets the statement and binds one argument for each letter of `types`: `i` is a 64-bit integer,
 * and `b` a struct slice that stays valid while the statement is stepped. */
sqlite3_stmt *sql_bind(struct database *db, const char *sql, const char *types, ...);

/* True if there is a row. */
bool sql_step(struct database *db, sqlite3_stmt *statement);

/* Valid until the statement is stepped or reset. */
struct slice sql_slice(sqlite3_stmt *statement, int column);

/* series.c writes the rows of `history` many at a time. This is the number of parameters that it
 * has bound for rows that are not written yet. */
int *sql_history_bound(struct database *db);
/* Writes those rows. */
void history_flush(struct database *db);

/* Changes part of a blob in place. */
void sql_overwrite(struct database *db, const char *table, const char *column, int64_t rowid,
                   int offset, struct slice data);

#define SQL_RUN(db, ...) sql_step(db, sql_bind(db, __VA_ARGS__))

#endif
