/* QUERY_CLAIM says which shard owns an id, and QUERY_SWEEP lists the ids that this shard has. See
 * types/shard/claim.h. */
#include "statemachine/queries/index_search.h"
#include "statemachine/queries/queries_shard.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/payment_scan.h"
#include "statemachine/types/texts.h"

enum {
    RECORDS_SCANNED_MAX = 4096, /* bounds the time of one query */
    RECORDS_BEFORE_INDEX = 500, /* if these fill a page, opening the index would cost more */
};

int query_claim(struct state *s, const struct query *q, struct bytes *out, struct fault *fault)
{
    struct cursor in = cursor_of(q->payload.base, q->payload.len);
    const struct claimed_id claim = claim_take(&in);
    struct claim_status status = {0};
    struct shard_identity shard;

    if (state_shard_identity(s, &shard, fault) != 0 ||
        (!in.failed && state_claim(s, &claim, shard.self, &status.owner, fault) != 0)) {
        return -1;
    }
    /* For a gateway without shared_ids, the directory has only the payments that staff booked.
     * Every other shard then counts as unswept, so that the caller asks them all. */
    int listed = in.failed || claim.kind == CLAIM_GRANT
                     ? 1
                     : state_claims_payments(s, claim.principal, fault);

    if (listed < 0) {
        return -1;
    }
    status.epoch = shard.epoch;
    for (unsigned other = SHARD_HOME + 1; shard.self == SHARD_HOME && other <= shard.count;
         other++) {
        struct sweep sweep;

        if (state_sweep(s, other, shard.epoch, &sweep, fault) != 0) {
            return -1;
        }
        status.unswept |= listed && sweep.seq == SWEEP_DONE ? 0 : SHARD_BIT(other);
        if (other == q->seq) {
            status.sweep = sweep;
        }
    }
    claim_status_append(out, &status);
    return 0;
}

/* The new position borrows from `last`. */
static int sweep_grants(const struct state *s, struct sweep *at, char last[static STORE_KEY_MAX],
                        struct bytes *claims, struct fault *fault)
{
    char after[STORE_KEY_MAX];
    struct slice key, value;
    struct scan scan;
    int rc = 1;

    scan_open_part(&scan, &s->layers, TABLE_DIALECT, slice_of("g"),
                   dialect_key('g', at->provider, at->grant, after), CLAIM_PAGE_MAX);
    for (unsigned n = 0; n < CLAIM_PAGE_MAX && (rc = scan_next(&scan, &key, &value, fault)) == 1;
         n++) {
        struct cursor names = cursor_of(memcpy(last, key.base + 1, key.len - 1), key.len - 1);

        at->provider = text_take(&names);
        at->grant = (struct slice){(const char *)names.at, names.left};
        claim_append(claims, &(struct claimed_id){CLAIM_GRANT, at->provider, at->grant});
    }
    scan_close(&scan);
    if (rc == 0) {
        *at = (struct sweep){.seq = 1};
    }
    return rc < 0 ? -1 : 0;
}

struct ledger_sweep {
    const struct state *state;
    bool all_unallocated;
    struct bytes *claims;
    unsigned n_claims;
    struct fault *fault;
};

static int sweep_record(struct ledger_sweep *w, uint64_t seq)
{
    struct slice sealed;
    struct record r;
    int rc = state_sealed(w->state, seq, &sealed, w->fault);

    if (rc < 0 || (rc == 1 && !sealed_may_be_payment(sealed))) {
        return rc < 0 ? -1 : 0;
    }
    rc = state_record(w->state, seq, &r, w->fault);
    if (rc == 0 && (r.type == COMMAND_DEPOSIT || r.type == COMMAND_UNALLOCATED)) {
        rc = w->all_unallocated && r.type == COMMAND_UNALLOCATED
                 ? 1
                 : state_claims_payment(w->state, r.gateway,
                                        r.type == COMMAND_DEPOSIT && r.actor.len > 0, w->fault);
    }
    if (rc == 1) {
        claim_append(w->claims,
                     &(struct claimed_id){CLAIM_PAYMENT, r.gateway,
                                          r.type == COMMAND_DEPOSIT ? r.id : r.original});
        w->n_claims++;
    }
    return rc < 0 ? -1 : 0;
}

/* Adds the gateways whose own deposits need claims. That can change, so the index has them all. */
static int add_gateways(const struct state *s, struct index_search *search, struct fault *fault)
{
    struct slice name, value;
    struct scan scan;
    int rc;

    scan_open(&scan, &s->layers, TABLE_PRINCIPAL);
    while ((rc = scan_next(&scan, &name, &value, fault)) == 1 &&
           (rc = state_claims_payments(s, name, fault)) >= 0) {
        if (rc == 1) {
            index_search_add(search, name);
        }
    }
    scan_close(&scan);
    return rc;
}

/* Fills the rest of the page from INDEX_CLAIMABLE, and advances *seq. */
static int sweep_index(struct ledger_sweep *w, uint64_t *seq)
{
    struct index_search search = {INDEX_CLAIMABLE, .from = *seq, .to = w->state->seq};
    size_t i = 0;

    index_search_add(&search, slice_of(NULL));
    if (add_gateways(w->state, &search, w->fault) != 0) {
        bytes_release(&search.starts);
        return -1;
    }
    if (index_search_run(&search, w->state, w->fault) != 0) {
        return -1;
    }
    for (; i < search.n && w->n_claims < CLAIM_PAGE_MAX; i++) {
        if (sweep_record(w, search.positions[i]) != 0) {
            return -1;
        }
        *seq = search.positions[i] + 1;
    }
    if (i == search.n && search.n < INDEX_SEARCH_MAX) {
        *seq = search.to + 1;
    }
    return 0;
}

static int sweep_ledger(const struct state *s, bool all_unallocated, struct sweep *at,
                        struct bytes *claims, struct fault *fault)
{
    struct ledger_sweep w = {s, all_unallocated, claims, .fault = fault};
    const bool is_indexed = index_has_level_11(s, at->seq);
    unsigned left = is_indexed ? RECORDS_BEFORE_INDEX : RECORDS_SCANNED_MAX;

    for (; at->seq <= s->seq && left > 0 && w.n_claims < CLAIM_PAGE_MAX; left--) {
        if (sweep_record(&w, at->seq++) != 0) {
            return -1;
        }
    }
    if (is_indexed && at->seq <= s->seq && w.n_claims < CLAIM_PAGE_MAX &&
        sweep_index(&w, &at->seq) != 0) {
        return -1;
    }
    if (at->seq > s->seq) {
        at->seq = SWEEP_DONE;
    }
    return 0;
}

int query_sweep(const struct state *s, const struct query *q, struct bytes *out,
                struct fault *fault)
{
    struct sweep at = {q->seq, q->principal, q->id};
    struct shard_identity shard;
    struct bytes claims = {0};
    char last[STORE_KEY_MAX];

    if (state_shard_identity(s, &shard, fault) != 0) {
        return -1;
    }
    int rc = at.seq == 0 ? sweep_grants(s, &at, last, &claims, fault)
                         : sweep_ledger(s, q->limit == SWEEP_ALL_UNALLOCATED, &at, &claims, fault);

    claim_page_append(out, &(struct claim_page){shard.epoch, shard.self, true, at});
    bytes_append(out, claims.base, claims.len);
    bytes_release(&claims);
    return rc;
}
