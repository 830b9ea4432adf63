/* COMMAND_MERGE: suspends the copies of a duplicate player, and retires a stray. */
#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/index.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/store/scan.h"

struct retirement {
    struct state *state;
    const struct command *command;
    struct decision *decision;
    struct fault *fault;
    struct command step;
};

static struct command *begin_step(struct retirement *r, enum command_type type)
{
    const struct command *c = r->command;

    r->step = (struct command){type,          c->origin,          c->principal, .player = c->player,
                               .key = c->key, .reason = c->reason};
    return &r->step;
}

/* A rejection becomes the decision of the retirement, which can be repeated. */
static int run_step(struct retirement *r, rule_fn *rule)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    int rc = rule(r->state, &r->step, &d, r->fault);

    if (d.verdict != VERDICT_APPLIED) {
        r->decision->verdict = d.verdict;
    }
    return rc;
}

static int release_win(struct retirement *r, uint64_t seq)
{
    char provider[ID_MAX], id[ID_MAX];
    struct entry_ref win;
    int64_t held_minor;

    if (state_record(r->state, seq, &win.record, r->fault) != 0 ||
        state_transaction_of(r->state, &win.record, &win.transaction, r->fault) != 1 ||
        state_held_minor(r->state, &win.record, &win.transaction, &held_minor, r->fault) != 0) {
        return -1;
    }
    if (!slice_equal(win.record.player, r->command->player) || held_minor == 0 ||
        win.transaction.rolled_by != 0) {
        return 0;
    }
    begin_step(r, COMMAND_WIN_RELEASE)->provider = id_copy(win.record.principal, provider);
    r->step.original = id_copy(win.record.id, id);
    return run_step(r, rules_win_release);
}

static int release_wins(struct retirement *r)
{
    struct index_key start = index_key(INDEX_HELD_WIN, r->command->player, slice_of(NULL), 0);
    struct bytes seqs = {0};
    struct slice key, value;
    struct scan scan;
    int rc;

    scan_open(&scan, &r->state->layers, TABLE_INDEX);
    scan_seek(&scan, (struct slice){start.bytes, INDEX_NAMES_BYTES});
    while ((rc = scan_next(&scan, &key, &value, r->fault)) == 1) {
        bytes_append_u64(&seqs, index_position(key));
    }
    scan_close(&scan);
    for (struct cursor in = cursor_of(seqs.base, seqs.len); rc == 0 && in.left > 0;) {
        rc = release_win(r, cursor_u64(&in));
    }
    bytes_release(&seqs);
    return rc;
}

static int cancel_withdrawal(struct retirement *r, uint64_t seq)
{
    char principal[ID_MAX], id[ID_MAX];
    struct record withdrawal;

    if (state_record(r->state, seq, &withdrawal, r->fault) != 0) {
        return -1;
    }
    begin_step(r, COMMAND_WITHDRAW_CANCEL)->principal = id_copy(withdrawal.principal, principal);
    r->step.original = id_copy(withdrawal.id, id);
    return run_step(r, rules_hold_end);
}

static int correct(struct retirement *r, struct slice code, int64_t minor, bool negative)
{
    struct currency *currency;
    char id[ID_MAX + 1];

    if (minor == 0) {
        return 0;
    }
    if (state_currency(r->state, code, &currency, r->fault) != 1) {
        return -1;
    }
    begin_step(r, COMMAND_CORRECTION)->id =
        id_for_next_record(r->state, r->command->player, "retire", id);
    r->step.currency = code;
    r->step.amount = (struct decimal){minor, currency->scale};
    r->step.negative = negative;
    return run_step(r, rules_money);
}

static int empty_purse(struct retirement *r, struct slice currency)
{
    struct slice player = r->command->player;
    struct purse purse;
    int rc = state_purse(r->state, player, currency, &purse, r->fault) < 0 ? -1 : 0;

    for (unsigned i = 0; rc == 0 && i < purse.n_holds; i++) {
        rc = cancel_withdrawal(r, purse.holds[i].seq);
    }
    if (rc != 0 || state_purse(r->state, player, currency, &purse, r->fault) < 0 ||
        correct(r, currency, purse.debt_minor, false) != 0) {
        return -1;
    }
    return correct(r, currency, purse.balance_minor, true);
}

static int retire(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    struct retirement r = {s, c, d, .fault = fault};
    char currency[ID_MAX];
    struct player p;

    s->adoption = &(struct adoption){.at_ms = s->clock_ms};
    int rc = bonus_forfeit_all(s, c->player, "merged", fault) != 0 ? -1 : release_wins(&r);

    for (unsigned i = 0; rc == 0 && d->verdict == VERDICT_APPLIED; i++) {
        if ((rc = state_player(s, c->player, &p, fault) == 1 ? 0 : -1) != 0 || i == p.n_held) {
            break;
        }
        rc = empty_purse(&r, id_copy(p.held[i], currency));
    }
    s->adoption = NULL;
    return rc;
}

/* The steps that return a payload, which is built apart because the money rules use s->spare. */
static int move_page(struct state *s, const struct command *c, uint64_t last_seq,
                     struct decision *d, struct fault *fault)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct bytes out = {0};
    enum merge_step step = cursor_u8(&in);
    int rc = step == MERGE_ADOPT     ? merge_adopt(s, c, in, &out, fault)
             : step == MERGE_COVER   ? merge_cover(s, c, in, &out, fault)
             : step == MERGE_COMPARE ? merge_explain(s, c, in, &out, fault)
             : step == MERGE_DECIDE
                 ? merge_decide(s, c, in, &out, fault)
                 : merge_export(s, c->player, last_seq, merge_position_take(&in), &out, fault);

    bytes_clear(&s->spare);
    bytes_append(&s->spare, out.base, out.len);
    bytes_release(&out);
    d->payload = slice_of_bytes(&s->spare);
    return rc;
}

/* MERGE_SUSPEND and MERGE_RESUME. */
static int update_status(struct state *s, const struct command *c, struct fault *fault)
{
    const struct slice data = {c->payload.base + 1, c->payload.len - 1};
    struct merge_status old, status;

    if (state_merge_status(s, c->player, &old, fault) < 0) {
        return -1;
    }
    if (c->payload.base[0] == MERGE_RESUME) {
        status = (struct merge_status){old.pass, .histories = data};
    } else {
        status =
            (struct merge_status){old.pass + 1, .undecided = data.len > 0 ? data : old.undecided};
    }
    state_put_merge_status(s, c->player, &status);
    return 0;
}

int rules_merge(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    enum merge_step step = (uint8_t)c->payload.base[0];
    struct player p;
    struct stray stray = {0};

    if (step == MERGE_REDIRECT) {
        state_put_placement(s, (struct placement){c->player, (uint8_t)c->payload.base[1]});
        return 0;
    }
    int sealed = state_sealed_stray(s, c->player, &stray, fault);
    int rc = sealed < 0 ? -1 : state_player(s, c->player, &p, fault);

    if (rc < 1 ||
        (step != MERGE_SEAL && sealed != (step == MERGE_EXPORT || step == MERGE_RETIRE))) {
        d->verdict = rc < 1 ? VERDICT_UNKNOWN_PLAYER : VERDICT_INVALID_STATE;
        return rc < 0 ? -1 : 0;
    }
    if (step == MERGE_EXPORT || step == MERGE_ADOPT || step == MERGE_DECIDE ||
        step == MERGE_COVER || step == MERGE_COMPARE) {
        return move_page(s, c, stray.last_seq, d, fault);
    }
    if (step == MERGE_RETIRE) {
        state_put_sealed_stray(s, c->player, (struct stray){stray.last_seq, true});
        return retire(s, c, d, fault);
    }
    if (step == MERGE_SEAL && !sealed) {
        state_put_sealed_stray(s, c->player, (struct stray){.last_seq = p.last_seq});
    }
    p.suspended = step != MERGE_RESUME;
    state_put_player(s, c->player, &p);
    return step == MERGE_SEAL ? 0 : update_status(s, c, fault);
}

int rules_check_suspension(const struct state *s, struct slice player, enum verdict *verdict,
                           struct fault *fault)
{
    struct player p;
    int rc = player.len == 0 || s->adoption != NULL ? 0 : state_player(s, player, &p, fault);

    if (rc == 1 && p.suspended) {
        *verdict = VERDICT_MERGING;
    }
    return rc < 0 ? -1 : 0;
}
