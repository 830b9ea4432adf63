/* A restore leaves an audit event with the time of the restored state. That state may itself have
 * been still closed after an earlier restore, whose lost tail is then missing too. The lost tail
 * therefore begins at the earliest restore that has closed the cluster since the last opening. A
 * restore below feature level 3 leaves no such event, and so gives no time.
 *
 * The time is derived from the audit log on each request. If that log cannot be read, the member is
 * left out and the request still succeeds, so that the cluster's status stays available. */
#include "api/v1/reopening/lost_tail.h"

#include <sys/param.h>

#include "api/v1/render.h"
#include "api/v1/reopening/own_shard.h"

struct search {
    struct exchange *x;
    uint64_t from_ms; /* UINT64_MAX: no restore has closed the cluster */
    uint64_t opening; /* the number of the latest audit event of an opening seen so far */
    bool failed;
};

static void note_opening(void *context, const struct action *event)
{
    struct search *s = context;

    if (event_says(event, "phase", cluster_phase_name(CLUSTER_OPEN))) {
        s->opening = MAX(s->opening, event->number);
    }
}

/* A restore and the opening after it both have the new cluster as their subject. */
static void note_restore(void *context, const struct action *event)
{
    struct search *s = context;
    const struct event_filter openings = {.subject = event->subject,
                                          .call = command_type_name(COMMAND_OPEN)};

    if (s->opening < event->number) {
        s->failed |= own_shard_each_event(s->x, openings, note_opening, s) != 0;
    }
    if (s->opening < event->number && event_says(event, "closed", "true")) {
        s->from_ms = MIN(s->from_ms, event->at_ms);
    }
}

void lost_tail_put(struct exchange *x)
{
    const struct event_filter restores = {.principal = slice_of(RESTORE_PRINCIPAL),
                                          .call = command_type_name(COMMAND_RESTORE)};
    struct search s = {x, .from_ms = UINT64_MAX};

    if (x->api->phase != NULL && x->api->phase->applied != CLUSTER_OPEN &&
        own_shard_each_event(x, restores, note_restore, &s) == 0 && !s.failed &&
        s.from_ms != UINT64_MAX) {
        render_put_time(&x->w, "lost_tail_from", s.from_ms);
    }
}
