/* When a served certificate chain stops being accepted. Any thread. */
#ifndef FLORIN_CERTIFICATE_PATH_H
#define FLORIN_CERTIFICATE_PATH_H

#include <openssl/x509.h>
#include <stdint.h>

/* The earliest expiry, in Unix seconds, of the certificates on the path from `leaf` through
 * `served` to an authority of the system or of `ca_file`. A served certificate that a client would
 * not use does not count, such as a cross-signed copy of a trusted root. Without a trusted
 * authority, the path goes as far as `served` leads. `served` and `ca_file` may be NULL, and
 * everything is borrowed. */
int64_t certificate_path_end_s(X509 *leaf, STACK_OF(X509) * served, const char *ca_file);

#endif
