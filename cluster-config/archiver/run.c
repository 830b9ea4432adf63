/* Schedules the archiver's jobs (archiver.h).
 *
 * Without --follow, the calling thread completes the jobs for one shard after another. With
 * --follow, each job of each shard has a thread and connections of its own, so a slow backup or
 * upload does not hold up the copying of the log. The calling thread then only looks for new
 * shards.
 *
 * A job of --follow that keeps failing is reported at most once a minute, and never stops the other
 * jobs. While the jobs keep up, the log is copied about every two seconds, so a disaster can lose
 * that much, plus the time of an upload. While uploads lag, that interval grows to as much as ten
 * seconds, because fewer files let the uploads catch up.
 *
 * If the cluster does not answer, --follow still starts the jobs of the shards that the directory
 * has, because those shards may have uploads to finish. Without --follow, a failing job is retried
 * for --timeout at most. The remaining shards are still archived, and the first failure gives the
 * exit code. */
#include "cluster-config/archiver/run.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/types/shard/shard.h"
#include "statemachine/base/directory.h"

enum {
    LOG_INTERVAL_MS = 2000,      /* with an upload, this is what a disaster can lose */
    LOG_INTERVAL_MAX_MS = 10000, /* while uploads lag: fewer files let them catch up */
    RETRY_MS = 500,
    RETRY_MAX_MS = 60000, /* of a base backup, which is costly for a node */
    STUCK_MS = 5000,
    IDLE_MS = 100,
    DISCOVERY_MS = 5000,
    REPEAT_ERROR_MS = 60000,
};

struct worker {
    struct archiver archiver;
    const char *job;
    archiver_step_fn *step;
};

struct shard_names {
    char ids[SHARDS_MAX][SHORT_ID_MAX + 1];
    size_t n;
};

static bool lists(const json_t *urls, const char *endpoint)
{
    for (size_t i = 0; i < json_array_size(urls); i++) {
        if (slice_is(slice_of(json_string_value(json_array_get(urls, i))), endpoint)) {
            return true;
        }
    }
    return false;
}

/* Sets up one job for the shard `id`. Any endpoint can relay to the shard, but the shard's own
 * nodes, which `urls` lists, are tried first. `urls` may be NULL. Returns an exit code. */
static int archiver_open(struct archiver *a, const struct ctl *ctl,
                         const struct archive_settings *settings, const char *id,
                         const json_t *urls)
{
    struct fault fault;
    unsigned n = 0;

    *a = (struct archiver){.settings = settings, .ctl = *ctl};
    snprintf(a->shard, sizeof a->shard, "%s", id);
    a->ctl.shard = a->shard;
    a->ctl.http = NULL;
    for (int own = 1; own >= 0; own--) {
        for (unsigned i = 0; i < ctl->n_endpoints; i++) {
            if (lists(urls, ctl->endpoints[i]) == own) {
                memcpy(a->ctl.endpoints[n++], ctl->endpoints[i], sizeof ctl->endpoints[i]);
            }
        }
    }
    archive_path(a->shard_dir, "%s/" ARCHIVE_SHARD_PREFIX "%s", settings->dir, id);
    return folder_make(a->shard_dir, &fault) != 0 ? ctl_fail(CTL_UNAVAILABLE, "%s", fault.text)
                                                  : ctl_http_open(&a->ctl);
}

static const char *id_of(const json_t *shard)
{
    const char *id = json_string_value(json_object_get(shard, "id"));

    return id_valid(slice_of(id)) ? id : NULL;
}

/* --- once --- */

struct shard_run {
    struct archiver archiver;
    bool is_open;
    int rc; /* the exit code so far */
};

/* Runs a step until it has nothing more to do, retrying failures for --timeout. */
static int complete(struct archiver *a, archiver_step_fn *step)
{
    uint64_t deadline_ms = 0;
    struct fault fault;

    for (int rc; (rc = step(a, &fault)) != 0;) {
        if (rc > 0) {
            deadline_ms = 0;
            continue;
        }
        if (deadline_ms <= 0) {
            deadline_ms = ctl_now_ms() + a->ctl.options.timeout_ms;
        }
        if (a->fatal || ctl_now_ms() >= deadline_ms) {
            return ctl_fail(a->fatal ? CTL_REFUSED : CTL_UNAVAILABLE, "shard %s: %s", a->shard,
                            fault.text);
        }
        ctl_pause_ms(RETRY_MS);
    }
    return CTL_OK;
}

/* After a job has failed, uploads what is here and applies the retention, as the other jobs of
 * --follow would. Otherwise a base that does not fit would keep the log from the remote, and a log
 * that does not fit would never get room. */
static void do_what_is_left(struct archiver *a)
{
    struct fault ignored; /* the run has failed already, and the next run repeats these steps */

    archiver_upload_step(a, &ignored);
    archiver_base_step(a, &ignored);
}

/* A history or a hole that appears meanwhile needs a base of its own, so the steps are repeated. */
static int complete_jobs(struct archiver *a)
{
    /* The second log step tells the nodes what has been uploaded. */
    archiver_step_fn *const steps[] = {archiver_base_step, archiver_log_step, archiver_upload_step,
                                       archiver_log_step, archiver_upload_step};
    char history[ARCHIVE_HISTORY_BYTES];
    uint64_t hole;
    int rc = complete(a, archiver_log_step);

    do {
        memcpy(history, a->source.history, sizeof history);
        hole = archiver_hole(a, history);
        for (size_t i = 0; rc == CTL_OK && i < sizeof steps / sizeof *steps; i++) {
            rc = complete(a, steps[i]);
        }
    } while (rc == CTL_OK &&
             (strcmp(history, a->source.history) != 0 || hole != archiver_hole(a, history)));
    if (rc == CTL_UNAVAILABLE) {
        do_what_is_left(a);
    }
    bytes_release(&a->segment);
    return rc;
}

/* Checks the remote, and shows the shard's result. `rc` is that of complete_jobs. The check is also
 * made after a failed job, because the archive then rests on an earlier base. */
static int finish_shard(struct archiver *a, int rc)
{
    const uint64_t hole = archiver_hole(a, a->source.history);

    if (rc == CTL_OK || rc == CTL_UNAVAILABLE) {
        archiver_check_latest(a);
    }
    if (rc == CTL_OK && hole != archiver_hole(a, a->source.history)) {
        rc = complete_jobs(a);
    }
    if (rc != CTL_OK) {
        return rc;
    }
    if (!a->ctl.options.json) {
        ctl_say(&a->ctl, "shard %s: archived up to log entry %" PRIu64, a->shard, a->newest.last);
        return CTL_OK;
    }
    json_t *result = json_pack("{ss ss sI}", "shard", a->shard, "history", a->source.history,
                               "applied_index", (json_int_t)a->newest.last);
    rc = ctl_show_json(result);
    json_decref(result);
    return rc;
}

/* Every shard is archived before any is checked, so that no check delays a shard's log. */
int archive_once(struct ctl *ctl, const struct archive_settings *settings)
{
    struct ctl_reply reply = {0};
    int worst = ctl_call(ctl, "/v1/shards", NULL, &reply);
    const json_t *shards = worst == CTL_OK ? json_object_get(reply.body, "shards") : NULL;
    const size_t n = json_array_size(shards);
    struct shard_run *runs = xcalloc(n + 1, sizeof *runs);

    for (size_t i = 0; i < n; i++) {
        const json_t *shard = json_array_get(shards, i);
        struct shard_run *r = &runs[i];

        r->rc = id_of(shard) == NULL ? ctl_fail(CTL_UNAVAILABLE, "the shard list is malformed")
                                     : archiver_open(&r->archiver, ctl, settings, id_of(shard),
                                                     json_object_get(shard, "endpoints"));
        r->is_open = r->rc == CTL_OK;
        if (r->is_open) {
            r->rc = complete_jobs(&r->archiver);
        }
    }
    for (struct shard_run *r = runs; r < runs + n; r++) {
        const int rc = r->is_open ? finish_shard(&r->archiver, r->rc) : r->rc;

        if (worst == CTL_OK) {
            worst = rc;
        }
        ctl_http_close(&r->archiver.ctl);
    }
    free(runs);
    ctl_reply_release(&reply);
    return worst;
}

/* --- follow --- */

static void wait_for_next_segment(const struct archiver *a, uint64_t began_ms)
{
    for (uint64_t waited_ms; (waited_ms = ctl_now_ms() - began_ms) < LOG_INTERVAL_MAX_MS;) {
        if (waited_ms >= LOG_INTERVAL_MS &&
            archiver_uploaded(a, a->source.history, false) >= a->newest.last) {
            return;
        }
        ctl_pause_ms(waited_ms < LOG_INTERVAL_MS ? LOG_INTERVAL_MS - waited_ms : IDLE_MS);
    }
}

static void *work(void *context)
{
    struct worker *w = context;
    struct archiver *a = &w->archiver;
    uint64_t reported_ms = 0, retry_ms = RETRY_MS;
    struct fault fault;

    for (;;) {
        uint64_t began_ms = ctl_now_ms();
        int rc = w->step(a, &fault);

        if (rc < 0) {
            if (reported_ms == 0 || began_ms - reported_ms >= REPEAT_ERROR_MS) {
                ctl_fail(CTL_UNAVAILABLE, "shard %s: %s failed and will be retried: %s", a->shard,
                         w->job, fault.text);
                reported_ms = began_ms;
            }
            /* With a full disk, each attempt would make a node send a whole segment. */
            bool stuck = w->step == archiver_log_step && (a->fatal || !a->positioned);
            a->fatal = false;
            ctl_pause_ms(stuck ? STUCK_MS : retry_ms);
            retry_ms *= w->step == archiver_base_step && retry_ms < RETRY_MAX_MS ? 2 : 1;
            continue;
        }
        if (reported_ms != 0) {
            ctl_say(&a->ctl, "shard %s: %s works again", a->shard, w->job);
        }
        reported_ms = 0;
        retry_ms = RETRY_MS;
        if (w->step != archiver_log_step) {
            ctl_pause_ms(w->step == archiver_base_step ? RETRY_MS : IDLE_MS);
        } else if (rc == 0) {
            wait_for_next_segment(a, began_ms);
        }
    }
    return NULL;
}

/* Starts the threads of a shard, unless the shard is followed already. A failure ends the process,
 * because a shard must not run with only some of its jobs. */
static void follow_shard(const struct ctl *ctl, const struct archive_settings *settings,
                         struct shard_names *followed, const char *id, const json_t *urls)
{
    static const struct {
        const char *name;
        archiver_step_fn *step;
    } jobs[] = {{"copying the log", archiver_log_step},
                {"the base backup", archiver_base_step},
                {"uploading the log", archiver_upload_step}};

    for (size_t i = 0; id != NULL && i < followed->n; i++) {
        if (strcmp(followed->ids[i], id) == 0) {
            id = NULL;
        }
    }
    if (id == NULL || followed->n == SHARDS_MAX) {
        return;
    }
    snprintf(followed->ids[followed->n++], sizeof followed->ids[0], "%s", id);
    for (size_t i = 0; i < (settings->upload_command != NULL ? 3U : 2U); i++) {
        struct worker *w = calloc(1, sizeof *w);
        pthread_t thread;

        if (w != NULL) {
            w->job = jobs[i].name;
            w->step = jobs[i].step;
        }
        if (w == NULL || archiver_open(&w->archiver, ctl, settings, id, urls) != CTL_OK ||
            pthread_create(&thread, NULL, work, w) != 0) {
            _Exit(ctl_fail(CTL_UNAVAILABLE, "cannot start archiving shard %s", id));
        }
    }
}

/* Shards that are in the directory have uploads to finish even while the cluster is down. */
static void follow_known_shards(const struct ctl *ctl, const struct archive_settings *settings,
                                struct shard_names *followed)
{
    struct archive_listing shards;
    struct fault ignored;

    (void)archive_list_shards(settings->dir, &shards, &ignored);
    for (size_t i = 0; i < shards.n; i++) {
        follow_shard(ctl, settings, followed,
                     shards.entries[i]->d_name + strlen(ARCHIVE_SHARD_PREFIX), NULL);
    }
    archive_listing_release(&shards);
}

int archive_follow(struct ctl *ctl, const struct archive_settings *settings)
{
    struct shard_names followed = {0};

    for (;;) {
        struct ctl_reply reply = {0};
        int rc = ctl_call(ctl, "/v1/shards", NULL, &reply);
        const json_t *shards = rc == CTL_OK ? json_object_get(reply.body, "shards") : NULL;

        for (size_t i = 0; i < json_array_size(shards); i++) {
            const json_t *shard = json_array_get(shards, i);

            follow_shard(ctl, settings, &followed, id_of(shard),
                         json_object_get(shard, "endpoints"));
        }
        ctl_reply_release(&reply);
        if (followed.n == 0 && rc != CTL_UNAVAILABLE) {
            return rc;
        }
        if (rc != CTL_OK) {
            follow_known_shards(ctl, settings, &followed);
        }
        ctl_pause_ms(DISCOVERY_MS);
    }
}
