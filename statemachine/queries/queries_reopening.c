#include "statemachine/queries/queries_reopening.h"

#include "statemachine/state/reopening/state_reopening.h"

enum { REJECTIONS_READ_MAX = 10000 }; /* for one page */

static int list_rejections(const struct state *s, const struct query *q, struct bytes *out,
                           struct fault *fault)
{
    uint64_t number = q->seq == 0 ? 1 : q->seq;
    uint64_t last = s->reopening.unresolved == 0 ? 0 : s->reopening.listed;

    for (unsigned read = 0, shown = 0;
         number <= last && shown < q->limit && read < REJECTIONS_READ_MAX; number++, read++) {
        struct rejection r;

        if (state_rejection(s, number, &r, fault) != 0) {
            return -1;
        }
        if (!r.resolved) {
            bytes_append_u8(out, 1);
            rejection_append(out, &r);
            shown++;
        }
    }
    bytes_append_u8(out, 0);
    bytes_append_u64(out, number <= last ? number : 0);
    return 0;
}

int query_reopening(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    reopening_append(&m->records, &m->state.reopening);
    int rc = q->limit == 0 ? 0 : list_rejections(&m->state, q, &m->records, fault);

    a->payload = slice_of_bytes(&m->records);
    return rc;
}

/* A dialect's balance call also checks a token, and so resumes a game. */
bool query_must_wait(const struct state *s, const struct query *q)
{
    return state_is_resending(s) ? q->type == QUERY_WALLET
                                 : state_is_reopening(s) && query_serves_game(q);
}
