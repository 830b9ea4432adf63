#include "statemachine/features/reopening/reopening.h"

#include <sys/param.h>

enum { REJECTIONS_READ_MAX = 2000, WAIVED_PAGE_MAX = 1000 }; /* for one page */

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

static int append_waived(const struct state *s, struct waived waived, struct bytes *out,
                         struct fault *fault)
{
    char amount[AMOUNT_TEXT_MAX];
    struct record r;

    if (state_record(s, waived.seq, &r, fault) != 0) {
        return -1;
    }
    money_format(r.requested_minor, r.scale, amount);
    bytes_append_u8(out, 1);
    rejection_append(out, &(struct rejection){true, r.type, waived.check, r.at_ms, r.principal,
                                              record_id_stem(&r), r.player, r.currency,
                                              slice_of(amount)});
    return 0;
}

static int list_waived(const struct state *s, const struct query *q, struct bytes *out,
                       struct fault *fault)
{
    struct waived page[WAIVED_PAGE_MAX + 1];
    unsigned limit = MIN(q->limit, WAIVED_PAGE_MAX);
    int n = state_list_waived(s, q->seq, page, limit + 1, fault);

    for (int i = 0; i < MIN(n, (int)limit); i++) {
        if (append_waived(s, page[i], out, fault) != 0) {
            return -1;
        }
    }
    bytes_append_u8(out, 0);
    bytes_append_u64(out, n > (int)limit ? page[limit].seq : 0);
    return n < 0 ? -1 : 0;
}

int query_reopening(struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                    struct fault *fault)
{
    reopening_append(out, &s->reopening);
    int rc = q->type == QUERY_WAIVED ? list_waived(s, q, out, fault)
             : q->limit > 0          ? list_rejections(s, q, out, fault)
                                     : 0;

    a->payload = slice_of_bytes(out);
    return rc;
}

/* A dialect's balance call (QUERY_WALLET) waits even in the resend phase. It also checks a token,
 * so its success would let a game resume. */
bool query_must_wait(const struct state *s, const struct query *q)
{
    return state_is_resending(s) ? q->type == QUERY_WALLET || query_asks_if_open(q)
                                 : state_is_reopening(s) && query_serves_game(q);
}
