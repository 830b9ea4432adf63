/* The archiver's file operations. Each file is written under a hidden name, synced and then
 * renamed, so a crash never leaves a part of a file under its final name. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cluster-config/archiver/archiver.h"
#include "statemachine/base/directory.h"

/* Only one job writes each `kind` of file, so the name cannot collide. */
static char *hidden_path(const struct archiver *a, const char *kind,
                         char path[static ARCHIVE_PATH_MAX])
{
    return archive_path(path, "%s/.%s.partial", a->shard_dir, kind);
}

void archiver_drop_unfinished_base(const struct archiver *a)
{
    char path[ARCHIVE_PATH_MAX];

    unlink(hidden_path(a, "base", path));
}

/* Creates the hidden file. A leftover file is unlinked instead of reused, because the age process
 * of a killed archiver may still be writing to it. */
static int begin(const struct archiver *a, const char *kind, struct ctl_partial *partial,
                 struct fault *fault)
{
    partial->is_for_stream = false;
    unlink(hidden_path(a, kind, partial->path));
    if (folder_make(a->shard_dir, fault) != 0) {
        return -1;
    }
    partial->fd = open(partial->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return partial->fd >= 0
               ? 0
               : fault_set(fault, "cannot create %s: %s", partial->path, strerror(errno));
}

/* Renames the hidden file to `path`. If `written`, the result of filling the file, is not 0,
 * removes the file instead. */
static int end(struct ctl_partial *partial, int written, const char *path, struct fault *fault)
{
    char parent[ARCHIVE_PATH_MAX];

    if (written != 0 || folder_make(dirname(archive_path(parent, "%s", path)), fault) != 0) {
        ctl_partial_drop(partial);
        return -1;
    }
    return ctl_partial_end(partial, path, true, fault) == CTL_OK ? 0 : -1;
}

int archiver_store(const struct archiver *a, struct archive_file *file,
                   struct packed_content content, const struct packed_watch *watch,
                   struct fault *fault)
{
    const struct packed_recipients *recipients = &a->settings->recipients;
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    struct ctl_partial partial;

    file->encrypted = recipients->n > 0;
    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    if (begin(a, file->is_base ? "base" : "log", &partial, fault) != 0) {
        return -1;
    }
    return end(&partial, packed_write(content, watch, recipients, partial.fd, fault), path, fault);
}

uint64_t archiver_age_s(const struct archiver *a, const struct archive_file *file)
{
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    struct stat status;

    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    return stat(path, &status) == 0 ? (uint64_t)imaxabs(time(NULL) - status.st_mtime) : UINT64_MAX;
}

uint64_t archiver_file_bytes(const struct archiver *a, const struct archive_file *file)
{
    char name[ARCHIVE_NAME_BYTES], path[ARCHIVE_PATH_MAX];
    struct stat status;

    archive_path(path, "%s/%s", a->shard_dir, archive_file_name(file, name));
    return stat(path, &status) == 0 ? (uint64_t)status.st_size : 0;
}

int archiver_note_read(const struct archiver *a, const char *history, const char *name,
                       json_t **note, struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];
    FILE *file = fopen(archive_path(path, "%s/%s/%s", a->shard_dir, history, name), "re");
    int error = file == NULL && errno != ENOENT ? errno : 0;

    *note = NULL;
    if (file != NULL) {
        *note = json_loadf(file, 0, NULL);
        error = *note == NULL && ferror(file) ? EIO : 0;
        fclose(file);
    }
    return error == 0 ? 0
                      : fault_set(fault, "cannot read %s: %s; check its owner and the disk", path,
                                  strerror(error));
}

int archiver_note_write(const struct archiver *a, const char *history, const char *name,
                        json_t *note, struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];
    struct ctl_partial partial;
    int rc = begin(a, name, &partial, fault);

    archive_path(path, "%s/%s/%s", a->shard_dir, history, name);
    if (rc == 0) {
        rc = json_dumpfd(note, partial.fd, JSON_INDENT(2)) == 0
                 ? 0
                 : fault_set(fault, "cannot write %s: %s", path, strerror(errno));
        rc = end(&partial, rc, path, fault);
    }
    json_decref(note);
    return rc;
}
