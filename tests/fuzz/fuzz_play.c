/* Fuzzes the body of POST /v1/plays, as the one route of a dialect without credentials. */
#include "api/v1/play.h"
#include "tests/fuzz/dialect_rig.h"

static void parse(struct call *call, const struct value *body)
{
    if (body != NULL) {
        play_parse(call, body);
    }
}

static bool authenticate(struct call *call, const struct dialect_key *key)
{
    (void)call;
    (void)key;
    return true;
}

static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    (void)call;
    problem_write(problem, w);
    return problem->status;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct dialect_route routes[] = {{"plays", parse, .render = play_render}, {0}};
    static const struct dialect plays = {
        .role = ROLE_PROVIDER,
        .algorithm = KEY_PLAIN,
        .body_max = 1 << 20,
        .settlement = SETTLEMENT_CHECKED,
        .shortfall = SHORTFALL_DEBT,
        .routes = routes,
        .decode = body_parse_foreign,
        .authenticate = authenticate,
        .reject = reject,
    };

    return fuzz_dialect(&plays, data, size);
}
