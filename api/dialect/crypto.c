/* A key for HMAC or RSA holds an initialised OpenSSL context, which each request duplicates. That
 * avoids OpenSSL's algorithm look-up, which takes a global lock and costs more than the MAC of a
 * bet.
 *
 * Verification fails closed. If OpenSSL fails, the expected signature is empty, and an empty
 * signature equals nothing. These functions prove only who signed the given bytes. Each dialect
 * decides which bytes are signed, and whether a request's age is checked.
 *
 * An RSA key must have 2048 to 8192 bits. Public keys are stored unencrypted, so a PEM text that
 * also has a private key is refused as a public key. A plain secret is kept and compared only as
 * its SHA-256, so that the comparison does not depend on the secret's length. */
#define _GNU_SOURCE /* memmem */
#include "api/dialect/crypto.h"

#include <openssl/core_names.h>
#include <openssl/decoder.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <sodium.h>
#include <stdlib.h>

constexpr int HEX_KEY_BYTES_MAX = 128;

struct dialect_key {
    EVP_MD *sha256;
    uint8_t secret_digest[SHA256_DIGEST_LENGTH];
    EVP_MAC_CTX *hmac;
    EVP_PKEY_CTX *rsa;
};

static bool digest(const struct dialect_key *key, struct slice text,
                   uint8_t out[static SHA256_DIGEST_LENGTH])
{
    return EVP_Digest(text.base, text.len, out, NULL, key->sha256, NULL) == 1;
}

static bool init_hmac(struct dialect_key *key, char *digest_name, struct slice secret)
{
    const OSSL_PARAM params[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest_name, 0),
        OSSL_PARAM_construct_end(),
    };
    EVP_MAC *mac = EVP_MAC_fetch(NULL, "HMAC", NULL);

    key->hmac = mac == NULL ? NULL : EVP_MAC_CTX_new(mac);
    EVP_MAC_free(mac);
    return key->hmac != NULL &&
           EVP_MAC_init(key->hmac, (const uint8_t *)secret.base, secret.len, params) == 1;
}

/* The number of bytes; 0 unless all of the text is pairs of hexadecimal digits. */
static size_t decode_hex(struct slice text, uint8_t out[static HEX_KEY_BYTES_MAX])
{
    size_t len;

    return sodium_hex2bin(out, HEX_KEY_BYTES_MAX, text.base, text.len, NULL, &len, NULL) == 0 ? len
                                                                                              : 0;
}

bool key_is_hex(struct slice text)
{
    uint8_t secret[HEX_KEY_BYTES_MAX];
    bool valid = decode_hex(text, secret) > 0;

    sodium_memzero(secret, sizeof secret);
    return valid;
}

static bool init_hex_hmac(struct dialect_key *key, struct slice text)
{
    uint8_t secret[HEX_KEY_BYTES_MAX];
    size_t len = decode_hex(text, secret);
    bool ok = len > 0 && init_hmac(key, "SHA256", (struct slice){(const char *)secret, len});

    sodium_memzero(secret, sizeof secret);
    return ok;
}

/* `part` is EVP_PKEY_PUBLIC_KEY or EVP_PKEY_KEYPAIR. Returns NULL unless `pem` holds that part of
 * an RSA key of an accepted size. */
static EVP_PKEY *read_rsa(struct slice pem, int part)
{
    const uint8_t *data = (const uint8_t *)pem.base;
    EVP_PKEY *key = NULL;
    OSSL_DECODER_CTX *decoder =
        OSSL_DECODER_CTX_new_for_pkey(&key, "PEM", NULL, "RSA", part, NULL, NULL);

    if (decoder == NULL || pem.len == 0 || OSSL_DECODER_from_data(decoder, &data, &pem.len) != 1 ||
        EVP_PKEY_get_bits(key) < RSA_BITS_MIN || EVP_PKEY_get_bits(key) > RSA_BITS_MAX) {
        EVP_PKEY_free(key);
        key = NULL;
    }
    OSSL_DECODER_CTX_free(decoder);
    return key;
}

static bool init_rsa(struct dialect_key *key, struct slice pem)
{
    static const char private_label[] = "PRIVATE KEY";

    /* Public keys are stored unencrypted, so a file that also has a private key is refused. */
    if (memmem(pem.base, pem.len, private_label, sizeof private_label - 1) != NULL) {
        return false;
    }
    EVP_PKEY *public_key = read_rsa(pem, EVP_PKEY_PUBLIC_KEY);

    key->rsa = public_key == NULL ? NULL : EVP_PKEY_CTX_new(public_key, NULL);
    EVP_PKEY_free(public_key);
    return key->rsa != NULL && EVP_PKEY_verify_init(key->rsa) == 1 &&
           EVP_PKEY_CTX_set_signature_md(key->rsa, key->sha256) == 1;
}

static bool init_key(struct dialect_key *key, enum key_algorithm algorithm, struct slice material)
{
    key->sha256 = EVP_MD_fetch(NULL, "SHA256", NULL);
    if (key->sha256 == NULL || material.len == 0) {
        return false;
    }
    switch (algorithm) {
    case KEY_PLAIN:
        return digest(key, material, key->secret_digest);
    case KEY_HMAC_SHA1:
        return init_hmac(key, "SHA1", material);
    case KEY_HMAC_SHA256:
        return init_hmac(key, "SHA256", material);
    case KEY_HMAC_SHA256_HEX:
        return init_hex_hmac(key, material);
    case KEY_RSA_SHA256:
        return init_rsa(key, material);
    }
    return false;
}

struct dialect_key *dialect_key_new(enum key_algorithm algorithm, struct slice material)
{
    struct dialect_key *key = calloc(1, sizeof *key);

    if (key != NULL && !init_key(key, algorithm, material)) {
        dialect_key_free(key);
        key = NULL;
    }
    ERR_clear_error();
    return key;
}

void dialect_key_free(struct dialect_key *key)
{
    if (key == NULL) {
        return;
    }
    EVP_MAC_CTX_free(key->hmac);
    EVP_PKEY_CTX_free(key->rsa);
    EVP_MD_free(key->sha256);
    OPENSSL_cleanse(key, sizeof *key);
    free(key);
}

bool dialect_key_is(const struct dialect_key *key, struct slice given)
{
    uint8_t given_digest[SHA256_DIGEST_LENGTH];

    return digest(key, given, given_digest) &&
           CRYPTO_memcmp(given_digest, key->secret_digest, sizeof given_digest) == 0;
}

/* Returns the length of the MAC, or 0. */
static size_t compute_hmac(const struct dialect_key *key, const struct slice *parts, size_t n,
                           uint8_t mac[static SHA256_DIGEST_LENGTH])
{
    EVP_MAC_CTX *context = EVP_MAC_CTX_dup(key->hmac);
    bool ok = context != NULL;
    size_t len = 0;

    for (size_t i = 0; ok && i < n; i++) {
        ok = EVP_MAC_update(context, (const uint8_t *)parts[i].base, parts[i].len) == 1;
    }
    ok = ok && EVP_MAC_final(context, mac, &len, SHA256_DIGEST_LENGTH) == 1;
    EVP_MAC_CTX_free(context);
    return ok ? len : 0;
}

struct slice dialect_key_hmac(const struct dialect_key *key, const struct slice *parts, size_t n,
                              char hex[static HMAC_HEX_MAX])
{
    uint8_t mac[SHA256_DIGEST_LENGTH] = {0};
    size_t len = compute_hmac(key, parts, n, mac);

    return slice_of(sodium_bin2hex(hex, HMAC_HEX_MAX, mac, len));
}

bool dialect_key_hmac_is(const struct dialect_key *key, const struct slice *parts, size_t n,
                         struct slice base64)
{
    uint8_t mac[SHA256_DIGEST_LENGTH] = {0};
    char expected[HMAC_HEX_MAX];
    size_t len = compute_hmac(key, parts, n, mac);

    sodium_bin2base64(expected, sizeof expected, mac, len, sodium_base64_VARIANT_ORIGINAL);
    return signatures_equal(slice_of(expected), base64);
}

bool dialect_key_verifies(const struct dialect_key *key, struct slice message, struct slice base64)
{
    uint8_t signature[RSA_BITS_MAX / 8], hash[SHA256_DIGEST_LENGTH];
    EVP_PKEY_CTX *context;
    size_t len;
    bool valid;

    if (base64.len == 0 ||
        sodium_base642bin(signature, sizeof signature, base64.base, base64.len, NULL, &len, NULL,
                          sodium_base64_VARIANT_ORIGINAL) != 0 ||
        !digest(key, message, hash)) {
        return false;
    }
    context = EVP_PKEY_CTX_dup(key->rsa);
    valid = context != NULL && EVP_PKEY_verify(context, signature, len, hash, sizeof hash) == 1;
    EVP_PKEY_CTX_free(context);
    if (!valid) {
        ERR_clear_error();
    }
    return valid;
}

struct slice pem_without_bom(struct slice pem)
{
    return pem.len >= 3 && memcmp(pem.base, "\xef\xbb\xbf", 3) == 0
               ? (struct slice){pem.base + 3, pem.len - 3}
               : pem;
}

struct slice rsa_sign(struct slice pem, struct slice message, char base64[static RSA_BASE64_MAX])
{
    uint8_t signature[RSA_BITS_MAX / 8] = {0};
    size_t len = sizeof signature;
    EVP_PKEY *key = read_rsa(pem, EVP_PKEY_KEYPAIR);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool ok =
        key != NULL && context != NULL &&
        EVP_DigestSignInit_ex(context, NULL, "SHA256", NULL, NULL, key, NULL) == 1 &&
        EVP_DigestSign(context, signature, &len, (const uint8_t *)message.base, message.len) == 1;

    EVP_MD_CTX_free(context);
    EVP_PKEY_free(key);
    ERR_clear_error();
    return slice_of(sodium_bin2base64(base64, RSA_BASE64_MAX, signature, ok ? len : 0,
                                      sodium_base64_VARIANT_ORIGINAL));
}

bool rsa_private_key_valid(struct slice pem)
{
    char base64[RSA_BASE64_MAX];

    return rsa_sign(pem, slice_of("test"), base64).len > 0;
}

bool signatures_equal(struct slice expected, struct slice given)
{
    return expected.len > 0 && expected.len == given.len &&
           CRYPTO_memcmp(expected.base, given.base, given.len) == 0;
}
