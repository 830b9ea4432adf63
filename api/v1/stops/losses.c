/* Lists each provider's loss of the day, with the ceilings that apply to it.
 *
 * Each shard counts its own loss and allows the whole max_loss, so the shards' rows are not added
 * up. Staff read this list in an incident. A shard that does not answer is therefore named in
 * `unanswered`, and the request fails only if no shard answers. */
#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "api/v1/stops/handlers.h"
#include "statemachine/types/stops/stop.h"

struct losses {
    enum ticket_kind kind;
    struct bytes rows[SHARDS_MAX + 1]; /* by shard */
    uint64_t unanswered;               /* a set of shards */
};

static int ask_shard(struct shard_call *call, unsigned shard, void *context)
{
    struct losses *l = context;

    return shard_query(call, shard, l->kind, &(struct query){.type = QUERY_LOSSES},
                       &l->rows[shard]);
}

static int read_losses(struct exchange *x, struct losses *l)
{
    struct ticket *held;
    struct answer a;

    if (x->topology != NULL) {
        const struct shard_call whole = routing_call(x), call = shard_call_part(&whole, 2);
        const uint64_t all = shards_all(x->topology);

        l->unanswered = shards_fan_out(&call, all, ask_shard, l);
        if (l->unanswered == all) {
            return -1;
        }
        x->problem = (struct problem){.status = 0};
        return 0;
    }
    if (reads_ask(x, l->kind, &(struct query){.type = QUERY_LOSSES}, &held, &a) != 0) {
        return -1;
    }
    bytes_append(&l->rows[SHARD_HOME], a.payload.base, a.payload.len);
    ticket_release(held);
    return 0;
}

static int write_shard(struct exchange *x, const struct losses *l, unsigned shard)
{
    for (struct cursor in = cursor_of(l->rows[shard].base, l->rows[shard].len); in.left > 0;) {
        const struct provider_loss loss = loss_take(&in);

        if (in.failed) {
            return problem_set(&x->problem, PROBLEM_INTERNAL, "A loss is malformed.");
        }
        writer_open_map(&x->w);
        writer_put_text(&x->w, "provider", loss.provider);
        writer_put_text(&x->w, "currency", loss.currency);
        writer_put_given(&x->w, "shard", routing_shard_name(x, shard));
        render_put_money(&x->w, "loss", loss.loss_minor, loss.scale);
        render_ceilings(&x->w, loss.ceilings, loss.scale);
        writer_close_map(&x->w);
    }
    return 0;
}

static int write_losses(struct exchange *x, const struct losses *l)
{
    writer_open_map(&x->w);
    writer_key(&x->w, "losses");
    writer_open_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        if (write_shard(x, l, shard) != 0) {
            return -1;
        }
    }
    writer_close_list(&x->w);
    writer_key(&x->w, "unanswered");
    writer_open_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        if (l->unanswered & SHARD_BIT(shard)) {
            writer_open_map(&x->w);
            writer_put_text(&x->w, "shard", routing_shard_name(x, shard));
            writer_close_map(&x->w);
        }
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}

int handle_loss_list(struct exchange *x)
{
    struct losses l = {.kind = TICKET_QUERY};
    const int rc =
        reads_consistency(x, &l.kind) != 0 || read_losses(x, &l) != 0 ? -1 : write_losses(x, &l);

    for (unsigned shard = 0; shard <= SHARDS_MAX; shard++) {
        bytes_release(&l.rows[shard]);
    }
    return rc;
}
