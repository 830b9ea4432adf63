/* How merge decisions affect later commands (legacy/hooks_merge.h).
 *
 * A decision is booked as a correction, so the record of the decided transaction does not show it.
 * Suppose that the owner has rejected a bet of 30 which the stray accepted, and staff decide -30. A
 * later win for that bet must find the bet standing, and its rollback must return the 30. The hooks
 * here give the rules that view.
 *
 * A rule that is about to undo a decided transaction stops with VERDICT_DECIDED. decided_run then
 * reverses the decision and runs the rule again, both in one draft. */
#include <sodium.h>

#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/settlement.h"

void decided_name(struct entry_name id, uint8_t out[static HASH_BYTES])
{
    const struct slice parts[] = {id.principal, id.player, id.id};
    uint8_t text[3 * (1 + UINT8_MAX)];
    size_t len = 0;

    for (size_t i = 0; i < 3; i++) {
        text[len++] = (uint8_t)parts[i].len;
        if (parts[i].len > 0) {
            memcpy(text + len, parts[i].base, parts[i].len);
        }
        len += parts[i].len;
    }
    crypto_generichash(out, HASH_BYTES, text, len, NULL, 0);
}

bool hook_is_amended(const struct state *s, struct entry_name id)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;

    decided_name(id, name);
    return TRY(state_decided, s, name, &decided);
}

static struct record record_of(struct decided decided)
{
    struct cursor in = cursor_of(decided.item.base, decided.item.len);
    struct record r = {0};

    merge_item_take(&in, &r);
    return r;
}

/* Describes a bet that stands only by a decision. The owner has no applied record of it, so its
 * wins were counted as early wins, which arrive before their bet. */
static void accept_bet(const struct money *m, const struct record *r, bool is_charged,
                       struct bet_standing *bet)
{
    struct transaction row = {0};
    uint64_t wins = 0;

    TRY(state_transaction_of, m->state, r, &row);
    TRY(settlement_early_wins, m->state, r, &wins);
    bet->exists = true;
    bet->reversed = r->requested_minor > 0 ? !is_charged : row.rolled_by != 0;
    bet->wins += (int64_t)wins;
    bet->round = r->round;
}

void hook_amend_bet(const struct money *m, struct slice id, struct bet_standing *bet)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;
    int64_t wins;

    if (is_legacy(m->state, LEGACY_NO_MERGES)) {
        return;
    }
    decided_name(money_name(m, id), name);
    TRY(state_decided_wins, m->state, DECIDED_OF_BET, name, &wins);
    bet->wins += wins;
    if (!TRY(state_decided, m->state, name, &decided)) {
        return;
    }
    const struct record r = record_of(decided);

    if (r.type != COMMAND_BET || !slice_equal(r.currency, m->record.currency)) {
        return;
    }
    if (r.verdict != VERDICT_APPLIED) {
        bet->exists &= decided.minor == 0;
    } else if (!bet->exists) {
        accept_bet(m, &r, decided_stands(decided), bet);
    }
}

bool hook_round_has_win(const struct money *m, struct slice round)
{
    uint8_t name[HASH_BYTES];
    int64_t wins;

    if (is_legacy(m->state, LEGACY_NO_MERGES)) {
        return false;
    }
    decided_name(money_name(m, round), name);
    TRY(state_decided_wins, m->state, DECIDED_OF_ROUND, name, &wins);
    return wins > 0;
}

bool hook_doubts_win(const struct money *m, struct slice round)
{
    uint8_t name[HASH_BYTES];
    struct decided decided = {0};
    int64_t seq;

    if (!m->purse.has_had_bonus || m->record.type != COMMAND_WIN || mode_is_exempt(m->state)) {
        return false;
    }
    decided_name(money_name(m, m->record.bet), name);
    if (!m->has_bet) {
        TRY(state_decided, m->state, name, &decided);
    }
    decided_name(money_name(m, round), name);
    TRY(state_decided_wins, m->state, DECIDED_BONUS_STAKE, name, &seq);
    return decided.bonus_minor != 0 || (seq != 0 && (!m->has_round || m->round.wins == 0 ||
                                                     m->round.leg.since <= (uint64_t)seq));
}

void hook_limit_charge(struct state *s, struct entry_name id, int64_t most_minor, uint64_t origin)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;

    decided_name(id, name);
    if (!TRY(state_decided, s, name, &decided) || decided.minor >= -most_minor) {
        return;
    }
    s->undoing.is_ignored = false; /* the command has taken the decision into account */
    merge_revise_decision(s, name, -most_minor, origin);
}

bool hook_stops_undo(struct state *s, struct entry_name id, enum verdict *verdict)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;

    if (is_legacy(s, LEGACY_NO_MERGES) || s->undoing.is_ignored) {
        return false;
    }
    decided_name(id, name);
    TRY(state_decided, s, name, &decided);
    if (!decided_stands(decided)) {
        return false;
    }
    memcpy(s->undoing.name, name, sizeof name);
    s->undoing.is_due = true;
    *verdict = VERDICT_DECIDED;
    return true;
}

struct attempt {
    rule_fn *rule;
    struct state *state;
    const struct command *command;
    struct decision *decision;
};

/* Returns whether the rule has succeeded with a new record. */
static bool run_again(const struct attempt *a)
{
    struct state *s = a->state;
    uint64_t seq_before = s->seq;

    *a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    s->undoing.is_due = false;
    a->rule(s, a->command, a->decision);
    return verdict_is_success(a->decision->verdict) && s->seq > seq_before;
}

/* Reverses each decision that stops the rule, and runs the rule again after each. Returns as
 * run_again does. */
static bool reverse_and_run(const struct attempt *a)
{
    while (a->state->undoing.is_due) {
        if (!merge_revise_decision(a->state, a->state->undoing.name, 0, a->command->origin)) {
            return false;
        }
        if (run_again(a)) {
            return true;
        }
    }
    return false;
}

/* Runs the rule with the decisions left standing, so that a replay or an ordinary rejection reaches
 * the caller. Returns true if the command would instead take effect without regard to the
 * decisions; its writes must then be dropped. */
static bool run_regardless(const struct attempt *a)
{
    a->state->undoing.is_ignored = true;
    bool succeeded = run_again(a);
    bool ignored = a->state->undoing.is_ignored;

    a->state->undoing.is_ignored = false;
    return succeeded && ignored;
}

/* Keeps what `step` writes only if it returns `wanted`. */
static bool try_step(const struct attempt *a, bool (*step)(const struct attempt *), bool wanted)
{
    struct state *s = a->state;
    struct adoption *adoption = mode_adoption(s);
    const struct outside taken = adoption != NULL ? adoption->taken : (struct outside){0};
    struct draft draft;

    draft_begin(s, &draft);
    bool result = step(a);

    s->undoing.is_due = false;
    if (result == wanted) {
        draft_keep(s);
        return result;
    }
    draft_drop(s, &draft);
    if (adoption != NULL) {
        adoption->taken = taken;
    }
    return result;
}

static void note_blocked(struct state *s, const uint8_t *name)
{
    struct merge_status status;
    struct decided decided;

    NEED(state_decided, s, name, &decided);
    const struct record r = record_of(decided);

    TRY(state_merge_status, s, r.player, &status);
    status.blocked = r.id;
    state_put_merge_status(s, r.player, &status);
}

void decided_run(rule_fn *rule, struct state *s, const struct command *c, struct decision *d)
{
    rule(s, c, d);
    if (!s->undoing.is_due) {
        return;
    }
    const struct attempt a = {rule, s, c, d};

    s->expected = NULL; /* the keys that were computed ahead serve only one run of a rule */
    if (try_step(&a, reverse_and_run, true)) {
        return;
    }
    if (try_step(&a, run_regardless, false)) {
        *d = (struct decision){.verdict = VERDICT_DECIDED};
        note_blocked(s, s->undoing.name);
    }
}
