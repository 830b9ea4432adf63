/* Decides whether an ID token proves a sign-on. No claim is parsed before the signature is
 * verified.
 *
 * The signature must be RSA or ECDSA, by a key in the identity provider's key set. An RSA key needs
 * about 2,048 bits or more. The token's header only selects among those keys, and cannot supply
 * one.
 *
 * The claims must then show that the token is meant for this sign-on: the configured issuer, Florin
 * as an audience, and the nonce of this attempt. The token must be valid now, give or take
 * SSO_CLOCK_SKEW_S, and must name a subject. A token without `exp` or `iat` is refused.
 *
 * Any other audience must be in trusted_audiences, and `azp` must then name Florin. Only the first
 * 64 keys of the key set are tried. This file remembers no token, so it does not detect a replay;
 * the ledger does (handlers.c). */
#include "api/v1/sso/id_token.h"

#include <jose/b64.h>
#include <jose/jws.h>
#include <sodium.h>

#include "api/codec/body.h"
#include "api/v1/sso/groups.h"
#include "statemachine/base/split.h"

enum {
    KEYS_MAX = 64,
    RSA_MODULUS_TEXT_MIN = 342, /* 2,048 bits in base64 */
};

static int refuse(struct problem *problem, const char *why)
{
    return problem_set(problem, PROBLEM_SIGN_ON_REFUSED, "The ID token %s.", why);
}

static struct slice member_text(const json_t *object, const char *name)
{
    return slice_of(json_string_value(json_object_get(object, name)));
}

/* The key type for an algorithm, or NULL if the algorithm is not accepted. Only public-key
 * algorithms are, because anyone could compute an HMAC with a published key. */
static const char *key_type_of(struct slice algorithm)
{
    static const char *const types[][2] = {
        {"RS256", "RSA"}, {"RS384", "RSA"}, {"RS512", "RSA"}, {"PS256", "RSA"}, {"PS384", "RSA"},
        {"PS512", "RSA"}, {"ES256", "EC"},  {"ES384", "EC"},  {"ES512", "EC"},
    };

    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (slice_is(algorithm, types[i][0])) {
            return types[i][1];
        }
    }
    return NULL;
}

static bool key_fits(const json_t *key, const json_t *header)
{
    const char *type = key_type_of(member_text(header, "alg"));
    struct slice id = member_text(header, "kid"), algorithm = member_text(key, "alg");

    return slice_is(member_text(key, "kty"), type) &&
           (id.len == 0 || slice_equal(id, member_text(key, "kid"))) &&
           (algorithm.len == 0 || slice_equal(algorithm, member_text(header, "alg"))) &&
           (strcmp(type, "RSA") != 0 || member_text(key, "n").len >= RSA_MODULUS_TEXT_MIN) &&
           json_object_get(key, "keys") == NULL; /* libjose would take such a key for a key set */
}

/* libjose's default handler prints to standard error. */
static void ignore_error(void *misc, const char *file, int line, uint64_t error, const char *format,
                         va_list arguments)
{
    (void)misc, (void)file, (void)line, (void)error, (void)format, (void)arguments;
}

static int check_signature(const json_t *jws, struct slice key_set, struct problem *problem)
{
    json_auto_t *header = jose_b64_dec_load(json_object_get(jws, "protected"));
    json_auto_t *set = json_loadb(key_set.base, key_set.len, JSON_REJECT_DUPLICATES, NULL);
    const json_t *keys = json_object_get(set, "keys");
    jose_cfg_auto_t *config = jose_cfg();

    if (config == NULL) {
        return problem_set(problem, PROBLEM_INTERNAL, "out of memory");
    }
    jose_cfg_set_err_func(config, ignore_error, NULL);
    if (key_type_of(member_text(header, "alg")) == NULL) {
        return refuse(problem, "has an algorithm other than RSA or ECDSA");
    }
    if (json_object_get(header, "crit") != NULL) {
        return refuse(problem, "has a critical header that Florin does not support");
    }
    for (size_t i = 0; i < json_array_size(keys) && i < KEYS_MAX; i++) {
        const json_t *key = json_array_get(keys, i);

        if (key_fits(key, header) && jose_jws_ver(config, jws, NULL, key, false)) {
            return 0;
        }
    }
    return refuse(problem, "has a signature that matches none of the provider's keys");
}

/* The token must name Florin as an audience, and any other audience must be trusted. With several
 * audiences, `azp` must say that the token was issued to Florin. */
static int check_audience(const struct value *claims, const struct id_token_expected *expected,
                          struct problem *problem)
{
    const struct value *audience = value_get(claims, "aud"), *party = value_get(claims, "azp");
    struct slice own = slice_of(expected->audience);

    if (value_is(audience, VALUE_MAP) || !groups_include(audience, own) ||
        (party != NULL && !slice_equal(value_text(party), own))) {
        return refuse(problem, "has another audience");
    }
    for (const struct value *a = value_first(audience); a != NULL; a = a->next) {
        struct slice other = value_text(a);

        if (!slice_equal(other, own) && !groups_include(expected->other_audiences, other)) {
            return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                               "The ID token has another audience too, %.*s. The operator can add "
                               "it to trusted_audiences.",
                               (int)(other.len < ID_MAX ? other.len : ID_MAX),
                               other.len > 0 ? other.base : "");
        }
    }
    return value_is(audience, VALUE_LIST) && audience->n > 1 && party == NULL
               ? refuse(problem, "has several audiences, and no azp")
               : 0;
}

/* Unix seconds, without any fraction; `otherwise` if the claim is absent or no such number. */
static uint64_t time_claim(const struct value *claims, const char *name, uint64_t otherwise)
{
    const struct value *v = value_get(claims, name);
    uint64_t seconds;

    if (value_is(v, VALUE_REAL)) {
        struct slice digits = {v->text, v->n};

        return slice_number(slice_cut(&digits, '.'), &seconds) == 0 ? seconds : otherwise;
    }
    return value_is(v, VALUE_INTEGER) && v->integer >= 0 ? (uint64_t)v->integer : otherwise;
}

int id_token_read_claims(struct id_token *token, const struct id_token_expected *expected,
                         struct problem *problem)
{
    uint64_t latest_s = expected->now_s + SSO_CLOCK_SKEW_S;

    if (token->payload.len == 0 ||
        body_parse_foreign(slice_of_bytes(&token->payload), &token->claims, problem) != 0) {
        return refuse(problem, "has claims that are not valid JSON");
    }
    const struct value *claims = token->claims.root;

    if (!slice_is(value_text(value_get(claims, "iss")), expected->issuer)) {
        return refuse(problem, "has another issuer");
    }
    if (check_audience(claims, expected, problem) != 0) {
        return -1;
    }
    if (time_claim(claims, "exp", 0) <= expected->now_s - SSO_CLOCK_SKEW_S) {
        return refuse(problem, "has expired, or this node's clock is wrong");
    }
    if (time_claim(claims, "iat", UINT64_MAX) > latest_s ||
        (value_get(claims, "nbf") != NULL && time_claim(claims, "nbf", UINT64_MAX) > latest_s)) {
        return refuse(problem, "is not valid yet, or this node's clock is wrong");
    }
    if (!slice_is(value_text(value_get(claims, "nonce")), expected->nonce)) {
        return refuse(problem, "has the nonce of another sign-on");
    }
    token->subject = value_text(value_get(claims, "sub"));
    return long_id_valid(token->subject) ? 0 : refuse(problem, "has no subject of 1 to 128 bytes");
}

static int decode_base64(struct slice text, struct bytes *out)
{
    bytes_reserve(out, text.len);
    return sodium_base642bin(out->base, text.len, text.base, text.len, NULL, &out->len, NULL,
                             sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

int id_token_verify(struct slice compact, struct slice key_set,
                    const struct id_token_expected *expected, struct id_token *token,
                    struct problem *problem)
{
    struct slice signature = compact;
    struct slice header = slice_cut(&signature, '.'), payload = slice_cut(&signature, '.');

    if (header.len == 0 || payload.len == 0 || decode_base64(payload, &token->payload) != 0) {
        return refuse(problem, "is not a signed JWT");
    }
    json_auto_t *jws =
        json_pack("{s:s%,s:s%,s:s%}", "protected", header.base, header.len, "payload", payload.base,
                  payload.len, "signature", signature.len > 0 ? signature.base : "", signature.len);

    return check_signature(jws, key_set, problem) != 0
               ? -1
               : id_token_read_claims(token, expected, problem);
}

void id_token_release(struct id_token *token)
{
    tree_release(&token->claims);
    bytes_release(&token->payload);
}
