/* Gives rclone a configuration file in which it can save a renewed token.
 *
 * Remotes that log in by OAuth replace their token about hourly, and some then refuse the old one.
 * The archiver's unit and the chart make /etc/florin read-only, so rclone gets a copy under
 * XDG_STATE_HOME. That is outside the archive's directory, which people copy and hand on. The
 * operator's file stays the source: once it differs from the version that was copied, it replaces
 * the copy, token and all. */
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/archiver/archiver.h"
#include "statemachine/base/crc64.h"

constexpr int CONFIG_BYTES_MAX = 1 << 20;

struct copy {
    char path[ARCHIVE_PATH_MAX];
    char source[ARCHIVE_PATH_MAX]; /* has the version that was copied */
};

/* Each configuration has its own copy, because one user may run several archivers. */
static struct copy copy_of(const char *config, const char *state)
{
    const uint64_t name = crc64(0, config, strlen(config));
    struct copy c;

    archive_path(c.path, "%s/florin-rclone-%016" PRIx64 ".conf", state, name);
    archive_path(c.source, "%s.source", c.path);
    return c;
}

/* Appends the file and a NUL to `text`. */
static int read_config(const char *path, struct bytes *text, struct fault *fault)
{
    FILE *file = fopen(path, "re");
    char block[4096];

    if (file == NULL) {
        fault_set(fault, "cannot read %s: %s", path, strerror(errno));
        return -1;
    }
    while (text->len <= CONFIG_BYTES_MAX && !feof(file) && !ferror(file)) {
        bytes_append(text, block, fread(block, 1, sizeof block, file));
    }
    const bool is_whole = feof(file) != 0;

    fclose(file);
    bytes_append_u8(text, '\0');
    return is_whole ? 0 : fault_set(fault, "cannot read %s, or it is larger than 1 MiB", path);
}

int archiver_renew_rclone_config(const struct archive_settings *s, struct fault *fault)
{
    struct bytes given = {0}, copied = {0};
    struct fault ignored;

    if (s->rclone_config[0] == '\0') {
        return 0;
    }
    const struct copy copy = copy_of(s->rclone_config, s->state_dir);
    int rc = read_config(s->rclone_config, &given, fault);

    if (rc == 0 && (read_config(copy.source, &copied, &ignored) != 0 ||
                    !slice_equal(slice_of_bytes(&given), slice_of_bytes(&copied)))) {
        const struct slice text = {(const char *)given.base, given.len - 1};

        rc = ctl_replace_file(copy.path, text, 0600, fault) != 0
                 ? -1
                 : ctl_replace_file(copy.source, text, 0600, fault);
    }
    bytes_release(&given);
    bytes_release(&copied);
    return rc;
}

/* 1 if rclone could not save a token, 0 if it can or has none, or -1 if the file is unreadable.
 * rclone saves by renaming a new file in the same directory. */
static int needs_copy(const char *path)
{
    char dir[ARCHIVE_PATH_MAX];
    struct bytes text = {0};
    struct fault ignored; /* rclone reports it */
    const int has_token =
        read_config(path, &text, &ignored) != 0 ? -1 : strstr((char *)text.base, "token") != NULL;

    bytes_release(&text);
    return has_token == 1 ? access(dirname(archive_path(dir, "%s", path)), W_OK) != 0 : has_token;
}

void archiver_open_rclone_config(struct archive_settings *s)
{
    const char *path = getenv("RCLONE_CONFIG");
    struct fault fault = {"its configuration is read-only, and XDG_STATE_HOME names no directory "
                          "for a copy"};

    if (path == NULL || strlen(path) >= ARCHIVE_PATH_MAX) {
        return;
    }
    s->state_dir = getenv("XDG_STATE_HOME");
    const struct copy copy = copy_of(path, s->state_dir != NULL ? s->state_dir : "");
    const int is_needed = needs_copy(path);

    if (is_needed < 1) {
        if (is_needed == 0 && s->state_dir != NULL) { /* an earlier version's secrets */
            unlink(copy.source);
            unlink(copy.path);
        }
        return;
    }
    archive_path(s->rclone_config, "%s", path);
    if (s->state_dir != NULL && s->state_dir[0] == '/') {
        mkdir(s->state_dir, 0700); /* a failure shows in the copy's */
        if (archiver_renew_rclone_config(s, &fault) == 0) {
            setenv("RCLONE_CONFIG", copy.path, 1);
            return;
        }
    }
    s->rclone_config[0] = '\0';
    ctl_fail(CTL_OK, "warning: rclone cannot save a renewed token: %s", fault.text);
}
