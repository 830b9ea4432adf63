/* Implements previews (dry_run) and the limit max_write_off; preview.h has the contract.
 *
 * A preview reserves nothing, so the real request can have another result if a command comes in
 * between. max_write_off closes that gap for write-offs, because its check and the booking are one
 * command. The limit applies to each currency separately. An approval does not store the limit,
 * because the approver gives a limit of their own. The retry of a request that already awaits
 * approval is never refused by the limit, so that the sender learns that the request still waits.
 *
 * If the request would need approval, the preview says so, and shows what the approval would do.
 * While a restored cluster reopens, a real request that fails is often just told to retry
 * (`deferred`). Its preview shows the cause instead. command_has_preview tells which commands are
 * previewed in this way. */
#include "statemachine/preview.h"

#include "statemachine/features/approval/approval.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/rules/book.h"
#include "statemachine/types/command_fields.h"
#include "statemachine/types/staff/effects.h"

struct preview {
    struct effect_on_funds effects[BALANCES_MAX];
    unsigned n_effects;
    bool needs_approval;
    bool is_waiting;     /* it repeats a request whose approval is pending */
    struct slice player; /* lasts until the command ends */
};

/* Begins an effect for each currency in which the player has a record after `seq`. */
static void list_currencies(const struct state *s, uint64_t seq, struct preview *p)
{
    struct record r;

    while (seq < s->seq) {
        unsigned i = 0;

        TRY(state_record, s, ++seq, &r);
        while (i < p->n_effects && !slice_is(r.currency, p->effects[i].currency)) {
            i++;
        }
        if (i == p->n_effects && i < BALANCES_MAX && r.player.len > 0) {
            assert(r.currency.len <= CURRENCY_CODE_MAX);
            p->player = exit_copy(s, r.player);
            p->effects[p->n_effects++].scale = r.scale;
            memcpy(p->effects[i].currency, r.currency.base, r.currency.len);
        }
    }
}

/* Fills `minor` with the player's funds in the currency. Returns the balance of house:shortfall. */
static wide_sum read_funds(const struct state *s, struct slice player, const char *currency,
                           int64_t minor[static FUND_KINDS])
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("shortfall")};
    wide_sum house_minor;
    struct purse purse;

    TRY(state_purse, s, player, slice_of(currency), &purse);
    minor[FUND_AVAILABLE] = purse_available(&purse);
    minor[FUND_HELD] = purse_held(&purse);
    minor[FUND_BONUS] = purse_bonus_balance(s, &purse).funds_minor;
    minor[FUND_DEBT] = purse.debt_minor;
    TRY(state_balance, s, house, slice_of(currency), &house_minor);
    return house_minor;
}

/* Reads the funds with the draft, drops the draft, and reads them again. What house:shortfall has
 * lost in between is the write-off. */
static void measure_and_drop(struct state *s, const struct draft *draft, struct preview *p)
{
    list_currencies(s, draft->seq, p);
    for (struct effect_on_funds *e = p->effects; e < p->effects + p->n_effects; e++) {
        e->written_off_minor = -read_funds(s, p->player, e->currency, e->after_minor);
    }
    draft_drop(s, draft);
    for (struct effect_on_funds *e = p->effects; e < p->effects + p->n_effects; e++) {
        e->written_off_minor += read_funds(s, p->player, e->currency, e->before_minor);
    }
}

/* Decides the command in a draft, notes its effects on the player's funds in *p, and drops the
 * draft. *d is then the answer to a dry run, still without those effects.
 *
 * The rule runs up to three times, all in that one draft:
 * 1. `decide` runs the command as the real call, with dry_run cleared. Usually that is all.
 * 2. If the real call would wait for approval, it has moved no money, and there is nothing to
 *    measure. Staff want to see what the approval would do, so `execute` runs the command again
 *    without the allowance.
 * 3. During a reopening, the real call gets `deferred` in place of its rejection. A dry run is to
 *    show the cause, so `execute` runs the command once more, now with dry_run set.
 *
 * A draft covers only the tables and the ledger's head. The state of the reopening and the head of
 * the audit log lie outside it, so they are saved and put back here. */
static void try_out(rule_fn *decide, rule_fn *execute, struct state *s, const struct command *c,
                    struct preview *p, struct decision *d)
{
    const struct reopening reopening = s->reopening;
    const struct action_head actions = s->actions;
    const uint64_t n_approvals = approval_count(s);
    struct command real = *c;
    struct draft draft;

    real.dry_run = false;
    if (!is_legacy(s, LEGACY_PREVIEWS_CLAIM) &&
        (command_spec_fields(command_spec(c->type)) & BIT(KEY_CLAIM_EPOCH))) {
        real.claim_epoch = UINT32_MAX; /* a claim would bind the id to this shard for good */
    }
    s->expected = NULL; /* a rule uses up the keys that were made ahead */
    draft_begin(s, &draft);
    decide(s, &real, d);
    p->needs_approval = d->verdict == VERDICT_PENDING;
    p->is_waiting = p->needs_approval && approval_count(s) == n_approvals;
    if (p->needs_approval && !MUTANT(s, MUTANT_PREVIEW_WAITS)) {
        *d = (struct decision){.verdict = VERDICT_APPLIED};
        real.if_revision = 0; /* the request for approval has raised the revision */
        execute(s, &real, d);
    }
    if (d->verdict == VERDICT_DEFERRED && c->dry_run) { /* a dry run gets the cause instead */
        *d = (struct decision){.verdict = VERDICT_APPLIED};
        execute(s, c, d);
    }
    if (s->seq > draft.seq) {
        decision_make_dry(s, d);
    }
    /* The record must outlive the steps below, which overwrite the state's buffers. */
    d->sealed = exit_copy(s, d->has_record ? d->sealed : slice_of(""));
    /* This follows every real command too, and may change the player's funds. */
    settle_hold_deferred(s);
    measure_and_drop(s, &draft, p);
    s->reopening = reopening;
    s->actions = actions;
    if (MUTANT(s, MUTANT_PREVIEW_AUDITED) && c->n_by > 0) {
        rules_write_action(s, c, d);
    }
}

/* Whether the command would write off more than `most` in any currency. The retry of a request that
 * awaits approval must learn that it still waits, so such a retry is never refused. */
static bool writes_off_more(const struct preview *p, struct decimal most)
{
    bool exceeds = false;

    for (const struct effect_on_funds *e = p->effects; e < p->effects + p->n_effects; e++) {
        const wide_sum unit = decimal_at_largest_scale((struct decimal){1, e->scale});

        exceeds |= e->written_off_minor > decimal_at_largest_scale(most) / unit;
    }
    return exceeds && decimal_is_given(most) && !p->is_waiting;
}

static struct slice encode_effects(const struct state *s, const struct preview *p)
{
    struct bytes *out = exit_buffer(s);

    bytes_append_u8(out, p->needs_approval);
    for (unsigned i = 0; i < p->n_effects; i++) {
        effect_append(out, &p->effects[i]);
    }
    return slice_of_bytes(out);
}

void preview_decide(rule_fn *decide, rule_fn *execute, struct state *s, const struct command *c,
                    struct decision *d)
{
    struct decision tried = {.verdict = VERDICT_APPLIED};
    struct command unbounded = *c;
    struct preview p = {.n_effects = 0};

    assert(command_has_preview(c, s->level) && s->layers.drafting == 0);
    /* An approval must not store the limit, because the approver gives a limit of their own. */
    unbounded.max_write_off = (struct decimal){0};
    try_out(decide, execute, s, &unbounded, &p, &tried);
    if (writes_off_more(&p, c->max_write_off)) {
        d->verdict = VERDICT_WRITES_OFF_MORE;
    } else if (c->dry_run) {
        *d = tried;
        if (verdict_is_success(d->verdict)) {
            d->payload = encode_effects(s, &p);
        }
    } else {
        decide(s, &unbounded, d);
    }
    d->dry_run = c->dry_run;
}
