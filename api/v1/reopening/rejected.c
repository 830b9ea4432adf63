/* GET /v1/cluster/rejected and /waived: the transactions that a reopening cluster has not been able
 * to book, and those that it has booked although they failed a check. */
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/render.h"
#include "api/v1/reopening/handlers.h"
#include "statemachine/types/reopening/rejection.h"

constexpr int PAGE_DEFAULT = 100;

static void write_rejection(struct writer *w, struct rejection r)
{
    writer_open_map(w);
    writer_put_string(w, "type", command_type_name(r.type));
    writer_put_text(w, "principal", r.principal);
    writer_put_text(w, "id", r.id);
    writer_put_given(w, "player", r.player);
    writer_put_given(w, "currency", r.currency);
    writer_put_given(w, "amount", r.amount);
    writer_put_string(w, "cause", verdict_code(r.cause));
    render_put_time(w, "at", r.at_ms);
    writer_close_map(w);
}

static void write_page(struct exchange *x, enum query_type type, struct cursor *in)
{
    const struct reopening state = reopening_take(in);
    struct writer *w = &x->w;

    writer_open_map(w);
    routing_put_shard(x);
    if (type == QUERY_REOPENING) {
        writer_put_u64(w, "unresolved", state.unresolved);
        writer_put_bool(w, "overflowed", state.overflowed);
    }
    writer_key(w, "transactions");
    writer_open_list(w);
    while (cursor_u8(in) == 1) {
        write_rejection(w, rejection_take(in));
    }
    writer_close_list(w);
    uint64_t next = cursor_u64(in);

    render_put_nonzero(w, "next", next);
    writer_close_map(w);
}

static int list(struct exchange *x, enum query_type type)
{
    struct query q = {.type = type, .limit = PAGE_DEFAULT};
    const struct parameter parameters[] = {
        {"from", PARAMETER_NUMBER, &q.seq},
        {"limit", PARAMETER_LIMIT, &q.limit},
    };
    struct ticket *held;
    struct answer a;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    write_page(x, type, &in);
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "The list is malformed.") : 0;
}

int handle_rejected(struct exchange *x)
{
    return list(x, QUERY_REOPENING);
}

int handle_waived(struct exchange *x)
{
    return list(x, QUERY_WAIVED);
}
