/* The driver's inside, shared by driver.c (events and updates), driver_start.c (the first event),
 * driver_guard.c (what may come in), driver_send.c (what goes out), driver_members.c (changes of
 * members), driver_snapshot.c (manifests and installs), driver_lead.c (transfers), driver_read.c
 * (read probes), driver_hold.c (what is not cut) and driver_check.c (assertions). */
#ifndef FLORIN_DRIVER_PRIVATE_H
#define FLORIN_DRIVER_PRIVATE_H

#include <raft.h>

#include "consensus/raft/cache.h"
#include "consensus/raft/driver.h"
#include "consensus/log/manifest.h"
#include "consensus/membership/roster.h"

/* A frame that waits until the vote it follows from is durable. */
struct outgoing {
    uint64_t peer;
    uint64_t need; /* number of the storage write */
    struct bytes frame;
    struct outgoing *next;
};

/* What a write for the log hands back when it is done. */
struct pending_entries {
    struct blob **blobs;
    size_t n;
};

/* After so many elections that came to nothing, time-outs are no longer shortened. */
enum { HURRIED_TRIES = 3 };

enum { INSTALL_NONE, INSTALL_FETCHING, INSTALL_WRITING };

/* What this node knows of another member's need for its log. */
struct hold {
    uint64_t peer; /* 0: a free place */
    struct member_position at;
    uint64_t advances_until_ms;
    bool
        recovers; /* it copies or is far behind, so a broken link does not make it absent at once */
    uint64_t returning_until_ms; /* its link is new, so it may be about to take an offer */
    bool heard;                  /* it has told its position since this node's start */
    uint64_t unheard_from;       /* this log's last index when the hold was made */
    uint64_t held_bytes;         /* beyond `trailing`, at the last cut */
};

/* A follower that goes on refusing what it has acknowledged. One at a time: its refusals end when
 * it stops. */
struct forgetful {
    uint64_t peer, index; /* 0: none; what it had, of what is committed */
    uint64_t since_ms, last_ms;
};

/* How this node's log keeps up with the followers' logs while it leads. */
struct own_disk {
    uint64_t commit_took_ms; /* from append to commit, of the newest committed entry */
    uint64_t debt_ms; /* the time in which its writes were late, less the time they were not */
    uint64_t judged_ms, judged_stored;
    uint64_t blocking_ms; /* for how long one write may have kept a majority from committing */
    /* When each member last answered, and last had stored more. In the configuration's order. */
    uint64_t answered_ms[STATUS_MEMBERS_MAX], advanced_ms[STATUS_MEMBERS_MAX];
    uint64_t handovers;
    uint64_t handover_term, handover_ms; /* of the last one */
};

/* What a member has echoed, and which commit index it was sent for a read, in one term. */
struct read_peer {
    uint64_t id, term;
    uint64_t echoed, announced;
};

struct driver {
    struct driver_options options;
    char address[LOG_ADDRESS_MAX];
    struct raft raft;
    bool started;
    uint64_t now_ms;

    struct cache *cache;
    uint64_t first_index;   /* the log may have nothing below */
    uint64_t commit;        /* never goes back, whatever the core says */
    uint64_t start_commit;  /* the log was applied up to here before the start */
    uint64_t leader_commit; /* in the last append that came from a leader */
    uint64_t submitted;     /* storage writes: last number given, last number durable */
    uint64_t durable;
    uint64_t durable_term, durable_vote;   /* what the disk has */
    uint64_t vote_write;                   /* messages wait for this write */
    bool answers_stale;                    /* the message that is being taken is of an older term */
    const struct raft_request_vote *asked; /* ... is this; else NULL */

    struct outgoing *out_first, **out_last;
    unsigned n_out;
    struct bytes scratch; /* an entry read back */
    size_t sent_bytes; /* of about the last SENT_ENTRIES entries that were sent (driver_send.c) */

    struct log_snapshot snapshot; /* the last durable manifest */
    uint64_t snapshot_writing;    /* the index of the newest manifest under way; 0: none is */
    int install;
    struct raft_message install_message; /* owned while fetching or orphaned */
    uint64_t install_peer;
    uint64_t install_began_ms;
    uint64_t install_index;   /* of the last offer that was taken */
    bool install_orphaned;    /* its state is in place, and install_message awaits a leader */
    uint64_t next_install_ms; /* the leader's snapshot offers are dropped until then */

    struct hold holds[STATUS_MEMBERS_MAX];
    bool disk_low;          /* no holds then */
    uint64_t damaged_index; /* the last held entry that could not be read; the next cut takes it */

    struct forgetful forgetful;
    struct own_disk own_disk;
    struct read_peer read_peers[STATUS_MEMBERS_MAX]; /* in the order of the configuration */
    struct roster roster;
    uint64_t members_committed, members_uncommitted; /* what the roster knows of the core's */
    uint64_t led_from;   /* as leader: the first index that its own term may have */
    uint64_t retry_term; /* in which a transfer to anybody has a second try left; 0: none */
    uint64_t leader_seen;
    uint64_t leader_heard_ms; /* when it last sent entries or a heartbeat */
    uint64_t leader_heard_term;
    /* Since when this follower has stored an uncommitted entry of the leader's term, and seen no
     * new commit; 0: it has not. */
    uint64_t stored_ahead_since_ms;
    /* No entry of an earlier term that is committed lies beyond this; UINT64_MAX: not known yet. */
    uint64_t leader_inherited;
    uint64_t leader_changes, elections_won;
    uint64_t refused; /* messages that a guard dropped */
    uint64_t refused_said_ms;
    bool was_leader;
    bool hurried;           /* no leader, or its link is down: short election time-outs */
    unsigned hurried_tries; /* elections that came to nothing since then */

    struct {
        uint64_t term, commit;
    } checked; /* as of the last driver_check_state */
};

/* driver.c */
int driver_step(struct driver *d, struct raft_event *event, struct fault *fault);
uint64_t driver_submit_write(struct driver *d, struct storage_write *w);
struct storage_write *driver_new_write(enum storage_kind kind);
void driver_take_vote(struct driver *d); /* the core's term and vote are to be durable */

/* driver_check.c: each driver_check_ function ends the process if an assertion fails. */
bool driver_vote_is_durable(const struct driver *d); /* the core's term and vote */
void driver_check_event(const struct driver *d, const struct raft_event *event);
void driver_check_state(struct driver *d); /* after each event */
void driver_check_outgoing(const struct driver *d, const struct raft_message *m);

/* driver_start.c */
int driver_start(struct driver *d, struct log *log, struct fault *fault);

/* driver_lead.c */
void driver_note_commit(struct driver *d); /* the commit index has moved */
/* Before the core sees it. */
void driver_note_answer(struct driver *d, uint64_t peer,
                        const struct raft_append_entries_result *answer);
/* Whether the member has stored anything more within half an election timeout. */
bool driver_advances(const struct driver *d, uint64_t peer);
int driver_retry_transfer(struct driver *d, struct fault *fault); /* after a leader's timeout */
int driver_judge_own_disk(struct driver *d, struct fault *fault);
/* After the core has answered this pre-vote request. */
int driver_replace_stuck_leader(struct driver *d, const struct raft_request_vote *asked,
                                struct fault *fault);

/* driver_news.c: after the core has taken a message from the leader. */
void driver_note_append(struct driver *d, const struct raft_append_entries *m);
/* On a follower: for how long the leader has failed to commit an entry that this node has stored.
 */
uint64_t driver_stored_ahead_ms(const struct driver *d);

/* driver_guard.c: false when the message must not reach the core; says why in the report. */
bool driver_guard(struct driver *d, uint64_t peer, const struct raft_message *m);
/* 0, HISTORY_LOST_BY_LEADER, or -1 if the log cannot be read. */
int driver_guard_history(struct driver *d, const struct raft_message *m, struct fault *fault);
/* True for a message that the core is to send again later. */
bool driver_postpone(struct driver *d, const struct raft_message *m);
/* What the core must not say either, or should. */
int driver_guard_outgoing(struct driver *d, struct raft_message *m, struct fault *fault);

/* driver_send.c */
int driver_send_messages(struct driver *d, struct raft_message *messages, unsigned n,
                         struct fault *fault);
void driver_flush(struct driver *d);
void driver_drop_outgoing(struct driver *d);

/* driver_members.c */
void driver_sync_members(struct driver *d);
bool driver_votes(const struct raft_configuration *c, uint64_t id);
bool driver_only_voter(const struct driver *d, const struct raft_configuration *c);
/* The ids of a configuration that is committed. -1: it can't be read. */
int driver_configuration_used(struct driver *d, const void *data, size_t len, struct fault *fault);
/* Tells the core that the configuration it holds as uncommitted is committed. */
int driver_commit_change(struct driver *d, struct fault *fault);
/* A second configuration behind one that this node does not know to be committed: it is, or the
 * second would never have been proposed. The core remembers one uncommitted configuration only, and
 * if the second were cut again it would go back to the one before the first. */
int driver_settle_change(struct driver *d, const struct raft_append_entries *m,
                         struct fault *fault);

/* driver_snapshot.c */
int driver_receive_install(struct driver *d, uint64_t peer, struct raft_message *m,
                           struct fault *fault);
int driver_take_install(struct driver *d, struct raft_update *update, struct fault *fault);
int driver_manifest_written(struct driver *d, struct storage_write *w, struct fault *fault);
int driver_install_written(struct driver *d, struct storage_write *w, struct fault *fault);
int driver_copy_configuration(const struct raft_configuration *from, struct raft_configuration *to,
                              struct fault *fault);
int driver_decode_configuration(const struct bytes *from, struct raft_configuration *to,
                                struct fault *fault);
/* A snapshot's manifest as it is on disk and wire: the driver's part, then the state machine's,
 * which *rest then is. For this node's own; -1: it is damaged, or of a newer format than this
 * program knows. */
int driver_manifest_read(const struct bytes *manifest, uint64_t *highest_id, struct slice *rest,
                         struct fault *fault);

/* driver_hold.c */
void driver_hold_link(struct driver *d, uint64_t peer); /* it has come up */
/* Whether the peer has said that its log reaches back to this node's. */
bool driver_hold_serves_us(struct driver *d, uint64_t peer);
/* Moves first_index as far as the snapshot at `index` and the members allow. */
void driver_hold_cut(struct driver *d, uint64_t index);
/* The entry at `index` cannot be read. True if only other members could need it: the log is then
 * held only after it. */
bool driver_hold_drop_damaged(struct driver *d, uint64_t index, const struct fault *why);
uint64_t driver_held_bytes(const struct driver *d, uint64_t peer);

#endif
