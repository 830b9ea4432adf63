/* Compares one directory of the archive with the remote, and uploads again what the remote has
 * lost.
 *
 * Sizes decide, because an encrypted file cannot be checked without the private key. A file that is
 * missing or shorter on the remote is lost. Any other file of the remote stays as it is, so a local
 * file that someone has shortened never replaces a good copy. Nothing here deletes from the remote.
 *
 * A listing can be out of date, so it only raises a suspicion. The suspected files are then looked
 * up by name. A loss is noted before the upload, so the archive lags even if the upload fails. */
#include <inttypes.h>
#include <libgen.h>
#include <strings.h>
#include <sys/param.h>
#include <time.h>

#include "cluster-config/archive/rclone.h"
#include "cluster-config/archiver/archiver.h"

#define LISTED_FILE "listed.json"
#define COLD_FILE   "cold.json" /* when the archiver last warned of cold storage */

enum { STOP = 1, WARN_EVERY_S = 86400 };

/* Uploaded files of one directory: a base, or segments of one bucket. */
struct batch {
    const struct archiver *archiver;
    struct archive_file first;
    uint64_t uploaded; /* archiver_uploaded, for this kind of file */
    uint64_t last;     /* the last log index of the batch; 0: it began empty */
    json_t *files;     /* {NAME: {"size", "last"}}, for those that the remote has not shown yet */
    char local[ARCHIVE_PATH_MAX], remote[ARCHIVE_PATH_MAX];
};

static int add_file(void *context, const struct archive_file *file, struct fault *fault)
{
    struct batch *b = context;
    char name[ARCHIVE_NAME_BYTES];

    (void)fault;
    if (file->bucket != b->first.bucket || file->last > b->uploaded) {
        return STOP;
    }
    json_object_set_new(b->files, strrchr(archive_file_name(file, name), '/') + 1,
                        json_pack("{sI sI}", "size",
                                  (json_int_t)archiver_file_bytes(b->archiver, file), "last",
                                  (json_int_t)file->last));
    b->last = file->last;
    return 0;
}

/* The caller releases b->files after any result. */
static int batch_open(struct batch *b, const struct archiver *a, const struct archive_file *first,
                      struct fault *fault)
{
    char name[ARCHIVE_NAME_BYTES];

    *b = (struct batch){.archiver = a,
                        .first = *first,
                        .uploaded = archiver_uploaded(a, first->history, first->is_base),
                        .files = json_object()};
    archive_path(b->local, "%s/%s/", a->shard_dir, dirname(archive_file_name(first, name)));
    archive_path(b->remote, "%s%s", a->settings->remote, b->local + strlen(a->settings->dir) + 1);
    const int rc = first->is_base ? add_file(b, first, fault)
                                  : archive_each_segment(NULL, a->shard_dir, first->history,
                                                         first->last - 1, add_file, b, fault);

    return rc < 0 ? -1 : 0;
}

/* Some kinds of remote do not know a size, and report -1. */
static bool is_whole(json_int_t remote_bytes, json_int_t local_bytes)
{
    return remote_bytes < 0 || remote_bytes >= MAX(local_bytes, 1);
}

/* The storage classes of S3 and Azure whose files cannot be read without a request that takes
 * hours. */
static bool is_cold(const char *class)
{
    return strcasecmp(class, "GLACIER") == 0 || strcasecmp(class, "DEEP_ARCHIVE") == 0 ||
           strcmp(class, "Archive") == 0;
}

static void warn_of_cold(const struct batch *b, const char *class)
{
    const struct archiver *a = b->archiver;
    const json_int_t now_s = time(NULL);
    json_t *note;
    struct fault ignored; /* the warning then comes again */

    (void)archiver_note_read(a, b->first.history, COLD_FILE, &note, &ignored);
    if (imaxabs(now_s - ctl_number(note, "warned_s")) >= WARN_EVERY_S) {
        ctl_fail(CTL_OK,
                 "warning: shard %s: %s has files of the storage class %s, which a restore cannot "
                 "read until they are retrieved. Keep the files within --keep in a class with "
                 "instant access",
                 a->shard, b->remote, class);
        (void)archiver_note_write(a, b->first.history, COLD_FILE,
                                  json_pack("{sI}", "warned_s", now_s), &ignored);
    }
    json_decref(note);
}

/* Drops each file from the batch that one listing, or a lookup `by_name`, shows on the remote. */
static int drop_shown(struct batch *b, bool by_name, struct fault *fault)
{
    const char *cold = NULL;
    json_t *entries, *entry;
    size_t i;

    if (json_object_size(b->files) == 0) {
        return 0;
    }
    if (rclone_files(b->remote, by_name ? b->files : NULL, &entries, fault) != 0) {
        return -1;
    }
    json_array_foreach(entries, i, entry)
    {
        const char *name = json_string_value(json_object_get(entry, "Path"));
        const json_t *file = json_object_get(b->files, name);

        if (file != NULL && is_whole(ctl_number(entry, "Size"), ctl_number(file, "size"))) {
            cold = is_cold(ctl_text(entry, "Tier")) ? ctl_text(entry, "Tier") : cold;
            json_object_del(b->files, name);
        }
    }
    if (cold != NULL) {
        warn_of_cold(b, cold);
    }
    json_decref(entries);
    return 0;
}

/* Leaves in the batch only what the remote has lost. */
static int compare(struct batch *b, struct fault *fault)
{
    return drop_shown(b, false, fault) != 0 ? -1 : drop_shown(b, true, fault);
}

bool archiver_has_listed(const struct archiver *a, const char *history)
{
    struct fault ignored; /* the note may exist, and then forbids a blind upload */
    json_t *note;
    const bool exists =
        archiver_note_read(a, history, LISTED_FILE, &note, &ignored) != 0 || note != NULL;

    json_decref(note);
    return exists;
}

/* A lost segment spoils the bases before its end, and a lost base also spoils itself. A note that
 * cannot be written stops nothing, because a full disk gets room only through this comparison. */
static void note_findings(const struct batch *b)
{
    const struct archiver *a = b->archiver;
    const char *history = b->first.history, *name;
    struct fault fault;
    uint64_t hole = 0;
    json_t *file;

    json_object_foreach(b->files, name, file)
    {
        hole = MAX(hole, (uint64_t)ctl_number(file, "last") + b->first.is_base);
    }
    if (archiver_note_loss(a, history, hole, &fault) != 0 ||
        (b->last > 0 && !archiver_has_listed(a, history) &&
         archiver_note_write(a, history, LISTED_FILE, json_object(), &fault) != 0)) {
        ctl_fail(CTL_OK, "warning: shard %s: %s", a->shard, fault.text);
    }
}

/* An empty local file is left out, and fails the batch after the others are uploaded. */
static int upload_lost(struct batch *b, struct fault *fault)
{
    char empty[ARCHIVE_PATH_MAX] = "";
    uint64_t bytes = 0;
    const char *name;
    json_t *file;
    void *next;

    json_object_foreach_safe(b->files, next, name, file)
    {
        bytes += (uint64_t)ctl_number(file, "size");
        if (ctl_number(file, "size") == 0) {
            archive_path(empty, "%s%s", b->local, name);
            json_object_del(b->files, name);
        }
    }
    /* rclone skips a file that it does not find, so only the remote can confirm the upload. */
    if (bytes > 0 &&
        (rclone_send(b->local, b->files, b->remote, archiver_long_upload_s(bytes), fault) != 0 ||
         compare(b, fault) != 0)) {
        return -1;
    }
    if (json_object_size(b->files) > 0) {
        return fault_set(fault, "%s lacks files that were just uploaded", b->remote);
    }
    return empty[0] != '\0' ? archiver_refuse_empty(empty, fault) : 0;
}

static void warn_of_loss(const struct batch *b)
{
    const size_t n = json_object_size(b->files);

    ctl_fail(CTL_OK,
             "warning: shard %s: the remote lacks %zu uploaded file%s of %s, so the archiver "
             "uploads %s again. If the remote expires files too early, lengthen its lifecycle rule "
             "or lower --keep",
             b->archiver->shard, n, n == 1 ? "" : "s", b->remote, n == 1 ? "it" : "them");
}

static enum repair_result find_loss(struct batch *b, const struct archiver *a,
                                    const struct archive_file *first, struct fault *fault)
{
    if (batch_open(b, a, first, fault) != 0) {
        return REPAIR_FAILED;
    }
    if (compare(b, fault) != 0) {
        return REPAIR_NOT_LISTED;
    }
    note_findings(b);
    return json_object_size(b->files) > 0 ? REPAIR_LOST : REPAIR_WHOLE;
}

enum repair_result archiver_find_loss(const struct archiver *a, const struct archive_file *first,
                                      struct fault *fault)
{
    struct batch b;
    const enum repair_result result = find_loss(&b, a, first, fault);

    json_decref(b.files);
    return result;
}

enum repair_result archiver_repair(const struct archiver *a, const struct archive_file *first,
                                   uint64_t *last, struct fault *fault)
{
    struct batch b;
    enum repair_result result = find_loss(&b, a, first, fault);

    if (result == REPAIR_LOST) {
        warn_of_loss(&b);
        result = upload_lost(&b, fault) == 0 ? REPAIR_WHOLE : REPAIR_FAILED;
    }
    *last = result == REPAIR_WHOLE ? b.last : 0;
    json_decref(b.files);
    return result;
}
