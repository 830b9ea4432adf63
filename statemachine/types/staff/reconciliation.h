/* A saved reconciliation (feature level 3): the result of comparing a counterparty's statement with
 * the ledger, kept so that staff can resolve its differences. All functions are pure; decoded
 * slices borrow.
 *
 * The summary and the differences are MessagePack maps, which only the API reads. The differences
 * may not fit in one command, so a save has two kinds of step:
 * 1. Each COMMAND_RECONCILIATION_PART stages the next differences.
 * 2. COMMAND_RECONCILIATION_SAVE publishes them with the summary, and has a `note` for the audit
 *    log.
 * Both commands have the id as `name`, and a struct save_step as `payload`. Until the second step,
 * the id is free and no query shows the reconciliation, so a save is all or nothing. A repeat with
 * the same differences continues where an interrupted save stopped.
 *
 * COMMAND_RECONCILIATION_RESOLVE has `name`, a note as `reason`, and as `payload` the ascending u16
 * numbers of differences, which count from 1.
 *
 * QUERY_RECONCILIATIONS with `name` returns that reconciliation, then up to `limit` differences
 * after number `seq`. Without a name it returns up to `limit` reconciliations, newest first, below
 * number `seq` unless that is 0. Either page may end early. */
#ifndef FLORIN_TYPES_RECONCILIATION_H
#define FLORIN_TYPES_RECONCILIATION_H

#include "statemachine/types/query.h"

enum {
    SAVED_DIFFERENCES_MAX = 10000,
    DIFFERENCE_BYTES_MAX = 4096,
    SAVE_STEP_BYTES_MAX = 64 << 10,  /* a summary, or the differences of one part */
    SAVED_BYTES_PER_DAY = 256 << 20, /* no save begins on a UTC day that has stored this much */
    RESOLVED_PER_COMMAND_MAX = 100,
};

struct save_step {
    uint8_t request[HASH_BYTES]; /* digest of the statement and its options */
    uint8_t content[HASH_BYTES]; /* BLAKE2b-256 of all differences, each by blob_append */
    uint16_t staged;             /* differences in the steps before this one */
    struct slice data;           /* a part's differences, each by blob_append; or the summary */
};

struct reconciliation {
    uint64_t number; /* from 1 in the order of saving; 0 while it is staged */
    uint8_t request[HASH_BYTES], content[HASH_BYTES];
    uint16_t n_differences, n_resolved;
    uint64_t saved_at_ms;
    struct slice id, saved_by;
};

struct saved_difference {
    struct slice fields;
    uint64_t resolved_at_ms; /* 0: it is open */
    struct slice resolved_by, note;
};

/* The takers set in->failed on malformed input. docs/internals/formats.md has the bytes. */
void blob_append(struct bytes *out, struct slice blob); /* u32 length and bytes */
struct slice blob_take(struct cursor *in);
void save_step_append(struct bytes *out, const struct save_step *step);
struct save_step save_step_decode(struct slice payload);
void reconciliation_append(struct bytes *out, const struct reconciliation *r);
struct reconciliation reconciliation_take(struct cursor *in);
void saved_difference_append(struct bytes *out, const struct saved_difference *d);
struct saved_difference saved_difference_take(struct cursor *in);

/* Whether the name and payload of one of the three commands are well formed. */
bool reconciliation_command_valid(const struct command *c);

#endif
