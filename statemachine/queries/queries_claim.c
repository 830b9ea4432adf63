/* QUERY_CLAIM says which shard owns an id, and QUERY_SWEEP lists the ids that this shard has. See
 * types/shard/claim.h. */
#include "statemachine/queries/queries_shard.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/texts.h"

enum { RECORDS_SCANNED_MAX = 4096 }; /* bounds the time of one query */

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

static int sweep_ledger(const struct state *s, bool all_unallocated, struct sweep *at,
                        struct bytes *claims, struct fault *fault)
{
    for (unsigned scanned = 0, n = 0;
         at->seq <= s->seq && scanned < RECORDS_SCANNED_MAX && n < CLAIM_PAGE_MAX; scanned++) {
        struct record r;
        int rc = state_record(s, at->seq++, &r, fault);

        if (rc == 0 && (r.type == COMMAND_DEPOSIT || r.type == COMMAND_UNALLOCATED)) {
            rc = all_unallocated && r.type == COMMAND_UNALLOCATED
                     ? 1
                     : state_claims_payment(s, r.gateway,
                                            r.type == COMMAND_DEPOSIT && r.actor.len > 0, fault);
        }
        if (rc < 0) {
            return -1;
        }
        if (rc == 1) {
            claim_append(claims,
                         &(struct claimed_id){CLAIM_PAYMENT, r.gateway,
                                              r.type == COMMAND_DEPOSIT ? r.id : r.original});
            n++;
        }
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
