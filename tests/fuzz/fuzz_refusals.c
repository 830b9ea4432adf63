/* The refusal log's decoders on any bytes, as a filter and as another node's reply. The bytes are
 * also kept as a request's id, by which the log must then find exactly that request. A reply
 * with totals, which travels in the same way, must survive being encoded again. */
#include <assert.h>

#include "api/metrics/refusal_log.h"
#include "api/metrics/transaction_totals.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static unsigned count_refusals(struct slice reply)
{
    struct cursor in = cursor_of(reply.base, reply.len);
    struct refusal_field field;
    struct refusal r;
    unsigned n = 0;

    for (; refusal_take(&in, &r); n++) {
        struct cursor fields = cursor_of(r.fields.base, r.fields.len);

        while (refusal_field_take(&fields, &field)) {
        }
    }
    return n;
}

static void check_totals(struct slice reply)
{
    struct cursor in = cursor_of(reply.base, reply.len);
    struct bytes again = {0};
    struct transaction_totals sum = {0};
    struct principal_totals p;

    while (principal_totals_take(&in, &p)) {
        principal_totals_append(&p, &again);
        transaction_totals_add(&sum, &p.totals);
    }
    assert(again.len <= reply.len &&
           (again.len == 0 || memcmp(again.base, reply.base, again.len) == 0));
    bytes_release(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size}, name = slice_of("name");
    struct refusal_log *log = refusal_log_new();
    struct bytes fields = {0}, filter = {0}, reply = {0};

    count_refusals(input);
    check_totals(input);
    refusal_field_append(&fields, (struct refusal_field){KEPT_ID, name, input});
    const struct refusal refusal = {
        .request_id = name, .from = name, .principal = name, .fields = slice_of_bytes(&fields)};

    refusal_log_add(log, &refusal);
    refusal_log_add(log, &refusal);
    refusal_log_select(log, input, &reply);
    assert(count_refusals(slice_of_bytes(&reply)) <= 1);
    bytes_clear(&reply);
    refusal_filter_encode(&(struct refusal_filter){.id = refusal_clip(input), .limit = 9}, &filter);
    refusal_log_select(log, slice_of_bytes(&filter), &reply);
    assert(count_refusals(slice_of_bytes(&reply)) == 1);
    bytes_release(&fields);
    bytes_release(&filter);
    bytes_release(&reply);
    refusal_log_free(log);
    return 0;
}
