/* Signatures for the dialects, on OpenSSL. Comparisons take constant time. Any thread. */
#ifndef FLORIN_DIALECT_CRYPTO_H
#define FLORIN_DIALECT_CRYPTO_H

#include "statemachine/base/bytes.h"

enum { RSA_BITS_MIN = 2048, RSA_BITS_MAX = 8192, HMAC_HEX_MAX = 2 * 32 + 1 };

constexpr int RSA_BASE64_MAX = RSA_BITS_MAX / 6 + 4;

enum key_algorithm {
    KEY_PLAIN,           /* the request carries the secret itself */
    KEY_HMAC_SHA1,       /* shared secret */
    KEY_HMAC_SHA256,     /* shared secret */
    KEY_HMAC_SHA256_HEX, /* shared secret in hexadecimal; the key is its bytes */
    KEY_RSA_SHA256,      /* public key in PEM; PKCS #1 v1.5 signatures */
};

/* An immutable verification key. */
struct dialect_key;

/* Copies what it needs of `material`. NULL if that is not a valid key for the algorithm. */
struct dialect_key *dialect_key_new(enum key_algorithm algorithm, struct slice material);
void dialect_key_free(struct dialect_key *key);

/* True if the text is valid material for KEY_HMAC_SHA256_HEX. */
bool key_is_hex(struct slice text);

/* KEY_PLAIN: true if `given` is the secret. The timing does not reveal its length. */
bool dialect_key_is(const struct dialect_key *key, struct slice given);

/* KEY_HMAC_*: the MAC of the concatenated parts in lower-case hex; empty if OpenSSL fails. */
struct slice dialect_key_hmac(const struct dialect_key *key, const struct slice *parts, size_t n,
                              char hex[static HMAC_HEX_MAX]);

/* KEY_HMAC_*: true if `base64` is that MAC. */
bool dialect_key_hmac_is(const struct dialect_key *key, const struct slice *parts, size_t n,
                         struct slice base64);

/* KEY_RSA_SHA256: true if `base64` is a signature of the message. */
bool dialect_key_verifies(const struct dialect_key *key, struct slice message, struct slice base64);

/* Skips the UTF-8 byte order mark with which some editors start a file. */
struct slice pem_without_bom(struct slice pem);

/* True if `pem` is an RSA private key of an accepted size, without a passphrase. */
bool rsa_private_key_valid(struct slice pem);
/* The PKCS #1 v1.5 signature of the message's SHA-256, in base64; empty if the key is not valid. */
struct slice rsa_sign(struct slice pem, struct slice message, char base64[static RSA_BASE64_MAX]);

/* True if both are equal and not empty. */
bool signatures_equal(struct slice expected, struct slice given);

#endif
