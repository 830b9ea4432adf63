/* What a recovery leaves out of the log: commands that stop every node (`--skip`), and the chain
 * heads of a faulty leader (`--overrule-leader`).
 *
 * An audit event takes the place of each command, so the others of its entry keep their positions.
 * Another ends the first entry that loses its head. Both are ordinary commands of feature level 1.
 * Functions that return int return 0, or -1 with the fault. Any thread. */
#ifndef FLORIN_SKIP_H
#define FLORIN_SKIP_H

#include "consensus/log/log.h"
#include "statemachine/types/log_position.h"
#include "statemachine/divergence.h"

enum { SKIPS_MAX = 64 };

struct skips {
    struct log_position at[SKIPS_MAX]; /* without their commands */
    size_t n;
    struct divergence overruled; /* from its index on; none if that is 0 */
};

/* Adds "INDEX:POSITION". */
int skips_add(struct skips *skips, const char *text, struct fault *fault);

bool skips_any(const struct skips *skips);
bool skips_has(const struct skips *skips, const struct log_position *at);

/* Says whose command it is, as far as it can be decoded and fits. */
void skip_describe(const struct log_position *at, char note[NOTE_MAX + 1]);

/* Rewrites an entry without what is left out. `data` holds its payload, before and after. */
int skips_replace(const struct skips *skips, struct log_entry *entry, struct bytes *data,
                  struct fault *fault);

#endif
