/* A state that can be restored, open for queries: a backup, or a point of an archive.
 *
 * Functions that return int give 0, or -1 with the fault. They do not audit the ledger.
 * A struct point belongs to one thread, and must not be copied. */
#ifndef FLORIN_ARCHIVE_POINT_H
#define FLORIN_ARCHIVE_POINT_H

#include "cluster-config/archive/replay.h"
#include "statemachine/types/shard/shard.h"

struct point {
    struct machine *machine;
    struct backup_seal seal;
    const char *path;     /* of the LMDB file */
    struct replay replay; /* all zero for a backup */
};

/* The two ways to fill in a point. Each borrows its `file` or `target` until point_close. Call
 * point_close after any result. */
[[nodiscard]] int point_find_backup(struct point *p, const char *file, struct fault *fault);
[[nodiscard]] int point_open_archive(struct point *p, const struct archive_target *target,
                                     struct fault *fault);

/* Opens the machine of a backup, of which point_find_backup has read only the seal. Neither
 * function checks the backup's digest. */
[[nodiscard]] int point_open_backup(struct point *p, struct fault *fault);

/* Returns the digest of the backup or, for a point of an archive, of the base backup from which the
 * point was replayed. The result borrows from *p. */
const uint8_t *point_backup_digest(const struct point *p);

void point_close(struct point *p);

/* The shards in a state's shard map, and the state's own shard. A state without a map is the home
 * shard, and the only shard. */
struct shard_names {
    char own[SHORT_ID_MAX + 1];
    char all[SHARDS_MAX][SHORT_ID_MAX + 1];
    unsigned n;
};

/* Returns false if the store cannot be read. */
bool shard_names_read(struct machine *m, struct shard_names *names);
bool shard_names_has(const struct shard_names *names, const char *name);

#endif
