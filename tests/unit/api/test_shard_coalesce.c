/* Many threads forward seeded requests to a stand-in for another shard, which refuses and loses
 * calls at random, and checks each call that it gets. $SEED chooses other requests. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <unistd.h>

#include "api/shard/coalesce.h"
#include "api/shard/health.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"
#include "statemachine/types/level.h"
#include "tests/unit/support/command_fixture.h"
#include "tests/unit/support/sample.h"

enum { SHARD = 2, THREADS = 40, ROUNDS_MAX = 1000, SHORTENED_MAX_US = 100000 };

enum fate { FATE_SERVED, FATE_OVERLOADED, FATE_TOO_OLD, FATE_LOST, FATE_OVERLOADED_COPY, FATES };

/* A command's origin is the number of its request, from 1. */
struct request {
    struct command command;
    struct shard_call call;
    struct problem problem;
    struct forward forward;
    pthread_t thread;

    /* Written by the stand-in. */
    unsigned calls;
    enum fate fate; /* of the latest call */
    bool was_mixed;
};

/* It begins with `shards`, so that the stand-in finds the site through a call. */
struct site {
    struct shards shards;
    struct topology topology;
    struct request requests[THREADS];
    pthread_mutex_t lock; /* guards the rest */
    unsigned short chance[3];
    unsigned mixed_calls[FATES];
    const char *broken_law;
};

static unsigned draw(struct site *s, unsigned n)
{
    return (unsigned)nrand48(s->chance) % n;
}

/* cmocka's assertions work only on the test's own thread. */
static void require(struct site *s, bool holds, const char *law)
{
    if (!holds) {
        s->broken_law = law;
    }
}

static bool is_staff(const struct request *r)
{
    return r->command.type == COMMAND_ROUND_CLOSE;
}

static bool are_alike(const struct request *a, const struct request *b)
{
    return a->call.principal == b->call.principal &&
           command_level(&a->command) == command_level(&b->command);
}

static unsigned members_of(struct site *s, const struct ticket *t, struct request **members)
{
    struct cursor frames = cursor_of(t->in.base, t->in.len);
    struct command c;
    struct fault fault;
    struct slice frame;
    unsigned n = 0;

    while (frame_next(&frames, &frame) && command_decode(frame.base, frame.len, &c, &fault) == 0) {
        members[n++] = &s->requests[c.origin - 1];
    }
    return n;
}

static void check_member(struct site *s, const struct shard_call *call, const struct request *r,
                         const struct request *first)
{
    require(s, is_staff(r) == is_staff(first), "staff travel apart from what a closed shard holds");
    require(s, call->deadline_us <= r->call.deadline_us, "no time limit is lengthened");
    require(s, call->deadline_us + SHORTENED_MAX_US >= r->call.deadline_us,
            "no time limit is shortened by more than 0.1 s");
    require(s, r->calls == 0 || are_alike(r, first), "a second call is not mixed");
    require(s, r->calls == 0 || r->fate == FATE_OVERLOADED || r->fate == FATE_TOO_OLD,
            "only what was certainly not applied is sent again");
}

/* The outcome of a command is its origin. */
static void respond(const struct shard_call *call, struct forward *f, enum fate fate,
                    struct request **members, unsigned n)
{
    f->uncertain = fate == FATE_LOST || fate == FATE_OVERLOADED_COPY;
    f->failed = fate == FATE_LOST;
    if (fate == FATE_LOST) {
        problem_set(call->problem, PROBLEM_OUTCOME_UNKNOWN, "%s", "");
    } else if (fate != FATE_SERVED) {
        f->t->result = fate == FATE_TOO_OLD ? RESULT_UPGRADE_REQUIRED : RESULT_OVERLOADED;
    }
    for (unsigned i = 0; fate == FATE_SERVED && i < n; i++) {
        frame_append(&f->t->out, &members[i]->command.origin, sizeof(uint64_t));
    }
}

static void stand_in(const struct shard_call *call, unsigned shard, struct forward *f)
{
    struct site *s = (struct site *)call->shards;
    struct request *members[THREADS];
    const unsigned n = members_of(s, f->t, members);
    bool mixed = false;

    usleep(2000); /* later requests gather meanwhile */
    pthread_mutex_lock(&s->lock);
    const enum fate fate = draw(s, FATES);

    require(s, shard == SHARD && f->admitted && f->t->n_commands == n, "a call is well formed");
    for (unsigned i = 0; i < n; i++) {
        check_member(s, call, members[i], members[0]);
        mixed |= !are_alike(members[i], members[0]);
    }
    for (unsigned i = 0; i < n; i++) {
        require(s, f->t->principal != 0 && (f->t->principal != members[i]->call.principal) == mixed,
                "only a mixed call takes a turn that is not its members'");
        members[i]->calls++;
        members[i]->fate = fate;
        members[i]->was_mixed = mixed;
    }
    s->mixed_calls[fate] += mixed;
    pthread_mutex_unlock(&s->lock);
    respond(call, f, fate, members, n);
}

static void *forward_request(void *context)
{
    struct request *r = context;

    coalesce_forward(&r->call, SHARD, &r->forward, stand_in);
    return NULL;
}

static struct command draw_command(struct site *s)
{
    struct command c = draw(s, 2) ? bet() : rollback();

    if (draw(s, 5) == 0) {
        return (struct command){COMMAND_ROUND_CLOSE,
                                .principal = slice_of("office"),
                                .id = c.id,
                                .player = c.player,
                                .round = c.round,
                                .provider = slice_of("demo"),
                                .reason = slice_of("stuck")};
    }
    if (c.type == COMMAND_BET && draw(s, 3) == 0) {
        c.spins = slice_of("gift"); /* needs a higher level */
    }
    return c;
}

static void draw_request(struct site *s, unsigned index, uint64_t now_us)
{
    struct request *r = &s->requests[index];

    *r = (struct request){draw_command(s), .forward.t = ticket_new(TICKET_COMMANDS)};
    r->command.origin = index + 1;
    r->call = (struct shard_call){
        &s->shards,
        &s->topology,
        "test",
        .deadline_us = now_us + 5000000 + UINT64_C(90000) * draw(s, 3),
        .problem = &r->problem,
        .principal = 100 + draw(s, 4),
    };
    r->forward.t->n_commands = 1;
    r->forward.t->principal = r->call.principal;
    assert_int_equal(commands_append(&r->command, &r->forward.t->in, &r->problem), 0);
}

static void check_outcome(const struct request *r)
{
    const struct forward *f = &r->forward;
    const bool refused = r->fate == FATE_OVERLOADED || r->fate == FATE_TOO_OLD;

    assert_in_range(r->calls, 1, 2);
    assert_false(refused && r->was_mixed);
    assert_int_equal(f->failed, r->fate == FATE_LOST);
    assert_int_equal(r->problem.status, r->fate == FATE_LOST ? 504 : 0);
    assert_int_equal(f->uncertain, r->fate == FATE_LOST || r->fate == FATE_OVERLOADED_COPY);
    assert_int_equal(!f->failed && f->t->result == RESULT_OK, r->fate == FATE_SERVED);
    if (r->fate == FATE_SERVED) {
        assert_int_equal(f->t->out.len, 4 + sizeof(uint64_t));
        assert_memory_equal(f->t->out.base + 4, &r->command.origin, sizeof(uint64_t));
    }
}

static void run_round(struct site *s)
{
    const uint64_t now_us = time_steady_us();

    for (unsigned i = 0; i < THREADS; i++) {
        draw_request(s, i, now_us);
    }
    for (struct request *r = s->requests; r < s->requests + THREADS; r++) {
        assert_int_equal(pthread_create(&r->thread, NULL, forward_request, r), 0);
    }
    for (struct request *r = s->requests; r < s->requests + THREADS; r++) {
        pthread_join(r->thread, NULL);
    }
    if (s->broken_law != NULL) {
        fail_msg("a call broke the law: %s", s->broken_law);
    }
    for (struct request *r = s->requests; r < s->requests + THREADS; r++) {
        check_outcome(r);
        ticket_release(r->forward.t);
    }
    assert_null(s->shards.shared_calls[SHARD]);
}

static bool has_reached_every_fate(const struct site *s)
{
    for (unsigned fate = 0; fate < FATES; fate++) {
        if (s->mixed_calls[fate] < 10) {
            return false;
        }
    }
    return true;
}

static int set_up(void **state)
{
    struct site *s = xcalloc(1, sizeof *s);

    s->shards.workers = 2 * THREADS;
    s->shards.client = rpc_client_new(NULL, NULL, NULL);
    s->topology.map.count = SHARD;
    s->chance[1] = (unsigned short)sample_setting("SEED", 1);
    pthread_mutex_init(&s->shards.shared_calls_lock, NULL);
    pthread_mutex_init(&s->lock, NULL);
    *state = s;
    return 0;
}

static int tear_down(void **state)
{
    struct site *s = *state;

    rpc_client_free(s->shards.client);
    free(s);
    return 0;
}

/* The limit has room for one round, so a request that kept its place would get a later one refused.
 */
static void each_request_of_a_shared_call_gets_its_own_outcome(void **state)
{
    struct site *s = *state;

    for (unsigned rounds = 0; !has_reached_every_fate(s); rounds++) {
        assert_true(rounds < ROUNDS_MAX);
        run_round(s);
    }
}

static void a_request_beyond_the_limit_is_refused_before_it_waits(void **state)
{
    struct site *s = *state;
    struct request *r = &s->requests[0];

    draw_request(s, 0, time_steady_us());
    for (unsigned waiting = 0; waiting < THREADS + 1; waiting++) {
        assert_int_equal(shard_admit(&r->call, SHARD), 0);
    }
    forward_request(r);
    assert_true(r->forward.failed);
    assert_string_equal(r->problem.code, "overloaded");
    assert_int_equal(r->calls, 0);
    ticket_release(r->forward.t);
}

static void a_flood_does_not_count_against_others_at_a_stuck_shard(void **state)
{
    enum { FLOODER = 1, OTHER = 2, POOL_MAX = 1000 };
    struct rpc_client *client = ((struct site *)*state)->shards.client;
    struct shard_health *health = rpc_client_health(client, SHARD);

    health->progress_us = UINT64_MAX / 2; /* not stuck, however long the next step takes */
    for (unsigned i = 0; i < 2 * RPC_STUCK_CALLS_MAX; i++) {
        assert_int_equal(rpc_client_admit(client, SHARD, FLOODER, POOL_MAX), RPC_DONE);
    }
    health->progress_us = 0;
    while (!rpc_client_suspects(client, SHARD)) {
        usleep(10000);
    }
    assert_int_equal(rpc_client_admit(client, SHARD, FLOODER, POOL_MAX), RPC_STUCK);
    for (unsigned i = 0; i < RPC_STUCK_CALLS_MAX; i++) {
        assert_int_equal(rpc_client_admit(client, SHARD, OTHER + i % 3, POOL_MAX), RPC_DONE);
    }
    assert_int_equal(rpc_client_admit(client, SHARD, OTHER, POOL_MAX), RPC_STUCK);
}

#define AT_A_SITE(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_A_SITE(each_request_of_a_shared_call_gets_its_own_outcome),
        AT_A_SITE(a_request_beyond_the_limit_is_refused_before_it_waits),
        AT_A_SITE(a_flood_does_not_count_against_others_at_a_stuck_shard),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
