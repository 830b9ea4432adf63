/* Messages out: filled from cache or log, split to what a frame may hold, held back until the vote
 * that they follow from is durable. */
#include "consensus/raft/driver_private.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "consensus/raft/message.h"
#include "statemachine/base/alloc.h"

/* An append entries frame is cut here; one entry always fits (LOG_ENTRY_MAX). */
enum { APPEND_BYTES = 2 << 20 };
/* Messages that wait for a vote, whose write may hang. Raft repeats what is dropped. */
enum { WAITING_MAX = 1024 };
/* The mean size of an entry is taken over about SENT_ENTRIES. */
enum { SENT_ENTRIES = 64, INFLIGHT_MAX = 4096 };

static void post(struct driver *d, uint64_t peer, const struct bytes *frame)
{
    struct outgoing *o;

    if (d->out_first == NULL && d->vote_write <= d->durable) {
        assert(driver_vote_is_durable(d));
        d->options.transport.send(d->options.transport.impl, peer, FRAME_RAFT,
                                  (struct slice){(const char *)frame->base, frame->len});
        return;
    }
    if (d->n_out == WAITING_MAX) {
        return;
    }
    d->n_out++;
    o = xcalloc(1, sizeof *o);
    o->peer = peer;
    o->need = d->vote_write;
    bytes_append(&o->frame, frame->base, frame->len);
    *d->out_last = o;
    d->out_last = &o->next;
}

void driver_flush(struct driver *d)
{
    while (d->out_first != NULL && d->out_first->need <= d->durable) {
        struct outgoing *o = d->out_first;
        d->out_first = o->next;
        d->n_out--;
        assert((d->out_first == NULL) == (d->n_out == 0));
        if (d->out_first == NULL) {
            d->out_last = &d->out_first;
        }
        d->options.transport.send(d->options.transport.impl, o->peer, FRAME_RAFT,
                                  (struct slice){(const char *)o->frame.base, o->frame.len});
        bytes_release(&o->frame);
        free(o);
    }
}

void driver_drop_outgoing(struct driver *d)
{
    while (d->out_first != NULL) {
        struct outgoing *o = d->out_first;
        d->out_first = o->next;
        bytes_release(&o->frame);
        free(o);
    }
    d->out_last = &d->out_first;
    d->n_out = 0;
}

/* The first entry that is not for this peer yet: one that takes its vote away and is not committed.
 * If it alone had it, nobody could lead again: it may not by that entry, and the others' logs would
 * be behind its own. The core sends it again once it is committed. */
static uint64_t withheld(const struct driver *d, uint64_t peer)
{
    uint64_t change = d->raft.configuration_uncommitted_index;

    return change != 0 && driver_votes(&d->raft.configuration_committed, peer) &&
                   !driver_votes(&d->raft.configuration, peer)
               ? change
               : UINT64_MAX;
}

/* The core counts the entries on their way to a follower, so the bound in bytes becomes as many
 * entries of the recent mean size. A fixed count would limit a distant follower to that many
 * entries for each round trip, however small they are. */
static void fit_inflight(struct driver *d, size_t entry_bytes)
{
    d->sent_bytes += entry_bytes - d->sent_bytes / SENT_ENTRIES;
    size_t fit = d->options.inflight_bytes / (d->sent_bytes / SENT_ENTRIES + 1);

    if (!MUTANT(&d->options, MUTANT_FIXED_INFLIGHT)) {
        raft_set_max_inflight_entries(&d->raft,
                                      MAX(d->options.inflight, (unsigned)MIN(fit, INFLIGHT_MAX)));
    }
}

enum { ENTRY_GONE = 1 };

/* 0, -1, or ENTRY_GONE if the log has let the entry go, or is about to. */
static int entry_to_send(struct driver *d, uint64_t index, struct log_entry *e, struct fault *fault)
{
    if (index < d->first_index || index <= d->damaged_index) {
        return ENTRY_GONE;
    }
    if (driver_entry(d, index, e, fault) == 0) {
        return 0;
    }
    return driver_hold_drop_damaged(d, index, fault) ? ENTRY_GONE : -1;
}

/* Sends the entries after m->prev_log_index in as many messages as they need. Entries that the log
 * has already let go are simply not sent: the core's next try will be a snapshot.
 *
 * Nor are entries beyond the bound in bytes, which happens when large entries follow small ones:
 * the follower refuses the next message, and the core resumes from there. A follower that stores
 * nothing gets the same entries with each heartbeat, so it gets few, even if it answers. */
static int send_append(struct driver *d, uint64_t peer, const struct raft_append_entries *message,
                       struct fault *fault)
{
    const struct transport *links = &d->options.transport;
    struct raft_append_entries m = *message;
    uint64_t end = m.prev_log_index + m.n_entries;
    uint64_t first_withheld = withheld(d, peer);
    bool advances = driver_advances(d, peer) || MUTANT(&d->options, MUTANT_RESEND_ALL);
    size_t bytes = 0;
    struct append_encoder encoder;
    struct bytes frame;
    struct log_entry e;
    int rv = 0;

    /* The core repeats its entries with each heartbeat, and they may have to come from the disk. */
    if (!links->connected(links->impl, peer) && !MUTANT(&d->options, MUTANT_READ_FOR_DOWN)) {
        return 0;
    }
    if (end >= first_withheld) {
        end = m.prev_log_index >= first_withheld ? m.prev_log_index : first_withheld - 1;
    }
    /* A heartbeat at the commit index tells the follower that nothing more is committed. */
    if (m.prev_log_index == m.leader_commit && m.leader_commit + 1 < d->led_from &&
        m.leader_commit > 0 && !MUTANT(&d->options, MUTANT_CLAIM_COMMIT)) {
        m.leader_commit--;
    }
    bytes_init(&frame);
    do {
        bytes_clear(&frame);
        append_begin(&encoder, &frame, &m);
        while (m.prev_log_index < end && frame.len < APPEND_BYTES &&
               encoder.count < MESSAGE_ENTRIES_MAX) {
            rv = entry_to_send(d, m.prev_log_index + 1, &e, fault);
            if (rv != 0) {
                goto out;
            }
            if (e.type == LOG_CHANGE && encoder.count > 0 &&
                !MUTANT(&d->options, MUTANT_CHANGE_IN_BATCH)) {
                break;
            }
            append_entry(&encoder, e.term, (int)e.type, e.data, e.len);
            m.prev_log_index++;
            m.prev_log_term = e.term;
            bytes += e.len;
            if (advances) {
                fit_inflight(d, e.len);
            }
            if (m.prev_log_index - message->prev_log_index >= d->options.inflight &&
                (!advances || bytes > 2 * d->options.inflight_bytes)) {
                end = m.prev_log_index;
            }
        }
        append_end(&encoder);
        post(d, peer, &frame);
    } while (m.prev_log_index < end);
out:
    bytes_release(&frame);
    return rv == ENTRY_GONE ? 0 : rv;
}

static void send_install(struct driver *d, struct raft_message *m)
{
    struct raft_install_snapshot *install = &m->install_snapshot;
    struct bytes frame;
    struct fault fault;

    /* A newer manifest may have come since the core decided, or is being written, and what comes
     * after the older one is cut with it; it will ask again. */
    if (install->last_index != d->snapshot.index ||
        (d->snapshot_writing && install->last_index < d->first_index)) {
        return;
    }
    if (driver_decode_configuration(&d->snapshot.configuration, &install->conf, &fault) != 0) {
        return;
    }
    install->conf_index = d->snapshot.configuration_index;
    install->last_term = d->snapshot.term;
    install->data.base = d->snapshot.manifest.base;
    install->data.len = d->snapshot.manifest.len;
    bytes_init(&frame);
    message_encode(m, &frame);
    post(d, m->server_id, &frame);
    bytes_release(&frame);
    raft_configuration_close(&install->conf);
}

int driver_send_messages(struct driver *d, struct raft_message *messages, unsigned n,
                         struct fault *fault)
{
    struct bytes frame;
    unsigned i;
    int rv = 0;

    bytes_init(&frame);
    for (i = 0; i < n && rv == 0; i++) {
        struct raft_message *m = &messages[i];
        rv = driver_guard_outgoing(d, m, fault);
        if (rv != 0) {
            break;
        }
        driver_check_outgoing(d, m);
        if (m->type == RAFT_APPEND_ENTRIES) {
            rv = send_append(d, m->server_id, &m->append_entries, fault);
        } else if (m->type == RAFT_INSTALL_SNAPSHOT) {
            send_install(d, m);
        } else if (!driver_postpone(d, m)) {
            bytes_clear(&frame);
            message_encode(m, &frame);
            post(d, m->server_id, &frame);
        }
    }
    bytes_release(&frame);
    return rv;
}
