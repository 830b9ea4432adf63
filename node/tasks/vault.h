/* The vault of a running node: backups and audits, on threads of their own beside the loop.
 *
 * Guarantees: a backup holds what the node had applied when it was asked for, at least: a
 * checkpoint is made first. What is copied or audited is the state of one checkpoint, whole, and
 * the loop never waits for it. A backup gets its seal only when every record of the state was read
 * and is whole. While somebody looks the store can't use its old pages again, so a
 * backup that is taken away slower than VAULT_RATE_MIN on average (after a while to begin) is cut
 * off; and a node that is to stop or to get another state first asks everybody to leave.
 *
 * How: LMDB writes its copy into a socket pair by a thread; the worker reads the other end. Either
 * end can be shut from anywhere, which ends both. The seal must name the very state that was
 * copied, and LMDB does not say which it took: so the state is looked at before the copy begins and
 * once its first bytes are here, and the copy is begun anew if a checkpoint came in between.
 *
 * All records are read beside the copy, and that may take longer. Clients, and proxies, give up on
 * who says nothing: so empty pages follow the state until then, which LMDB does not look at. */
#ifndef FLORIN_NODE_VAULT_H
#define FLORIN_NODE_VAULT_H

#include "api/backend/reports.h"
#include "api/backend/vault.h"
#include "consensus/log/log.h"
#include "consensus/os/pace.h"

enum {
    VAULT_RATE_MIN = 1 << 20, /* bytes a second */
    VAULT_PATIENCE_MS = 30000,
    VAULT_BEAT_MS = 10000,
};

struct node_vault;

struct vault_options {
    const char *cluster_id; /* borrowed */
    uint64_t node_id;
    struct log *const *log;          /* borrowed; open while the vault is */
    const struct pressure *pressure; /* borrowed; or NULL */
    void (*wake)(void *context);     /* any thread: the loop is to look at the vault */
    void *context;
    unsigned patience_ms; /* 0: VAULT_PATIENCE_MS */
    unsigned beat_ms;     /* a backup that waits for its seal sends something so often; 0:
                             VAULT_BEAT_MS */
};

struct node_vault *vault_new(const struct vault_options *options);
void vault_free(struct node_vault *v); /* nobody is in it */
/* Backups carry a copy of `reports`, which is borrowed and may be NULL. */
void vault_bind(struct node_vault *v, const struct reports *reports, struct vault *vault);

/* The loop's side. open: from now on this machine may be looked at. */
void vault_open(struct node_vault *v, struct machine *machine);
/* Nobody comes in any more, and those who are in are asked to leave: true when all have. */
bool vault_close(struct node_vault *v);

/* Somebody wants a checkpoint to begin; waits for the end of one, begun or not. begun: one has
 * begun, wanted or not, or there is nothing to write (`none`); ended: it is in the store. */
bool vault_wants_checkpoint(struct node_vault *v);
bool vault_waits_for_checkpoint(struct node_vault *v);
void vault_checkpoint_begun(struct node_vault *v, bool none);
void vault_checkpoint_ended(struct node_vault *v);

struct vault_space {
    uint64_t store_bytes;
    uint64_t free_bytes; /* by how much the store can still grow */
    bool checkpoints_blocked;
};

/* While checkpoints are blocked, backups and verifications use the last one and are marked as
 * outdated. A backup that has run for longer than patience_ms is cancelled once the store has
 * grown by half the space that was free at its start. */
void vault_set_space(struct node_vault *v, const struct vault_space *space);

/* Now and then: cuts off who is too slow. */
void vault_look(struct node_vault *v);

#endif
