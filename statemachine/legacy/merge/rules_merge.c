/* COMMAND_MERGE: checks each step of a merge and passes it on. The API drives the steps in this
 * order:
 * 1. The owner is suspended, so that its money requests wait. The stray is sealed for good, which
 *    fixes the history that it exports.
 * 2. The stray exports its items (merge_export.c), and the owner adopts them (merge_adopt.c).
 * 3. Staff decide each item that differs (merge_decide.c).
 * 4. The stray is retired: its bonuses are forfeited, its held wins released, its withdrawals
 *    cancelled, and its balances and debts corrected to zero.
 * 5. The owner covers the records that no stray has any longer (merge_cover.c), and resumes.
 *
 * Only a sealed copy can export or retire, and only an unsealed copy can take the owner's steps.
 *
 * A repair by a release up to 1.2.0 freezes the stray and marks it. The mark is a placement on the
 * stray's own shard, under a name that is derived from the player's. `QUERY_DIRECTORY` ignores a
 * marked player, so every node goes on to ask the directory, which names the owner. If a restored
 * directory names a stray, the repair replaces that directory entry.
 *
 * Two shards may then have the same transaction id. Each shard reports the *standing* of its copy,
 * and a request means the copy with the higher standing (`statemachine/types/shard/holding.h`). The
 * owner's copy outranks a stray's copy, and any payment outranks a payment that was retracted.
 *
 * If the stray's postings to a provider or gateway differ from those that the owner would have
 * made, an *offset* books the difference. At the end, the owner also books an offset for each
 * adopted record that no stray has any longer. The owner stores each item's digest, so a repeated
 * merge tries only the undecided items. If only the owner has a record's twin, staff must say
 * whether the two reports are one payment, because no amount can express that.
 *
 * A finished merge stores a hash of the strays' last records. The player counts as merged as long
 * as that hash is current. */
#include "statemachine/features/bonus/bonus.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/index.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/store/scan.h"

struct retirement {
    struct state *state;
    const struct command *command;
    struct decision *decision;
    struct command step;
};

static struct command *begin_step(struct retirement *r, enum command_type type)
{
    const struct command *c = r->command;

    r->step = (struct command){type,          c->origin,          c->principal, .player = c->player,
                               .key = c->key, .reason = c->reason};
    return &r->step;
}

/* Runs r->step. If that step is rejected, the whole retirement gets its verdict, and can be
 * repeated later. */
static void run_step(struct retirement *r, rule_fn *rule)
{
    struct decision d = {.verdict = VERDICT_APPLIED};

    rule(r->state, &r->step, &d);
    if (d.verdict != VERDICT_APPLIED) {
        r->decision->verdict = d.verdict;
    }
}

static void release_win(struct retirement *r, uint64_t seq)
{
    char provider[ID_MAX], id[ID_MAX];
    struct entry_ref win;
    int64_t held_minor;

    TRY(state_record, r->state, seq, &win.record);
    NEED(state_transaction_of, r->state, &win.record, &win.transaction);
    TRY(state_held_minor, r->state, &win.record, &win.transaction, &held_minor);
    if (!slice_equal(win.record.player, r->command->player) || held_minor == 0 ||
        win.transaction.rolled_by != 0) {
        return;
    }
    begin_step(r, COMMAND_WIN_RELEASE)->provider = id_copy(win.record.principal, provider);
    r->step.original = id_copy(win.record.id, id);
    run_step(r, rules_win_release);
}

static void release_wins(struct retirement *r, struct bytes *seqs)
{
    struct index_key start = index_key(INDEX_HELD_WIN, r->command->player, slice_of(NULL), 0);
    struct slice key, value;
    struct scan scan;

    scan_open(&scan, &r->state->layers, TABLE_INDEX);
    exit_guard(r->state, &scan);
    scan_seek(&scan, (struct slice){start.bytes, INDEX_NAMES_BYTES});
    while (exit_next(r->state, &scan, &key, &value)) {
        bytes_append_u64(seqs, index_position(key));
    }
    exit_close(r->state, &scan);
    for (struct cursor in = cursor_of(seqs->base, seqs->len); in.left > 0;) {
        release_win(r, cursor_u64(&in));
    }
}

static void cancel_withdrawal(struct retirement *r, uint64_t seq)
{
    char principal[ID_MAX], id[ID_MAX];
    struct record withdrawal;

    TRY(state_record, r->state, seq, &withdrawal);
    begin_step(r, COMMAND_WITHDRAW_CANCEL)->principal = id_copy(withdrawal.principal, principal);
    r->step.original = id_copy(withdrawal.id, id);
    run_step(r, rules_hold_end);
}

static void correct(struct retirement *r, struct slice code, int64_t minor, bool negative)
{
    struct currency *currency;
    char id[ID_MAX + 1];

    if (minor == 0) {
        return;
    }
    NEED(state_currency, r->state, code, &currency);
    begin_step(r, COMMAND_CORRECTION)->id =
        id_for_next_record(r->state, r->command->player, "retire", id);
    r->step.currency = code;
    r->step.amount = (struct decimal){minor, currency->scale};
    r->step.negative = negative;
    run_step(r, rules_money);
}

static void empty_purse(struct retirement *r, struct slice currency)
{
    struct slice player = r->command->player;
    struct purse purse;

    TRY(state_purse, r->state, player, currency, &purse);
    for (unsigned i = 0; i < purse.n_holds; i++) {
        cancel_withdrawal(r, purse.holds[i].seq);
    }
    TRY(state_purse, r->state, player, currency, &purse);
    correct(r, currency, purse.debt_minor, false);
    correct(r, currency, purse.balance_minor, true);
}

void merge_run_exempt(rule_fn *rule, struct state *s, const struct command *c, struct decision *d)
{
    const struct mode *outer = mode_set(s, MERGE_OWN_MODE(s));

    rule(s, c, d);
    mode_set(s, outer);
}

static void retire(struct state *s, const struct command *c, struct decision *d)
{
    const struct mode *outer = mode_set(s, MERGE_OWN_MODE(s));
    struct retirement r = {s, c, .decision = d};
    char currency[ID_MAX];
    struct player p;

    bonus_forfeit_all(s, c->player, "merged");
    release_wins(&r, exit_buffer(s));
    for (unsigned i = 0; r.decision->verdict == VERDICT_APPLIED; i++) {
        NEED(state_player, s, c->player, &p);
        if (i == p.n_held) {
            break;
        }
        empty_purse(&r, id_copy(p.held[i], currency));
    }
    mode_set(s, outer);
}

/* The steps that return a payload. */
static void move_page(struct state *s, const struct command *c, struct decision *d,
                      uint64_t last_seq)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct bytes *out = exit_buffer(s); /* the money rules use s->spare */
    enum merge_step step = cursor_u8(&in);

    if (step == MERGE_ADOPT) {
        merge_adopt(s, c, in, out);
    } else if (step == MERGE_COVER) {
        merge_cover(s, c, in, out);
    } else if (step == MERGE_COMPARE) {
        merge_explain(s, c, in, out);
    } else if (step == MERGE_DECIDE) {
        merge_decide(s, c, in, out);
    } else {
        merge_export(s, c->player, last_seq, merge_position_take(&in), out);
    }
    bytes_clear(&s->spare);
    bytes_append(&s->spare, out->base, out->len);
    d->payload = slice_of_bytes(&s->spare);
}

/* MERGE_SUSPEND and MERGE_RESUME. */
static void update_status(struct state *s, const struct command *c)
{
    const struct slice data = {c->payload.base + 1, c->payload.len - 1};
    struct merge_status old, status;

    TRY(state_merge_status, s, c->player, &old);
    if (c->payload.base[0] == MERGE_RESUME) {
        status = (struct merge_status){old.pass, .histories = data};
    } else {
        status =
            (struct merge_status){old.pass + 1, .undecided = data.len > 0 ? data : old.undecided};
    }
    state_put_merge_status(s, c->player, &status);
}

void rules_merge(struct state *s, const struct command *c, struct decision *d)
{
    enum merge_step step = (uint8_t)c->payload.base[0];
    struct player p;
    struct stray stray = {0};

    if (step == MERGE_REDIRECT) {
        state_put_placement(s, (struct placement){c->player, (uint8_t)c->payload.base[1]});
        return;
    }
    const bool sealed = TRY(state_sealed_stray, s, c->player, &stray);

    if (!TRY(state_player, s, c->player, &p)) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return;
    }
    if (step != MERGE_SEAL && sealed != (step == MERGE_EXPORT || step == MERGE_RETIRE)) {
        d->verdict = VERDICT_INVALID_STATE;
        return;
    }
    if (step == MERGE_EXPORT || step == MERGE_ADOPT || step == MERGE_DECIDE ||
        step == MERGE_COVER || step == MERGE_COMPARE) {
        move_page(s, c, d, stray.last_seq);
        return;
    }
    if (step == MERGE_RETIRE) {
        state_put_sealed_stray(s, c->player, (struct stray){stray.last_seq, true});
        retire(s, c, d);
        return;
    }
    if (step == MERGE_SEAL && !sealed) {
        state_put_sealed_stray(s, c->player, (struct stray){.last_seq = p.last_seq});
    }
    p.suspended = step != MERGE_RESUME;
    state_put_player(s, c->player, &p);
    if (step != MERGE_SEAL) {
        update_status(s, c);
    }
}

void rules_check_suspension(const struct state *s, struct slice player, enum verdict *verdict)
{
    struct player p;

    if (player.len == 0 || mode_is_exempt(s)) {
        return;
    }
    if (TRY(state_player, s, player, &p) && p.suspended) {
        *verdict = VERDICT_MERGING;
    }
}
