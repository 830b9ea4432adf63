/* A node's whole state, for those who take a copy of it away or have it audited: what node/ gives
 * to api/, which knows neither the store nor when the node may part with it.
 *
 * All functions are for worker threads, and may take as long as the state is large. One backup and
 * one audit at a time. */
#ifndef FLORIN_VAULT_H
#define FLORIN_VAULT_H

#include "statemachine/backup.h"

enum vault_result {
    VAULT_OK,
    VAULT_BUSY,    /* one is under way */
    VAULT_AWAY,    /* the node is stopping, or is being given another state: try again */
    VAULT_BROKEN,  /* the fault says why */
    VAULT_UNSOUND, /* audit only: the state is not in order; the fault names the first thing */
    VAULT_PASSED,  /* digest only: the node has left that index behind */
};

struct vault_backup;

struct vault {
    void *impl;

    /* Begins a backup that holds all that this node had applied by now, unless its seal says
     * `outdated`. */
    enum vault_result (*backup_begin)(void *impl, struct vault_backup **backup,
                                      struct fault *fault);
    /* What the backup covers, borrowed until backup_end. The function may be NULL. */
    const struct backup_seal *(*backup_seal)(const struct vault_backup *backup);
    /* Its next bytes: how many, 0 behind the last, -1 when it can't be finished: the seal is
     * missing then. One who reads too slowly is cut off. With reports, `cap` is at least 4 KiB. */
    int64_t (*backup_read)(struct vault_backup *backup, void *data, size_t cap,
                           struct fault *fault);
    void (*backup_end)(struct vault_backup *backup);

    /* Audits a checkpoint that was begun after this call. *seal says which state that was (its
     * cluster and digest are left empty); the caller releases the report after VAULT_OK. */
    enum vault_result (*audit)(void *impl, struct audit_report *report, struct backup_seal *seal,
                               struct fault *fault);
    /* How far the running audit is, or -1 without one. Does not wait. The function may be NULL. */
    int (*audit_percent)(void *impl);

    /* The digests of the state after log entry `index`, which this node has applied. One at a time.
     * The function may be NULL. */
    enum vault_result (*digest)(void *impl, uint64_t index,
                                struct table_digest digests[TABLE_COUNT], struct fault *fault);
};

#endif
