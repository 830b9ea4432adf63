/* Saved reconciliations (statemachine/types/staff/reconciliation.h), which the home shard keeps so
 * that staff can resolve their differences.
 *
 * The differences may not fit in one command, so a save stages them in parts, and a last command
 * publishes them with the summary. Nothing is visible before that command, so a save is all or
 * nothing. Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_API_SAVED_RECONCILIATIONS_H
#define FLORIN_API_SAVED_RECONCILIATIONS_H

#include "api/request/exchange.h"
#include "statemachine/types/staff/reconciliation.h"

/* A key with scopes needs one of these to save or resolve. */
constexpr int SCOPES_RECONCILE = SCOPE_PAYMENTS | SCOPE_CORRECTIONS;

/* A result to be saved. All slices are borrowed. */
struct saving {
    struct slice id;
    uint8_t request[HASH_BYTES];
    struct slice summary;     /* a MessagePack map */
    struct slice differences; /* MessagePack maps, each by blob_append */
    struct slice audit_note;
};

/* save.c */
[[nodiscard]] int save_authorize(struct exchange *x);
/* Returns 1 if this request is saved already, 0 if the id is free, or -1, also if another request
 * has the id. Reads only saving->id and saving->request. */
[[nodiscard]] int save_check(struct exchange *x, const struct saving *saving);
/* Saves the result. Each step may take x->timeout_ms. Returns 0, or 1 if a concurrent request has
 * saved it first, or -1. */
[[nodiscard]] int save_run(struct exchange *x, const struct saving *saving);
[[nodiscard]] int handle_reconciliation_resolve(struct exchange *x);

/* saved.c. Writes the reconciliation with its first `limit` differences into an open map. */
[[nodiscard]] int saved_write(struct exchange *x, struct slice id, uint32_t limit);
[[nodiscard]] int handle_reconciliation(struct exchange *x);
[[nodiscard]] int handle_reconciliation_list(struct exchange *x);

#endif
