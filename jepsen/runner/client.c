#include "jepsen/runner/client.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "jepsen/runner/dialect.h"
#include "jepsen/runner/run.h"
#include "jepsen/runner/writers.h"

enum { TRIES = 4, REFUSED_PAUSE_US = 50000, FIRST_NODE_ID = 1 };

static const char *const endings[] = {[END_UNKNOWN] = "info", [END_OK] = "ok", [END_FAIL] = "fail"};

static uint64_t page_end(const struct op *op, const json_t *value)
{
    return op->f == FN_LEDGER ? (uint64_t)json_integer_value(json_object_get(value, "last")) : 0;
}

static void record(struct client *c, const struct op *op, const char *type, json_t *value)
{
    struct recorder *r = &c->run->shards[shard_of_op(c->run, op)].recorder;

    recorder_line(r, recorder_now_ns(r), c->process, type, fn_name(op->f), value);
    json_decref(value);
}

/* Takes over `ended`. */
static struct answer_seen record_result(struct client *c, const struct op *op, unsigned node,
                                        enum ending end, json_t *ended)
{
    uint64_t seq = (uint64_t)json_integer_value(json_object_get(ended, "seq"));
    struct answer_seen seen = {end, end == END_OK && !fn_is_read(op->f), page_end(op, ended), seq};

    record(c, op, endings[end], ended);
    if (seen.applied) {
        shard_acknowledge(&c->run->shards[shard_of_op(c->run, op)], node, seq);
    }
    atomic_fetch_add(&c->run->ended[end], 1);
    return seen;
}

static struct answer_seen record_end(struct client *c, const struct op *op, unsigned node,
                                     long status, const json_t *answer)
{
    json_t *ended;
    enum ending end = op_ended(op, node + FIRST_NODE_ID, status, !c->http.reached, answer,
                               c->http.applied, &ended);

    return record_result(c, op, node, end, ended);
}

static void retire_process(struct client *c)
{
    c->process += clients_count(c->run);
    http_reset(&c->http);
}

struct answer_seen client_call(struct client *c, const struct op *op, unsigned node)
{
    struct run *run = c->run;
    const char *const keys[] = {[KEY_PROVIDER] = run->cluster.provider_key,
                                [KEY_PLATFORM] = run->cluster.platform_key,
                                [KEY_GATEWAY] = PLAIN_GATEWAY "." STRICT_KEY_SECRET,
                                [KEY_STRICT] = STRICT_KEY_ID "." STRICT_KEY_SECRET,
                                [KEY_DIALECT] = DIALECT_PROVIDER "." STRICT_KEY_SECRET};
    json_t *body = op_body(op);
    char *text = body == NULL ? NULL : json_dumps(body, JSON_COMPACT);
    json_t *answer = NULL;
    struct answer_seen seen;
    char path[OP_PATH_MAX];
    char url[URL_MAX];

    op_path(op, path);
    cluster_url(&run->cluster, (int)node, url, "%s", path);
    record(c, op, "invoke", op_invoked(op, node + FIRST_NODE_ID));
    if (op->channel == CHANNEL_DIALECT) {
        json_t *ended = json_pack("{si}", "node", node + FIRST_NODE_ID);

        seen = record_result(c, op, node, dialect_call(&c->http, url, op, ended), ended);
    } else {
        long status = http_call(&c->http, op_method(op), url, keys[op_key(op)], text, &answer);

        seen = record_end(c, op, node, status, answer);
    }
    if (seen.end == END_UNKNOWN) {
        retire_process(c);
    }
    json_decref(answer);
    json_decref(body);
    free(text);
    return seen;
}

void client_batch(struct client *c, const struct op *ops)
{
    unsigned node = client_node(c), n = c->run->options.shards;
    json_t *items = json_array(), *body = json_pack("{so}", "transactions", items), *answer = NULL;
    bool unknown = false;
    char url[URL_MAX];

    for (unsigned i = 0; i < n; i++) {
        json_t *item = op_body(&ops[i]);

        json_object_set_new(item, "type", json_string(fn_name(ops[i].f)));
        json_array_append_new(items, item);
        record(c, &ops[i], "invoke", op_invoked(&ops[i], node + FIRST_NODE_ID));
    }
    cluster_url(&c->run->cluster, (int)node, url, "/v1/batches");
    char *text = json_dumps(body, JSON_COMPACT);
    long status = http_call(&c->http, "POST", url, c->run->cluster.provider_key, text, &answer);

    for (unsigned i = 0; i < n; i++) {
        const json_t *result =
            status == 200 ? json_array_get(json_object_get(answer, "results"), i) : answer;
        long item_status = (long)json_integer_value(json_object_get(result, "status"));

        unknown |= record_end(c, &ops[i], node, item_status, result).end == END_UNKNOWN;
    }
    if (unknown) {
        retire_process(c);
    }
    json_decref(answer);
    json_decref(body);
    free(text);
}

struct answer_seen client_settle(struct client *c, const struct op *op)
{
    struct answer_seen seen = {.end = END_UNKNOWN};
    unsigned i;

    for (i = 0; i < TRIES && !atomic_load(&c->run->stop); i++) {
        seen = client_call(c, op, client_node(c));
        if (seen.end == END_OK) {
            c->done[c->n_done++ % REMEMBERED] = *op;
            break;
        }
        if (seen.end == END_FAIL) {
            usleep(REFUSED_PAUSE_US); /* a dead node refuses at once */
            if (chance_in(&c->chance, 1, 2)) {
                break;
            }
        }
    }
    return seen;
}

const struct op *client_remembered(struct client *c)
{
    size_t n = c->n_done < REMEMBERED ? c->n_done : REMEMBERED;

    return n == 0 ? NULL : &c->done[chance_below(&c->chance, (unsigned)n)];
}

unsigned client_node(struct client *c)
{
    return (unsigned)run_any_node(c->run, &c->chance);
}

void client_new_id(struct client *c, const char *name, char id[static OP_TEXT_MAX])
{
    snprintf(id, OP_TEXT_MAX, "%s-%u-%" PRIu64, name, c->number, ++c->made);
}

void client_amount(struct client *c, unsigned most, char amount[static OP_TEXT_MAX])
{
    snprintf(amount, OP_TEXT_MAX, "%u.%02u", chance_below(&c->chance, most),
             1 + chance_below(&c->chance, 99));
}

struct op client_follow_up(struct client *c, const struct op *first, enum fn f, unsigned max_units)
{
    struct op op = {.f = f, .strict = true};

    client_new_id(c, fn_name(f), op.id);
    memcpy(op.player, first->player, sizeof op.player);
    if (max_units > 0) {
        client_amount(c, max_units, op.amount);
    }
    return op;
}

void client_conclude(struct client *c, const struct op *original, enum fn f)
{
    struct op op = client_follow_up(c, original, f, 0);

    op.of_refund = original->f == FN_REFUND;
    memcpy(op.original, original->id, sizeof op.original);
    client_settle(c, &op);
}
