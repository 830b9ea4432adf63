#include "statemachine/rules/netting.h"

#include <assert.h>
#include <sys/param.h>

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

bool netting_decide(struct state *s, struct draft *draft, netted_steps *steps, void *context)
{
    bool nets = !is_legacy(s, LEGACY_NO_NETTING) && !MUTANT(s, MUTANT_SKIP_NETTING);
    struct netting n; /* `nets` is large and mostly unused, so it is not cleared */

    n.first_seq = s->seq + 1;
    n.provisional = n.measured = false;
    n.n_nets = 0;
    draft_begin(s, draft);
    bool succeeded = steps(context, nets ? &n : NULL);

    if (!succeeded || !n.provisional) {
        return succeeded;
    }
    draft_drop(s, draft);
    draft_begin(s, draft);
    n.measured = true;
    return steps(context, &n);
}
