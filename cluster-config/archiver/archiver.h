/* The archiver of one shard. It keeps base backups and the committed Raft log in a directory, and
 * uploads both, so that a point in time can be restored after the cluster is lost.
 * cluster-config/archive/layout.h defines history, base, segment and bucket.
 *
 * The archiver has three jobs, which share only the directory:
 *
 *    log      starts histories and writes their segments (log.c)
 *    base     takes and uploads base backups, checks the remote, and applies the retention (base.c)
 *    upload   uploads segments (upload.c)
 *
 * The process may die at any point, because a file appears only when it is whole and synced, and
 * each job finds its position in the directory again. With --follow each job has a thread.
 *
 * Functions that return int give 0, or -1 with the fault, unless they say otherwise. */
#ifndef FLORIN_CTL_ARCHIVER_H
#define FLORIN_CTL_ARCHIVER_H

#include "cluster-config/archive/layout.h"
#include "cluster-config/archive/packed.h"
#include "cluster-config/ctl/cli/command.h"

/* The characters that a shell leaves alone. */
#define ARCHIVER_SHELL_SAFE                                                                        \
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+:,@="

/* Constant while the archiver runs. */
struct archive_settings {
    char dir[ARCHIVE_PATH_MAX]; /* absolute */
    struct packed_recipients recipients;
    const char *upload_command; /* or NULL */
    const char *remote; /* archiver_remote_of that command. NULL: the remote is not checked */
    /* The operator's rclone configuration, if rclone works on a copy of it; otherwise empty. */
    char rclone_config[ARCHIVE_PATH_MAX];
    const char *state_dir; /* has that copy */
    bool follows;
    uint64_t keep_s, base_every_s;
    bool base_by_size; /* a base is also due when enough log has followed the last */
    /* The sum of every shard's `backup_bytes`. The base jobs of all shards change it. */
    _Atomic uint64_t *backups_bytes;
};

/* Identifies the cluster from which a history was copied. The struct is saved in the history's file
 * source.json. That file is never uploaded, so a history that lacks the file was written by another
 * archiver, and is never continued. */
struct archive_source {
    char history[ARCHIVE_HISTORY_BYTES]; /* empty: there is none */
    uint64_t began_ms;
    uint64_t after; /* the history's first log entry is the one after this index */
    /* The hash of audit event 1, which every restored copy inherits. */
    char origin[2 * HASH_BYTES + 1];
    /* The number and hash of the newest audit event seen. A cluster may continue the history only
     * if it has this event. The cluster id is not enough: clusters that were restored from one
     * point, or rolled back with their disks, share their id and their log indexes. */
    uint64_t event;
    char event_hash[2 * HASH_BYTES + 1];
    char settings[2 * HASH_BYTES + 1]; /* archiver_settings_hash when the history began */
};

/* How far the comparison with the remote has got (check.c). The times are by ctl_now_ms. */
struct remote_check {
    struct bytes
        pass; /* the struct archive_file that begins each directory left; the next is last */
    uint64_t look_at_ms, pass_at_ms, resume_at_ms, warn_at_ms;
    struct archive_file planned; /* the newest uploaded base that a pass has had */
    bool base_is_lost;           /* as of the last look */
};

/* One job. It belongs to one thread. */
struct archiver {
    const struct archive_settings *settings;
    struct ctl ctl; /* its own connections, with the shard selected */
    char shard[SHORT_ID_MAX + 1];
    char shard_dir[ARCHIVE_PATH_MAX];
    bool fatal; /* a retry cannot help with the last fault */

    /* Only the base job uses `since_base`: the total size of the segments after `base`, up to the
     * log index `until`. */
    struct log_size {
        struct archive_file base;
        uint64_t until, bytes;
    } since_base;
    uint64_t backup_bytes; /* the size of the shard's uncompressed backup, as of the last attempt */
    uint64_t make_room_at_ms;     /* ctl_now_ms before which no more files are removed early */
    uint64_t base_for_hole_at_ms; /* likewise, for another base that only a hole makes due */
    uint64_t find_gap_at_ms;      /* likewise, for the next look for a gap in the log */
    struct remote_check check;

    /* Only the log job uses the rest. */
    unsigned endpoint; /* the last one that served the log */
    /* False until the fields below have been read from the directory. */
    bool positioned;
    struct archive_source source;
    struct archive_file newest; /* the newest segment; the log job continues after its `last` */
    size_t n_in_bucket;
    struct bytes segment;
};

/* One step of a job. */
typedef int archiver_step_fn(struct archiver *a, struct fault *fault);

/* Writes at most one segment, or starts a history. Returns 1 if the caller should repeat the step
 * at once. */
archiver_step_fn archiver_log_step;
archiver_step_fn archiver_base_step;
archiver_step_fn archiver_upload_step;

/* --- files.c --- */

/* Writes a base or segment, and sets file->encrypted. `watch` may be NULL. */
[[nodiscard]] int archiver_store(const struct archiver *a, struct archive_file *file,
                                 struct packed_content content, const struct packed_watch *watch,
                                 struct fault *fault);

/* Frees the room of a base that a killed archiver was packing. Only the base job calls this. */
void archiver_drop_unfinished_base(const struct archiver *a);

/* Seconds between now and the file's writing, or UINT64_MAX if it is missing. */
uint64_t archiver_age_s(const struct archiver *a, const struct archive_file *file);

/* The file's size, or 0 if it is missing. */
uint64_t archiver_file_bytes(const struct archiver *a, const struct archive_file *file);

/* Reads a note, which is a small JSON file in a history's directory. The caller owns *note, which
 * is NULL if the note is missing or malformed. It is also NULL after -1: the note may exist, but
 * cannot be read. Never take that for a missing note. */
[[nodiscard]] int archiver_note_read(const struct archiver *a, const char *history,
                                     const char *name, json_t **note, struct fault *fault);
/* Replaces a note atomically. Takes ownership of `note`. */
[[nodiscard]] int archiver_note_write(const struct archiver *a, const char *history,
                                      const char *name, json_t *note, struct fault *fault);

/* --- room.c --- */

/* Whoever writes a large file checks the room again after this many bytes. */
constexpr int ARCHIVER_LOOK_BYTES = 256 << 10;

/* Fails unless `bytes` of a base, or of a segment, fit on the disk beside the reserve. */
[[nodiscard]] int archiver_check_room(const struct archiver *a, uint64_t bytes, bool for_base,
                                      struct fault *fault);

/* Records the size of the shard's uncompressed backup. Only the base job calls this. */
void archiver_expect_backup(struct archiver *a, uint64_t bytes);

/* Returns how many bytes are lacking for two uncompressed backups of every shard to fit beside the
 * reserve. One is for the download, and the other for its packed copy and for growth. The disk is
 * called crowded unless this is 0. */
uint64_t archiver_lacking_bytes(const struct archiver *a);

/* --- source.c --- */

/* Leaves source->history empty if the history is not this archiver's, and after a failure. */
[[nodiscard]] int archiver_source_read(const struct archiver *a, const char *history,
                                       struct archive_source *source, struct fault *fault);

/* Reads the source of the newest history. If there is no history, or the newest is another
 * archiver's, source->history is left empty. */
[[nodiscard]] int archiver_source_current(const struct archiver *a, struct archive_source *source,
                                          struct fault *fault);

/* Returns 0 if the endpoint's cluster has the source's audit event, 1 if the cluster certainly
 * lacks that event, or -1 with the fault. `flags` is a set of these: */
enum {
    SOURCE_ADVANCE = 1,  /* move the source's event on to a newer event, and save the source */
    SOURCE_CATCH_UP = 2, /* always read linearizably, as without --follow */
};
[[nodiscard]] int archiver_source_check(struct archiver *a, unsigned endpoint,
                                        struct archive_source *source, unsigned flags,
                                        struct fault *fault);

/* Hashes the recipients and the upload command, and returns `out`. A change of this hash starts a
 * new history. Otherwise a history's segments could lie on another remote than its base backup, or
 * need another key. */
char *archiver_settings_hash(const struct archiver *a, char out[static 2 * HASH_BYTES + 1]);

/* Whether this archiver began the history, with today's recipients and upload command. */
bool archiver_has_present_settings(const struct archiver *a, const char *history);

/* Starts a history of the endpoint's cluster, whose log begins after the index `after`. On entry
 * *source is the previous history's source, or zeroed; on success it is the new source. Fails with
 * a->fatal if the two clusters differ in their first audit event, and so are unrelated. */
[[nodiscard]] int archiver_source_begin(struct archiver *a, unsigned endpoint,
                                        const char *cluster_id, uint64_t after,
                                        struct archive_source *source, struct fault *fault);

/* Sends a GET to one endpoint, and returns the HTTP status or -1. The fault is set unless the
 * status is 200. After a 200, the caller owns *body. If `body` is NULL, read the response with
 * ctl_http_answer. */
[[nodiscard]] int archiver_get(struct archiver *a, unsigned endpoint, const char *path,
                               json_t **body, struct fault *fault);

/* --- destination.c --- */

/* Returns a copy of the upload command, which the caller frees. In a command with rclone, several
 * slashes before {name} become one. Some versions of rclone keep them in an S3 key, where a listing
 * of the remote does not find the file. */
char *archiver_tidy_command(const char *command);

/* If the command is `rclone copyto [--s3-no-check-bucket] {file} REMOTE:PATH{name}`, as the manual
 * and the playbooks write it, returns the text before {name}, which the caller frees. Otherwise
 * returns NULL. */
char *archiver_remote_of(const char *command);

/* Whether rclone's configuration has changed since the first call for this history, which records
 * it. Only the log job calls this. */
bool archiver_storage_changed(const struct archiver *a, const char *history);

/* --- rclone_config.c --- */

/* If rclone could not save a renewed token in the file that RCLONE_CONFIG names, points that
 * variable at a copy in the archive's directory. Call it before the jobs start. */
void archiver_open_rclone_config(struct archive_settings *s);

/* Renews that copy if the operator's file has changed. Any job. */
[[nodiscard]] int archiver_renew_rclone_config(const struct archive_settings *s,
                                               struct fault *fault);

/* --- upload.c --- */

/* Returns the log index up to which a history's bases, or its segments, are uploaded. Returns
 * UINT64_MAX if nothing needs an upload: there is no upload command, or the history is another
 * archiver's. A note that cannot be read gives a lower index, and never a higher one. */
uint64_t archiver_uploaded(const struct archiver *a, const char *history, bool bases);

/* The log index below which no base counts, or 0. A segment that ends there was removed before its
 * upload, or the remote has lost that segment or the base just below. */
uint64_t archiver_hole(const struct archiver *a, const char *history);

/* Raises archiver_hole to `index`. Only the base job calls this. */
[[nodiscard]] int archiver_note_loss(const struct archiver *a, const char *history, uint64_t index,
                                     struct fault *fault);

/* The time limit for uploading a base, or many segments. */
unsigned archiver_long_upload_s(uint64_t bytes);

/* Sets the fault for an empty file, which is never uploaded, and returns -1. */
int archiver_refuse_empty(const char *path, struct fault *fault);

/* Returns the log index up to which the history's uploaded files can restore the cluster. Returns 0
 * if no usable base backup has been uploaded. The log job reports this index to the nodes, for
 * their archive metrics. */
uint64_t archiver_protected(const struct archiver *a, const char *history);

/* Runs the upload command for one file, and records nothing. Refuses an empty file. Skips a file
 * that was written without a recipient, before the uploads were set up. */
[[nodiscard]] int archiver_send(const struct archiver *a, const struct archive_file *file,
                                struct fault *fault);

/* Sends a file. On success, advances the index that archiver_uploaded returns. */
[[nodiscard]] int archiver_upload(const struct archiver *a, const struct archive_file *file,
                                  struct fault *fault);

/* Looks for a gap in the directory's log after `base`, at most hourly, and raises archiver_hole.
 * Only the base job calls this. */
[[nodiscard]] int archiver_find_gap(struct archiver *a, const struct archive_file *base,
                                    struct fault *fault);

/* --- repair.c; only the base job calls these, and only with settings->remote --- */

enum repair_result {
    REPAIR_WHOLE, /* the remote has the files */
    REPAIR_LOST,  /* it lacks some, and archiver_hole says so */
    /* With the fault: */
    REPAIR_NOT_LISTED,
    REPAIR_FAILED,
};

/* Looks on the remote for the base `first`, or for the segments from `first` to the end of its
 * bucket. Files that still wait for their upload are left out. */
enum repair_result archiver_find_loss(const struct archiver *a, const struct archive_file *first,
                                      struct fault *fault);

/* The same, but uploads the lost files again, and so never returns REPAIR_LOST. *last gets the last
 * log index of the files that the remote has just shown, or 0. */
enum repair_result archiver_repair(const struct archiver *a, const struct archive_file *first,
                                   uint64_t *last, struct fault *fault);

/* Whether a listing of the remote has ever succeeded for this history. */
bool archiver_has_listed(const struct archiver *a, const char *history);

/* --- check.c; both do nothing without settings->remote, and only warn of a failure --- */

/* With --follow: makes the comparisons that are due, for a limited time. `bases` are all of the
 * shard's bases. */
void archiver_check_slice(struct archiver *a, const struct archive_bases *bases);

/* Without --follow: compares the newest uploaded base and the log after it. */
void archiver_check_latest(struct archiver *a);

/* --- retention.c --- */

/* Removes the files that no point of the last keep_s needs. While the disk is crowded, also removes
 * the oldest files, each once the remote has it. A segment is removed only after its upload.
 * `bases` are all of the shard's bases, which the caller must have uploaded. */
[[nodiscard]] int archiver_retain(struct archiver *a, const struct archive_bases *bases,
                                  struct fault *fault);

/* If there are histories that never make room, because they began with other settings, appends a
 * sentence that names them to the fault's text. */
void archiver_name_kept_histories(const struct archiver *a, struct fault *fault);

#endif
