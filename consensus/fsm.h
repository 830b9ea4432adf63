/* What consensus/ asks of the state machine that it replicates. node/ and the simulator bind it to
 * statemachine/. Functions are called on the loop thread unless they say otherwise; -1 means this
 * replica is broken. */
#ifndef FLORIN_FSM_H
#define FLORIN_FSM_H

#include <stdint.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/feature_level.h"
#include "statemachine/base/report.h"

enum { FSM_CHECK_BYTES = 40 };

struct fsm {
    void *impl;

    uint64_t (*applied_index)(void *impl);

    /* True when `apply` would take these bytes as a command: asked before any command goes into
     * the log, where a malformed one would stop every node. Any thread. */
    bool (*valid)(void *impl, struct slice command);

    /* A command has come into the log, and will most likely be applied some time later. A hint: the
     * state machine may have its disk read what that needs. Only while it waits for the disk. Both
     * are NULL where there is none. */
    bool (*waits)(void *impl);
    void (*coming)(void *impl, uint64_t index, struct slice command);

    /* The command that comes next after those that were expected so far, in this entry; its bytes
     * stay until it was applied. A hint: the state machine may fetch what it will need. False: not
     * now, say it again after the next `apply`. */
    bool (*expect)(void *impl, struct slice command);

    /* One command of the entry at `index`; appends its outcome unless `outcome` is NULL. */
    int (*apply)(void *impl, uint64_t index, uint64_t time_ms, struct slice command,
                 struct bytes *outcome, struct fault *fault);
    /* Ends every entry, also those without commands. */
    int (*end_entry)(void *impl, uint64_t index, uint64_t term, struct fault *fault);

    /* False while the set of changes is full, or the disk reads for the next entry: entries wait,
     * committed but not applied. */
    bool (*ready)(void *impl);

    /* Appends the answer, as it is at that time; -1: malformed query; *broken: the replica is.
     * 1: it has waited for the disk long enough, and gets further when it is asked again. */
    int (*query)(void *impl, uint64_t time_ms, struct slice query, struct bytes *answer,
                 bool *broken, struct fault *fault);

    /* The state's fingerprint for the log, and the comparison on the other side. */
    void (*head)(void *impl, uint8_t check[FSM_CHECK_BYTES]);
    int (*check)(void *impl, const uint8_t check[FSM_CHECK_BYTES], struct fault *fault);

    uint64_t (*sequence)(void *impl);
    uint64_t (*clock_ms)(void *impl);
    uint64_t (*directory_version)(void *impl);

    /* The applied feature level, and what an encoded request needs (added to *needs). All three are
     * NULL for a state machine without levels. */
    unsigned (*feature_level)(void *impl);
    void (*command_needs)(struct slice command, struct request_needs *needs);
    void (*query_needs)(struct slice query, struct request_needs *needs);
};

#endif
