/* The names of an archive's files, and how to list them.
 *
 *   DIR/shard-ID/TIME-CLUSTER/base/INDEX-SEQ-CLOCK.zst[.age]
 *                            /log/FIRST/FIRST-LAST.zst[.age]
 *
 * TIME-CLUSTER is a history: one cluster's Raft log without a gap, and the base backups taken along
 * that log. A base backup, or "base", is a whole copy of the state at a log index. A segment holds
 * the log entries FIRST to LAST. Segments are grouped in directories called buckets, each named
 * after its first entry, so that a reader lists and downloads only the buckets that it needs.
 *
 * A file's name alone says what the file covers, so an archiver can continue an encrypted archive
 * without the private key. Files with other names are ignored.
 *
 * Functions that return int give 0, or -1 with the fault. A listing takes a missing directory for
 * an empty one. Any thread; a struct belongs to one thread at a time. */
#ifndef FLORIN_ARCHIVE_LAYOUT_H
#define FLORIN_ARCHIVE_LAYOUT_H

#include <dirent.h>

#include "cluster-config/archive/remote.h"
#include "statemachine/base/id.h"

#define ARCHIVE_SHARD_PREFIX "shard-"

enum {
    ARCHIVE_DIR_MAX = 3000, /* bytes of DIR, which keeps every path below ARCHIVE_PATH_MAX */
    ARCHIVE_PATH_MAX = 4096,
    ARCHIVE_TIME_BYTES = 32,
    ARCHIVE_HISTORY_BYTES = ARCHIVE_TIME_BYTES + SHORT_ID_MAX,
    ARCHIVE_NAME_BYTES = 256,
};

/* A base backup or a segment. */
struct archive_file {
    char history[ARCHIVE_HISTORY_BYTES];
    uint64_t first, last;   /* Raft indexes; a base has only `last` */
    uint64_t bucket;        /* segment: the number of its directory */
    uint64_t seq, clock_ms; /* base: its ledger position */
    bool is_base, encrypted;
};

/* Formats a path into `out` and returns it. */
char *archive_path(char out[static ARCHIVE_PATH_MAX], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* RFC 3339 with milliseconds. Returns `out`. */
char *archive_time(uint64_t unix_ms, char out[static ARCHIVE_TIME_BYTES]);

void archive_history_name(uint64_t unix_ms, const char *cluster_id,
                          char out[static ARCHIVE_HISTORY_BYTES]);

/* Returns the cluster id within a history's name, as a pointer into `history`. Returns NULL if the
 * text is not a history's name. */
const char *archive_history_cluster(const char *history);

/* Returns the Unix time in a history's name. */
uint64_t archive_history_began_ms(const char *history);

/* The file's path below its shard's directory. Returns `out`. */
char *archive_file_name(const struct archive_file *file, char out[static ARCHIVE_NAME_BYTES]);

/* Parses the last component of a file's path into *file, whose history, is_base and bucket the
 * caller has set. Returns false unless archive_file_name would give exactly that name. */
bool archive_file_parse(const char *name, struct archive_file *file);

/* Directory entries in ascending order, with numbers compared by value. Call
 * archive_listing_release after any result. */
struct archive_listing {
    struct dirent **entries;
    size_t n;
};

[[nodiscard]] int archive_list_shards(const char *dir, struct archive_listing *out,
                                      struct fault *fault);
[[nodiscard]] int archive_list_histories(const char *shard_dir, struct archive_listing *out,
                                         struct fault *fault);
void archive_listing_release(struct archive_listing *listing);

/* A shard's bases, oldest first. The caller frees `files` after any result. */
struct archive_bases {
    struct archive_file *files;
    size_t n;
};

/* `history` may be NULL, for all of them. */
[[nodiscard]] int archive_list_bases(const char *shard_dir, const char *history,
                                     struct archive_bases *out, struct fault *fault);

/* Return 0 to continue. */
typedef int archive_visit_fn(void *context, const struct archive_file *segment,
                             struct fault *fault);

/* Visits, in order, the segments that have entries beyond the log index `after`. Segments may
 * overlap or leave holes, which the visitor must check. Returns 0, -1, or the visitor's first
 * result other than 0. Only one bucket is listed at a time.
 *
 * Here and below, each bucket is fetched from `remote` before it is listed. `remote` is NULL if all
 * files are local. */
[[nodiscard]] int archive_each_segment(struct archive_remote *remote, const char *shard_dir,
                                       const char *history, uint64_t after, archive_visit_fn *visit,
                                       void *context, struct fault *fault);

/* Finds the history's newest segment, and counts the segments in that segment's bucket. If the
 * history has no segment, *n_in_bucket is 0 and *segment is unchanged. */
[[nodiscard]] int archive_last_segment(struct archive_remote *remote, const char *shard_dir,
                                       const char *history, struct archive_file *segment,
                                       size_t *n_in_bucket, struct fault *fault);

/* Removes a directory and everything in it. */
[[nodiscard]] int archive_remove_tree(const char *path, struct fault *fault);

#endif
