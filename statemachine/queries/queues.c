/* Makes the lists of staff's four queues fast: pending withdrawals, held wins, closed accounts with
 * funds, and unallocated payments.
 *
 * The tables of these queues also keep every item that has ended, so a scan would mostly read old
 * rows. Each queue therefore has a partial index in memory of the keys that may be open
 * (store/partial_index.h), and its list visits only those keys.
 *
 * - A put that can open an item adds its key (state_partial_index).
 * - After a start, another thread finds the older keys in a checkpoint (machine_read_queues), and
 *   the loop then merges them in. Until then a list scans its whole table.
 * - The loop checks a few keys at a time, and removes those of ended items (machine_tidy_queues).
 *
 * A list still reads the state for each key, so a key too many costs only time.
 *
 * A partial index is also filled anew after a snapshot install, a reset of the ledger's clock, and
 * an overflow at 32,768 items. After a reset of the clock, that can take a hundred times as long as
 * after a start. A held settle that wins have replaced stays on its list, because the rollback of
 * such a win can hold it again. */
#include "statemachine/machine_private.h"
#include "statemachine/state/index.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/store/scan.h"

constexpr int CHECKS_AT_ONCE = 16; /* keys of each queue; bets wait during the checks */

/* Whether the item of a row may be open, now or later without another put: 1, 0 or -1. */
typedef int open_fn(const struct state *s, struct slice key, struct slice value,
                    struct fault *fault);

static bool is_pending(const struct state *s, const struct hold *hold)
{
    return hold->closed_by == 0 && hold->expires_at_ms > s->clock_ms;
}

/* A held settle counts as open even after wins have replaced it, because a rollback of those wins
 * makes it a held win again. */
static int is_open_hold(const struct state *s, struct slice key, struct slice value,
                        struct fault *fault)
{
    struct transaction row;
    struct id_space ids;
    struct record r;
    struct hold hold;
    int rc;

    (void)value;
    if (state_record(s, index_position(key), &r, fault) != 0 ||
        state_id_space(s, r.principal, r.player, &ids, fault) != 0) {
        return -1;
    }
    if (r.held) {
        rc = state_transaction_of(s, &r, &row, fault);
        return rc == 1 ? row.rolled_by == 0 && row.released_by == 0 : rc;
    }
    rc = state_hold(s, ids, r.id, &hold, fault);
    return rc == 1 ? is_pending(s, &hold) : rc;
}

int player_is_closed_with_funds(const struct state *s, struct slice name, const struct player *p,
                                struct fault *fault)
{
    for (uint8_t i = 0; p->closed && i < p->n_held; i++) {
        struct purse purse;

        if (state_purse(s, name, p->held[i], &purse, fault) < 0) {
            return -1;
        }
        if (purse.balance_minor != purse.debt_minor || purse_held(&purse) != 0) {
            return 1;
        }
    }
    return 0;
}

static int is_open_account(const struct state *s, struct slice key, struct slice value,
                           struct fault *fault)
{
    struct player p;
    const int rc = state_player(s, key, &p, fault);

    (void)value;
    return rc == 1 ? player_is_closed_with_funds(s, key, &p, fault) : rc;
}

static int is_open_payment(const struct state *s, struct slice key, struct slice value,
                           struct fault *fault)
{
    struct unallocated payment;
    const int rc = unallocated_decode(value, &payment, fault);

    (void)s, (void)key;
    return rc == 1 ? unallocated_matches(&payment, UNALLOCATED_UNRESOLVED) : rc;
}

static const struct {
    enum store_table table;
    open_fn *is_open;
} queues[QUEUES] = {
    [QUEUE_WITHDRAWALS] = {TABLE_INDEX, is_open_hold},
    [QUEUE_HELD_WINS] = {TABLE_INDEX, is_open_hold},
    [QUEUE_CLOSED_ACCOUNTS] = {TABLE_PLAYER, is_open_account},
    [QUEUE_PAYMENTS] = {TABLE_DIALECT, is_open_payment},
};

/* Removes the key from the partial index if its item has ended. A key may also have no row at all,
 * if its put was in a draft that was dropped. */
int queue_check(struct state *s, enum queue queue, struct slice key, uint64_t ledger_ms,
                struct fault *fault)
{
    const uint64_t clock_ms = s->clock_ms;
    struct slice value;

    /* A query's clock can be ahead of ledger time. A withdrawal that has expired only by that clock
     * can still be kept by a confirmation, so ledger time decides. */
    s->clock_ms = ledger_ms;
    int rc = layers_get(&s->layers, queues[queue].table, key, &value, fault);

    if (rc == 1) {
        rc = queues[queue].is_open(s, key, value, fault);
    }
    s->clock_ms = clock_ms;
    if (rc == 0) {
        partial_index_remove(&s->partial_indexes[queue],
                             partial_index_find(&s->partial_indexes[queue], key));
    }
    return rc < 0 ? -1 : 0;
}

int machine_tidy_queues(struct machine *m, struct fault *fault)
{
    for (enum queue queue = QUEUE_NONE + 1; queue < QUEUES && !m->broken; queue++) {
        struct partial_index *list = &m->state.partial_indexes[queue];

        for (int n = 0; n < CHECKS_AT_ONCE && list->checks_due > 0; n++) {
            const size_t at = list->next_check % partial_index_count(list);

            list->checks_due--;
            list->next_check = at + 1;
            if (queue_check(&m->state, queue, partial_index_at(list, at), m->state.clock_ms,
                            fault) != 0) {
                m->broken = true;
                return -1;
            }
            layers_release(&m->state.layers);
        }
    }
    return 0;
}

/* Adds the row's key to `found` if its item is open. Withdrawals are many, so they are found by a
 * scan of TABLE_HOLD, which reads in the order of the disk. The scan of their index would need
 * random lookups for each. */
static int sift_row(const struct state *s, enum queue queue, struct slice key, struct slice value,
                    struct partial_index *found, struct fault *fault)
{
    struct hold hold;
    const int rc = queue == QUEUE_WITHDRAWALS ? hold_decode(s, value, &hold, fault)
                                              : queues[queue].is_open(s, key, value, fault);

    if (queue == QUEUE_WITHDRAWALS && rc == 0 && is_pending(s, &hold)) {
        const struct index_key own =
            index_key(INDEX_WITHDRAWAL, slice_of(NULL), slice_of(NULL), hold.seq);

        partial_index_add(found, (struct slice){own.bytes, sizeof own.bytes}, s->seq);
    } else if (rc == 1) {
        partial_index_add(found, key, s->seq);
    }
    return rc < 0 ? -1 : 0;
}

/* Collects the keys of a queue's open items. If the partial index overflows, found->is_whole ends
 * up false. After a stop or an error, the caller must not use the result. */
static int sift(const struct state *s, enum queue queue, struct partial_index *found,
                const atomic_bool *stop, struct fault *fault)
{
    const struct slice none = slice_of("");
    const struct index_key wins = index_key(INDEX_HELD_WIN, none, none, 0);
    char buffer[STORE_KEY_MAX];
    const struct slice prefixes[QUEUES] = {
        [QUEUE_HELD_WINS] = {wins.bytes, INDEX_NAMES_BYTES},
        [QUEUE_PAYMENTS] = unallocated_key(none, none, buffer),
    };
    struct slice key, value;
    struct scan scan;
    int rc = 1;

    partial_index_release(found);
    found->is_whole = true;
    scan_open_part(&scan, &s->layers, queue == QUEUE_WITHDRAWALS ? TABLE_HOLD : queues[queue].table,
                   prefixes[queue], none, 1);
    while (found->is_whole && !*stop && (rc = scan_next(&scan, &key, &value, fault)) == 1 &&
           (rc = sift_row(s, queue, key, value, found, fault)) == 0) {
        scan_release(&scan);
    }
    scan_close(&scan);
    return rc < 0 ? -1 : 0;
}

bool machine_may_read_queues(const struct machine *m)
{
    bool lacks = false;

    for (enum queue queue = QUEUE_NONE + 1; queue < QUEUES; queue++) {
        lacks = lacks || !m->state.partial_indexes[queue].is_whole;
    }
    return lacks;
}

int machine_read_queues(struct machine *m, const atomic_bool *stop, struct fault *fault)
{
    struct machine *view;
    int rc = 0;

    if (machine_view(m, &view, fault) != 0) {
        return 0; /* the store has no view to spare now */
    }
    m->found_seq = view->state.seq;
    for (enum queue queue = QUEUE_NONE + 1; queue < QUEUES && rc == 0; queue++) {
        rc = sift(&view->state, queue, &m->found[queue], stop, fault);
    }
    machine_close(view);
    return rc < 0 ? -1 : !*stop;
}

void machine_end_read_queues(struct machine *m)
{
    for (enum queue queue = QUEUE_NONE + 1; queue < QUEUES; queue++) {
        struct partial_index *found = &m->found[queue], *list = &m->state.partial_indexes[queue];

        if (found->is_whole && !list->is_whole && m->found_seq >= list->whole_seq) {
            for (size_t i = 0; i < partial_index_count(list); i++) {
                partial_index_add(found, partial_index_at(list, i), m->state.seq);
            }
            partial_index_release(list);
            *list = *found;
            *found = (struct partial_index){0};
        }
        partial_index_release(found);
    }
}
