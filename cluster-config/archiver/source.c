/* Makes sure that a history is continued only from the cluster with which the history began.
 *
 * The cluster id cannot show that, because a restored or rolled-back cluster may have the same id
 * and log indexes, but other entries. The hash chain of the audit log tells such clusters apart.
 * The archiver saves the newest audit event that it has seen, and requires that event of each node
 * before it copies the node's log. The first audit event, which every restored copy inherits, tells
 * a restored cluster from an unrelated one. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <time.h>

#include "cluster-config/archiver/archiver.h"

#define SOURCE_FILE "source.json"

enum {
    REQUEST_TIMEOUT_MS = 2000,
    LOG_TIMEOUT_MS = 15000,
    EVENTS_MAX = 50,
    RECIPIENTS_BYTES_MAX = 64 << 10
};

struct event {
    uint64_t number; /* 0: there is none */
    char hash[2 * HASH_BYTES + 1];
};

/* The first and the last event of a page of the audit log. */
struct events {
    struct event first, last;
};

int archiver_get(struct archiver *a, unsigned endpoint, const char *path, json_t **body,
                 struct fault *fault)
{
    const struct ctl_request request = {.method = "GET", .path = path};
    uint64_t timeout_ms = body != NULL ? REQUEST_TIMEOUT_MS : LOG_TIMEOUT_MS;
    struct ctl_reply reply = {0};

    if (ctl_http_try(&a->ctl, endpoint, &request, timeout_ms, &reply, fault) != TRY_ANSWERED) {
        return -1;
    }
    int status = reply.status;
    if (status != 200) {
        ctl_reply_fault(&a->ctl, endpoint, &reply, fault);
    } else if (body != NULL) {
        *body = json_incref(reply.body);
    }
    ctl_reply_release(&reply);
    return status;
}

static bool read_event(json_t *json, struct event *event)
{
    json_int_t number = 0;
    const char *hash = "";
    bool ok = json == NULL || json_unpack(json, "{sI ss}", "number", &number, "hash", &hash) == 0;

    event->number = (uint64_t)number;
    snprintf(event->hash, sizeof event->hash, "%s", hash);
    return ok;
}

/* Reads a page of the audit log from the event `from` on. If `from` is 0, reads only the newest
 * event. */
static int read_events(struct archiver *a, unsigned endpoint, uint64_t from, bool stale,
                       struct events *events, struct fault *fault)
{
    char path[128];
    json_t *body = NULL;

    snprintf(path, sizeof path, "/v1/audit?limit=%d%s", from > 0 ? EVENTS_MAX : 1,
             stale ? "&consistency=stale" : "");
    if (from > 0) {
        ctl_path_add_number(path, sizeof path, "from", from);
    }
    if (archiver_get(a, endpoint, path, &body, fault) != 200) {
        return -1;
    }
    const json_t *list = json_object_get(body, "actions");
    bool ok = json_is_array(list) && read_event(json_array_get(list, 0), &events->first) &&
              read_event(json_array_get(list, json_array_size(list) - 1), &events->last);
    json_decref(body);
    return ok ? 0 : fault_set(fault, "%s is not a Florin node", a->ctl.endpoints[endpoint]);
}

/* A recipient may be a file of keys, which age reads again for each segment. The hash therefore
 * covers the file's content instead of its name. */
char *archiver_settings_hash(const struct archiver *a, char out[static 2 * HASH_BYTES + 1])
{
    const struct archive_settings *s = a->settings;
    const char *command = s->upload_command != NULL ? s->upload_command : "";
    uint8_t content[RECIPIENTS_BYTES_MAX], hash[HASH_BYTES];
    crypto_generichash_state state;

    crypto_generichash_init(&state, NULL, 0, sizeof hash);
    crypto_generichash_update(&state, (const uint8_t *)command, strlen(command) + 1);
    for (size_t i = 0; i < s->recipients.n; i++) {
        const char *key = s->recipients.keys[i];
        FILE *file = fopen(key, "re");

        if (file == NULL) {
            crypto_generichash_update(&state, (const uint8_t *)key, strlen(key));
            continue;
        }
        crypto_generichash_update(&state, content, fread(content, 1, sizeof content, file));
        fclose(file);
    }
    crypto_generichash_final(&state, hash, sizeof hash);
    return sodium_bin2hex(out, 2 * HASH_BYTES + 1, hash, sizeof hash);
}

bool archiver_has_present_settings(const struct archiver *a, const char *history)
{
    char hash[2 * HASH_BYTES + 1];
    struct archive_source source;
    struct fault ignored; /* the history then stays; the upload job reports the note */

    return archiver_source_read(a, history, &source, &ignored) == 0 &&
           strcmp(archiver_settings_hash(a, hash), source.settings) == 0;
}

int archiver_source_read(const struct archiver *a, const char *history, struct archive_source *s,
                         struct fault *fault)
{
    json_t *note;
    const int rc = archiver_note_read(a, history, SOURCE_FILE, &note, fault);
    json_int_t began_ms, after, event;
    const char *origin, *hash, *settings;
    bool found =
        json_unpack(note, "{sI sI ss sI ss ss}", "began_ms", &began_ms, "after", &after, "origin",
                    &origin, "event", &event, "event_hash", &hash, "settings", &settings) == 0;

    *s = (struct archive_source){0};
    if (found) {
        *s = (struct archive_source){
            .began_ms = (uint64_t)began_ms, .after = (uint64_t)after, .event = (uint64_t)event};
        memcpy(s->history, history, strnlen(history, sizeof s->history - 1));
        snprintf(s->origin, sizeof s->origin, "%s", origin);
        snprintf(s->event_hash, sizeof s->event_hash, "%s", hash);
        snprintf(s->settings, sizeof s->settings, "%s", settings);
    }
    json_decref(note);
    return rc;
}

static int save(const struct archiver *a, const struct archive_source *s, struct fault *fault)
{
    json_t *note =
        json_pack("{sI sI ss sI ss ss}", "began_ms", (json_int_t)s->began_ms, "after",
                  (json_int_t)s->after, "origin", s->origin, "event", (json_int_t)s->event,
                  "event_hash", s->event_hash, "settings", s->settings);

    return archiver_note_write(a, s->history, SOURCE_FILE, note, fault);
}

int archiver_source_current(const struct archiver *a, struct archive_source *source,
                            struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    *source = (struct archive_source){0};
    if (histories.n > 0) {
        rc = archiver_source_read(a, histories.entries[histories.n - 1]->d_name, source, fault);
    }
    archive_listing_release(&histories);
    return rc;
}

static bool has_event(const struct events *events, const struct archive_source *s)
{
    return s->event == 0 || strcmp(events->first.hash, s->event_hash) == 0;
}

int archiver_source_check(struct archiver *a, unsigned endpoint, struct archive_source *s,
                          unsigned flags, struct fault *fault)
{
    uint64_t from = s->event > 0 ? s->event : 1;
    /* A linearizable read may add an entry to the log. With --follow, the check therefore reads the
     * node's own state first, and reads linearizably only if the event seems to be missing. */
    bool stale = ctl_flag(&a->ctl, "follow") && !(flags & SOURCE_CATCH_UP);
    struct events events;

    if (read_events(a, endpoint, from, stale, &events, fault) != 0 ||
        (stale && !has_event(&events, s) &&
         read_events(a, endpoint, from, false, &events, fault) != 0)) {
        return -1;
    }
    if (!has_event(&events, s)) {
        return 1;
    }
    if (!(flags & SOURCE_ADVANCE) || events.last.number == s->event) {
        return 0;
    }
    struct archive_source moved = *s;
    moved.event = events.last.number;
    memcpy(moved.event_hash, events.last.hash, sizeof moved.event_hash);
    if (s->event == 0) {
        memcpy(moved.origin, events.first.hash, sizeof moved.origin);
    }
    if (save(a, &moved, fault) != 0) {
        return -1;
    }
    *s = moved;
    return 0;
}

int archiver_source_begin(struct archiver *a, unsigned endpoint, const char *cluster_id,
                          uint64_t after, struct archive_source *source, struct fault *fault)
{
    struct archive_source s = {.after = after};
    struct events oldest, newest;
    struct timespec now;

    if (read_events(a, endpoint, 0, false, &newest, fault) != 0 ||
        read_events(a, endpoint, 1, false, &oldest, fault) != 0) {
        return -1;
    }
    if (source->origin[0] != '\0' && strcmp(source->origin, oldest.first.hash) != 0) {
        a->fatal = true;
        return fault_set(fault,
                         "cluster %s at %s is unrelated to %s, which this directory archives. "
                         "Check the endpoints, or use a new directory",
                         cluster_id, a->ctl.endpoints[endpoint],
                         archive_history_cluster(source->history));
    }
    /* Histories are ordered by the time in their names, so that time must rise even if the clock
     * has stepped back. */
    clock_gettime(CLOCK_REALTIME, &now);
    s.began_ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    if (s.began_ms <= source->began_ms) {
        s.began_ms = source->began_ms + 1;
    }
    archive_history_name(s.began_ms, cluster_id, s.history);
    s.event = newest.first.number;
    memcpy(s.event_hash, newest.first.hash, sizeof s.event_hash);
    memcpy(s.origin, oldest.first.hash, sizeof s.origin);
    archiver_settings_hash(a, s.settings);
    if (save(a, &s, fault) != 0) {
        return -1;
    }
    *source = s;
    return 0;
}
