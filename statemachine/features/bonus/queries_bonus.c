/* QUERY_BONUSES, QUERY_WEIGHTS and QUERY_FREE_ROUNDS (types/bonus). */
#include "statemachine/features/bonus/bonus.h"

constexpr int BONUSES_SCANNED_MAX = 2000; /* for one page */

/* Reads a bonus. One that is past its expiry is shown as expired, even if the record of its end has
 * not been booked yet. */
static int read_bonus(const struct state *s, uint64_t seq, struct bonus *b, struct fault *fault)
{
    if (state_bonus(s, seq, b, fault) != 0) {
        return -1;
    }
    if (b->state == BONUS_ACTIVE && state_is_past(s, b->expires_at_ms)) {
        b->state = BONUS_EXPIRED;
        b->ended_at_ms = b->expires_at_ms;
    }
    return 0;
}

/* Sets *seq to the bonus with which a page starts: the player's newest if `after` is 0, and
 * otherwise the one before grant `after`. *seq is 0 if `after` is not a grant to this player. */
static int find_start(const struct state *s, struct slice player, uint64_t after, uint64_t *seq,
                      struct fault *fault)
{
    struct record grant = {.seq = 0};
    struct bonus b;

    *seq = 0;
    if (after == 0) {
        return state_newest_bonus(s, player, seq, fault);
    }
    if (after <= s->seq && state_record(s, after, &grant, fault) != 0) {
        return -1;
    }
    if (grant.type != COMMAND_BONUS_GRANT || grant.verdict != VERDICT_APPLIED ||
        !slice_equal(grant.player, player)) {
        return 0;
    }
    int rc = state_bonus(s, after, &b, fault);

    *seq = b.previous;
    return rc;
}

static int list_bonuses(const struct state *s, const struct query *q, struct bytes *out,
                        struct fault *fault)
{
    const unsigned state = (unsigned)(q->seq >> BONUS_QUERY_STATE_SHIFT);
    struct bonus b = {.seq = 0};
    uint32_t n = 0;

    if (find_start(s, q->player, q->seq - bonus_query_seq(0, state), &b.previous, fault) != 0) {
        return -1;
    }
    for (unsigned i = 0; b.previous != 0 && n < q->limit && i < BONUSES_SCANNED_MAX; i++) {
        if (read_bonus(s, b.previous, &b, fault) != 0) {
            return -1;
        }
        if ((state == 0 || b.state == state) &&
            (q->name.len == 0 || slice_equal(q->name, b.currency))) {
            bonus_append(out, &b);
            n++;
        }
    }
    store_le64(out->base, b.previous == 0 ? 0 : b.seq);
    return 0;
}

static int show_bonus(const struct state *s, const struct query *q, struct bytes *out,
                      enum verdict *verdict, struct fault *fault)
{
    struct bonus b;
    uint64_t seq;

    if (state_find_bonus(s, q->player, q->id, &seq, fault) != 0 ||
        (seq != 0 && read_bonus(s, seq, &b, fault) != 0)) {
        return -1;
    }
    if (seq == 0) {
        *verdict = VERDICT_UNKNOWN_BONUS;
    } else {
        bonus_append(out, &b);
    }
    return 0;
}

static int query_bonuses(struct state *s, const struct query *q, struct bytes *out,
                         struct answer *a, struct fault *fault)
{
    struct player p;
    int rc = state_player(s, q->player, &p, fault);

    if (rc < 1) {
        a->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    bytes_append_u64(out, 0);
    rc = q->id.len > 0 ? show_bonus(s, q, out, &a->verdict, fault) : list_bonuses(s, q, out, fault);
    a->payload = slice_of_bytes(out);
    return rc;
}

static int query_weights(struct state *s, const struct query *q, struct answer *a,
                         struct fault *fault)
{
    int rc = state_weights(s, q->name, &a->payload, &(uint64_t){0}, fault);

    a->verdict = rc == 1 ? VERDICT_APPLIED : VERDICT_UNKNOWN_WEIGHTS;
    return rc < 0 ? -1 : 0;
}

static int query_free_rounds(struct state *s, const struct query *q, struct bytes *out,
                             struct answer *a, struct fault *fault)
{
    struct free_rounds f = {.previous = q->id.len > 0 ? q->id : q->name};
    const uint32_t limit = q->id.len > 0 ? 1 : q->limit;
    int rc = state_player(s, q->player, &(struct player){0}, fault);

    if (rc < 1) {
        a->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    if (f.previous.len == 0 && state_newest_free_rounds(s, q->player, &f.previous, fault) < 0) {
        return -1;
    }
    for (uint32_t n = 0; n < limit && f.previous.len > 0; n++) {
        rc = state_free_rounds(s, f.previous, &f, fault);
        if (rc < 1 || !slice_equal(f.player, q->player)) {
            a->verdict = VERDICT_UNKNOWN_FREE_ROUNDS;
            return rc < 0 ? -1 : 0;
        }
        free_rounds_append(out, &f);
    }
    a->payload = slice_of_bytes(out);
    return 0;
}

int query_for_bonus(struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                    struct fault *fault)
{
    if (q->type == QUERY_FREE_ROUNDS) {
        return query_free_rounds(s, q, out, a, fault);
    }
    return q->type == QUERY_BONUSES ? query_bonuses(s, q, out, a, fault)
                                    : query_weights(s, q, a, fault);
}
