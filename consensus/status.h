/* What a node knows of itself and the cluster: the answer to a ticket of kind TICKET_STATUS, which
 * the API renders (GET /v1/cluster, metrics). Plain data, gathered on the loop thread. */
#ifndef FLORIN_STATUS_H
#define FLORIN_STATUS_H

#include <stdint.h>

#include "consensus/member.h"

enum {
    STATUS_MEMBERS_MAX = 16,
    STATUS_BUCKETS = 20,
    STATUS_VERSION_MAX = 32, /* with its NUL */
    STATUS_URL_MAX = 129,    /* with its NUL */
    STATUS_ADDRESS_MAX = MEMBER_ADDRESS_MAX,
    STATUS_SENDS_MAX = 2, /* state copies sent at a time */
};

/* Upper bounds of the latency buckets in microseconds; the last is unbounded (0). */
extern const uint32_t status_bucket_us[STATUS_BUCKETS];

/* A histogram of durations: counts by bucket (not cumulated), sum and count. */
struct status_histogram {
    uint64_t bucket[STATUS_BUCKETS];
    uint64_t count;
    uint64_t sum_us;
};

/* A state copy under way; peer 0: none. The total is an estimate that bytes may pass. */
struct status_copy {
    uint64_t peer;
    uint64_t bytes, total;
    uint64_t bytes_per_s; /* since it began */
};

/* How far a node is with a copy that it receives and then checks. All zero: it has none. */
struct status_install {
    uint64_t total_bytes, received_bytes, checked_bytes;
};

/* The newest formats that this binary writes and reads. */
struct status_formats {
    uint32_t entry;    /* Raft entries */
    uint32_t log;      /* segments and the files beside them */
    uint32_t snapshot; /* snapshots' manifests */
    uint32_t link;     /* handshake and frames of peer links */
    uint32_t message;  /* what is in the frames */
};

/* The background scrub of this node's store. */
struct status_scrub {
    uint64_t ended_ms; /* Unix time of the last complete one; 0: none yet */
    bool running, late, damaged;
};

/* The verification that a restore or recovery has postponed. */
enum status_books { BOOKS_IN_ORDER, BOOKS_UNVERIFIED, BOOKS_WRONG };

/* What this node knows of itself and the cluster; plain data, copied whole. */
struct cluster_status {
    uint64_t node_id, leader_id, term;
    char state[16]; /* "leader", "follower", "candidate" */
    uint64_t first_index, last_index, stored_index, commit_index, applied_index;
    uint64_t applied_seq, clock_ms;
    unsigned feature_level;
    uint64_t wall_ms;          /* this node's system clock */
    int64_t clock_skew_ms;     /* current ledger time minus wall_ms */
    bool clock_step_pending;   /* a forward step of the system clock awaits confirmation */
    uint64_t checkpoint_index; /* the last durable one */
    struct {
        uint64_t id;
        char address[STATUS_ADDRESS_MAX];
        enum member_role role;
        bool connected;
        uint64_t match_index;       /* known to the leader only */
        unsigned max_feature_level; /* 0: not heard from yet */
        char version[STATUS_VERSION_MAX];
        char api_url[STATUS_URL_MAX]; /* as the member advertised it, or empty */
        bool has_lag, has_disk;
        bool books_in_order; /* as it last said; false for an earlier release */
        uint64_t lag;        /* committed log entries that it lacks, as the leader last reported */
        uint64_t disk_free_bytes;
        uint64_t round_trip_us;        /* of the last probe from this node; 0: not known */
        struct status_install install; /* as it last said */
        uint64_t held_bytes;           /* of this node's log, which it keeps for the member */
    } members[STATUS_MEMBERS_MAX];
    uint32_t n_members;
    uint64_t hold_limit_bytes;  /* of held_bytes, for a member that is absent or stuck */
    uint64_t members_index;     /* the entry of the members that are committed */
    uint64_t change_index;      /* a change of members under way: its entry; 0: none */
    uint64_t highest_member_id; /* ever used; a new member needs a higher one */

    struct status_copy fetch;                   /* the state that this node fetches */
    struct status_copy sends[STATUS_SENDS_MAX]; /* ... and sends */
    struct status_formats formats;

    /* Counters since the start of the process. */
    uint64_t leader_changes, elections_won, entries_committed, commands_applied;
    uint64_t groups, group_commands; /* group commits led, and commands in them */
    uint64_t reads, barriers, forwarded, repeated, overloaded;
    uint64_t writes_refused; /* tickets, for want of room on disks */
    uint64_t checkpoints, checkpoint_last_us, checkpoint_total_us, changes_bytes;
    uint64_t throttled_us; /* apply has rested so long for checkpoints */
    bool reading_ids;      /* the filter of known ids is not whole */
    bool filter_full;      /* ... is full, and there is no memory for a larger one */
    uint64_t filter_bytes;
    uint64_t players_missed; /* ... and their balances: looked for in the store */
    uint64_t log_bytes_written, log_syncs;
    struct status_histogram commit_latency; /* proposed to applied, on the leader */
    struct status_histogram sync_latency;   /* one write and sync of the log */
    uint64_t sync_age_us;                   /* of the oldest unfinished log write; 0: none */
    uint64_t slow_handovers;                /* of leadership, because its log or store trailed */
    bool stalled, behind;                   /* as in submit.h */
    uint64_t queue_tickets, queue_bytes;    /* waiting in the gate now */
    uint64_t queue_limit;                   /* tickets that may: it falls when they take long */

    uint64_t archived_ms; /* the latest that any member knows (replica_set_archived); 0: never */

    /* Disk. `short_of_room`: this node's; `no_room`: it leads, and refuses writes. */
    uint64_t disk_free_bytes, disk_reserve_bytes;
    bool short_of_room, no_room;
    uint64_t store_bytes, store_limit_bytes;
    bool store_nearly_full;
    bool store_full; /* a checkpoint does not fit into store_limit_bytes */
    struct status_scrub scrub;
    enum status_books books;
    unsigned books_percent; /* how far that verification is */

    int64_t peer_certificate_end_s; /* Unix time; 0: the links have no TLS */
};

/* Whether the disk, and not only the store's limit, makes this node short of space. */
static inline bool status_disk_short(const struct cluster_status *s)
{
    return s->short_of_room && (!s->store_full || s->disk_free_bytes < s->disk_reserve_bytes);
}

#endif
