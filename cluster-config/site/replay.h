/* What one run knows from the replay of each host's log, so that no inspection repeats a replay.
 *
 * Logs that end with the same term and index have the same entries. A host is told the end of the
 * log that the run knows. If its log still ends there, the host skips the replay, and the run fills
 * in the facts that come from it. Nothing outlasts the run. One thread. */
#ifndef FLORIN_SITE_REPLAY_H
#define FLORIN_SITE_REPLAY_H

#include "cluster-config/site/remote.h"

/* "TERM/INDEX" of the host's known log, or NULL. It borrows from host->replay. */
const char *replay_end(const struct remote *host);

/* After host->facts was replaced: completes facts without a replay, or remembers those with one. */
void replay_take_facts(struct remote *host);

/* The host has recovered with the source's log. That counts only if its log now ends alike. */
void replay_inherit(struct remote *host, const struct remote *source);

#endif
