/* Slows the syncs of any program, or a TCP link on loopback. It needs no root, netem or device
 * mapper, and unlike a preloaded library it reaches programs that bypass libc, such as etcd.
 *
 * usage: bench_delay syncs MICROSECONDS COMMAND...
 *        bench_delay link ROUND_TRIP_MICROSECONDS LISTEN_PORT TARGET_PORT */
#define _GNU_SOURCE 1

#include <arpa/inet.h>
#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "statemachine/base/bytes.h"
#include "tests/cluster/cluster.h"

enum { QUEUE_MAX = 4096, READ_BYTES = 65536 };

struct held {
    uint64_t due_us;
    uint64_t sync_id;
    struct bytes data; /* of a link; empty at its end */
};

/* Everything is held equally long, so the oldest item is due first. */
struct queue {
    uint64_t delay_us;
    uint64_t first, end;
    struct held items[QUEUE_MAX];
};

static struct held *hold(struct queue *q)
{
    struct held *item = &q->items[q->end++ % QUEUE_MAX];

    *item = (struct held){.due_us = test_now_us() + q->delay_us};
    return item;
}

static struct held *take_due(struct queue *q)
{
    bool due = q->first < q->end && q->items[q->first % QUEUE_MAX].due_us <= test_now_us();

    return due ? &q->items[q->first++ % QUEUE_MAX] : NULL;
}

enum wake { WAKE_DUE, WAKE_INPUT, WAKE_STOP };

/* Either descriptor may be -1. A full queue takes no input. */
static enum wake await(const struct queue *q, int input, int stop)
{
    struct pollfd fds[] = {{q->end - q->first < QUEUE_MAX ? input : -1, POLLIN, 0},
                           {stop, POLLIN, 0}};
    uint64_t now_us = test_now_us(), due_us = q->items[q->first % QUEUE_MAX].due_us;
    long wait_us = due_us > now_us ? (long)(due_us - now_us) : 0;
    const struct timespec wait = {wait_us / 1000000, wait_us % 1000000 * 1000};

    ppoll(fds, 2, q->first < q->end ? &wait : NULL, NULL);
    if (fds[1].revents != 0) {
        return WAKE_STOP;
    }
    return fds[0].revents != 0 ? WAKE_INPUT : WAKE_DUE;
}

/* Returns the descriptor that receives the syncs of this process and of its descendants. A signal
 * must not restart a held sync, or PostgreSQL would wait twice. */
static int intercept_syncs(void)
{
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    const struct sock_fprog program = {sizeof filter / sizeof filter[0], filter};
    unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;

    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
}

/* The command keeps this process's id. A child holds each sync, and then lets it run. */
static int delay_syncs(uint64_t delay_us, char **command)
{
    int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
    int syncs = intercept_syncs();
    pid_t child = self < 0 || syncs < 0 ? -1 : fork();

    if (child < 0) {
        err(1, "cannot intercept syncs, which needs Linux 5.19 or later");
    }
    if (child > 0) {
        execvp(command[0], command);
        err(1, "%s", command[0]);
    }
    struct queue q = {.delay_us = delay_us};

    prctl(PR_SET_TIMERSLACK, 1);
    for (enum wake wake; (wake = await(&q, syncs, self)) != WAKE_STOP;) {
        struct seccomp_notif call = {0};

        if (wake == WAKE_INPUT && ioctl(syncs, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            hold(&q)->sync_id = call.id;
        }
        for (const struct held *item; (item = take_due(&q)) != NULL;) {
            ioctl(syncs, SECCOMP_IOCTL_NOTIF_SEND,
                  &(struct seccomp_notif_resp){item->sync_id,
                                               .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
        }
    }
    return 0;
}

/* One direction of a connection. It owns both descriptors. */
struct direction {
    int from, to;
    struct queue queue;
};

static void *relay(void *context)
{
    struct direction *d = context;
    char buffer[READ_BYTES];

    for (int input = d->from; input >= 0 || d->queue.first < d->queue.end;) {
        if (await(&d->queue, input, -1) == WAKE_INPUT) {
            ssize_t n = read(input, buffer, sizeof buffer);

            bytes_append(&hold(&d->queue)->data, buffer, n > 0 ? (size_t)n : 0);
            input = n > 0 ? input : -1;
        }
        for (struct held *item; (item = take_due(&d->queue)) != NULL;) {
            if (send(d->to, item->data.base, item->data.len, MSG_NOSIGNAL) < 0) {
                input = -1;
            }
            bytes_release(&item->data);
        }
    }
    shutdown(d->to, SHUT_WR);
    close(d->from);
    close(d->to);
    free(d);
    return NULL;
}

static void start_relay(int from, int to, uint64_t delay_us)
{
    struct direction *d = calloc(1, sizeof *d);
    pthread_t thread;

    if (d == NULL) {
        err(1, "calloc");
    }
    setsockopt(to, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    d->from = dup(from);
    d->to = dup(to);
    d->queue.delay_us = delay_us;
    if (pthread_create(&thread, NULL, relay, d) != 0) {
        errx(1, "cannot start a thread");
    }
    pthread_detach(thread);
}

static struct sockaddr_in loopback(const char *port)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

/* Runs until it is killed. It prints a line when it listens. */
static int delay_link(uint64_t round_trip_us, struct sockaddr_in own, struct sockaddr_in target)
{
    int listener = socket(AF_INET, SOCK_STREAM, 0);

    if (listener < 0 ||
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        bind(listener, (struct sockaddr *)&own, sizeof own) != 0 ||
        listen(listener, SOMAXCONN) != 0) {
        err(1, "cannot listen on port %d", ntohs(own.sin_port));
    }
    prctl(PR_SET_TIMERSLACK, 1);
    puts("listening");
    fflush(stdout);
    for (int near; (near = accept(listener, NULL, NULL)) >= 0; close(near)) {
        int far = socket(AF_INET, SOCK_STREAM, 0);

        if (far < 0) {
            err(1, "socket");
        }
        if (connect(far, (struct sockaddr *)&target, sizeof target) == 0) {
            start_relay(near, far, round_trip_us / 2);
            start_relay(far, near, round_trip_us / 2);
        }
        close(far);
    }
    err(1, "accept");
}

int main(int argc, char **argv)
{
    if (argc >= 4 && strcmp(argv[1], "syncs") == 0) {
        return delay_syncs(strtoull(argv[2], NULL, 10), argv + 3);
    }
    if (argc == 5 && strcmp(argv[1], "link") == 0) {
        return delay_link(strtoull(argv[2], NULL, 10), loopback(argv[3]), loopback(argv[4]));
    }
    fprintf(stderr, "usage: bench_delay syncs MICROSECONDS COMMAND...\n"
                    "       bench_delay link ROUND_TRIP_MICROSECONDS LISTEN_PORT TARGET_PORT\n");
    return 2;
}
