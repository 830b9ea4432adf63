/* What the parts of an audit share (audit.c). Everything here is part of machine_audit. */
#ifndef FLORIN_AUDIT_PRIVATE_H
#define FLORIN_AUDIT_PRIVATE_H

#include "statemachine/machine_private.h"
#include "statemachine/state/index.h"
#include "statemachine/types/misstated.h"

/* Who watches an audit. Work is counted in rows of a table scan. */
struct audit_watch {
    struct audit_report *report;
    uint64_t looked;          /* records and rows since the start */
    uint64_t work, work_done; /* what records and their ids take beyond that */
};

enum { AUDIT_RECORD_WORK = 7, AUDIT_ID_WORK = 2 };

/* One more record or row is done: 0, or -1 because the watcher wants no more. */
int audit_go_on(struct audit_watch *w, struct fault *fault);
/* The same question, at once. */
int audit_ask_watcher(const struct audit_watch *w, struct fault *fault);

static inline void audit_advance(struct audit_watch *w, unsigned work)
{
    w->work_done += work;
}

/* A multiset hash: add the keyed hash of each stored item, and subtract that of each item that the
 * ledger implies. It ends at zero if they are the same, in any order. Without the key, the chance
 * to make different ones end there is at most 2^-64. */
typedef unsigned __int128 audit_sum;

/* An applied bet. One half of its audit_bet_hash is here, and the other chooses its place. */
struct audit_bet {
    uint64_t hash, seq;
};

/* What a currency's accounts hold, by kind. */
struct audit_sums {
    char currency[ID_MAX + 1];
    wide_sum of[ACCOUNT_BONUS + 1];
};

/* A piece of the work (audit_pieces.h) has a struct audit of its own. It borrows the books, the
 * bets and the marks, and only reads them. Its sums and counts start at zero, and are added at its
 * end. */
struct audit {
    struct state *state;
    struct audit_watch watch;
    struct pool *pool; /* NULL: every piece runs on this struct and this thread */
    /* TABLE_BALANCE      account, currency: the balance
     * TABLE_PLAYER       player: the last seq
     * TABLE_HOLD         as a balance: wins under review
     * TABLE_TRANSACTION  seq of a deposit or settle: what was taken back, or is left
     * TABLE_BONUS        player, id: a struct bonus_totals */
    struct changes *books;
    /* More books. They are complete before the replay, so a piece may read them during it.
     * TABLE_CURRENCY     player: the number of currencies, if it is above one
     * TABLE_INDEX        player: the position of INDEX_ONE_CURRENCY
     * TABLE_REFERENCE    the same, by the index's hash of the player */
    struct changes *currency_books;
    struct audit_sums *sums; /* of the stored balances, in the order of the currencies' codes */
    size_t n_sums;
    uint8_t chain[HASH_BYTES];
    uint64_t n_transactions;
    struct misstated misstated;
    uint64_t n_woven;               /* records that hold an action */
    uint64_t n_withdrawals, n_ends; /* in the ledger: applied withdrawals, and what ended them */
    uint64_t n_holds, n_closed;     /* in the table of holds */
    uint64_t n_open, n_active;      /* open ones there, and active ones in the players' purses */
    uint64_t n_bonuses, n_active_bonuses,
        n_bonus_purses; /* stored; and purses with an active one */

    struct index_progress backfill;
    audit_sum ids_sum, index_sum, currencies_sum, wins_sum, repeats_sum;

    /* The recent bets, so that a win rarely looks up its bet. Their number is a power of two. */
    struct audit_bet *bets;
    size_t n_bets;
    uint8_t *marks; /* a bit for each seq whose rows are checked against the record */

    bool is_scanned[TABLE_COUNT]; /* by audit_rows_in_pieces */

    bool unseen;    /* the filter of seen ids lacks the row that audit_each is passing */
    bool by_lookup; /* checks each id and currency entry by itself, to name the wrong one */
};

/* A result beside 0 and -1: the audit must be repeated by_lookup. */
enum { AUDIT_SUM_DIFFERS = 1 };

audit_sum audit_hash(const struct audit *a, struct slice item);
/* Each name has at most STORE_KEY_MAX bytes. */
audit_sum audit_hash_names(const struct audit *a, const struct slice names[static 4],
                           uint64_t number);

/* The fault of this record; -1. */
int audit_wrong(struct fault *fault, uint64_t seq, const char *what);

/* A number in the audit's own books, which the ledger has filled; zero when it was never written.
 */
wide_sum audit_book(const struct audit *a, enum store_table table, struct slice key);

/* Put returns the number that it replaces, and add the new one. */
wide_sum audit_book_put(struct audit *a, enum store_table table, struct slice key, wide_sum number);
wide_sum audit_book_add(struct audit *a, enum store_table table, struct slice key, wide_sum change);

/* The sums of a currency, which are zero at first. The pointer holds until the next call. */
struct audit_sums *audit_sums_of(struct audit *a, struct slice currency);

/* Links between transactions: that a record's effects are in the rows, while the ledger is
 * replayed; and afterwards, that the row `t` of record `r` claims nothing more. */
int audit_links_of_record(struct audit *a, const struct record *r, struct fault *fault);
/* The part of audit_links_of_record that needs no books, for any piece. */
int audit_link_to_original(const struct audit *a, const struct record *r, struct fault *fault);
int audit_links_of_row(const struct audit *a, const struct record *r, const struct transaction *t,
                       struct fault *fault);
/* False if the row has no field that is checked against a record. */
bool audit_row_has_links(const struct transaction *t);

/* The idempotency table: pass every record, in any piece. The replay marks each seq whose row
 * must be checked even if it has no links. audit_ids then returns 0, -1 or AUDIT_SUM_DIFFERS. */
void audit_ids_record(struct audit *a, struct id_space ids, const struct record *r);
void audit_ids_mark(struct audit *a, uint64_t seq);
int audit_ids(struct audit *a, struct fault *fault);

/* Checks one row. Returns 0 or -1. */
typedef int audit_row_fn(struct audit *a, struct slice key, struct slice value,
                         struct fault *fault);

/* The rows of a table from the key `from` on and below `until`. An empty key is no bound. */
struct audit_rows {
    enum store_table table;
    audit_row_fn *each;
    struct slice from, until;
};

/* Each of these calls `each` for the rows, and sets *n to their number. Only audit_rows_in_order
 * lets `each` put into the books. The other two work in pieces. */
int audit_rows_in_order(struct audit *a, const struct audit_rows *rows, uint64_t *n,
                        struct fault *fault);
int audit_rows_in_pieces(struct audit *a, const struct audit_rows *rows, uint64_t *n,
                         struct fault *fault);
int audit_each(struct audit *a, enum store_table table, audit_row_fn *each, uint64_t *n,
               struct fault *fault);

/* Of `r` if it is a bet, or else of the bet that it names. */
audit_sum audit_bet_hash(const struct audit *a, const struct record *r);
void audit_prefetch_bet(const struct audit *a, audit_sum bet_hash);

/* The secondary indexes and the bets' win counts: begin, pass every record, session and
 * transaction row, and end. */
int audit_index_begin(struct audit *a, struct fault *fault);
/* In any piece. It may give `r` the round of its original. */
int audit_index_record(struct audit *a, struct id_space ids, struct record *r, struct fault *fault);
/* During the replay, in the ledger's order. */
int audit_index_bet(struct audit *a, struct id_space ids, const struct record *r,
                    audit_sum bet_hash, struct fault *fault);
/* Pass a record again if its row says that it was reversed. */
int audit_index_reversed(struct audit *a, struct id_space ids, const struct record *r,
                         struct fault *fault);
void audit_index_action(struct audit *a, const struct action *action);
void audit_index_session(struct audit *a, const struct session_info *session);
void audit_index_row(struct audit *a, const struct transaction *t);
int audit_index_end(const struct audit *a, struct fault *fault);

/* The ledger: its chain, and its postings into the books. */
int audit_ledger(struct audit *a, struct fault *fault);

/* The actions; `woven` of the ledger's records hold one. */
int audit_actions(struct audit *a, struct fault *fault);

/* Pass every record; then, after audit_tables, compare what is stored. */
int audit_bonus_of_record(struct audit *a, const struct record *r, struct fault *fault);
int audit_bonuses(struct audit *a, struct fault *fault);

/* Reads the tables that no check has read, so that the store checks their order and checksums. */
int audit_other_tables(struct audit *a, struct fault *fault);

int audit_reconciliations(struct audit *a, struct fault *fault);

/* The tables, held against the books and the ledger; sums up the balances. */
int audit_tables(struct audit *a, struct fault *fault);

#endif
