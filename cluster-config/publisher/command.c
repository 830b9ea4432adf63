/* florinctl publish: sends the events of each shard to a webhook or an AMQP broker (sink.h).
 *
 * Guarantee: every event is delivered at least once, and events are sent in their shard's order.
 * The publisher reads a page of one shard's events, delivers the page, and only then saves the
 * cursor (state.h). A crash therefore repeats at most a page, and never skips an event. A failed
 * event is retried with growing pauses, and holds up all other events meanwhile.
 *
 * After a restore, a node refuses a cursor from the lost history with history_changed. The
 * publisher then stops, until the operator gives the restored time with --rewind. See also
 * docs/operating/publishing.md. */
#define _GNU_SOURCE /* strptime */
#include <sodium.h>
#include <sys/param.h>
#include <time.h>

#include "cluster-config/exporter/export.h"
#include "cluster-config/publisher/sink.h"
#include "cluster-config/publisher/state.h"

enum { WAIT_FIRST_MS = 1000, WAIT_MAX_MS = 300000, SAVE_IDLE_MS = 5000, METRICS_MS = 1000 };

#define TIME_FORMAT "%Y-%m-%dT%H:%M:%S"

struct publisher {
    struct ctl *ctl;
    struct export_feed feed;
    struct publish_state state;
    struct sink *sink;
    struct event_page *page; /* valid until the next request to a node */
    size_t page_events;      /* how many events to request for a page */
    uint64_t saved_at_ms, metrics_at_ms;
    unsigned long long n_delivered;
};

/* Returns the shard's position, borrowed from the state. A new shard gets a position that starts at
 * `since`, or at the shard's first event if `since` is NULL. */
static json_t *position_of(struct publisher *p, const char *shard, const char *since)
{
    if (json_object_get(p->state.shards, shard) == NULL) {
        json_object_set_new(
            p->state.shards, shard,
            json_pack("{s:s*,s:I}", "since", since, "delivered_s", (json_int_t)time(NULL)));
    }
    return json_object_get(p->state.shards, shard);
}

/* --since counts only in a new directory, so that it may stay among a service's options. */
static void add_shards(struct publisher *p)
{
    const char *since = json_object_size(p->state.shards) == 0 ? ctl_option(p->ctl, "since") : NULL;
    const time_t now_s = time(NULL);
    char now[32];

    if (since != NULL && strcmp(since, "now") == 0) { /* fix the time, for a shard that is down */
        strftime(now, sizeof now, TIME_FORMAT "Z", gmtime_r(&now_s, &(struct tm){0}));
        since = now;
    }
    for (size_t i = 0; i < p->feed.n_ledgers; i++) {
        position_of(p, p->feed.ledgers[i].shard, since);
    }
}

static void set_delivered(json_t *position, time_t at_s)
{
    json_object_set_new(position, "delivered_s", json_integer(at_s));
}

static time_t time_of(const struct page_event *event)
{
    struct tm tm = {0};

    return strptime(event->timestamp, TIME_FORMAT, &tm) != NULL ? timegm(&tm) : 0;
}

static int refresh_metrics(struct publisher *p)
{
    if (p->feed.follow && ctl_now_ms() < p->metrics_at_ms + METRICS_MS) {
        return CTL_OK;
    }
    p->metrics_at_ms = ctl_now_ms();
    return publish_state_write_metrics(&p->state);
}

static void pause_ms(struct publisher *p, uint64_t ms)
{
    for (; ms > 0; ms -= MIN(ms, METRICS_MS)) {
        refresh_metrics(p);
        ctl_pause_ms(MIN(ms, METRICS_MS));
    }
}

/* Delivers the current page, retrying with backoff. *done counts the acknowledged events, even
 * after a failure. Gives up if the receiver wants no more events or, without --follow, once the
 * same event has failed for --timeout. */
static int deliver(struct publisher *p, json_t *position, size_t *done)
{
    uint64_t backoff_ms = 0, deadline_ms = 0;
    size_t failed = SIZE_MAX;

    for (struct sink_failure f = {0}; !p->sink->deliver(p->sink, p->page, done, &f);
         f = (struct sink_failure){0}) {
        const struct page_event *event = &p->page->events[*done];

        if (*done != failed) {
            failed = *done;
            backoff_ms = WAIT_FIRST_MS;
            deadline_ms = ctl_now_ms() + p->ctl->options.timeout_ms;
            set_delivered(position, time_of(event));
        }
        uint64_t wait_ms = backoff_ms + randombytes_uniform((uint32_t)backoff_ms / 4);

        wait_ms = MIN(MAX(wait_ms, f.retry_after_ms), WAIT_MAX_MS);
        backoff_ms = MIN(2 * backoff_ms, WAIT_MAX_MS);
        if (f.gone || (!p->feed.follow && ctl_now_ms() + wait_ms > deadline_ms)) {
            refresh_metrics(p);
            return ctl_fail(f.gone ? CTL_REFUSED : CTL_UNAVAILABLE,
                            "%s was not delivered: %s. Nothing is lost: start the publisher again "
                            "to continue",
                            event->id, f.fault.text);
        }
        ctl_fail(CTL_OK, "%s was not delivered: %s; trying again in %llu s", event->id,
                 f.fault.text, (unsigned long long)wait_ms / 1000);
        pause_ms(p, wait_ms);
    }
    p->n_delivered += *done;
    return CTL_OK;
}

static int get_page(struct publisher *p, const char *parameter, const char *start,
                    struct ctl_reply *reply)
{
    char path[CTL_PATH_MAX] = "/v1/events";

    ctl_path_add_number(path, sizeof path, "limit", p->page_events);
    ctl_path_add(path, sizeof path, parameter, start);
    ctl_path_add_option(p->ctl, path, "type");
    p->ctl->expected = "history_changed";
    p->ctl->unparsed = true;
    int rc = ctl_call(p->ctl, path, NULL, reply);

    p->ctl->expected = NULL;
    p->ctl->unparsed = false;
    if (rc == CTL_OK && !event_page_parse(ctl_http_answer(p->ctl), p->page)) {
        return ctl_fail(CTL_UNAVAILABLE, "the response is not a page of events");
    }
    return rc;
}

static int read_page(struct publisher *p, const json_t *position, struct ctl_reply *reply)
{
    const char *parameter = json_object_get(position, "after") != NULL ? "after" : "since";
    const char *rewind = ctl_option(p->ctl, "rewind");
    int rc = get_page(p, parameter, ctl_text(position, parameter), reply);

    if (!ctl_is_problem(reply, "history_changed")) {
        return rc;
    }
    /* Each value of --rewind works only once for a shard. If the option stayed in place, a second
     * rewind could follow a replaced cluster that has come back. */
    if (rewind != NULL && strcmp(rewind, ctl_text(position, "rewound")) != 0) {
        return get_page(p, "since", rewind, reply);
    }
    return ctl_fail(CTL_REFUSED,
                    "shard %s does not have the history that was published: it was restored to an "
                    "earlier point, or a replaced cluster answers. After a restore, run with "
                    "--rewind TIME, the time that it was restored to. Each TIME works once; see "
                    "docs/operating/publishing.md#after-a-restore",
                    p->feed.current->shard);
}

static void pass_page(const struct publisher *p, json_t *position)
{
    json_object_del(position, "since");
    if (ctl_flag(p->ctl, "rewind")) {
        json_object_set_new(position, "rewound", json_string(ctl_option(p->ctl, "rewind")));
    }
    json_object_set_new(position, "after", json_string(p->page->next));
}

/* After a failed delivery, saves the position after the first `done` events of the page. A node
 * gives a cursor only for the end of a page, so this requests a page of just those events. If that
 * fails, the next run repeats the events. */
static void keep_progress(struct publisher *p, json_t *position, size_t done)
{
    const struct page_event last = p->page->events[done - 1];
    struct ctl_reply reply = {0};

    p->page_events = done;
    if (read_page(p, position, &reply) == CTL_OK && p->page->n == done &&
        strcmp(p->page->events[done - 1].id, last.id) == 0) {
        pass_page(p, position);
        publish_state_save(&p->state);
    }
    p->page_events = p->sink->page_events;
    ctl_reply_release(&reply);
}

/* Publishes one page of the current shard. */
static int publish_page(struct publisher *p, bool *was_idle)
{
    json_t *position = position_of(p, p->feed.current->shard, NULL);
    const time_t asked_s = time(NULL);
    struct ctl_reply reply = {0};
    int rc = read_page(p, position, &reply);
    size_t n = rc == CTL_OK ? p->page->n : 0, done = 0;

    /* Save the starting point as soon as a node has accepted it. Otherwise a restart before the
     * first delivery would move `--since now` forward, and skip events. */
    if (rc == CTL_OK && p->saved_at_ms == 0) {
        rc = publish_state_save(&p->state);
    }
    if (rc == CTL_OK) {
        rc = deliver(p, position, &done);
    }
    if (rc != CTL_OK && done > 0) {
        keep_progress(p, position, done);
    }
    p->feed.has_backlog = rc == CTL_OK && p->page->more;
    *was_idle = rc != CTL_OK || (n == 0 && !p->feed.has_backlog);
    if (rc == CTL_OK) {
        pass_page(p, position);
        if (n > 0 || !p->feed.has_backlog) {
            set_delivered(position,
                          p->feed.has_backlog ? time_of(&p->page->events[n - 1]) : asked_s);
        }
        if (n > 0 || !p->feed.follow || ctl_now_ms() >= p->saved_at_ms + SAVE_IDLE_MS) {
            rc = publish_state_save(&p->state);
            p->saved_at_ms = ctl_now_ms();
        }
    }
    ctl_reply_release(&reply);
    return rc;
}

static int follow(struct publisher *p)
{
    int rc = CTL_OK;

    for (size_t idle = 0; rc == CTL_OK || rc == CTL_UNAVAILABLE;) {
        bool was_idle;

        export_feed_turn(&p->feed, idle);
        rc = publish_page(p, &was_idle);
        refresh_metrics(p);
        idle = was_idle ? idle + 1 : 0;
    }
    return rc;
}

static int catch_up(struct publisher *p)
{
    int rc = CTL_OK;
    bool was_idle;

    for (size_t i = 0; rc == CTL_OK && i < p->feed.n_ledgers; i += !p->feed.has_backlog) {
        export_feed_select(&p->feed, i);
        rc = publish_page(p, &was_idle);
    }
    if (rc != CTL_OK || (rc = refresh_metrics(p)) != CTL_OK) {
        return rc;
    }
    json_t *result = json_pack("{s:I}", "delivered", (json_int_t)p->n_delivered);

    rc = ctl_show(p->ctl, result);
    json_decref(result);
    return rc;
}

static int publish(struct ctl *ctl, char **args, int n_args)
{
    struct event_page page;
    struct publisher p = {.ctl = ctl, .page = &page};
    bool is_amqp = ctl_flag(ctl, "amqp");

    (void)n_args;
    if (is_amqp == ctl_flag(ctl, "webhook") || (!is_amqp && ctl_flag(ctl, "exchange"))) {
        return ctl_fail(CTL_USAGE, "give either --webhook URL --secret-file FILE, or --amqp URL "
                                   "--exchange NAME");
    }
    if (ctl_option_at(ctl, "type", 1) != NULL || ctl_option_at(ctl, "webhook", 1) != NULL ||
        ctl_option_at(ctl, "amqp", 1) != NULL) {
        return ctl_fail(CTL_USAGE, "give one --type with commas between the types, and run a "
                                   "publisher for each receiver");
    }
    p.sink = is_amqp ? sink_amqp(ctl) : sink_webhook(ctl);
    if (p.sink == NULL) {
        return CTL_USAGE;
    }
    p.page_events = p.sink->page_events;
    int rc = publish_state_open(&p.state, args[0]);

    if (rc == CTL_OK) {
        rc = export_feed_open(&p.feed, ctl);
    }
    if (rc == CTL_OK) {
        add_shards(&p);
        rc = p.feed.follow ? follow(&p) : catch_up(&p);
    }
    publish_state_close(&p.state);
    p.sink->close(p.sink);
    return rc;
}

const struct ctl_command ctl_publish_commands[] = {
    {"publish",
     "STATE_DIR (--webhook URL | --amqp URL --exchange NAME) [--secret-file FILE] [--type T,...] "
     "[--since TIME|now] [--rewind TIME] [--receiver-ca FILE] [--follow]",
     1, 1, CTL_PLATFORM, publish,
     "Deliver events at least once, in order within a shard, as signed webhooks or AMQP messages. "
     "STATE_DIR keeps the position. --secret-file holds the webhook's secret, which is required, "
     "or "
     "the broker's password. --type takes types and families, such as player.*. A new STATE_DIR "
     "starts at --since, by default at the first event. After a restore, --rewind gives the time "
     "that was restored to. --receiver-ca names the authority of the receiver's certificate. "
     "--follow keeps delivering new events, and outlasts outages.",
     .shards = CTL_ONE_SHARD},
    {0},
};
