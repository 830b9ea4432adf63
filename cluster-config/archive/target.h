/* Which point of an archive is wanted: the options that `verify` and `restore` share. */
#ifndef FLORIN_ARCHIVE_TARGET_H
#define FLORIN_ARCHIVE_TARGET_H

#include "cluster-config/archive/layout.h"

/* As given on the command line; NULL if absent. */
struct archive_options {
    const char *shard, *history, *identity, *to_seq, *to_time;
};

struct archive_target {
    const char *dir;
    struct archive_remote *remote;  /* where the files of `dir` come from, or NULL */
    struct archive_remote download; /* `remote` points here if `dir` is an earlier download */
    char shard_dir[ARCHIVE_PATH_MAX];
    const char *history;  /* NULL: any */
    const char *identity; /* the path of age's private keys, or NULL */
    const char *work_dir; /* where it is replayed; NULL: $TMPDIR, or /var/tmp */
    /* The target is the state before the first command that would go beyond this seq or this Unix
     * time. In these four fields, UINT64_MAX means no limit. */
    uint64_t seq, time_ms;
    uint64_t index;      /* the last log entry to apply */
    uint64_t base_index; /* the log index of the newest base backup to try */
};

/* archive_options_given tells whether an option that only an archive takes is given. This is the
 * error for such an option if the source is not an archive. */
#define ARCHIVE_OPTIONS_MISPLACED                                                                  \
    "--identity, --history, --to-seq and --to-time need the directory of an archive"
bool archive_options_given(const struct archive_options *options);

bool archive_is_directory(const char *path);

/* Fills in *target from the options. Returns 0, or -1 with a usage error. If the options name no
 * shard, `dir` must have exactly one. The target borrows `dir` and the options' strings. It can
 * point into itself, so a copy is valid only as long as the original. */
[[nodiscard]] int archive_target_read(struct archive_target *target, const char *dir,
                                      const struct archive_options *options, struct fault *fault);

#endif
