/* A backup: the copy, the report database, empty pages while the state is still being read, and
 * the seal. */
#include "node/tasks/vault_private.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

enum { TRIES = 50, PIPE_BYTES = 1 << 20, EMPTY_BYTES = 4096 };

static void *write_copy(void *argument)
{
    struct vault_backup *b = argument;

    b->write_rv = machine_copy(b->machine, b->fds[1], &b->write_fault);
    shutdown(b->fds[1], SHUT_WR);
    return NULL;
}

static int start_copy(struct vault_backup *b, struct fault *fault)
{
    struct node_vault *v = b->vault;
    int bytes = PIPE_BYTES;

    b->write_rv = 0;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, b->fds) != 0) {
        return fault_set(fault, "cannot create a pipe for the backup: %s", strerror(errno));
    }
    /* Room for more than a moment: less is slower, no more. */
    (void)setsockopt(b->fds[1], SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
    pthread_mutex_lock(&v->lock);
    v->fd = b->fds[0];
    v->began_ms = monotonic_us() / 1000;
    v->bytes = 0;
    v->store_bytes_max = v->space.store_bytes + v->space.free_bytes / 2;
    v->cancelled = NULL;
    if (v->closing) {
        shutdown(v->fd, SHUT_RDWR);
    }
    pthread_mutex_unlock(&v->lock);
    b->writing = pthread_create(&b->thread, NULL, write_copy, b) == 0;
    return b->writing ? 0
                      : fault_set(fault, "cannot start the backup thread; raise the task limit");
}

static void stop_copy(struct vault_backup *b)
{
    struct node_vault *v = b->vault;

    if (b->fds[0] < 0) {
        return;
    }
    pthread_mutex_lock(&v->lock);
    v->fd = -1;
    pthread_mutex_unlock(&v->lock);
    shutdown(b->fds[0], SHUT_RDWR); /* its thread's next write fails */
    if (b->writing) {
        pthread_join(b->thread, NULL);
        b->writing = false;
    }
    close(b->fds[0]);
    close(b->fds[1]);
    b->fds[0] = b->fds[1] = -1;
}

static int look_at_state(struct machine *machine, struct backup_seal *seal, struct fault *fault)
{
    struct machine *view;

    if (machine_view(machine, &view, fault) != 0) {
        return -1;
    }
    backup_seal_of(view, seal);
    machine_close(view);
    return 0;
}

static int64_t read_some(int fd, void *data, size_t cap)
{
    ssize_t n;

    do {
        n = read(fd, data, cap);
    } while (n < 0 && errno == EINTR);
    return n;
}

/* Begins a copy whose state b->seal names. */
static int begin_known_copy(struct vault_backup *b, struct fault *fault)
{
    struct backup_seal after;
    int i;

    for (i = 0; i < TRIES; i++) {
        if (look_at_state(b->machine, &b->seal, fault) != 0 || start_copy(b, fault) != 0) {
            return -1;
        }
        if (read_some(b->fds[0], &b->first, 1) != 1) {
            stop_copy(b);
            *fault = b->write_fault;
            return b->write_rv != 0 ? -1 : fault_set(fault, "the backup stream ended early");
        }
        if (look_at_state(b->machine, &after, fault) != 0) {
            return -1;
        }
        if (after.applied_index == b->seal.applied_index) {
            b->has_first = true;
            return 0;
        }
        stop_copy(b);
    }
    return fault_set(fault, "checkpoints follow each other too fast to copy one");
}

struct scrub_pace {
    struct work_pace pace;
    const atomic_bool *stop;
};

static bool scrub_proceeds(void *context)
{
    struct scrub_pace *p = context;

    pace_yield(&p->pace);
    return !*p->stop;
}

static int read_state(void *context, const atomic_bool *stop, struct fault *fault)
{
    const struct vault_backup *b = context;
    struct scrub_pace p = {pace_begin(b->vault->options.pressure), stop};

    return machine_scrub(b->machine, (struct store_watch){scrub_proceeds, &p}, fault);
}

static void state_read(void *context)
{
    const struct vault_backup *b = context;
    struct node_vault *v = b->vault;

    pthread_mutex_lock(&v->lock);
    pthread_cond_broadcast(&v->changed);
    pthread_mutex_unlock(&v->lock);
}

static void begin_scrub(struct vault_backup *b)
{
    struct node_vault *v = b->vault;

    b->scrub =
        (struct errand){.name = "scrub", .run = read_state, .ended = state_read, .context = b};
    errand_begin(&b->scrub);
    pthread_mutex_lock(&v->lock);
    v->backup = b;
    b->scrub.stop = v->closing;
    pthread_mutex_unlock(&v->lock);
}

static void close_reports(struct vault_backup *b)
{
    if (b->reports != NULL) {
        b->vault->reports->close(b->reports);
        b->reports = NULL;
    }
}

/* Returns 0 at their end. A failure costs the backup only its reports. */
static int64_t read_reports(struct vault_backup *b, void *data, size_t cap)
{
    int64_t n = b->reports == NULL ? 0 : b->vault->reports->copy(b->reports, data, cap);

    if (n < 0 || (n == 0 && cap > 0)) {
        close_reports(b);
    }
    b->reports_offset = b->reports_bytes == 0 ? b->digest.bytes : b->reports_offset;
    b->reports_bytes = n < 0 ? 0 : b->reports_bytes + (uint64_t)n;
    return n < 0 ? 0 : n;
}

void vault_end_backup(struct vault_backup *b)
{
    struct node_vault *v = b->vault;
    struct fault none;

    pthread_mutex_lock(&v->lock);
    v->backup = NULL;
    pthread_mutex_unlock(&v->lock);
    stop_copy(b);
    close_reports(b);
    errand_end(&b->scrub, true, &none);
    free(b);
    vault_leave(v, &v->backing_up);
}

enum vault_result vault_begin_backup(void *impl, struct vault_backup **backup, struct fault *fault)
{
    struct node_vault *v = impl;
    struct machine *machine;
    struct vault_backup *b;
    enum vault_result result = vault_enter(v, &v->backing_up, &machine);

    if (result != VAULT_OK) {
        return result;
    }
    b = xcalloc(1, sizeof *b);
    b->vault = v;
    b->machine = machine;
    b->fds[0] = b->fds[1] = -1;
    snprintf(b->seal.cluster_id, sizeof b->seal.cluster_id, "%s", v->options.cluster_id);
    b->seal.node_id = v->options.node_id;
    backup_digest_begin(&b->digest);
    /* Before the checkpoint, so that the reports know nothing that the backup's state lacks. */
    b->reports = v->reports == NULL ? NULL : v->reports->open_copy(v->reports->impl);
    result = vault_have_checkpoint(v, &b->seal.outdated, fault);
    if (b->seal.outdated) {
        close_reports(b);
    }
    if (result == VAULT_OK && begin_known_copy(b, fault) != 0) {
        result = vault_asked_to_leave(v) ? VAULT_AWAY : VAULT_BROKEN;
    }
    if (result != VAULT_OK) {
        vault_end_backup(b);
        return result;
    }
    begin_scrub(b);
    b->pace = pace_begin(v->options.pressure);
    b->read_ended_us = b->pace.began_us;
    *backup = b;
    return VAULT_OK;
}

/* The copy is out, or was cut off: which, only its thread can tell. */
static int end_copy(struct vault_backup *b, struct fault *fault)
{
    struct node_vault *v = b->vault;
    const char *cancelled;

    stop_copy(b);
    pthread_mutex_lock(&v->lock);
    cancelled = v->cancelled;
    pthread_mutex_unlock(&v->lock);
    if (cancelled != NULL) {
        return fault_set(fault, "%s", cancelled);
    }
    if (vault_asked_to_leave(v)) {
        return fault_set(fault, "this node is stopping, or installing a snapshot");
    }
    if (b->write_rv != 0) {
        *fault = b->write_fault;
        return -1;
    }
    return 0;
}

/* Waits for the scrub until something must be sent: true when it has ended. */
static bool scrub_has_ended(struct vault_backup *b)
{
    struct node_vault *v = b->vault;
    const struct timespec until = monotonic_in_ms(v->options.beat_ms);
    bool ended;

    pthread_mutex_lock(&v->lock);
    do {
        ended = !b->scrub.busy || errand_done(&b->scrub);
    } while (!ended && monotonic_wait(&v->changed, &v->lock, until));
    pthread_mutex_unlock(&v->lock);
    return ended;
}

/* Behind the copy: empty pages while the state is still being read, then the seal. */
static int64_t read_end(struct vault_backup *b, void *data, size_t cap, struct fault *fault)
{
    if (!b->sealed) {
        if (end_copy(b, fault) != 0) {
            return -1;
        }
        if (!scrub_has_ended(b)) {
            cap = cap < EMPTY_BYTES ? cap : EMPTY_BYTES;
            memset(data, 0, cap);
            backup_digest_add(&b->digest, data, cap);
            return (int64_t)cap;
        }
        if (errand_end(&b->scrub, false, fault) < 0 || end_copy(b, fault) != 0) {
            return -1; /* the latter: it was told to stop */
        }
        b->tail_left = sizeof b->tail;
        backup_locator_encode(&b->seal, b->reports_offset, b->reports_bytes, b->tail);
        backup_digest_add(&b->digest, b->tail, BACKUP_LOCATOR_BYTES);
        backup_digest_end(&b->digest, &b->seal, b->tail + BACKUP_LOCATOR_BYTES);
        b->sealed = true;
    }
    cap = cap < b->tail_left ? cap : b->tail_left;
    memcpy(data, b->tail + sizeof b->tail - b->tail_left, cap);
    b->tail_left -= cap;
    return (int64_t)cap;
}

/* The time between two reads is the client's, and is not work of this node. */
static void pace_copy(struct vault_backup *b, uint64_t read_began_us)
{
    b->pace.began_us += read_began_us - b->read_ended_us;
    pace_yield(&b->pace);
    b->read_ended_us = monotonic_us();
}

int64_t vault_read_backup(struct vault_backup *b, void *data, size_t cap, struct fault *fault)
{
    struct node_vault *v = b->vault;
    uint64_t began_us = monotonic_us();
    size_t first = 0;
    int64_t n = 0;

    if (errand_done(&b->scrub) && errand_end(&b->scrub, false, fault) < 0) {
        return -1; /* the rest is of no use */
    }
    if (b->has_first) {
        *(uint8_t *)data = b->first;
        b->has_first = false;
        first = 1;
    }
    if (b->fds[0] >= 0 && cap > first) {
        n = read_some(b->fds[0], (uint8_t *)data + first, cap - first);
    }
    if (n > 0 || first > 0) {
        read_reports(b, NULL, 0);
    } else if (b->reports != NULL) {
        if (end_copy(b, fault) != 0) {
            return -1;
        }
        n = read_reports(b, data, cap);
    }
    if (n > 0 || first > 0) {
        n = (n > 0 ? n : 0) + (int64_t)first;
        backup_digest_add(&b->digest, data, (size_t)n);
        pthread_mutex_lock(&v->lock);
        v->bytes += (uint64_t)n;
        pthread_mutex_unlock(&v->lock);
        pace_copy(b, began_us);
        return n;
    }
    return read_end(b, data, cap, fault);
}
