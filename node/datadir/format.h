/* A node's data folder: `raft/` (the log) and `state/` (LMDB).
 *
 * It is made once, by `florind --config FILE --format`, never by starting: a node that lost its
 * disk must not come back under its old id, for it could vote twice in one term. */
#ifndef FLORIN_FORMAT_H
#define FLORIN_FORMAT_H

#include "cluster-config/config/config.h"

/* A restored cluster says in its id what its ledger began with: the id ends with NODE_RESTORED and
 * the first NODE_RESTORED_DIGITS hex digits of the backup's digest. So a node that began with
 * another backup, or with nothing, is one of another cluster, and no link to it ever comes up. */
#define NODE_RESTORED "restored-"
enum { NODE_RESTORED_DIGITS = 8 };

#define NODE_STARTS_CLOSED "the cluster starts closed; see docs/operating/reopening.md"

/* Makes the folders and a log that begins with the members of the config, of which the node must be
 * one; to `join` a running cluster, an empty log: its members come from the cluster, once the node
 * has been added there. 0, or -1 with the fault: also when there is one already, or when the
 * cluster is a restored one, of which the node would know nothing. */
int node_format(const struct florin_config *config, bool join, struct fault *fault);

/* A cluster that is made from this config must have the node as a member: 0, or -1 with the fault.
 */
int node_check_member(const struct florin_config *config, struct fault *fault);

/* The two folders below config->data_dir. */
void node_folder(const struct florin_config *config, const char *name, char *path, size_t size);

#endif
