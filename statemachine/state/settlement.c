/* Links a win to its bet; settlement.h has the contract.
 *
 * A bet's count includes the wins of level 1 only as far as the backfill has reached them
 * (state/index.h). A count that is too low would let a bet be paid twice. So a switch to
 * `settlement: once` is rejected with VERDICT_INDEXING until the backfill is complete
 * (rules/rules_admin.c).
 *
 * The reversal of a win that the backfill has not reached leaves the count alone. The backfill
 * skips reversed wins, so such a win is never counted. */
#include "statemachine/state/settlement.h"

#include "statemachine/state/index.h"
#include "statemachine/state/state_private.h"

int settlement_find_bet(const struct state *s, struct id_space ids, const struct record *win,
                        struct entry_ref *bet, struct fault *fault)
{
    const struct record *r = &bet->record;
    int rc;

    if (win->bet.len == 0 || s->level < FEATURE_LEVEL_2) {
        return 0;
    }
    rc = state_entry(s, ids, win->bet, bet, fault);
    if (rc != 1) {
        return rc;
    }
    return r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED &&
           (win->seq == 0 || r->seq < win->seq || state_is_level_3(s, win->seq)) &&
           slice_equal(r->player, win->player) && slice_equal(r->currency, win->currency);
}

int settlement_of_record(const struct state *s, struct id_space ids, const struct record *r,
                         struct entry_ref *bet, struct fault *fault)
{
    struct transaction win = {0};

    if (r->type != COMMAND_WIN || r->verdict != VERDICT_APPLIED || r->bet.len == 0) {
        return 0;
    }
    if (state_transaction(s, ids, r->id, &win, fault) < 0) {
        return -1;
    }
    return win.rolled_by != 0 ? 0 : settlement_find_bet(s, ids, r, bet, fault);
}

void settlement_add_win(struct state *s, struct entry_ref *bet)
{
    bet->transaction.wins++;
    state_put_transaction(s, bet->ids, bet->record.id, &bet->transaction);
}

/* The key of a bet's early wins, from the bet, its rollback or one of its wins. It ends with the
 * currency, which sets it apart from the key of a dialect's reference in the same table. */
static struct slice early_key(const struct record *r, char out[static STORE_KEY_MAX])
{
    const struct slice bet = r->type == COMMAND_BET        ? r->id
                             : r->type == COMMAND_ROLLBACK ? r->original
                                                           : r->bet;
    const size_t len = round_key(r->principal, r->player, bet, out).len;

    return (struct slice){out, put_key_text(out, len, r->currency)};
}

/* Reads a u64 of TABLE_REFERENCE, which is 0 if there is no such row. */
static int read_number(const struct state *s, struct slice key, struct slice player,
                       uint64_t *number, struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_REFERENCE, key, &value, fault);

    if (rc == 1 && value.len != sizeof *number) {
        return state_damaged(fault, "early wins or lost stake of", player);
    }
    *number = rc == 1 ? load_le64((const uint8_t *)value.base) : 0;
    return rc < 0 ? -1 : 0;
}

int settlement_early_wins(const struct state *s, const struct record *bet, uint64_t *wins,
                          struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return read_number(s, early_key(bet, key), bet->player, wins, fault);
}

static int count_early(struct state *s, const struct record *win, int change, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    uint64_t wins = 0;

    if (settlement_early_wins(s, win, &wins, fault) != 0) {
        return -1;
    }
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, wins + (uint64_t)change);
    state_put(s, TABLE_REFERENCE, early_key(win, key));
    return 0;
}

int settlement_add_early_win(struct state *s, const struct record *win, struct fault *fault)
{
    return count_early(s, win, 1, fault);
}

int settlement_remove_win(struct state *s, struct id_space ids, const struct record *win,
                          struct fault *fault)
{
    struct index_progress progress;
    struct entry_ref bet;
    int rc = settlement_find_bet(s, ids, win, &bet, fault);

    if (rc == 0 && win->bet.len > 0 && state_is_level_3(s, win->seq)) {
        return count_early(s, win, -1, fault);
    }
    if (rc != 1) {
        return rc;
    }
    if (index_progress(s, &progress, fault) != 0) {
        return -1;
    }
    /* A win of level 1 is in the count only once the backfill has reached it. */
    if (win->seq > progress.records_left) {
        bet.transaction.wins--;
        state_put_transaction(s, ids, win->bet, &bet.transaction);
    }
    return 0;
}

/* An empty text after the currency sets this key apart from that of early wins. */
static struct slice lost_key(const struct record *r, char out[static STORE_KEY_MAX])
{
    size_t len = round_key(r->principal, r->player, r->round, out).len;

    return (struct slice){out,
                          put_key_text(out, put_key_text(out, len, r->currency), slice_of(""))};
}

void settlement_put_lost_stake(struct state *s, const struct record *bet)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, bet->seq);
    state_put(s, TABLE_REFERENCE, lost_key(bet, key));
}

int settlement_lost_stake(const struct state *s, const struct record *r, uint64_t *seq,
                          struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return read_number(s, lost_key(r, key), r->player, seq, fault);
}
