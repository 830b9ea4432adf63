/* The phases in which a restored cluster returns to service (feature level 3).
 *
 * A restore loses the last transactions. Providers and gateways can resend them, but in any order,
 * and an open cluster would reject a bet for good if the bet overtook the deposit that paid for it.
 * A restored cluster can therefore pass through three phases:
 *   closed   providers and gateways cannot book money, but staff can repeat their lost changes
 *   resend   money is booked again, but players cannot log in. A transaction that fails is not
 *            recorded, so that a later attempt can succeed (rejection.h)
 *   open     normal service
 * See docs/operating/reopening.md.
 *
 * COMMAND_RESTORE has `name` (the new cluster's id), a payload (restoration.h) and `by`. `restore`
 * and `recover` write it as the first new entry of the log, so it is applied before any request.
 *
 * COMMAND_OPEN has `name` (this cluster's id), a payload (u8 enum opening) and `by`. With a bonus,
 * the order of resent transactions can change a player's cash. So from level 4 on, before opening,
 * the sender locks the withdrawals of each player who has had a bonus and is on the list of waived
 * transactions, which were booked although a check failed (QUERY_WAIVED). From level 5 on, a u64
 * seq may follow in the payload: the first record that the sender has not checked for such locks.
 * If the list has an unlocked player from that seq on, the verdict is `stale`, and the sender must
 * check again.
 *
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
    /* The resend phase, with a waiver for the transactions that are listed now. Their next attempts
     * skip the checks that depend on order, so that missing money, for example, becomes debt
     * (features/reopening/resend.h). */
    OPENING_WAIVE = 3,
    OPENINGS,
};

constexpr int OPENING_CHECKED_BYTES = 1 + 8; /* of a payload with a seq */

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
    /* The ledger's last seq when the cluster last opened or, from level 4 on, last closed. */
    uint64_t opened_seq;

    /* The rejections (rejection.h) since the cluster last left the open phase. These four fields
     * stop changing when the cluster opens. */
    uint64_t listed;
    uint64_t waived; /* the rejections up to this number have a waiver */
    uint32_t unresolved;
    bool overflowed; /* a rejection was not listed, because of REJECTIONS_MAX */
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
