/* Removes the local files that are no longer needed to restore any point of the last keep_s.
 *
 * The oldest such point needs a base backup from before that point. Retention therefore keeps the
 * newest base that is older than keep_s, and everything after that base. For example, with a base
 * each day and --keep 30d, the oldest base that stays is between 30 and 31 days old. Earlier bases,
 * earlier histories and the segments that the kept base covers are removed, but no segment is
 * removed before its upload.
 *
 * While the disk is crowded (room.c), keep_s yields: the oldest bases and their log are removed one
 * by one, but never the newest base. A remote can be emptied or repointed without a sign, so no
 * note is believed: the remote must show each file just before that file is removed. If the
 * archiver cannot list the remote, and never could, the file goes through the upload command again
 * instead. */
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "cluster-config/archiver/archiver.h"

constexpr int STOP = 1;

/* Some file systems, such as ZFS and Btrfs, show a removed file's room only after many seconds. */
constexpr int SETTLE_MS = 60000;

/* One pass of removals. */
struct pruning {
    const struct archiver *archiver;
    const char *first;    /* the oldest history that takes part */
    bool is_early;        /* the files are within keep_s */
    uint64_t up_to;       /* the last log index that may be removed from the history at hand */
    uint64_t shown_up_to; /* the remote has just shown that history's segments up to this index */
    uint64_t freed_bytes; /* so far */
    bool cannot_list;
};

/* Makes sure that the remote has a file that is about to be removed early. One listing covers the
 * rest of a bucket. A listing that has worked before may fail only for now, and a blind upload
 * could then put a shortened file over a good copy, so such a failure removes nothing. */
static int secure(struct pruning *p, const struct archive_file *file, struct fault *fault)
{
    const struct archiver *a = p->archiver;
    uint64_t shown_up_to;

    if (a->settings->remote == NULL || (p->cannot_list && !archiver_has_listed(a, file->history))) {
        return archiver_send(a, file, fault);
    }
    if (!file->is_base && file->last <= p->shown_up_to) {
        return 0;
    }
    const enum repair_result result = archiver_repair(a, file, &shown_up_to, fault);

    if (result == REPAIR_NOT_LISTED && !archiver_has_listed(a, file->history)) {
        p->cannot_list = true;
        return archiver_send(a, file, fault);
    }
    if (result != REPAIR_WHOLE) {
        return -1;
    }
    p->shown_up_to = file->is_base ? 0 : shown_up_to;
    return shown_up_to >= file->last ? 0 : fault_set(fault, "a file still waits for its upload");
}

static int remove_file(struct pruning *p, const struct archive_file *file, struct fault *fault)
{
    const struct archiver *a = p->archiver;
    const uint64_t size_bytes = archiver_file_bytes(a, file);
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];

    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    if (p->is_early && secure(p, file, fault) != 0) {
        return -1;
    }
    p->freed_bytes += size_bytes;
    if (unlink(path) != 0) {
        return fault_set(fault, "cannot remove %s: %s", path, strerror(errno));
    }
    rmdir(dirname(path)); /* if it is empty now */
    return 0;
}

static int prune_segment(void *context, const struct archive_file *segment, struct fault *fault)
{
    struct pruning *p = context;

    return segment->last > p->up_to ? STOP : remove_file(p, segment, fault);
}

static int remove_segments(struct pruning *p, const char *history, uint64_t up_to,
                           struct fault *fault)
{
    const char *shard_dir = p->archiver->shard_dir;

    p->up_to = up_to;
    p->shown_up_to = 0;
    return archive_each_segment(NULL, shard_dir, history, 0, prune_segment, p, fault) < 0 ? -1 : 0;
}

/* Removes the uploaded segments that `base` covers. The newest segment always stays, because the
 * log job finds its position by that file. */
static int prune_log(struct pruning *p, const struct archive_file *base, struct fault *fault)
{
    const struct archiver *a = p->archiver;
    const uint64_t uploaded = archiver_uploaded(a, base->history, false);
    struct archive_file newest;
    size_t n;

    if (archive_last_segment(NULL, a->shard_dir, base->history, &newest, &n, fault) != 0) {
        return -1;
    }
    if (n == 0) {
        return 0;
    }
    return remove_segments(p, base->history, MIN(MIN(uploaded, base->last), newest.last - 1),
                           fault);
}

static int remove_history(struct pruning *p, const char *history, struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];

    if (p->is_early && remove_segments(p, history, UINT64_MAX, fault) != 0) {
        return -1;
    }
    return archive_remove_tree(archive_path(path, "%s/%s", p->archiver->shard_dir, history), fault);
}

/* Removes the histories that come before `kept`, if their log is uploaded. */
static int remove_histories(struct pruning *p, const char *kept, struct fault *fault)
{
    const struct archiver *a = p->archiver;
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    for (size_t i = 0; rc == 0 && i < histories.n; i++) {
        const char *history = histories.entries[i]->d_name;
        struct archive_file newest = {0};
        size_t n;

        if (strcmp(history, kept) == 0) {
            break;
        }
        if (strcmp(history, p->first) < 0) {
            continue;
        }
        rc = archive_last_segment(NULL, a->shard_dir, history, &newest, &n, fault);
        if (rc == 0 && newest.last <= archiver_uploaded(a, history, false)) {
            rc = remove_history(p, history, fault);
        }
    }
    archive_listing_release(&histories);
    return rc;
}

/* Returns how many bases, from the oldest on, are older than keep_s. A base must be old both by the
 * host's clock and by the ledger time of the newest base, so that one wrong clock cannot empty the
 * archive. A base whose ledger time lies in the future does not block the count once its file is
 * keep_s old: it is counted if a later base is. */
static size_t count_old(const struct archiver *a, const struct archive_bases *bases)
{
    uint64_t host_ms = (uint64_t)time(NULL) * 1000, ledger_ms = bases->files[bases->n - 1].clock_ms;
    uint64_t now_ms = host_ms < ledger_ms ? host_ms : ledger_ms, keep_s = a->settings->keep_s;
    size_t n = 0;

    for (size_t i = 0; i < bases->n; i++) {
        const struct archive_file *base = &bases->files[i];

        if (base->clock_ms + keep_s * 1000 <= now_ms) {
            n = i + 1;
        } else if (base->clock_ms <= host_ms || archiver_age_s(a, base) < keep_s) {
            break;
        }
    }
    return n;
}

/* Removes the log that lies before `base`. The earlier bases must be gone, because a base whose log
 * is gone would look like damage. */
static int remove_log_before(struct pruning *p, const struct archive_file *base,
                             struct fault *fault)
{
    return remove_histories(p, base->history, fault) != 0 ? -1 : prune_log(p, base, fault);
}

/* Removes what lies before the base `kept`. */
static int remove_old(const struct archiver *a, const struct archive_bases *bases,
                      const struct archive_file *kept, struct fault *fault)
{
    struct pruning p = {.archiver = a, .first = ""};

    for (const struct archive_file *base = bases->files; base < kept; base++) {
        if (remove_file(&p, base, fault) != 0) {
            return -1;
        }
        ctl_say(&a->ctl, "shard %s: removed the base backup at seq %" PRIu64, a->shard, base->seq);
    }
    return remove_log_before(&p, kept, fault);
}

/* Returns how many histories, from the oldest on, must stay on a crowded disk: those up to the last
 * one that today's command must not send. Such a history may have another key or none, or be a
 * partial download, whose empty files would replace the remote's. */
static size_t count_kept(const struct archiver *a, const struct archive_listing *histories)
{
    size_t n = histories->n;

    while (n > 0 && archiver_has_present_settings(a, histories->entries[n - 1]->d_name)) {
        n--;
    }
    return n;
}

void archiver_name_kept_histories(const struct archiver *a, struct fault *fault)
{
    struct archive_listing histories;
    struct fault ignored;

    (void)archive_list_histories(a->shard_dir, &histories, &ignored);
    const size_t n = a->settings->upload_command != NULL ? count_kept(a, &histories) : 0;

    if (n > 0) {
        const struct fault cause = *fault;

        fault_set(fault,
                  "%s. The archiver does not remove history %s%s for that, because it began "
                  "with another upload command or key; see docs/operating/archive.md",
                  cause.text, histories.entries[n - 1]->d_name, n > 1 ? " or an earlier one" : "");
    }
    archive_listing_release(&histories);
}

/* Removes the bases from `base` on and their log, until the disk has room. Each turn begins with
 * the log, which a kill or a late upload may have left behind. */
static int remove_early(struct pruning *p, const struct archive_file *base,
                        const struct archive_file *newest, struct fault *fault)
{
    const struct archiver *a = p->archiver;
    const uint64_t lacking_bytes = archiver_lacking_bytes(a);

    for (;; base++) {
        struct fault warning;

        if (remove_log_before(p, base, fault) != 0) {
            return -1;
        }
        /* Another shard may have made the room meanwhile. */
        if (base == newest || p->freed_bytes >= lacking_bytes || archiver_lacking_bytes(a) == 0) {
            return 0;
        }
        if (remove_file(p, base, fault) != 0) {
            return -1;
        }
        fault_set(&warning,
                  "removed the base backup at seq %" PRIu64
                  " to make room. The remote has that backup",
                  base->seq);
        archiver_name_kept_histories(a, &warning);
        ctl_fail(CTL_OK, "warning: shard %s: %s", a->shard, warning.text);
    }
}

/* The bases from `oldest` to `newest` are those that the directory has. A failure is only a
 * warning, because the next base may still fit. */
static void make_room(struct archiver *a, const struct archive_file *oldest,
                      const struct archive_file *newest)
{
    struct pruning p = {.archiver = a, .is_early = true};
    struct archive_listing histories;
    struct fault fault;
    int rc = archive_list_histories(a->shard_dir, &histories, &fault);
    const size_t n_kept = count_kept(a, &histories);

    if (rc == 0 && n_kept < histories.n) {
        p.first = histories.entries[n_kept]->d_name;
        while (oldest <= newest && strcmp(oldest->history, p.first) < 0) {
            oldest++;
        }
        rc = oldest <= newest ? remove_early(&p, oldest, newest, &fault) : 0;
    }
    archive_listing_release(&histories);
    if (rc != 0) {
        ctl_fail(CTL_OK, "warning: shard %s: cannot make room: %s", a->shard, fault.text);
    }
    if (rc != 0 || p.freed_bytes > 0) {
        a->make_room_at_ms = ctl_now_ms() + SETTLE_MS;
    }
}

int archiver_retain(struct archiver *a, const struct archive_bases *bases, struct fault *fault)
{
    if (bases->n == 0) {
        return 0;
    }
    const size_t n_old = count_old(a, bases);
    const struct archive_file *oldest = &bases->files[n_old > 0 ? n_old - 1 : 0];

    if (n_old > 0 && remove_old(a, bases, oldest, fault) != 0) {
        return -1;
    }
    if (a->settings->upload_command != NULL && ctl_now_ms() >= a->make_room_at_ms &&
        archiver_lacking_bytes(a) > 0) {
        make_room(a, oldest, &bases->files[bases->n - 1]);
    }
    return 0;
}
