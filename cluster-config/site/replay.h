/* Remembers what a run has learned from the replay of each host's log. Some facts of a stopped node
 * need such a replay, which is slow, and a run inspects a host after each of its steps.
 *
 * By Raft's log matching, logs that end with the same term and index have the same entries. So the
 * run tells a host the end of the log that the run already knows. If the host's log still ends
 * there, the host skips the replay, and the run fills in the facts that it remembers. Nothing is
 * kept beyond the run. One thread. */
#ifndef FLORIN_SITE_REPLAY_H
#define FLORIN_SITE_REPLAY_H

#include "cluster-config/site/remote.h"

/* "TERM/INDEX" of the host's known log, or NULL. It borrows from host->replay. */
const char *replay_end(const struct remote *host);

/* Call this after replacing host->facts. If the host skipped the replay, completes its facts from
 * memory. Otherwise remembers what the replay found. */
void replay_take_facts(struct remote *host);

/* Call this after `host` has recovered with the log of `source`. What the run knows of that log is
 * then used for `host` too, but only if the host's log now has the same end. */
void replay_inherit(struct remote *host, const struct remote *source);

#endif
