#include "statemachine/queries/queries_reopening.h"

int query_reopening(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    (void)q;
    (void)fault;
    reopening_append(&m->records, &m->state.reopening);
    a->payload = slice_of_bytes(&m->records);
    return 0;
}

bool query_must_wait(const struct state *s, const struct query *q)
{
    return s->reopening.phase != CLUSTER_OPEN && query_serves_game(q);
}
