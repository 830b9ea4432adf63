/* The cursors of the walks over all shards.
 *
 * A walk can take longer than one request, and no node keeps its state. The client gets the whole
 * state as hex in `next`, and sends it back as `after`. Pure; any thread. */
#ifndef FLORIN_V1_SHARD_CURSOR_H
#define FLORIN_V1_SHARD_CURSOR_H

#include "statemachine/types/shard/shard.h"

struct position {
    unsigned shard;                   /* above the last shard once the walk has ended */
    uint64_t number;                  /* of the last handover, or the next record */
    char principal[SHORT_ID_MAX + 1]; /* of the last grant */
    char after[ID_MAX + 1];           /* the last player or grant; empty at the start */
};

enum stage {
    STAGE_CATALOGUE,
    STAGE_PLAYERS,
    STAGE_PAYMENTS,
    STAGE_ADMISSION,
    STAGE_CONFLICTS, /* can read every ledger, so the shards do not wait for it */
    STAGE_DONE,
    /* These stages come between STAGE_CATALOGUE and STAGE_PLAYERS. The catalogues
     * are then merged only in STAGE_CHECKED, once the check has passed. */
    STAGE_CHECK_PLAYERS,
    STAGE_CHECK_IDS,
    STAGE_CHECKED,
};

/* What a check has found so far (overlap.h). */
struct finding {
    uint64_t first_seq; /* the first record that a new restore must omit; 0: not known */
    unsigned shard;     /* the shard to restore again; SHARD_NONE: nothing was found */
    bool is_player;
    char id[ID_MAX + 1];
};

enum { FINGERPRINT_BYTES = 16, CURSOR_TEXT_MAX = 2 * (2 * ID_MAX + SHORT_ID_MAX + 80) };

struct repair_cursor {
    enum stage stage;
    uint32_t epoch;                         /* the repair's epoch; 0 until it has begun one */
    uint8_t fingerprint[FINGERPRINT_BYTES]; /* of the cluster ids */
    bool home_unreachable;
    struct position at;
    struct finding finding;
};

/* The format functions return `text`. The parse functions return false for a text that is no valid
 * cursor. */
struct slice position_format(const struct position *at, char text[static CURSOR_TEXT_MAX + 1]);
bool position_parse(struct slice text, struct position *at);
struct slice repair_cursor_format(const struct repair_cursor *c,
                                  char text[static CURSOR_TEXT_MAX + 1]);
bool repair_cursor_parse(struct slice text, struct repair_cursor *c);

#endif
