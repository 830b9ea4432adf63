/* What a recovery leaves out of the log.
 *
 * - `--skip` names commands that stop every node that applies them. An audit event takes the place
 *   of each, so the other commands of its entry keep their positions. A command is skipped only if
 *   it stops this node in a trial (trial.h).
 * - `--overrule-leader` removes the chain heads that a faulty leader put into its entries, so that
 *   this node no longer stops at them (statemachine/divergence.h). An audit event is appended to
 *   the first entry that loses its head, unless that entry has ENTRY_COMMANDS_MAX commands.
 *
 * Both events are ordinary commands of feature level 1. Functions that return int return 0, or -1
 * with the fault. Any thread. */
#ifndef FLORIN_SKIP_H
#define FLORIN_SKIP_H

#include "consensus/log/log.h"
#include "statemachine/types/log_position.h"
#include "statemachine/divergence.h"

constexpr int SKIPS_MAX = 64;

struct skips {
    struct log_position at[SKIPS_MAX]; /* only index and position are set */
    size_t n;
    struct divergence overruled; /* heads are removed from its index on, unless that is 0 */
};

/* Adds "INDEX:POSITION". */
[[nodiscard]] int skips_add(struct skips *skips, const char *text, struct fault *fault);

bool skips_any(const struct skips *skips);
bool skips_has(const struct skips *skips, const struct log_position *at);

/* Describes the command for its audit event: its type and size, and its principal, player and id as
 * far as they can be decoded and fit. */
void skip_describe(const struct log_position *at, char note[NOTE_MAX + 1]);

/* Rewrites an entry without its skipped commands and overruled head. `data` holds the entry's
 * payload, before and after the call. `skips` may be NULL. */
[[nodiscard]] int skips_replace(const struct skips *skips, struct log_entry *entry,
                                struct bytes *data, struct fault *fault);

#endif
