#include "api/shard/catalogue.h"

#include <stdlib.h>

static uint64_t last_version(const struct bytes *page)
{
    uint64_t version = 0;

    for (struct cursor in = cursor_of(page->base, page->len); in.left > 0 && !in.failed;) {
        version = catalogue_entry_take(&in).version;
    }
    return version;
}

int catalogue_copy(const struct shard_call *call, enum ticket_kind kind, unsigned from, unsigned to,
                   uint64_t after)
{
    struct command *c = calloc(1, sizeof *c);
    struct query q = {QUERY_CATALOGUE, .seq = after};
    struct shard_call source = *call;
    struct bytes page = {0};
    int rc;

    if (c == NULL) {
        return problem_set(call->problem, PROBLEM_OVERLOADED, "%s", "");
    }
    c->type = COMMAND_CATALOGUE;
    source.authoritative = true;
    while ((rc = shard_query(&source, from, kind, &q, &page)) == 0 && page.len > 0) {
        c->payload = slice_of_bytes(&page);
        rc = shard_command(call, to, c, NULL);
        if (rc != 0) {
            break;
        }
        q.seq = last_version(&page);
        bytes_clear(&page);
    }
    bytes_release(&page);
    free(c);
    return rc;
}

/* A stale version only makes the shard receive some entries twice. */
static int catch_up(const struct shard_call *call, enum ticket_kind kind, unsigned shard)
{
    struct shard_state state;

    return shard_read_state(call, shard, TICKET_STALE_QUERY, &state) != 0
               ? -1
               : catalogue_copy(call, kind, SHARD_HOME, shard, state.catalogue_version);
}

static int push_to(struct shard_call *call, unsigned shard, void *context)
{
    (void)context;
    return catch_up(call, TICKET_QUERY, shard);
}

uint64_t catalogue_push(const struct shard_call *call)
{
    struct shard_call part = shard_call_part(call, 2);
    struct problem ignored;

    part.problem = &ignored;
    return shards_fan_out(&part, shards_all(call->topology) & ~SHARD_BIT(SHARD_HOME), push_to,
                          NULL);
}

/* A linearizable read would add a barrier to the home shard's log each time. */
int catalogue_poll(const struct shard_call *call)
{
    return catch_up(call, TICKET_STALE_QUERY, SHARD_LOCAL);
}
