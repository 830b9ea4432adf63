/* Credentials without HTTP: what is asked of the ledger, and how often. */
#include "tests/unit/support/api_fixture.h"

#include <sodium.h>

struct pair {
    struct backend backend;
    struct limiter *limiter;
    struct credentials *credentials;
};

static int pair_open(void **state)
{
    struct pair *p = calloc(1, sizeof *p);

    if (p == NULL) {
        abort();
    }
    backend_open(&p->backend);
    p->limiter = limiter_new();
    p->credentials = credentials_new(p->backend.gate, p->limiter, NULL);
    *state = p;
    return 0;
}

static int pair_close(void **state)
{
    struct pair *p = *state;

    credentials_free(p->credentials);
    limiter_free(p->limiter);
    backend_close(&p->backend);
    free(p);
    return 0;
}

static int check_from(struct pair *p, const char *address, const char *authorization,
                      struct caller *who)
{
    struct claim claim = {.authorization = authorization, .address = address};
    struct problem problem;

    if (credentials_check(p->credentials, &claim, 5000, who, &problem) == 0) {
        return 0;
    }
    return problem.status;
}

/* The status; 0 when let in. */
static int check(struct pair *p, const char *authorization, struct caller *who)
{
    return check_from(p, "127.0.0.1", authorization, who);
}

static struct named_key named_by(struct pair *p, struct claim claim)
{
    struct named_key named = {0};
    struct problem problem;
    struct caller who;

    claim.address = "127.0.0.1";
    claim.named = &named;
    assert_int_equal(credentials_check(p->credentials, &claim, 5000, &who, &problem), -1);
    return named;
}

static void a_key_is_asked_for_once(void **state)
{
    struct pair *p = *state;
    struct caller who;
    int i;

    for (i = 0; i < 10; i++) {
        assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 0);
        assert_string_equal(who.name, "demo");
        assert_int_equal(who.role, ROLE_PROVIDER);
        assert_int_equal(check(p, "Bearer provider.0123456789abcdee", &who), 401);
    }
    assert_int_equal(p->backend.stale_queries, 1);
    assert_int_equal(p->backend.queries, 0);
}

static void a_new_version_of_the_directory_drops_what_was_known(void **state)
{
    struct pair *p = *state;
    struct caller who;

    assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 0);
    assert_int_equal(check(p, "Bearer other.0123456789abcdef", &who), 0);
    assert_int_equal(p->backend.stale_queries, 2);
    backend_key(&p->backend, "second", "demo", ROLE_PROVIDER);
    assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 0);
    assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 0);
    assert_int_equal(p->backend.stale_queries, 3);
    assert_int_equal(check(p, "Bearer second.0123456789abcdef", &who), 0);
    assert_string_equal(who.name, "demo");
    assert_int_equal(check(p, "Bearer other.0123456789abcdef", &who), 0);
    assert_int_equal(p->backend.stale_queries, 5);
}

static void an_unknown_key_is_asked_for_at_the_leader(void **state)
{
    struct pair *p = *state;
    struct caller who;

    assert_int_equal(check(p, "Bearer stranger.0123456789abcdef", &who), 401);
    assert_int_equal(p->backend.queries, 1);
    backend_key(&p->backend, "stranger", "demo", ROLE_PROVIDER);
    assert_int_equal(check(p, "Bearer stranger.0123456789abcdef", &who), 0);
}

static struct actor actor_of(const char *principal, const char *key, enum role role)
{
    return (struct actor){slice_of(principal), slice_of(key), slice_of("127.0.0.1"),
                          slice_of("r1"),      role,          2};
}

static void sign_on(struct pair *p, const char *secret, uint64_t started_ms)
{
    uint8_t hash[SECRET_HASH_BYTES];
    struct bytes rights = {0};
    const struct actor by = actor_of("kim", "sso-kim", ROLE_AUDITOR);

    credential_hash(slice_of(secret), hash);
    rights_append(&(struct rights){.expires_at_ms = UINT64_C(4102444800000)}, &rights);
    backend_apply(&p->backend,
                  &(struct command){COMMAND_SIGN_ON, .name = by.key, .principal = by.principal,
                                    .role = ROLE_AUDITOR, .secret_hash = hash,
                                    .rights = slice_of_bytes(&rights), .until_ms = started_ms,
                                    .origin = started_ms, .n_by = 1, .by = {by}});
    bytes_release(&rights);
}

static void a_lagging_node_accepts_a_new_sign_on(void **state)
{
    const struct actor by = actor_of("ops", "operator", ROLE_OPERATOR);
    struct pair *p = *state;
    struct gate_view before;
    struct caller who;

    backend_apply(&p->backend,
                  &(struct command){COMMAND_SSO_LINK, .name = slice_of("sso-kim"),
                                    .id = slice_of("subject"), .principal = slice_of("kim"),
                                    .role = ROLE_AUDITOR, .origin = 99, .n_by = 1, .by = {by}});
    sign_on(p, "first", 1);
    assert_int_equal(check(p, "Bearer sso-kim.first", &who), 0);
    gate_view(p->backend.gate, &before);
    sign_on(p, "second", 2);
    gate_publish(p->backend.gate, &before);
    assert_int_equal(check(p, "Bearer sso-kim.second", &who), 0);
    assert_int_equal(check(p, "Bearer sso-kim.first", &who), 401);
}

static void garbage_costs_a_bounded_number_of_reads(void **state)
{
    struct pair *p = *state;
    struct caller who;
    char text[64];
    int status = 401;
    int asked = 0;
    uint64_t began = backend_now_ms(NULL);
    uint64_t passed_ms = 0;

    /* A machine too slow to use the ration up ends with the time, and has shown the bound, too. */
    while (status == 401 && passed_ms < 20000) {
        snprintf(text, sizeof text, "Bearer junk-%d.0123456789abcdef", asked++);
        status = check(p, text, &who);
        passed_ms = backend_now_ms(NULL) - began + 1;
        assert_true(p->backend.queries <= UNKNOWN_KEYS_PER_SECOND * (passed_ms + 1000) / 1000 + 1);
    }
    if (status != 401) {
        assert_int_equal(status, 503);
        assert_true(p->backend.queries >= UNKNOWN_KEYS_PER_SECOND);
    }
    assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 0);
}

static void a_secret_is_not_guessed_at_for_long(void **state)
{
    static const char *const keys[] = {"provider", "nobody"}; /* one of them does not exist */
    struct pair *p = *state;
    struct caller who;
    char text[64];
    size_t i;
    int n;

    for (i = 0; i < 2; i++) {
        snprintf(text, sizeof text, "Bearer %s.0123456789abcdee", keys[i]);
        for (n = 0; n < WRONG_SECRETS; n++) {
            assert_int_equal(check(p, text, &who), 401);
        }
        assert_int_equal(check(p, text, &who), 429);
    }
    assert_string_equal(named_by(p, (struct claim){.authorization = "Bearer provider.x"}).id,
                        "provider");
    /* From there even the right one is not told from a wrong one; elsewhere nothing has changed. */
    assert_int_equal(check(p, "Bearer provider.0123456789abcdef", &who), 429);
    assert_int_equal(check(p, "Bearer other.0123456789abcdef", &who), 0);
    assert_int_equal(check_from(p, "192.0.2.9", "Bearer provider.0123456789abcdef", &who), 0);
}

static void malformed_credentials_ask_no_leader(void **state)
{
    static const char *const bad[] = {NULL,
                                      "",
                                      "Bearer",
                                      "Bearer ",
                                      "Bearer .",
                                      "Bearer nodot",
                                      "Bearer .secret",
                                      "Bearer k y.secret",
                                      "Token key.secret"};
    struct pair *p = *state;
    struct caller who;
    char text[600];
    size_t i;

    for (i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_int_equal(check(p, bad[i], &who), 401);
    }
    memset(text, 'x', sizeof text);
    memcpy(text, "Bearer ", 7);
    text[sizeof text - 1] = '\0';
    assert_int_equal(check(p, text, &who), 401);
    assert_int_equal(p->backend.stale_queries + p->backend.queries, 0);

    /* These have an id, but a secret that no key can have. The leader is not asked. */
    text[20] = '.';
    assert_int_equal(check(p, text, &who), 401);
    assert_int_equal(check(p, "Bearer key.", &who), 401);
    assert_int_equal(p->backend.stale_queries, 2);
    assert_int_equal(p->backend.queries, 0);
}

/* Each of these is refused before its key is looked up. */
static void a_malformed_claim_names_its_key_without_the_cache(void **state)
{
    static const char hex[] = "0000000000000000000000000000000000000000000000000000000000000000";
    static const struct claim claims[] = {
        {.key = "provider", .timestamp = "1", .signature = "bm90IGhleA=="},
        {.key = "provider", .timestamp = "1", .signature = hex},
        {.key = "provider", .signature = hex},
        {.authorization = "Bearer provider."},
        {.authorization = "Bearer provider.not-a-secret-at-all"},
    };
    struct pair *p = *state;
    char id[16];

    for (size_t i = 0; i < sizeof claims / sizeof *claims; i++) {
        snprintf(id, sizeof id, "new-%zu", i);
        backend_key(&p->backend, id, "demo", ROLE_PROVIDER); /* empties the cache */
        for (int repeat = 0; repeat < 3; repeat++) {
            const struct named_key named = named_by(p, claims[i]);

            assert_string_equal(named.id, "provider");
            assert_string_equal(named.holder.name, "demo");
        }
        assert_int_equal(p->backend.stale_queries, i + 1);
    }
    assert_int_equal(p->backend.queries, 0);
}

static void naming_an_unknown_key_costs_no_second_query(void **state)
{
    const struct claim malformed = {.key = "nobody"};
    const struct claim guess = {.authorization = "Bearer nobody.0123456789abcdef"};
    struct pair *p = *state;

    assert_string_equal(named_by(p, malformed).id, "");
    assert_int_equal(p->backend.stale_queries, 1);
    assert_string_equal(named_by(p, guess).id, "");
    assert_int_equal(p->backend.stale_queries, 2);
    for (int n = 0; n < 4 * WRONG_SECRETS; n++) {
        assert_string_equal(named_by(p, guess).id, "");
    }
    /* A throttled guess asks nothing, so each local query belongs to a linearizable one. */
    assert_int_equal(p->backend.stale_queries, p->backend.queries + 1);
}

/* The claim of somebody who has the key `signs`, whose secret is 16 times x. */
static int check_signed(struct credentials *c, struct problem *problem)
{
    char at[24], hex[2 * SIGNATURE_BYTES + 1];
    uint8_t signature[SIGNATURE_BYTES];
    struct caller who;
    struct timespec now;
    struct claim claim = {.key = "signs", .address = "127.0.0.1"};

    clock_gettime(CLOCK_REALTIME, &now);
    snprintf(at, sizeof at, "%lld%03ld", (long long)now.tv_sec, now.tv_nsec / 1000000);
    claim.timestamp = at;
    claim.request =
        (struct signed_request){.method = "GET", .path = "/v1/ledger", .timestamp = slice_of(at)};
    signature_compute(slice_of("xxxxxxxxxxxxxxxx"), &claim.request, signature);
    sodium_bin2hex(hex, sizeof hex, signature, sizeof signature);
    claim.signature = hex;
    return credentials_check(c, &claim, 5000, &who, problem);
}

/* A node that can't open the secret must not say that the signature is wrong. */
static void a_signature_needs_the_key_of_the_box(void **state)
{
    static const struct keyring ring = {1, {{1}}};
    static const struct keyring other = {1, {{2}}};
    struct pair *p = *state;
    uint8_t sealed[SEALED_MAX];
    struct command c;
    struct problem problem;
    struct credentials *with;

    command_init(&c);
    c.type = COMMAND_KEY_CREATE;
    c.name = slice_of("signs");
    c.principal = slice_of("demo");
    c.role = ROLE_PROVIDER;
    c.key_kind = KEY_HMAC;
    c.sealed = (struct slice){(const char *)sealed,
                              signature_seal(ring.keys[0], slice_of("xxxxxxxxxxxxxxxx"), sealed)};
    backend_apply(&p->backend, &c);

    assert_int_equal(check_signed(p->credentials, &problem), -1);
    assert_int_equal(problem.status, 503);
    with = credentials_new(p->backend.gate, p->limiter, &other);
    assert_int_equal(check_signed(with, &problem), -1);
    assert_int_equal(problem.status, 503);
    credentials_free(with);
    with = credentials_new(p->backend.gate, p->limiter, &ring);
    assert_int_equal(check_signed(with, &problem), 0);
    credentials_free(with);
}

static void the_hash_is_blake2b_256(void **state)
{
    /* Of "abc", from RFC 7693's reference code with 32 bytes of output. */
    static const uint8_t wanted[] = {0xbd, 0xdd, 0x81, 0x3c, 0x63, 0x42, 0x39, 0x72};
    uint8_t hash[SECRET_HASH_BYTES];

    (void)state;
    credential_hash(slice_of("abc"), hash);
    assert_memory_equal(hash, wanted, sizeof wanted);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, pair_open, pair_close)
    const struct CMUnitTest tests[] = {
        TEST(a_key_is_asked_for_once),
        TEST(a_new_version_of_the_directory_drops_what_was_known),
        TEST(an_unknown_key_is_asked_for_at_the_leader),
        TEST(a_lagging_node_accepts_a_new_sign_on),
        TEST(garbage_costs_a_bounded_number_of_reads),
        TEST(a_secret_is_not_guessed_at_for_long),
        TEST(malformed_credentials_ask_no_leader),
        TEST(a_malformed_claim_names_its_key_without_the_cache),
        TEST(naming_an_unknown_key_costs_no_second_query),
        TEST(a_signature_needs_the_key_of_the_box),
        cmocka_unit_test(the_hash_is_blake2b_256),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
