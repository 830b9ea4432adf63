/* Validates an ID token as OpenID Connect Core 3.1.3.7 requires. libjose checks the signature.
 * Pure; any thread. */
#ifndef FLORIN_SSO_ID_TOKEN_H
#define FLORIN_SSO_ID_TOKEN_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

constexpr int SSO_CLOCK_SKEW_S = 60;

struct id_token_expected {
    const char *issuer, *audience, *nonce;
    uint64_t now_s;
    const struct value *other_audiences; /* a list of further trusted audiences, or NULL */
};

/* Owns its data. */
struct id_token {
    struct slice subject; /* satisfies long_id_valid */
    struct tree claims;
    struct bytes payload;
};

/* Verifies the token's signature and claims. `key_set` is the provider's JWK Set. Returns 0, or -1
 * with a problem that quotes nothing of the token but an audience. Zero *token first, and release
 * it in either case. */
[[nodiscard]] int id_token_verify(struct slice compact, struct slice key_set,
                                  const struct id_token_expected *expected, struct id_token *token,
                                  struct problem *problem);

/* The part of id_token_verify that follows the check of the signature. It parses token->payload,
 * and is public so that it can be fuzzed. */
[[nodiscard]] int id_token_read_claims(struct id_token *token,
                                       const struct id_token_expected *expected,
                                       struct problem *problem);

void id_token_release(struct id_token *token);

#endif
