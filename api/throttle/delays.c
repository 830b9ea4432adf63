/* Holds responses back until the client has timed out; delays.h has the contract.
 *
 * The delay is not guaranteed. If the queue has no room, the worker responds at once, and the
 * provider may then not retry. A response is trusted if its request was correctly signed and was
 * not denied. Untrusted responses can fill only half of the queue, so a flood of unsigned requests
 * leaves room for a provider's wins.
 *
 * The queue is not sorted by time, so a response also waits for every response that was added
 * before it. Each response is sent by one attempt that does not block, and a failure is not
 * reported.
 *
 * CivetWeb is left an unconnected socket under the same descriptor, and one thread later sends the
 * response and closes the connection. CivetWeb does not expose a connection's descriptor, so
 * api/http/last_socket.c finds it. */
#define _GNU_SOURCE 1 /* dup3 */
#include "api/throttle/delays.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

struct entry {
    struct entry *next;
    uint64_t end_us;
    int fd;
    size_t len;
    char response[] __attribute__((counted_by(len)));
};

struct delays {
    unsigned max;
    int stand_in; /* an unconnected socket */
    pthread_t thread;

    pthread_mutex_t lock; /* guards all changes of what follows */
    pthread_cond_t changed;
    struct entry *first, **end;
    atomic_uint n;
    bool stopping;
};

/* Sleeps until the response is due, and sends it without blocking. The response is small, so a
 * socket that has no room for it belongs to a client that has long stopped reading. */
static void respond(const struct entry *e)
{
    for (uint64_t now_us = time_steady_us(); now_us < e->end_us; now_us = time_steady_us()) {
        usleep((useconds_t)(e->end_us - now_us));
    }
    (void)send(e->fd, e->response, e->len, MSG_DONTWAIT | MSG_NOSIGNAL);
    close(e->fd);
}

static void *run(void *context)
{
    struct delays *d = context;

    pthread_mutex_lock(&d->lock);
    while (d->first != NULL || !d->stopping) {
        struct entry *e = d->first;

        if (e == NULL) {
            pthread_cond_wait(&d->changed, &d->lock);
            continue;
        }
        pthread_mutex_unlock(&d->lock);
        respond(e);
        pthread_mutex_lock(&d->lock);
        d->first = e->next;
        if (d->first == NULL) {
            d->end = &d->first;
        }
        d->n--;
        free(e);
    }
    pthread_mutex_unlock(&d->lock);
    return NULL;
}

struct delays *delays_new(unsigned max)
{
    struct delays *d = xcalloc(1, sizeof *d);

    d->max = max;
    d->end = &d->first;
    d->stand_in = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    pthread_mutex_init(&d->lock, NULL);
    pthread_cond_init(&d->changed, NULL);
    if (d->stand_in < 0 || pthread_create(&d->thread, NULL, run, d) != 0) {
        abort_with("cannot start a thread, or open its file descriptor");
    }
    return d;
}

void delays_stop(struct delays *d)
{
    pthread_mutex_lock(&d->lock);
    d->stopping = true;
    pthread_cond_signal(&d->changed);
    pthread_mutex_unlock(&d->lock);
    pthread_join(d->thread, NULL);
}

void delays_free(struct delays *d)
{
    close(d->stand_in);
    pthread_cond_destroy(&d->changed);
    pthread_mutex_destroy(&d->lock);
    free(d);
}

/* Moves the connection to a new descriptor, and puts the unconnected stand-in under `fd`. Only
 * duplicating `fd` would not do, because its owner calls shutdown before close, which would end the
 * connection for both descriptors. */
static int take_connection(const struct delays *d, int fd)
{
    int taken = fcntl(fd, F_DUPFD_CLOEXEC, 0);

    if (taken >= 0 && dup3(d->stand_in, fd, O_CLOEXEC) < 0) {
        close(taken);
        return -1;
    }
    return taken;
}

bool delays_add(struct delays *d, struct delay delay, int fd, struct slice response)
{
    struct entry *e = malloc(sizeof *e + response.len);

    if (e == NULL) {
        return false;
    }
    *e = (struct entry){.end_us = delay.end_us, .len = response.len};
    memcpy(e->response, response.base, response.len);

    pthread_mutex_lock(&d->lock);
    e->fd = d->n < (delay.trusted ? d->max : d->max / 2) ? take_connection(d, fd) : -1;
    bool added = e->fd >= 0;

    if (added) {
        *d->end = e;
        d->end = &e->next;
        d->n++;
        pthread_cond_signal(&d->changed);
    } else {
        free(e);
    }
    pthread_mutex_unlock(&d->lock);
    return added;
}

unsigned delays_count(const struct delays *d)
{
    return d->n;
}
