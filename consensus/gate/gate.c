/* sem_clockwait */
#define _GNU_SOURCE

/* The gate: one list under one mutex, one wake for all that comes before the loop drains it.
 *
 * Guarantees: a ticket that was handed in is drained exactly once, in order; it is answered exactly
 * once; its memory lives until both sides have let go; what waits or is under way is bounded. */
#include "consensus/gate/gate.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "consensus/gate/admission.h"
#include "consensus/gate/shares.h"
#include "consensus/gate/ticket.h"
#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

struct gate {
    struct gate_options options;
    bool (*valid)(void *impl, struct slice command); /* or NULL */
    void *valid_impl;
    pthread_mutex_t lock; /* guards the next three */
    struct ticket *first, **last;
    bool closed;
    bool rung; /* the loop was told, and has not drained since */
    /* Waiting or under way. Raised with the lock held, so that the bounds hold; lowered without, by
     * the loop, which so does not meet the workers at the lock for every answer. */
    atomic_uint_fast64_t tickets;
    atomic_uint_fast64_t exempt; /* of them */
    atomic_uint_fast64_t bytes;
    atomic_uint_fast64_t refused;
    struct admission admission;
    struct shares shares; /* of the tickets that are not exempt */
    /* What gate_publish said last. Every request asks, so it costs no lock: each value by itself is
     * one that was published. */
    struct {
        atomic_uint_fast64_t leader_id, applied_seq, directory_version, clock_ms;
        atomic_uint_fast64_t behind_at_ms, catch_up_until_ms;
        atomic_uint feature_level;
        atomic_bool ready, stalled, voter, stopping;
    } view;
};

/* In one piece, and by malloc: glibc keeps what a thread freed for its next malloc, without a lock,
 * but not for its next calloc. */
struct whole_ticket {
    struct ticket ticket;
    struct ticket_private private;
};

/* Of a bet's outcome: so that the loop need not make room, in memory that a worker then frees. */
enum { OUT_BYTES = 512 };

struct ticket *ticket_new(enum ticket_kind kind)
{
    struct whole_ticket *whole = xmalloc(sizeof *whole);
    struct ticket *t;
    struct ticket_private *p;

    memset(whole, 0, sizeof *whole);
    t = &whole->ticket;
    p = &whole->private;
    pthread_mutex_init(&p->lock, NULL);
    sem_init(&p->done, 0, 0);
    p->state = TICKET_QUEUED;
    atomic_init(&p->references, 1);
    t->kind = kind;
    t->p = p;
    bytes_init(&t->in);
    bytes_init(&t->out);
    bytes_reserve(&t->out, OUT_BYTES);
    return t;
}

void ticket_name(struct ticket *t, const char *name)
{
    snprintf(t->name, sizeof t->name, "%s", name);
}

void ticket_release(struct ticket *t)
{
    struct ticket_private *p = t->p;

    if (atomic_fetch_sub(&p->references, 1) != 1) {
        return;
    }
    sem_destroy(&p->done);
    pthread_mutex_destroy(&p->lock);
    bytes_release(&t->in);
    bytes_release(&t->out);
    free(t); /* ... and p with it */
}

struct gate *gate_new(const struct gate_options *options)
{
    struct gate *g = xcalloc(1, sizeof *g);

    g->options = *options;
    g->last = &g->first;
    pthread_mutex_init(&g->lock, NULL);
    admission_init(&g->admission, options->target_ms, options->max_tickets);
    return g;
}

void gate_free(struct gate *g)
{
    struct ticket *t;

    for (t = gate_drain(g); t != NULL;) {
        struct ticket *next = t->next;
        ticket_done(t, RESULT_UNAVAILABLE);
        t = next;
    }
    pthread_mutex_destroy(&g->lock);
    free(g);
}

/* What an overload is mended with, or the record of it; and what costs next to nothing. */
static bool is_exempt(const struct ticket *t)
{
    return t->exempt || t->urgent || (t->kind != TICKET_COMMANDS && t->kind != TICKET_QUERY);
}

/* Without the exempt ones: however many come, they take nobody's place. */
static uint64_t under_way(const struct gate *g)
{
    uint64_t exempt = atomic_load(&g->exempt);
    uint64_t tickets = atomic_load(&g->tickets);

    return tickets > exempt ? tickets - exempt : 0;
}

static bool admits(const struct gate *g, uint32_t principal)
{
    return admission_admits(&g->admission, under_way(g)) ||
           shares_admit(&g->shares, principal, atomic_load(&g->admission.limit));
}

static bool has_room(const struct gate *g, const struct ticket *t)
{
    uint64_t tickets = atomic_load(&g->tickets);

    return tickets < g->options.max_tickets &&
           atomic_load(&g->bytes) + t->in.len <= g->options.max_bytes &&
           (is_exempt(t) || admits(g, t->principal));
}

bool gate_refuses(struct gate *g, uint32_t principal)
{
    if (atomic_load(&g->tickets) < g->options.max_tickets && admits(g, principal)) {
        return false;
    }
    atomic_fetch_add(&g->refused, 1);
    return true;
}

/* *ring: the loop is to be told. */
static enum ticket_result put(struct gate *g, struct ticket *t, unsigned timeout_ms, bool *ring)
{
    enum ticket_result result = RESULT_OK;

    t->p->handed_in_ms = g->options.now_ms(g->options.context);
    t->p->deadline_ms = t->p->handed_in_ms + timeout_ms;
    t->p->principal = t->principal;
    t->p->commands = t->n_commands > 0 ? t->n_commands : 1;
    t->next = NULL;

    pthread_mutex_lock(&g->lock);
    if (g->closed) {
        result = RESULT_UNAVAILABLE;
    } else if (!has_room(g, t)) {
        atomic_fetch_add(&g->refused, 1);
        result = RESULT_OVERLOADED;
    } else {
        atomic_fetch_add(&t->p->references, 1);
        t->p->gate = g;
        *ring = !g->rung;
        g->rung = true;
        *g->last = t;
        g->last = &t->next;
        atomic_fetch_add(&g->tickets, 1);
        if (is_exempt(t)) {
            atomic_fetch_add(&g->exempt, 1);
        } else {
            admission_note(&g->admission, under_way(g));
            shares_add(&g->shares, t->p->principal, t->p->commands);
        }
        atomic_fetch_add(&g->bytes, t->in.len);
    }
    pthread_mutex_unlock(&g->lock);
    return result;
}

void gate_check_commands(struct gate *g, bool (*valid)(void *impl, struct slice command),
                         void *impl)
{
    g->valid = valid;
    g->valid_impl = impl;
}

static bool commands_valid(const struct gate *g, const struct ticket *t)
{
    struct cursor frames = cursor_of(t->in.base, t->in.len);
    struct slice command;

    while (t->kind == TICKET_COMMANDS && g->valid != NULL && frame_next(&frames, &command)) {
        if (!g->valid(g->valid_impl, command)) {
            return false;
        }
    }
    return true;
}

enum ticket_result gate_hand_in(struct gate *g, struct ticket *t, unsigned timeout_ms)
{
    bool ring = false;
    enum ticket_result result =
        commands_valid(g, t) ? put(g, t, timeout_ms, &ring) : RESULT_MALFORMED;

    if (ring) {
        g->options.wake(g->options.context);
    }
    return result;
}

bool ticket_is_done(struct ticket *t)
{
    bool done;

    pthread_mutex_lock(&t->p->lock);
    done = t->p->state == TICKET_DONE;
    pthread_mutex_unlock(&t->p->lock);
    return done;
}

/* With the lock held. */
static enum ticket_result abandon(struct ticket *t)
{
    struct ticket_private *p = t->p;

    if (p->state == TICKET_DONE) {
        return t->result;
    }
    p->entered = p->entered || p->state == TICKET_ENTERED;
    p->state = TICKET_ABANDONED;
    return p->entered ? RESULT_UNKNOWN : RESULT_UNAVAILABLE;
}

enum ticket_result ticket_give_up(struct ticket *t)
{
    enum ticket_result result;

    pthread_mutex_lock(&t->p->lock);
    result = abandon(t);
    pthread_mutex_unlock(&t->p->lock);
    return result;
}

enum ticket_result gate_submit(struct gate *g, struct ticket *t, unsigned timeout_ms)
{
    struct ticket_private *p = t->p;
    enum ticket_result result = gate_hand_in(g, t, timeout_ms);

    if (result != RESULT_OK) {
        return result;
    }
    struct timespec until = monotonic_in_ms(timeout_ms);

    while (sem_clockwait(&p->done, CLOCK_MONOTONIC, &until) != 0 && errno == EINTR) {
    }
    return ticket_give_up(t); /* the result, if there is one */
}

/* Gives the ticket's place in the bounds back, and the loop's reference. */
static void leave_gate(struct ticket *t)
{
    struct gate *g = t->p->gate;

    if (is_exempt(t)) {
        atomic_fetch_sub(&g->exempt, 1);
    } else {
        shares_remove(&g->shares, t->p->principal, t->p->commands);
    }
    atomic_fetch_sub(&g->tickets, 1);
    atomic_fetch_sub(&g->bytes, t->in.len);
    ticket_release(t);
}

struct ticket *gate_drain(struct gate *g)
{
    struct ticket *t;
    struct ticket *kept = NULL;
    struct ticket **end = &kept;

    pthread_mutex_lock(&g->lock);
    g->rung = false;
    t = g->first;
    g->first = NULL;
    g->last = &g->first;
    pthread_mutex_unlock(&g->lock);

    while (t != NULL) {
        struct ticket *next = t->next;
        t->next = NULL;
        if (ticket_abandoned(t)) {
            leave_gate(t);
        } else {
            *end = t;
            end = &t->next;
        }
        t = next;
    }
    return kept;
}

bool ticket_enter(struct ticket *t)
{
    bool entered;

    pthread_mutex_lock(&t->p->lock);
    if (t->p->state == TICKET_QUEUED) {
        t->p->state = TICKET_ENTERED;
    }
    entered = t->p->state == TICKET_ENTERED;
    pthread_mutex_unlock(&t->p->lock);
    return entered;
}

void ticket_leave(struct ticket *t)
{
    pthread_mutex_lock(&t->p->lock);
    if (t->p->state == TICKET_ENTERED) {
        t->p->state = TICKET_QUEUED;
    }
    pthread_mutex_unlock(&t->p->lock);
}

bool ticket_abandoned(const struct ticket *t)
{
    bool abandoned;

    pthread_mutex_lock(&t->p->lock);
    abandoned = t->p->state == TICKET_ABANDONED;
    pthread_mutex_unlock(&t->p->lock);
    return abandoned;
}

uint64_t ticket_deadline_ms(const struct ticket *t)
{
    return t->p->deadline_ms;
}

/* Only what was carried out says how long that takes now: refusals are quick, and what waited in
 * vain for a leader says nothing of a queue. */
static void note_time(struct ticket *t)
{
    struct gate *g = t->p->gate;
    uint64_t now_ms = g->options.now_ms(g->options.context);

    admission_answered(&g->admission, now_ms, now_ms - t->p->handed_in_ms, under_way(g));
}

void ticket_done(struct ticket *t, enum ticket_result result)
{
    bool waits;

    if (result == RESULT_OK && !is_exempt(t)) {
        note_time(t);
    }
    pthread_mutex_lock(&t->p->lock);
    waits = t->p->state != TICKET_ABANDONED;
    if (waits) {
        t->result = result;
        t->p->state = TICKET_DONE;
    }
    pthread_mutex_unlock(&t->p->lock);
    if (waits && t->notify != NULL) {
        t->notify(t);
    } else if (waits) {
        /* After unlocking, so that the worker does not wake into a held lock. The loop's reference
         * still holds the ticket. */
        sem_post(&t->p->done);
    }
    leave_gate(t);
}

void gate_publish(struct gate *g, const struct gate_view *view)
{
    atomic_store(&g->view.leader_id, view->leader_id);
    atomic_store(&g->view.directory_version, view->directory_version);
    atomic_store(&g->view.clock_ms, view->clock_ms);
    atomic_store(&g->view.feature_level, view->feature_level);
    atomic_store(&g->view.applied_seq, view->applied_seq); /* never ahead of those above */
    atomic_store(&g->view.catch_up_until_ms, view->catch_up_until_ms);
    atomic_store(&g->view.behind_at_ms, view->behind_at_ms);
    atomic_store(&g->view.ready, view->ready);
    atomic_store(&g->view.stalled, view->stalled);
    atomic_store(&g->view.voter, view->voter);
    atomic_store(&g->view.stopping, view->stopping);
}

void gate_view(const struct gate *g, struct gate_view *view)
{
    view->node_id = g->options.node_id;
    view->leader_id = atomic_load(&g->view.leader_id);
    view->applied_seq = atomic_load(&g->view.applied_seq);
    view->directory_version = atomic_load(&g->view.directory_version);
    view->clock_ms = atomic_load(&g->view.clock_ms);
    view->feature_level = atomic_load(&g->view.feature_level);
    view->behind_at_ms = atomic_load(&g->view.behind_at_ms);
    view->catch_up_until_ms = atomic_load(&g->view.catch_up_until_ms);
    view->ready = atomic_load(&g->view.ready);
    view->stalled = atomic_load(&g->view.stalled);
    view->voter = atomic_load(&g->view.voter);
    view->stopping = atomic_load(&g->view.stopping);
}

bool gate_is_behind(const struct gate *g, unsigned timeout_ms)
{
    enum { LOOK_EVERY_MS = 5 };

    for (unsigned waited_ms = 0;; waited_ms += LOOK_EVERY_MS) {
        uint64_t at_ms = atomic_load(&g->view.behind_at_ms);
        uint64_t now_ms = g->options.now_ms(g->options.context);

        if (at_ms == 0 || now_ms < at_ms) {
            return false;
        }
        if (waited_ms >= timeout_ms || now_ms >= atomic_load(&g->view.catch_up_until_ms) ||
            atomic_load(&g->view.stopping)) {
            return true;
        }
        nanosleep(&(struct timespec){.tv_nsec = LOOK_EVERY_MS * 1000000L}, NULL);
    }
}

void gate_close(struct gate *g)
{
    pthread_mutex_lock(&g->lock);
    g->closed = true;
    pthread_mutex_unlock(&g->lock);
}

void gate_load(const struct gate *g, struct gate_load *load)
{
    load->tickets = atomic_load(&g->tickets);
    load->bytes = atomic_load(&g->bytes);
    load->limit = atomic_load(&g->admission.limit);
    load->refused = atomic_load(&g->refused);
}
