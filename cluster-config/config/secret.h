/* Secrets that lie in files: the cluster's, and the first operator's credential.
 *
 * Both must satisfy the permission rule of private_file.h. */
#ifndef FLORIN_SECRET_H
#define FLORIN_SECRET_H

#include <sys/types.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum {
    CLUSTER_SECRET_BYTES = 32,
    SECRET_FILE_MAX = 4096,
    CREDENTIAL_SECRET_MIN = 16, /* characters; as the API has it */
    CREDENTIAL_SECRET_MAX = 128,
};

/* KEYID.SECRET, in its two parts. */
struct credential_text {
    char key[64 + 1]; /* an id without a point: the first point ends it */
    char secret[CREDENTIAL_SECRET_MAX + 1];
};

/* Reads the whole file into `out`; its length, or -1 with the fault. */
ssize_t config_read_private(const char *path, uint8_t out[static SECRET_FILE_MAX],
                            struct fault *fault);

/* Reads the cluster secret: 64 hex digits (a line end may follow) are those 32 bytes; anything else
 * of at least 32 bytes is hashed (BLAKE2b-256) to 32. 0, or -1 with the fault. Any thread, after
 * sodium_init. The caller wipes `secret` when it is done with it. */
int config_read_secret_file(const char *path, uint8_t secret[static CLUSTER_SECRET_BYTES],
                            struct fault *fault);

/* A file with 64 hex digits and anything more, such as a space, is hashed and so gives another
 * secret than the digits alone. Running clusters depend on that. Returns a static description of
 * the extra characters for a warning, or NULL if there are none or the file is unreadable. */
const char *config_secret_stray_characters(const char *path);

/* Reads one line KEYID.SECRET. 0, or -1 with the fault. */
int config_read_credential_file(const char *path, struct credential_text *credential,
                                struct fault *fault);

/* Splits KEYID.SECRET, ignoring surrounding whitespace and quotes; -1 when it is not of that form.
 * Pure. */
int credential_parse(struct slice text, struct credential_text *credential);

/* Keeps this process and its children, such as age, from leaving a core file, which would hold
 * secrets. Call it at the start of main. */
void config_forbid_core_files(void);

#endif
