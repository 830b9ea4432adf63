/* The archiver of one shard. It has three jobs, which share nothing but the directory:
 *
 *   log      starts histories and writes their segments
 *   base     takes and uploads base backups, and applies the retention
 *   upload   uploads segments
 *
 * A file appears only when it is whole and synced, and every step finds its position in the
 * directory, so the process may die at any point. With --follow each job has a thread.
 *
 * Functions that return int give 0, or -1 with the fault, unless they say otherwise. */
#ifndef FLORIN_CTL_ARCHIVER_H
#define FLORIN_CTL_ARCHIVER_H

#include "cluster-config/archive/layout.h"
#include "cluster-config/archive/packed.h"
#include "cluster-config/ctl/cli/command.h"

/* Constant while the archiver runs. */
struct archive_settings {
    char dir[ARCHIVE_PATH_MAX]; /* absolute */
    struct packed_recipients recipients;
    const char *upload_command; /* or NULL */
    uint64_t keep_s, base_every_s;
    bool base_by_size; /* a base is also due when enough log has followed the last */
};

/* What a history's file source.json says of the cluster. It is never uploaded, and a history
 * without it is another archiver's. */
struct archive_source {
    char history[ARCHIVE_HISTORY_BYTES]; /* empty: there is none */
    uint64_t began_ms;
    uint64_t after; /* the log starts behind this index */
    /* The hash of audit event 1, which every restored copy inherits. */
    char origin[2 * HASH_BYTES + 1];
    /* The newest audit event seen, which the cluster must have. Clusters that were restored from
     * one point, or rolled back with their disks, share their id and indexes. */
    uint64_t event;
    char event_hash[2 * HASH_BYTES + 1];
    char settings[2 * HASH_BYTES + 1]; /* archiver_settings_hash, when it began */
};

/* One job. It belongs to one thread. */
struct archiver {
    const struct archive_settings *settings;
    struct ctl ctl; /* its own connections, with the shard selected */
    char shard[SHORT_ID_MAX + 1];
    char shard_dir[ARCHIVE_PATH_MAX];
    bool fatal; /* a retry cannot help with the last fault */

    /* The base job's: the size of the segments from that base up to the index `until`. */
    struct log_tally {
        struct archive_file base;
        uint64_t until, bytes;
    } tally;

    /* Only the log job uses the rest. */
    unsigned endpoint; /* the last one that served the log */
    bool positioned;
    struct archive_source source;
    struct archive_file newest; /* its `last` is the position */
    size_t n_in_bucket;
    struct bytes segment;
};

/* One step of a job. */
typedef int archiver_step_fn(struct archiver *a, struct fault *fault);

/* Writes at most one segment, or starts a history. Returns 1 if it should run again at once. */
archiver_step_fn archiver_log_step;
archiver_step_fn archiver_base_step;
archiver_step_fn archiver_upload_step;

/* --- files.c --- */

/* Writes a base or segment, and sets file->encrypted. */
int archiver_store(const struct archiver *a, struct archive_file *file,
                   struct packed_content content, struct fault *fault);

/* Seconds between now and the file's writing, or UINT64_MAX if it is missing. */
uint64_t archiver_age_s(const struct archiver *a, const struct archive_file *file);

/* A small JSON file of a history, or NULL if it is missing or malformed. The caller owns it. */
json_t *archiver_note_read(const struct archiver *a, const char *history, const char *name);
/* Replaces such a file. Takes over `note`. */
int archiver_note_write(const struct archiver *a, const char *history, const char *name,
                        json_t *note, struct fault *fault);

/* Creates a directory and its missing parents, durably and with mode 700. */
int archiver_make_directory(const char *path, struct fault *fault);

/* --- source.c --- */

/* False if the history is not this archiver's. */
bool archiver_source_read(const struct archiver *a, const char *history,
                          struct archive_source *source);

/* The newest history, if it is this archiver's. Otherwise source->history is empty. */
int archiver_source_current(const struct archiver *a, struct archive_source *source,
                            struct fault *fault);

/* Returns 0 if the endpoint's cluster is the source, and 1 if it is certainly another. */
enum {
    SOURCE_ADVANCE = 1, /* move and save the source's event */
    SOURCE_CATCH_UP =
        2, /* make the endpoint apply all that was acknowledged, as without --follow */
};
int archiver_source_check(struct archiver *a, unsigned endpoint, struct archive_source *source,
                          unsigned flags, struct fault *fault);

/* Covers the recipients and the upload command. A history has one value of it, or its segments
 * could lie in another place than its base, or need another key. */
char *archiver_settings_hash(const struct archiver *a, char out[static 2 * HASH_BYTES + 1]);

/* Starts a history of the endpoint's cluster, behind entry `after`. */
int archiver_source_begin(struct archiver *a, unsigned endpoint, const char *cluster_id,
                          uint64_t after, struct archive_source *source, struct fault *fault);

/* A GET at one endpoint. Returns the HTTP status, or -1; a fault is set unless it is 200. */
int archiver_get(struct archiver *a, unsigned endpoint, const char *path, json_t **body,
                 struct fault *fault);

/* --- upload.c --- */

/* The index up to which a history's bases or segments need no upload: all of them, if there is no
 * upload command or the history is another archiver's. */
uint64_t archiver_uploaded(const struct archiver *a, const char *history, bool bases);

/* The last index that the remote lacks because its segment was removed before its upload, or 0. */
uint64_t archiver_hole(const struct archiver *a, const char *history);

/* The index up to which a history's uploaded files restore the cluster, or 0 if they do not. */
uint64_t archiver_protected(const struct archiver *a, const char *history);

/* Runs the upload command, then moves that index. */
int archiver_upload(const struct archiver *a, const struct archive_file *file, struct fault *fault);

/* --- retention.c --- */

/* Removes the files that no point of the last keep_s needs, once they have been uploaded. */
int archiver_retain(struct archiver *a, const struct archive_bases *bases, struct fault *fault);

#endif
