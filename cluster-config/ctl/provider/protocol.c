/* The helpers that the protocols of a dialect test share; protocol.h has the contract.
 *
 * A protocol only turns a call into a request, and a response into a result. client.c does the
 * sending and the retries, so a new dialect needs no network code, and all dialects retry alike.
 *
 * The client exists to test the wallet, so a protocol can judge a malformed response as
 * PROVIDER_INVALID, which is neither a success nor a rejection. A balance is read from the
 * response's digits, because a floating-point number could hide an error in its last place. */
#include "cluster-config/ctl/provider/protocol.h"

#include <ctype.h>
#include <curl/curl.h>
#include <stdlib.h>

void protocol_append(struct bytes *out, const char *text)
{
    bytes_append(out, text, slice_of(text).len);
}

void protocol_append_escaped(struct bytes *out, const char *text)
{
    for (const uint8_t *c = (const uint8_t *)text; *c != '\0'; c++) {
        char escape[4];

        if (*c == ' ') {
            bytes_append_u8(out, '+');
        } else if (isalnum(*c) || strchr("-_.", *c) != NULL) {
            bytes_append_u8(out, *c);
        } else {
            snprintf(escape, sizeof escape, "%%%02X", *c);
            protocol_append(out, escape);
        }
    }
}

void protocol_append_json(struct bytes *out, json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);

    protocol_append(out, text != NULL ? text : "null");
    free(text);
    json_decref(json);
}

void protocol_add_header(struct attempt *a, const char *name, const char *value)
{
    char line[SIGNER_TEXT_MAX + 2 * PROVIDER_TEXT_MAX];
    struct curl_slist *longer;

    snprintf(line, sizeof line, "%s: %s", name, value);
    longer = curl_slist_append(a->headers, line);
    if (longer != NULL) {
        a->headers = longer;
    }
}

void protocol_sign(struct attempt *a, const char *header, const char *prefix,
                   const struct bytes *message)
{
    char signature[SIGNER_TEXT_MAX], value[SIGNER_TEXT_MAX + PROVIDER_TEXT_MAX];

    signer_sign(a->signer, (struct slice){(const char *)message->base, message->len},
                a->call->bad_signature, signature);
    snprintf(value, sizeof value, "%s%s", prefix, signature);
    protocol_add_header(a, header, value);
}

bool protocol_member_is(const json_t *object, const char *name, const char *text)
{
    const char *value = json_string_value(json_object_get(object, name));

    return value != NULL && strcmp(value, text) == 0;
}

bool protocol_copy(const json_t *object, const char *name, char out[static PROVIDER_TEXT_MAX])
{
    const char *value = json_string_value(json_object_get(object, name));

    snprintf(out, PROVIDER_TEXT_MAX, "%s", value != NULL ? value : "");
    return value != NULL;
}

/* Jansson has rounded the number to a double, so this takes its digits from the response text. */
void protocol_read_balance(const struct attempt *a, struct provider_result *r)
{
    static const char name[] = "\"balance\"";
    const char *at = strstr((const char *)a->response.base, name);

    if (at != NULL && json_is_number(json_object_get(a->json, "balance"))) {
        at += strlen(name);
        at += strspn(at, ": \t\r\n");
        r->has_balance =
            provider_decimal_parse((struct slice){at, strcspn(at, ",} \t\r\n")}, &r->balance);
    }
}

enum provider_outcome protocol_expected(const struct attempt *a, struct provider_result *r,
                                        const char *what)
{
    snprintf(r->detail, sizeof r->detail, "invalid response (HTTP %ld): expected %s", a->status,
             what);
    return PROVIDER_INVALID;
}

enum provider_outcome protocol_decode_webhook(const struct attempt *a, struct provider_result *r)
{
    snprintf(r->code, sizeof r->code, "HTTP %ld", a->status);
    protocol_copy(a->json, "detail", r->detail);
    return a->status / 100 == 2 ? PROVIDER_ACCEPTED : PROVIDER_REJECTED;
}
