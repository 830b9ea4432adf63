/* A wallet's response, as each of florinctl's provider-side protocols reads it. A game protocol
 * never accepts a response without a balance, and amounts survive formatting. */
#include <stdlib.h>

#include "cluster-config/ctl/provider/protocol.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void decode(const struct protocol *protocol, const struct attempt *a)
{
    struct provider_result r = {0};
    int64_t parsed;

    if (protocol->decode(a, &r) == PROVIDER_ACCEPTED && protocol->checklist.suite == SUITE_GAMES &&
        !r.has_balance) {
        abort();
    }
    struct provider_text balance = provider_decimal(r.balance);
    if (r.balance >= 0 &&
        (!provider_decimal_parse(slice_of(balance.text), &parsed) || parsed != r.balance)) {
        abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct protocol *const protocols[] = {DIALECTS(PROTOCOL_ADDRESS) NULL};
    static const long statuses[] = {200, 201, 400};
    const struct provider_call bet = {
        .action = PROVIDER_BET, .player = "p", .currency = "EUR", .id = "b"};
    struct attempt a = {.call = &bet, .nonce = {"n"}};

    bytes_append(&a.response, data, size);
    bytes_append_u8(&a.response, '\0');
    a.json = json_loads((const char *)a.response.base, 0, NULL);
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        a.status = statuses[i];
        for (size_t p = 0; protocols[p] != NULL; p++) {
            decode(protocols[p], &a);
        }
    }
    json_decref(a.json);
    bytes_release(&a.response);
    return 0;
}
