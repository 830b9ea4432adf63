#include "api/http/head.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

enum { LENGTH_DIGITS_MAX = 15 }; /* of a body's length: any number of them fits a size_t */

/* strcasecmp, which most names need not come to. */
static bool is_name(const char *name, const char *known)
{
    return ((name[0] ^ known[0]) & ~0x20) == 0 && strcasecmp(name, known) == 0;
}

static void headers_take(struct request_headers *h, const char *name, const char *value)
{
#define AT(member) offsetof(struct request_headers, member)
    static const struct {
        const char *name;
        size_t at;
    } known[] = {
        {"Authorization", AT(authorization)},       {"Content-Type", AT(content_type)},
        {"Content-Encoding", AT(content_encoding)}, {"Accept", AT(accept)},
        {"Florin-Timeout-Ms", AT(timeout)},         {"Florin-Key", AT(key)},
        {"Florin-Timestamp", AT(timestamp)},        {"Florin-Signature", AT(signature)},
        {"Last-Event-ID", AT(last_event_id)},       {"Florin-Request-Id", AT(request_id)},
        {"X-Forwarded-For", AT(forwarded)},         {"Florin-Proxy", AT(proxy)},
    };
#undef AT
    size_t i;

    for (i = 0; i < sizeof known / sizeof *known; i++) {
        if (is_name(name, known[i].name)) {
            memcpy((char *)h + known[i].at, &value, sizeof value);
            return;
        }
    }
}

int head_reject(int status, struct problem *problem)
{
    if (status == 413) {
        return problem_set(problem, PROBLEM_TOO_LARGE,
                           "The request headers exceed the limit of 16 KiB.");
    }
    return problem_set(
        problem, status == 505 ? PROBLEM_HTTP_VERSION : PROBLEM_MALFORMED,
        "The request head is malformed, incomplete, too slow or over 16 KiB. Send a request line "
        "and fewer than 64 NAME: VALUE lines without tabs, each ending in CR LF.");
}

/* CivetWeb's rule for list headers: elements are separated by commas only. */
static bool lists(const char *list, const char *token)
{
    size_t len = strlen(token);
    size_t n;

    for (; *list != '\0'; list += n) {
        list += strspn(list, ", \t");
        n = strcspn(list, ",");
        if (strncasecmp(list, token, len) == 0 && len + strspn(list + len, " \t") == n) {
            return true;
        }
    }
    return false;
}

/* W3C Trace Context: VERSION-TRACEID-PARENTID-FLAGS, to which a later version may add fields.
 * Returns NULL for an invalid header, which is ignored. */
static const char *trace_id_of(const char *value)
{
    static const char form[] = "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
    size_t i;

    for (i = 0; form[i] != '\0'; i++) {
        if (form[i] == '-' ? value[i] != '-' : strspn(value + i, "0123456789abcdef") == 0) {
            return NULL;
        }
    }
    const char *id = value + strlen("xx-"), *parent = id + TRACE_ID_LEN + 1;
    const bool ends = value[i] == '\0' || (value[i] == '-' && strncmp(value, "00", 2) != 0);
    const bool has_ids = id[strspn(id, "0")] != '-' && parent[strspn(parent, "0")] != '-';

    return ends && has_ids && strncmp(value, "ff", 2) != 0 ? id : NULL;
}

/* Returns NULL, or the reason to reject the request. */
static const char *take_field(struct head *h, const char *name, const char *value)
{
    if (is_name(name, "Content-Length")) {
        size_t len = strspn(value, "0123456789");

        if (h->body_declared || len == 0 || len > LENGTH_DIGITS_MAX || value[len] != '\0') {
            return "Content-Length: expected one number, without Transfer-Encoding.";
        }
        h->body_declared = true;
        h->body_len = strtoull(value, NULL, 10);
    } else if (is_name(name, "Transfer-Encoding")) {
        if (h->body_declared || h->is_old || strcasecmp(value, "chunked") != 0) {
            return "Transfer-Encoding: expected chunked, in HTTP/1.1, without a length.";
        }
        h->body_declared = h->chunked = true;
    } else if (is_name(name, "Connection")) {
        /* CivetWeb closes the connection unless the first such header lists keep-alive. */
        h->keep_alive = (h->has_connection ? h->keep_alive : lists(value, "keep-alive")) &&
                        !lists(value, "close");
        h->has_connection = true;
    } else if (is_name(name, "Expect")) {
        h->expects = strcasecmp(value, "100-continue") == 0;
    } else if (is_name(name, "Host")) {
        if (h->has_host) {
            return "Host: send this header only once.";
        }
        h->has_host = true;
    } else if (is_name(name, "Authorization") && h->headers.authorization != NULL) {
        return "Authorization: send this header only once.";
    } else if (is_name(name, "traceparent")) {
        h->headers.trace_id = h->has_trace ? NULL : trace_id_of(value); /* two are invalid */
        h->has_trace = true;
    } else {
        headers_take(&h->headers, name, value);
    }
    return NULL;
}

/* Whether the name is a token with the colon directly after it. */
static bool is_well_formed(const struct header_field *field)
{
    const char *colon = field->name + strcspn(field->name, "\"(),/;<=>?@[\\]{}");

    return *colon == '\0' && colon + 1 + strspn(colon + 1, " \t") == field->value;
}

/* CivetWeb takes two empty lines for a complete head, skips them, and parses whatever follows in
 * its buffer. That can be a request left there by another connection. */
static bool follows_empty_head(const struct parsed_head *p)
{
    unsigned lines = 0;

    for (const char *at = p->buffer; at < p->method; at++) {
        lines += *at == '\n';
    }
    return lines > 1;
}

static int check_layout(const struct parsed_head *p, struct problem *problem)
{
    char *line_end = (char *)strchr(p->version, '\0'); /* in p->buffer */

    if (p->n_fields > HEAD_FIELDS_MAX || follows_empty_head(p)) {
        return head_reject(400, problem);
    }
    for (size_t i = 0; i < p->n_fields; i++) {
        if (p->fields[i].name != line_end + 2 || !is_well_formed(&p->fields[i])) {
            return head_reject(400, problem);
        }
        line_end = (char *)strchr(p->fields[i].value, '\0');
    }
    if (line_end + 4 - p->buffer > HEAD_MAX) {
        return head_reject(413, problem);
    }
    if (p->n_fields > 0) {
        /* Of the final CR LF CR LF, CivetWeb leaves only the second CR. */
        if (memcmp(line_end, "\0\0\r\0", 4) != 0) {
            return head_reject(400, problem);
        }
        line_end[2] = '\0'; /* so that a later request cannot match these bytes */
    }
    return 0;
}

static void trim(char *value)
{
    for (size_t n = strlen(value); n > 0 && (value[n - 1] == ' ' || value[n - 1] == '\t'); n--) {
        value[n - 1] = '\0';
    }
}

int head_check(const struct parsed_head *parsed, struct head *h, struct problem *problem)
{
    *h = (struct head){.is_old = strcmp(parsed->version, "1.1") != 0};
    if (check_layout(parsed, problem) != 0) {
        return -1;
    }
    /* Without a header, the end of the head cannot be verified, so no request may follow. */
    h->keep_alive = !h->is_old && parsed->n_fields > 0;
    for (size_t i = 0; i < parsed->n_fields; i++) {
        const char *error;

        trim((char *)parsed->fields[i].value);
        error = take_field(h, parsed->fields[i].name, parsed->fields[i].value);
        if (error != NULL) {
            return problem_set(problem, PROBLEM_MALFORMED, "%s", error);
        }
    }
    return 0;
}
