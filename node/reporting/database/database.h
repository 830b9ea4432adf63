/* The read model's SQLite database.
 *
 * A series is one set of running totals: of a provider, a game, a player and so on, in one
 * currency and segment. Its totals are kept as of the end of every 15-minute bucket in which they
 * changed. The figures of any period are thus the difference of two rows, however long the period
 * is.
 *
 * A connection is used by one thread at a time and is always inside a transaction. Errors are
 * sticky: after the first one, writes do nothing and reads find nothing. Call database_check before
 * using results. */
#ifndef FLORIN_DATABASE_H
#define FLORIN_DATABASE_H

#include "api/backend/reports.h"
#include "statemachine/types/feed.h"

enum { BUCKET_MS = 15 * 60 * 1000 };

#define DATABASE_FILE "reports.db"

/* A file of another version is rebuilt, which takes hours. Raise this only if the tables or a
 * stored enum change, or an ordinary month's totals were wrong. */
enum { SCHEMA_VERSION = 15 };

struct database;

/* The last indexed entry. It is committed together with the rows. */
struct database_position {
    uint64_t seq;
    uint8_t hash[HASH_BYTES];
    int64_t first_ms, last_ms; /* the span of ledger time */
    int64_t n_series;
    uint64_t clock_epoch; /* machine_clock_epoch when the entries were indexed */
    bool has_early_wins;  /* false spares each bet a lookup */
    uint64_t action;      /* the last one of the audit log that player_indexer.h has read */
    uint8_t action_hash[HASH_BYTES];
    int64_t expired_ms; /* SERIES_EXPIRED has the holds that expired up to here */
};

enum database_mode { DATABASE_READ, DATABASE_WRITE };

/* Returns a connection even on failure. A writer creates the file if it is missing. */
struct database *database_open(const char *directory, enum database_mode mode);
void database_close(struct database *db);

/* Returns 0, or -1 with the first error. */
int database_check(const struct database *db, struct fault *fault);

/* Whether the error means that the file must be rebuilt. */
bool database_is_invalid(const struct database *db);
void database_invalidate(struct database *db, const char *reason);

/* From now on, the query's interruption sets the error, also within a statement. That ends every
 * scan, whether or not it finds rows. The query is borrowed until the connection is closed. */
void database_begin_report(struct database *db, const struct report_query *query);
/* For a report's loops that run no statement: false after an error or an interruption. */
bool database_proceeds(struct database *db);
/* Whether the error is an interruption, which says nothing about the file. */
bool database_was_interrupted(const struct database *db);

/* The steps of SQLite's virtual machine since the connection was opened. */
uint64_t database_steps(const struct database *db);

/* Sets the error if the file has been deleted or replaced since it was opened. */
void database_check_file(struct database *db);

/* Owned by the connection; the writer updates it in place. */
struct database_position *database_position(struct database *db);

void database_commit(struct database *db);

/* For a reader that has read nothing yet: true if the main file now equals its snapshot, and stays
 * so until it is closed. False while an older snapshot or a commit is in the way. */
bool database_freeze(struct database *db);

/* Reads the next whole pages of a frozen file, and checks their checksums. Returns the number of
 * bytes, which is 0 at the end and after an error. `size` must hold a page. */
size_t database_read_pages(struct database *db, uint8_t *to, size_t size);

/* Has `yield` called for each row, page write and comparison of a sort. It may sleep. */
void database_set_yield(struct database *db, void (*yield)(void *context), void *context);

/* qsort that yields. */
void database_sort(struct database *db, void *items, size_t n, size_t size,
                   int (*compare)(const void *, const void *));

/* Any thread. Before a removal, close every connection. */
uint64_t database_size(const char *directory);
void database_remove(const char *directory);
/* Between directories, with both databases closed. After a failure, `to` has none. */
void database_move(const char *from, const char *to);

/* --- series.c --- */

enum series_kind {
    SERIES_ALL_PLAYERS,
    SERIES_PLAYER,       /* name: player */
    SERIES_PROVIDER,     /* name: provider */
    SERIES_GAME,         /* name: provider; detail: game */
    SERIES_GATEWAY,      /* name: gateway */
    SERIES_ACCOUNT,      /* name: account class; detail: provider, gateway or category */
    SERIES_STAKES,       /* name: provider; SUM_OPEN_STAKES */
    SERIES_CAMPAIGN,     /* bonus funds; name: campaign, or empty */
    SERIES_PLAYER_BONUS, /* bonus funds; name: player; detail: campaign, or empty */
    SERIES_EXPIRED,      /* of all players: the expired withdrawals in SUM_HELD */
    SERIES_KINDS,
};

struct series_key {
    enum series_kind kind;
    struct slice name, detail, currency;
    uint8_t scale;
    struct slice segment;
};

struct series {
    struct series_key key;
    int64_t id;
    int64_t first_bucket;
    int64_t bucket;     /* -1: before the first change */
    struct sums totals; /* at the end of that bucket */
    bool is_retired;    /* from series_find, for series_store */
};

/* With the latest totals, which are zero if the series is new. The result borrows from `key`. */
struct series series_find(struct database *db, const struct series_key *key);
/* Buckets must not decrease. Store the series after its last change. */
void series_change(struct database *db, struct series *series, int64_t bucket,
                   const struct sums *change);
void series_store(struct database *db, const struct series *series);
/* All three, for one change. */
void series_add(struct database *db, const struct series_key *key, int64_t bucket,
                const struct sums *change);

/* Iterates in key order, with the latest totals. A key is valid until the next step. The scan may
 * leave out a series that has no change from `first_bucket` on, and no balance, debt, bonus funds
 * or open stakes. */
void series_scan(struct database *db, enum series_kind kind, struct slice first_name,
                 int64_t first_bucket);
bool series_next(struct database *db, struct series *series);
/* Every series of one name, which is borrowed. It does not disturb the scan above. */
void series_scan_named(struct database *db, enum series_kind kind, struct slice name);
bool series_next_named(struct database *db, struct series *series);

/* Takes long idle series out of the way of scans, once in a week of ledger time. `previous_ms` is
 * the position's last_ms at the previous call. */
void series_retire(struct database *db, int64_t previous_ms);

/* Steps back to the totals at the start of `bucket`. A writer must commit first. */
void series_rewind(struct database *db, struct series *series, int64_t bucket);

/* --- events.c --- */

/* A pending withdrawal is an EXCEPTION_EXPIRED_HOLD dated at its expiry, removed if it ends
 * before then. */
struct exception {
    enum exception_kind kind;
    int64_t at_ms;
    uint64_t seq;
    wide_sum amount_minor;
};

static inline struct slice exception_provider(const struct feed_entry *entry)
{
    const struct record *r = &entry->record;
    bool of_provider = r->debit.kind == ACCOUNT_PROVIDER || r->credit.kind == ACCOUNT_PROVIDER ||
                       entry->context.subject_type == COMMAND_ADJUST;

    return of_provider ? r->principal : slice_of("");
}

void exception_add(struct database *db, enum exception_kind kind, const struct feed_entry *entry,
                   int64_t at_ms, int64_t amount_minor);

/* Does nothing if there is no such exception. One whose amount reaches zero is not listed. */
void exception_adjust(struct database *db, enum exception_kind kind, uint64_t seq,
                      int64_t change_minor);

/* Hides it from exception_scan, but not from expired_hold_scan. */
void exception_unlist(struct database *db, enum exception_kind kind, uint64_t seq);

/* Returns the amount of the removed exception, or 0. */
int64_t exception_remove(struct database *db, enum exception_kind kind, uint64_t seq);

/* The bets that a win named before they arrived. A round without a leg does not know them. */
void early_win_add(struct database *db, int64_t bet_hash, struct slice currency);
bool early_win_exists(struct database *db, int64_t bet_hash, struct slice currency);

/* The opening time comes first, so that the rows being changed share a few pages. */
struct round_id {
    int64_t opened_ms;
    int64_t hash;
};

static inline int round_id_compare(struct round_id a, struct round_id b)
{
    return a.opened_ms != b.opened_ms ? (a.opened_ms > b.opened_ms) - (a.opened_ms < b.opened_ms)
                                      : (a.hash > b.hash) - (a.hash < b.hash);
}

struct round_event {
    struct round_id round;
    uint64_t seq; /* of the entry */
    struct feed_round effect;
    int32_t player; /* database_player_tag */
    struct slice provider, segment;
};

/* Narrows a scan to one player, and to the few others with the same tag. */
int32_t database_player_tag(struct slice player);

/* Updates the bets that wait for a result. Overwrites `events`. If at most `kept_max` new bets
 * still wait, they are not written but left at the front, for the next call. Returns their number.
 *
 * The ledger does not show every close of a round, so a rebuild cannot tell which bets preceded a
 * reopening. A closed round without a leg therefore keeps its rows, where no scan passes them. */
size_t open_bets_update(struct database *db, struct round_event *events, size_t n, size_t kept_max);

/* Returns false to end the scan. */
typedef bool exception_visitor(void *context, const struct exception *exception);

/* Appends the holds that have expired by now_ms as struct exception, oldest first. Unless the
 * series names a player, it leaves out those in SERIES_EXPIRED. Without a currency it means all. */
void expired_hold_scan(struct database *db, const struct series_key *series, int64_t now_ms,
                       struct bytes *holds);

/* Adds such a hold to SERIES_EXPIRED. If its amount is zero, notes that it never expires. */
void expired_hold_book(struct database *db, const struct exception *hold);

/* --- exception_scan.c --- */

struct exception_range {
    int64_t from_ms, end_ms; /* up to, but excluding, end_ms */
    int64_t stuck_end_ms;    /* the same for the opening of a stuck round; at most end_ms */
    uint64_t first_seq;      /* the seq to begin with, in the scan's first millisecond; or 0 */
    bool newest_first;
    struct slice player; /* empty: all. The scan may also visit rounds of others. */
    bool (*wants)(void *context, enum exception_kind kind, struct slice provider,
                  struct slice segment);
};

/* Visits the wanted exceptions by time, seq and kind, and reads no others. A stuck round has its
 * opening time, its first open bet and their total. */
void exception_scan(struct database *db, struct exception_range range, exception_visitor *visit,
                    void *context);

/* --- players.c --- */

/* Replaces the player's searchable text. `metadata` is packed (types/metadata.h). */
void player_text_put(struct database *db, struct slice player, struct slice metadata);

/* Appends, as texts, the players who have each word of the text in their id or a metadata value,
 * once all are folded. First come those for whom the text, or each word, is a whole value: at most
 * `limit` of these, and as many of the others. */
void player_text_find(struct database *db, struct slice text, size_t limit, struct bytes *players);

/* For database.c. If another version has written any of the text, the check moves the position's
 * action back to 0, so that each slot is overwritten. The rest of the database stays. */
void player_text_check_version(struct database *db);
void player_text_save_version(struct database *db);

/* --- stakes.c --- */

struct stake_event {
    struct round_id round;
    uint64_t order;           /* of arrival */
    struct feed_stake effect; /* without its round's name */
    struct series_key series; /* SERIES_STAKES of the entry */
};

typedef void stake_visitor(void *context, const struct series_key *series, int64_t change_minor);

/* Updates the open stakes, and visits the changes to their totals. Treats `events` and `kept_max`
 * as open_bets_update does. */
size_t stakes_update(struct database *db, struct stake_event *events, size_t n, size_t kept_max,
                     stake_visitor *visit, void *context);

#endif
