/* Gives rclone a configuration file in which it can save a renewed token.
 *
 * Remotes that log in by OAuth replace their token about hourly, and some then refuse the old one.
 * The archiver's unit and the chart make /etc/florin read-only, so rclone gets a copy in the
 * archive's directory, which is never uploaded. The operator's file stays the source: once it
 * differs from the version that was copied, it replaces the copy, token and all. */
#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

#include "cluster-config/ctl/archive/archiver.h"

#define COPY_FILE   "rclone.conf"
#define SOURCE_FILE "rclone.conf.source" /* the version that was copied */

enum { CONFIG_BYTES_MAX = 1 << 20 };

/* Appends the file and a NUL to `text`. */
static int read_config(const char *path, struct bytes *text, struct fault *fault)
{
    FILE *file = fopen(path, "re");
    char block[4096];

    if (file == NULL) {
        fault_set(fault, "cannot read %s: %s", path, strerror(errno));
        return -1;
    }
    for (size_t n;
         text->len <= CONFIG_BYTES_MAX && (n = fread(block, 1, sizeof block, file)) > 0;) {
        bytes_append(text, block, n);
    }
    const bool is_whole = feof(file) != 0;

    fclose(file);
    bytes_append_u8(text, '\0');
    return is_whole ? 0 : fault_set(fault, "cannot read %s, or it is larger than 1 MiB", path);
}

int archiver_renew_rclone_config(const struct archive_settings *s, struct fault *fault)
{
    char copy[ARCHIVE_PATH_MAX], source[ARCHIVE_PATH_MAX];
    struct bytes given = {0}, copied = {0};
    struct fault ignored;

    if (s->rclone_config[0] == '\0') {
        return 0;
    }
    archive_path(copy, "%s/" COPY_FILE, s->dir);
    archive_path(source, "%s/" SOURCE_FILE, s->dir);
    int rc = read_config(s->rclone_config, &given, fault);

    if (rc == 0 && (read_config(source, &copied, &ignored) != 0 ||
                    !slice_equal(slice_of_bytes(&given), slice_of_bytes(&copied)))) {
        const struct slice text = {(const char *)given.base, given.len - 1};

        rc = ctl_replace_file(copy, text, 0600, fault) != 0
                 ? -1
                 : ctl_replace_file(source, text, 0600, fault);
    }
    bytes_release(&given);
    bytes_release(&copied);
    return rc;
}

/* rclone saves by renaming a new file in the same directory. */
static bool needs_copy(const char *path)
{
    char dir[ARCHIVE_PATH_MAX];
    struct bytes text = {0};
    struct fault ignored; /* rclone reports it */
    const bool has_token =
        read_config(path, &text, &ignored) == 0 && strstr((char *)text.base, "token") != NULL;

    bytes_release(&text);
    return has_token && access(dirname(archive_path(dir, "%s", path)), W_OK) != 0;
}

void archiver_open_rclone_config(struct archive_settings *s)
{
    const char *path = getenv("RCLONE_CONFIG");
    char copy[ARCHIVE_PATH_MAX];
    struct fault fault;

    if (path == NULL || strlen(path) >= ARCHIVE_PATH_MAX || !needs_copy(path)) {
        return;
    }
    archive_path(s->rclone_config, "%s", path);
    if (archiver_renew_rclone_config(s, &fault) == 0) {
        setenv("RCLONE_CONFIG", archive_path(copy, "%s/" COPY_FILE, s->dir), 1);
    } else {
        s->rclone_config[0] = '\0';
        ctl_fail(CTL_OK, "warning: rclone cannot save a renewed token: %s", fault.text);
    }
}
