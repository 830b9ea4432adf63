/* The signed text is not the body. It is rebuilt as PHP would: the form's fields and three headers,
 * sorted by top-level name (ksort) and encoded again (http_build_query).
 *
 * A callback passes only if it names this provider's merchant id, its timestamp is within 30 s of
 * this node's clock, and its signature matches. The signature covers every field, also those that
 * Florin does not read, and is compared in constant time.
 *
 * Nonces are not remembered. A callback that is replayed within the 30 s thus passes, and acts like
 * a retry, because the ledger applies each transaction id only once. */
#include "api/adapters/slotegrator/signature.h"

#include <stdlib.h>

#include "api/codec/urlencoded.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

enum { SKEW_MAX_S = 30, SIGNED_HEADERS = 3 };

struct signed_field {
    struct slice name, value;
    struct slice top_name; /* before any bracket */
    size_t position;       /* members of one list keep their order */
};

static struct signed_field field_of(struct slice name, struct slice value, size_t position)
{
    struct slice rest = name;

    return (struct signed_field){name, value, slice_cut(&rest, '['), position};
}

static int compare_fields(const void *left, const void *right)
{
    const struct signed_field *a = left, *b = right;
    size_t a_len = a->top_name.len, b_len = b->top_name.len;
    int order = memcmp(a->top_name.base, b->top_name.base, a_len < b_len ? a_len : b_len);

    if (order != 0) {
        return order;
    }
    if (a_len != b_len) {
        return a_len < b_len ? -1 : 1;
    }
    return (a->position > b->position) - (a->position < b->position);
}

static int build_signed_text(struct exchange *x, const struct value *form, struct bytes *text)
{
    static const char *const headers[SIGNED_HEADERS] = {"X-Merchant-Id", "X-Nonce", "X-Timestamp"};
    struct signed_field *fields = malloc((SIGNED_HEADERS + form->n) * sizeof *fields);
    size_t n = 0;

    if (fields == NULL) {
        return problem_set(&x->problem, PROBLEM_OVERLOADED, "%s", "");
    }
    for (; n < SIGNED_HEADERS; n++) {
        fields[n] = field_of(slice_of(headers[n]), slice_of(exchange_header(x, headers[n])), n);
    }
    for (const struct value *v = value_first(form); v != NULL; v = v->next, n++) {
        fields[n] = field_of(v->key, value_text(v), n);
    }
    qsort(fields, n, sizeof *fields, compare_fields);
    for (size_t i = 0; i < n; i++) {
        if (i > 0) {
            bytes_append_u8(text, '&');
        }
        urlencoded_append(text, fields[i].name);
        bytes_append_u8(text, '=');
        urlencoded_append(text, fields[i].value);
    }
    free(fields);
    return 0;
}

static int check_headers(const struct call *call)
{
    struct exchange *x = call->x;
    uint64_t now_s = time_real_ms() / 1000, sent_s;

    if (!slice_is(call->settings->merchant_id, exchange_header(x, "X-Merchant-Id"))) {
        return problem_set(&x->problem, PROBLEM_BAD_SIGNATURE,
                           "X-Merchant-Id is not the merchant_id of this provider. See "
                           "docs/integrating/dialects/slotegrator.md.");
    }
    if (slice_number(slice_of(exchange_header(x, "X-Timestamp")), &sent_s) != 0 ||
        (sent_s > now_s ? sent_s - now_s : now_s - sent_s) > SKEW_MAX_S) {
        return problem_set(&x->problem, PROBLEM_STALE_SIGNATURE,
                           "X-Timestamp must be within %d seconds of %llu.", SKEW_MAX_S,
                           (unsigned long long)now_s);
    }
    return 0;
}

bool slotegrator_authenticate(struct call *call, const struct dialect_key *key)
{
    const struct value *form = check_headers(call) == 0 ? call_body(call) : NULL;
    char hex[HMAC_HEX_MAX];
    struct slice expected;
    struct bytes text;

    bytes_init(&text);
    if (form == NULL || build_signed_text(call->x, form, &text) != 0) {
        return false;
    }
    expected = dialect_key_hmac(key, &(struct slice){(const char *)text.base, text.len}, 1, hex);
    bytes_release(&text);
    return signatures_equal(expected, slice_of(exchange_header(call->x, "X-Sign")));
}
