/* The stored secrets of HMAC keys and dialects. The state machine holds only their ciphertext, and
 * cannot decrypt it. QUERY_SECRETS lets a node check that it can decrypt all of them, and
 * COMMAND_REENCRYPT moves a secret to another encryption key.
 *
 * All functions are pure. Decoded slices borrow. */
#ifndef FLORIN_TYPES_SECRET_H
#define FLORIN_TYPES_SECRET_H

#include "statemachine/base/bytes.h"

/* Values are in the log. */
enum secret_kind { SECRET_OF_KEY = 0, SECRET_OF_DIALECT = 1, SECRET_KINDS };

/* QUERY_SECRETS takes an enum secret_kind in `seq`. It returns a page of these, for the owners that
 * sort after `name`. An empty page is the last. */
struct stored_secret {
    struct slice owner;   /* the key or the principal */
    struct slice dialect; /* empty for a key, and for a secret of launches */
    struct slice value;   /* ciphertext or a public key; empty for a bearer key */
    bool required;        /* false for a disabled key, and for a dialect's previous secret */
};

void stored_secret_append(struct bytes *out, const struct stored_secret *secret);
/* Sets in->failed on malformed input. */
struct stored_secret stored_secret_take(struct cursor *in);

/* The payload of COMMAND_REENCRYPT (feature level 3), whose `name` is the secret's owner. The
 * command replaces the ciphertext `from` by `to`. It changes nothing if the secret has another
 * ciphertext by then. */
struct reencryption {
    enum secret_kind kind;
    struct slice from, to; /* of equal length */
};

void reencryption_encode(const struct reencryption *change, struct bytes *out);
/* 0, or -1 if the payload is malformed. */
int reencryption_decode(struct slice payload, struct reencryption *change);

#endif
