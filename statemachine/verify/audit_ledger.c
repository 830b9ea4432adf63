/* The ledger, replayed: every posting from the first record on goes into the audit's own books, and
 * the chain is made again. What rolled back what is held against the table of ids. */
#include "statemachine/verify/audit_private.h"

int audit_wrong(struct fault *fault, uint64_t seq, const char *what)
{
    return fault_set(fault, "audit: ledger record %llu: %s", (unsigned long long)seq, what);
}

static wide_sum load_wide(const uint8_t *place)
{
    struct cursor in = cursor_of(place, sizeof(wide_sum));

    return cursor_wide(&in);
}

wide_sum audit_book(const struct audit *a, enum store_table table, struct slice key)
{
    size_t n;

    changes_of(a->books, table, &n);
    if (n == 0) {
        return 0;
    }
    uint64_t hash = changes_hash(a->state->layers.hash_key, table, key);
    const struct change *c = changes_get(a->books, table, key, hash);

    return c == NULL ? 0 : load_wide(c->value);
}

static uint8_t *book_place(struct audit *a, enum store_table table, struct slice key)
{
    static const char zero[sizeof(wide_sum)];
    uint64_t hash = changes_hash(a->state->layers.hash_key, table, key);
    struct change *c = changes_get(a->books, table, key, hash);

    if (c == NULL) {
        c = changes_put(a->books, table, key, hash, (struct slice){zero, sizeof zero});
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

enum { PLAYER_BOOKS = 3 };

/* Starts loading the slots of the books that every record of a player needs. */
static void prefetch_books(const struct audit *a, const struct record *r,
                           uint64_t hashes[static PLAYER_BOOKS])
{
    const struct account own = {ACCOUNT_PLAYER, r->player}, debt = {ACCOUNT_DEBT, r->player};
    const uint8_t *hash_key = a->state->layers.hash_key;
    char key[STORE_KEY_MAX];

    hashes[0] = changes_hash(hash_key, TABLE_PLAYER, r->player);
    hashes[1] = changes_hash(hash_key, TABLE_BALANCE, balance_key(own, r->currency, key));
    hashes[2] = changes_hash(hash_key, TABLE_BALANCE, balance_key(debt, r->currency, key));
    for (int i = 0; i < PLAYER_BOOKS; i++) {
        changes_prefetch(a->books, hashes[i]);
    }
}

static int audit_record(struct audit *a, uint64_t seq, struct fault *fault)
{
    struct slice sealed;
    struct id_space ids;
    struct record r;
    uint8_t hash[HASH_BYTES];
    uint64_t books[PLAYER_BOOKS];
    int rc = state_sealed(a->state, seq, &sealed, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 0) {
        return audit_wrong(fault, seq, "it is missing");
    }
    if (record_unseal(sealed.base, sealed.len, &r, fault) != 0) {
        return audit_wrong(fault, seq, "it can't be read");
    }
    /* The replay mostly waits for memory, so the chain is hashed while that loads. */
    prefetch_books(a, &r, books);
    const audit_sum bet = audit_bet_hash(a, &r);

    record_hash(a->chain, sealed.base, sealed.len - 2 * HASH_BYTES, hash);
    for (int i = 0; i < PLAYER_BOOKS; i++) {
        changes_prefetch_entry(a->books, books[i]);
    }
    if (r.seq != seq || memcmp(r.prev_hash, a->chain, HASH_BYTES) != 0 ||
        memcmp(r.hash, hash, HASH_BYTES) != 0) {
        return audit_wrong(fault, seq, "the hash chain is broken here: it was changed afterwards");
    }
    memcpy(a->chain, hash, HASH_BYTES);
    if (state_id_space(a->state, r.principal, r.player, &ids, fault) != 0) {
        return -1;
    }
    audit_ids_record(a, ids, &r);
    if (r.previous != (r.player.len == 0 ? 0 : audit_book_put(a, TABLE_PLAYER, r.player, seq))) {
        return audit_wrong(fault, seq, "its link is not the player's record before it");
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
    audit_advance(&a->watch, AUDIT_RECORD_WORK);
    return audit_index_record(a, ids, &r, bet, fault);
}

int audit_ledger(struct audit *a, struct fault *fault)
{
    uint64_t seq;

    for (seq = 1; seq <= a->state->seq; seq++) {
        layers_release(&a->state->layers);
        if (audit_record(a, seq, fault) != 0 || audit_go_on(&a->watch, fault) != 0) {
            return -1;
        }
    }
    if (memcmp(a->chain, a->state->hash, HASH_BYTES) != 0) {
        return fault_set(fault, "audit: the head is not the last record's hash");
    }
    return 0;
}
