/* The ledger, replayed: every posting from the first record on goes into the audit's own books, and
 * the chain is made again. What rolled back what is held against the table of ids.
 *
 * Each record is passed twice. A piece reads it, hashes it and checks all that needs no books, on
 * any thread. The audit's own thread then replays the piece's records in order. */
#include <sys/param.h>

#include "statemachine/verify/audit_pieces.h"

int audit_wrong(struct fault *fault, uint64_t seq, const char *what)
{
    return fault_set(fault, "audit: ledger record %llu: %s", (unsigned long long)seq, what);
}

static wide_sum load_wide(const uint8_t *place)
{
    struct cursor in = cursor_of(place, sizeof(wide_sum));

    return cursor_wide(&in);
}

static struct changes *books_of(const struct audit *a, enum store_table table)
{
    const bool of_currencies =
        table == TABLE_CURRENCY || table == TABLE_INDEX || table == TABLE_REFERENCE;

    return of_currencies ? a->currency_books : a->books;
}

wide_sum audit_book(const struct audit *a, enum store_table table, struct slice key)
{
    size_t n;

    changes_of(books_of(a, table), table, &n);
    if (n == 0) {
        return 0;
    }
    uint64_t hash = changes_hash(a->state->layers.hash_key, table, key);
    const struct change *c = changes_get(books_of(a, table), table, key, hash);

    return c == NULL ? 0 : load_wide(c->value);
}

static uint8_t *book_place(struct audit *a, enum store_table table, struct slice key)
{
    static const char zero[sizeof(wide_sum)];
    uint64_t hash = changes_hash(a->state->layers.hash_key, table, key);
    struct change *c = changes_get(books_of(a, table), table, key, hash);

    if (c == NULL) {
        c = changes_put(books_of(a, table), table, key, hash, (struct slice){zero, sizeof zero});
    }
    return c->value;
}

wide_sum audit_book_put(struct audit *a, enum store_table table, struct slice key, wide_sum number)
{
    uint8_t *place = book_place(a, table, key);
    wide_sum before = load_wide(place);

    store_wide(place, number);
    return before;
}

wide_sum audit_book_add(struct audit *a, enum store_table table, struct slice key, wide_sum change)
{
    uint8_t *place = book_place(a, table, key);
    wide_sum sum = load_wide(place) + change;

    store_wide(place, sum);
    return sum;
}

/* One side of a posting: what the record says of the balance after must be what we come to. */
static int move(struct audit *a, const struct record *r, struct account account, int64_t change,
                wide_sum stated, struct fault *fault)
{
    char buffer[STORE_KEY_MAX];
    struct slice key = balance_key(account, r->currency, buffer);
    wide_sum balance = audit_book_add(a, TABLE_BALANCE, key, change);

    if (balance != stated) {
        return audit_wrong(fault, r->seq,
                           "a balance after a posting is not what the ledger adds up to");
    }
    if ((account.kind == ACCOUNT_PLAYER || account.kind == ACCOUNT_BONUS) && balance < 0) {
        return audit_wrong(fault, r->seq, "a player is below zero");
    }
    return 0;
}

static bool states_books_of(const struct audit *a, const struct record *r, struct slice currency)
{
    const struct account player = {ACCOUNT_PLAYER, r->player}, debt = {ACCOUNT_DEBT, r->player};
    char key[STORE_KEY_MAX];

    return r->debt_minor == -audit_book(a, TABLE_BALANCE, balance_key(debt, currency, key)) &&
           r->balance_minor == audit_book(a, TABLE_BALANCE, balance_key(player, currency, key));
}

/* 1 if a merge may have misstated the balance in `r`, 0 or -1. */
static int is_merged_round_end(const struct audit *a, const struct record *r, struct fault *fault)
{
    struct player player;

    if (!misstated_is_possible(r)) {
        return 0;
    }
    int rc = state_player(a->state, r->player, &player, fault);

    for (unsigned i = 0; rc == 1 && i < player.n_held; i++) {
        if (states_books_of(a, r, player.held[i])) {
            return 1;
        }
    }
    /* The owner may have no balance in the stray's currency. */
    return rc == 1 ? r->balance_minor == 0 && r->debt_minor == 0 : rc;
}

/* These records open the player's balance even if they post nothing to it. */
static bool opens_balance(const struct record *r)
{
    return r->imported || (r->verdict == VERDICT_APPLIED &&
                           (r->type == COMMAND_BONUS_GRANT || r->type == COMMAND_OPENING_BALANCE ||
                            (r->type == COMMAND_BET && r->n_postings == 0)));
}

static int audit_postings(struct audit *a, const struct record *r, struct fault *fault)
{
    struct account player = {ACCOUNT_PLAYER, r->player};
    char buffer[STORE_KEY_MAX];
    struct account debt = {ACCOUNT_DEBT, r->player};
    const char *error = record_check_postings(r);
    int i;

    for (i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        if (move(a, r, p->debit, -p->amount_minor, p->debit_balance_minor, fault) != 0 ||
            move(a, r, p->credit, p->amount_minor, p->credit_balance_minor, fault) != 0) {
            return -1;
        }
    }
    if (opens_balance(r) && move(a, r, player, 0, r->balance_minor, fault) != 0) {
        return -1;
    }
    if (error != NULL) {
        return audit_wrong(fault, r->seq, error);
    }
    if (states_books_of(a, r, r->currency)) {
        return 0;
    }
    int merged = is_merged_round_end(a, r, fault);

    if (merged < 0) {
        return -1;
    }
    if (merged == 1) {
        misstated_add(&a->misstated, r->seq, &a->watch.report->warning);
        return 0;
    }
    if (r->debt_minor != -audit_book(a, TABLE_BALANCE, balance_key(debt, r->currency, buffer))) {
        return audit_wrong(fault, r->seq, "its debt is not the player's");
    }
    return audit_wrong(fault, r->seq, "its balance is not the player's");
}

/* ---- Reading a piece ---- */

enum {
    PLAYER_BOOKS = 3,
    PIECE_RECORDS_MIN =
        32, /* also of a piece without a pool, which then stays in the CPU's cache */
    PIECE_RECORDS_MAX = 4096,
    PIECES_MIN = 256,
    PREFETCH_AHEAD = 2, /* records */
};

#define BROKEN_CHAIN "the hash chain is broken here: it was changed afterwards"

/* What the replay needs of a record. */
struct read_record {
    struct slice sealed; /* borrowed from the piece's state */
    audit_sum bet_hash;
    uint64_t book_hashes[PLAYER_BOOKS]; /* of the books that every record of a player needs */
    bool has_ids_per_player;
};

struct piece {
    uint64_t first_seq;
    size_t n_planned;
    size_t n_read; /* fewer after a fault */
    struct read_record records[];
};

struct progress {
    uint64_t next_seq;
    size_t piece_records;
};

static bool plan(struct audit *a, void *context, void *memory)
{
    struct progress *progress = context;
    struct piece *piece = memory;

    layers_release(&a->state->layers);
    piece->first_seq = progress->next_seq;
    piece->n_planned = MIN(progress->piece_records, a->state->seq + 1 - progress->next_seq);
    piece->n_read = 0;
    progress->next_seq += piece->n_planned;
    return piece->n_planned > 0;
}

static void hash_books(const struct audit *a, const struct record *r,
                       uint64_t hashes[static PLAYER_BOOKS])
{
    const struct account own = {ACCOUNT_PLAYER, r->player}, debt = {ACCOUNT_DEBT, r->player};
    const uint8_t *hash_key = a->state->layers.hash_key;
    char key[STORE_KEY_MAX];

    hashes[0] = changes_hash(hash_key, TABLE_PLAYER, r->player);
    hashes[1] = changes_hash(hash_key, TABLE_BALANCE, balance_key(own, r->currency, key));
    hashes[2] = changes_hash(hash_key, TABLE_BALANCE, balance_key(debt, r->currency, key));
}

/* Checks the record against its own hash. The replay checks that it continues the chain. */
static int read_whole(const struct audit *a, uint64_t seq, struct slice *sealed, struct record *r,
                      struct fault *fault)
{
    uint8_t hash[HASH_BYTES];
    int rc = state_sealed(a->state, seq, sealed, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 0 || record_unseal(sealed->base, sealed->len, r, fault) != 0) {
        audit_wrong(fault, seq, rc == 0 ? "it is missing" : "it can't be read");
        return -1;
    }
    record_hash(r->prev_hash, sealed->base, sealed->len - 2 * HASH_BYTES, hash);
    if (r->seq != seq || memcmp(r->hash, hash, HASH_BYTES) != 0) {
        return audit_wrong(fault, seq, BROKEN_CHAIN);
    }
    return 0;
}

static int read_piece(struct audit *a, void *memory, struct fault *fault)
{
    struct piece *piece = memory;

    while (piece->n_read < piece->n_planned) {
        struct read_record *read = &piece->records[piece->n_read];
        struct id_space ids;
        struct record r;

        if (read_whole(a, piece->first_seq + piece->n_read, &read->sealed, &r, fault) != 0 ||
            state_id_space(a->state, r.principal, r.player, &ids, fault) != 0) {
            return -1;
        }
        read->bet_hash = audit_bet_hash(a, &r);
        read->has_ids_per_player = ids.player.len > 0;
        hash_books(a, &r, read->book_hashes);
        /* From here on the record is replayed, because a wrong posting explains more than a link.
         */
        piece->n_read++;
        audit_ids_record(a, ids, &r);
        if (audit_link_to_original(a, &r, fault) != 0 ||
            audit_index_record(a, ids, &r, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

/* ---- Replaying a piece ---- */

/* The replay mostly waits for memory. This loads the slots of a later record, and the entries of
 * the next one, whose slots have arrived. */
static void prefetch_after(const struct audit *a, const struct piece *piece, size_t i)
{
    if (i + PREFETCH_AHEAD >= piece->n_read) {
        return;
    }
    audit_prefetch_bet(a, piece->records[i + PREFETCH_AHEAD].bet_hash);
    for (int book = 0; book < PLAYER_BOOKS; book++) {
        changes_prefetch(a->books, piece->records[i + PREFETCH_AHEAD].book_hashes[book]);
        changes_prefetch_entry(a->books, piece->records[i + 1].book_hashes[book]);
    }
}

static int replay_record(struct audit *a, const struct read_record *read, struct fault *fault)
{
    struct record r;

    if (record_unseal_stored(read->sealed.base, read->sealed.len, &r, fault) != 0) {
        return -1;
    }
    if (memcmp(r.prev_hash, a->chain, HASH_BYTES) != 0) {
        return audit_wrong(fault, r.seq, BROKEN_CHAIN);
    }
    memcpy(a->chain, r.hash, HASH_BYTES);
    if (r.previous != (r.player.len == 0 ? 0 : audit_book_put(a, TABLE_PLAYER, r.player, r.seq))) {
        return audit_wrong(fault, r.seq, "its link is not the player's record before it");
    }
    /* The row of a refused atomic call looks like that of the record that refused it. */
    if (!verdict_is_success(r.verdict)) {
        audit_ids_mark(a, r.seq);
    }
    a->n_woven += r.action != 0 ? 1 : 0;
    if (r.verdict == VERDICT_APPLIED) {
        a->n_withdrawals += r.type == COMMAND_WITHDRAW ? 1 : 0;
        a->n_ends += record_ends_withdrawal(&r) ? 1 : 0;
    }
    if (audit_postings(a, &r, fault) != 0 || audit_bonus_of_record(a, &r, fault) != 0 ||
        audit_links_of_record(a, &r, fault) != 0) {
        return -1;
    }
    const struct id_space ids = {r.principal,
                                 .player = read->has_ids_per_player ? r.player : slice_of(NULL)};

    audit_advance(&a->watch, AUDIT_RECORD_WORK);
    return audit_index_bet(a, ids, &r, read->bet_hash, fault);
}

static int replay_piece(struct audit *a, void *context, const void *memory, struct fault *fault)
{
    const struct piece *piece = memory;

    (void)context;
    for (size_t i = 0; i < piece->n_read; i++) {
        prefetch_after(a, piece, i);
        if (replay_record(a, &piece->records[i], fault) != 0 ||
            audit_go_on(&a->watch, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

int audit_ledger(struct audit *a, struct fault *fault)
{
    const uint64_t share = a->pool == NULL ? 0 : MIN(a->state->seq / PIECES_MIN, PIECE_RECORDS_MAX);
    struct progress progress = {1, MAX(share, PIECE_RECORDS_MIN)};
    const struct audit_stage stage = {sizeof(struct piece) +
                                          progress.piece_records * sizeof(struct read_record),
                                      &progress, plan, read_piece, replay_piece};

    if (audit_in_pieces(a, &stage, fault) != 0) {
        return -1;
    }
    if (memcmp(a->chain, a->state->hash, HASH_BYTES) != 0) {
        return fault_set(fault, "audit: the head is not the last record's hash");
    }
    return 0;
}
