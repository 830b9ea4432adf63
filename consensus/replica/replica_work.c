/* A piece of work's life: a ticket, or a follower's request, from its coming to its answer. */
#include "consensus/replica/replica_private.h"

#include <assert.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"

enum { SWEEP_EVERY_MS = 100 };

static void list_remove(struct work_list *list, struct work *w)
{
    assert(list->n > 0);
    assert((w->previous != NULL ? w->previous->next : list->first) == w);
    assert((w->next != NULL ? w->next->previous : list->last) == w);
    *(w->previous != NULL ? &w->previous->next : &list->first) = w->next;
    *(w->next != NULL ? &w->next->previous : &list->last) = w->previous;
    w->next = w->previous = NULL;
    list->n--;
}

static void list_append(struct work_list *list, struct work *w)
{
    w->previous = list->last;
    *(list->last != NULL ? &list->last->next : &list->first) = w;
    list->last = w;
    list->n++;
}

static void list_prepend(struct work_list *list, struct work *w)
{
    w->next = list->first;
    *(list->first != NULL ? &list->first->previous : &list->last) = w;
    list->first = w;
    list->n++;
}

/* Whether the work is in the state that the list stands for. */
static bool belongs(const struct work *w, enum work_place place)
{
    switch (place) {
    case WORK_IN_LOG:
        return w->place == WORK_WAITING && w->kind == TICKET_COMMANDS &&
               w->proposed == w->n_commands;
    case WORK_READING:
        return w->place == WORK_WAITING;
    case WORK_SENT:
        return w->place == WORK_WAITING && w->proposed == 0;
    case WORK_DUE:
        return w->kind == TICKET_QUERY || w->kind == TICKET_STALE_QUERY;
    default:
        return w->proposed == 0;
    }
}

/* Whether an open group may still point to the work. */
static bool is_in_group(const struct replica *r, const struct work *w)
{
    return w->kind == TICKET_COMMANDS && w->answered < w->proposed && r->group_first != NULL;
}

void work_move(struct replica *r, struct work *w, enum work_place place)
{
    assert(belongs(w, place));
    list_remove(&r->places[w->place], w);
    w->place = place;
    list_append(&r->places[place], w);
}

void work_move_front(struct replica *r, struct work *w, enum work_place place)
{
    assert(belongs(w, place));
    list_remove(&r->places[w->place], w);
    w->place = place;
    list_prepend(&r->places[place], w);
}

struct slice work_in(const struct work *w)
{
    const struct bytes *in = w->ticket != NULL && w->in.len == 0 ? &w->ticket->in : &w->in;

    return (struct slice){(const char *)in->base, in->len};
}

struct bytes *work_out(struct work *w)
{
    return w->ticket != NULL ? &w->ticket->out : &w->out;
}

const char *work_name(const struct work *w)
{
    const char *name = w->ticket != NULL ? w->ticket->name : w->name;

    return name[0] == '\0' ? "-" : name;
}

struct work *work_new(struct replica *r, enum ticket_kind kind)
{
    struct work *w = xcalloc(1, sizeof *w);

    w->kind = kind;
    w->probes_before = r->read_probes.sent;
    w->place = WORK_WAITING;
    list_append(&r->places[WORK_WAITING], w);
    return w;
}

void work_restart(struct replica *r, struct work *w)
{
    struct slice in = work_in(w);

    assert(!is_in_group(r, w));
    bytes_clear(work_out(w));
    w->rest = cursor_of(in.base, in.len);
    w->proposed = 0;
    w->answered = 0;
    w->wait_index = 0;
    if (w->ticket != NULL && !w->maybe_logged) {
        ticket_leave(w->ticket);
    }
    work_move_front(r, w, WORK_WAITING);
}

static void work_free(struct replica *r, struct work *w)
{
    assert(!is_in_group(r, w));
    list_remove(&r->places[w->place], w);
    if (r->transfer == w) {
        r->transfer = NULL;
    }
    if (r->change == w) {
        r->change = NULL;
    }
    bytes_release(&w->in);
    bytes_release(&w->out);
    free(w);
}

void work_finish_forwarded(struct replica *r, struct work *w, enum forward_status status)
{
    struct forward_result result = {w->request, status, {NULL, 0}};

    if (status == FORWARD_OK || status == FORWARD_REFUSED) {
        result.bytes = (struct slice){(const char *)w->out.base, w->out.len};
    }
    assert(w->ticket == NULL && r->forwarded_now > 0 && r->forwarded_bytes >= w->in.len);
    replica_say_forwarded(r, w, status);
    if (result.bytes.len > RESULT_WHOLE_MAX) {
        result_parts_add(&r->large_results, w->peer, w->request, &w->out, w->deadline_ms);
    } else {
        replica_add_result(r, w->peer, &result);
    }
    r->forwarded_now -= MUTANT(&r->options.driver, MUTANT_FORWARD_LEAK) ? 0 : 1;
    r->forwarded_bytes -= w->in.len;
    work_free(r, w);
}

void work_finish(struct replica *r, struct work *w, enum ticket_result result)
{
    static const enum forward_status statuses[] = {
        [RESULT_OK] = FORWARD_OK,
        [RESULT_UNAVAILABLE] = FORWARD_NOT_LEADER,
        [RESULT_OVERLOADED] = FORWARD_OVERLOADED,
        [RESULT_UNKNOWN] = FORWARD_LOST,
        [RESULT_MALFORMED] = FORWARD_MALFORMED,
        [RESULT_REFUSED] = FORWARD_REFUSED,
        [RESULT_NO_ROOM] = FORWARD_NO_ROOM,
        [RESULT_UPGRADE_REQUIRED] = FORWARD_UPGRADE_REQUIRED,
    };

    if (result == RESULT_UNAVAILABLE || result == RESULT_OVERLOADED || result == RESULT_NO_ROOM) {
        assert(!w->maybe_logged && w->proposed == 0); /* these promise that no log has it */
    }
    if (w->ticket == NULL) {
        work_finish_forwarded(r, w, statuses[result]);
        return;
    }
    r->counters.overloaded += result == RESULT_OVERLOADED;
    r->counters.writes_refused += result == RESULT_NO_ROOM;
    ticket_done(w->ticket, result);
    work_free(r, w);
}

bool work_enter(struct replica *r, struct work *w)
{
    if (w->ticket == NULL || ticket_enter(w->ticket)) {
        return true;
    }
    work_finish(r, w, RESULT_UNKNOWN); /* nobody listens; this lets go of the ticket */
    return false;
}

void work_drop(struct replica *r, struct work *w)
{
    bool unknown = w->maybe_logged && !MUTANT(&r->options.driver, MUTANT_CERTAIN_ANSWER);

    work_finish(r, w, unknown ? RESULT_UNKNOWN : RESULT_UNAVAILABLE);
}

void work_sweep(struct replica *r)
{
    uint64_t now = replica_now_ms(r);
    struct work *w;
    struct work *next;

    if (now < r->sweep_at_ms) {
        return;
    }
    r->sweep_at_ms = now + SWEEP_EVERY_MS;
    bool hopeless = replica_lacks_leader(r);

    for (w = r->places[WORK_WAITING].first; w != NULL; w = next) {
        next = w->next;
        bool refused = hopeless && !w->maybe_logged && !w->urgent;

        if (w->proposed == 0 && (w->deadline_ms <= now || refused)) {
            work_drop(r, w);
        }
    }
    while ((w = r->places[WORK_DUE].first) != NULL && w->deadline_ms <= now) {
        work_drop(r, w);
    }
    for (w = r->places[WORK_SENT].first; w != NULL; w = next) {
        next = w->next;
        if (w->deadline_ms <= now) {
            work_finish(r, w, RESULT_UNKNOWN);
        }
    }
}
