/* Reads one window of the list of payments; types/payment_scan.h has the contract.
 *
 * Opening the index walks the memtables, which costs more than reading a window. So the window is
 * read first, and the index extends it only if it has few payments. */
#include "statemachine/queries/queries_payments.h"

#include <sys/param.h>

#include "statemachine/queries/index_search.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/payment_scan.h"

constexpr int FEW_PAYMENTS = QUERY_RECORDS_MAX / 50;

static int read_sealed(const struct state *s, uint64_t seq, struct slice *sealed,
                       struct fault *fault)
{
    const int rc = state_sealed(s, seq, sealed, fault);

    if (rc == 0) {
        return fault_set(fault, "state: ledger record %llu is missing", (unsigned long long)seq);
    }
    return rc < 0 ? -1 : 0;
}

/* Appends the seqs of the wanted records from `first` to `last`. */
static int read_window(const struct state *s, const struct payment_scan *wanted, uint64_t first,
                       uint64_t last, uint64_t *seqs, size_t *n, struct fault *fault)
{
    for (uint64_t seq = first; seq <= last; seq++) {
        struct slice sealed;

        if (read_sealed(s, seq, &sealed, fault) != 0) {
            return -1;
        }
        if (payment_scan_wants(wanted, sealed)) {
            seqs[(*n)++] = seq;
        }
    }
    return 0;
}

/* Lowers *first as far as the index allows, and leaves the payments passed in `older`. */
static int extend(const struct state *s, const struct payment_scan *wanted, uint64_t *first,
                  struct index_search *older, struct fault *fault)
{
    const uint64_t oldest = MAX(wanted->oldest_seq, s->level_11_seq);

    if (wanted->oldest_seq == 0 || s->level_11_seq == 0 || oldest >= *first) {
        return 0;
    }
    *older = (struct index_search){INDEX_PAYMENT, .from = *first - 1, .to = oldest};
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        if (wanted->types[type] && type_is_payment(type)) {
            index_search_add(older, slice_of(command_type_name(type)));
        }
    }
    if (index_search_run(older, s, fault) != 0) {
        return -1;
    }
    *first = older->n == INDEX_SEARCH_MAX ? older->positions[older->n - 1] : oldest;
    return 0;
}

static int add_record(struct machine *m, uint64_t seq, struct answer *a, struct fault *fault)
{
    struct slice sealed;

    if (read_sealed(&m->state, seq, &sealed, fault) != 0) {
        return -1;
    }
    bytes_append_u32(&m->records, (uint32_t)sealed.len);
    bytes_append(&m->records, sealed.base, sealed.len);
    a->n_records++;
    return 0;
}

int query_payments(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    const struct state *s = &m->state;
    const struct payment_scan wanted = payment_scan_parse(q->id);
    uint64_t first = MAX(q->seq, 1), seqs[QUERY_RECORDS_MAX];
    struct index_search older = {0};
    size_t n = 0;

    if (first > s->seq) {
        return 0;
    }
    const uint64_t last = MIN(first + q->limit - 1, s->seq);

    a->next = last < s->seq ? last + 1 : 0;
    if (read_window(s, &wanted, first, last, seqs, &n, fault) != 0 ||
        (n < FEW_PAYMENTS && extend(s, &wanted, &first, &older, fault) != 0)) {
        return -1;
    }
    int rc = add_record(m, first, a, fault);

    for (size_t i = older.n; rc == 0 && i-- > 0;) {
        rc = older.positions[i] == first ? 0 : add_record(m, older.positions[i], a, fault);
    }
    for (size_t i = 0; rc == 0 && i < n; i++) {
        rc = seqs[i] == first ? 0 : add_record(m, seqs[i], a, fault);
    }
    return rc;
}
