/* Lists the refused requests of providers and gateways; refusals.h has the contract.
 *
 * The list helps staff to see why a transaction has not arrived, but is no record: an empty list
 * does not prove that no request came. A node forgets its refusals when it restarts, and drops old
 * ones when its bounded lists are full. The response's `since` accounts only for the restarts.
 *
 * The newest refusals come first, by each node's own clock. There is no cursor. Each node applies
 * the limit before the replies are merged, so `attempts` can be too low if the limit has left some
 * out.
 *
 * The node gathers its cluster's refusals over the peer connections, and those of other shards from
 * one node of each. That needs no leader. It waits up to 1 s for another node, and about 2 s for a
 * shard. */
#include "api/v1/lookups/refusals.h"

#include <stdlib.h>
#include <sys/param.h>

#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/lookups/broadcast.h"
#include "api/v1/render.h"

constexpr int LIMIT_DEFAULT = 100;

struct found {
    struct refusal refusal;
    unsigned shard;
    uint64_t node;
    size_t position; /* the sort's tie-breaker, which keeps one node's order within a millisecond */
};

/* Appends a node's refusals to `list`, as struct found. They borrow from the answer. */
static bool take_answer(void *list, unsigned shard, uint64_t node, struct cursor answer)
{
    struct bytes *found = list;
    struct found f = {.shard = shard, .node = node};

    while (refusal_take(&answer, &f.refusal)) {
        f.position = found->len;
        bytes_append(found, &f, sizeof f);
    }
    return true;
}

static int newest_first(const void *a, const void *b)
{
    const struct found *left = a, *right = b;

    if (left->refusal.at_ms != right->refusal.at_ms) {
        return left->refusal.at_ms < right->refusal.at_ms ? 1 : -1;
    }
    return (left->position > right->position) - (left->position < right->position);
}

/* Adds the attempts of the same request at other nodes to list[0], and zeroes their counts. */
static void merge_repeats(struct found *list, size_t n)
{
    struct refusal *first = &list->refusal;

    for (size_t i = 1; i < n; i++) {
        struct refusal *other = &list[i].refusal;

        if (slice_equal(other->facts, first->facts)) {
            first->count += other->count;
            first->first_at_ms = MIN(first->first_at_ms, other->first_at_ms);
            other->count = 0;
        }
    }
}

static void write_first(struct writer *w, const char *member, const struct refusal *r,
                        enum refusal_field_kind kind)
{
    struct refusal_field f;

    for (struct cursor in = cursor_of(r->fields.base, r->fields.len);
         refusal_field_take(&in, &f);) {
        if (f.kind == kind) {
            writer_put_text(w, member, f.value);
            return;
        }
    }
}

static void write_fields(struct writer *w, const struct refusal *r, bool of_response)
{
    struct refusal_field f;

    writer_key(w, of_response ? "response_fields" : "fields");
    writer_open_list(w);
    for (struct cursor in = cursor_of(r->fields.base, r->fields.len);
         refusal_field_take(&in, &f);) {
        if (f.kind != KEPT_KEY && (f.kind == KEPT_RESPONSE) == of_response) {
            writer_open_map(w);
            writer_put_text(w, "name", f.name);
            writer_put_text(w, "value", f.value);
            writer_close_map(w);
        }
    }
    writer_close_list(w);
}

static void write_refusal(struct exchange *x, const struct found *found)
{
    const struct refusal *r = &found->refusal;
    struct writer *w = &x->w;

    writer_open_map(w);
    writer_put_text(w, r->role == ROLE_GATEWAY ? "gateway" : "provider", r->principal);
    writer_put_text(w, "call", r->call);
    writer_put_bool(w, "authenticated", r->class != REFUSAL_UNAUTHENTICATED);
    write_first(w, "key", r, KEPT_KEY);
    write_first(w, "id", r, KEPT_ID);
    write_first(w, "player", r, KEPT_PLAYER);
    write_first(w, "round", r, KEPT_ROUND);
    write_fields(w, r, false);
    writer_put_u64(w, "status", r->status);
    writer_put_text(w, "code", r->code);
    writer_put_text(w, "detail", r->detail);
    write_fields(w, r, true);
    writer_put_u64(w, "attempts", r->count);
    render_put_time(w, "first_at", r->first_at_ms);
    render_put_time(w, "at", r->at_ms);
    writer_put_text(w, "request_id", r->request_id);
    writer_put_text(w, "from", r->from);
    broadcast_write_place(x, found->shard, found->node);
    writer_close_map(w);
}

/* True if the limit left some out. */
static bool write_found(struct exchange *x, struct bytes *found, uint32_t limit)
{
    struct found *list = (struct found *)(void *)found->base;
    size_t n = found->len / sizeof *list;

    if (n > 0) {
        qsort(list, n, sizeof *list, newest_first);
    }
    for (size_t i = 0; i < n; i++) {
        if (list[i].refusal.count == 0) {
            continue;
        }
        if (limit-- == 0) {
            return true;
        }
        merge_repeats(&list[i], n - i);
        write_refusal(x, &list[i]);
    }
    return false;
}

uint64_t refusals_write(struct exchange *x, struct refusal_filter filter, bool *more)
{
    struct bytes question = {0}, found = {0};
    uint32_t limit = filter.limit++;

    filter.id = refusal_clip(filter.id);
    refusal_filter_encode(&filter, &question);
    struct broadcast broadcast = {slice_of_bytes(&question), take_answer, .context = &found};

    broadcast_run(x, &broadcast);
    writer_key(&x->w, "requests");
    writer_open_list(&x->w);
    *more |= write_found(x, &found, limit);
    writer_close_list(&x->w);
    broadcast_release(&broadcast);
    bytes_release(&question);
    bytes_release(&found);
    return broadcast.started_ms;
}

static int check_principal(struct exchange *x, enum ticket_kind kind, enum role role)
{
    const struct query q = {.type = QUERY_PRINCIPAL, .name = slice_of(x->ids[0])};
    struct ticket *held;
    struct answer a;

    if (routing_query(x, kind, &q, false, &held, &a) != 0) {
        return -1;
    }
    bool exists = a.verdict == VERDICT_APPLIED && a.role == role;

    ticket_release(held);
    if (!exists) {
        problem_of_verdict(&x->problem, role == ROLE_GATEWAY ? VERDICT_UNKNOWN_GATEWAY
                                                             : VERDICT_UNKNOWN_PROVIDER);
    }
    return exists ? 0 : -1;
}

/* Tries this node's copy of the catalogue first, so that the list works without a leader. */
static int find_principal(struct exchange *x, enum role role)
{
    if (check_principal(x, TICKET_STALE_QUERY, role) == 0) {
        return 0;
    }
    x->problem = (struct problem){0};
    x->shard = SHARD_HOME;
    return check_principal(x, TICKET_QUERY, role);
}

static int list_requests(struct exchange *x, enum role role)
{
    char id[PARAMETER_TEXT_MAX + 1] = "", player[ID_MAX + 1] = "";
    struct refusal_filter filter = {slice_of(x->ids[0]), .limit = LIMIT_DEFAULT};
    const struct parameter parameters[] = {{"q", PARAMETER_TEXT, id},
                                           {"player", PARAMETER_LONG_ID, player},
                                           {"limit", PARAMETER_LIMIT, &filter.limit}};
    bool more = false;

    if (parameters_read(x, parameters, 3) != 0 || find_principal(x, role) != 0) {
        return -1;
    }
    filter.id = slice_trimmed(slice_of(id));
    filter.player = slice_of(player);
    writer_open_map(&x->w);
    uint64_t started_ms = refusals_write(x, filter, &more);

    render_put_time(&x->w, "since", MAX(started_ms, x->api->started_ms));
    writer_put_bool(&x->w, "more", more);
    writer_close_map(&x->w);
    return 0;
}

int handle_provider_requests(struct exchange *x)
{
    return list_requests(x, ROLE_PROVIDER);
}

int handle_gateway_requests(struct exchange *x)
{
    return list_requests(x, ROLE_GATEWAY);
}
