/* Names one command of the Raft log, as `recover --skip` takes it. Pure; any thread. */
#ifndef FLORIN_LOG_POSITION_H
#define FLORIN_LOG_POSITION_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

#define SKIP_RUNBOOK "docs/operating/skipping-a-command.md"

enum { LOG_POSITION_TEXT_MAX = 128 };

struct log_position {
    uint64_t index;       /* of the entry */
    uint32_t position;    /* within it, from 1 */
    struct slice command; /* borrowed */
};

/* The type that an encoded command claims, even if the rest cannot be decoded; or "unknown". */
const char *log_position_type(const struct log_position *at);

/* Writes "1207:2 (bet)". Safe in a signal handler. */
const char *log_position_text(const struct log_position *at, char out[LOG_POSITION_TEXT_MAX]);

/* Adds the command and the runbook to the fault of applying it. Returns -1. */
int log_position_blame(const struct log_position *at, struct fault *fault);

#endif
