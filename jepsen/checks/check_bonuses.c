/* Decides bonuses a second time, in ledger order: grants, the bonus part of each bet and win,
 * conversion, forfeit and expiry.
 *
 * As in the workload, each round has one bet, each win names its bet, every game counts in full,
 * and a withdrawal forfeits. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "jepsen/checks/check_private.h"

struct tracked {
    enum bonus_state state;
    wide_sum value_minor, lacking_minor; /* lacking: required less wagered */
    int64_t cap_minor;
    uint64_t expires_at_ms;
    bool bonus_first;
};

/* What an entry has done to a bonus. */
struct share {
    uint64_t grant_seq;
    wide_sum change_minor; /* of its value; zero once the entry is rolled back */
    wide_sum bonus_stake_minor;
};

struct bonuses {
    struct checking *k;
    struct tracked *by_seq; /* of the grant; [0] stands for no bonus */
    struct share *shares;   /* by seq, likewise */
    uint64_t *newest;       /* for each account: the seq of its last grant with wagering */
    struct record now;
};

static void require(const struct bonuses *all, bool ok, uint64_t other_seq, const char *why)
{
    check_require(all->k, &all->now, ok, other_seq, why);
}

static wide_sum funds_of(const struct tracked *b)
{
    return b->state == BONUS_ACTIVE ? MAX(b->value_minor, 0) : 0;
}

static wide_sum cash_of(const struct tracked *b)
{
    wide_sum minor = b->state == BONUS_CONVERTED ? MAX(b->value_minor, 0) : 0;

    return b->cap_minor > 0 ? MIN(minor, b->cap_minor) : minor;
}

/* The seq of an earlier entry of the same principal, or 0. */
static uint64_t earlier(const struct bonuses *all, struct slice id)
{
    size_t slot = 0;
    uint64_t seq = ledger_find(all->k->l, all->now.principal, id, false, &slot);

    return seq < all->now.seq ? seq : 0;
}

static struct record record_at(const struct bonuses *all, uint64_t seq)
{
    struct record r = {0};

    if (seq != 0 && seq < all->now.seq) {
        ledger_record(all->k->l, seq, &r);
    }
    return r;
}

/* Each of the next four returns what the entry must do if it is applied. */

static struct share judge_grant(struct bonuses *all, uint64_t active)
{
    const struct record *r = &all->now;
    bool in_debt = record_at(all, r->previous).debt_minor > 0;

    require(all, r->verdict == (in_debt ? VERDICT_PLAYER_IN_DEBT : VERDICT_APPLIED), r->previous,
            "debt alone decides a grant");
    if (r->verdict == VERDICT_APPLIED) {
        require(all, active == 0 || r->terms.wagering == 0, active, "a bonus was active");
        all->by_seq[r->seq] = (struct tracked){
            BONUS_ACTIVE, .lacking_minor = (wide_sum)r->requested_minor * r->terms.wagering,
            r->terms.max_conversion.digits, r->at_ms + UINT64_C(1000) * r->terms.expires_s,
            r->terms.bonus_first};
    }
    return (struct share){r->seq, r->requested_minor, 0};
}

static struct share judge_bet(const struct bonuses *all, uint64_t active)
{
    const struct record *r = &all->now, before = record_at(all, r->previous);
    const struct tracked *b = &all->by_seq[active];
    wide_sum cash =
        (wide_sum)before.balance_minor - before.debt_minor - all->k->facts[r->seq - 1].held_minor;
    wide_sum lacking = MAX(r->requested_minor - MAX(cash, 0), 0);
    wide_sum usable = before.debt_minor == 0 ? funds_of(b) : 0;
    wide_sum part = MIN(usable, b->bonus_first ? r->requested_minor : lacking);
    enum verdict verdict = lacking <= usable        ? VERDICT_APPLIED
                           : lacking <= funds_of(b) ? VERDICT_BONUS_RESTRICTED
                                                    : VERDICT_INSUFFICIENT_FUNDS;

    require(all, active == 0 || r->verdict == verdict || r->verdict == VERDICT_ROLLED_BACK,
            r->previous, "cash and bonus funds decide otherwise");
    return (struct share){active, -part, part};
}

static struct share judge_win(const struct bonuses *all)
{
    uint64_t seq = earlier(all, all->now.bet);
    const struct share *bet = &all->shares[seq];
    int64_t stake_minor = record_at(all, seq).amount_minor;
    wide_sum product = all->now.requested_minor * bet->bonus_stake_minor;

    return (struct share){bet->grant_seq, stake_minor > 0 ? product / stake_minor : 0, 0};
}

static struct share judge(struct bonuses *all, uint64_t active)
{
    const struct record *r = &all->now;
    struct share *original = &all->shares[earlier(all, r->original)], undone = *original;

    switch (r->type) {
    case COMMAND_BONUS_GRANT:
        return judge_grant(all, active);
    case COMMAND_BET:
        return judge_bet(all, active);
    case COMMAND_WIN:
        return judge_win(all);
    case COMMAND_ROLLBACK:
        *original = r->verdict == VERDICT_APPLIED ? (struct share){0} : undone;
        return (struct share){undone.grant_seq, -undone.change_minor, -undone.bonus_stake_minor};
    case COMMAND_BONUS_END:
        require(all, active != 0 && active == earlier(all, r->original), 0,
                "its bonus was not active");
        return (struct share){.grant_seq = active};
    default:
        return (struct share){.grant_seq = r->type == COMMAND_WITHDRAW ? active : 0};
    }
}

static wide_sum posted_to_funds(const struct record *r)
{
    wide_sum minor = 0;

    for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
        minor += p->credit.kind == ACCOUNT_BONUS ? p->amount_minor : 0;
        minor -= p->debit.kind == ACCOUNT_BONUS ? p->amount_minor : 0;
    }
    return minor;
}

static void apply(struct bonuses *all, struct share s)
{
    const struct record *r = &all->now;
    struct tracked *b = &all->by_seq[s.grant_seq];
    const struct tracked before = *b;
    bool grants = r->type == COMMAND_BONUS_GRANT;

    all->shares[r->seq] = r->type == COMMAND_ROLLBACK ? (struct share){0} : s;
    b->value_minor += s.change_minor;
    b->lacking_minor -= s.bonus_stake_minor;
    if (b->state == BONUS_ACTIVE && (r->type == COMMAND_BONUS_END || r->type == COMMAND_WITHDRAW)) {
        b->state = r->at_ms < b->expires_at_ms ? BONUS_FORFEITED : BONUS_EXPIRED;
    } else if (b->state == BONUS_ACTIVE && b->lacking_minor <= 0) {
        b->state = BONUS_CONVERTED;
    }
    require(all, posted_to_funds(r) == funds_of(b) - funds_of(&before), s.grant_seq,
            "the bonus funds changed by the wrong amount");
    require(all, r->bonus.id.len == 0 || r->bonus.state == b->state, s.grant_seq,
            "its bonus should be in another state");
    all->k->facts[r->seq - 1].from_bonus_minor =
        (int64_t)(cash_of(b) - cash_of(&before) - (grants ? 0 : s.change_minor));
}

/* A forfeit may fail only for a bonus that was not yet granted, or that ends in another way. */
static void judge_rejected_forfeit(const struct bonuses *all, uint32_t call)
{
    const struct history *h = all->k->h;
    const struct call *c = &h->calls[call];
    struct slice error = history_text(h, c->error);
    struct slice id = history_text(h, h->parts[c->first_part].original);
    size_t slot = 0;
    uint64_t seq = ledger_find(all->k->l, history_text(h, c->provider), id, false, &slot);

    if (all->by_seq[seq].state != 0 &&
        (slice_is(error, "unknown_bonus")
             ? all->k->facts[seq - 1].known_ns < c->invoked_ns
             : slice_is(error, "invalid_state") && all->by_seq[seq].state == BONUS_ACTIVE)) {
        anomaly_tell(all->k, ANOMALY_WRONG_REFUSAL, call, NOBODY, seq, 0,
                     "the forfeit of %.*s was rejected with %.*s for no reason", (int)id.len,
                     id.base, (int)error.len, error.base);
    }
}

void check_bonuses(struct checking *k)
{
    struct bonuses all = {k, calloc(k->l->n + 1, sizeof *all.by_seq),
                          calloc(k->l->n + 1, sizeof *all.shares),
                          calloc(k->l->n_accounts + 1, sizeof *all.newest), .now.seq = 0};
    const struct record *r = &all.now;

    if (all.by_seq == NULL || all.shares == NULL || all.newest == NULL) {
        fputs("out of memory while checking\n", stderr);
        abort();
    }
    for (uint64_t seq = 1; seq <= k->l->n; seq++) {
        uint64_t *newest = &all.newest[k->l->account_of[seq - 1]];
        uint64_t active = all.by_seq[*newest].state == BONUS_ACTIVE ? *newest : 0;

        ledger_record(k->l, seq, &all.now);
        require(&all,
                active == 0 || r->at_ms < all.by_seq[active].expires_at_ms ||
                    r->type == COMMAND_BONUS_END,
                active, "the bonus should have expired first");
        struct share s = judge(&all, active);

        if (r->verdict == VERDICT_APPLIED) {
            apply(&all, s);
            *newest = all.by_seq[seq].state == BONUS_ACTIVE ? seq : *newest;
        }
    }
    for (uint32_t i = 0; i < k->h->n_calls; i++) {
        if (k->h->calls[i].f == FN_FORFEIT && k->h->calls[i].end == END_FAIL) {
            judge_rejected_forfeit(&all, i);
        }
    }
    free(all.by_seq);
    free(all.shares);
    free(all.newest);
}
