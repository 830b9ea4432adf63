/* Lets concurrent bets for another shard share one call, because a call costs far more CPU than the
 * bet that it carries. The same goes for wins, rollbacks, round closes and plays.
 *
 * A request is sent at once until BUSY_REQUESTS like it, in at least BUSY_CALLS calls, are in
 * flight to that shard. A further request opens a shared call, which later requests join. The
 * shared call is sent as one ordinary batch when the calls in flight fall below those numbers, when
 * it is full, or after WAIT_MAX_US or a sixteenth of its time, whichever comes first. Under a light
 * load, no request waits.
 *
 * Each member gets the outcome of its own command, but a failure of the call reaches all members.
 * shards->shared_calls_lock guards the lists of calls. */
#include <stdlib.h>
#include <sys/param.h>

#include "api/shard/shards.h"
#include "consensus/os/monotonic.h"
#include "statemachine/types/level.h"
#include "statemachine/types/reopening/phase.h"

enum { BUSY_CALLS = 2, BUSY_REQUESTS = 8, MEMBERS_MAX = 32, WAIT_MAX_US = 200000 };

/* A call and the requests that share it. It lives on the stack of its first member's thread, which
 * also sends it. */
struct shared_call {
    struct shard_call call;
    uint64_t kind;
    bool open; /* it has not been sent, and takes more members */
    pthread_cond_t closed;
    unsigned n;
    struct forward *members[MEMBERS_MAX];
    struct shared_call *next;
};

/* Returns a key that is equal for tickets that may share a call, or 0 unless the ticket is one
 * ordinary transaction of a game. A shard admits or declines a batch as a whole, so its commands
 * must agree in everything that decides admission. */
static uint64_t kind_of(const struct shard_call *call, const struct ticket *t)
{
    struct command c;
    struct fault fault;

    if (t->kind != TICKET_COMMANDS || t->n_commands != 1 || t->exempt || call->authoritative ||
        command_decode(t->in.base + 4, t->in.len - 4, &c, &fault) != 0 || c.player.len == 0 ||
        (c.type != COMMAND_BET && c.type != COMMAND_WIN && c.type != COMMAND_ROLLBACK &&
         c.type != COMMAND_ROUND_CLOSE && c.type != COMMAND_PLAY)) {
        return 0;
    }
    return (uint64_t)t->principal << 32 | command_level(&c) << 1 | command_waits_while_closed(&c);
}

/* Returns how many requests of the same kind as `own` may wait for a call to end. That is none
 * while few are in flight, and never more than the client would admit. Sets *open to the call of
 * that kind that still takes members, or to NULL. */
static unsigned room_to_wait(struct shared_call *s, const struct shared_call *own,
                             struct shared_call **open)
{
    unsigned calls = 0, requests = 0, limit = shard_calls_max(&own->call);

    for (*open = NULL; s != NULL; s = s->next) {
        bool alike = s->kind == own->kind && s->call.topology == own->call.topology;

        if (alike && s->open) {
            *open = s;
        }
        calls += alike && !s->open;
        requests += alike && !s->open ? s->n : 0;
    }
    return calls < BUSY_CALLS || requests < BUSY_REQUESTS || requests >= limit
               ? 0
               : MIN(limit - requests, MEMBERS_MAX);
}

static void close_if_full(struct shared_call *s, unsigned room)
{
    if (s != NULL && s->n >= room) {
        s->open = false;
        pthread_cond_signal(&s->closed);
    }
}

/* Sends the members' commands as one ticket, and gives each member its outcome. A member's thread
 * may return as soon as `done` is posted, so the member must not be touched after that. */
static void send_shared(struct shared_call *s, unsigned shard, forward_fn *send)
{
    struct forward all = {ticket_new(TICKET_COMMANDS), .further_requests = s->n - 1};
    struct slice outcome;

    for (unsigned i = 0; i < s->n; i++) {
        bytes_append(&all.t->in, s->members[i]->t->in.base, s->members[i]->t->in.len);
    }
    all.t->n_commands = s->n;
    all.t->principal = s->members[0]->t->principal;
    send(&s->call, shard, &all);
    struct cursor outcomes = cursor_of(all.t->out.base, all.t->out.len);

    for (unsigned i = 0; i < s->n; i++) {
        struct forward *f = s->members[i];

        if (all.failed) {
            *f->problem = *s->call.problem;
        } else if (frame_next(&outcomes, &outcome)) {
            frame_append(&f->t->out, outcome.base, outcome.len);
        }
        f->t->result = all.t->result;
        f->failed = all.failed;
        f->uncertain = all.uncertain;
        sem_post(&f->done);
    }
    ticket_release(all.t);
}

void coalesce_forward(const struct shard_call *call, unsigned shard, struct forward *f,
                      forward_fn *send)
{
    struct shared_call own = {*call, kind_of(call, f->t), .closed = PTHREAD_COND_INITIALIZER,
                              .n = 1, .members = {f}};
    struct shared_call **list = &call->shards->shared_calls[shard], **link = list, *open;
    pthread_mutex_t *lock = &call->shards->shared_calls_lock;
    uint64_t wait_us = MIN(WAIT_MAX_US, shard_call_left_ms(call) * UINT64_C(1000) / 16);

    if (own.kind == 0) {
        send(call, shard, f);
        return;
    }
    sem_init(&f->done, 0, 0);
    pthread_mutex_lock(lock);
    unsigned room = room_to_wait(*list, &own, &open);

    /* The call keeps the earliest deadline, so only requests with a similar one may join. */
    if (open != NULL &&
        llabs((int64_t)(open->call.deadline_us - call->deadline_us)) <= (int64_t)wait_us) {
        open->call.deadline_us = MIN(open->call.deadline_us, call->deadline_us);
        open->members[open->n++] = f;
        close_if_full(open, room);
    } else {
        const struct timespec until = monotonic_at_us(monotonic_us() + wait_us);

        own.open = room > 1 && open == NULL;
        own.next = *list;
        *list = &own;
        while (own.open && monotonic_wait(&own.closed, lock, until)) {
        }
        own.open = false;
        pthread_mutex_unlock(lock);
        send_shared(&own, shard, send);
        pthread_mutex_lock(lock);
        while (*link != &own) {
            link = &(*link)->next;
        }
        *link = own.next;
        room = room_to_wait(*list, &own, &open);
        close_if_full(open, room);
    }
    pthread_mutex_unlock(lock);
    while (sem_wait(&f->done) != 0) { /* interrupted */
    }
}
