#include "statemachine/queries/queries_shard.h"

#include "statemachine/state/state_handover.h"
#include "statemachine/state/state_shard.h"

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

/* As many entries as fit in one command. */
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
        char mark[DUPLICATE_MARK_BYTES];
        unsigned marked = SHARD_NONE;

        if (state_locate(s, p.player, &p.shard, fault) != 0 ||
            (p.shard == SHARD_HERE &&
             state_locate(s, duplicate_mark(p.player, SHARD_NONE, mark), &marked, fault) != 0)) {
            return -1;
        }
        /* A player who happens to have the mark's name is no mark. */
        bytes_append_u8(out, marked == SHARD_NONE || marked == SHARD_HERE ? (uint8_t)p.shard
                                                                          : SHARD_NONE);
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

/* The matches of level 3; else MATCH_NONE, or -1. Level 2 could book a payment on two shards, and
 * its events then belong where a player got the money. */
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
    } else if (rc == 0 && q->seq == OWNED_PAYMENT &&
               (rc = state_payment(s, &name, &found, fault)) == 1 &&
               found.record.type == COMMAND_DEPOSIT && found.record.verdict == VERDICT_APPLIED) {
        return slice_equal(found.record.principal, q->principal) ? MATCH_CREDITED
                                                                 : MATCH_CREDITED_BY_OTHER;
    }
    return rc < 0 ? -1 : MATCH_NONE;
}

/* Returns an enum owner_match, or -1. */
static int match_owner(struct state *s, const struct query *q, struct fault *fault)
{
    struct payment_name name = {q->principal, q->id, .gateway = q->name};
    enum owner_match match = MATCH_EXACT;
    struct entry_ref found;
    int rc;

    if (s->level >= FEATURE_LEVEL_3 && (q->seq == OWNED_UNALLOCATED || q->seq == OWNED_PAYMENT) &&
        (rc = match_payment(s, q, fault)) != MATCH_NONE) {
        return rc;
    }
    if (q->seq == OWNED_GRANT) {
        rc = state_grant(s, q->principal, q->id, &(struct grant){0}, fault);
    } else if (q->seq == OWNED_UNALLOCATED) {
        rc = state_unallocated(s, q->principal, q->id, &(struct unallocated){0}, fault);
    } else {
        rc = state_find_transaction(s, (struct id_space){.principal = q->principal}, q->id,
                                    &found.transaction, fault);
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
        match = rc == 1 && found.transaction.seq == 0 ? MATCH_TOMBSTONE : match;
    }
    return rc == 1 ? (int)match : rc;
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
    } else {
        rc = match_owner(&m->state, q, fault);
        bytes_append_u8(&m->records, (uint8_t)rc);
    }
    a->payload = slice_of_bytes(&m->records);
    return rc < 0 ? -1 : 0;
}
