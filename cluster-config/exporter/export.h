/* The parts of `florinctl export`. A feed reads and verifies each shard's ledger (feed.c). export.c
 * writes the entries as CSV or JSON Lines, postgres.c stores them in PostgreSQL, and totals.c their
 * sums. `florinctl publish` uses a feed too, but only to take the shards in turn.
 *
 * Functions that return int return an exit code and have printed any error. One thread. */
#ifndef FLORIN_CTL_EXPORT_H
#define FLORIN_CTL_EXPORT_H

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/chain.h"
#include "cluster-config/verify/members.h"
#include "statemachine/types/shard/shard.h"

/* The last entry that has been exported. */
struct export_position {
    uint64_t seq;
    bool has_hash; /* false before the first page */
    uint8_t hash[HASH_BYTES];
};

/* One shard's ledger. An unsharded cluster has only "home". */
struct export_ledger {
    char shard[SHORT_ID_MAX + 1];
    uint64_t start_seq, last_seq; /* export the entries after start_seq, up to last_seq */
    struct export_position position;
    /* Unix times before which every entry has been fetched, and stored; 0 until that is known. */
    int64_t fetched_s, stored_s;
};

/* Reads the ledgers page by page and verifies their hash chains (feed.c). */
struct export_feed {
    struct ctl *ctl;
    struct export_ledger ledgers[SHARDS_MAX];
    size_t n_ledgers;
    struct export_ledger *current; /* the ledger of the latest page */
    bool has_ended;                /* every ledger has been read; never with --follow */
    size_t n_idle;                 /* empty turns in a row */
    size_t n_shards;               /* in the deployment */
    uint64_t listed_at_ms, reported_at_ms;
    /* The current ledger has more entries ready, so it keeps its turn. */
    bool has_backlog;
    bool diverged; /* the current ledger lacks the entry at its position */
    bool follow;   /* wait for new entries, and outlast outages */
};

/* Sets the range from --month, --from, --to, --tz, --shard and --follow. */
[[nodiscard]] int export_feed_open(struct export_feed *feed, struct ctl *ctl);

/* Replaces *page with the next verified entries of one ledger, which are the first page->n of the
 * page's list, and advances that ledger's position. The caller releases the last page. At the end
 * it sets has_ended instead. With --follow, a ledger without new entries gives an empty page. A
 * broken hash chain or a diverged ledger gives CTL_REFUSED. */
int export_feed_next(struct export_feed *feed, struct chain_page *page);

/* These two are for a reader that fetches its own pages. Each makes a shard current, and addresses
 * the following requests to that shard.
 *
 * export_feed_turn takes the shards in turn, but stays with a shard that has a backlog. Every five
 * seconds it looks for new shards, and moves on despite a backlog. `idle` is the number of empty
 * turns in a row: the function pauses after each full round of empty turns. */
void export_feed_select(struct export_feed *feed, size_t index);
void export_feed_turn(struct export_feed *feed, size_t idle);

/* Whether the current ledger has an entry with this seq and hash. */
int export_feed_contains(struct export_feed *feed, const struct export_position *p, bool *contains);

/* Fails if the export covers all shards, and the cluster does not have `shard`. That can happen
 * after a restore of the home shard. */
int export_feed_check_shard(struct export_feed *feed, const char *shard);

/* Checks the option --metrics-file, if it is given, and writes that file (metrics_file.c). */
int export_metrics_open(struct export_feed *feed);
/* Says that the latest page is stored for good, and renews the file about once a second. */
void export_metrics_note_stored(struct export_feed *feed);

/* A member of a ledger entry or of a posting, as a column (columns.c). */
struct export_column {
    const char *name;
    const char *sql_type;
};

/* Each ends with {0}. */
extern const struct export_column export_entry_columns[], export_detail_columns[],
    export_added_columns[], export_posting_columns[];

/* The column's text in an entry or posting of the feed's current ledger, or {NULL, 0} if it has no
 * value. May borrow from `scratch`. */
struct slice export_value(const struct export_feed *feed, const struct members *object,
                          const char *name, struct bytes *scratch);

int export_to_postgres(struct export_feed *feed, const char *url);

#endif
