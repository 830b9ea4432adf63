/* Reconciliation, which node/reconcile provides to the API.
 *
 * A run uses the caller's thread, needs a large stack and changes nothing. Every function that
 * returns -1 has set the request's problem. */
#ifndef FLORIN_RECONCILER_H
#define FLORIN_RECONCILER_H

#include <stdatomic.h>
#include <stdio.h>

#include "api/backend/statement_form.h"
#include "api/codec/problem.h"

/* The ledger as reconciliation reads it. Records may come in any order, so an implementation can
 * read several shards in turn. */
struct ledger_source {
    /* Starts a scan of the records with from_ms <= time < to_ms. Returns 1 if that range covers the
     * whole ledger, 0 if it does not, or -1. */
    int (*seek)(struct ledger_source *s, int64_t from_ms, int64_t to_ms);
    /* 1 and a record, valid until the next call of `next`; 0 at the end; or -1. */
    int (*next)(struct ledger_source *s, struct record *r);
    /* Looks up a transaction of any time; `player` may be empty. 1 and a record, valid until the
     * next call of `find` returns; 0 if there is none; or -1. */
    int (*find)(struct ledger_source *s, struct slice principal, struct slice id,
                struct slice player, struct record *r);
    /* A currency's scale, 0 if it is unknown, or -1. */
    int (*scale)(struct ledger_source *s, struct slice currency);
    /* Called regularly. Returns -1 if the run has to stop. */
    int (*poll)(struct ledger_source *s);

    struct slice shard; /* of the latest record; valid during the run. Empty if unsharded */
};

/* Query parameters, described in docs/integrating/reconciliation.md. */
#define RECONCILE_OPTIONS(X)                                                                       \
    X(from)                                                                                        \
    X(to)                                                                                          \
    X(tz)                                                                                          \
    X(profile)                                                                                     \
    X(by)                                                                                          \
    X(cutoff_s)                                                                                    \
    X(margin_h)                                                                                    \
    X(limit)                                                                                       \
    X(id_column)                                                                                   \
    X(type_column)                                                                                 \
    X(player_column)                                                                               \
    X(currency_column)                                                                             \
    X(amount_column)                                                                               \
    X(debit_column)                                                                                \
    X(credit_column)                                                                               \
    X(zone_column)                                                                                 \
    X(time_column)                                                                                 \
    X(round_column)                                                                                \
    X(bet_column)                                                                                  \
    X(win_column)                                                                                  \
    X(unit_column)                                                                                 \
    X(ignore)                                                                                      \
    X(strict)                                                                                      \
    X(types)                                                                                       \
    X(currency)                                                                                    \
    X(amount_scale)                                                                                \
    X(signed_amounts)                                                                              \
    X(reversal_ids)                                                                                \
    X(file_tz)                                                                                     \
    X(encoding)                                                                                    \
    X(separator)                                                                                   \
    X(decimal)                                                                                     \
    X(date_order)                                                                                  \
    X(header_line)                                                                                 \
    X(literal_ids)                                                                                 \
    X(spreadsheet)

/* As the client sent them; NULL if absent. */
struct reconcile_options {
#define X(name) const char *name;
    RECONCILE_OPTIONS(X)
#undef X
};

/* All pointers are borrowed. A preview needs no counterparty and no ledger. */
struct reconcile_request {
    struct reconcile_options options;
    FILE *statement;
    struct account counterparty; /* the provider or gateway */
    bool ids_per_player;
    const struct statement_form *form; /* NULL: the counterparty has no dialect */
    struct slice merchant_id;          /* of the dialect's settings; may be empty */
    struct ledger_source *ledger;

    struct writer *w;        /* an open map, which receives the members of the result */
    FILE *csv;               /* if set, receives all differences, and `w` receives nothing */
    uint64_t *n_differences; /* if set, counts the rows of `csv`; 0 means agreement */
    struct bytes
        *kept; /* If set, receives the listed differences in place of `w`, each by blob_append. */
    struct problem *problem;
    struct bytes *unread; /* receives the NUL-terminated note on unread columns, if there are any */
};

struct reconciler {
    int (*run)(const struct reconcile_request *request);
    int (*preview)(const struct reconcile_request *request);
    atomic_uint running; /* requests in progress on this node */
};

#endif
