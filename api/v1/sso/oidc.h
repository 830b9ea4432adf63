/* The client side of OpenID Connect's authorization code flow with PKCE.
 *
 * A node stores nothing between the two steps, so any node can finish a sign-on. The caller holds
 * the PKCE verifier, which begins with the time of the first step. The state and the nonce are
 * hashes of the verifier, so the second step can check both, and that at most OIDC_FLOW_S seconds
 * have passed. The discovery document and the signing keys are fetched for each sign-on, so the
 * provider may change either at any time.
 *
 * Worker threads. Both steps block, and give up at about deadline_us (time_steady_us). They return
 * 0, or -1 with the problem. */
#ifndef FLORIN_SSO_OIDC_H
#define FLORIN_SSO_OIDC_H

#include "api/http/resolve.h"
#include "api/v1/sso/id_token.h"
#include "api/v1/sso/settings.h"

enum { OIDC_FLOW_S = 600, OIDC_VERIFIER_SIZE = 96 };

/* Makes a verifier, and appends the URL at which the person authenticates. */
[[nodiscard]] int oidc_start(const struct sso_settings *s, struct resolver *resolver,
                             struct slice redirect_uri, uint64_t deadline_us,
                             char verifier[static OIDC_VERIFIER_SIZE], struct bytes *url,
                             struct problem *problem);

struct oidc_callback {
    struct slice redirect_uri, code, state, verifier;
    uint64_t started_ms; /* set by oidc_finish */
};

/* Owns its data. */
struct oidc_person {
    struct id_token token;
    const struct value *claims; /* those of UserInfo if the settings say so, else the token's */
    struct oidc_response {
        struct bytes body;
        struct tree json; /* without a root if the body is no JSON object */
    } userinfo;
};

void oidc_person_release(struct oidc_person *person);

/* Redeems the code for verified claims. Zero *person first, and release it in either case. */
[[nodiscard]] int oidc_finish(const struct sso_settings *s, struct resolver *resolver,
                              struct oidc_callback *callback, uint64_t deadline_us,
                              struct oidc_person *person, struct problem *problem);

#endif
