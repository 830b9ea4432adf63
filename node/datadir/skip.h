/* `recover --skip`: leaves out commands that stop every node.
 *
 * An audit event takes the place of each, so the other commands of its entry keep their positions.
 * That event is an ordinary command of feature level 1. One thread; the process must have no other,
 * because it forks. Functions that return int return 0, or -1 with the fault. */
#ifndef FLORIN_SKIP_H
#define FLORIN_SKIP_H

#include "consensus/log/log.h"
#include "statemachine/types/log_position.h"
#include "statemachine/machine.h"

enum { SKIPS_MAX = 64 };

struct skips {
    struct log_position at[SKIPS_MAX]; /* without their commands */
    size_t n;
};

/* Adds "INDEX:POSITION". */
int skips_add(struct skips *skips, const char *text, struct fault *fault);

/* Applies the entries of `log` that follow the machine's, up to `last_index`, in a child process,
 * and prints each command that is skipped. It fails unless exactly these commands stop a node: any
 * other may have been acknowledged. Changes nothing, and does nothing without skips. */
int skips_try(const struct skips *skips, struct machine *machine, struct log *log,
              uint64_t last_index, struct fault *fault);

/* Rewrites an entry that has skipped commands. `data` holds its payload, before and after. */
int skips_replace(const struct skips *skips, struct log_entry *entry, struct bytes *data,
                  struct fault *fault);

#endif
