/* Runs rclone to read a remote; rclone.h has the contract.
 *
 * rclone does all access to a remote, so Florin needs no client or credentials of its own for any
 * kind of storage. Nothing here writes to the remote, retries, or limits the time; rclone's own
 * settings decide the last two.
 *
 * rclone_copy also succeeds if the remote has no file of that name. A caller that needs the file
 * must check that it has arrived. Of a directory, rclone_copy takes only the files that lie
 * directly in it, and it never deletes a local file. */
#define _GNU_SOURCE /* environ */
#include "cluster-config/archive/rclone.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cluster-config/archive/child.h"
#include "cluster-config/archive/layout.h"
#include "cluster-config/archive/meter.h"
#include "statemachine/base/alloc.h"

enum { LOOK_EVERY_MS = 500 };

/* Whether this "NAME=VALUE" is kept from rclone, for the reason that rclone.h gives. */
static bool is_withheld(const char *variable)
{
    static const char *const prefixes[] = {
        /* What rclone prints. */
        "VERBOSE=", "QUIET=", "LOG_", "USE_JSON_LOG=", "PROGRESS", "STAT", "INTERACTIVE=",
        /* Which files it sees. */
        "INCLUDE", "EXCLUDE", "FILTER", "FILES_",
        "DIRS_ONLY=", "MIN_AGE=", "MAX_AGE=", "MIN_SIZE=", "MAX_SIZE=", "MAX_DEPTH=",
        /* Whether it replaces a placeholder. */
        "DRY_RUN=", "UPDATE=", "IGNORE_EXISTING=", "IGNORE_SIZE=", "IMMUTABLE="};
    static const char own[] = "RCLONE_";

    if (strncmp(variable, own, sizeof own - 1) != 0) {
        return false;
    }
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        if (strncmp(variable + sizeof own - 1, prefixes[i], strlen(prefixes[i])) == 0) {
            return true;
        }
    }
    return false;
}

static int start(struct child *child, const char *const *argv, int out, struct fault *fault)
{
    size_t n = 0, kept = 0;

    while (environ[n] != NULL) {
        n++;
    }
    char **environment = xcalloc(n + 1, sizeof *environment);

    for (size_t i = 0; i < n; i++) {
        if (!is_withheld(environ[i])) {
            environment[kept++] = environ[i];
        }
    }
    int rc = child_start_with(child, "rclone", argv, environment, -1, out, fault);

    free(environment);
    return rc;
}

static int read_listing(FILE *listing, const char *remote, json_t **entries, struct fault *fault)
{
    json_error_t error;
    const json_t *entry;
    size_t i;

    rewind(listing);
    *entries = json_loadf(listing, 0, &error);
    if (!json_is_array(*entries)) {
        return fault_set(fault, "cannot read line %d of rclone's listing of %s: %s", error.line,
                         remote, *entries == NULL ? error.text : "it is no list");
    }
    json_array_foreach(*entries, i, entry)
    {
        if (!json_is_string(json_object_get(entry, "Path")) ||
            !json_is_boolean(json_object_get(entry, "IsDir"))) {
            return fault_set(fault, "cannot read entry %zu of rclone's listing of %s", i + 1,
                             remote);
        }
    }
    return 0;
}

int rclone_list(const char *remote, unsigned depth, json_t **entries, struct fault *fault)
{
    char max_depth[32];
    const char *const argv[] = {"rclone",        "lsjson", "-R",   max_depth, "--no-modtime",
                                "--no-mimetype", "--",     remote, NULL};
    FILE *listing = tmpfile();
    struct child child;

    *entries = NULL;
    if (listing == NULL) {
        return fault_set(fault, "cannot create a temporary file: %s", strerror(errno));
    }
    snprintf(max_depth, sizeof max_depth, "--max-depth=%u", depth);
    int rc = start(&child, argv, fileno(listing), fault) != 0 || child_wait(&child, fault) != 0
                 ? -1
                 : read_listing(listing, remote, entries, fault);

    fclose(listing);
    if (rc != 0) {
        json_decref(*entries);
        *entries = NULL;
    }
    return rc;
}

/* rclone's statistics are lines such as "1.2 GiB / 3 GiB, 40%, 100 MiB/s, ETA 18s". Nothing but the
 * display depends on them. */
static uint64_t last_percent(const char *messages)
{
    const char *digits = strrchr(messages, '%');

    if (digits == NULL) {
        return 0;
    }
    while (digits > messages && digits[-1] >= '0' && digits[-1] <= '9') {
        digits--;
    }
    return strtoull(digits, NULL, 10);
}

static void show_progress(const struct child *child, const char *stage)
{
    struct stage_meter meter = stage_meter_begin(stage);
    char messages[CHILD_MESSAGE_BYTES + 1];

    while (meter.is_shown && !child_ends_within(child, LOOK_EVERY_MS)) {
        child_last_messages(child, messages);
        stage_meter_show(&meter, last_percent(messages), 100);
    }
    stage_meter_end(&meter);
}

int rclone_copy(const char *remote, const char *name, const char *dir, const char *stage,
                struct fault *fault)
{
    char as_file[ARCHIVE_PATH_MAX], as_directory[ARCHIVE_PATH_MAX];
    const char *const argv[] = {"rclone",
                                "copy",
                                stage != NULL ? "--stats=2s" : "--stats=0",
                                "--stats-one-line",
                                "--stats-log-level=NOTICE",
                                archive_path(as_file, "--include=%s", name),
                                archive_path(as_directory, "--include=%s/*", name),
                                "--",
                                remote,
                                dir,
                                NULL};
    struct child child;

    if (start(&child, argv, -1, fault) != 0) {
        return -1;
    }
    if (stage != NULL) {
        show_progress(&child, stage);
    }
    return child_wait(&child, fault);
}
