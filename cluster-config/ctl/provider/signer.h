/* A provider's credential and its signatures, over OpenSSL. One thread uses a signer at a time. */
#ifndef FLORIN_CTL_PROVIDER_SIGNER_H
#define FLORIN_CTL_PROVIDER_SIGNER_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum signer_scheme {
    SIGNER_PLAIN,              /* the secret itself */
    SIGNER_HMAC_SHA1,          /* lower-case hex */
    SIGNER_HMAC_SHA256,        /* lower-case hex */
    SIGNER_HMAC_SHA256_BASE64, /* the secret is the key in hexadecimal */
    SIGNER_RSA_SHA256,         /* PKCS #1 v1.5, base64 */
};

constexpr int SIGNER_TEXT_MAX = 700; /* base64 of 4,096 bits */

struct signer {
    enum signer_scheme scheme;
    const char *secret; /* borrowed */
    struct evp_pkey_st *key;
};

/* 0, or -1 and the fault. Call signer_close in either case. */
[[nodiscard]] int signer_open(struct signer *s, enum signer_scheme scheme, const char *credential,
                              struct fault *fault);
void signer_close(struct signer *s);

/* With `corrupt`, the signature is well-formed but wrong. It is empty if OpenSSL fails. */
void signer_sign(const struct signer *s, struct slice message, bool corrupt,
                 char text[static SIGNER_TEXT_MAX]);

#endif
