#include "tests/flips/scene.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/cluster/look.h"

enum { PLAYERS = 300, WINS = 1400, BATCH = 280, WITHDRAWALS = 60, LEDGER_PAGE = 1000 };
enum { HANG_S = 90, LOOK_US = 5000 };

static uint64_t limit_us(void)
{
    return test_now_us() + (uint64_t)HANG_S * 1000000;
}

static void shell(struct scene *s, const char *command)
{
    char line[600];

    snprintf(line, sizeof line, "cd '%s' && %s", s->cluster.folder, command);
    if (system(line) != 0) { /* NOLINT(cert-env33-c) */
        cluster_die(&s->cluster, "failed: %s", line);
    }
}

/* ---- the nodes ---- */

static enum ending ending_of(struct scene *s, int status)
{
    struct cluster *c = &s->cluster;

    if (WIFSIGNALED(status)) {
        return ENDING_SIGNAL;
    }
    if (WEXITSTATUS(status) != EXIT_FATAL || !cluster_log_says(c, DAMAGED, "level=fatal")) {
        cluster_die(c, "%s: the node ended with %d and no message", s->trial, WEXITSTATUS(status));
    }
    if (cluster_log_says(c, DAMAGED, "differs from its leader")) {
        cluster_die(c, "%s: the node applied a command wrongly", s->trial);
    }
    return cluster_log_says(c, DAMAGED, "is damaged or truncated") ? ENDING_HANDLED : ENDING_CHECK;
}

/* Between two tries of anything: notes the end of the damaged node, and bounds the wait. */
static void look(struct scene *s, uint64_t until_us, const char *waiting_for)
{
    struct cluster *c = &s->cluster;
    int status;

    for (int i = 0; i < SCENE_NODES; i++) {
        if (c->nodes[i].pid == 0 || waitpid(c->nodes[i].pid, &status, WNOHANG) == 0) {
            continue;
        }
        c->nodes[i].pid = 0;
        if (i != DAMAGED) {
            cluster_die(c, "%s: intact node %d ended", s->trial, i + 1);
        }
        s->ending = ending_of(s, status);
    }
    if (test_now_us() > until_us) {
        cluster_die(c, "%s: a hang at %s", s->trial, waiting_for);
    }
    usleep(LOOK_US);
}

static bool runs(const struct scene *s)
{
    return s->cluster.nodes[DAMAGED].pid != 0;
}

/* To the damaged node while it runs, until there is an outcome. The response is the caller's. */
static json_t *call(struct scene *s, const char *path, const char *key, json_t *request)
{
    char *body = request == NULL ? NULL : json_dumps(request, JSON_COMPACT);
    const uint64_t until_us = limit_us();
    char url[URL_MAX];
    json_t *response;

    for (;; look(s, until_us, path)) {
        cluster_url(&s->cluster, runs(s) ? DAMAGED : 1, url, "%s", path);
        const long status =
            http_call(&s->http, body == NULL ? "GET" : "POST", url, key, body, &response);

        if (status != 0 && status < 500) {
            break;
        }
        json_decref(response);
    }
    free(body);
    json_decref(request);
    return response;
}

static void lead(struct scene *s)
{
    const uint64_t until_us = limit_us();
    char url[URL_MAX];
    long leader;

    cluster_url(&s->cluster, DAMAGED, url, "/v1/cluster/transfer");
    while (runs(s) && (leader = look_number(&s->cluster, DAMAGED, "leader")) != DAMAGED + 1) {
        if (leader > 0) {
            http_call(&s->http, "POST", url, s->cluster.operator_key, "{\"to\":1}", NULL);
        }
        look(s, until_us, "the election");
    }
}

static void wait_for_checkpoint(struct scene *s)
{
    const uint64_t until_us = limit_us();
    const long applied = look_number(&s->cluster, DAMAGED, "applied_index");

    while (runs(s) && look_number(&s->cluster, DAMAGED, "checkpoint_index") < applied) {
        look(s, until_us, "a checkpoint");
    }
}

/* ---- the requests ---- */

static json_t *money(const char *id, int number, const char *amount)
{
    return json_pack("{so so ss ss}", "id",
                     json_sprintf("%016llx-%s", 0x9e3779b97f4a7c15ULL * (unsigned)number, id),
                     "player", json_sprintf("p%d", number % PLAYERS), "currency", "EUR", "amount",
                     amount);
}

static json_t *play(struct scene *s, const char *type, int first, int n)
{
    json_t *items = json_array();

    for (int i = first; i < first + n; i++) {
        json_t *item = money(type, i, "1");

        json_object_set_new(item, "type", json_string(type));
        json_object_set_new(item, "round", json_sprintf("round-%d", i));
        json_array_append_new(items, item);
    }
    return call(s, "/v1/batches", s->cluster.provider_key,
                json_pack("{so}", "transactions", items));
}

static json_t *withdraw(struct scene *s, int number)
{
    json_t *request = money("payout", number, "5");

    json_object_set_new(request, "gateway", json_string("bank"));
    return call(s, "/v1/withdrawals", s->cluster.platform_key, request);
}

/* The first trial, without damage, records what later ones must answer. Takes over `response`. */
static void expect(struct scene *s, const char *what, json_t *response)
{
    char *text = json_dumps(response, JSON_COMPACT | JSON_ENCODE_ANY);
    char **expected = &s->expected[s->step++];

    json_decref(response);
    if (text == NULL || (*expected != NULL && strcmp(*expected, text) != 0)) {
        cluster_die(&s->cluster, "%s: a wrong answer to %s: %.400s", s->trial, what,
                    text == NULL ? "none" : text);
    }
    free(*expected);
    *expected = text;
}

/* Times and hashes of new entries differ between trials. */
static json_t *balances_of(json_t *batch)
{
    json_t *balances = json_array(), *result;
    size_t i;

    json_array_foreach(json_object_get(batch, "results"), i, result)
    {
        json_t *balance = json_object_get(result, "balance");

        json_array_append(balances, balance == NULL ? result : balance);
    }
    json_decref(batch);
    return balances;
}

static void repeat_everything(struct scene *s)
{
    for (int first = 0; first < WINS; first += BATCH) {
        expect(s, "repeated wins", play(s, "win", first, BATCH));
    }
    json_t *withdrawals = json_array();

    for (int i = 0; i < WITHDRAWALS; i += 4) {
        json_array_append_new(withdrawals, withdraw(s, i));
    }
    expect(s, "repeated withdrawals", withdrawals);
}

static void use(struct scene *s)
{
    char path[64];

    s->step = 0;
    repeat_everything(s);
    expect(s, "new bets", balances_of(play(s, "bet", 0, PLAYERS)));
    wait_for_checkpoint(s);
    expect(s, "new bets after a checkpoint", balances_of(play(s, "bet", PLAYERS, PLAYERS)));
    snprintf(path, sizeof path, "/v1/ledger?from=%d&limit=%d", PLAYERS, LEDGER_PAGE);
    expect(s, "a page of the ledger", call(s, path, s->cluster.operator_key, NULL));
}

/* A follower compares its chain with the leader's at each entry, and exits if they differ. */
static void wait_for_followers(struct scene *s)
{
    const uint64_t until_us = limit_us();
    json_t *last = play(s, "bet", 2 * PLAYERS, 1);
    const json_t *result = json_array_get(json_object_get(last, "results"), 0);
    const json_int_t seq = json_integer_value(json_object_get(result, "seq"));

    json_decref(last);
    if (seq == 0) {
        cluster_die(&s->cluster, "%s: the last bet was refused: %s", s->trial, s->http.body);
    }
    expect(s, "the last bet", json_integer(seq));
    for (int i = 1; i < SCENE_NODES; i++) {
        while (look_number(&s->cluster, i, "applied_seq") < seq) {
            look(s, until_us, "a follower");
        }
    }
}

enum ending scene_try(struct scene *s, const struct flip *flip)
{
    struct cluster *c = &s->cluster;
    const uint64_t until_us = limit_us();

    scene_reset(s);
    s->trial = flip == NULL ? "no damage" : flip->what;
    s->ending = ENDING_RIGHT;
    if (flip != NULL) {
        flip_apply(s->store, flip);
    }
    cluster_start(c, DAMAGED);
    while (runs(s) && !cluster_log_says(c, DAMAGED, "florind is up")) {
        look(s, until_us, "the start");
    }
    if (!runs(s)) {
        return s->ending; /* before it spoke to anyone */
    }
    cluster_start(c, 1);
    cluster_start(c, 2);
    lead(s);
    use(s);
    wait_for_followers(s);
    look(s, limit_us(), "the end");
    return s->ending;
}

/* ---- the saved files ---- */

/* The damaged node may meet its damage at any time, also after its trial has been judged. */
static void kill_nodes(struct scene *s)
{
    for (int i = 0; i < SCENE_NODES; i++) {
        cluster_signal(&s->cluster, i, SIGKILL);
        if (i == DAMAGED) {
            cluster_collect(&s->cluster, i);
        } else {
            cluster_reap(&s->cluster, i);
        }
    }
}

void scene_reset(struct scene *s)
{
    kill_nodes(s);
    http_reset(&s->http);
    shell(s, "rm -rf node? node?.log && cp -a saved/node? .");
}

void scene_configure(struct scene *s, const char *line)
{
    char command[200];

    snprintf(command, sizeof command, "echo '%s' >>node1.conf", line);
    shell(s, command);
}

static void fill(struct scene *s)
{
    cluster_seed(&s->cluster, 0, NULL);
    cluster_import_players(&s->cluster, PLAYERS, "100");
    for (int first = 0; first < WINS; first += BATCH) {
        json_decref(play(s, "win", first, BATCH));
        for (int i = 0; i < WITHDRAWALS * BATCH / WINS; i++) {
            json_decref(withdraw(s, first * WITHDRAWALS / WINS + i));
        }
        wait_for_checkpoint(s);
    }
    /* Each log must be whole, or the first node could not win the election. */
    for (int i = 0; i < SCENE_NODES; i++) {
        look_wait(&s->cluster, i, "checkpoint_index",
                  look_number(&s->cluster, DAMAGED, "applied_index"));
    }
}

void scene_make(struct scene *s, const char *florind)
{
    struct cluster *c = &s->cluster;

    *s = (struct scene){.trial = "the setup"};
    http_init(&s->http);
    c->config = "http_threads = 4\nsegment_bytes = 256KiB\ncheckpoint_interval = 100ms\n"
                "reports = no\ngroup_bytes = 64KiB\nheartbeat = 20ms\nplayers_bytes = 1MiB\n";
    cluster_make(c, florind, SCENE_NODES);
    c->config = NULL;
    cluster_start_all(c);
    cluster_wait_ready(c);
    fill(s);
    for (int i = 0; i < SCENE_NODES; i++) {
        cluster_signal(c, i, SIGKILL);
        cluster_reap(c, i);
    }
    shell(s, "mkdir saved && cp -a node? saved && echo 'election_timeout = 500ms' | "
             "tee -a node2.conf >>node3.conf");
    scene_configure(s, "election_timeout = 200ms");
    snprintf(s->store, sizeof s->store, "%s/node1/state/data.mdb", c->folder);
    flip_map_load(&s->map, s->store);
    if (scene_try(s, NULL) != ENDING_RIGHT || strstr(s->expected[0], "\"replayed\":true") == NULL) {
        cluster_die(c, "the intact cluster does not replay its wins");
    }
}

void scene_destroy(struct scene *s)
{
    for (unsigned i = 0; i < SCENE_STEPS_MAX; i++) {
        free(s->expected[i]);
    }
    flip_map_release(&s->map);
    http_release(&s->http);
    kill_nodes(s);
    cluster_destroy(&s->cluster, false);
}
