/* Keeps a publisher's state directory; state.h has the contract.
 *
 * The directory lets a publisher continue where it stopped. Three rules keep it from skipping
 * events:
 * - The directory is locked, so that two publishers cannot advance one position.
 * - position.json is replaced whole, so that a crash leaves either the old or the new position.
 *   After the old one, some events are delivered again.
 * - A position.json that cannot be read or parsed is an error, and not a fresh start. Only the
 *   operator knows which event arrived last.
 *
 * A missing position.json does count as a fresh start, so the directory must be on a disk that
 * lasts. The lock is an flock: on a file system that offers none, the publisher runs unlocked. The
 * directory's name labels the metrics, and so must be a valid id. */
#include "cluster-config/publisher/state.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "statemachine/base/id.h"

constexpr int FILE_PATH_MAX = CTL_PATH_MAX + 32;

static const char *path_of(const struct publish_state *state, const char *name,
                           char path[static FILE_PATH_MAX])
{
    snprintf(path, FILE_PATH_MAX, "%s/%s", state->directory, name);
    return path;
}

static const char *name_of(const struct publish_state *state)
{
    return strrchr(state->directory, '/') + 1;
}

static bool is_valid(json_t *shards)
{
    const char *shard;
    json_t *position;

    json_object_foreach(shards, shard, position)
    {
        if (!id_valid(slice_of(shard)) ||
            !json_is_integer(json_object_get(position, "delivered_s"))) {
            return false;
        }
    }
    return json_is_object(shards);
}

int publish_state_open(struct publish_state *state, const char *directory)
{
    char path[FILE_PATH_MAX];

    *state = (struct publish_state){.lock = -1};
    if ((mkdir(directory, 0755) != 0 && errno != EEXIST) ||
        realpath(directory, state->directory) == NULL ||
        (state->lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0) {
        return ctl_fail(CTL_USAGE, "cannot use the directory %s: %s", directory, strerror(errno));
    }
    if (!id_valid(slice_of(name_of(state)))) {
        return ctl_fail(CTL_USAGE,
                        "the directory's name labels the metrics, so use letters, digits and "
                        "hyphens in it");
    }
    if (flock(state->lock, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        return ctl_fail(CTL_UNAVAILABLE, "another publisher uses %s; each needs its own directory",
                        directory);
    }
    bool is_new = access(path_of(state, "position.json", path), F_OK) != 0 && errno == ENOENT;

    state->shards = is_new ? json_object() : json_load_file(path, 0, NULL);
    return is_valid(state->shards)
               ? CTL_OK
               : ctl_fail(CTL_USAGE,
                          "%s is unreadable or damaged; remove it, and start with --since and a "
                          "time before the last event that arrived",
                          path);
}

void publish_state_close(struct publish_state *state)
{
    json_decref(state->shards);
    if (state->lock >= 0) {
        close(state->lock);
    }
}

int publish_state_save(const struct publish_state *state)
{
    char path[FILE_PATH_MAX];
    struct ctl_partial partial;
    struct fault fault;

    if (ctl_partial_begin(&partial, path_of(state, "position.json", path), &fault) != 0) {
        return ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
    }
    if (json_dumpfd(state->shards, partial.fd, JSON_COMPACT) != 0) {
        fault_set(&fault, "cannot write %s: %s", path, strerror(errno));
        ctl_partial_drop(&partial);
    } else if (ctl_partial_end(&partial, path, true, &fault) == CTL_OK) {
        return CTL_OK;
    }
    return ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
}

static void write_gauge(const struct publish_state *state, GString *out, const char *name,
                        const char *help, bool as_age)
{
    const long long now_s = time(NULL);
    const char *shard;
    json_t *position;

    g_string_append_printf(out, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
    json_object_foreach(state->shards, shard, position)
    {
        long long at_s = json_integer_value(json_object_get(position, "delivered_s"));

        g_string_append_printf(out, "%s{publisher=\"%s\",shard=\"%s\"} %lld\n", name,
                               name_of(state), shard, as_age ? now_s - at_s : at_s);
    }
}

int publish_state_write_metrics(const struct publish_state *state)
{
    char path[FILE_PATH_MAX];
    GString *text = g_string_new(NULL);
    struct fault fault;
    int rc = CTL_OK;

    write_gauge(state, text, "florin_publish_timestamp_seconds",
                "Unix time before which every event of the shard has been delivered.", false);
    write_gauge(state, text, "florin_publish_lag_seconds",
                "Age of florin_publish_timestamp_seconds when this file was written.", true);
    if (ctl_replace_file(path_of(state, "publish.prom", path), slice_of(text->str), 0644, &fault) !=
        0) {
        rc = ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
    }
    g_string_free(text, TRUE);
    return rc;
}
