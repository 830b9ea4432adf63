/* The shared parts of the streams of server-sent events; streaming.h has the contract.
 *
 * A stream holds an HTTP worker for as long as its client stays, so the number of streams is
 * limited, and the other workers remain for bets.
 *
 * Disabling a key must also end its open streams. To keep that check cheap, stream_grant_holds
 * reads the key only after the node's directory_version, which grows when any credential changes,
 * has moved on. A key that cannot be read ends the stream too. */
#include "api/v1/streaming.h"

#include <sodium.h>

#include "api/request/submit.h"
#include "consensus/os/system_clock.h"

/* Without this check, the stream of a misspelt player, or of a player on another shard, would stay
 * silent for ever. */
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

/* Compares the caller's grant, a hash of the key's state when it was admitted, with the key's state
 * now. False also if the key is unknown, disabled or unreadable. A relayed caller comes without a
 * grant, and gets the first one that is read. */
static bool has_same_grant(struct exchange *x, enum ticket_kind kind)
{
    const struct query q = {.type = QUERY_KEY, .name = slice_of(x->who.key)};
    const struct asker asker = {.name = x->request_id, .timeout_ms = x->api->deadline_ms};
    uint8_t grant[sizeof x->who.grant];
    struct problem unused;
    struct ticket *held;
    struct answer a;

    if (ask_query(x->api->gate, kind, &q, &asker, &held, &a, &unused) != 0) {
        return false;
    }
    bool usable = a.verdict == VERDICT_APPLIED && !a.disabled && !a.principal_disabled;

    credential_hash(slice_of_bytes(&held->out), grant);
    ticket_release(held);
    if (usable && sodium_is_zero(x->who.grant, sizeof grant)) {
        memcpy(x->who.grant, grant, sizeof grant);
    }
    return memcmp(x->who.grant, grant, sizeof grant) == 0;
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
    if (x->relayed) {
        (void)has_same_grant(x, TICKET_STALE_QUERY);
    }
    x->stream = run;
    return 0;
}

/* Every sign-on changes directory_version, so a new version ends the stream only if the caller's
 * own grant has changed. A mismatch is confirmed by a linearizable read, because the leader may
 * have admitted a key that this node has not applied yet. */
bool stream_grant_holds(struct exchange *x)
{
    struct gate_view view;

    if (gate_is_behind(x->api->gate, 0)) {
        return false;
    }
    gate_view(x->api->gate, &view);
    if (view.directory_version != x->directory_version && !has_same_grant(x, TICKET_STALE_QUERY) &&
        !has_same_grant(x, TICKET_QUERY)) {
        return false;
    }
    x->directory_version = view.directory_version;
    return !rights_expired(&x->who.rights, time_now_ms());
}
