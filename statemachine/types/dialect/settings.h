/* The dialect settings of a provider or gateway, and changes to them.
 *
 * The state machine stores and merges settings; only the API interprets them. A change is the
 * payload of COMMAND_PRINCIPAL_CREATE or COMMAND_PRINCIPAL_UPDATE.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_DIALECT_SETTINGS_H
#define FLORIN_DIALECT_SETTINGS_H

#include "statemachine/base/bytes.h"

enum { DIALECT_KEY_MAX = 4096 };

struct dialect_settings {
    struct slice name;
    struct slice merchant_id;
    uint32_t options;          /* bits that the dialect defines */
    uint32_t deadline_ms;      /* how long a request may wait for the ledger */
    struct slice key;          /* an encrypted secret, or a public key in PEM */
    struct slice previous_key; /* also accepted before previous_until_ms */
    uint64_t previous_until_ms;
};

struct dialect_change {
    struct dialect_settings to; /* empty and zero members stay as they are */
    uint32_t options_mask;      /* the bits of to.options that apply */
    bool sets_overlap;
    uint32_t overlap_s;   /* how long from now the previous key stays valid */
    struct slice summary; /* for the audit log: " name=value" pairs without secrets */
};

void dialect_settings_append(struct bytes *out, const struct dialect_settings *settings);
/* Sets in->failed on malformed input. */
struct dialect_settings dialect_settings_take(struct cursor *in);

void dialect_change_encode(const struct dialect_change *change, struct bytes *out);
/* 0, or -1 if the payload is malformed. */
int dialect_change_decode(struct slice payload, struct dialect_change *change);

/* Merges a change. A new key makes the current key the previous one. */
void dialect_settings_apply(struct dialect_settings *settings, const struct dialect_change *change,
                            uint64_t now_ms);

#endif
