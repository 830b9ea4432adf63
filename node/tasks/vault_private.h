/* The vault's inside: vault.c (the loop's side, who is in, audits), vault_backup.c and
 * vault_digest.c. */
#ifndef FLORIN_VAULT_PRIVATE_H
#define FLORIN_VAULT_PRIVATE_H

#include <pthread.h>

#include "consensus/os/monotonic.h"
#include "node/os/errand.h"
#include "node/tasks/vault.h"

struct vault_backup {
    struct node_vault *vault;
    struct machine *machine;
    pthread_t thread; /* writes the copy into fds[1] */
    bool writing;
    int fds[2];
    int write_rv;
    struct fault write_fault;
    struct work_pace pace; /* of the reader, which the copying thread waits for */
    uint64_t read_ended_us;
    struct backup_digest digest;
    struct backup_seal seal;
    struct report_snapshot *reports; /* until it is out or given up */
    uint64_t reports_offset, reports_bytes;
    uint8_t tail[BACKUP_LOCATOR_BYTES + BACKUP_SEAL_BYTES]; /* once all of the state is out */
    size_t tail_left;
    bool sealed;
    struct errand scrub; /* of the state that is copied: LMDB looks at no record */
    uint8_t first;       /* the copy's first byte: it shows that the copy has begun */
    bool has_first;
};

struct node_vault {
    struct vault_options options;
    const struct reports *reports;
    pthread_mutex_t lock; /* guards all below */
    pthread_cond_t changed;
    struct machine *machine; /* NULL: closed */
    bool closing;
    unsigned users;
    bool backing_up, auditing, digesting;
    unsigned audit_percent;
    /* Wishes for a checkpoint are numbered: the last one, and those that the last checkpoint to
     * begin, and to end, came after. */
    uint64_t wished, begun, granted;
    struct vault_space space;

    struct vault_backup *backup; /* whose scrub is to be stopped from outside */
    /* The backup's reading end, to be shut from outside, and what was read from it. */
    int fd; /* -1: none */
    uint64_t began_ms, bytes;
    uint64_t store_bytes_max; /* the backup is cancelled above this size */
    const char *cancelled;    /* the reason, or NULL */
};

/* Takes *busy, one of the vault's flags. */
enum vault_result vault_enter(struct node_vault *v, bool *busy, struct machine **machine);
void vault_leave(struct node_vault *v, bool *busy);
bool vault_asked_to_leave(struct node_vault *v);

/* Waits until a checkpoint that began after this call is in the store, or checkpoints are blocked,
 * which sets *outdated. */
enum vault_result vault_have_checkpoint(struct node_vault *v, bool *outdated, struct fault *fault);

/* As struct vault's. */
enum vault_result vault_begin_backup(void *impl, struct vault_backup **backup, struct fault *fault);
int64_t vault_read_backup(struct vault_backup *b, void *data, size_t cap, struct fault *fault);
void vault_end_backup(struct vault_backup *b);
enum vault_result vault_digest(void *impl, uint64_t index, struct table_digest digests[TABLE_COUNT],
                               struct fault *fault);

#endif
