/* What a protocol implements for the client, and the helpers that protocols share. No I/O. */
#ifndef FLORIN_CTL_PROVIDER_PROTOCOL_H
#define FLORIN_CTL_PROVIDER_PROTOCOL_H

#include "cluster-config/ctl/provider/client.h"
#include "cluster-config/ctl/provider/signer.h"
#include "cluster-config/ctl/provider/text.h"
#include "statemachine/types/dialect/registry.h"

/* One HTTP request and its response. The client owns every member. */
struct attempt {
    const struct provider_call *call;
    const struct signer *signer;
    const char *merchant_id;
    struct provider_text nonce, timestamp; /* a new UUID; Unix seconds */

    struct bytes url;  /* starts as the provider's URL without a trailing slash */
    struct bytes body; /* empty: the request is a GET */
    struct curl_slist *headers;

    long status;
    struct bytes response; /* ends in NUL */
    json_t *json;          /* NULL if the response is not JSON */
};

struct protocol {
    const char *name, *content_type;
    enum signer_scheme scheme;
    bool needs_merchant_id;
    /* Completes the URL, and writes the body and the headers. */
    void (*encode)(struct attempt *a);
    /* Interprets a response whose status is neither 429 nor 5xx. */
    enum provider_outcome (*decode)(const struct attempt *a, struct provider_result *r);
    struct checklist checklist;
};

#define PROTOCOL_DECLARATION(name) extern const struct protocol protocol_##name;
#define PROTOCOL_ADDRESS(name)     &protocol_##name,

DIALECTS(PROTOCOL_DECLARATION)

void protocol_append(struct bytes *out, const char *text);
/* Percent-encodes as PHP's http_build_query does. */
void protocol_append_escaped(struct bytes *out, const char *text);
/* Takes over `json`. */
void protocol_append_json(struct bytes *out, json_t *json);
void protocol_add_header(struct attempt *a, const char *name, const char *value);
/* Adds a header whose value is `prefix` and the signature of `message`. */
void protocol_sign(struct attempt *a, const char *header, const char *prefix,
                   const struct bytes *message);

bool protocol_member_is(const json_t *object, const char *name, const char *text);
/* False if the member is not a string. */
bool protocol_copy(const json_t *object, const char *name, char out[static PROVIDER_TEXT_MAX]);
/* Reads the response's `balance` if it is a JSON number in the currency's main unit, such as 12.5.
 * Digits beyond the fifth decimal place are dropped. A sign or an exponent gives no balance. */
void protocol_read_balance(const struct attempt *a, struct provider_result *r);
/* The `decode` of a gateway, whose outcome depends only on the HTTP status. */
enum provider_outcome protocol_decode_webhook(const struct attempt *a, struct provider_result *r);
/* Describes what the response lacks, and returns PROVIDER_INVALID. */
enum provider_outcome protocol_expected(const struct attempt *a, struct provider_result *r,
                                        const char *what);

#endif
