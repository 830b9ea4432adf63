/* Where api/ and consensus/ meet: a ticket, and a gate to hand it in.
 *
 * A worker thread fills a ticket, hands it in and waits. The loop takes all waiting tickets at
 * once, and answers each exactly once. The bytes in a ticket are opaque here: consensus/ knows no
 * wallet.
 *
 * Life of a ticket:
 *   QUEUED    handed in; nothing has happened: giving up here is certain (503)
 *   ENTERED   its commands may be in a log: giving up here leaves the outcome unknown (504)
 *   DONE      `result` and `out` are filled
 * Two references hold it, the worker's and the loop's; each lets go with ticket_release. */
#ifndef FLORIN_SUBMIT_H
#define FLORIN_SUBMIT_H

#include <stdatomic.h>
#include <stdint.h>

#include "consensus/status.h"
#include "statemachine/base/bytes.h"

enum ticket_kind {
    TICKET_COMMANDS,    /* in: frames; out: one frame for each command, in order */
    TICKET_QUERY,       /* linearizable; in: one query; out: its answer */
    TICKET_STALE_QUERY, /* the same from this node's state as it is */
    TICKET_STATUS,      /* out: one struct cluster_status */
    TICKET_TRANSFER,    /* hand leadership over; target in `target` (0: any) */
    TICKET_MEMBER,      /* in: one member_change; RESULT_REFUSED: out: one member_answer */
};

enum ticket_result {
    RESULT_OK,
    RESULT_UNAVAILABLE, /* certainly not applied: no leader before the deadline, or stopping */
    RESULT_OVERLOADED,  /* certainly not applied: a queue is full */
    RESULT_UNKNOWN,     /* may be applied, now or later */
    RESULT_MALFORMED,   /* `in` is not what its kind says */
    RESULT_REFUSED,     /* a transfer or change of members that can't be; nothing was changed */
    RESULT_NO_ROOM,     /* certainly not applied: disks are nearly full */
    RESULT_UPGRADE_REQUIRED, /* certainly not applied: the cluster or a member is too old */
};

/* Why a transfer got RESULT_REFUSED: the one byte of its `out`. The values travel between nodes. */
enum transfer_refusal {
    TRANSFER_NO_REASON, /* also for an empty `out` */
    TRANSFER_NO_VOTER,
    TRANSFER_BUSY,
    TRANSFER_TIMED_OUT,
    /* The target is unfit, and another voter is not: */
    TRANSFER_SILENT,
    TRANSFER_DISTANT,
    TRANSFER_TRAILS,
    TRANSFER_BEHIND,
};

enum { TICKET_NAME_MAX = 64 };

struct ticket {
    /* Filled by the worker before gate_submit, constant afterwards. */
    enum ticket_kind kind;
    struct bytes in;
    uint32_t n_commands;
    uint64_t target;
    char name[TICKET_NAME_MAX + 1]; /* the request's, in the nodes' logs; may be empty */
    uint32_t principal;             /* a hash of who asks, for taking turns; 0: the node itself */
    bool urgent;                    /* commands: not refused for want of room on disks */
    bool exempt;                    /* not refused because much else is under way */
    /* For who may not wait (gate_hand_in): called once when the ticket is done, by the loop's
     * thread, which it must not keep; `result` and `out` may be read from then on. */
    void (*notify)(struct ticket *t);
    void *owner;

    /* Filled by the loop before it says done. */
    enum ticket_result result;
    struct bytes out;

    struct ticket_private *p;
    struct ticket *next; /* the gate's and the loop's lists */
};

/* A frame in `in` and `out`: u32 little-endian length, then the bytes. */
static inline void frame_append(struct bytes *out, const void *data, size_t len)
{
    bytes_append_u32(out, (uint32_t)len);
    bytes_append(out, data, len);
}

/* Takes the next frame; false at the end or when malformed (then c->failed is set). */
static inline bool frame_next(struct cursor *c, struct slice *frame)
{
    uint32_t len;

    if (c->left == 0) {
        return false;
    }
    len = cursor_u32(c);
    frame->base = (const char *)cursor_take(c, len);
    frame->len = len;
    return !c->failed;
}

/* A new ticket with the worker's reference. Any thread. */
struct ticket *ticket_new(enum ticket_kind kind);
/* An id (statemachine/types/command.h), or nothing: it is printed as it is. */
void ticket_name(struct ticket *t, const char *name);
void ticket_release(struct ticket *t);

struct gate;

/* Hands the ticket in and waits until it is done or timeout_ms have passed; returns the result
 * (RESULT_UNAVAILABLE or RESULT_UNKNOWN on time-out, by whether it had entered). `out` may be read
 * only after RESULT_OK and RESULT_REFUSED. A full gate answers
 * RESULT_OVERLOADED, a closed one RESULT_UNAVAILABLE, at once. A command that cannot be decoded
 * gets RESULT_MALFORMED. Worker threads; one call per ticket.
 */
enum ticket_result gate_submit(struct gate *g, struct ticket *t, unsigned timeout_ms);

/* The half of gate_submit that does not wait: RESULT_OK when the ticket is under way, else the
 * refusal, and nothing is kept. Any thread. */
enum ticket_result gate_hand_in(struct gate *g, struct ticket *t, unsigned timeout_ms);

/* True when this principal's ticket with commands or a question would be refused now, as
 * RESULT_OVERLOADED: asked before work is put into one. Counts it as refused. Any thread, no
 * waiting. */
bool gate_refuses(struct gate *g, uint32_t principal);

/* What every answer's headers need; any thread, no waiting. */
struct gate_view {
    uint64_t node_id;
    uint64_t leader_id;         /* 0: none known */
    uint64_t applied_seq;       /* the ledger's last seq on this node */
    uint64_t directory_version; /* grows when credentials change */
    uint64_t clock_ms;          /* ledger time of the last entry applied on this node */
    unsigned feature_level;     /* applied on this node; the cluster may be ahead */
    uint64_t behind_at_ms;      /* on the gate's clock, for gate_is_behind; 0: never */
    uint64_t catch_up_until_ms; /* likewise: until then, that call waits */
    bool ready;                 /* knows a leader, and is neither stalled nor stopping */
    bool stalled;               /* has trailed the commit index for 2 s without progress */
    bool voter;
    bool stopping;
};
void gate_view(const struct gate *g, struct gate_view *view);

/* True when this node's state, and so its keys, may be several seconds old: it is stalled, cut off
 * or catching up, or its loop hangs. An ordinary election is too short for that. A node that has
 * just started, or just found a leader again, is about to catch up: then the call waits for that,
 * at most timeout_ms. Any thread. */
bool gate_is_behind(const struct gate *g, unsigned timeout_ms);

#endif
