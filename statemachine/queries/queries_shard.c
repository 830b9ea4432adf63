/* Answers the queries of sharding.
 *
 * QUERY_OWNER serves routing. A request that names only an id, such as a gateway's refund, must go
 * to the shard that has that id, and several shards may know the id: by a tombstone, another
 * sender's report, a handover or a restore. Each shard therefore answers with how well it matches
 * (enum owner_match), and the caller chooses the best.
 *
 * An answer describes this shard alone, and changes nothing. The catalogue and the directory are
 * answered in bounded pages, because queries run on the main loop. If two shards have the same
 * player, a repair marks one copy as a stray. The directory reports that copy as absent, so that a
 * search for the player does not find it. */
#include "statemachine/queries/queries_shard.h"

#include <sys/param.h>

#include "statemachine/state/state_handover.h"
#include "statemachine/legacy/merge/merge.h"

static int read_state(const struct state *s, struct bytes *out, struct fault *fault)
{
    struct shard_state shard;
    int empty = state_is_empty(s, fault);

    if (empty < 0 || state_shard(s, &shard, fault) < 0) {
        return -1;
    }
    shard.empty = empty == 1;
    shard_state_append(out, &shard);
    return 0;
}

/* Appends the entries after the version `after`, as many as fit in one command. */
static int read_catalogue(const struct state *s, uint64_t after, struct bytes *out,
                          struct fault *fault)
{
    struct slice entry;
    int rc;

    while ((rc = state_catalogue_entry(s, ++after, &entry, fault)) == 1 &&
           out->len + entry.len <= PAYLOAD_MAX) {
        bytes_append(out, entry.base, entry.len);
    }
    return rc;
}

static int read_directory(const struct state *s, struct slice players, struct bytes *out,
                          struct fault *fault)
{
    struct cursor in = cursor_of(players.base, players.len);

    for (struct placement p = placement_take(&in); !in.failed && out->len < DIRECTORY_PAGE_MAX;
         p = placement_take(&in)) {
        int stray = 0;

        if (state_locate(s, p.player, &p.shard, fault) != 0 ||
            (p.shard == SHARD_HERE && (stray = state_is_stray(s, p.player, fault)) < 0)) {
            return -1;
        }
        bytes_append_u8(out, stray ? SHARD_NONE : (uint8_t)p.shard);
    }
    return 0;
}

static int read_handover(const struct state *s, const struct query *q, struct bytes *out,
                         struct fault *fault)
{
    struct handover_index index;
    struct handover handover;
    int rc;

    if (q->id.len == 0 && q->seq == 0) {
        rc = state_handover_index(s, &index, fault);
        bytes_append_u8(out, index.from_seq > index.wanted_seq);
        return rc;
    }
    rc = q->id.len > 0 ? state_handover(s, q->principal, q->id, &handover, fault)
                       : state_handover_at(s, q->seq, &handover, fault);
    bytes_append_u8(out, (uint8_t)rc);
    if (rc > HANDOVER_NONE) {
        handover_append(out, &handover);
    }
    return rc;
}

/* Whether the open payment came for a stray, or replaced a stray's deposit: 1, 0 or -1. */
static int is_open_at_stray(struct state *s, const struct payment_name *name, struct slice named,
                            struct fault *fault)
{
    struct entry_ref found;
    int rc = named.len > 0 ? state_is_stray(s, named, fault) : 0;

    if (rc == 0 && (rc = state_payment(s, name, &found, fault)) == 1) {
        rc = found.record.player.len > 0 ? state_is_stray(s, found.record.player, fault) : 0;
    }
    return rc;
}

/* A merge adopts a rejected or replaced deposit, but leaves the unallocated payment of that id on
 * the stray's shard. Events must still reach that payment. So such a deposit gets MATCH_TOMBSTONE,
 * which ranks below the stray's payment (MATCH_OTHER_REPORTER). The stray's payment in turn ranks
 * below a payment that the owner's shard holds too. */
static int match_deposit(const struct state *s, const struct record *deposit, struct fault *fault)
{
    if (deposit->verdict != VERDICT_APPLIED) {
        return deposit->adopted ? MATCH_TOMBSTONE : MATCH_NONE;
    }
    int rc = state_is_replaced(s, deposit->gateway, deposit->id, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : MATCH_TOMBSTONE;
    }
    return slice_equal(deposit->principal, deposit->gateway) ? MATCH_CREDITED
                                                             : MATCH_CREDITED_BY_OTHER;
}

/* Returns one of the matches for payments that level 3 added, or MATCH_NONE if none applies, or -1.
 * Level 2 could book a payment on two shards. The payment's events then belong on the shard where a
 * player got the money. */
static int match_payment(struct state *s, const struct query *q, struct fault *fault)
{
    const struct payment_name name = {q->principal, q->id, .gateway = q->principal};
    struct unallocated payment;
    struct entry_ref found;
    int rc = state_unallocated(s, q->principal, q->id, &payment, fault);

    if (rc == 1 && payment.player.len > 0) {
        return MATCH_CREDITED;
    }
    if (rc == 1) {
        rc = state_handover(s, q->principal, q->id, &(struct handover){0}, fault);
        if (rc > HANDOVER_NONE) {
            return rc == HANDOVER_RECEIVED ? MATCH_TAKEN_OVER : MATCH_HANDED_OVER;
        }
        if (rc == HANDOVER_NONE && q->seq == OWNED_PAYMENT && payment.seq < s->level_3_seq) {
            return MATCH_MAYBE_DUPLICATE;
        }
        if (rc == HANDOVER_NONE &&
            (rc = is_open_at_stray(s, &name, payment.named_player, fault)) == 1) {
            return MATCH_OTHER_REPORTER;
        }
    } else if (rc == 0 && q->seq == OWNED_PAYMENT &&
               (rc = state_payment(s, &name, &found, fault)) == 1 &&
               found.record.type == COMMAND_DEPOSIT) {
        return match_deposit(s, &found.record, fault);
    }
    return rc < 0 ? -1 : MATCH_NONE;
}

/* Returns an enum owner_match, or -1. */
static int match_transaction(struct state *s, const struct query *q, struct holding *h,
                             struct fault *fault)
{
    struct payment_name name = {q->principal, q->id, q->name, .player = q->player};
    enum owner_match match = MATCH_EXACT;
    struct entry_ref found;
    int rc = state_id_space(s, q->principal, q->player, &found.ids, fault);

    rc = rc != 0 ? -1 : state_find_transaction(s, found.ids, q->id, &found.transaction, fault);
    if (rc == 1 && found.transaction.seq != 0 &&
        state_record(s, found.transaction.seq, &found.record, fault) != 0) {
        return -1;
    }
    if (rc == 0) {
        rc = state_payment(s, &name, &found, fault);
        match = rc == 1 && (q->name.len > 0 || slice_equal(found.record.gateway, q->principal))
                    ? MATCH_SHARED_ID
                    : MATCH_OTHER_REPORTER;
    }
    if (rc == 0) {
        name.any_reporter = true;
        rc = state_payment(s, &name, &found, fault);
    }
    if (rc < 1 || found.transaction.seq == 0) {
        return rc == 1 ? MATCH_TOMBSTONE : rc;
    }
    return holding_of_entry(s, &found, h, fault) != 0 ? -1 : (int)match;
}

/* Returns an enum owner_match, or -1. The caller sets *h to the holding of a missing id. */
static int match_owner(struct state *s, const struct query *q, struct holding *h,
                       struct fault *fault)
{
    const struct claimed_id claim = {q->seq == OWNED_GRANT ? CLAIM_GRANT : CLAIM_PAYMENT,
                                     q->principal, q->id};
    int rc = 0;

    if (s->level >= FEATURE_LEVEL_3 && (q->seq == OWNED_UNALLOCATED || q->seq == OWNED_PAYMENT) &&
        (rc = match_payment(s, q, fault)) != MATCH_NONE) {
        if (rc < 0 || holding_of_claim(s, &claim, h, fault) != 0) {
            return -1;
        }
        return h->standing == STANDING_RETRACTED ? MIN(rc, MATCH_OTHER_REPORTER) : rc;
    }
    if (q->seq == OWNED_GRANT) {
        rc = state_grant(s, q->principal, q->id, &(struct grant){0}, fault);
    } else if (q->seq == OWNED_UNALLOCATED) {
        rc = state_unallocated(s, q->principal, q->id, &(struct unallocated){0}, fault);
    }
    if (rc != 0) {
        return rc < 0 || holding_of_claim(s, &claim, h, fault) != 0 ? -1 : MATCH_EXACT;
    }
    return q->seq == OWNED_GRANT || q->seq == OWNED_UNALLOCATED ? MATCH_NONE
                                                                : match_transaction(s, q, h, fault);
}

static int read_owner(struct state *s, const struct query *q, struct bytes *out,
                      struct fault *fault)
{
    struct holding h = {.standing = STANDING_REJECTED};
    int rc = match_owner(s, q, &h, fault);

    bytes_append_u8(out, (uint8_t)rc);
    if (rc >= 0 && q->limit == OWNER_WITH_HOLDING) {
        holding_append(out, &h);
    }
    return rc;
}

static int read_merges(const struct state *s, const struct query *q, struct bytes *out,
                       struct fault *fault)
{
    struct merge_status status;

    if (q->player.len == 0) {
        return state_next_merged(s, q->id, out, fault);
    }
    int rc = state_merge_status(s, q->player, &status, fault);

    if (rc == 1) {
        merge_status_append(out, &status);
    }
    return rc;
}

int query_for_shard(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    int rc;

    if (q->type == QUERY_SHARD) {
        rc = read_state(&m->state, &m->records, fault);
    } else if (q->type == QUERY_CATALOGUE) {
        rc = read_catalogue(&m->state, q->seq, &m->records, fault);
    } else if (q->type == QUERY_DIRECTORY) {
        rc = read_directory(&m->state, q->payload, &m->records, fault);
    } else if (q->type == QUERY_CLAIM) {
        rc = query_claim(&m->state, q, &m->records, fault);
    } else if (q->type == QUERY_SWEEP) {
        rc = query_sweep(&m->state, q, &m->records, fault);
    } else if (q->type == QUERY_HANDOVER) {
        rc = read_handover(&m->state, q, &m->records, fault);
    } else if (q->type == QUERY_ROSTER) {
        struct slice roster;

        rc = state_roster(&m->state, &roster, fault);
        bytes_append(&m->records, roster.base, roster.len);
    } else if (q->type == QUERY_MERGES) {
        rc = read_merges(&m->state, q, &m->records, fault);
    } else if (q->type == QUERY_HOLDINGS) {
        rc = query_holdings(&m->state, q, &m->records, fault);
    } else {
        rc = read_owner(&m->state, q, &m->records, fault);
    }
    a->payload = slice_of_bytes(&m->records);
    return rc < 0 ? -1 : 0;
}
