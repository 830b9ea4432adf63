/* The log's writer: a thread that makes durable what the driver submits, so that the loop never
 * waits for a disk while others wait for the loop.
 *
 * Guarantees: writes become durable in the order of submission and come back, durable, in that
 * order; each exactly once. After a failure nothing more is done: the fatal callback is told, and
 * what was queued never comes back as done.
 *
 * How: one thread, two lists under a mutex. The thread takes all that waits; neighbouring appends
 * share one write and one sync (as many as fit in 4 MiB, so that the first ones are not kept
 * waiting for the last), everything else is durable by itself. A small write that comes alone is
 * the loop's own, at the end of its turn, while the disk is fast: to wake the thread, and be woken
 * by it, takes a lone client's bet about as long as the sync. */
#ifndef FLORIN_WRITER_H
#define FLORIN_WRITER_H

#include "consensus/log/storage.h"
#include "consensus/os/pace.h"
#include "consensus/status.h"

struct writer;

struct writer_options {
    struct log *log; /* must outlive the writer, which alone changes it from now on */
    /* The loop writes so much payload itself; 0: nothing. Not for some time after a sync that took
     * longer than own_us: others wait for the loop meanwhile, a leader's heartbeats among them. */
    size_t own_bytes;
    uint64_t own_us;
    struct pressure *pressure; /* is told how long writes take; or NULL */
    /* Writer's thread, after some writes are done: have the loop call writer_drain_done. */
    void (*wake)(void *context);
    /* Writer's thread, or the loop's when it writes itself: the log is broken; the process must
     * end. It may return. */
    void (*fatal)(void *context, const struct fault *fault);
    void *context;
};

/* Starts the thread. *writer is NULL on -1. */
int writer_open(struct writer **writer, const struct writer_options *options, struct fault *fault);

/* The storage that the driver is given. Its submit may be called while the writer is open. */
void writer_storage(struct writer *w, struct storage *storage);

/* Loop thread, once it has sent what others wait for: does what is its own; true: there was some,
 * and it is done. With own_bytes, every turn in which something may have been submitted ends with
 * this or writer_give_own, which leaves it to the thread. */
bool writer_perform_own(struct writer *w);
void writer_give_own(struct writer *w);

/* What is done since the last call, in order of submission, linked by `next`; the caller owns it
 * again. One thread at a time, normally the loop's. */
struct storage_write *writer_drain_done(struct writer *w);

/* How long the write under way has taken so far; 0: there is none. Any thread. */
uint64_t writer_sync_age_us(const struct writer *w);

/* Fills log_bytes_written, log_syncs, sync_age_us and sync_latency (one write and sync of entries).
 * Any thread. */
void writer_status(struct writer *w, struct cluster_status *status);

/* Finishes what is queued (unless the log broke), and stops the thread. Loop thread. */
void writer_finish(struct writer *w);

/* Does writer_finish unless that was done, and frees the writer. *left gets
 * every write not drained: those done first, then, after a failure, those not done; the caller
 * owns them. NULL is fine for w. */
void writer_close(struct writer *w, struct storage_write **left);

#endif
