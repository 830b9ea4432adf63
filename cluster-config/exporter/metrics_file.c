/* Writes the file of `export --metrics-file`, from which Prometheus's node exporter serves each
 * shard's position.
 *
 * The file stays when the exporter stops or cannot store, so its times then age and raise the
 * alert. A time is 0 until this run has stored a page of that shard, or has found nothing to
 * store. */
#include "cluster-config/exporter/export.h"

#include <glib.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/base/id.h"

constexpr int INTERVAL_MS = 1000;

/* The file's name without its directory and extension. */
static struct slice label_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;
    const char *dot = strrchr(name, '.');

    return (struct slice){name, dot != NULL ? (size_t)(dot - name) : strlen(name)};
}

/* Replaces the file whole, so that a scrape never reads half of it. The node exporter runs as
 * another user, so everyone may read the file. */
static int write_file(struct export_feed *feed, const char *path)
{
    const struct slice label = label_of(path);
    GString *text = g_string_new(
        "# HELP florin_export_timestamp_seconds Unix time before which every entry of the shard "
        "has been exported.\n# TYPE florin_export_timestamp_seconds gauge\n");
    struct fault fault;
    int rc = CTL_OK;

    feed->reported_at_ms = ctl_now_ms();
    for (size_t i = 0; i < feed->n_ledgers; i++) {
        g_string_append_printf(
            text, "florin_export_timestamp_seconds{export=\"%.*s\",shard=\"%s\"} %lld\n",
            (int)label.len, label.base, feed->ledgers[i].shard,
            (long long)feed->ledgers[i].stored_s);
    }
    if (ctl_replace_file(path, slice_of(text->str), 0644, &fault) != 0) {
        rc = ctl_fail(CTL_USAGE, "--metrics-file: %s", fault.text);
    }
    g_string_free(text, TRUE);
    return rc;
}

static void warn_of_private_directory(const char *path)
{
    char *real = realpath(path, NULL);
    struct stat found;

    for (const char *dir = real; real != NULL && strcmp(dir, "/") != 0;) {
        dir = dirname(real); /* shortens `real` */
        if (stat(dir, &found) == 0 && found.st_uid == geteuid() &&
            (found.st_mode & (S_IXGRP | S_IXOTH)) == 0) {
            ctl_fail(CTL_OK,
                     "warning: --metrics-file: no other user may enter %s, so the node exporter "
                     "cannot read the file. Use the node exporter's textfile directory",
                     dir);
            break;
        }
    }
    free(real);
}

int export_metrics_open(struct export_feed *feed)
{
    const char *path = ctl_option(feed->ctl, "metrics-file");
    struct stat found;

    if (path == NULL) {
        return CTL_OK;
    }
    if (strlen(path) >= CTL_PATH_MAX || !id_valid(label_of(path))) {
        return ctl_fail(CTL_USAGE,
                        "--metrics-file: the file's name labels the metric, so use letters, digits "
                        "and hyphens in it, as in warehouse.prom. The path must be shorter than %d "
                        "bytes",
                        CTL_PATH_MAX);
    }
    /* Each write would replace a pipe, a device or a link such as /dev/stdout. */
    if (lstat(path, &found) == 0 && !S_ISREG(found.st_mode)) {
        return ctl_fail(CTL_USAGE,
                        "--metrics-file: %s is not a regular file; name a file in the node "
                        "exporter's textfile directory",
                        path);
    }
    const int rc = write_file(feed, path);

    if (rc == CTL_OK) {
        warn_of_private_directory(path);
    }
    return rc;
}

void export_metrics_note_stored(struct export_feed *feed)
{
    const char *path = ctl_option(feed->ctl, "metrics-file");

    feed->current->stored_s = feed->current->fetched_s;
    if (path != NULL && ctl_now_ms() >= feed->reported_at_ms + INTERVAL_MS) {
        write_file(feed, path); /* the export goes on, and the alert reports the aging file */
    }
}
