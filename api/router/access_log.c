/* Writes the log line of a denied request. The ids are looked up here, and not during
 * authentication, so only a request that gets a line pays for those reads. */
#include "api/router/access_log.h"

#include "api/request/route.h"
#include "api/request/shard_choice.h"
#include "api/v1/handlers.h"

constexpr int LOOK_UP_MS = 2000;

/* An address gets a tenth of the node's rate, so that one client's flood hides no other client. */
static const struct limiter_rule each_address = {.burst = 50, .interval_ns = 500000000};
static const struct limiter_rule whole_node = {.burst = 500, .interval_ns = 50000000};
static const struct limiter_rule counts_of_dropped = {.burst = 1, .interval_ns = 1000000000};

static bool is_denial(int status)
{
    return status == 401 || status == 403;
}

/* False also if the ledger does not answer. */
static bool exists(struct exchange *x, const struct query *q)
{
    struct ticket *held;
    struct answer a;

    x->shard = SHARD_LOCAL;
    x->timeout_ms = LOOK_UP_MS;
    if (routing_query(x, TICKET_STALE_QUERY, q, false, &held, &a) != 0) {
        return false;
    }
    ticket_release(held);
    return a.verdict == VERDICT_APPLIED;
}

static struct slice key_of(const struct exchange *x)
{
    if (x->who.key[0] != '\0') {
        return slice_of(x->who.key);
    }
    return slice_of(x->named.id[0] != '\0' ? x->named.id : "-");
}

/* Appends the field `player` for a login. A player's id may have spaces and quotes. */
static void append_player(struct exchange *x, struct bytes *out)
{
    static const char start[] = " player=\"";

    if (x->route == NULL || x->route->handle != handle_login || x->tree.root == NULL) {
        return;
    }
    const struct query q = {QUERY_PLAYER, .player = value_text(value_get(x->tree.root, "player"))};

    if (!long_id_valid(q.player) || !exists(x, &q)) {
        return;
    }
    bytes_append(out, start, strlen(start));
    for (size_t i = 0; i < q.player.len; i++) {
        if (q.player.base[i] == '"' || q.player.base[i] == '\\') {
            bytes_append_u8(out, '\\');
        }
        bytes_append_u8(out, (uint8_t)q.player.base[i]);
    }
    bytes_append_u8(out, '"');
}

static void log_dropped(struct exchange *x)
{
    if (atomic_load_explicit(x->api->unlogged_denials, memory_order_relaxed) == 0 ||
        exchange_take(x, "/log/dropped", slice_of(""), counts_of_dropped) != 0) {
        return;
    }
    const unsigned long long lines = atomic_exchange(x->api->unlogged_denials, 0);

    if (lines > 0) {
        report(x->api->reporter, LEVEL_INFO, "api", "denials not logged", "lines=%llu", lines);
    }
}

void access_log(struct exchange *x)
{
    /* A dialect may report a denial with another HTTP status, so the problem's status counts. */
    const int status = x->problem.status;
    const char *code = x->problem.code;

    log_dropped(x);
    if (!is_denial(status)) {
        return;
    }
    if (exchange_take_from(x, "/log/denied/", each_address) != 0 ||
        exchange_take(x, "/log/denied", slice_of(""), whole_node) != 0) {
        atomic_fetch_add(x->api->unlogged_denials, 1);
        return;
    }
    const char *principal = x->who.name[0] != '\0' ? x->who.name : x->proven.name;
    const struct slice key = key_of(x);
    struct bytes player = {0};

    append_player(x, &player);
    bytes_append_u8(&player, 0);
    report(x->api->reporter, LEVEL_INFO, "api", "access denied",
           "request=%s method=%s route=%s from=%s status=%d code=%s principal=%s key=%.*s%s",
           x->request_id, x->route != NULL ? x->route->method : "-",
           x->route != NULL ? x->route->path : "-", x->remote, status, code,
           principal[0] != '\0' ? principal : "-", (int)key.len, key.base,
           (const char *)player.base);
    bytes_release(&player);
}
