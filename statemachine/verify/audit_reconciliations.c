/* Verifies the saved reconciliations. The ledger has no records from which to recompute them, so
 * each reconciliation is checked against its own row: its differences must hash to the digest that
 * was saved with them, the count of resolved differences must be right, and its summary must
 * exist. */
#include <sodium.h>

#include "statemachine/features/reconciliation/reconciliation.h"
#include "statemachine/verify/audit_private.h"

static int audit_reconciliation(struct audit *a, const struct reconciliation *r,
                                struct fault *fault)
{
    crypto_generichash_state hash;
    uint8_t content[HASH_BYTES], len[4];
    struct saved_difference d;
    unsigned n_resolved = 0;

    crypto_generichash_init(&hash, NULL, 0, HASH_BYTES);
    for (unsigned number = 1; number <= r->n_differences; number++) {
        if (state_difference(a->state, r->id, number, &d, fault) != 0 ||
            audit_go_on(&a->watch, fault) != 0) {
            return -1;
        }
        store_le32(len, (uint32_t)d.fields.len);
        crypto_generichash_update(&hash, len, sizeof len);
        crypto_generichash_update(&hash, (const uint8_t *)d.fields.base, d.fields.len);
        n_resolved += d.resolved_by.len > 0;
    }
    crypto_generichash_final(&hash, content, HASH_BYTES);
    if (memcmp(content, r->content, HASH_BYTES) != 0 || n_resolved != r->n_resolved) {
        return fault_set(fault, "audit: the differences of reconciliation %.*s have been altered",
                         (int)r->id.len, r->id.base);
    }
    return state_reconciliation_summary(a->state, r->id, &(struct slice){0}, fault);
}

int audit_reconciliations(struct audit *a, struct fault *fault)
{
    struct reconciliation_totals totals;
    struct reconciliation r;
    int rc = state_reconciliation_totals(a->state, &totals, fault);

    for (uint64_t number = 1; rc == 0 && number <= totals.last; number++) {
        rc = state_reconciliation_at(a->state, number, &r, fault) != 0
                 ? -1
                 : audit_reconciliation(a, &r, fault);
    }
    return rc;
}
