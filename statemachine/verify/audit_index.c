/* Verifies the secondary indexes and the bets' counts, as far as they are backfilled.
 *
 * Both grow with the ledger, so they are compared as multiset hashes: add the keyed hash of each
 * stored entry, and subtract that of each expected one. The currency index depends on when the
 * backfill ran, so it is checked by lookups instead. For that, the books' TABLE_INDEX holds each
 * player's INDEX_ONE_CURRENCY position. */
#include "statemachine/verify/audit_private.h"

#include "statemachine/state/settlement.h"

static uint64_t hash_of(const struct audit *a, const void *data, size_t len)
{
    return changes_hash(a->state->layers.hash_key, TABLE_INDEX, (struct slice){data, len});
}

static void expect(void *audit, struct slice key)
{
    struct audit *a = audit;

    a->index_sum -= hash_of(a, key.base, key.len);
}

static int mismatch(struct fault *fault)
{
    return fault_set(
        fault, "audit: the secondary indexes differ from the ledger, the actions or the sessions");
}

/* The entry must point to a record of its player. */
static int check_currency_entry(struct audit *a, struct slice key, struct fault *fault)
{
    enum index_kind kind = (uint8_t)key.base[0];
    uint64_t seq = index_position(key);
    struct index_key proper;
    struct record r;

    if (seq == 0 || seq > a->state->seq) {
        return mismatch(fault);
    }
    if (state_record(a->state, seq, &r, fault) != 0) {
        return -1;
    }
    if (kind == INDEX_ONE_CURRENCY) {
        audit_book_put(a, TABLE_INDEX, r.player, seq);
    }
    proper = index_key(kind, r.player, slice_of(NULL), seq);
    return memcmp(proper.bytes, key.base, INDEX_NAME_BYTES) == 0 ? 0 : mismatch(fault);
}

static int add_stored(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    enum index_kind kind = (uint8_t)key.base[0];

    if (kind == INDEX_PROGRESS || (kind == INDEX_SESSION && a->backfill.sessions_left)) {
        return 0;
    }
    if (key.len < INDEX_KEY_BYTES || value.len > 0) {
        return mismatch(fault);
    }
    if (kind == INDEX_CURRENCY || kind == INDEX_ONE_CURRENCY) {
        return check_currency_entry(a, key, fault);
    }
    a->index_sum += hash_of(a, key.base, key.len);
    return 0;
}

int audit_index_begin(struct audit *a, struct fault *fault)
{
    uint64_t n;

    if (index_progress(a->state, &a->backfill, fault) != 0) {
        return -1;
    }
    return audit_each(a, TABLE_INDEX, add_stored, &n, fault);
}

static int check_currency_indexed(const struct audit *a, const struct record *r,
                                  struct fault *fault)
{
    struct index_key key = index_key(INDEX_CURRENCY, r->player, r->currency, r->seq);
    struct slice value;
    struct player p;
    int rc = state_player(a->state, r->player, &p, fault);

    if (rc != 1 || p.n_held < 2 || r->seq <= (uint64_t)audit_book(a, TABLE_INDEX, r->player)) {
        return rc < 0 ? -1 : 0;
    }
    rc = layers_get(&a->state->layers, TABLE_INDEX, (struct slice){key.bytes, sizeof key.bytes},
                    &value, fault);
    if (rc == 0) {
        return audit_wrong(fault, r->seq, "it is missing from the currency index");
    }
    return rc < 0 ? -1 : 0;
}

/* Expects a rollback that found its bet reversed, and still stands, among that bet's repeats. */
static int expect_repeat(struct audit *a, struct id_space ids, const struct record *r,
                         struct fault *fault)
{
    struct transaction own = {0};
    struct entry_ref bet;
    int rc;

    if (r->type != COMMAND_ROLLBACK || r->verdict != VERDICT_APPLIED || r->amount_minor != 0 ||
        !state_is_level_3(a->state, r->seq)) {
        return 0;
    }
    rc = state_entry(a->state, ids, r->original, &bet, fault);
    if (rc < 0 || state_transaction_of(a->state, r, &own, fault) < 0) {
        return -1;
    }
    if (rc == 1 && bet.record.type == COMMAND_BET && bet.transaction.rolled_by != r->seq &&
        own.rolled_by == 0) {
        a->repeats_sum -= hash_of(a, &bet.record.seq, sizeof bet.record.seq);
    }
    return 0;
}

int audit_index_record(struct audit *a, struct record *r, struct fault *fault)
{
    struct id_space ids;
    struct entry_ref bet;
    int rc;

    index_person_keys(a->state, r, (struct index_sink){expect, a});
    if (r->seq <= a->backfill.records_left || r->player.len == 0) {
        return 0;
    }
    if (state_id_space(a->state, r->principal, r->player, &ids, fault) != 0 ||
        index_inherit_round(a->state, r, fault) != 0 || expect_repeat(a, ids, r, fault) != 0) {
        return -1;
    }
    index_record_keys(r, ids, (struct index_sink){expect, a});
    rc = settlement_of_record(a->state, ids, r, &bet, fault);
    if (rc == 1) {
        a->wins_sum -= hash_of(a, &bet.record.seq, sizeof bet.record.seq);
    }
    return rc < 0 ? -1 : check_currency_indexed(a, r, fault);
}

void audit_index_action(struct audit *a, const struct action *action)
{
    index_action_keys(a->state, action, (struct index_sink){expect, a});
}

void audit_index_session(struct audit *a, const struct session_info *session)
{
    if (!a->backfill.sessions_left) {
        index_session_keys(session, (struct index_sink){expect, a});
    }
}

void audit_index_row(struct audit *a, const struct transaction *t)
{
    uint64_t hash = hash_of(a, &t->seq, sizeof t->seq);

    a->wins_sum += t->wins * hash;
    a->repeats_sum += t->repeats * hash;
}

int audit_index_end(const struct audit *a, struct fault *fault)
{
    if (a->wins_sum != 0) {
        return fault_set(fault, "audit: a bet's count of wins differs from the ledger");
    }
    if (a->repeats_sum != 0) {
        return fault_set(fault, "audit: a bet's count of rollbacks differs from the ledger");
    }
    return a->index_sum == 0 ? 0 : mismatch(fault);
}
