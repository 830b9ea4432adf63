/* Verifies the idempotency table: each record has exactly one row, under its own id. Without its
 * row, a transaction's retry would move the money again. The Bloom filter of ids must know every
 * row too, because a lookup skips an id that the filter lacks.
 *
 * Reading the record of every row would cost a random read for each. Most rows hold only a seq, so
 * the rows are compared with the ledger as a multiset hash of id and seq (audit_sum). A row is
 * checked against its record only if the row links to another record, or if the replay has marked
 * its seq.
 *
 * A hash that differs does not say which row is wrong. The audit is then repeated with by_lookup,
 * which checks every row against its record. */
#include "statemachine/verify/audit_private.h"

static audit_sum hash_of_row(const struct audit *a, struct id_space ids, struct slice id,
                             uint64_t seq)
{
    const struct slice names[] = {ids.principal, ids.player, id, {"/", ids.derived}};

    return audit_hash_names(a, names, seq);
}

/* A damaged row can name any seq. Such a row is always checked, so it needs no mark. */
void audit_ids_mark(struct audit *a, uint64_t seq)
{
    if (seq <= a->state->seq) {
        a->marks[seq / 8] |= (uint8_t)(1 << seq % 8);
    }
}

static bool is_marked(const struct audit *a, uint64_t seq)
{
    return seq > a->state->seq || (a->marks[seq / 8] >> seq % 8 & 1) != 0;
}

void audit_ids_record(struct audit *a, struct id_space ids, const struct record *r)
{
    char place[RECORD_ID_MAX];

    ids.derived = record_id_suffix(r) != NULL;
    a->ids_sum -= hash_of_row(a, ids, transaction_place(r, place), r->seq);
}

static bool belongs(const struct record *r, const struct id_space *ids)
{
    return slice_equal(r->principal, ids->principal) &&
           (ids->player.len == 0 || slice_equal(r->player, ids->player));
}

/* The id of an atomic call: of all its items' records, or of the one that refused it. */
static int audit_call(const struct audit *a, const struct id_space *ids,
                      const struct transaction *t, struct fault *fault)
{
    struct record r;
    uint64_t seq = t->seq;
    bool applied;

    do {
        if (state_record(a->state, seq, &r, fault) != 0) {
            return -1;
        }
        applied = verdict_is_success(r.verdict);
        if (!belongs(&r, ids) || (applied ? seq > t->rolled_by : seq != t->seq)) {
            return audit_wrong(fault, seq, "the idempotency table names it for another id");
        }
    } while (applied && seq++ < t->rolled_by);
    return 0;
}

static bool ends_with(struct slice text, struct slice end)
{
    return text.len > end.len && memcmp(text.base + text.len - end.len, end.base, end.len) == 0;
}

static void count_row(struct audit *a, struct id_space ids, struct slice id,
                      const struct transaction *t)
{
    a->ids_sum += hash_of_row(a, ids, id, t->seq);
    a->n_transactions++;
    audit_index_row(a, t);
    audit_advance(&a->watch, AUDIT_ID_WORK);
}

static int check_against_ledger(struct audit *a, struct id_space ids, struct slice id,
                                const struct transaction *t, struct fault *fault)
{
    struct id_space proper;
    char place[RECORD_ID_MAX];
    struct record r;

    if (state_id_space(a->state, ids.principal, slice_of("any"), &proper, fault) != 0 ||
        (t->seq != 0 && state_record(a->state, t->seq, &r, fault) != 0)) {
        return -1;
    }
    if ((ids.player.len > 0) != (proper.player.len > 0 && (t->seq == 0 || r.player.len > 0))) {
        return fault_set(fault, "audit: id %.*s is not where the ids of %.*s are unique",
                         (int)id.len, id.base, (int)ids.principal.len, ids.principal.base);
    }
    if (ids.derived && ends_with(id, slice_of("/items"))) {
        return audit_call(a, &ids, t, fault);
    }
    if (t->seq != 0) {
        if (!slice_equal(transaction_place(&r, place), id) && !ids.derived) {
            return audit_call(a, &ids, t, fault);
        }
        if (!belongs(&r, &ids) || !slice_equal(transaction_place(&r, place), id)) {
            return audit_wrong(fault, t->seq, "the idempotency table names it for another id");
        }
        if (audit_links_of_row(a, &r, t, fault) != 0 ||
            (t->rolled_by != 0 && audit_index_reversed(a, ids, &r, fault) != 0)) {
            return -1;
        }
        count_row(a, ids, id, t);
    }
    if (t->rolled_by != 0) {
        if (state_record(a->state, t->rolled_by, &r, fault) != 0) {
            return -1;
        }
        if ((r.type != COMMAND_ROLLBACK && r.type != COMMAND_REVERSAL) || !belongs(&r, &ids) ||
            !slice_equal(r.original, id)) {
            return audit_wrong(fault, t->rolled_by,
                               "it is said to roll back what it does not name");
        }
    }
    return 0;
}

static int audit_row(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct id_space ids;
    struct slice id;
    struct transaction t;

    if (transaction_decode(key, value, &ids, &id, &t, fault) != 0) {
        return -1;
    }
    if (a->unseen) {
        return fault_set(fault, "audit: the filter of seen ids does not know '%.*s'", (int)id.len,
                         id.base);
    }
    if (a->by_lookup || is_marked(a, t.seq) || audit_row_has_links(&t)) {
        return check_against_ledger(a, ids, id, &t, fault);
    }
    count_row(a, ids, id, &t);
    return 0;
}

int audit_ids(struct audit *a, struct fault *fault)
{
    uint64_t n;

    if (audit_each(a, TABLE_TRANSACTION, audit_row, &n, fault) != 0) {
        return -1;
    }
    if (!a->by_lookup) {
        return a->ids_sum == 0 ? 0 : AUDIT_SUM_DIFFERS;
    }
    if (a->n_transactions != a->state->seq) {
        return fault_set(fault, "audit: %llu ids were decided, the ledger has %llu records",
                         (unsigned long long)a->n_transactions, (unsigned long long)a->state->seq);
    }
    return 0;
}
