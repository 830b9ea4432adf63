/* Decides chargebacks, debt, settle-once and provisional wins a second time, in ledger order.
 *
 * Debt is checked by two invariants that together determine it: balance less debt changes by the
 * full amount of a transaction, and a player in debt has no money besides what is held.
 *
 * As in the workloads, a player has one currency, and the reports of a payment share one owner
 * (ledger_owner). A round that staff settle has one bet, and that bet's id as its name. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "jepsen/checks/check_private.h"

/* What later entries have done to an entry. */
struct fate {
    uint64_t won_by;           /* bet: seq of its win, unless that was rolled back */
    uint64_t reversed_by;      /* bet, win */
    bool is_voided;            /* bet: staff have reversed it */
    wide_sum refunded_minor;   /* deposit: the refunds among the next */
    wide_sum taken_minor;      /* deposit: chargebacks and refunds that were not reversed */
    int64_t provisional_minor; /* bet: what a settle has paid for its round */
    bool takes_rest;           /* chargeback, refund: requested without an amount */
};

struct disputes {
    struct checking *k;
    struct fate *fates; /* by seq; [0] stands for entries that do not exist */
    struct record now;
};

static void violation(const struct disputes *d, uint64_t other_seq, const char *why)
{
    const struct record *r = &d->now;

    anomaly_tell(d->k, ANOMALY_BROKEN_RULE, NOBODY, NOBODY, other_seq, r->seq,
                 "%s %.*s of %.*s is %s: %s", command_type_name(r->type), (int)r->id.len,
                 r->id.base, (int)r->principal.len, r->principal.base, verdict_code(r->verdict),
                 why);
}

static void expect(const struct disputes *d, enum verdict verdict, uint64_t other_seq,
                   const char *why)
{
    if (d->now.verdict != verdict) {
        violation(d, other_seq, why);
    }
}

/* The earlier applied entry of this principal and player with the id; all zero if there is none. */
static struct record find_applied(const struct disputes *d, struct slice id)
{
    size_t slot = 0;
    uint64_t seq = ledger_find(d->k->l, ledger_owner(&d->now), id, false, &slot);
    struct record r;

    if (seq != 0 && seq < d->now.seq) {
        ledger_record(d->k->l, seq, &r);
        if (r.verdict == VERDICT_APPLIED && slice_equal(r.player, d->now.player)) {
            return r;
        }
    }
    return (struct record){0};
}

static void check_settles(const struct disputes *d, uint64_t bet_seq)
{
    const struct fate *bet = &d->fates[bet_seq];
    uint64_t settled_by = bet->won_by != 0 ? bet->won_by : bet->reversed_by;

    if (bet->won_by == 0 && bet->is_voided) {
        settled_by = 0; /* a win is held, and the provider's rollback follows the void */
    }
    if (settled_by != 0) {
        expect(d, VERDICT_ALREADY_SETTLED, settled_by, "its bet was already settled");
    } else {
        expect(d, VERDICT_APPLIED, bet_seq, "its bet was open");
    }
}

static void check_win(const struct disputes *d)
{
    struct record bet = find_applied(d, d->now.bet);

    if (d->now.bet.len == 0 || d->now.verdict == VERDICT_ROLLED_BACK) {
        return;
    }
    if (bet.type != COMMAND_BET) {
        expect(d, VERDICT_INVALID_BET, 0, "it names no applied bet");
        return;
    }
    check_settles(d, bet.seq);
    if (d->now.verdict == VERDICT_APPLIED) {
        d->fates[bet.seq].won_by = d->now.seq;
    }
}

/* The player has the larger of a win and its bet's settle. */
static int64_t beyond_settle(const struct disputes *d, const struct record *win)
{
    return MAX(win->amount_minor - d->fates[find_applied(d, win->bet).seq].provisional_minor, 0);
}

static void check_provisional(const struct disputes *d)
{
    struct record bet = find_applied(d, d->now.round);
    struct fate *fate = &d->fates[bet.seq];

    if (bet.type != COMMAND_BET) {
        violation(d, 0, "its round has no applied bet");
    } else if (fate->won_by != 0 || fate->provisional_minor != 0) {
        violation(d, bet.seq, "its round was already paid");
    } else {
        fate->provisional_minor = d->now.amount_minor;
    }
}

/* This and the following checks return the change of balance less debt if the entry is applied. */
static int64_t check_rollback(const struct disputes *d)
{
    struct record original = find_applied(d, d->now.original);
    struct fate *fate = &d->fates[original.seq];

    if (d->now.reinstates) { /* check_held.c */
        fate->reversed_by = 0;
        fate->is_voided = false;
        return -original.amount_minor;
    }
    if (original.type == COMMAND_BET && slice_is(original.principal, STRICT_PROVIDER)) {
        check_settles(d, original.seq);
    } else if (original.type == COMMAND_WIN || original.type == COMMAND_BET) {
        expect(d, VERDICT_APPLIED, original.seq, "it can always be rolled back");
    }
    fate->is_voided &= d->now.verdict != VERDICT_APPLIED;
    if (d->now.verdict != VERDICT_APPLIED || fate->reversed_by != 0) {
        return 0;
    }
    fate->reversed_by = d->now.seq;
    fate->is_voided = d->now.actor.len > 0;
    if (original.type != COMMAND_WIN) {
        return original.amount_minor;
    }
    d->fates[find_applied(d, original.bet).seq].won_by = 0;
    return -beyond_settle(d, &original);
}

static int64_t check_chargeback(const struct disputes *d)
{
    const struct record *r = &d->now;
    struct record deposit = find_applied(d, r->original);
    wide_sum left_minor = deposit.amount_minor - d->fates[deposit.seq].taken_minor;
    /* A bank can dispute what was refunded, and the two reports come in any order. */
    wide_sum refunded_minor = d->fates[deposit.seq].refunded_minor;
    wide_sum most_minor = r->type == COMMAND_CHARGEBACK ? left_minor + refunded_minor
                                                        : deposit.amount_minor - refunded_minor;
    size_t slot = 0;
    uint64_t reversal = ledger_find(d->k->l, ledger_owner(r), r->id, true, &slot);

    if (reversal != 0 && reversal < r->seq) {
        expect(d, VERDICT_ROLLED_BACK, reversal, "its reversal came first");
    } else if (deposit.type != COMMAND_DEPOSIT) {
        expect(d, VERDICT_INVALID_DEPOSIT, 0, "it names no applied deposit");
    } else if (left_minor > 0 && d->fates[r->seq].takes_rest && r->requested_minor != left_minor) {
        violation(d, deposit.seq, "it does not take the rest of the deposit");
    } else if (r->requested_minor == 0 || r->requested_minor > most_minor) {
        expect(d, VERDICT_EXCEEDS_DEPOSIT, deposit.seq, "it exceeds the deposit");
    } else {
        expect(d, VERDICT_APPLIED, deposit.seq, "the deposit covers it");
    }
    if (r->verdict == VERDICT_APPLIED) {
        d->fates[deposit.seq].taken_minor += r->requested_minor;
        d->fates[deposit.seq].refunded_minor += r->type == COMMAND_REFUND ? r->requested_minor : 0;
    }
    return -r->requested_minor;
}

/* check_answers.c detects a second reversal. */
static int64_t check_reversal(const struct disputes *d)
{
    struct record original = find_applied(d, d->now.original);

    if (d->now.verdict == VERDICT_TOMBSTONE) {
        if (original.seq != 0) {
            violation(d, original.seq, "its original was applied");
        }
        return 0;
    }
    if (original.type != COMMAND_CHARGEBACK && original.type != COMMAND_REFUND) {
        violation(d, original.seq, "it names no applied chargeback or refund");
    }
    struct fate *deposit = &d->fates[find_applied(d, original.original).seq];

    deposit->taken_minor -= original.requested_minor;
    deposit->refunded_minor -= original.type == COMMAND_REFUND ? original.requested_minor : 0;
    return original.requested_minor;
}

static int64_t check_entry(const struct disputes *d)
{
    const struct record *r = &d->now;
    bool strict = slice_is(r->principal, STRICT_PROVIDER);

    if (r->type == COMMAND_CHARGEBACK || r->type == COMMAND_REFUND) {
        return check_chargeback(d);
    }
    if (r->type == COMMAND_REVERSAL) {
        return check_reversal(d);
    }
    if (r->type == COMMAND_ROLLBACK) {
        return check_rollback(d);
    }
    if (r->type == COMMAND_WIN && strict) {
        check_win(d);
        return beyond_settle(d, r);
    }
    if (r->type == COMMAND_SETTLE) {
        check_provisional(d);
    }
    if (r->type == COMMAND_WIN_RELEASE) {
        return 0;
    }
    return r->debit.kind == ACCOUNT_PLAYER ? -r->amount_minor : r->amount_minor;
}

static void check_debt(const struct disputes *d, int64_t change_minor)
{
    const struct record *r = &d->now;
    int64_t held_minor = d->k->facts[r->seq - 1].held_minor;
    bool applied = r->verdict == VERDICT_APPLIED;
    struct record before = {0};

    if (r->previous != 0) {
        ledger_record(d->k->l, r->previous, &before);
    }
    if ((wide_sum)r->balance_minor - r->debt_minor !=
        (wide_sum)before.balance_minor - before.debt_minor + (applied ? change_minor : 0)) {
        violation(d, r->previous, "balance less debt changed by the wrong amount");
    } else if (applied && r->balance_minor < held_minor) {
        violation(d, r->previous, "it took money held for a withdrawal or a review");
    } else if (applied && r->debt_minor > 0 && r->balance_minor > held_minor) {
        violation(d, r->previous, "available money did not repay the debt");
    }
}

static void check_available(struct checking *k, const struct part *p)
{
    char text[AMOUNT_TEXT_MAX];
    struct record r;
    wide_sum minor;

    ledger_record(k->l, p->seq, &r);
    minor = (wide_sum)r.balance_minor - r.debt_minor - k->facts[p->seq - 1].held_minor;
    money_format(minor > 0 ? minor : 0, r.scale, text);
    if (!slice_is(history_text(k->h, p->got_available), text)) {
        anomaly_tell(k, ANOMALY_WRONG_ANSWER, p->call, NOBODY, p->seq, 0,
                     "the response to %.*s should show %s as available", (int)r.id.len, r.id.base,
                     text);
    }
}

void check_disputes(struct checking *k)
{
    struct disputes d = {.k = k, .fates = calloc(k->l->n + 1, sizeof *d.fates)};
    /* Unbalanced books, or money that has moved twice, are reported once, not again for each entry
     * that they affect. */
    bool balanced = k->check->counts[ANOMALY_BOOKS] + k->check->counts[ANOMALY_BROKEN_CHAIN] +
                        k->check->counts[ANOMALY_DECIDED_TWICE] ==
                    0;

    if (d.fates == NULL) {
        fputs("out of memory while checking\n", stderr);
        abort();
    }
    for (size_t i = 0; i < k->h->n_parts; i++) {
        const struct part *p = &k->h->parts[i];

        if (p->answered && p->seq <= k->l->n && !fn_is_read(k->h->calls[p->call].f)) {
            d.fates[p->seq].takes_rest = p->amount.len == 0;
            if (p->got_available.len > 0) {
                check_available(k, p);
            }
        }
    }
    for (uint64_t seq = 1; balanced && seq <= k->l->n; seq++) {
        ledger_record(k->l, seq, &d.now);
        if (!slice_is(d.now.gateway, UNALLOCATED_GATEWAY)) {
            check_debt(&d, check_entry(&d) + k->facts[seq - 1].from_bonus_minor);
        }
    }
    free(d.fates);
}
