/* Signs the calls of a dialect test. The server's adapters verify with code of their own, so that
 * one mistake cannot be on both sides and pass the test.
 *
 * signer_open refuses a credential of the wrong form, so that the operator learns of it before any
 * call is sent. A corrupt signature keeps its length and alphabet. A test with such a signature
 * thus shows that the wallet compares signatures, and not only that it can parse them. The
 * exception is a protocol that sends the secret itself. It gets a fixed wrong text, because a near
 * miss would reveal the secret to anything that logs failed requests. */
#include "cluster-config/ctl/provider/signer.h"

#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <sodium.h>

enum { SECRET_BYTES_MAX = 256, RSA_BYTES_MAX = 512 };

static int load_key(struct signer *s, const char *pem, struct fault *fault)
{
    BIO *in = BIO_new_mem_buf(pem, -1);

    /* The empty passphrase keeps OpenSSL from prompting for one. */
    s->key = in == NULL ? NULL : PEM_read_bio_PrivateKey(in, NULL, NULL, "");
    BIO_free(in);
    if (s->key == NULL || !EVP_PKEY_is_a(s->key, "RSA") ||
        EVP_PKEY_get_size(s->key) > RSA_BYTES_MAX) {
        return fault_set(fault, "expected an unencrypted RSA private key in PEM, up to %d bits",
                         RSA_BYTES_MAX * 8);
    }
    return 0;
}

int signer_open(struct signer *s, enum signer_scheme scheme, const char *credential,
                struct fault *fault)
{
    size_t len = strlen(credential);

    *s = (struct signer){.scheme = scheme, .secret = credential};
    if (scheme == SIGNER_RSA_SHA256) {
        return load_key(s, credential, fault);
    }
    if (len == 0 || len > SECRET_BYTES_MAX) {
        return fault_set(fault, "the secret has %zu bytes; expected 1 to %d", len,
                         SECRET_BYTES_MAX);
    }
    if (scheme == SIGNER_HMAC_SHA256_BASE64 &&
        (len % 2 != 0 || strspn(credential, "0123456789abcdefABCDEF") != len)) {
        return fault_set(fault, "expected the HMAC key in hexadecimal");
    }
    return 0;
}

void signer_close(struct signer *s)
{
    EVP_PKEY_free(s->key);
}

static void sign_rsa(EVP_PKEY *key, struct slice message, char *text)
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    uint8_t signature[RSA_BYTES_MAX];
    size_t len = sizeof signature;

    if (context != NULL && EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
        EVP_DigestSign(context, signature, &len, (const uint8_t *)message.base, message.len) == 1) {
        EVP_EncodeBlock((uint8_t *)text, signature, (int)len);
    }
    EVP_MD_CTX_free(context);
}

static void sign_hmac(const struct signer *s, struct slice message, char *text)
{
    const EVP_MD *hash = s->scheme == SIGNER_HMAC_SHA1 ? EVP_sha1() : EVP_sha256();
    uint8_t mac[EVP_MAX_MD_SIZE];
    unsigned len = 0;

    if (HMAC(hash, s->secret, (int)strlen(s->secret), (const uint8_t *)message.base, message.len,
             mac, &len) != NULL) {
        sodium_bin2hex(text, SIGNER_TEXT_MAX, mac, len);
    }
}

static void sign_hmac_base64(const struct signer *s, struct slice message, char *text)
{
    uint8_t key[SECRET_BYTES_MAX / 2], mac[EVP_MAX_MD_SIZE];
    unsigned len = 0;
    size_t key_len;

    if (sodium_hex2bin(key, sizeof key, s->secret, strlen(s->secret), NULL, &key_len, NULL) == 0 &&
        HMAC(EVP_sha256(), key, (int)key_len, (const uint8_t *)message.base, message.len, mac,
             &len) != NULL) {
        EVP_EncodeBlock((uint8_t *)text, mac, (int)len);
    }
}

void signer_sign(const struct signer *s, struct slice message, bool corrupt,
                 char text[static SIGNER_TEXT_MAX])
{
    text[0] = '\0';
    if (s->scheme == SIGNER_PLAIN) {
        /* A near miss would reveal the secret to anything that logs failed requests. */
        snprintf(text, SIGNER_TEXT_MAX, "%s", corrupt ? "deliberately-wrong-secret" : s->secret);
        return;
    }
    if (s->scheme == SIGNER_RSA_SHA256) {
        sign_rsa(s->key, message, text);
    } else if (s->scheme == SIGNER_HMAC_SHA256_BASE64) {
        sign_hmac_base64(s, message, text);
    } else {
        sign_hmac(s, message, text);
    }
    if (corrupt && text[0] != '\0') {
        char *middle = text + strlen(text) / 2;

        *middle = *middle == '0' ? '1' : '0';
    }
}
