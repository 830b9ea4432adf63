/* Uploads the archive's files by running the operator's command for each file.
 *
 * Segments are uploaded in order, and so are base backups. After each success, a note in the
 * history's directory records the last uploaded log index. A crash before that note repeats the
 * upload, so a file is uploaded at least once.
 *
 * If someone removes a segment before its upload, the remote's log has a hole. The note hole.json
 * records where the hole ends. The base job then takes a new base backup, unless the newest one
 * already lies beyond the hole. A file that the remote has lost (repair.c) counts as a hole too. So
 * does a segment that the directory has lost, because the remote's copy can then be neither checked
 * nor replaced. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/archive/child.h"
#include "cluster-config/archiver/archiver.h"
#include "statemachine/base/count.h"

#define HOLE_FILE "hole.json"
#define LOSS_FILE "lost.json" /* a note of its own, because another job writes it */

/* The command shows no progress, so a base backup gets a further second for each MiB. */
enum { SEGMENT_TIMEOUT_S = 120, BASE_TIMEOUT_S = 86400 };

enum { BASE_OVERDUE_S = 3 * 86400, FIND_GAP_EVERY_MS = 3600 * 1000 };

/* 0 if the note is missing or cannot be read. */
static uint64_t read_index(const struct archiver *a, const char *history, const char *name)
{
    struct fault ignored; /* check_notes reports it */
    json_t *note;

    if (archiver_note_read(a, history, name, &note, &ignored) != 0) {
        return 0;
    }
    uint64_t index = (uint64_t)json_integer_value(json_object_get(note, "index"));

    json_decref(note);
    return index;
}

static int write_index(const struct archiver *a, const char *history, const char *name,
                       uint64_t index, struct fault *fault)
{
    return archiver_note_write(a, history, name, json_pack("{sI}", "index", (json_int_t)index),
                               fault);
}

static const char *note_name(bool bases)
{
    return bases ? "uploaded-base.json" : "uploaded-log.json";
}

/* Fails if a note cannot be read that says what the remote has of the history. */
static int check_notes(const struct archiver *a, const char *history, struct fault *fault)
{
    const char *const names[] = {note_name(false), note_name(true), HOLE_FILE, LOSS_FILE};
    struct archive_source source;
    int rc = archiver_source_read(a, history, &source, fault);

    for (size_t i = 0; rc == 0 && i < COUNT(names); i++) {
        json_t *note;

        rc = archiver_note_read(a, history, names[i], &note, fault);
        json_decref(note);
    }
    return rc;
}

uint64_t archiver_uploaded(const struct archiver *a, const char *history, bool bases)
{
    struct archive_source source;
    struct fault ignored; /* check_notes reports it */

    if (a->settings->upload_command == NULL ||
        (archiver_source_read(a, history, &source, &ignored) == 0 && source.history[0] == '\0')) {
        return UINT64_MAX;
    }
    uint64_t index = read_index(a, history, note_name(bases));
    return index > 0 || bases ? index : source.after;
}

uint64_t archiver_hole(const struct archiver *a, const char *history)
{
    const uint64_t hole = read_index(a, history, HOLE_FILE);
    const uint64_t loss = read_index(a, history, LOSS_FILE);

    return MAX(hole, loss);
}

int archiver_note_loss(const struct archiver *a, const char *history, uint64_t index,
                       struct fault *fault)
{
    return index > archiver_hole(a, history) ? write_index(a, history, LOSS_FILE, index, fault) : 0;
}

struct gap_search {
    uint64_t uploaded; /* upload_segment finds the gaps from here on */
    uint64_t reached;  /* the last log index so far */
    uint64_t gap_end;  /* the last missing index, or 0 */
};

static int note_gap(void *context, const struct archive_file *segment, struct fault *fault)
{
    struct gap_search *search = context;

    (void)fault;
    if (segment->first > search->reached + 1 && search->reached < search->uploaded) {
        search->gap_end = segment->first - 1;
    }
    search->reached = segment->last;
    return 0;
}

int archiver_find_gap(struct archiver *a, const struct archive_file *base, struct fault *fault)
{
    if (ctl_now_ms() < a->find_gap_at_ms) {
        return 0;
    }
    struct gap_search search = {archiver_uploaded(a, base->history, false), .reached = base->last};

    a->find_gap_at_ms = ctl_now_ms() + FIND_GAP_EVERY_MS;
    if (archive_each_segment(NULL, a->shard_dir, base->history, base->last, note_gap, &search,
                             fault) != 0) {
        return -1;
    }
    if (search.gap_end <= archiver_hole(a, base->history)) {
        return 0;
    }
    ctl_fail(CTL_OK,
             "warning: shard %s: the directory has lost the segment that ends at entry %" PRIu64
             ", so the archiver takes a new base backup",
             a->shard, search.gap_end);
    return archiver_note_loss(a, base->history, search.gap_end, fault);
}

unsigned archiver_long_upload_s(uint64_t bytes)
{
    return BASE_TIMEOUT_S + (unsigned)(bytes >> 20);
}

/* The archiver writes no empty file, but an operator may empty one to relieve a full disk. */
int archiver_refuse_empty(const char *path, struct fault *fault)
{
    return fault_set(
        fault,
        "%s is empty, and would damage the remote's archive. Stop the archiver, delete "
        "every empty file named *.zst* in its directory, and start the archiver. If "
        "the remote lacks such a file, the restore points from there to the next base "
        "backup may be lost",
        path);
}

/* The age at which a base stops counting, so that the archive lags and the alerts fire. That is
 * once the next base is three days overdue. The operator may let the remote expire files after
 * keep_s plus twice base_every_s, so a shorter keep_s brings the alert forward. */
static uint64_t base_age_max_s(const struct archive_settings *s)
{
    const bool may_expire = s->upload_command != NULL;

    return s->base_every_s + (may_expire ? MIN(s->keep_s, BASE_OVERDUE_S) : BASE_OVERDUE_S);
}

/* A base counts only if it is uploaded, lies beyond any hole, and is recent enough. */
uint64_t archiver_protected(const struct archiver *a, const char *history)
{
    uint64_t log = archiver_uploaded(a, history, false), base = archiver_uploaded(a, history, true);
    uint64_t hole = archiver_hole(a, history); /* read last: a hole is noted before `log` moves */
    uint64_t age_max_s = base_age_max_s(a->settings);
    struct archive_bases bases;
    struct fault ignored; /* nothing then counts as archived; the other jobs report the cause */
    bool has_base = false;

    if (check_notes(a, history, &ignored) != 0) {
        return 0;
    }
    (void)archive_list_bases(a->shard_dir, history, &bases, &ignored);
    for (size_t i = bases.n; !has_base && i-- > 0;) {
        const struct archive_file *f = &bases.files[i];

        has_base = f->last <= base && f->last >= hole && archiver_age_s(a, f) <= age_max_s;
    }
    free(bases.files);
    return has_base ? log : 0;
}

/* Replaces {file} and {name} in the command, without quoting. Florin's own names have no character
 * that a shell interprets, and command.c has checked the directory's path. A placeholder therefore
 * works whether or not the operator has quoted it. */
static void fill(struct bytes *out, const char *command, const char *path, const char *name)
{
    while (*command != '\0') {
        const char *value = strncmp(command, "{file}", 6) == 0   ? path
                            : strncmp(command, "{name}", 6) == 0 ? name
                                                                 : NULL;

        bytes_append(out, value != NULL ? value : command, value != NULL ? strlen(value) : 1);
        command += value != NULL ? 6 : 1;
    }
    bytes_append_u8(out, '\0');
}

int archiver_send(const struct archiver *a, const struct archive_file *file, struct fault *fault)
{
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    uint64_t began_ms = ctl_now_ms();
    struct bytes command = {0};
    char timeout[16];
    struct child child;
    struct stat st;

    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    if (!file->encrypted) {
        return file->is_base
                   ? ctl_fail(0,
                              "warning: %s is not encrypted, so it and its log stay on this host",
                              path)
                   : 0;
    }
    if (stat(path, &st) != 0) {
        return fault_set(fault, "cannot read %s: %s", path, strerror(errno));
    }
    if (st.st_size == 0) {
        return archiver_refuse_empty(path, fault);
    }
    fill(&command, a->settings->upload_command, path, path + strlen(a->settings->dir) + 1);
    const unsigned timeout_s =
        file->is_base ? archiver_long_upload_s((uint64_t)st.st_size) : SEGMENT_TIMEOUT_S;

    snprintf(timeout, sizeof timeout, "%u", timeout_s);
    const char *const argv[] = {"timeout", "--kill-after=5s",          timeout, "sh",
                                "-c",      (const char *)command.base, NULL};
    int rc = child_start(&child, "the upload command", argv, -1, -1, fault);
    bytes_release(&command);
    if (rc != 0 || child_wait(&child, fault) != 0) {
        return (ctl_now_ms() - began_ms) / 1000 < timeout_s
                   ? -1
                   : fault_set(fault, "the upload command was stopped after %u s", timeout_s);
    }
    if (access(path, F_OK) != 0) {
        return fault_set(fault, "%s is gone; the upload command must copy it, not move it", path);
    }
    return 0;
}

int archiver_upload(const struct archiver *a, const struct archive_file *file, struct fault *fault)
{
    if (archiver_send(a, file, fault) != 0) {
        return -1;
    }
    return write_index(a, file->history, note_name(file->is_base), file->last, fault);
}

/* Whether the latest restore point needs the history's log at `index`, for want of a later base. */
static bool latest_point_needs(const struct archiver *a, const char *history, uint64_t index)
{
    struct archive_bases bases;
    struct fault ignored;

    (void)archive_list_bases(a->shard_dir, NULL, &bases, &ignored);
    const struct archive_file *newest = bases.n > 0 ? &bases.files[bases.n - 1] : NULL;
    const int order = newest != NULL ? strcmp(newest->history, history) : -1;
    const bool needs = order < 0 || (order == 0 && newest->last < index);

    free(bases.files);
    return needs;
}

static int upload_segment(void *context, const struct archive_file *segment, struct fault *fault)
{
    const struct archiver *a = context;
    uint64_t uploaded = archiver_uploaded(a, segment->history, false), before = segment->first - 1;

    if (before > uploaded && before > read_index(a, segment->history, HOLE_FILE)) {
        if (write_index(a, segment->history, HOLE_FILE, before, fault) != 0) {
            return -1;
        }
        ctl_fail(
            CTL_OK,
            "warning: shard %s: gap in the remote: entries %" PRIu64 " to %" PRIu64
            " of history %s were removed before their upload, so the restore points from there "
            "to the next base backup are lost%s",
            a->shard, uploaded + 1, before, segment->history,
            latest_point_needs(a, segment->history, before) ? ". It needs a later base backup"
                                                            : "");
    }
    return archiver_upload(a, segment, fault);
}

int archiver_upload_step(struct archiver *a, struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    rc = rc != 0 ? rc : archiver_renew_rclone_config(a->settings, fault);
    for (size_t i = 0; rc == 0 && i < histories.n; i++) {
        const char *history = histories.entries[i]->d_name;
        uint64_t uploaded = archiver_uploaded(a, history, false);

        rc = check_notes(a, history, fault);
        if (rc == 0 && uploaded != UINT64_MAX) {
            rc = archive_each_segment(NULL, a->shard_dir, history, uploaded, upload_segment, a,
                                      fault);
        }
    }
    archive_listing_release(&histories);
    return rc;
}
