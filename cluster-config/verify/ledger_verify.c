/* The replay keeps its balances in a hash table of GLib's, by "account currency"; the
 * ids seen are kept as hashes and compared at the end, by sorting in temporary files. */
#include "cluster-config/verify/ledger_verify.h"

#include <assert.h>
#include <glib.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "statemachine/files/sorter.h"
#include "statemachine/base/alloc.h"
#include "statemachine/types/misstated.h"
#include "statemachine/types/money.h"

enum { NODE_KEY_MAX = ACCOUNT_TEXT_MAX + ID_MAX + 2, ID_HASH_BYTES = 16 };

struct node {
    wide_sum balance_minor;     /* of an account in a currency */
    wide_sum debt_minor;        /* beside a player's balance */
    uint64_t last_seq;          /* of a player, under "player:NAME" alone */
    size_t total;               /* index of its currency's total */
    enum ids_scope scope;       /* of a principal, under "ids:NAME" */
    struct bonus_totals totals; /* under "totals:PLAYER", a line feed and the id of the bonus */
    char key[];
};

struct ledger_verifier {
    uint64_t seq, at_ms;
    uint8_t hash[HASH_BYTES];
    uint64_t action; /* the newest that a record holds; 0: none */
    uint8_t action_hash[HASH_BYTES];
    GHashTable *nodes; /* by their keys */
    size_t n_accounts;
    struct audit_total *totals;
    size_t n_totals;
    struct sorter *seen;  /* for each record the hash of its id, and its seq; NULL: none yet */
    struct bytes scratch; /* canonical bytes of the record in hand */
    struct misstated misstated;
    struct fault *warning; /* NULL: a misstated record is an error */
};

/* Players choose their ids, and could easily make many collide under g_str_hash. */
static guint hash_key(gconstpointer key)
{
    static const uint8_t seed[crypto_shorthash_KEYBYTES] = {0};
    uint8_t hash[crypto_shorthash_BYTES];

    crypto_shorthash(hash, key, strlen(key), seed);
    return load_le32(hash);
}

struct ledger_verifier *ledger_verifier_new(void)
{
    struct ledger_verifier *v = xcalloc(1, sizeof *v);

    v->nodes = g_hash_table_new_full(hash_key, g_str_equal, NULL, free);
    bytes_init(&v->scratch);
    return v;
}

void ledger_verifier_free(struct ledger_verifier *v)
{
    if (v != NULL) {
        g_hash_table_destroy(v->nodes);
        sorter_close(v->seen);
        bytes_release(&v->scratch);
        free(v->totals);
        free(v);
    }
}

void ledger_verifier_allow_merges(struct ledger_verifier *v, struct fault *warning)
{
    v->warning = warning;
}

uint64_t ledger_verifier_head(const struct ledger_verifier *v, uint8_t hash[HASH_BYTES])
{
    memcpy(hash, v->hash, HASH_BYTES);
    return v->seq;
}

uint64_t ledger_verifier_actions(const struct ledger_verifier *v, uint8_t hash[HASH_BYTES])
{
    memcpy(hash, v->action_hash, HASH_BYTES);
    return v->action;
}

size_t ledger_verifier_accounts(const struct ledger_verifier *v)
{
    return v->n_accounts;
}

size_t ledger_verifier_totals(const struct ledger_verifier *v, const struct audit_total **totals)
{
    *totals = v->totals;
    return v->n_totals;
}

/* Names the record in front of what is wrong with it. */
static int broken(const struct record *r, struct fault *fault, const char *what)
{
    return fault_set(fault, "seq %" PRIu64 " (id %.*s): %s", r->seq, (int)r->id.len, r->id.base,
                     what);
}

/* NULL if there is none. */
static struct node *find(const struct ledger_verifier *v, const char *key)
{
    return g_hash_table_lookup(v->nodes, key);
}

/* The node under `key`, made when it is new. */
static struct node *node_of(struct ledger_verifier *v, const char *key, bool *made)
{
    struct node *n = find(v, key);

    *made = n == NULL;
    if (*made) {
        n = xcalloc(1, sizeof *n + strlen(key) + 1);
        memcpy(n->key, key, strlen(key) + 1);
        g_hash_table_insert(v->nodes, n->key, n);
    }
    return n;
}

/* Ends a key of `len` bytes with an id. */
static void end_key(char key[static NODE_KEY_MAX], size_t len, struct slice id)
{
    assert(len + id.len < NODE_KEY_MAX);
    memcpy(key + len, id.base, id.len);
    key[len + id.len] = '\0';
}

static void ids_key(struct slice principal, char key[static NODE_KEY_MAX])
{
    memcpy(key, "ids:", sizeof "ids:");
    end_key(key, strlen("ids:"), principal);
}

/* NULL: nothing was said of it. */
static const struct node *find_ids(const struct ledger_verifier *v, struct slice principal)
{
    char key[NODE_KEY_MAX];

    ids_key(principal, key);
    return find(v, key);
}

bool ledger_verifier_knows(const struct ledger_verifier *v, struct slice principal)
{
    return find_ids(v, principal) != NULL;
}

void ledger_verifier_ids(struct ledger_verifier *v, struct slice principal, enum ids_scope scope)
{
    char key[NODE_KEY_MAX];
    bool made;

    ids_key(principal, key);
    node_of(v, key, &made)->scope = scope;
}

static size_t total_of(struct ledger_verifier *v, const struct record *r)
{
    struct audit_total *t;
    size_t i = 0;

    while (i < v->n_totals && !slice_is(r->currency, v->totals[i].currency)) {
        i++;
    }
    if (i == v->n_totals) {
        v->totals = xreallocarray(v->totals, i + 1, sizeof *t);
        t = &v->totals[v->n_totals++];
        memset(t, 0, sizeof *t);
        memcpy(t->currency, r->currency.base, r->currency.len);
        t->scale = r->scale;
    }
    return i;
}

static void account_key(struct account a, struct slice currency, char key[static NODE_KEY_MAX])
{
    const size_t len = (size_t)account_format(a, key);

    key[len] = '\t';
    end_key(key, len + 1, currency);
}

/* The account's node in the record's currency. */
static struct node *account_of(struct ledger_verifier *v, struct account a, const struct record *r)
{
    char key[NODE_KEY_MAX];
    bool made;
    struct node *n;

    account_key(a, r->currency, key);
    n = node_of(v, key, &made);
    if (made) {
        n->total = total_of(v, r);
        v->n_accounts++;
    }
    return n;
}

/* Chain, order, clock and links. */
static int check_place(struct ledger_verifier *v, const struct record *r, struct fault *fault)
{
    uint8_t hash[HASH_BYTES];
    char key[NODE_KEY_MAX];
    bool made;

    if (r->seq != v->seq + 1) {
        return fault_set(fault, "seq %" PRIu64 " follows seq %" PRIu64 ": expected seq %" PRIu64,
                         r->seq, v->seq, v->seq + 1);
    }
    if (memcmp(r->prev_hash, v->hash, HASH_BYTES) != 0) {
        return broken(r, fault, "prev_hash is not the hash of the record before it");
    }
    bytes_clear(&v->scratch);
    record_encode(r, &v->scratch);
    record_hash(r->prev_hash, v->scratch.base, v->scratch.len, hash);
    if (memcmp(r->hash, hash, HASH_BYTES) != 0) {
        return broken(r, fault, "hash is not the hash of its content: the content was changed");
    }
    if (r->at_ms < v->at_ms) {
        return broken(r, fault, "is dated before the record before it");
    }
    if (r->action != 0 && r->action <= v->action) {
        return broken(r, fault, "holds an action that is not newer than those held before");
    }
    account_format((struct account){ACCOUNT_PLAYER, r->player}, key);
    struct node *player = node_of(v, key, &made);
    if (r->previous != player->last_seq) {
        return fault_set(fault,
                         "seq %" PRIu64 " (id %.*s): previous is %" PRIu64
                         ", the player's record before it is %" PRIu64,
                         r->seq, (int)r->id.len, r->id.base, r->previous, player->last_seq);
    }
    player->last_seq = r->player.len > 0 ? r->seq : 0;
    return 0;
}

/* One side of a posting: the replayed balance changes and must be the stated one. */
static int move(struct ledger_verifier *v, const struct record *r, struct account a, int64_t change,
                wide_sum stated, struct fault *fault)
{
    struct node *n = account_of(v, a, r);
    char name[ACCOUNT_TEXT_MAX], have[AMOUNT_TEXT_MAX], want[AMOUNT_TEXT_MAX];

    account_format(a, name);
    n->balance_minor += change;
    if (n->balance_minor != stated) {
        money_format(stated, r->scale, have);
        money_format(n->balance_minor, r->scale, want);
        return fault_set(fault, "seq %" PRIu64 " (id %.*s): states %s for %s, the replay has %s",
                         r->seq, (int)r->id.len, r->id.base, have, name, want);
    }
    if ((a.kind == ACCOUNT_PLAYER || a.kind == ACCOUNT_BONUS) && n->balance_minor < 0) {
        return fault_set(fault, "seq %" PRIu64 " (id %.*s): %s is below zero", r->seq,
                         (int)r->id.len, r->id.base, name);
    }
    return 0;
}

static bool states_books_of(const struct record *r, const struct node *player)
{
    return player->balance_minor == r->balance_minor && player->debt_minor == r->debt_minor;
}

/* Zeros are those of a currency that the player has not used on this shard. */
static bool states_any_books(const struct ledger_verifier *v, const struct record *r)
{
    char key[NODE_KEY_MAX];

    for (size_t i = 0; i < v->n_totals; i++) {
        account_key((struct account){ACCOUNT_PLAYER, r->player}, slice_of(v->totals[i].currency),
                    key);
        const struct node *player = find(v, key);

        if (player != NULL && states_books_of(r, player)) {
            return true;
        }
    }
    return r->balance_minor == 0 && r->debt_minor == 0;
}

static int check_player(struct ledger_verifier *v, const struct record *r, struct fault *fault)
{
    struct node *own = account_of(v, (struct account){ACCOUNT_PLAYER, r->player}, r);

    for (uint8_t i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        own->debt_minor += p->debit.kind == ACCOUNT_DEBT ? p->amount_minor : 0;
        own->debt_minor -= p->credit.kind == ACCOUNT_DEBT ? p->amount_minor : 0;
    }
    if (states_books_of(r, own)) {
        return 0;
    }
    if (v->warning != NULL && misstated_is_possible(r) && states_any_books(v, r)) {
        misstated_add(&v->misstated, r->seq, v->warning);
        return 0;
    }
    return own->balance_minor != r->balance_minor
               ? broken(r, fault, "states another balance of the player than the replay has")
               : broken(r, fault, "states another debt of the player than the replay has");
}

static const char *check_bonus(struct ledger_verifier *v, const struct record *r)
{
    char key[NODE_KEY_MAX];
    bool made;

    if (r->bonus.id.len == 0) {
        return NULL;
    }
    snprintf(key, sizeof key, "totals:%.*s\n%.*s", (int)r->player.len, r->player.base,
             (int)r->bonus.id.len, r->bonus.id.base);
    return bonus_totals_add(&node_of(v, key, &made)->totals, r);
}

static int check_money(struct ledger_verifier *v, const struct record *r, struct fault *fault)
{
    const char *error = record_check_postings(r);
    size_t total = total_of(v, r);

    if (v->totals[total].scale != r->scale) {
        return broken(r, fault, "has another scale than its currency had before");
    }
    for (uint8_t i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];
        bool same = p->debit.kind == p->credit.kind && slice_equal(p->debit.name, p->credit.name);

        if (p->amount_minor <= 0 || same) {
            return broken(r, fault, "has a posting that is not above zero between two accounts");
        }
        if (move(v, r, p->debit, -p->amount_minor, p->debit_balance_minor, fault) != 0 ||
            move(v, r, p->credit, p->amount_minor, p->credit_balance_minor, fault) != 0) {
            return -1;
        }
    }
    if (r->player.len > 0 && check_player(v, r, fault) != 0) {
        return -1;
    }
    error = error != NULL ? error : check_bonus(v, r);
    return error == NULL ? 0 : broken(r, fault, error);
}

static int remember_id(struct ledger_verifier *v, const struct record *r, struct fault *fault)
{
    /* A withdrawal ends once, in a namespace of its own: a client may well call a bet "w:confirm".
     * An end that was refused (the gateway's balance has no room) ended nothing, and stands apart.
     */
    bool ended = record_ends_withdrawal(r);
    struct slice id = ended ? r->original : r->id;
    const struct node *ids = find_ids(v, r->principal);
    crypto_generichash_state state;
    uint8_t hash[ID_HASH_BYTES];

    crypto_generichash_init(&state, NULL, 0, ID_HASH_BYTES);
    crypto_generichash_update(&state, (const uint8_t *)r->principal.base, r->principal.len);
    if (ids != NULL && ids->scope == IDS_PER_PLAYER) {
        crypto_generichash_update(&state, (const uint8_t *)"@", 1);
        crypto_generichash_update(&state, (const uint8_t *)r->player.base, r->player.len);
    }
    crypto_generichash_update(&state,
                              (const uint8_t *)(ended                         ? "\1"
                                                : record_id_suffix(r) != NULL ? "\2"
                                                                              : "\3"),
                              1);
    crypto_generichash_update(&state, (const uint8_t *)id.base, id.len);
    crypto_generichash_final(&state, hash, ID_HASH_BYTES);
    bytes_clear(&v->scratch);
    bytes_append(&v->scratch, hash, sizeof hash);
    sorter_append_number(&v->scratch, r->seq);
    if (v->seen == NULL && (v->seen = sorter_open(fault)) == NULL) {
        return -1;
    }
    return sorter_add(v->seen, &v->scratch, fault);
}

bool ledger_verifier_steps_back(const struct ledger_verifier *v, const struct record *r)
{
    return r->at_ms < v->at_ms;
}

void ledger_verifier_clock_reset(struct ledger_verifier *v, uint64_t to_ms)
{
    v->at_ms = to_ms;
}

int ledger_verifier_add(struct ledger_verifier *v, const struct record *r, struct fault *fault)
{
    if (check_place(v, r, fault) != 0 || check_money(v, r, fault) != 0) {
        return -1;
    }
    if (remember_id(v, r, fault) != 0) {
        return LEDGER_UNCHECKED;
    }
    v->seq = r->seq;
    v->at_ms = r->at_ms;
    memcpy(v->hash, r->hash, HASH_BYTES);
    if (r->action != 0) {
        v->action = r->action;
        memcpy(v->action_hash, r->action_hash, HASH_BYTES);
    }
    return 0;
}

static int check_ids(struct ledger_verifier *v, struct fault *fault)
{
    uint8_t hash[ID_HASH_BYTES], last_hash[ID_HASH_BYTES];
    uint64_t last_seq = 0;
    struct cursor in;
    int rc = 0;

    while (v->seen != NULL && (rc = sorter_next(v->seen, &in, fault)) == 1) {
        cursor_copy(&in, hash, sizeof hash);
        const uint64_t seq = sorter_take_number(&in);

        if (last_seq != 0 && memcmp(last_hash, hash, sizeof hash) == 0) {
            return fault_set(fault,
                             "seq %" PRIu64 ": has the same provider and id as seq %" PRIu64
                             ": decided twice",
                             seq, last_seq);
        }
        memcpy(last_hash, hash, sizeof hash);
        last_seq = seq;
    }
    return rc == 0 ? 0 : LEDGER_UNCHECKED;
}

/* Of one currency, by the accounts' kinds. */
struct sums {
    wide_sum players, providers, gateways, house, debts, bonuses;
};

static void add_to_sums(gpointer key, gpointer node, gpointer context)
{
    const struct node *n = node;
    struct sums *sums = context;

    /* Players' links and scopes of ids are kept in the same table, and hold no money. */
    if (strchr(key, '\t') == NULL) {
        return;
    }
    sums += n->total;
    if (strncmp(n->key, "player:", 7) == 0) {
        sums->players += n->balance_minor;
    } else if (strncmp(n->key, "provider:", 9) == 0) {
        sums->providers += n->balance_minor;
    } else if (strncmp(n->key, "gateway:", 8) == 0) {
        sums->gateways += n->balance_minor;
    } else if (strncmp(n->key, "debt:", 5) == 0) {
        sums->debts += n->balance_minor;
    } else if (strncmp(n->key, "bonus:", 6) == 0) {
        sums->bonuses += n->balance_minor;
    } else {
        sums->house += n->balance_minor;
    }
}

static int check_sums(struct ledger_verifier *v, struct fault *fault)
{
    struct sums *all = xcalloc(v->n_totals + 1, sizeof *all);
    int rc = 0;

    g_hash_table_foreach(v->nodes, add_to_sums, all);
    for (size_t i = 0; i < v->n_totals && rc == 0; i++) {
        struct audit_total *t = &v->totals[i];
        const struct sums *s = &all[i];

        t->debts_minor = s->debts;
        t->bonuses_minor = s->bonuses;
        t->players_minor = s->players;
        t->providers_minor = s->providers;
        t->gateways_minor = s->gateways;
        t->house_minor = s->house;
        if (s->players + s->providers + s->gateways + s->house + s->debts + s->bonuses != 0) {
            rc = fault_set(fault, "%s: all accounts do not add up to zero", t->currency);
        }
    }
    free(all);
    return rc;
}

int ledger_verifier_finish(struct ledger_verifier *v, struct fault *fault)
{
    const int rc = check_ids(v, fault);

    return rc != 0 ? rc : check_sums(v, fault);
}
