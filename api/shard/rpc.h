/* The messages between shards. A call is a POST to RPC_PATH on a node's API listener.
 *
 * The request has two encrypted frames (envelope.h): the header and the body. The response has a
 * status frame, any number of data frames and an empty frame. The status frame is a u8 status
 * and a text: the reason, unless the status is RPC_OK. Pure; decoded slices borrow. */
#ifndef FLORIN_SHARD_RPC_H
#define FLORIN_SHARD_RPC_H

#include "consensus/submit.h"
#include "statemachine/types/shard/shard.h"

#define RPC_PATH "/shard/v1"
/* An HTTP header with a ticket's `principal`, in hexadecimal. It is outside the encrypted header,
 * because earlier releases reject a longer encrypted header. It needs no protection, because it
 * decides only in whose turn the ticket is served. */
#define RPC_PRINCIPAL_HEADER "Florin-Turn"

/* Reasons for RPC_DECLINED. The caller tells them apart by their text, so it must not change. */
#define RPC_CLOCK_TEXT       "its clock differs from this node's by more than a minute"
#define RPC_NOT_A_SHARD_TEXT "it is not a shard of this deployment"
#define RPC_OTHER_SHARD_TEXT "it belongs to another shard or deployment"
#define SHARD_RESTORED_TEXT  "was restored from a backup; run: florinctl shard repair"
#define SHARD_REPLACED_TEXT  "was replaced by another cluster; stop one of the two for good"

/* The text of RPC_OK from a node that does not vote. */
#define RPC_STANDBY_TEXT "standby"

enum { RPC_HEADER_MAX = 512, RPC_CLOCK_SKEW_MS = 60000 };

enum rpc_method {
    RPC_TICKET = 1,   /* body: the ticket's input. Data: u8 result, then the ticket's output */
    RPC_IDENTIFY = 2, /* no body. Data: the node's cluster_id */
    RPC_RELAY = 3,    /* see api/request/relay.h */
    RPC_REFUSALS = 4, /* body: a question. See api/v1/lookups/broadcast.h */
    RPC_GAMES = 5,    /* see api/launch/game_peers.h; also within an unsharded cluster */
    RPC_REPORTS = 6,  /* no body; to a report peer. Data: its report database */
};

enum rpc_flag {
    RPC_URGENT = 1 << 0, /* these two as in a ticket */
    RPC_EXEMPT = 1 << 1,
    RPC_AUTHORITATIVE = 1 << 2, /* a shard that was restored and not repaired must decline */
    /* The ticket needs more than feature level 2, and n_commands is encoded one too high. Only with
     * this flag does the addressee decode the commands before it submits them. Without it, a shard
     * of the previous release would log a newer command, and stop when applying it. */
    RPC_ABOVE_LEVEL_2 = 1 << 3,
    RPC_HAS_GENERATION = 1 << 4, /* the header ends with `cluster`; generations begin at level 4 */
};

enum rpc_status {
    RPC_OK = 0,
    RPC_DECLINED = 1,  /* nothing was done; another node may be tried */
    RPC_NO_LEADER = 2, /* likewise, and worth retrying shortly */
    RPC_WORKING = 3,   /* a long-running call has started; another status follows */
};

/* Why a call failed. If a shard's endpoints fail differently, the highest cause counts. */
enum rpc_cause {
    CAUSE_NONE,
    CAUSE_UNREACHABLE,
    CAUSE_NO_LEADER, /* or any other reason to decline */
    CAUSE_WRONG_CLUSTER,
    CAUSE_RESTORED,
    CAUSE_CLOCK_SKEW,
    CAUSE_SECRET_BOX,
    RPC_CAUSES,
};

/* The name in logs, metrics and the API. */
const char *rpc_cause_name(enum rpc_cause cause);
/* The cause of a status other than RPC_OK. */
enum rpc_cause rpc_cause_of(struct slice reason);

struct rpc_header {
    enum rpc_method method;
    unsigned flags;
    uint64_t sent_at_ms; /* Unix time; limits replays */
    uint32_t timeout_ms;
    uint8_t secret[SHARD_SECRET_BYTES]; /* of the sender's shard map */
    struct slice shard;                 /* the addressee's name */
    bool joining;                       /* the addressee may be an empty cluster instead */
    struct slice request_id;
    enum ticket_kind kind; /* commands or a query */
    uint32_t n_commands;
    struct slice cluster; /* the addressee's, with its generation, by the sender's shard map */
};

void rpc_header_encode(const struct rpc_header *header, struct bytes *out);
/* 0, or -1 if it is malformed. */
int rpc_header_decode(struct slice encoded, struct rpc_header *header);

#endif
