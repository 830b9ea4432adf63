/* Fuzzes one dialect against a real ledger.
 *
 * Each line of the input is a request: ROUTE, a tab, CREDENTIAL, a tab, BODY. The credential is
 * checked as signature and query string, but the request goes on whatever the result. It must then
 * give a valid command or query, never break the replica, move no money if it is rejected or
 * repeated, and get a response that is a JSON object. The ledger must verify when it is retired. */
#ifndef FLORIN_FUZZ_DIALECT_RIG_H
#define FLORIN_FUZZ_DIALECT_RIG_H

#include <sodium.h>

#include "api/codec/body.h"
#include "api/codec/time.h"
#include "api/dialect/dialect.h"
#include "statemachine/base/split.h"
#include "tests/unit/support/ledger_fixture.h"
#include "consensus/os/system_clock.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

constexpr int COMMANDS_PER_LEDGER = 300;

/* Also serves as the secret of the other algorithms. */
static const char public_key[] =
    "-----BEGIN PUBLIC KEY-----\n"
    "MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAqrdLaObqVWpTPNO28Ppb\n"
    "wG6wcqpS817MbFOsOtarmWPd/lBsZEzURAI4bG/b32fsJk+ehZL/pRMZ9MGbcsow\n"
    "CBXSPu4P0QH098wRmvc0UzuPRCb2l24JaQnjFNIsENM9Dx0tlQfZnMCmZombkua0\n"
    "aX3ZMfIzpvTMZ7rogzcch0p82gx1AChc2vZjyL3FkXV8ftRPSv8BLUdFh6kKGSfF\n"
    "h/N3VDKdT2zRp5SGPaLlcirWmN+D6yMEJgZmFuM97jmF1rp59cM5pFwqGRSd8b/B\n"
    "UEvGMlbhZ49GL5glXhj5qoiiqLCzLogNUzW73nmQazkH18hbWNraOKrYmbyJJtBK\n"
    "tQIDAQAB\n"
    "-----END PUBLIC KEY-----\n";

struct rig {
    const struct dialect *dialect;
    struct dialect_key *key;
    struct fixture ledger;
    struct bytes answer, response;
};

static void must(struct rig *r, bool holds, const char *what)
{
    if (!holds) {
        fprintf(stderr, "violated: %s (%s)\n", what, r->ledger.fault.text);
        abort();
    }
}

static void apply(struct rig *r, struct command *c)
{
    c->origin = r->ledger.index + 1;
    must(r, fixture_apply(&r->ledger, c) == 0, "the replica applies the command");
}

static void ask(struct rig *r, const struct query *q, struct answer *a)
{
    struct fixture *f = &r->ledger;
    bool broken;

    bytes_clear(&f->command);
    bytes_clear(&r->answer);
    query_encode(q, &f->command);
    must(r,
         machine_query(f->machine, f->command.base, f->command.len, &r->answer, &broken,
                       &f->fault) == 0 &&
             answer_decode(r->answer.base, r->answer.len, a, &f->fault) == 0,
         "the replica answers the query");
}

static int64_t balance_of_alice(struct rig *r)
{
    struct answer a = {0};

    ask(r, &(struct query){.type = QUERY_BALANCES, .player = slice_of("alice")}, &a);
    return a.balances[0].balance_minor;
}

/* Principal acme; alice has 100 EUR, the token "token" and the grant "grant". */
static void open_ledger(struct rig *r)
{
    const struct slice acme = slice_of("acme"), alice = slice_of("alice");
    uint8_t hash[SECRET_HASH_BYTES];

    fixture_open(&r->ledger, 7);
    fixture_remove(r->ledger.folder);
    must(r,
         fixture_upgrade(&r->ledger, FEATURE_LEVEL_MAX) == 0 &&
             fixture_world(&r->ledger, &alice.base, 1) == 0,
         "the ledger opens");
    token_hash(slice_of("token"), hash);
    apply(r, &(struct command){COMMAND_PRINCIPAL_CREATE, .name = acme, .role = r->dialect->role,
                               .settlement = r->dialect->settlement,
                               .shortfall = r->dialect->shortfall});
    apply(r, &(struct command){COMMAND_SESSION_OPEN, .name = slice_of("session"), .principal = acme,
                               .player = alice, .token_hash = hash, .ttl_s = 3600});
    apply(r, &(struct command){COMMAND_GRANT, .principal = acme, .id = slice_of("grant"),
                               .player = alice, .currency = slice_of("EUR")});
}

static void retire_ledger(struct rig *r)
{
    must(r, machine_audit(r->ledger.machine, &r->ledger.fault) == 0, "the state verifies");
    fixture_close(&r->ledger);
}

static enum verdict submit(struct rig *r, struct call *call)
{
    int64_t balance = balance_of_alice(r);
    struct answer answer = {0};

    if (call->kind == CALL_QUERY) {
        ask(r, &call->query, &answer);
        call_take_result(call, answer.payload);
        return answer.verdict;
    }
    must(r, command_check(&call->command, &r->ledger.fault) == 0, "the command is valid");
    apply(r, &call->command);
    if (verdict_is_success(r->ledger.outcome.verdict)) {
        balance = balance_of_alice(r);
    }
    apply(r, &call->command);
    must(r, balance == balance_of_alice(r), "a rejection or a repeat moves nothing");
    call_take_result(call, r->ledger.outcome.payload);
    return r->ledger.outcome.verdict;
}

static void respond(struct rig *r, struct call *call, const struct dialect_route *route)
{
    struct exchange *x = call->x;
    struct tree tree = {0};

    bytes_clear(&r->response);
    writer_init(&x->w, &r->response, FORM_JSON);
    writer_open_map(&x->w);
    if (call_failed(call)) {
        r->dialect->reject(call, &x->problem, &x->w);
    } else if (route->render != NULL) {
        route->render(call, &x->w);
    }
    writer_close_map(&x->w);
    must(r, !call->details.failed, "the result has all that the dialect reads");
    must(r,
         body_parse_foreign((struct slice){(const char *)r->response.base, r->response.len}, &tree,
                            &x->problem) == 0,
         "the response is JSON");
    tree_release(&tree);
}

static void serve(struct rig *r, struct slice line)
{
    const struct dialect_settings settings = {.merchant_id = slice_of("m"),
                                              .options = (uint32_t)line.len};
    struct slice path = slice_cut(&line, '\t'), given = slice_cut(&line, '\t'), id = {0};
    const struct dialect_route *route = dialect_route_of(r->dialect, path, &id);
    char *credential = strndup(given.base, given.len), now_s[24];
    const struct header_field headers[] = {
        {"X-Hub88-Signature", credential}, {"X-REQUEST-SIGN", credential}, {"X-Sign", credential},
        {"Stripe-Signature", credential},  {"X-Merchant-Id", "m"},         {"X-Timestamp", now_s},
        {"Pass-Key", credential},          {"Wallet-Session", credential},
    };
    struct exchange x = {.query = credential,
                         .fields = headers,
                         .n_fields = sizeof headers / sizeof *headers,
                         .body = line,
                         .who = {.name = "acme"}};
    struct call call;

    snprintf(now_s, sizeof now_s, "%llu", (unsigned long long)time_now_ms() / 1000);
    route = route != NULL ? route : r->dialect->routes;
    call_init(&call, &x, r->dialect, &settings);
    call.route = route;
    call.path_id = id;
    r->dialect->authenticate(&call, r->key);
    problem_set(&x.problem, PROBLEM_BAD_SIGNATURE, "%s", "");
    respond(r, &call, route);
    x.problem.status = 0;
    do {
        route->parse(&call, call_body(&call));
        if (!call_failed(&call) && call.kind != CALL_ACKNOWLEDGE) {
            enum verdict verdict = submit(r, &call);

            if (!verdict_is_success(verdict)) {
                problem_of_verdict(&x.problem, verdict);
            }
        }
    } while (call_fall_back(&call));
    respond(r, &call, route);
    call_release(&call);
    free(credential);
}

static int fuzz_dialect(const struct dialect *dialect, const uint8_t *data, size_t size)
{
    static struct rig rig;
    struct slice input = {(const char *)data, size};

    if (rig.dialect == NULL) {
        rig.dialect = dialect;
        rig.key = dialect_key_new(
            dialect->algorithm,
            slice_of(dialect->algorithm == KEY_HMAC_SHA256_HEX ? "abab" : public_key));
        must(&rig, sodium_init() >= 0 && rig.key != NULL, "the key loads");
        open_ledger(&rig);
    } else if (rig.ledger.index > COMMANDS_PER_LEDGER) {
        retire_ledger(&rig);
        open_ledger(&rig);
    }
    while (input.len > 0) {
        serve(&rig, slice_cut(&input, '\n'));
    }
    return 0;
}

#endif
