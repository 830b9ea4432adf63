/* The client side of OpenID Connect's authorization code flow with PKCE; oidc.h has the contract.
 *
 * The verifier is not signed, so a caller can make one up, with any time. That gains nothing
 * without a code that was issued for this verifier, because the ID token must have the verifier's
 * nonce. This file does not bar a second use of a verifier; the ledger does (handlers.c).
 *
 * Florin passes redirect_uri on unchecked, and relies on the identity provider to accept only the
 * URIs that are registered there.
 *
 * The discovery document must name exactly the configured issuer. An endpoint may be on loopback
 * only if the issuer is, so a remote provider cannot name a loopback URL for the node to call. Any
 * other endpoint must use https. Only the URL's text is checked, so a host name may still resolve
 * to a loopback or private address. A UserInfo response must have the subject of the ID token. No
 * token is kept after the sign-on. */
#include "api/v1/sso/oidc.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>

#include "api/codec/body.h"
#include "api/codec/urlencoded.h"
#include "api/v1/sso/fetch.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

enum { DIGEST_SIZE = 44, URL_SIZE = SSO_TEXT_MAX + 64, ERROR_TEXT_MAX = 48 };

struct provider {
    const struct sso_settings *settings;
    uint64_t deadline_us;
    struct resolver *resolver;
    struct problem *problem;
    char authorization_url[URL_SIZE], token_url[URL_SIZE], keys_url[URL_SIZE];
    char userinfo_url[URL_SIZE];
};

static void response_release(struct oidc_response *r)
{
    tree_release(&r->json);
    bytes_release(&r->body);
}

/* The SHA-256 of the label and the verifier, in base64url. With an empty label, this is PKCE's code
 * challenge. */
static const char *digest(const char *label, struct slice verifier, char out[static DIGEST_SIZE])
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256_state state;

    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, (const uint8_t *)label, strlen(label));
    crypto_hash_sha256_update(&state, (const uint8_t *)verifier.base, verifier.len);
    crypto_hash_sha256_final(&state, hash);
    return sodium_bin2base64(out, DIGEST_SIZE, hash, sizeof hash,
                             sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

static void put(struct bytes *form, const char *prefix, struct slice value)
{
    bytes_append(form, prefix, strlen(prefix));
    urlencoded_append(form, value);
}

static int quoted_length(struct slice text, size_t max)
{
    return (int)(text.len < max ? text.len : max);
}

/* Sets the problem for a failed request to the provider. Providers report a wrong client secret in
 * several ways. The provider's own description of an error about a credential is left out, because
 * it might quote the credential. */
static int explain_failure(const struct provider *p, const struct fetch *f, int status,
                           const struct value *body)
{
    struct slice error = value_text(value_get(body, "error"));
    struct slice description = value_text(value_get(body, "error_description"));

    if (slice_is(error, "invalid_grant")) {
        return problem_set(
            p->problem, PROBLEM_SIGN_ON_REFUSED,
            "The code has expired or was already used (invalid_grant). Sign on again.");
    }
    if (f->user != NULL && (status == 401 || slice_is(error, "invalid_client") ||
                            slice_is(error, "unauthorized_client"))) {
        description = slice_of("The operator must check client_id and client_secret, which may "
                               "have expired, and that the client uses client_secret_basic.");
    } else if (f->headers.len > 0 && status >= 400 && status < 500) {
        description = slice_of("It refused the access token. The operator must check scope.");
    } else if (error.len == 0) {
        return problem_set(p->problem, PROBLEM_IDENTITY_PROVIDER,
                           "Its %s returned %d without the expected JSON.", f->what, status);
    } else if (f->headers.len > 0 || description.len == 0) {
        description = slice_of("Its log may have the reason.");
    }
    if (error.len == 0) {
        error = slice_of("no error code");
    }
    return problem_set(p->problem, PROBLEM_IDENTITY_PROVIDER, "Its %s returned %d (%.*s). %.*s",
                       f->what, status, quoted_length(error, ERROR_TEXT_MAX), error.base,
                       quoted_length(description, sizeof p->problem->detail), description.base);
}

/* Succeeds only for a 200 with a JSON object. */
static int request(const struct provider *p, struct fetch f, struct oidc_response *r)
{
    f.ca_file = p->settings->ca_file;
    f.resolver = p->resolver;
    f.deadline_us = p->deadline_us;
    int status = fetch_run(&f, &r->body, p->problem);

    if (status < 0) {
        return -1;
    }
    if (r->body.len > 0 &&
        body_parse_foreign(slice_of_bytes(&r->body), &r->json, &(struct problem){0}) == 0 &&
        status == 200) {
        return 0;
    }
    return explain_failure(p, &f, status, r->json.root);
}

/* Reads an endpoint's URL from the discovery document. A loopback URL is accepted only if the
 * issuer is on loopback too. */
static int read_url(const struct provider *p, const struct value *metadata, const char *name,
                    char url[static URL_SIZE])
{
    struct slice text = value_text(value_get(metadata, name));
    enum url_class class = URL_INVALID;

    if (text.len > 0 && text.len < URL_SIZE) {
        snprintf(url, URL_SIZE, "%.*s", (int)text.len, text.base);
        class = url_classify(url);
    }
    return class == URL_REMOTE || class == url_classify(p->settings->issuer)
               ? 0
               : problem_set(p->problem, PROBLEM_IDENTITY_PROVIDER,
                             "Its discovery document has no https URL as %s.", name);
}

static int read_metadata(struct provider *p, const struct value *metadata)
{
    if (!slice_is(value_text(value_get(metadata, "issuer")), p->settings->issuer)) {
        return problem_set(p->problem, PROBLEM_IDENTITY_PROVIDER,
                           "Its discovery document names another issuer. The operator must copy "
                           "that one exactly, with any final slash.");
    }
    if (p->settings->userinfo && read_url(p, metadata, "userinfo_endpoint", p->userinfo_url) != 0) {
        return -1;
    }
    return read_url(p, metadata, "authorization_endpoint", p->authorization_url) != 0 ||
                   read_url(p, metadata, "token_endpoint", p->token_url) != 0
               ? -1
               : read_url(p, metadata, "jwks_uri", p->keys_url);
}

static int discover(struct provider *p)
{
    const char *issuer = p->settings->issuer;
    struct oidc_response r = {0};
    char url[URL_SIZE];

    snprintf(url, sizeof url, "%s%s.well-known/openid-configuration", issuer,
             issuer[strlen(issuer) - 1] == '/' ? "" : "/");
    int rc = request(p, (struct fetch){.what = "discovery endpoint", .url = url}, &r) != 0
                 ? -1
                 : read_metadata(p, r.json.root);

    response_release(&r);
    return rc;
}

int oidc_start(const struct sso_settings *s, struct resolver *resolver, struct slice redirect_uri,
               uint64_t deadline_us, char verifier[static OIDC_VERIFIER_SIZE], struct bytes *url,
               struct problem *problem)
{
    struct provider p = {s, deadline_us, resolver, .problem = problem};
    uint8_t random[32];
    char text[2 * sizeof random + 1];

    if (discover(&p) != 0) {
        return -1;
    }
    randombytes_buf(random, sizeof random);
    snprintf(verifier, OIDC_VERIFIER_SIZE, "%" PRIu64 ".%s", time_now_ms(),
             sodium_bin2hex(text, sizeof text, random, sizeof random));
    bytes_append(url, p.authorization_url, strlen(p.authorization_url));
    bytes_append_u8(url, strchr(p.authorization_url, '?') == NULL ? '?' : '&');
    put(url, "response_type=code&client_id=", slice_of(s->client_id));
    put(url, "&scope=", slice_of(s->scope));
    put(url, "&redirect_uri=", redirect_uri);
    put(url, "&state=", slice_of(digest("state:", slice_of(verifier), text)));
    put(url, "&nonce=", slice_of(digest("nonce:", slice_of(verifier), text)));
    put(url, "&code_challenge_method=S256&code_challenge=",
        slice_of(digest("", slice_of(verifier), text)));
    return 0;
}

static int check_state(struct oidc_callback *callback, struct problem *problem)
{
    struct slice rest = callback->verifier;
    uint64_t now_ms = time_now_ms();
    char state[DIGEST_SIZE];

    if (!slice_is(callback->state, digest("state:", callback->verifier, state)) ||
        slice_number(slice_cut(&rest, '.'), &callback->started_ms) != 0) {
        return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                           "The state belongs to another sign-on. Sign on again.");
    }
    if (callback->started_ms > now_ms + SSO_CLOCK_SKEW_S * UINT64_C(1000) ||
        callback->started_ms + OIDC_FLOW_S * UINT64_C(1000) < now_ms) {
        return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                           "It must finish within %d minutes of its start. Sign on again.",
                           OIDC_FLOW_S / 60);
    }
    return 0;
}

static int redeem(const struct provider *p, const struct oidc_callback *callback,
                  struct oidc_response *r)
{
    struct bytes form = {0}, user = {0}, password = {0};

    put(&form, "grant_type=authorization_code&code=", callback->code);
    put(&form, "&redirect_uri=", callback->redirect_uri);
    put(&form, "&code_verifier=", callback->verifier);
    /* RFC 6749, 2.3.1: both are form-encoded before Basic authentication encodes them again. */
    urlencoded_append(&user, slice_of(p->settings->client_id));
    urlencoded_append(&password, slice_of(p->settings->client_secret));
    bytes_append_u8(&user, '\0');
    bytes_append_u8(&password, '\0');
    int rc = request(p,
                     (struct fetch){.what = "token endpoint",
                                    .url = p->token_url,
                                    .user = (const char *)user.base,
                                    .password = (const char *)password.base,
                                    .form = slice_of_bytes(&form)},
                     r);

    sodium_memzero(password.base, password.len);
    bytes_release(&password);
    bytes_release(&user);
    bytes_release(&form);
    return rc;
}

static bool fits_header(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if ((uint8_t)text.base[i] < ' ' || (uint8_t)text.base[i] > '~') {
            return false;
        }
    }
    return text.len > 0;
}

static int read_userinfo(const struct provider *p, struct slice access_token,
                         struct oidc_person *person)
{
    static const char prefix[] = "Authorization: Bearer ";
    struct fetch f = {.what = "UserInfo endpoint", .url = p->userinfo_url};
    struct bytes header = {0};

    if (!fits_header(access_token)) {
        return problem_set(p->problem, PROBLEM_IDENTITY_PROVIDER,
                           "Its token endpoint returned no valid access token for UserInfo.");
    }
    bytes_append(&header, prefix, strlen(prefix));
    bytes_append(&header, access_token.base, access_token.len);
    bytes_append_u8(&header, '\0');
    f.headers = slice_of_bytes(&header);
    int rc = request(p, f, &person->userinfo);

    bytes_release(&header);
    person->claims = person->userinfo.json.root;
    /* OpenID Connect Core 5.3.2. */
    if (rc == 0 &&
        !slice_equal(value_text(value_get(person->claims, "sub")), person->token.subject)) {
        return problem_set(p->problem, PROBLEM_SIGN_ON_REFUSED,
                           "The UserInfo response has another subject than the ID token.");
    }
    return rc;
}

void oidc_person_release(struct oidc_person *person)
{
    id_token_release(&person->token);
    response_release(&person->userinfo);
}

int oidc_finish(const struct sso_settings *s, struct resolver *resolver,
                struct oidc_callback *callback, uint64_t deadline_us, struct oidc_person *person,
                struct problem *problem)
{
    struct provider p = {s, deadline_us, resolver, .problem = problem};
    struct oidc_response tokens = {0}, keys = {0};
    char nonce[DIGEST_SIZE];
    int rc = -1;

    if (check_state(callback, problem) == 0 && discover(&p) == 0 &&
        redeem(&p, callback, &tokens) == 0 &&
        request(&p, (struct fetch){.what = "key set", .url = p.keys_url}, &keys) == 0) {
        const struct id_token_expected expected = {s->issuer, s->client_id,
                                                   digest("nonce:", callback->verifier, nonce),
                                                   time_real_ms() / 1000, s->trusted_audiences};

        rc = id_token_verify(value_text(value_get(tokens.json.root, "id_token")),
                             slice_of_bytes(&keys.body), &expected, &person->token, problem);
        person->claims = person->token.claims.root;
    }
    if (rc == 0 && s->userinfo) {
        rc = read_userinfo(&p, value_text(value_get(tokens.json.root, "access_token")), person);
    }
    response_release(&tokens);
    response_release(&keys);
    return rc;
}
