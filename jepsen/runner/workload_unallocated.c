/* Stripe reports a payment without a player, the platform may report it with one, and staff assign
 * it. A refund and a dispute, and their reversals, come in between.
 *
 * Such a payment can span shards, so its calls are in no shard's history, and the client judges it.
 * It sends each message until it is acknowledged. Its own player must then have gained exactly the
 * payment, less the refund and the dispute unless they were reversed.
 *
 * Every such payment must complete within a minute of the run's end. */
#include <stdio.h>
#include <unistd.h>

#include "jepsen/runner/dialect.h"
#include "jepsen/runner/run.h"
#include "jepsen/runner/workload.h"

enum { MESSAGES_MAX = 7, RETRY_US = 50000, FINISH_LIMIT_US = 60000000, UNIT_MINOR = 100000 };

struct payment {
    struct client *client;
    char id[OP_TEXT_MAX], player[OP_TEXT_MAX];
    unsigned shard;
    struct message {
        bool (*send)(struct payment *p, const struct op *event); /* true: acknowledged */
        struct op event;
    } pending[MESSAGES_MAX];
    unsigned n_pending;
    int64_t balance_minor; /* as last read */
    uint64_t deadline_us;  /* set once the run has ended */
};

static void violation(const struct payment *p, const char *what)
{
    const struct http *http = &p->client->http;

    if (atomic_fetch_add(&p->client->run->wrong_payments, 1) == 0) {
        printf("payment %s of %s %s; last response: %.*s\n", p->id, p->player, what, (int)http->len,
               http->len > 0 ? http->body : "");
    }
}

/* A GET without a body, else a POST. Takes over the body. */
static long request(const struct payment *p, const char *path, json_t *body, json_t **response)
{
    struct client *c = p->client;
    char url[URL_MAX], *text = body == NULL ? NULL : json_dumps(body, JSON_COMPACT);

    cluster_url(&c->run->cluster, (int)client_node(c), url, "%s", path);
    long status = http_call(&c->http, body == NULL ? "GET" : "POST", url,
                            c->run->cluster.platform_key, text, response);

    json_decref(body);
    free(text);
    return status;
}

static bool create_player(struct payment *p, const struct op *unused)
{
    json_t *body = json_pack("{ss ss}", "id", p->player, "shard", shard_name(p->shard));
    long status = request(p, "/v1/players", body, NULL);

    (void)unused;
    return status == 201 || status == 409;
}

static bool read_balance(struct payment *p, const struct op *unused)
{
    const char *text = "0";
    char path[OP_PATH_MAX];
    struct decimal amount;
    json_t *response;

    (void)unused;
    snprintf(path, sizeof path, "/v1/players/%s/balances", p->player);
    bool ok = request(p, path, NULL, &response) == 200;

    json_unpack(response, "{s[{ss}]}", "balances", "balance", &text);
    ok = ok && decimal_parse(slice_of(text), &amount) == 0 &&
         decimal_to_minor(amount, SCALE_DEFAULT, &p->balance_minor) == 0;
    json_decref(response);
    return ok;
}

static bool send_event(struct payment *p, const struct op *event)
{
    json_t *ignored = json_object();
    char url[URL_MAX];

    cluster_url(&p->client->run->cluster, (int)client_node(p->client), url,
                "/g/" UNALLOCATED_GATEWAY);
    enum ending end = dialect_call(&p->client->http, url, event, ignored);

    json_decref(ignored);
    return end == END_OK;
}

/* A conflict means that Stripe was first. */
static bool deposit(struct payment *p, const struct op *event)
{
    json_t *body = json_pack("{ss ss ss ss ss}", "id", p->id, "player", p->player, "currency",
                             "EUR", "amount", event->amount, "gateway", UNALLOCATED_GATEWAY);
    long status = request(p, "/v1/deposits", body, NULL);

    return status == 200 || status == 409;
}

/* The payment is not found if it is yet to come, or the platform was first. */
static bool assign(struct payment *p, const struct op *unused)
{
    char path[OP_PATH_MAX];

    (void)unused;
    snprintf(path, sizeof path, "/v1/unallocated/%s/assign", p->id);
    long status = request(p, path,
                          json_pack("{ss ss ss}", "gateway", UNALLOCATED_GATEWAY, "reason",
                                    "identified", "player", p->player),
                          NULL);

    return status == 200 || status == 404;
}

/* Sends this and the pending messages in any order, and some again after their acknowledgement. */
static bool deliver(struct payment *p, struct message last)
{
    struct client *c = p->client;

    p->pending[p->n_pending++] = last;
    while (p->n_pending > 0) {
        struct message *m = &p->pending[chance_below(&c->chance, p->n_pending)];

        if (p->deadline_us == 0 && atomic_load(&c->run->stop)) {
            p->deadline_us = test_now_us() + FINISH_LIMIT_US;
        }
        if (p->deadline_us != 0 && test_now_us() > p->deadline_us) {
            violation(p, "cannot be completed");
            return false;
        }
        if (!m->send(p, &m->event)) {
            usleep(RETRY_US);
        } else if (chance_in(&c->chance, 5, 6)) {
            *m = p->pending[--p->n_pending];
        }
    }
    return true;
}

/* May add a refund or dispute, and its reversal. Returns the units that stay taken. */
static unsigned plan_take_back(struct payment *p, enum fn f)
{
    unsigned units = 1 + chance_below(&p->client->chance, 40);
    struct op event = {.f = f};

    if (chance_in(&p->client->chance, 1, 3)) {
        return 0;
    }
    client_new_id(p->client, fn_name(f), event.id);
    snprintf(event.amount, sizeof event.amount, "%u", units);
    memcpy(event.original, p->id, sizeof event.original);
    p->pending[p->n_pending++] = (struct message){send_event, event};
    if (chance_in(&p->client->chance, 1, 2)) {
        return units;
    }
    op_make_reversal(&event);
    p->pending[p->n_pending++] = (struct message){send_event, event};
    return 0;
}

/* Returns what the player must gain. */
static int64_t plan(struct payment *p)
{
    struct op event = {.f = FN_DEPOSIT, .amount = "100"};
    int64_t units = 100;

    memcpy(event.id, p->id, sizeof event.id);
    p->pending[p->n_pending++] = (struct message){send_event, event};
    if (chance_in(&p->client->chance, 1, 2)) {
        p->pending[p->n_pending++] = (struct message){deposit, event};
    }
    units -= plan_take_back(p, FN_REFUND);
    units -= plan_take_back(p, FN_CHARGEBACK);
    return units * UNIT_MINOR;
}

static void unallocated_step(struct client *c)
{
    struct payment p = {c, .shard = chance_below(&c->chance, c->run->options.shards)};
    const struct message assignment = {.send = assign}, reading = {.send = read_balance};

    workload_register.step(c); /* the history needs writes to show that every node is live */
    client_new_id(c, "unnamed", p.id);
    snprintf(p.player, sizeof p.player, "payer-%u-%u", c->number, p.shard);
    if (!deliver(&p, (struct message){.send = create_player}) || !deliver(&p, reading)) {
        return;
    }
    int64_t expected_minor = p.balance_minor + plan(&p);

    if (!deliver(&p, assignment)) {
        return;
    }
    /* That assignment may have preceded the payment. */
    if (deliver(&p, assignment) && deliver(&p, reading) && p.balance_minor != expected_minor) {
        violation(&p, p.balance_minor < expected_minor ? "lost money" : "credited too much");
    }
    atomic_fetch_add(&c->run->judged_payments, 1);
}

const struct workload workload_unallocated = {"unallocated", unallocated_step};
