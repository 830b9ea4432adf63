/* Finds players by part of their id or metadata; player_search.h has the contract.
 *
 * The players whose id begins with the text come first. At most 100 other matches follow, because
 * each costs a read of the ledger. Those are taken from each shard in turn, because each shard
 * lists its exact matches first. There is no cursor: a caller who gets `more` must narrow the text.
 *
 * A read model is given up to 2 s to index its shard's latest audit event. If it is still behind,
 * the search may miss a player or find one by old metadata, and is marked as incomplete. A shard
 * that does not answer at all fails the search. */
#define _GNU_SOURCE /* memmem */

#include "api/v1/lookups/player_search.h"

#include <sys/param.h>

#include "api/backend/player_finder.h"
#include "api/monitor/report_peer.h"
#include "api/request/relay.h"
#include "statemachine/types/texts.h"

enum {
    MATCHES_MAX = 100, /* each costs a read of the ledger */
    WAIT_MS = 2000,    /* for a read model that lags */
};

/* A shard's part is one of these bytes, followed by ids as texts. A shard of an older release
 * responds with JSON instead. */
enum { PART_INCOMPLETE = 1, PART_COMPLETE = 2 };

struct search {
    struct listing *listing;
    struct player_query query;
    struct bytes parts[SHARDS_MAX + 1];
    struct bytes written; /* ids as texts */
    uint32_t n_written;
};

/* The query has the number of this shard's newest audit event, for which the read model waits. */
static int prepare_query(struct listing *l, struct slice text, struct player_query *query)
{
    const struct query newest = {.type = QUERY_ACTIONS_BEFORE, .limit = 1};
    struct ticket *held;
    struct action action;
    struct fault fault;
    struct answer a;

    l->x->shard = SHARD_LOCAL;
    if (reads_ask(l->x, l->consistency, &newest, &held, &a) != 0) {
        return -1;
    }
    *query = (struct player_query){
        .text = text,
        .limit = MIN(l->query.limit, MATCHES_MAX) + 1,
        .action = answer_next_action(&a, &action, &fault) == 1 ? action.number : 0,
        .timeout_ms = MIN(WAIT_MS, l->x->timeout_ms / 2),
    };
    ticket_release(held);
    return 0;
}

static bool receive_part(void *part, struct slice frame)
{
    struct cursor in = cursor_of(frame.base, frame.len);
    const char *head_end = cursor_u16(&in) == 200 ? memmem(in.at, in.left, "\r\n\r\n", 4) : NULL;

    if (head_end != NULL) {
        bytes_append(part, head_end + 4, (size_t)(frame.base + frame.len - head_end - 4));
    }
    return true;
}

static void read_own_part(const struct exchange *x, const struct player_query *query,
                          struct bytes *part)
{
    struct report_peer report_peer;

    if (report_peer_find_for(x, &report_peer) &&
        report_peer_relay(x, &report_peer, (struct rpc_cancel){0}, receive_part, part) == 0 &&
        part->len > 0) {
        return;
    }
    bytes_clear(part);
    bytes_append_u8(part, PART_INCOMPLETE);
    if (reports_find_players(x->api->reports, query, part)) {
        part->base[0] = PART_COMPLETE;
    }
}

int player_search_answer_shard(struct listing *l, struct slice text)
{
    struct player_query query;

    /* Another member's read model is current and this node's is not, so the caller is to try its
     * next endpoint. */
    if (l->x->api->reports != NULL && report_peer_find(l->x->api, &(struct report_peer){0})) {
        return problem_set(&l->x->problem, PROBLEM_REPORT_NOT_READY, "its search is behind");
    }
    if (prepare_query(l, text, &query) != 0) {
        return -1;
    }
    l->x->content_type = "application/octet-stream";
    read_own_part(l->x, &query, l->x->out);
    return 0;
}

static int fetch_part(struct shard_call *call, unsigned shard, void *context)
{
    struct search *s = context;
    const struct exchange *x = s->listing->x;

    if (shard == x->topology->self) {
        read_own_part(x, &s->query, &s->parts[shard]);
        return 0;
    }
    return relay_send(x, call, shard, receive_part, &s->parts[shard]);
}

static int fetch_parts(struct search *s)
{
    struct exchange *x = s->listing->x;
    struct shard_call call = routing_call(x);

    if (x->topology == NULL) {
        read_own_part(x, &s->query, &s->parts[SHARD_HOME]);
        return 0;
    }
    return shards_fan_out(&call, shards_all(x->topology), fetch_part, s) == 0 ? 0 : -1;
}

static void write_player(struct listing *l, const struct listed *listed)
{
    struct search *s = l->context;

    listing_write_player(l, listed);
    text_append(&s->written, listed->item.name);
    s->n_written++;
}

static bool is_written(const struct search *s, struct slice player)
{
    for (struct cursor in = cursor_of(s->written.base, s->written.len); in.left > 0;) {
        if (slice_equal(text_take(&in), player)) {
            return true;
        }
    }
    return false;
}

/* Skips a player whom the ledger does not find. A read model can know a player whom a restore has
 * removed from the directory. */
static int write_match(struct listing *l, struct slice player)
{
    const struct query q = {.type = QUERY_PLAYER, .player = player};
    struct ticket *held;
    struct answer a;

    if (routing_query(l->x, l->consistency, &q, l->x->who.role == ROLE_OPERATOR, &held, &a) != 0) {
        return -1;
    }
    if (a.verdict == VERDICT_APPLIED) {
        write_player(l, &(struct listed){.item.name = player, .answer = &a});
    }
    ticket_release(held);
    return 0;
}

/* Takes one match from each shard in turn. */
static int write_matches(struct search *s, bool *more, bool *complete)
{
    unsigned count = routing_shard_count(s->listing->x);
    uint32_t limit = MIN(s->listing->query.limit, s->n_written + MATCHES_MAX);
    struct cursor ids[SHARDS_MAX + 1];

    for (unsigned shard = SHARD_HOME; shard <= count; shard++) {
        ids[shard] = cursor_of(s->parts[shard].base, s->parts[shard].len);
        uint8_t state = cursor_u8(&ids[shard]);

        ids[shard].failed = state != PART_INCOMPLETE && state != PART_COMPLETE;
        *complete = *complete && state == PART_COMPLETE;
    }
    for (unsigned turn = 0; turn < count * (MATCHES_MAX + 1); turn++) {
        struct cursor *in = &ids[SHARD_HOME + turn % count];
        struct slice player = in->failed ? slice_of("") : text_take_long_id(in);

        if (in->failed || player.len == 0 || is_written(s, player)) {
            continue;
        }
        *more = *more || s->n_written == limit || turn >= count * MATCHES_MAX;
        if (s->n_written < limit && write_match(s->listing, player) != 0) {
            return -1;
        }
    }
    return 0;
}

int player_search_write(struct listing *l, struct slice text, bool *more)
{
    struct search s = {.listing = l};
    bool complete = true;

    l->context = &s;
    writer_key(&l->x->w, "players");
    writer_open_list(&l->x->w);
    bool failed = listing_run_kind(l, LIST_PLAYERS, write_player) != 0 ||
                  prepare_query(l, text, &s.query) != 0 || fetch_parts(&s) != 0 ||
                  write_matches(&s, more, &complete) != 0;

    writer_close_list(&l->x->w);
    if (!complete) {
        writer_put_bool(&l->x->w, "players_incomplete", true);
    }
    *more = *more || l->cursor_len > 0;
    l->context = NULL;
    bytes_release(&s.written);
    for (unsigned shard = 0; shard <= SHARDS_MAX; shard++) {
        bytes_release(&s.parts[shard]);
    }
    return failed ? -1 : 0;
}
