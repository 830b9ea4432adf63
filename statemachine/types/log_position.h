/* Names one command in the Raft log, in the form that `recover --skip` takes. A command that stops
 * every replica is reported by its position, so that an operator can skip it. Pure; any thread. */
#ifndef FLORIN_LOG_POSITION_H
#define FLORIN_LOG_POSITION_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

#define SKIP_RUNBOOK "docs/operating/differing-replicas.md#a-command-stops-every-node"

constexpr int LOG_POSITION_TEXT_MAX = 128;

struct log_position {
    uint64_t index;       /* of the entry */
    uint32_t position;    /* of the command within the entry, from 1 */
    struct slice command; /* borrowed */
};

/* The type that an encoded command claims, even if the rest cannot be decoded; or "unknown". */
const char *log_position_type(const struct log_position *at);

/* Writes "1207:2 (bet)". Safe in a signal handler. */
const char *log_position_text(const struct log_position *at, char out[LOG_POSITION_TEXT_MAX]);

/* Rewrites the fault of a failed apply so that it names the command and the runbook. Returns -1. */
int log_position_blame(const struct log_position *at, struct fault *fault);

#endif
