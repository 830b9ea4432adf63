/* What the files of this feature share. Loop thread.
 *
 *   jobs.c     the life of a job, and the storage of its rows
 *   rows.c     decides a wallet's rows, or previews them
 *   checks.c   which wins, plays and locks a job leaves alone
 *   traces.c   the notices of a row
 *   resent.c   the notice of a win whose play was resent after a restore
 *   queries.c  reads all that, and searches the ledger for a provider's wins
 *
 * TABLE_BULK has the keys of enum bulk_table_key. TABLE_BULK_ROW has each row's result under the
 * row's key, and the traces. */
#ifndef FLORIN_FEATURES_BULK_PRIVATE_H
#define FLORIN_FEATURES_BULK_PRIVATE_H

#include <assert.h>

#include "statemachine/features/bulk/bulk.h"
#include "statemachine/state/state_private.h"

/* The first byte of a key, which a name follows. */
enum bulk_table_key {
    BULK_TABLE_JOB = 'j',         /* its name: the job */
    BULK_TABLE_DIGEST = 'd',      /* a digest: the name of the latest job with those rows */
    BULK_TABLE_PART = 'p',        /* a part's key: its rows, or nothing once they are dropped */
    BULK_TABLE_SLOT = 's',        /* u64 index: the key of a recent part */
    BULK_TABLE_PARTS = 'n',       /* u64 number of parts ever stored */
    BULK_TABLE_INTERRUPTED = 'x', /* u64 time of the latest bulk_interrupt_jobs */
};

/* ---- jobs.c ---- */

struct slice bulk_table_key(enum bulk_table_key kind, struct slice name,
                            char out[static STORE_KEY_MAX]);
/* The value borrows from the store. It is empty if there is none. */
struct slice bulk_table_get(const struct state *s, enum bulk_table_key kind, struct slice name);

/* A job whose permission has lapsed is decoded as stopped. */
struct bulk_job bulk_decode_job(const struct state *s, struct slice value);
bool bulk_read_job(const struct state *s, struct slice name, struct bulk_job *job);

/* Whether the rows of a job, as the API has read it, may run on this shard. */
bool bulk_may_run(const struct state *s, const struct bulk_job *job);

/* ---- One row ---- */

/* The result or trace under this key, or an empty slice. */
struct slice bulk_row_value(const struct state *s, const struct bulk_key *key);

struct row_case {
    struct state *state;
    const struct bulk_job *job;
    struct bulk_row row;
    struct bulk_step step;
    struct bulk_result result;
    bool was_locked; /* its lock only strengthens another, which no unlock of the job may lift */
};

/* checks.c: returns false, with the row's result, if its step must not run. */
bool bulk_check_row(struct row_case *r, const struct player *player);

/* traces.c: adds the notices that follow from the row's player and from earlier entries. */
void bulk_find_notices(struct row_case *r, const struct player *player);
/* After the row has been applied: its trace is then no notice for the job's other rows. */
void bulk_claim_trace(const struct row_case *r);

/* resent.c: whether staff may have decided the win's play in entries that a restore has lost. */
bool bulk_play_was_resent(const struct state *s, const struct entry_ref *win);

#endif
