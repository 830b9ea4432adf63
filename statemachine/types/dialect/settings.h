/* The dialect settings of a provider or gateway, and changes to them.
 *
 * The state machine stores the settings and merges changes into them, but no rule interprets them.
 * A change is the payload of COMMAND_PRINCIPAL_CREATE or COMMAND_PRINCIPAL_UPDATE.
 *
 * When a key is replaced, the previous key can stay valid for an overlap, so that the provider and
 * Florin need not switch at the same moment.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_DIALECT_SETTINGS_H
#define FLORIN_DIALECT_SETTINGS_H

#include "statemachine/base/bytes.h"

constexpr int DIALECT_KEY_MAX = 4096;

/* The launch settings: what Florin needs for its own calls to the provider (feature level 3). The
 * order of both enums is stored. */
enum launch_text {
    LAUNCH_URL,
    LAUNCH_PROXY,
    LAUNCH_ID,          /* the casino's name at the provider */
    LAUNCH_SECRET,      /* encrypted, like all that follow */
    LAUNCH_LIST_SECRET, /* for the game list, if that has its own secret */
    LAUNCH_TEXTS,
};
enum launch_number { LAUNCH_TIMEOUT_MS, LAUNCH_CONCURRENCY, LAUNCH_REFRESH_S, LAUNCH_NUMBERS };

struct launch_settings {
    struct slice texts[LAUNCH_TEXTS]; /* of at most DIALECT_KEY_MAX bytes */
    uint32_t numbers[LAUNCH_NUMBERS]; /* 0: the default */
};

struct dialect_settings {
    struct slice name;
    struct slice merchant_id;
    uint32_t options;           /* bits that the dialect defines */
    uint32_t deadline_ms;       /* how long a request may wait for the ledger */
    struct slice key;           /* an encrypted secret, or a public key in PEM */
    struct slice previous_key;  /* also accepted before previous_until_ms */
    uint64_t previous_until_ms; /* 0 if no key was replaced; see also dialect_settings_apply */
    struct launch_settings launch;
};

constexpr int EVOLUTION_GAME_WISE_BIT = 1;

/* Whether every bet gets a credit of its own, even a lost one. Only reports ask this. */
static inline bool dialect_credits_each_bet(const struct dialect_settings *settings)
{
    return slice_is(settings->name, "evolution") &&
           (settings->options >> EVOLUTION_GAME_WISE_BIT & 1) == 0;
}

struct dialect_change {
    struct dialect_settings to; /* an empty merchant_id, key or deadline_ms changes nothing */
    uint32_t options_mask;      /* the bits of to.options that apply */
    /* A bit for each text of to.launch that applies, then for each number. */
    uint8_t launch_mask;
    bool sets_overlap;
    uint32_t overlap_s;   /* how long from now the previous key stays valid */
    struct slice summary; /* for the audit log: " name=value" pairs without secrets */
};

void dialect_settings_append(struct bytes *out, const struct dialect_settings *settings);
/* Sets in->failed on malformed input. */
struct dialect_settings dialect_settings_take(struct cursor *in);
bool dialect_settings_have_launch(struct slice encoded);

void dialect_change_encode(const struct dialect_change *change, struct bytes *out);
/* 0, or -1 if the payload is malformed. */
int dialect_change_decode(struct slice payload, struct dialect_change *change);

/* The feature level that a payload needs. */
unsigned dialect_change_level(struct slice payload);

/* Whether the change is a second rotation, which would end a previous key that is still valid. A
 * rotation with an overlap of 0 asks for that, and does not count. */
bool dialect_change_cuts_overlap(const struct dialect_settings *settings,
                                 const struct dialect_change *change, uint64_t now_ms);

/* Merges a change into the settings. A new key makes the current key the previous key. A previous
 * key whose overlap has ended is dropped. previous_until_ms then becomes 0, unless `keeps_end`
 * (feature level 4) keeps it as a record of that end. */
void dialect_settings_apply(struct dialect_settings *settings, const struct dialect_change *change,
                            uint64_t now_ms, bool keeps_end);

#endif
