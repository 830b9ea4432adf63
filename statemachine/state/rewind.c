/* Sets ledger time back after it has run ahead under a wrong clock; rewind.h has the contract.
 *
 * Ledger time otherwise never goes back. After a jump a year ahead, it would stand still for that
 * year: nothing would expire, and no period of a limit would end.
 *
 * The deadlines of holds, sessions and limits must move with the clock, or else an expired hold or
 * session would come back to life, and a pending increase would wait for a year. Records cannot
 * change, because their times are in the hash chain. The state instead remembers the last
 * CLOCK_RESETS_MAX resets, by which readers cap the times of earlier records.
 *
 * A reset undoes no transaction. A self-exclusion that the wrong clock had ended can apply again,
 * but the bets that the player has placed meanwhile stand. A hold that expired early stays expired,
 * so staff must review those withdrawals. A bonus's expiry is not moved, so a bonus that was
 * granted while the clock was a year ahead can last a year longer. */
#include "statemachine/state/rewind.h"

#include "statemachine/state/hooks.h"
#include "statemachine/state/rewinds.h"
#include "statemachine/state/state_private.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/staff/approval.h"

/* A reset from `from_ms` to s->clock_ms, which already has the new time. */
struct rewind {
    struct state *s;
    uint64_t from_ms;
    bool write;
};

/* Returns 1 if the row must change, 0 if not, or -1. Changes it only if w->write. */
typedef int row_fn(const struct rewind *w, struct slice key, struct slice value,
                   struct fault *fault);

/* Moves a deadline. Returns false, without a change, if the deadline has passed by both clocks or
 * never comes. */
static bool shift(const struct rewind *w, uint64_t *deadline_ms)
{
    if (*deadline_ms <= w->s->clock_ms || *deadline_ms == HOLD_NEVER) {
        return false;
    }
    *deadline_ms = rewind_deadline(*deadline_ms, w->from_ms, w->s->clock_ms);
    return true;
}

static int rewind_session(const struct rewind *w, struct slice key, struct slice value,
                          struct fault *fault)
{
    struct session session;

    if (session_decode(w->s, key, value, &session, fault) != 0) {
        return -1;
    }
    if (session.info.closed_at_ms != 0 || !shift(w, &session.info.expires_at_ms)) {
        return 0;
    }
    if (w->write) {
        state_put_session(w->s, &session);
    }
    return 1;
}

static int rewind_hold(const struct rewind *w, struct slice key, struct slice value,
                       struct fault *fault)
{
    constexpr int EXPIRES_OFFSET = 16; /* after seq and closed_by */
    struct hold hold;

    if (hold_decode(w->s, value, &hold, fault) != 0) {
        return -1;
    }
    if (hold.closed_by != 0 || !shift(w, &hold.expires_at_ms)) {
        return 0;
    }
    if (w->write) {
        bytes_clear(&w->s->value);
        bytes_append(&w->s->value, value.base, value.len);
        store_le64(w->s->value.base + EXPIRES_OFFSET, hold.expires_at_ms);
        state_put(w->s, TABLE_HOLD, key);
    }
    return 1;
}

static int put_purse(struct state *s, struct slice name, struct slice code, struct purse *purse,
                     struct fault *fault)
{
    struct currency *currency;
    struct player player;
    struct layers_key key;
    int rc = state_currency(s, code, &currency, fault);

    if (rc == 1) {
        rc = state_player(s, name, &player, fault);
    }
    if (rc < 1) {
        return rc < 0 ? -1 : state_damaged(fault, "balance of", name);
    }
    if (purse->day > player_day(&player, s->clock_ms)) {
        purse->day = player_day(&player, s->clock_ms);
    }
    purse_key(s, name, code, &key);
    state_put_purse_at(s, &key, currency, purse->balance_minor, purse);
    return 1;
}

static int rewind_purse(const struct rewind *w, struct slice key, struct slice value,
                        struct fault *fault)
{
    struct cursor in = cursor_over(key);
    uint8_t kind = cursor_u8(&in);
    struct slice name = text_take(&in);
    struct slice code = {key.base + key.len - in.left, in.left};
    struct purse purse;
    bool changed;

    if (kind != ACCOUNT_PLAYER) {
        return 0;
    }
    if (purse_decode(value, &purse, fault) != 0) {
        return -1;
    }
    changed =
        purse.day >= w->s->clock_ms / MS_PER_DAY; /* the player's day may be a day behind UTC */
    for (unsigned i = 0; i < purse.n_holds; i++) {
        changed = shift(w, &purse.holds[i].expires_at_ms) || changed;
    }
    return changed && w->write ? put_purse(w->s, name, code, &purse, fault) : changed;
}

static int rewind_limits(const struct rewind *w, struct slice key, struct slice value,
                         struct fault *fault)
{
    struct limits limits;
    bool changed = false;

    (void)value;
    if (state_limits(w->s, key, &limits, fault) < 0) {
        return -1;
    }
    for (unsigned i = 0; i < limits.n; i++) {
        uint64_t latest_ms = w->s->clock_ms + 1000 * (uint64_t)limits.of[i].wait_s;

        if (limits.of[i].pending && limits.of[i].effective_at_ms > latest_ms) {
            limits.of[i].effective_at_ms = latest_ms;
            changed = true;
        }
    }
    if (changed && w->write) {
        state_put_limits(w->s, key, &limits);
    }
    return changed;
}

/* Takes two passes, because nothing may be written during a scan. The first pass collects the keys
 * of the rows that must change, and the second changes those rows. */
static int rewind_table(struct state *s, uint64_t from_ms, enum store_table table, row_fn *row,
                        struct fault *fault)
{
    struct rewind w = {s, from_ms, false};
    struct slice key, value;
    struct bytes keys;
    struct scan scan;
    int rc;

    bytes_init(&keys);
    scan_open(&scan, &s->layers, table);
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1 &&
           (rc = row(&w, key, value, fault)) >= 0) {
        if (rc == 1) {
            bytes_append_u16(&keys, (uint16_t)key.len);
            bytes_append(&keys, key.base, key.len);
        }
    }
    scan_close(&scan);
    w.write = true;
    for (struct cursor in = cursor_of(keys.base, keys.len); rc >= 0 && in.left > 0;) {
        key.len = cursor_u16(&in);
        key.base = (const char *)cursor_take(&in, key.len);
        rc = layers_get(&s->layers, table, key, &value, fault);
        if (rc == 1) {
            rc = row(&w, key, value, fault);
        }
    }
    bytes_release(&keys);
    return rc < 0 ? -1 : 0;
}

int state_rewind(struct state *s, uint64_t to_ms, bool rewrites, struct fault *fault)
{
    uint64_t from_ms = s->clock_ms;

    if (s->n_resets == CLOCK_RESETS_MAX) {
        s->n_resets--;
        memmove(s->resets, s->resets + 1, s->n_resets * sizeof *s->resets);
    }
    s->resets[s->n_resets++] = (struct clock_reset){s->seq, to_ms};
    s->clock_ms = to_ms;
    partial_index_void(&s->partial_indexes[QUEUE_WITHDRAWALS],
                       s->seq); /* the deadlines of holds move */
    partial_index_void(&s->partial_indexes[QUEUE_CLOSED_ACCOUNTS], s->seq);
    if (!rewrites) {
        bytes_append_u64(&s->rewinds, from_ms);
        bytes_append_u64(&s->rewinds, to_ms);
        return state_expire_approvals(s, to_ms + APPROVAL_TTL_MS, fault);
    }
    if (rewind_table(s, from_ms, TABLE_SESSION, rewind_session, fault) != 0 ||
        rewind_table(s, from_ms, TABLE_HOLD, rewind_hold, fault) != 0 ||
        rewind_table(s, from_ms, TABLE_BALANCE, rewind_purse, fault) != 0 ||
        state_expire_approvals(s, s->clock_ms + APPROVAL_TTL_MS, fault) != 0) {
        return -1;
    }
    return rewind_table(s, from_ms, TABLE_LIMIT, rewind_limits, fault);
}

bool state_rewound_since(const struct state *s, uint64_t seq)
{
    return s->n_resets > 0 && seq <= s->resets[s->n_resets - 1].seq;
}
