/* Claims and handovers under delayed and repeated commands, on two machines. */
#include "statemachine/state/state_handover.h"
#include "statemachine/types/shard/claim.h"
#include "tests/unit/support/machine_fixture.h"

enum { OTHER = 2, EUR = 100000 };

struct site {
    struct fixture shards[OTHER + 1];
    struct bytes commits[3]; /* by generation */
    struct bytes buffer;
};

static enum verdict decide(struct site *s, unsigned shard, struct command c)
{
    c.origin = UINT32_MAX + s->shards[shard].index;
    apply(&s->shards[shard], c);
    return s->shards[shard].outcome.verdict;
}

static void copy_catalogue(struct site *s)
{
    struct answer a =
        ask(&s->shards[SHARD_HOME], (struct query){.type = QUERY_CATALOGUE}, &s->buffer);

    assert_int_equal(decide(s, OTHER, (struct command){COMMAND_CATALOGUE, .payload = a.payload}),
                     VERDICT_APPLIED);
}

/* Both shards are at level 2. The other one has no catalogue yet. */
static int open_site(void **state)
{
    const struct slice any = slice_of("any"), other = slice_of("s2");
    struct shard_map map = {.epoch = 1, .revision = 1, .count = OTHER};
    struct site *s = *state = calloc(1, sizeof *s);

    for (unsigned shard = SHARD_HOME; shard <= OTHER; shard++) {
        fixture_open(&s->shards[shard], 1);
        fixture_upgrade(&s->shards[shard], FEATURE_LEVEL_2);
        map.shards[shard] =
            (struct shard){shard == OTHER ? other : slice_of(SHARD_HOME_NAME), any, any, 1};
    }
    shard_map_encode(&map, &s->buffer);
    decide(
        s, OTHER,
        (struct command){COMMAND_SHARD_JOIN, .name = other, .payload = slice_of_bytes(&s->buffer)});
    decide(s, SHARD_HOME,
           (struct command){COMMAND_SHARD_UPDATE, .name = other,
                            .payload = slice_of_bytes(&s->buffer), .n_by = 1,
                            .by = {{any, any, any, any, ROLE_OPERATOR, 1}}});
    return fixture_world(&s->shards[SHARD_HOME], players, PLAYERS);
}

static int close_site(void **state)
{
    struct site *s = *state;

    for (unsigned shard = SHARD_HOME; shard <= OTHER; shard++) {
        assert_int_equal(machine_audit(s->shards[shard].machine, &s->shards[shard].fault), 0);
        fixture_close(&s->shards[shard]);
    }
    bytes_release(&s->commits[1]);
    bytes_release(&s->commits[2]);
    bytes_release(&s->buffer);
    free(s);
    return 0;
}

static void upgrade(struct site *s)
{
    fixture_upgrade(&s->shards[OTHER], FEATURE_LEVEL_3);
    fixture_upgrade(&s->shards[SHARD_HOME], FEATURE_LEVEL_3);
}

static enum verdict event(struct site *s, unsigned shard, char kind, const char *id, int64_t units)
{
    struct command c = money(COMMAND_PAYMENT, "bank", id, "", "EUR", units);

    c.original = slice_of(kind == PAYMENT_RECEIVED ? "" : "pi");
    c.payload = (struct slice){&kind, 1};
    return decide(s, shard, c);
}

static enum verdict reserve(struct site *s, unsigned from, unsigned generation)
{
    const char step[] = {HANDOVER_RESERVE, from == OTHER ? SHARD_HOME : OTHER};
    enum verdict verdict =
        decide(s, from,
               (struct command){COMMAND_HANDOVER, .principal = slice_of("bank"),
                                .id = slice_of("pi"), .payload = {step, sizeof step}});
    struct slice handover = s->shards[from].outcome.payload;

    if (verdict == VERDICT_APPLIED) {
        bytes_append_u8(&s->commits[generation], HANDOVER_COMMIT);
        bytes_append(&s->commits[generation], handover.base, handover.len);
    }
    return verdict;
}

static enum verdict commit(struct site *s, unsigned shard, unsigned generation)
{
    return decide(
        s, shard,
        (struct command){COMMAND_HANDOVER, .payload = slice_of_bytes(&s->commits[generation])});
}

static int64_t share(struct site *s, unsigned shard)
{
    struct fixture *f = &s->shards[shard];
    struct unallocated payment;

    assert_int_equal(state_unallocated(&f->machine->state, slice_of("bank"), slice_of("pi"),
                                       &payment, &f->fault),
                     1);
    return payment.remaining_minor / EUR;
}

static void a_payment_comes_back_before_its_first_handover_ends(void **state)
{
    struct site *s = *state;

    upgrade(s);
    event(s, SHARD_HOME, PAYMENT_RECEIVED, "pi", 100);
    event(s, SHARD_HOME, PAYMENT_DISPUTED, "dp", 60);
    event(s, SHARD_HOME, PAYMENT_PARTLY_REINSTATED, "dp", 50);
    assert_int_equal(reserve(s, SHARD_HOME, 1), VERDICT_APPLIED);
    assert_int_equal(reserve(s, SHARD_HOME, 1), VERDICT_HANDED_OVER);
    assert_int_equal(event(s, SHARD_HOME, PAYMENT_REFUNDED, "re", 5), VERDICT_HANDED_OVER);
    assert_int_equal(commit(s, OTHER, 1), VERDICT_WRONG_SHARD);
    copy_catalogue(s);
    assert_int_equal(commit(s, OTHER, 1), VERDICT_APPLIED);
    event(s, OTHER, PAYMENT_PARTLY_REINSTATED, "dp", 35);
    commit(s, OTHER, 1);
    assert_int_equal(share(s, OTHER), 65);

    assert_int_equal(reserve(s, OTHER, 2), VERDICT_APPLIED);
    commit(s, SHARD_HOME, 2);
    event(s, SHARD_HOME, PAYMENT_REINSTATED, "dp", 60);
    for (unsigned i = 0; i < 8; i++) {
        assert_int_equal(commit(s, 1 + i % 2, 1 + i / 2 % 2), VERDICT_APPLIED);
    }
    assert_int_equal(share(s, SHARD_HOME), 100);
    assert_int_equal(share(s, OTHER), 0);
}

static void the_largest_payment_fits_and_a_larger_one_stays(void **state)
{
    struct site *s = *state;
    char id[ID_MAX + 1];

    event(s, SHARD_HOME, PAYMENT_RECEIVED, "pi", 1000);
    for (unsigned i = 1; i < HANDOVER_ENTRIES_MAX; i++) {
        snprintf(id, sizeof id, "%0*u", ID_MAX, i);
        event(s, SHARD_HOME, PAYMENT_DISPUTED, id, 1);
    }
    upgrade(s);
    copy_catalogue(s);
    assert_int_equal(reserve(s, SHARD_HOME, 1), VERDICT_APPLIED);
    assert_int_equal(commit(s, OTHER, 1), VERDICT_APPLIED);
    event(s, OTHER, PAYMENT_REINSTATED, id, 1);
    assert_int_equal(reserve(s, OTHER, 2), VERDICT_CANNOT_HAND_OVER);
    assert_int_equal(event(s, OTHER, PAYMENT_REFUNDED, "re", 2), VERDICT_APPLIED);
    assert_int_equal(share(s, OTHER), 1000 - HANDOVER_ENTRIES_MAX);
}

static enum verdict claim(struct site *s, uint32_t epoch, unsigned shard)
{
    bytes_clear(&s->buffer);
    claim_page_append(&s->buffer, &(struct claim_page){epoch, .shard = shard});
    claim_append(&s->buffer, &(struct claimed_id){CLAIM_GRANT, slice_of("demo"), slice_of("g")});
    return decide(s, SHARD_HOME,
                  (struct command){COMMAND_CLAIM, .payload = slice_of_bytes(&s->buffer)});
}

static void the_upgrade_voids_claims_in_flight(void **state)
{
    struct command grant = money(COMMAND_GRANT, "demo", "g", "alice", "EUR", 0);
    struct site *s = *state;

    upgrade(s);
    assert_int_equal(claim(s, 1, OTHER), VERDICT_UNCLAIMED);
    assert_int_equal(claim(s, 2, SHARD_HOME), VERDICT_APPLIED);
    assert_int_equal(claim(s, 2, OTHER), VERDICT_APPLIED);
    assert_int_equal(s->shards[SHARD_HOME].outcome.payload.base[0], SHARD_HOME);
    for (; grant.claim_epoch < 2; grant.claim_epoch++) {
        assert_int_equal(decide(s, SHARD_HOME, grant), VERDICT_UNCLAIMED);
    }
    grant.player = slice_of("elsewhere");
    assert_int_equal(decide(s, SHARD_HOME, grant), VERDICT_IDEMPOTENCY_CONFLICT);
    grant.player = slice_of("alice");
    assert_int_equal(decide(s, SHARD_HOME, grant), VERDICT_APPLIED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_payment_comes_back_before_its_first_handover_ends,
                                        open_site, close_site),
        cmocka_unit_test_setup_teardown(the_largest_payment_fits_and_a_larger_one_stays, open_site,
                                        close_site),
        cmocka_unit_test_setup_teardown(the_upgrade_voids_claims_in_flight, open_site, close_site),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
