#include "statemachine/rules/netting.h"

#include <assert.h>
#include <sys/param.h>

#include "statemachine/rules/rules_money.h"

static struct net *net_of(struct netting *n, struct slice currency)
{
    struct net *net = n->nets;

    while (net < n->nets + n->n_nets && !slice_is(currency, net->currency)) {
        net++;
    }
    if (net == n->nets + n->n_nets) {
        assert(n->n_nets < BALANCES_MAX); /* the player holds each of them */
        n->n_nets++;
        *net = (struct net){.uncovered_minor = 0};
        memcpy(net->currency, currency.base, currency.len);
    }
    return net;
}

void netting_measure(struct netting *n, struct slice currency, wide_sum change_minor)
{
    if (!n->measured && change_minor != 0) {
        net_of(n, currency)->uncovered_minor += change_minor;
    }
}

int64_t netting_uncovered(struct netting *n, struct slice currency, int64_t missing_minor)
{
    struct net *net = net_of(n, currency);
    int64_t uncovered_minor;

    n->provisional = true;
    if (!n->measured || net->uncovered_minor <= 0) {
        return 0;
    }
    uncovered_minor = (int64_t)MIN(net->uncovered_minor, missing_minor);
    net->uncovered_minor -= uncovered_minor;
    return uncovered_minor;
}

/* Whether record `seq` is a credit that is still held. */
static bool find_held(const struct state *s, uint64_t seq, struct entry_ref *credit)
{
    const struct record *r = &credit->record;

    TRY(state_record, s, seq, &credit->record);
    if (!r->held) {
        return false;
    }
    TRY(state_id_space, s, r->principal, r->player, &credit->ids);
    NEED(state_transaction, s, credit->ids, r->id, &credit->transaction);
    return credit->transaction.rolled_by == 0;
}

/* Releases the held credits in the first pass, whose draft is dropped. A release may pay less cash
 * than its amount, because a bonus takes its part. */
static void measure_releases(struct state *s, struct netting *n)
{
    struct entry_ref credit;

    assert(!n->measured);
    for (uint64_t seq = n->first_seq, last_seq = s->seq; seq <= last_seq; seq++) {
        if (find_held(s, seq, &credit)) {
            rules_release_step(s, &credit, n);
        }
    }
}

/* An operation with credits has one player and one currency. */
static void offset_loss(struct state *s, struct netting *n)
{
    struct entry_ref credit;
    const struct record *r = &credit.record;

    for (uint64_t seq = n->first_seq; seq <= s->seq && n->lost_minor > 0; seq++) {
        struct transaction *row = &credit.transaction;
        struct currency *currency;
        struct layers_key key;
        struct purse purse;

        if (!find_held(s, seq, &credit)) {
            continue;
        }
        row->offset_minor = (int64_t)MIN(n->lost_minor, r->amount_minor - row->prepaid_minor);
        n->lost_minor -= row->offset_minor;
        state_put_transaction(s, credit.ids, r->id, row);
        NEED(state_currency, s, r->currency, &currency);
        NEED(state_purse, s, r->player, r->currency, &purse);
        purse_use(&purse, LIMIT_LOSS, ALL_PERIODS, -row->offset_minor);
        purse_key(s, r->player, r->currency, &key);
        state_put_purse_at(s, &key, currency, purse.balance_minor, &purse);
    }
}

bool netting_decide(struct state *s, struct draft *draft, netted_steps *steps, void *context)
{
    const bool nets = !is_legacy(s, LEGACY_NO_NETTING) && !MUTANT(s, MUTANT_SKIP_NETTING);
    const bool nets_holds = !is_legacy(s, LEGACY_NETS_WITHOUT_HOLDS);
    struct netting n; /* `nets` is large and mostly unused, so it is not cleared */

    n.first_seq = s->seq + 1;
    n.provisional = n.measured = n.has_held = false;
    n.lost_minor = 0;
    n.n_nets = 0;
    draft_begin(s, draft);
    bool succeeded = steps(context, nets ? &n : NULL);

    if (succeeded && n.provisional) {
        if (n.has_held && nets_holds && !MUTANT(s, MUTANT_NO_COVER)) {
            measure_releases(s, &n);
        }
        draft_drop(s, draft);
        draft_begin(s, draft);
        n.measured = true;
        n.lost_minor = 0;
        succeeded = steps(context, &n);
    }
    if (succeeded && n.has_held && nets_holds && !MUTANT(s, MUTANT_ROOM_AT_RELEASE)) {
        offset_loss(s, &n);
    }
    return succeeded;
}
