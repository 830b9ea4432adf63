/* Reads an archive from an rclone remote on demand; remote.h has the contract.
 *
 * The remote is listed once, by archive_remote_open, so a history, base backup or bucket that is
 * uploaded later is not seen. A bucket is brought up to date on every fetch, because the archiver
 * may have added segments to it. A later reader that has no remote cannot do that, and takes any
 * bucket that has a file for complete. Its log may thus end earlier than the remote's.
 *
 * A fetch fails if rclone fails, but not if the remote no longer has the file, as after an expiry.
 * A base backup's placeholder then stays empty, and cannot be opened. A bucket's placeholder is
 * removed, so the reader finds a gap in the log or, if no bucket follows, an earlier end. Nothing
 * here checks a file's content; the replay does that. */
#include "cluster-config/archive/remote.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/archive/layout.h"
#include "cluster-config/archive/rclone.h"

/* A listing to this depth has each base backup and each bucket: shard-ID/HISTORY/base/FILE and
 * shard-ID/HISTORY/log/BUCKET. A month's segments, one level deeper, are over a million files. */
constexpr int PLACEHOLDER_DEPTH = 4;

/* The directory, below the download's, in which a base or a bucket lies until it is whole. */
#define INCOMING ".incoming"

static int make_placeholder(const char *dir, const char *name, bool is_directory,
                            struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];
    bool made = true;

    archive_path(path, "%s/%s%s", dir, name, is_directory ? "/" : "");
    for (char *slash = path + strlen(dir); made && slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        made = mkdir(path, 0700) == 0 || errno == EEXIST;
        *slash = '/';
    }
    if (made && !is_directory) {
        made = mknod(path, S_IFREG | 0600, 0) == 0 || errno == EEXIST;
    }
    return made ? 0 : fault_set(fault, "cannot create %s: %s", path, strerror(errno));
}

static int write_note(const char *dir, struct fault *fault)
{
    static const char text[] =
        "florinctl has downloaded into this directory only what a point of the archive needed.\n"
        "Empty files and directories stand for the rest. `rclone copy REMOTE DIRECTORY` fills "
        "them.\n";
    char path[ARCHIVE_PATH_MAX];

    if (make_placeholder(dir, ARCHIVE_DOWNLOAD_NOTE, false, fault) != 0) {
        return -1;
    }
    FILE *note = fopen(archive_path(path, "%s/" ARCHIVE_DOWNLOAD_NOTE, dir), "we");
    bool written = note != NULL && fputs(text, note) >= 0;

    if (note != NULL && fclose(note) != 0) {
        written = false;
    }
    return written ? 0 : fault_set(fault, "cannot write %s: %s", path, strerror(errno));
}

/* A remote may hold other things beside the archive. */
static bool belongs_to_archive(const char *name)
{
    return strncmp(name, ARCHIVE_SHARD_PREFIX, strlen(ARCHIVE_SHARD_PREFIX)) == 0 &&
           strstr(name, "/..") == NULL && strlen(name) < ARCHIVE_PATH_MAX - ARCHIVE_DIR_MAX - 2;
}

static int make_placeholders(const struct archive_remote *remote, const json_t *entries,
                             struct fault *fault)
{
    bool is_archive = false;
    const json_t *entry;
    size_t i;

    json_array_foreach(entries, i, entry)
    {
        const char *name = json_string_value(json_object_get(entry, "Path"));

        if (!belongs_to_archive(name)) {
            continue;
        }
        /* The note comes first, so that no placeholder exists without it. */
        if ((!is_archive && write_note(remote->dir, fault) != 0) ||
            make_placeholder(remote->dir, name, json_is_true(json_object_get(entry, "IsDir")),
                             fault) != 0) {
            return -1;
        }
        is_archive = true;
    }
    return is_archive
               ? 0
               : fault_set(fault, "%s is not an archive: it has no directory such as shard-home",
                           remote->name);
}

int archive_remote_open(struct archive_remote *remote, const char *name, const char *dir,
                        struct fault *fault)
{
    json_t *entries;

    *remote = (struct archive_remote){.name = name, .dir = dir};
    /* rclone would take a path with a colon for a remote. */
    if (strlen(dir) > ARCHIVE_DIR_MAX || strchr(dir, ':') != NULL) {
        return fault_set(
            fault, "--remote needs a local directory whose path has no colon and at most %d bytes",
            ARCHIVE_DIR_MAX);
    }
    if (rclone_list(name, PLACEHOLDER_DEPTH, &entries, fault) != 0) {
        return -1;
    }
    int rc = make_placeholders(remote, entries, fault);

    json_decref(entries);
    return rc;
}

struct archive_remote *archive_remote_of_download(struct archive_remote *storage, const char *dir)
{
    char path[ARCHIVE_PATH_MAX];

    *storage = (struct archive_remote){.dir = dir};
    return access(archive_path(path, "%s/" ARCHIVE_DOWNLOAD_NOTE, dir), F_OK) == 0 ? storage : NULL;
}

static bool is_placeholder(const char *path)
{
    DIR *bucket = opendir(path);
    const struct dirent *entry;
    struct stat status;

    if (bucket == NULL) {
        return stat(path, &status) == 0 && status.st_size == 0;
    }
    do {
        entry = readdir(bucket);
    } while (entry != NULL && entry->d_name[0] == '.');
    closedir(bucket);
    return entry == NULL;
}

/* Downloads beside the placeholder and then renames, so that the placeholder is replaced whole or
 * not at all. Half a bucket would pass for the end of the log. */
static void fill_placeholder(struct archive_remote *remote, const char *path, const char *stage)
{
    const char *name = path + strlen(remote->dir);
    char incoming[ARCHIVE_PATH_MAX], arrived[ARCHIVE_PATH_MAX];
    struct fault ignored;

    archive_path(incoming, "%s/" INCOMING, remote->dir);
    archive_path(arrived, "%s%s", incoming, name);
    (void)archive_remove_tree(incoming, &ignored);
    if (rclone_copy(remote->name, name, incoming, stage, &remote->failure) == 0 &&
        rename(arrived, path) != 0) {
        if (errno == ENOENT) {
            /* A bucket that is empty on the remote too must not pass for a placeholder. */
            (void)rmdir(path);
        } else {
            fault_set(&remote->failure, "cannot replace %s: %s", path, strerror(errno));
        }
    }
    (void)archive_remove_tree(incoming, &ignored);
}

/* Whether rclone's fault says that the file has changed during its download. On some storage, such
 * as SFTP, a file has its name while it is still being uploaded. */
static bool has_changed_meanwhile(const struct fault *fault)
{
    return strstr(fault->text, "corrupted on transfer") != NULL ||
           strstr(fault->text, "source file is being updated") != NULL;
}

static bool is_base(const struct archive_remote *remote, const char *path)
{
    return strstr(path + strlen(remote->dir), "/base/") != NULL;
}

static void download(struct archive_remote *remote, const char *path)
{
    const char *name = path + strlen(remote->dir);
    const char *stage = is_base(remote, path) ? "downloading the base backup" : NULL;

    if (is_placeholder(path)) {
        fill_placeholder(remote, path, stage);
    } else {
        (void)rclone_copy(remote->name, name, remote->dir, stage, &remote->failure);
    }
}

int archive_remote_fetch(struct archive_remote *remote, const char *path, struct fault *fault)
{
    if (remote == NULL) {
        return 0;
    }
    if (remote->failure.text[0] == '\0' && remote->name != NULL) {
        download(remote, path);
        if (is_base(remote, path) && has_changed_meanwhile(&remote->failure)) {
            fault_set(fault, "its upload may be unfinished: %s", remote->failure.text);
            remote->failure = (struct fault){0};
            return -1;
        }
    } else if (remote->failure.text[0] == '\0' && is_placeholder(path)) {
        fault_set(&remote->failure,
                  "%s is a partial download, and lacks %s. Complete it with `rclone copy REMOTE "
                  "%s`, or give restore-plan --remote again. If the remote has expired that "
                  "file, use an empty directory",
                  remote->dir, path + strlen(remote->dir) + 1, remote->dir);
    }
    if (remote->failure.text[0] == '\0') {
        return 0;
    }
    *fault = remote->failure;
    return -1;
}
