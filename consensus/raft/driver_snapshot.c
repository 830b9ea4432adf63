/* Snapshots as the core sees them: manifests of checkpoints that were taken here, and installs of
 * states that came from another node. Never both at a time. */
#include "consensus/raft/driver_private.h"

#include <assert.h>
#include <sys/param.h>

#include "consensus/raft/message.h"
#include "statemachine/base/alloc.h"

/* The driver's part of a manifest: a magic of six bytes, u16 format, u64 the highest id that any
 * member had up to there. A manifest of before has only the state machine's part. */
static const char manifest_magic[6] = {'F', 'L', 'O', 'R', 'I', 'N'};
enum { MANIFEST_FORMAT = DRIVER_SNAPSHOT_FORMAT, MANIFEST_HEADER = 16 };
/* Peers report their positions every second. A new node takes them only after its install. */
enum { POSITIONS_ARRIVE_MS = 3000 };

static void manifest_write_header(const struct driver *d, struct bytes *out)
{
    bytes_append(out, manifest_magic, sizeof manifest_magic);
    bytes_append_u16(out, MANIFEST_FORMAT);
    bytes_append_u64(out, d->roster.own.highest);
}

/* `remedy` follows what is said of a damaged one. */
static int read_manifest(const struct bytes *manifest, const char *remedy, uint64_t *highest_id,
                         struct slice *rest, struct fault *fault)
{
    struct cursor c = cursor_of(manifest->base, manifest->len);
    const uint8_t *magic = cursor_take(&c, sizeof manifest_magic);
    uint16_t format = cursor_u16(&c);

    *highest_id = 0;
    *rest = (struct slice){(const char *)manifest->base, manifest->len};
    if (magic == NULL || memcmp(magic, manifest_magic, sizeof manifest_magic) != 0) {
        return 0;
    }
    if (format > MANIFEST_FORMAT) {
        return fault_set(fault,
                         "a snapshot has format %u, newer than this program knows (%d): install "
                         "the newer florin on this node",
                         format, MANIFEST_FORMAT);
    }
    *highest_id = cursor_u64(&c);
    if (c.failed) {
        return fault_set(fault, "a snapshot's manifest is cut short%s", remedy);
    }
    *rest = (struct slice){(const char *)c.at, c.left};
    return 0;
}

int driver_manifest_read(const struct bytes *manifest, uint64_t *highest_id, struct slice *rest,
                         struct fault *fault)
{
    return read_manifest(manifest, "; replace this node; see docs/operating/membership.md",
                         highest_id, rest, fault);
}

int driver_decode_configuration(const struct bytes *from, struct raft_configuration *to,
                                struct fault *fault)
{
    struct raft_buffer buffer = {from->base, from->len};

    raft_configuration_init(to);
    if (!message_configuration_valid(from->base, from->len) ||
        raft_configuration_decode(&buffer, to) != 0) {
        return fault_set(fault, "the stored cluster configuration can't be read; replace this "
                                "node; see docs/operating/membership.md");
    }
    return 0;
}

static void encode_configuration(const struct raft_configuration *from, struct bytes *to)
{
    struct raft_buffer buffer;

    bytes_clear(to);
    if (raft_configuration_encode(from, &buffer) != 0) {
        abort_with("out of memory");
    }
    bytes_append(to, buffer.base, buffer.len);
    raft_free(buffer.base);
}

int driver_copy_configuration(const struct raft_configuration *from, struct raft_configuration *to,
                              struct fault *fault)
{
    struct bytes encoded;
    int rv;

    bytes_init(&encoded);
    encode_configuration(from, &encoded);
    rv = driver_decode_configuration(&encoded, to, fault);
    bytes_release(&encoded);
    return rv;
}

int driver_checkpointed(struct driver *d, uint64_t index, struct slice manifest,
                        struct fault *fault)
{
    struct storage_write *w;
    struct log_entry e;

    /* The configuration as of `index` is only known when none was committed after it. */
    if (d->install != INSTALL_NONE || index <= MAX(d->snapshot.index, d->snapshot_writing) ||
        index > driver_applicable(d) || index < d->raft.configuration_committed_index) {
        return 0;
    }
    if (driver_entry(d, index, &e, fault) != 0) {
        return -1;
    }
    w = driver_new_write(STORAGE_SNAPSHOT);
    w->snapshot.index = index;
    w->snapshot.term = e.term;
    w->snapshot.configuration_index = d->raft.configuration_committed_index;
    encode_configuration(&d->raft.configuration_committed, &w->snapshot.configuration);
    manifest_write_header(d, &w->snapshot.manifest);
    bytes_append(&w->snapshot.manifest, manifest.base, manifest.len);
    driver_hold_cut(d, index);
    w->cut_before = d->first_index;
    d->snapshot_writing = index;
    driver_submit_write(d, w);
    return 0;
}

void driver_continue_cut(struct driver *d)
{
    driver_submit_write(d, driver_new_write(STORAGE_CUT));
}

/* Tells the core of the snapshot, and of where the log begins. */
static int announce_snapshot(struct driver *d, uint64_t first_index, struct fault *fault)
{
    struct raft_event event = {.type = RAFT_SNAPSHOT};

    event.snapshot.metadata.index = d->snapshot.index;
    event.snapshot.metadata.term = d->snapshot.term;
    event.snapshot.metadata.configuration_index = d->snapshot.configuration_index;
    /* The core drops up to the entry so far behind, and that one too; it is to keep what the log
     * keeps: a peer that has got the state of the first entry that is kept goes on from there. */
    event.snapshot.trailing = (unsigned)(d->snapshot.index - first_index + 1);
    if (driver_decode_configuration(&d->snapshot.configuration,
                                    &event.snapshot.metadata.configuration, fault) != 0) {
        return -1;
    }
    return driver_step(d, &event, fault);
}

int driver_manifest_written(struct driver *d, struct storage_write *w, struct fault *fault)
{
    assert(w->snapshot.index > d->snapshot.index && w->snapshot.index <= d->snapshot_writing);
    d->snapshot_writing = d->snapshot_writing > w->snapshot.index ? d->snapshot_writing : 0;
    log_snapshot_copy(&d->snapshot, &w->snapshot);
    return announce_snapshot(d, w->cut_before, fault);
}

int driver_review_hold(struct driver *d, uint64_t now_ms, bool disk_low, struct fault *fault)
{
    const uint64_t first_index = d->first_index;

    d->now_ms = now_ms;
    d->disk_low = disk_low;
    if (d->install != INSTALL_WRITING && d->snapshot_writing == 0) {
        driver_hold_cut(d, d->snapshot.index);
    }
    if (d->first_index == first_index) {
        return 0;
    }
    struct storage_write *w = driver_new_write(STORAGE_CUT);

    w->cut_before = d->first_index;
    driver_submit_write(d, w);
    /* libraft has no event that only moves the log's start, so the same snapshot is announced
     * again. Its trail.c handles that, but asserts against it unless it is built with NDEBUG, as
     * Debian's is. docs/internals/architecture.md lists this among the internals. */
    return announce_snapshot(d, d->first_index, fault);
}

/* A snapshot is committed, so it is part of every later leader's history. If the copy of an earlier
 * term's offer is in place and still of use, that snapshot replaces the one in `m`. */
static bool adopt_orphan(struct driver *d, struct raft_message *m)
{
    const struct raft_install_snapshot offered = m->install_snapshot;
    struct raft_install_snapshot *orphan = &d->install_message.install_snapshot;
    const bool useful =
        orphan->last_index > driver_applicable(d) && !MUTANT(&d->options, MUTANT_COPY_PER_TERM);

    if (useful) {
        m->install_snapshot = *orphan;
        m->install_snapshot.term = offered.term;
        *orphan = offered;
    }
    message_release(&d->install_message);
    d->install_orphaned = false;
    return useful;
}

/* The leader's log would do, but a leader that has missed an acknowledgement only repeats its
 * offer. So the offer becomes one of what is committed here, which the core acknowledges at once.
 */
static int decline_offer(struct driver *d, struct raft_message *m, struct fault *fault)
{
    struct raft_event event = {.type = RAFT_RECEIVE, .receive.message = m};
    struct log_entry e = {.index = driver_applicable(d), .term = d->snapshot.term};

    if (e.index > d->snapshot.index && driver_entry(d, e.index, &e, fault) != 0) {
        message_release(m);
        return -1;
    }
    m->install_snapshot.last_index = e.index;
    m->install_snapshot.last_term = e.term;
    return driver_step(d, &event, fault);
}

int driver_receive_install(struct driver *d, uint64_t peer, struct raft_message *m,
                           struct fault *fault)
{
    struct raft_event event = {.type = RAFT_RECEIVE};
    const struct raft_install_snapshot *install = &m->install_snapshot;
    struct bytes manifest = {.base = install->data.base, .len = install->data.len};
    struct slice state;
    struct fault why;
    uint64_t highest_id;

    if (install->term < d->raft.current_term || install->last_index <= driver_applicable(d)) {
        /* Old news: the core answers it without touching anything. */
        event.receive.message = m;
        return driver_step(d, &event, fault);
    }
    if (d->options.installer.start == NULL || d->snapshot_writing || d->install != INSTALL_NONE ||
        d->now_ms < d->next_install_ms) {
        message_release(m); /* the leader asks again */
        return 0;
    }
    if (driver_hold_serves_us(d, peer)) {
        return decline_offer(d, m, fault);
    }
    if (d->install_orphaned && adopt_orphan(d, m)) {
        event.receive.message = m;
        return driver_step(d, &event, fault);
    }
    if (read_manifest(&manifest, "", &highest_id, &state, &why) != 0) {
        driver_refused(d, peer, why.text); /* the peer's fault, or this node is too old for it */
        message_release(m);
        return 0;
    }
    assert(!d->install_orphaned); /* its message would be lost */
    d->install = INSTALL_FETCHING;
    d->install_message = *m;
    d->install_peer = peer;
    d->install_index = install->last_index;
    d->install_began_ms = d->now_ms;
    report(d->options.reporter, LEVEL_INFO, "consensus", "fetching the state from the leader",
           "peer=%llu index=%llu", (unsigned long long)peer,
           (unsigned long long)install->last_index);
    d->options.installer.start(d->options.installer.impl, peer, install->last_index, state);
    return 0;
}

/* A short copy is cheap to repeat, and a long one is worth a wait. If the cluster needs this node,
 * the wait at most doubles the pause for a new copy. The rule also applies while no leader is
 * known, because the election may be waiting for this node. */
bool driver_should_drop_copy(const struct driver *d, uint64_t sender, uint64_t ran_ms,
                             uint64_t idle_ms)
{
    const uint64_t leader = driver_leader(d);

    if (leader == sender || idle_ms < d->options.election_timeout_ms ||
        MUTANT(&d->options, MUTANT_AWAIT_SENDER) ||
        (leader == 0 && MUTANT(&d->options, MUTANT_AWAIT_LEADER))) {
        return false;
    }
    return idle_ms >= ran_ms || MUTANT(&d->options, MUTANT_DROP_COPY);
}

/* The state is in place (or not): only now does the core hear of it. A delayed message is always
 * legal in Raft, and whatever changed meanwhile the core and the guards judge as of now. */
int driver_fetched(struct driver *d, uint64_t now_ms, bool ok, struct fault *fault)
{
    struct raft_event event = {.type = RAFT_RECEIVE};

    d->now_ms = now_ms;
    if (d->install != INSTALL_FETCHING) {
        return 0;
    }
    d->install = INSTALL_NONE;
    if (ok && d->install_message.install_snapshot.term < d->raft.current_term) {
        d->install_orphaned = true;
        return 0;
    }
    if (!ok || !driver_guard(d, d->install_peer, &d->install_message)) {
        message_release(&d->install_message);
        return 0;
    }
    event.receive.message = &d->install_message;
    return driver_step(d, &event, fault);
}

int driver_take_install(struct driver *d, struct raft_update *update, struct fault *fault)
{
    struct storage_write *w = driver_new_write(STORAGE_INSTALL);
    struct raft_snapshot_metadata *metadata = &update->snapshot.metadata;

    (void)fault;
    w->snapshot.index = metadata->index;
    w->snapshot.term = metadata->term;
    w->snapshot.configuration_index = metadata->configuration_index;
    encode_configuration(&metadata->configuration, &w->snapshot.configuration);
    bytes_append(&w->snapshot.manifest, update->snapshot.chunk.base, update->snapshot.chunk.len);
    raft_configuration_close(&metadata->configuration);
    raft_free(update->snapshot.chunk.base);
    d->install = INSTALL_WRITING;
    d->first_index = w->snapshot.index + 1;
    cache_cut(d->cache, w->snapshot.index + 1);
    driver_submit_write(d, w);
    return 0;
}

int driver_install_written(struct driver *d, struct storage_write *w, struct fault *fault)
{
    struct raft_event event = {.type = RAFT_PERSISTED_SNAPSHOT};
    struct slice state;
    uint64_t highest_id;

    d->install = INSTALL_NONE;
    /* The leader sends an offer for each rejected heartbeat until it learns of this install, so any
     * number may still arrive. Taking one would copy the whole state again. The pause is no longer
     * than the copy that it may save. */
    const uint64_t pause_ms = MAX(d->options.install_timeout_ms, POSITIONS_ARRIVE_MS);

    d->next_install_ms = d->now_ms + MIN(d->now_ms - d->install_began_ms, pause_ms);
    log_snapshot_copy(&d->snapshot, &w->snapshot);
    if (driver_manifest_read(&d->snapshot.manifest, &highest_id, &state, fault) != 0) {
        return -1;
    }
    roster_used(&d->roster, highest_id);
    event.persisted_snapshot.metadata.index = w->snapshot.index;
    event.persisted_snapshot.metadata.term = w->snapshot.term;
    event.persisted_snapshot.metadata.configuration_index = w->snapshot.configuration_index;
    event.persisted_snapshot.last = true;
    if (driver_decode_configuration(&w->snapshot.configuration,
                                    &event.persisted_snapshot.metadata.configuration, fault) != 0) {
        return -1;
    }
    return driver_step(d, &event, fault);
}
