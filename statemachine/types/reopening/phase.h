/* The phases in which a restored cluster returns to service (feature level 3).
 *
 * COMMAND_RESTORE: name (the new cluster's id), payload (restoration.h), by. `restore` and
 * `recover` write it as the first new entry of the log, so it is applied before any request.
 * COMMAND_OPEN: name (this cluster's id), payload (u8 enum opening), by. From level 5 on, a u64 seq
 * may follow the opening: the first record that the sender has not checked for withdrawal locks. If
 * the list of waived transactions has an unlocked player from there on, the verdict is `stale`.
 * QUERY_REOPENING answers with a struct reopening.
 *
 * All functions are pure. */
#ifndef FLORIN_PHASE_H
#define FLORIN_PHASE_H

#include "statemachine/types/command_spec.h"

/* These values are stored: never renumber. */
enum cluster_phase { CLUSTER_OPEN = 0, CLUSTER_CLOSED = 1, CLUSTER_RESEND = 2, CLUSTER_PHASES };
enum opening {
    OPENING_PLAIN = 0, /* rejected while transactions are unresolved */
    OPENING_FORCED = 1,
    OPENING_RESEND = 2,
    OPENING_WAIVE = 3, /* the resend phase, with a waiver for what is listed (resend.h) */
    OPENINGS,
};

enum { OPENING_CHECKED_BYTES = 1 + 8 }; /* of a payload with a seq */

#define RESTORE_PRINCIPAL "florind" /* in the audit event of a restore */

static inline enum cluster_phase phase_after(enum opening opening)
{
    return opening == OPENING_RESEND || opening == OPENING_WAIVE ? CLUSTER_RESEND : CLUSTER_OPEN;
}

/* All zero until a cluster is restored or opened at level 3. */
struct reopening {
    enum cluster_phase phase;
    char cluster[SHORT_ID_MAX + 1]; /* the cluster that last decided the phase */
    uint32_t closings;              /* how often it has left the open phase */
    uint64_t opened_seq;            /* the last record when it returned to that phase, or left it */

    /* The rejections since then (rejection.h). They stop changing when the cluster opens. */
    uint64_t listed;
    uint64_t waived; /* those up to this number have a waiver */
    uint32_t unresolved;
    bool overflowed; /* one did not fit */
};

/* The type's traffic, or TRAFFIC_STAFF if the fields say that staff sent the command. */
enum traffic command_traffic(const struct command *c);

/* Whether a closed cluster refuses the command, whoever sends it. */
bool command_waits_while_closed(const struct command *c);

/* Checks the payload of COMMAND_RESTORE or COMMAND_OPEN. */
bool phase_command_valid(const struct command *c);

const char *cluster_phase_name(enum cluster_phase phase); /* "open", "closed", "resend" */

void reopening_append(struct bytes *out, const struct reopening *r);
/* Sets in->failed on malformed input. */
struct reopening reopening_take(struct cursor *in);

#endif
