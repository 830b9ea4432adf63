#include "api/request/parameters.h"

#include <sodium.h>
#include <stdio.h>

#include "api/codec/flag.h"
#include "api/codec/time.h"
#include "api/codec/urlencoded.h"
#include "statemachine/base/utf8.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "api/request/route.h"
#include "api/request/unknown_name.h"

enum { PARAMETERS_MAX = 48, QUOTE_MAX = 64 };

int parameters_decode_id(struct slice text, char id[static ID_MAX + 1])
{
    int n = urlencoded_decode(text, '+', id, ID_MAX);

    return n >= 0 && id_valid((struct slice){id, (size_t)n}) ? 0 : -1;
}

static int decode_long_id(struct slice text, char plus, char id[static ID_MAX + 1])
{
    int n = urlencoded_decode(text, plus, id, ID_MAX);

    return n >= 0 && long_id_valid((struct slice){id, (size_t)n}) ? 0 : -1;
}

int parameters_decode_long_id(struct slice text, char id[static ID_MAX + 1])
{
    return decode_long_id(text, '+', id);
}

int parameters_decode_foreign_id(struct slice text, char id[static ID_MAX + 1])
{
    char decoded[HEAD_MAX + 1];
    int n = urlencoded_decode(text, '+', decoded, HEAD_MAX);

    return n > 0 && foreign_id((struct slice){decoded, (size_t)n}, id).len > 0 ? 0 : -1;
}

struct slice parameters_decode_suffixed_id(struct slice text, char id[static RECORD_ID_MAX + 1])
{
    char decoded[HEAD_MAX + 1];
    int n = urlencoded_decode(text, '+', decoded, HEAD_MAX);

    return foreign_id_with_suffix((struct slice){decoded, n < 0 ? 0 : (size_t)n}, id);
}

static int read_text(struct slice value, char plus, char text[static PARAMETER_TEXT_MAX + 1])
{
    int n = urlencoded_decode(value, plus, text, PARAMETER_TEXT_MAX);

    return n >= 0 && utf8_printable((struct slice){text, (size_t)n}) ? 0 : -1;
}

static int read_list(struct slice value, char text[static PARAMETER_LIST_MAX + 1])
{
    int n = urlencoded_decode(value, ' ', text, PARAMETER_LIST_MAX);

    return n > 0 && utf8_printable((struct slice){text, (size_t)n}) ? 0 : -1;
}

/* The `+` of an offset is accepted unencoded. Zero is left to mean "no time". */
static int read_time(struct slice value, bool end, uint64_t *unix_ms)
{
    char text[QUOTE_MAX + 1];
    int n = urlencoded_decode(value, '+', text, QUOTE_MAX);

    if (n == sizeof "2026-12-31" - 1) {
        n += snprintf(text + n, sizeof text - (size_t)n, end ? "T23:59:59.999Z" : "T00:00:00Z");
    }
    if (n < 0 || time_parse((struct slice){text, (size_t)n}, unix_ms) != 0) {
        return -1;
    }
    *unix_ms = *unix_ms == 0 ? 1 : *unix_ms;
    return 0;
}

static size_t format_half(struct slice id, char text[static 2 * ID_MAX + 2])
{
    if (id_valid(id)) {
        snprintf(text, ID_MAX, "%.*s", (int)id.len, id.base);
    } else {
        text[0] = '~';
        sodium_bin2hex(text + 1, 2 * ID_MAX + 1, (const uint8_t *)id.base, id.len);
    }
    return strlen(text);
}

void parameters_format_pair(struct slice first, struct slice second,
                            char text[static PARAMETER_PAIR_MAX + 1])
{
    size_t len = format_half(first, text);

    text[len] = '/';
    format_half(second, text + len + 1);
}

static int read_half(struct slice text, char id[static ID_MAX + 1])
{
    size_t len = text.len;

    if (id_valid(text)) {
        memcpy(id, text.base, len);
    } else if (len == 0 || text.base[0] != '~' ||
               sodium_hex2bin((uint8_t *)id, ID_MAX, text.base + 1, text.len - 1, NULL, &len,
                              NULL) != 0) {
        return -1;
    }
    id[len] = '\0';
    return long_id_valid((struct slice){id, len}) ? 0 : -1;
}

static int read_pair(struct slice value, struct parameter_pair *pair)
{
    char text[PARAMETER_PAIR_MAX + 1];
    int n = urlencoded_decode(value, '+', text, PARAMETER_PAIR_MAX);
    const char *slash = n < 0 ? NULL : memchr(text, '/', (size_t)n);

    if (slash == NULL ||
        read_half((struct slice){text, (size_t)(slash - text)}, pair->first) != 0) {
        return -1;
    }
    return read_half((struct slice){slash + 1, (size_t)(text + n - slash - 1)}, pair->second);
}

int parameters_decode_hash(struct slice text, struct parameter_hash *hash)
{
    hash->given =
        text.len == 2 * sizeof hash->bytes &&
        sodium_hex2bin(hash->bytes, HASH_BYTES, text.base, text.len, NULL, NULL, NULL) == 0;
    return hash->given ? 0 : -1;
}

/* Before 0 there is as little as before 1. */
static int read_before(struct slice value, uint64_t *before)
{
    if (slice_number(value, before) != 0) {
        return -1;
    }
    *before = *before == 0 ? 1 : *before;
    return 0;
}

static int read_limit(struct slice value, uint32_t *limit)
{
    uint64_t number;

    if (slice_number(value, &number) != 0 || number < 1 || number > QUERY_RECORDS_MAX) {
        return -1;
    }
    *limit = (uint32_t)number;
    return 0;
}

static int read_consistency(struct slice value, enum ticket_kind *kind)
{
    if (slice_is(value, "stale")) {
        *kind = TICKET_STALE_QUERY;
        return 0;
    }
    *kind = TICKET_QUERY;
    return slice_is(value, "linearizable") ? 0 : -1;
}

static int read_value(struct exchange *x, const struct parameter *p, struct slice value)
{
    switch (p->kind) {
    case PARAMETER_CONSISTENCY:
        return read_consistency(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED,
                                 "%s: expected linearizable or stale", p->name);
    case PARAMETER_NUMBER:
    case PARAMETER_BEFORE:
        return (p->kind == PARAMETER_BEFORE ? read_before(value, p->out)
                                            : slice_number(value, p->out)) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED, "%s: expected a sequence number",
                                 p->name);
    case PARAMETER_LIMIT:
        return read_limit(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED,
                                 "%s: expected a number from 1 to %d", p->name, QUERY_RECORDS_MAX);
    case PARAMETER_ID:
        return parameters_decode_id(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_BAD_ID,
                                 "%s is not a valid id: expected " SHORT_ID_RULE, p->name);
    case PARAMETER_LONG_ID:
        return decode_long_id(value, ' ', p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_BAD_ID,
                                 "%s is not a valid id: expected " LONG_ID_RULE, p->name);
    case PARAMETER_LIST:
        return read_list(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_BAD_ID,
                                 "%s is not a list of ids: expected printable text", p->name);
    case PARAMETER_LONG_TEXT:
        return read_list(value, p->out) == 0 || value.len == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED, "%s: expected printable UTF-8",
                                 p->name);
    case PARAMETER_TEXT:
    case PARAMETER_PERIOD:
        return read_text(value, p->kind == PARAMETER_TEXT ? ' ' : '+', p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED,
                                 "%s: expected at most %d bytes of printable UTF-8", p->name,
                                 PARAMETER_TEXT_MAX);
    case PARAMETER_TIME:
    case PARAMETER_END_TIME:
        return read_time(value, p->kind == PARAMETER_END_TIME, p->out) == 0
                   ? 0
                   : problem_set(
                         &x->problem, PROBLEM_MALFORMED,
                         "%s: expected a date or an RFC 3339 time such as 2026-12-31T23:59:59Z",
                         p->name);
    case PARAMETER_FLAG:
        return flag_parse(value, p->out) == 0 ? 0
                                              : problem_set(&x->problem, PROBLEM_MALFORMED,
                                                            "%s: expected true or false", p->name);
    case PARAMETER_HASH:
        return parameters_decode_hash(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED, "%s: expected %d hex digits",
                                 p->name, 2 * HASH_BYTES);
    case PARAMETER_PAIR:
        return read_pair(value, p->out) == 0
                   ? 0
                   : problem_set(&x->problem, PROBLEM_MALFORMED,
                                 "%s: expected the `next` value of the previous page", p->name);
    }
    return -1;
}

/* Appends the rejected value, still percent-encoded, to the problem's detail. Returns -1. */
static int append_value(struct slice value, struct problem *problem)
{
    struct problem quoted; /* problem_set replaces unprintable bytes */

    if (value.len > QUOTE_MAX) {
        problem_set(&quoted, PROBLEM_MALFORMED, "%s; got a string of %zu bytes", problem->detail,
                    value.len);
    } else {
        problem_set(&quoted, PROBLEM_MALFORMED, "%s; got \"%.*s\"", problem->detail, (int)value.len,
                    value.base);
    }
    memcpy(problem->detail, quoted.detail, sizeof problem->detail);
    return -1;
}

static int refuse_unknown(struct exchange *x, struct slice name, const struct parameter *parameters,
                          size_t n)
{
    const char *accepted[PARAMETERS_MAX + 1];

    for (size_t i = 0; i < n; i++) {
        accepted[i] = parameters[i].name;
    }
    accepted[n] = "shard";
    return unknown_name(&x->problem, "parameter", name, accepted, n + route_names_shard(x->route));
}

int parameters_read(struct exchange *x, const struct parameter *parameters, size_t n)
{
    bool seen[PARAMETERS_MAX] = {false};
    const char *at = x->query;

    while (at != NULL && *at != '\0') {
        size_t len = strcspn(at, "&");
        struct slice name = {at, strcspn(at, "=&")};
        struct slice value = {at + name.len, 0};
        size_t i;

        at += len + (at[len] == '&');
        if (slice_is(name, "shard") && route_names_shard(x->route)) {
            continue; /* read by routing_begin */
        }
        if (name.len < len) {
            value = (struct slice){name.base + name.len + 1, len - name.len - 1};
        }
        for (i = 0; i < n && !slice_is(name, parameters[i].name); i++) {
        }
        if (i == n) {
            return refuse_unknown(x, name, parameters, n);
        }
        if (seen[i]) {
            return problem_set(&x->problem, PROBLEM_MALFORMED, "%s: appears twice",
                               parameters[i].name);
        }
        seen[i] = true;
        if (read_value(x, &parameters[i], value) != 0) {
            return append_value(value, &x->problem);
        }
    }
    return 0;
}
