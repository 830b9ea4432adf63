#include "api/seats.h"

#include <assert.h>
#include <civetweb.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "api/http/descriptors.h"
#include "consensus/os/monotonic.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

enum {
    CUT_MAX = 64,             /* at one look */
    CUT_PART = 4,             /* ... and of the seats */
    SAY_EVERY_US = 1000000,   /* one log line */
    IDLE_LOOK_MS = 250,       /* while a seat is free */
    DRAIN_READ_US = 500000,   /* at shutdown: a recently served client may send one more request */
    DRAIN_WRITE_US = 2000000, /* at shutdown: to read the remaining responses */
    DRAIN_LOOKS = 3000 / SEATS_LOOK_MS,
};

struct seat {
    const struct mg_connection *conn; /* NULL: free */
    bool was_cut;                     /* and is about to leave */
    bool assigned;                    /* to a worker */
    _Atomic(enum seat_turn) turn;
    atomic_bool trusted;
    atomic_ullong since_us;
};

struct seats {
    struct metrics *metrics;
    struct reporter *reporter;
    /* At the last look: all seats taken by clients with keys, and nobody to cut; nobody to cut for
     * so long that nobody idles. */
    atomic_bool crowded, rushed;

    pthread_mutex_t lock; /* guards all that follows, but the seats' atomics */
    pthread_cond_t full;  /* the last seat was taken, or it is time to stop */
    bool stopping;
    uint64_t drain_us; /* when the shutdown began, or 0 */
    uint64_t body_timeout_us;
    pthread_t thread;
    uint64_t said_us, unsaid_cut;
    uint64_t full_us; /* all seats are taken, and nobody was cut, since then */
    unsigned n, taken;
    struct seat seats[];
};

/* Who is to be cut. */
struct choice {
    struct seat *seat;
    enum seat_turn turn;
    struct socket_end client; /* as CivetWeb writes it */
    int own_port;
    bool cut;
};

struct choices {
    struct choice *list;
    size_t n;
};

/* ---- finding and cutting, under the lock: nobody leaves, so no descriptor of ours is closed ----
 */

static bool is_write(enum seat_turn turn)
{
    return turn == TURN_ANSWER || turn == TURN_STREAM;
}

static uint64_t waited_us(const struct seat *seat, uint64_t now)
{
    uint64_t since = atomic_load(&seat->since_us);

    if (seat->conn == NULL || seat->was_cut || atomic_load(&seat->turn) == TURN_OURS) {
        return 0;
    }
    return now > since ? now - since : 0;
}

/* Whether somebody who has shown no key holds a seat, or is about to give it up. */
static bool has_strangers(const struct seats *s)
{
    size_t i;

    for (i = 0; i < s->n; i++) {
        const struct seat *seat = &s->seats[i];

        if (seat->conn != NULL && !atomic_load(&seat->trusted) &&
            atomic_load(&seat->turn) != TURN_OURS) {
            return true;
        }
    }
    return false;
}

/* Keeps `chosen` sorted, the longest wait first; returns the new length. */
static size_t insert(struct seat **chosen, size_t n, size_t max, struct seat *seat, uint64_t now)
{
    size_t at = n;

    while (at > 0 && waited_us(chosen[at - 1], now) < waited_us(seat, now)) {
        at--;
    }
    if (at == max) {
        return n;
    }
    n = n < max ? n + 1 : max;
    memmove(&chosen[at + 1], &chosen[at], (n - at - 1) * sizeof *chosen);
    chosen[at] = seat;
    return n;
}

static void add_choice(struct choices *c, struct seat *seat)
{
    /* NULL for a connection that has only just begun. */
    const struct mg_request_info *ri = mg_get_request_info(seat->conn);
    enum seat_turn turn = atomic_load(&seat->turn);
    struct choice *new = &c->list[c->n];

    if (ri != NULL && turn != TURN_OURS) {
        *new = (struct choice){.seat = seat,
                               .turn = turn,
                               .client = {.port = ri->remote_port},
                               .own_port = ri->server_port};
        snprintf(new->client.address, sizeof new->client.address, "%s", ri->remote_addr);
        c->n++;
    }
}

static void choose_longest(struct seats *s, struct choices *chosen)
{
    struct seat *waiting[CUT_MAX];
    uint64_t now = time_steady_us();
    size_t max = (s->n + CUT_PART - 1) / CUT_PART;
    bool strangers = has_strangers(s);
    size_t n_waiting = 0, i;

    max = max < CUT_MAX ? max : CUT_MAX;
    for (i = 0; i < s->n; i++) {
        struct seat *seat = &s->seats[i];

        if (waited_us(seat, now) >= SEATS_GRACE_MS * 1000 &&
            atomic_load(&seat->turn) != TURN_STREAM &&
            !(strangers && atomic_load(&seat->trusted))) {
            n_waiting = insert(waiting, n_waiting, max, seat, now);
        }
    }
    for (i = 0; i < n_waiting; i++) {
        add_choice(chosen, waiting[i]);
    }
}

/* What its client has sent, and nobody has read: it is we who are late, and not the client. */
static bool has_unread(int fd)
{
    int n;

    return ioctl(fd, FIONREAD, &n) == 0 && n > 0;
}

/* A request that has come in meanwhile may still be read and answered; one who does not take its
 * answer is done with. */
static void cut_if_chosen(void *context, int fd)
{
    const struct choices *chosen = context;
    struct socket_end own, client;
    size_t i;

    if (!descriptor_own_end(fd, &own) || !descriptor_peer_end(fd, &client)) {
        return;
    }
    for (i = 0; i < chosen->n; i++) {
        struct choice *c = &chosen->list[i];

        if (c->own_port == own.port && c->client.port == client.port &&
            strcmp(c->client.address, client.address) == 0) {
            if (is_write(c->turn) || !has_unread(fd)) {
                shutdown(fd, is_write(c->turn) ? SHUT_RDWR : SHUT_RD);
                c->cut = true;
            }
            return;
        }
    }
}

static void cut(struct seats *s, struct choices *chosen)
{
    int error = chosen->n == 0 ? 0 : descriptors_each(cut_if_chosen, chosen);

    if (error != 0) {
        report(s->reporter, LEVEL_WARN, "api",
               "cannot close slow connections: new clients may wait for a worker",
               "why=\"/proc/self/fd: %s\" remedy=\"mount /proc for this process, and check its "
               "limit of open files\"",
               strerror(error));
    }
}

/* Returns how many were chosen. */
static size_t cut_longest(struct seats *s)
{
    struct choice list[CUT_MAX];
    struct choices chosen = {.list = list};
    size_t i;

    choose_longest(s, &chosen);
    cut(s, &chosen);
    for (i = 0; i < chosen.n; i++) {
        if (list[i].cut) {
            list[i].seat->was_cut = true;
            s->unsaid_cut++;
            metrics_count_cut(s->metrics);
        }
    }
    return chosen.n;
}

static void say(struct seats *s)
{
    uint64_t now = time_steady_us();

    if (s->unsaid_cut > 0 && now - s->said_us >= SAY_EVERY_US) {
        report(s->reporter, LEVEL_WARN, "api",
               "all HTTP workers are busy: closed the slowest or longest idle connections",
               "http_threads=%u cut=%llu remedy=\"shrink the clients' connection pools, or raise "
               "http_threads\"",
               s->n, (unsigned long long)s->unsaid_cut);
        s->said_us = now;
        s->unsaid_cut = 0;
    }
}

static void look(struct seats *s)
{
    bool was_cut = cut_longest(s) > 0;
    uint64_t now = time_steady_us();

    if (was_cut) {
        s->full_us = now;
    }
    atomic_store(&s->crowded, !was_cut && !has_strangers(s));
    /* Who idles would have been cut by now. */
    atomic_store(&s->rushed, now - s->full_us >= 2 * SEATS_GRACE_MS * 1000);
}

static bool is_overdue(const struct seats *s, const struct seat *seat, uint64_t now)
{
    enum seat_turn turn = atomic_load(&seat->turn);

    if (s->drain_us == 0) {
        return turn == TURN_BODY && waited_us(seat, now) >= s->body_timeout_us;
    }
    return is_write(turn) ? now - s->drain_us >= DRAIN_WRITE_US
                          : waited_us(seat, now) >= DRAIN_READ_US;
}

static void cut_overdue(struct seats *s)
{
    struct choice list[CUT_MAX];
    struct choices overdue = {.list = list};
    uint64_t now = time_steady_us();

    for (size_t i = 0; i < s->n && overdue.n < CUT_MAX; i++) {
        if (s->seats[i].conn != NULL && is_overdue(s, &s->seats[i], now)) {
            add_choice(&overdue, &s->seats[i]);
        }
    }
    cut(s, &overdue);
}

/* Releases the lock meanwhile. */
static void pause_ms(struct seats *s, long ms, bool interruptible)
{
    const struct timespec until = monotonic_in_ms((uint64_t)ms);

    while (monotonic_wait(&s->full, &s->lock, until) && !interruptible) {
    }
}

static void *watch(void *context)
{
    struct seats *s = context;

    pthread_mutex_lock(&s->lock);
    while (!s->stopping) {
        cut_overdue(s);
        if (s->taken < s->n) {
            atomic_store(&s->crowded, false);
            atomic_store(&s->rushed, false);
            pause_ms(s, s->drain_us == 0 ? IDLE_LOOK_MS : SEATS_LOOK_MS, true);
            s->full_us = time_steady_us();
        } else {
            look(s);
            say(s);
            pause_ms(s, SEATS_LOOK_MS, false);
        }
    }
    pthread_mutex_unlock(&s->lock);
    return NULL;
}

/* ---- */

struct seats *seats_new(unsigned n, unsigned body_timeout_ms, struct metrics *metrics,
                        struct reporter *reporter)
{
    struct seats *s = xcalloc(1, sizeof *s + n * sizeof s->seats[0]);

    s->n = n;
    s->body_timeout_us = (uint64_t)body_timeout_ms * 1000;
    s->metrics = metrics;
    s->reporter = reporter;
    pthread_mutex_init(&s->lock, NULL);
    pthread_cond_init(&s->full, NULL);
    if (pthread_create(&s->thread, NULL, watch, s) != 0) {
        abort_with("cannot start a thread");
    }
    return s;
}

void seats_drain(struct seats *s)
{
    pthread_mutex_lock(&s->lock);
    s->drain_us = time_steady_us();
    pthread_cond_signal(&s->full);
    pthread_mutex_unlock(&s->lock);
}

void seats_stop(struct seats *s)
{
    pthread_mutex_lock(&s->lock);
    /* The first pause lets workers pick up connections that are accepted but still queued. */
    for (int i = 0; i == 0 || (i < DRAIN_LOOKS && s->taken > 0); i++) {
        pause_ms(s, SEATS_LOOK_MS, false);
    }
    s->stopping = true;
    pthread_cond_signal(&s->full);
    pthread_mutex_unlock(&s->lock);
    pthread_join(s->thread, NULL);
}

void seats_free(struct seats *s)
{
    pthread_cond_destroy(&s->full);
    pthread_mutex_destroy(&s->lock);
    free(s);
}

unsigned seats_assign(struct seats *s)
{
    unsigned seat = 0;

    pthread_mutex_lock(&s->lock);
    while (seat < s->n && s->seats[seat].assigned) {
        seat++;
    }
    if (seat == s->n) {
        abort_with("CivetWeb runs more workers than it was told");
    }
    s->seats[seat].assigned = true;
    pthread_mutex_unlock(&s->lock);
    return seat;
}

void seats_resign(struct seats *s, unsigned seat)
{
    pthread_mutex_lock(&s->lock);
    s->seats[seat].assigned = false;
    pthread_mutex_unlock(&s->lock);
}

void seats_take(struct seats *s, unsigned seat, const struct mg_connection *conn)
{
    struct seat *own = &s->seats[seat];

    atomic_store(&own->trusted, false);
    seats_turn(s, seat, TURN_REQUEST, time_steady_us());
    pthread_mutex_lock(&s->lock);
    assert(own->conn == NULL);
    own->conn = conn;
    own->was_cut = false;
    s->taken++;
    if (s->taken == s->n) {
        pthread_cond_signal(&s->full);
    }
    pthread_mutex_unlock(&s->lock);
}

void seats_leave(struct seats *s, unsigned seat)
{
    struct seat *own = &s->seats[seat];

    pthread_mutex_lock(&s->lock);
    if (own->conn != NULL) {
        own->conn = NULL;
        s->taken--;
    }
    pthread_mutex_unlock(&s->lock);
}

void seats_turn(struct seats *s, unsigned seat, enum seat_turn turn, uint64_t at_us)
{
    /* In this order a look between the two sees at worst a client that waits for us. */
    atomic_store(&s->seats[seat].since_us, at_us);
    atomic_store(&s->seats[seat].turn, turn);
}

bool seats_was_cut(struct seats *s, unsigned seat)
{
    bool was_cut;

    pthread_mutex_lock(&s->lock);
    was_cut = s->seats[seat].was_cut;
    pthread_mutex_unlock(&s->lock);
    return was_cut;
}

bool seats_gives_way(const struct seats *s, unsigned seat)
{
    if (!atomic_load(&s->seats[seat].trusted)) {
        return atomic_load(&s->rushed);
    }
    return seat % SEATS_DOOR == 0 && atomic_load(&s->crowded);
}

void seats_trust(struct seats *s, unsigned seat)
{
    atomic_store(&s->seats[seat].trusted, true);
}
