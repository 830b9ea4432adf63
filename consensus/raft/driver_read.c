/* Read probes, the ReadIndex protocol of Raft: a leader confirms, without writing to the log, that
 * it was still the leader after a read had arrived. replica_read.c decides when to probe.
 *
 * A node echoes a probe unless it knows of a later term. A later leader needs the votes of a
 * majority. So once a majority has echoed a probe, no later leader existed when the probe was sent.
 * Probes are numbered, and an echo also confirms all probes with lower numbers.
 *
 * A probe and its echo both consist of a u8 subtype, the leader's u64 term and the probe's u64
 * number. */
#include "consensus/raft/driver_private.h"

#include <assert.h>
#include <sys/param.h>

static void send_frame(struct driver *d, uint64_t peer, enum room_version subtype, uint64_t term,
                       uint64_t number)
{
    struct bytes frame = {0};

    assert(term >= driver_term(d)); /* nothing may confirm a deposed leader */
    bytes_append_u8(&frame, subtype);
    bytes_append_u64(&frame, term);
    bytes_append_u64(&frame, number);
    d->options.transport.send(d->options.transport.impl, peer, FRAME_ROOM,
                              (struct slice){(const char *)frame.base, frame.len});
    bytes_release(&frame);
}

/* The probe state of the member at this position in the configuration. The state is reset when the
 * term changes, or when another member takes the position. */
static struct read_peer *read_peer(struct driver *d, unsigned position)
{
    assert(position < STATUS_MEMBERS_MAX);
    struct read_peer *p = &d->read_peers[position];
    uint64_t id = d->raft.configuration.servers[position].id;

    if (p->id != id || p->term != driver_term(d)) {
        *p = (struct read_peer){.id = id, .term = driver_term(d)};
    }
    return p;
}

void driver_send_read_probe(struct driver *d, uint64_t number, bool to_standbys)
{
    assert(driver_is_leader(d));
    for (unsigned i = 0; i < d->raft.configuration.n; i++) {
        const struct raft_server *s = &d->raft.configuration.servers[i];

        if ((s->role == RAFT_VOTER || to_standbys) && s->id != d->options.id) {
            send_frame(d, s->id, ROOM_READ_PROBE, driver_term(d), number);
        }
    }
}

void driver_take_read_frame(struct driver *d, uint64_t peer, struct slice frame)
{
    struct cursor c = cursor_of(frame.base, frame.len);
    uint8_t subtype = cursor_u8(&c);
    uint64_t term = cursor_u64(&c);
    uint64_t number = cursor_u64(&c);

    if (c.failed) {
        driver_refused(d, peer, "a malformed read probe");
    } else if (subtype == ROOM_READ_PROBE) {
        if (term >= driver_term(d) || MUTANT(&d->options, MUTANT_ECHO_DEPOSED)) {
            send_frame(d, peer, ROOM_READ_ECHO, term, number);
        }
    } else if (term == driver_term(d) || MUTANT(&d->options, MUTANT_READ_OLD_ECHO)) {
        for (unsigned i = 0; i < d->raft.configuration.n; i++) {
            struct read_peer *p = read_peer(d, i);

            if (p->id == peer) {
                p->echoed = MAX(p->echoed, number);
            }
        }
    }
}

bool driver_has_echoed(struct driver *d, uint64_t member, uint64_t number)
{
    assert(driver_is_leader(d));
    for (unsigned i = 0; i < d->raft.configuration.n; i++) {
        if (d->raft.configuration.servers[i].id == member) {
            return member == d->options.id || read_peer(d, i)->echoed >= number;
        }
    }
    return false;
}

bool driver_read_probe_confirmed(struct driver *d, uint64_t number)
{
    unsigned voters = 0, echoes = 0;

    assert(driver_is_leader(d));
    for (unsigned i = 0; i < d->raft.configuration.n; i++) {
        const struct raft_server *s = &d->raft.configuration.servers[i];
        bool votes = s->role == RAFT_VOTER;

        voters += votes;
        echoes += (votes || MUTANT(&d->options, MUTANT_READ_STANDBYS)) &&
                  (s->id == d->options.id || read_peer(d, i)->echoed >= number);
    }
    assert(echoes <= voters);
    return echoes + MUTANT(&d->options, MUTANT_READ_MINORITY) > voters / 2;
}

uint64_t driver_read_index(const struct driver *d)
{
    bool own_term = d->commit >= d->led_from || MUTANT(&d->options, MUTANT_READ_EARLY);

    return driver_is_leader(d) && own_term ? d->commit : 0;
}

int driver_announce_commit(struct driver *d, struct fault *fault)
{
    assert(driver_read_index(d) != 0);
    assert(d->commit >= d->led_from); /* the heartbeats give that entry this leader's term */
    for (unsigned i = 0; i < d->raft.configuration.n; i++) {
        struct read_peer *p = read_peer(d, i);
        raft_index match = 0;

        raft_match_index(&d->raft, p->id, &match);
        if (p->id == d->options.id || p->announced == d->commit || match < d->commit) {
            continue;
        }
        struct raft_message heartbeat = {.type = RAFT_APPEND_ENTRIES,
                                         .server_id = p->id,
                                         .append_entries = {.term = p->term,
                                                            .prev_log_index = d->commit,
                                                            .prev_log_term = p->term,
                                                            .leader_commit = d->commit}};

        p->announced = d->commit;
        if (driver_send_messages(d, &heartbeat, 1, fault) != 0) {
            return -1;
        }
    }
    return 0;
}
