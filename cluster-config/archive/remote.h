/* Reads an archive from an rclone remote on demand, so that a restore need not download the whole
 * archive.
 *
 * A local directory mirrors the remote with placeholders: it has every history, an empty file for
 * each base backup, and an empty directory for each bucket of segments. A reader can therefore list
 * the whole archive, and fetches a base backup or a bucket when it gets there.
 *
 * Three rules keep a placeholder from passing for the end of the archive, provided that the reader
 * fetches each path before reading it, and checks `failure` afterwards:
 *  - A placeholder is replaced whole or not at all.
 *  - The file ARCHIVE_DOWNLOAD_NOTE marks the directory as a partial download. If a later reader
 *    uses archive_remote_of_download, its fetch of a placeholder fails.
 *  - The first failure is kept, and every later fetch fails with it. A base backup that is still
 *    being uploaded fails only its own fetch, because an earlier one replays to the same state.
 *
 * A full `rclone copy` fills the placeholders of the files that the remote still has.
 *
 * Functions give 0, or -1 with the fault. A struct belongs to one thread. */
#ifndef FLORIN_ARCHIVE_REMOTE_H
#define FLORIN_ARCHIVE_REMOTE_H

#include "statemachine/base/report.h"

#define ARCHIVE_DOWNLOAD_NOTE "downloaded-on-demand.txt"

struct archive_remote {
    const char *name; /* borrowed; NULL for an earlier download, into which nothing is fetched */
    const char *dir;  /* borrowed */
    /* Empty, or the failure that has ended all fetching. Readers skip unreadable files, so a
     * reader's result counts only if this is still empty afterwards. */
    struct fault failure;
};

/* Lists the remote `name`, and creates the placeholders in `dir`. Files that `dir` already has are
 * kept. */
[[nodiscard]] int archive_remote_open(struct archive_remote *remote, const char *name,
                                      const char *dir, struct fault *fault);

/* If `dir` is an earlier partial download, sets up *storage to detect its placeholders without
 * fetching anything, and returns `storage`. Otherwise returns NULL. */
struct archive_remote *archive_remote_of_download(struct archive_remote *storage, const char *dir);

/* Brings the base backup or bucket at `path`, which lies below remote->dir, up to date. Does
 * nothing if `remote` is NULL. */
[[nodiscard]] int archive_remote_fetch(struct archive_remote *remote, const char *path,
                                       struct fault *fault);

#endif
