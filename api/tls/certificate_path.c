/* Finds when a served certificate chain stops being accepted; certificate_path.h has the contract.
 *
 * The expiry of the leaf alone would overlook an intermediate certificate that expires earlier and
 * that clients need. The earliest expiry of all served certificates would raise a false alarm for
 * one that no client uses. So the node's metric and florinctl build the path as a client does, and
 * take its earliest expiry.
 *
 * This is no verification: an untrusted or expired chain still gets a time, which is never later
 * than the leaf's. A date that cannot be read gives 0, and so counts as expired. */
#include "api/tls/certificate_path.h"

#include <openssl/err.h>
#include <sys/param.h>
#include <time.h>

static int64_t end_of(const X509 *certificate)
{
    struct tm utc;

    return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &utc) == 1 ? (int64_t)timegm(&utc) : 0;
}

/* The system's authorities are added as a directory. OpenSSL searches that by a hash of the
 * issuer's name, and so reads only the authorities that it needs. */
static X509_STORE *open_authorities(const char *ca_file)
{
    X509_STORE *store = X509_STORE_new();

    if (store != NULL) {
        X509_STORE_load_path(store, X509_get_default_cert_dir());
    }
    if (store != NULL && ca_file != NULL) {
        X509_STORE_load_file(store, ca_file);
    }
    return store;
}

int64_t certificate_path_end_s(X509 *leaf, STACK_OF(X509) * served, const char *ca_file)
{
    X509_STORE *authorities = open_authorities(ca_file);
    X509_STORE_CTX *search = X509_STORE_CTX_new();
    int64_t end_s = end_of(leaf);

    if (search != NULL && X509_STORE_CTX_init(search, authorities, leaf, served) == 1) {
        /* The result of the verification does not matter. OpenSSL keeps as much of the path as it
         * has found. */
        (void)X509_verify_cert(search);
        STACK_OF(X509) *path = X509_STORE_CTX_get0_chain(search);

        for (int i = 0; i < sk_X509_num(path); i++) {
            end_s = MIN(end_s, end_of(sk_X509_value(path, i)));
        }
    }
    X509_STORE_CTX_free(search);
    X509_STORE_free(authorities);
    ERR_clear_error();
    return end_s;
}
