/* Which cluster a history comes from. Its id is not enough: see struct archive_source. */
#include <inttypes.h>
#include <time.h>

#include "cluster-config/ctl/archive/archiver.h"

#define SOURCE_FILE "source.json"

enum { REQUEST_TIMEOUT_MS = 2000, LOG_TIMEOUT_MS = 15000 };

/* At most two consecutive audit events. A missing one has number 0. */
struct events {
    struct {
        uint64_t number;
        char hash[2 * HASH_BYTES + 1];
    } at[2];
};

int archiver_get(struct archiver *a, unsigned endpoint, const char *path, json_t **body,
                 struct fault *fault)
{
    const struct ctl_request request = {"GET", path, NULL};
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

/* From event `from`, or the newest one if that is 0. */
static int read_events(struct archiver *a, unsigned endpoint, uint64_t from, bool stale,
                       struct events *events, struct fault *fault)
{
    char path[128];
    json_t *body = NULL;

    snprintf(path, sizeof path, "/v1/audit?limit=2%s", stale ? "&consistency=stale" : "");
    if (from > 0) {
        ctl_path_add_number(path, sizeof path, "from", from);
    }
    if (archiver_get(a, endpoint, path, &body, fault) != 200) {
        return -1;
    }
    const json_t *list = json_object_get(body, "actions");
    int rc = json_is_array(list) ? 0 : -1;
    *events = (struct events){0};
    for (size_t i = 0; rc == 0 && i < 2 && i < json_array_size(list); i++) {
        json_int_t number = 0;
        const char *hash = "";

        rc = json_unpack(json_array_get(list, i), "{sI ss}", "number", &number, "hash", &hash);
        events->at[i].number = (uint64_t)number;
        snprintf(events->at[i].hash, sizeof events->at[i].hash, "%s", hash);
    }
    json_decref(body);
    return rc == 0 ? 0 : fault_set(fault, "%s is not a Florin node", a->ctl.endpoints[endpoint]);
}

bool archiver_source_read(const struct archiver *a, const char *history, struct archive_source *s)
{
    json_t *note = archiver_note_read(a, history, SOURCE_FILE);
    json_int_t began_ms, after, event;
    const char *origin, *hash;
    int is_own;
    bool found =
        json_unpack(note, "{sI sI ss sI ss sb}", "began_ms", &began_ms, "after", &after, "origin",
                    &origin, "event", &event, "event_hash", &hash, "event_is_own", &is_own) == 0;

    *s = (struct archive_source){0};
    if (found) {
        *s = (struct archive_source){.began_ms = (uint64_t)began_ms,
                                     .after = (uint64_t)after,
                                     .event = (uint64_t)event,
                                     .event_is_own = is_own != 0};
        memcpy(s->history, history, strnlen(history, sizeof s->history - 1));
        snprintf(s->origin, sizeof s->origin, "%s", origin);
        snprintf(s->event_hash, sizeof s->event_hash, "%s", hash);
    }
    json_decref(note);
    return found;
}

static int save(const struct archiver *a, const struct archive_source *s, struct fault *fault)
{
    json_t *note =
        json_pack("{sI sI ss sI ss sb}", "began_ms", (json_int_t)s->began_ms, "after",
                  (json_int_t)s->after, "origin", s->origin, "event", (json_int_t)s->event,
                  "event_hash", s->event_hash, "event_is_own", s->event_is_own);

    return archiver_note_write(a, s->history, SOURCE_FILE, note, fault);
}

int archiver_source_current(const struct archiver *a, struct archive_source *source,
                            struct fault *fault)
{
    struct archive_listing histories;
    int rc = archive_list_histories(a->shard_dir, &histories, fault);

    *source = (struct archive_source){0};
    if (histories.n > 0) {
        archiver_source_read(a, histories.entries[histories.n - 1]->d_name, source);
    }
    archive_listing_release(&histories);
    return rc;
}

static bool has_event(const struct events *events, const struct archive_source *s)
{
    return s->event == 0 || strcmp(events->at[0].hash, s->event_hash) == 0;
}

int archiver_source_check(struct archiver *a, unsigned endpoint, struct archive_source *s,
                          bool advance, struct fault *fault)
{
    uint64_t from = s->event > 0 ? s->event : 1;
    /* A linearizable read adds an entry to the log, so a follower makes one only in doubt. */
    bool stale = ctl_flag(&a->ctl, "follow");
    struct events events;

    if (read_events(a, endpoint, from, stale, &events, fault) != 0 ||
        (stale && !has_event(&events, s) &&
         read_events(a, endpoint, from, false, &events, fault) != 0)) {
        return -1;
    }
    if (!has_event(&events, s)) {
        return 1;
    }
    size_t next = s->event > 0;
    if (!advance || s->event_is_own || events.at[next].number == 0) {
        return 0;
    }
    struct archive_source moved = *s;
    moved.event = events.at[next].number;
    moved.event_is_own = true;
    memcpy(moved.event_hash, events.at[next].hash, sizeof moved.event_hash);
    if (moved.event == 1) {
        memcpy(moved.origin, moved.event_hash, sizeof moved.origin);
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
    struct events first, newest;
    struct timespec now;

    if (read_events(a, endpoint, 0, false, &newest, fault) != 0 ||
        read_events(a, endpoint, 1, false, &first, fault) != 0) {
        return -1;
    }
    if (source->origin[0] != '\0' && strcmp(source->origin, first.at[0].hash) != 0) {
        a->fatal = true;
        return fault_set(fault,
                         "cluster %s at %s is unrelated to %s, which this directory archives. "
                         "Check the endpoints, or use a new directory",
                         cluster_id, a->ctl.endpoints[endpoint],
                         archive_history_cluster(source->history));
    }
    /* Names order the histories, even if the clock has stepped back. */
    clock_gettime(CLOCK_REALTIME, &now);
    s.began_ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    s.began_ms = s.began_ms > source->began_ms ? s.began_ms : source->began_ms + 1;
    archive_history_name(s.began_ms, cluster_id, s.history);
    s.event = newest.at[0].number;
    memcpy(s.event_hash, newest.at[0].hash, sizeof s.event_hash);
    memcpy(s.origin, first.at[0].hash, sizeof s.origin);
    if (save(a, &s, fault) != 0) {
        return -1;
    }
    *source = s;
    return 0;
}
