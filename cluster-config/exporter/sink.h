/* The PostgreSQL connection of an export, which postgres.c uses for the entries and totals.c for
 * the totals. No setting outlasts a transaction, so a pool can share the connection.
 *
 * Functions that return int return an exit code or RECONNECT, and have printed any error. One
 * thread. */
#ifndef FLORIN_CTL_EXPORT_SINK_H
#define FLORIN_CTL_EXPORT_SINK_H

#include <postgresql/libpq-fe.h>

#include "cluster-config/exporter/export.h"

enum {
    RECONNECT = -1, /* connect again, and go on from the stored position */
    SQL_MAX = 1024,
};

struct sink {
    struct export_feed *feed;
    const char *schema;
    char *quoted_schema;
    PGconn *db;
    PGresult *result; /* of the last statement */
    struct bytes text, scratch;
    struct ctl_progress progress;
    uint64_t exported;
    int64_t rates_read_s; /* Unix time; 0: not yet */
    bool has_own_sslmode; /* the user has set PGSSLMODE */
};

int sink_failed(struct sink *s);
/* Takes over the result, as s->result. */
int sink_take_result(struct sink *s, PGresult *result);
int sink_execute(struct sink *s, const char *sql);
/* Executes the first statements of a transaction, at most SQL_MAX bytes, in the export's schema.
 * The transaction ends with these statements, unless they include BEGIN. */
int sink_execute_first(struct sink *s, const char *statements);

/* These two read the first row of s->result. A position is a seq and a hash. */
bool sink_is_true(const struct sink *s, int column);
bool sink_read_position(const struct sink *s, struct export_position *p);

/* Calls export_feed_check_shard for each shard that the query selects. */
int sink_check_shards(struct sink *s, const char *query);

/* Each exports on one connection, until the end or a failure. */
int sink_export_entries(struct sink *s);
int sink_export_totals(struct sink *s);

#endif
