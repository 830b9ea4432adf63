/* The archiver's base job. Each step takes a base backup if one is due, uploads the base backups
 * that the remote lacks, checks the remote (check.c), and then applies the retention.
 *
 * A base backup of the current history is due if:
 *   - the history has none yet;
 *   - the remote lacks the newest base backup, or log entries that follow it (archiver_hole);
 *   - the newest base backup is base_every_s old; or
 *   - with base_by_size, the log since the newest base backup has a tenth of that backup's size.
 *
 * An attempt is given up as soon as the backup would reach the disk's reserve (room.c). The
 * retention then knows the backup's size, and makes room for the next attempt. */
#define _GNU_SOURCE /* fallocate */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "cluster-config/archiver/archiver.h"
#include "cluster-config/ctl/backup/ctl_backup.h"

/* A base is due by size once the last base is at most this many times as large as the log that
 * follows it. */
constexpr int BASE_TO_LOG = 10;

/* A remote that loses every upload would otherwise cost a node a backup each minute. */
constexpr int BASE_FOR_HOLE_EVERY_MS = 3600 * 1000;

/* Opens a temporary file for the download. The download is not encrypted, so the file is unlinked
 * at once: a copy of the archive's directory must not pick it up. */
static int open_download(const struct archiver *a, struct ctl_partial *download,
                         struct fault *fault)
{
    archive_path(download->path, "%s/.download", a->shard_dir);
    download->fd = open(download->path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (download->fd < 0) {
        return fault_set(fault, "cannot create %s: %s", download->path, strerror(errno));
    }
    unlink(download->path);
    archive_path(download->path, "/proc/self/fd/%d", download->fd);
    return 0;
}

/* Fails unless the downloaded backup belongs to the source's history. */
static int check_base(struct archiver *a, struct archive_source *source,
                      const struct backup_seal *seal, struct fault *fault)
{
    if (strcmp(seal->cluster_id, archive_history_cluster(source->history)) != 0) {
        return fault_set(fault, "the backup came from another cluster, %s", seal->cluster_id);
    }
    if (seal->applied_index < source->after) {
        return fault_set(fault, "the backup of node %" PRIu64 " is older than the history",
                         seal->node_id);
    }
    for (unsigned i = 0; i < a->ctl.n_endpoints; i++) {
        int rc = archiver_source_check(a, i, source, 0, fault);

        if (rc >= 0) {
            return rc == 0 ? 0 : fault_set(fault, "the cluster was restored during the backup");
        }
    }
    return -1;
}

/* Moves the first endpoint to the end, so that one node with outdated or foreign data cannot fail
 * every attempt. */
static void rotate_endpoints(struct ctl *ctl)
{
    char first[CTL_ENDPOINT_LENGTH_MAX];

    memcpy(first, ctl->endpoints[0], sizeof first);
    memmove(ctl->endpoints, ctl->endpoints + 1, (ctl->n_endpoints - 1) * sizeof first);
    memcpy(ctl->endpoints[ctl->n_endpoints - 1], first, sizeof first);
}

/* One attempt to take a base. */
struct attempt {
    struct archiver *archiver;
    struct ctl_partial download;
    uint64_t looked_at; /* the position in the download at the last look at the disk; 0: none */
    bool lacks_room;
    struct fault lack;
};

static bool has_room(struct attempt *t, uint64_t bytes)
{
    t->lacks_room = archiver_check_room(t->archiver, bytes, true, &t->lack) != 0;
    return !t->lacks_room;
}

/* The position goes back when the download begins again from another node. */
static bool is_time_to_look(const struct attempt *t, uint64_t position)
{
    return t->looked_at == 0 || position < t->looked_at ||
           position - t->looked_at >= ARCHIVER_LOOK_BYTES;
}

static bool download_fits(void *attempt, uint64_t done, uint64_t estimate)
{
    struct attempt *t = attempt;

    if (!is_time_to_look(t, done)) {
        return true;
    }
    t->looked_at = done;
    archiver_expect_backup(t->archiver, MAX(done, estimate));
    return has_room(t, t->archiver->backup_bytes - done);
}

/* Frees the part of the download that has been packed, so that the packed copy needs no room of its
 * own. Not every file system can do that. */
static int packing_fits(void *attempt, uint64_t packed, struct fault *fault)
{
    struct attempt *t = attempt;

    if (!is_time_to_look(t, packed)) {
        return 0;
    }
    (void)fallocate(t->download.fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, (off_t)t->looked_at,
                    (off_t)(packed - t->looked_at));
    t->looked_at = packed;
    return has_room(t, 0) ? 0 : fault_set(fault, "%s", t->lack.text);
}

static int take_base(struct archiver *a, struct archive_source *source, struct fault *fault)
{
    struct attempt t = {.archiver = a};
    const struct backup_room room = {download_fits, &t};
    const struct packed_watch packing = {packing_fits, &t};
    struct backup_seal seal;

    if (open_download(a, &t.download, fault) != 0) {
        return -1;
    }
    int rc =
        has_room(&t, 0) && ctl_backup_fetch(&a->ctl, &t.download, &room, &seal, fault) == CTL_OK
            ? check_base(a, source, &seal, fault)
            : -1;
    if (rc == 0) {
        struct archive_file base = {.is_base = true,
                                    .last = seal.applied_index,
                                    .seq = seal.seq,
                                    .clock_ms = seal.clock_ms};

        memcpy(base.history, source->history, sizeof base.history);
        t.looked_at = 0;
        rc =
            archiver_store(a, &base, (struct packed_content){.fd = t.download.fd}, &packing, fault);
    }
    close(t.download.fd);
    if (rc == 0) {
        ctl_say(&a->ctl, "shard %s: took a base backup at seq %" PRIu64, a->shard, seal.seq);
    } else if (t.lacks_room) {
        *fault = t.lack;
        archiver_name_kept_histories(a, fault);
    } else {
        rotate_endpoints(&a->ctl);
    }
    return rc;
}

static int add_segment_size(void *context, const struct archive_file *segment, struct fault *fault)
{
    struct archiver *a = context;

    (void)fault;
    a->since_base.bytes += archiver_file_bytes(a, segment);
    a->since_base.until = segment->last;
    return 0;
}

static bool is_outgrown(struct archiver *a, const struct archive_file *base)
{
    struct fault ignored; /* the next step continues, and the base's age still counts */

    if (a->since_base.base.last != base->last ||
        strcmp(a->since_base.base.history, base->history) != 0) {
        a->since_base = (struct log_size){.base = *base, .until = base->last};
    }
    (void)archive_each_segment(NULL, a->shard_dir, base->history, a->since_base.until,
                               add_segment_size, a, &ignored);
    return a->since_base.bytes * BASE_TO_LOG >= archiver_file_bytes(a, base);
}

static bool is_cut_off(const struct archiver *a, const struct archive_bases *bases)
{
    const struct archive_file *newest = bases->n > 0 ? &bases->files[bases->n - 1] : NULL;

    return newest != NULL && newest->last < archiver_hole(a, newest->history);
}

/* A base's age is that of its file, because the ledger's clock may differ from this host's. */
static bool is_due(struct archiver *a, const struct archive_bases *bases)
{
    const struct archive_file *newest = bases->n > 0 ? &bases->files[bases->n - 1] : NULL;

    return newest == NULL || (is_cut_off(a, bases) && ctl_now_ms() >= a->base_for_hole_at_ms) ||
           archiver_age_s(a, newest) >= a->settings->base_every_s ||
           (a->settings->base_by_size && is_outgrown(a, newest));
}

static int take_if_due(struct archiver *a, struct fault *fault)
{
    struct archive_source source;
    struct archive_bases bases = {0};
    int rc = archiver_source_current(a, &source, fault);

    if (rc == 0 && source.history[0] != '\0') {
        rc = archive_list_bases(a->shard_dir, source.history, &bases, fault);
        if (rc == 0 && bases.n > 0) {
            rc = archiver_find_gap(a, &bases.files[bases.n - 1], fault);
        }
        if (rc == 0 && is_due(a, &bases)) {
            rc = take_base(a, &source, fault);
            if (rc == 0 && a->settings->follows && a->settings->remote != NULL &&
                is_cut_off(a, &bases)) {
                a->base_for_hole_at_ms = ctl_now_ms() + BASE_FOR_HOLE_EVERY_MS;
            }
        }
    }
    free(bases.files);
    return rc;
}

int archiver_base_step(struct archiver *a, struct fault *fault)
{
    struct archive_bases bases;

    archiver_drop_unfinished_base(a);
    /* What is already here is uploaded even while the cluster is down. */
    int taken = take_if_due(a, fault);
    int rc = archive_list_bases(a->shard_dir, NULL, &bases, fault);
    const bool is_listed = rc == 0;

    for (size_t i = 0; rc == 0 && i < bases.n; i++) {
        if (bases.files[i].last > archiver_uploaded(a, bases.files[i].history, true)) {
            rc = archiver_upload(a, &bases.files[i], fault);
        }
    }
    /* Also after a failed upload, because the archive then rests on the base before. */
    if (is_listed && a->settings->follows) {
        archiver_check_slice(a, &bases);
    }
    rc = rc != 0 ? -1 : archiver_retain(a, &bases, fault);
    free(bases.files);
    return taken != 0 ? -1 : rc;
}
