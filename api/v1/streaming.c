#include "api/v1/streaming.h"

#include "api/codec/time.h"
#include "api/request/submit.h"

/* The stream of a misspelt player, or of one on another shard, would be silent for ever. */
int stream_check_player(struct exchange *x, const char *player)
{
    const struct query q = {QUERY_PLAYER, .player = slice_of(player)};
    struct ticket *held;
    struct answer a;
    unsigned shard = x->shard;

    if (q.player.len == 0) {
        return 0;
    }
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    return x->topology == NULL || x->shard == SHARD_LOCAL ||
                   x->shard == (shard != SHARD_LOCAL ? shard : x->topology->self)
               ? 0
               : problem_set(&x->problem, PROBLEM_MALFORMED,
                             "The player is on another shard. Omit the parameter shard.");
}

int stream_begin(struct exchange *x, void (*run)(struct exchange *x, const struct sink *sink))
{
    x->content_type = "text/event-stream";
    exchange_add_header(x, "X-Accel-Buffering", "no"); /* nginx buffers responses by default */
    if (x->head) {
        return 0;
    }
    if (!streams_enter(x->api->streams)) {
        return problem_set(
            &x->problem, PROBLEM_OVERLOADED,
            "This node has reached its limit of ledger streams. Close one, or use another node.");
    }
    x->stream = run;
    return 0;
}

/* Replaces *grant with this node's encoded key and policy of the caller; empty if unreadable. */
static void read_grant(struct exchange *x, struct bytes *grant)
{
    const struct query q = {.type = QUERY_KEY, .name = slice_of(x->who.key)};
    const struct asker asker = {.name = x->request_id, .timeout_ms = x->api->deadline_ms};
    struct ticket *held;
    struct answer a;

    bytes_clear(grant);
    if (ask_query(x->api->gate, TICKET_STALE_QUERY, &q, &asker, &held, &a, &x->problem) == 0) {
        if (a.verdict == VERDICT_APPLIED) {
            bytes_append(grant, held->out.base, held->out.len);
        }
        ticket_release(held);
    }
}

/* Every sign-on changes the directory, so only a change of the caller's own grant ends a stream. */
static bool is_still_granted(struct exchange *x, const struct bytes *grant, uint64_t version)
{
    struct bytes current = {0};

    if (version == x->directory_version) {
        return true;
    }
    read_grant(x, &current);
    bool same = grant->len > 0 && slice_equal(slice_of_bytes(grant), slice_of_bytes(&current));

    bytes_release(&current);
    x->directory_version = version;
    return same;
}

void stream_grant_begin(struct exchange *x, struct bytes *grant)
{
    struct gate_view view;

    read_grant(x, grant);
    gate_view(x->api->gate, &view);
    if (view.directory_version != x->directory_version) {
        bytes_clear(grant); /* it may be newer than what the caller was admitted with */
    }
}

bool stream_grant_holds(struct exchange *x, const struct bytes *grant)
{
    struct gate_view view;

    gate_view(x->api->gate, &view);
    return is_still_granted(x, grant, view.directory_version) &&
           !rights_expired(&x->who.rights, time_now_ms());
}
