/* An archive on an rclone remote, of which a local directory holds only what has been read.
 *
 * The directory has every history, an empty file for each base backup, and an empty directory for
 * each bucket of segments. So a reader sees the whole archive, and fetches a base or a bucket when
 * it gets there. The file ARCHIVE_DOWNLOAD_NOTE marks the directory as such a download. A reader
 * that has no remote then fails when it gets to a placeholder, instead of taking it for the end of
 * the archive. A full `rclone copy` fills every placeholder, and so makes the directory whole.
 *
 * Functions give 0, or -1 with the fault. A struct belongs to one thread. */
#ifndef FLORIN_ARCHIVE_REMOTE_H
#define FLORIN_ARCHIVE_REMOTE_H

#include <stdbool.h>

#include "statemachine/base/report.h"

#define ARCHIVE_DOWNLOAD_NOTE "downloaded-on-demand.txt"

struct archive_remote {
    const char *name; /* borrowed; NULL for an earlier download, into which nothing is fetched */
    const char *dir;  /* borrowed */
    /* Empty, or why nothing more is fetched. Readers pass over unreadable files, so their result
     * counts only while this is empty. */
    struct fault failure;
};

/* Lists the remote `name` into `dir`. It keeps the files that `dir` already has. */
int archive_remote_open(struct archive_remote *remote, const char *name, const char *dir,
                        struct fault *fault);

/* Returns `storage`, set up without a name, if `dir` is an earlier download. Otherwise NULL. */
struct archive_remote *archive_remote_of_download(struct archive_remote *storage, const char *dir);

/* Brings a base or a bucket below `dir` up to date. With a NULL remote it does nothing. */
int archive_remote_fetch(struct archive_remote *remote, const char *path, struct fault *fault);

#endif
