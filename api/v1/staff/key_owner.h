/* Keeps two people from getting one name, which the ledger would show as one person.
 *
 * A new key or sign-on needs `same_owner: true` if its principal already has keys, and
 *   - the new key or an earlier one is a person's: it has staff's rights, or is a sign-on; or
 *   - the principal is cut off: each of its keys is disabled or has expired; or
 *   - the principal has a last day, and the request says nothing about the expiry.
 * So a program rotates a working key without that field, and so does a service at any time. An
 * operator's or auditor's key does not show whether a person holds it, so `same_owner: false`
 * refuses every name in use. Providers and gateways are created on purpose, and are not checked.
 *
 * The last day is the expiry of the newest API key that works. If none works, and any had an
 * expiry, the request must state its own. A further platform key must state its scopes if its
 * principal is a person or has had a scoped key. Likewise for a service key's allowance.
 *
 * The check precedes the command, so it does not order two operators who add one name at once. On
 * the request's thread. */
#ifndef FLORIN_V1_KEY_OWNER_H
#define FLORIN_V1_KEY_OWNER_H

#include "api/request/exchange.h"
#include "statemachine/types/staff/rights.h"

/* What a further key takes from its owner. Zero without `same_owner: true`. */
struct key_owner {
    bool is_person;
    uint64_t expires_at_ms; /* the last day; 0: none */
};

struct new_key {
    const struct rights *rights;
    bool has_expiry, has_scopes, has_allowance; /* the request gives that field, or clears it */
};

/* Checks a COMMAND_KEY_CREATE or COMMAND_SSO_LINK against the body's `same_owner`, whose type the
 * caller has checked. `key` is NULL for a sign-on. Returns 0 and fills in `owner`, or -1 with the
 * problem. */
[[nodiscard]] int key_owner_check(struct exchange *x, const struct command *c,
                                  const struct new_key *key, struct key_owner *owner);

#endif
