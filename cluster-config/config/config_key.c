/* A key's value: what it may be, what a message says of that, and where it goes. */
#include "cluster-config/config/config_key.h"

#include "cluster-config/config/value.h"
#include "statemachine/base/utf8.h"
#include "statemachine/types/command.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static const char *const levels[] = {"debug", "info", "warn", "error"};

const char *config_shown(struct slice text, char out[static 48])
{
    size_t n = text.len < 40 ? text.len : 40;

    for (size_t i = 0; i < n; i++) {
        unsigned char c = (unsigned char)text.base[i];
        out[i] = c >= 0x20 && c != 0x7f ? (char)c : '?';
    }
    memcpy(out + n, text.len > n ? "..." : "", text.len > n ? 4 : 1);
    return out;
}

void config_expectation(const struct config_key *k, char out[static 160])
{
    char low[32], high[32];

    switch (k->kind) {
    case KIND_NAME:
        snprintf(out, 160, "1 to 64 characters of A-Z a-z 0-9 . _ : -");
        break;
    case KIND_TEXT:
        snprintf(out, 160, "1 to %d bytes of UTF-8 text", CONFIG_TEXT_MAX);
        break;
    case KIND_PATH:
    case KIND_PATHS:
        snprintf(out, 160, "a path of 1 to %d bytes", CONFIG_PATH_MAX - 1);
        break;
    case KIND_ADDRESS:
        snprintf(out, 160, "HOST:PORT, for example 127.0.0.1:7001 or [::1]:7001");
        break;
    case KIND_NUMBER:
    case KIND_NUMBER_32:
    case KIND_COUNT_OR_AUTO:
        snprintf(out, 160, "%sa whole number from %" PRIu64 " to %" PRIu64,
                 k->kind == KIND_COUNT_OR_AUTO ? "auto, or " : "", k->min, k->max);
        break;
    case KIND_SIZE:
    case KIND_SIZE_OR_AUTO:
        snprintf(out, 160, "%sa size from %s to %s such as 64MiB (B, KiB, MiB, GiB, TiB)",
                 k->kind == KIND_SIZE ? "" : "auto, or ", value_size_text(k->min, low),
                 value_size_text(k->max, high));
        break;
    case KIND_DURATION:
        snprintf(out, 160, "a time from %s to %s such as 500ms (ms, s, min, h, d)",
                 value_duration_text(k->min, low), value_duration_text(k->max, high));
        break;
    case KIND_LEVEL:
        snprintf(out, 160, "one of debug, info, warn, error");
        break;
    case KIND_FLAG:
        snprintf(out, 160, "yes or no");
        break;
    case KIND_PROXIES:
        snprintf(out, 160,
                 "none, or up to %d numeric addresses with spaces between them, for example "
                 "`127.0.0.1 ::1`",
                 CONFIG_PROXIES_MAX);
        break;
    case KIND_URL:
        snprintf(out, 160, "an http or https URL without a path, such as https://10.0.1.1:8443");
        break;
    case KIND_MEMBER:
        snprintf(out, 160, "NODE_ID HOST:PORT, for example `member = 1 127.0.0.1:7001`");
        break;
    }
}

static int unexpected(struct config_parser *p, const struct config_key *k, struct slice found)
{
    char want[160], text[48];

    config_expectation(k, want);
    return fault_set(p->fault, "%s:%u: %s is \"%s\"; expected %s", p->name, p->line, k->name,
                     config_shown(found, text), want);
}

static int resolve_path(struct config_parser *p, const struct config_key *k, struct slice value)
{
    char *out = (char *)p->config + k->offset;
    bool relative = value.len > 0 && value.base[0] != '/' && p->folder[0] != '\0';
    int n;

    if (value.len == 0 || value.len >= CONFIG_PATH_MAX) {
        return unexpected(p, k, value);
    }
    n = snprintf(out, CONFIG_PATH_MAX, "%s%s%.*s", relative ? p->folder : "", relative ? "/" : "",
                 (int)value.len, value.base);
    return n < CONFIG_PATH_MAX ? 0 : unexpected(p, k, value);
}

/* Starts with an unpaired or typographic quote, or with something that a shell would expand. */
static bool is_shell_syntax(struct slice path)
{
    return (path.len >= 1 && strchr("\"'`~$", path.base[0]) != NULL) ||
           (path.len >= 2 && memcmp(path.base, "\xe2\x80", 2) == 0);
}

static int store_path(struct config_parser *p, const struct config_key *k, struct slice value)
{
    char text[48];

    /* Version 0.1.0 took these characters literally, so a node's data may be at such a path. */
    if (is_shell_syntax(value) && resolve_path(p, k, value) == 0 &&
        access((char *)p->config + k->offset, F_OK) == 0) {
        return 0;
    }
    value = value_unquoted(value);
    if (is_shell_syntax(value)) {
        return fault_set(p->fault,
                         "%s:%u: %s is %s; expected a path without unpaired or typographic quotes, "
                         "~ or $VARIABLE, which are not expanded",
                         p->name, p->line, k->name, config_shown(value, text));
    }
    return resolve_path(p, k, value);
}

static int store_next_path(struct config_parser *p, const struct config_key *k, struct slice value)
{
    struct config_key next = *k;

    for (uint64_t i = 0; i < k->max; i++, next.offset += CONFIG_PATH_MAX) {
        if (((const char *)p->config)[next.offset] == '\0') {
            return store_path(p, &next, value);
        }
    }
    return fault_set(p->fault,
                     "%s:%u: %s is given too often; expected it at most %" PRIu64 " times", p->name,
                     p->line, k->name, k->max);
}

static int store_url(struct config_parser *p, const struct config_key *k, struct slice value)
{
    char *url = (char *)p->config + k->offset;
    size_t len = value.len - (value.len > 0 && value.base[value.len - 1] == '/');
    char with_port[CONFIG_URL_MAX + 3], address[CONFIG_ADDRESS_MAX];

    snprintf(url, CONFIG_URL_MAX, "%.*s", (int)len, value.base);
    if (len >= CONFIG_URL_MAX ||
        (strncmp(url, "http://", 7) != 0 && strncmp(url, "https://", 8) != 0)) {
        return unexpected(p, k, value);
    }
    const char *host = strchr(url, '/') + 2;

    snprintf(with_port, sizeof with_port, "%s:80", host);
    return value_address(slice_of(host), address, sizeof address) == 0 ||
                   value_address(slice_of(with_port), address, sizeof address) == 0
               ? 0
               : unexpected(p, k, value);
}

static int store_member(struct config_parser *p, const struct config_key *k, struct slice value)
{
    struct florin_config *c = p->config;
    struct config_member m = {0};
    size_t digits = 0;

    while (digits < value.len && value.base[digits] != ' ' && value.base[digits] != '\t') {
        digits++;
    }
    struct slice address = slice_trimmed((struct slice){value.base + digits, value.len - digits});
    if (slice_number((struct slice){value.base, digits}, &m.id) != 0 || m.id < 1 ||
        m.id > INT64_MAX || value_address(address, m.address, sizeof m.address) != 0) {
        return unexpected(p, k, value);
    }
    for (uint32_t i = 0; i < c->n_members; i++) {
        if (c->members[i].id == m.id || strcmp(c->members[i].address, m.address) == 0) {
            return fault_set(p->fault,
                             "%s:%u: member %" PRIu64 " %s repeats member %" PRIu64
                             " %s; expected every id and every address once",
                             p->name, p->line, m.id, m.address, c->members[i].id,
                             c->members[i].address);
        }
    }
    if (c->n_members == CONFIG_MEMBERS_MAX) {
        return fault_set(p->fault, "%s:%u: more than %d members; expected at most that many",
                         p->name, p->line, CONFIG_MEMBERS_MAX);
    }
    c->members[c->n_members++] = m;
    return 0;
}

static int store_number(struct config_parser *p, const struct config_key *k, struct slice value)
{
    char *at = (char *)p->config + k->offset;
    uint64_t v;
    int rc;

    if (k->kind == KIND_SIZE || k->kind == KIND_SIZE_OR_AUTO) {
        rc = value_size(value, &v);
    } else if (k->kind == KIND_DURATION) {
        rc = value_duration(value, &v);
    } else {
        rc = slice_number(value, &v);
    }
    if (rc != 0 || v < k->min || v > k->max) {
        return unexpected(p, k, value);
    }
    if (k->kind == KIND_NUMBER_32 || k->kind == KIND_COUNT_OR_AUTO || k->kind == KIND_DURATION) {
        uint32_t small = (uint32_t)v; /* the table's max fits */
        memcpy(at, &small, sizeof small);
    } else {
        memcpy(at, &v, sizeof v);
    }
    return 0;
}

static int store_level(struct config_parser *p, const struct config_key *k, struct slice value)
{
    for (size_t i = 0; i < sizeof levels / sizeof levels[0]; i++) {
        if (slice_is(value, levels[i])) {
            p->config->log_level = (enum level)i;
            return 0;
        }
    }
    return unexpected(p, k, value);
}

static int store_flag(struct config_parser *p, const struct config_key *k, struct slice value)
{
    bool *flag = (bool *)((char *)p->config + k->offset);

    if (!slice_is(value, "yes") && !slice_is(value, "no")) {
        return unexpected(p, k, value);
    }
    *flag = slice_is(value, "yes");
    return 0;
}

static int store_proxies(struct config_parser *p, const struct config_key *k, struct slice value)
{
    struct florin_config *c = p->config;
    struct slice rest = value;

    if (slice_is(value, "none")) {
        return 0;
    }
    while (rest.len > 0) {
        struct slice word = {rest.base, 0};

        while (word.len < rest.len && word.base[word.len] != ' ' && word.base[word.len] != '\t') {
            word.len++;
        }
        if (c->n_http_trusted_proxies == CONFIG_PROXIES_MAX ||
            value_host_address(word, c->http_trusted_proxies[c->n_http_trusted_proxies]) != 0) {
            return unexpected(p, k, value);
        }
        c->n_http_trusted_proxies++;
        rest = slice_trimmed((struct slice){rest.base + word.len, rest.len - word.len});
    }
    return c->n_http_trusted_proxies > 0 ? 0 : unexpected(p, k, value);
}

static bool is_text(struct slice value)
{
    return value.len > 0 && value.len <= CONFIG_TEXT_MAX && utf8_printable(value);
}

int config_store(struct config_parser *p, const struct config_key *k, struct slice value)
{
    char *at = (char *)p->config + k->offset;

    value = k->kind == KIND_PATH || k->kind == KIND_PATHS ? value : value_unquoted(value);
    switch (k->kind) {
    case KIND_NAME:
    case KIND_TEXT:
        if (!(k->kind == KIND_NAME ? id_valid : is_text)(value)) {
            return unexpected(p, k, value);
        }
        memcpy(at, value.base, value.len);
        at[value.len] = '\0';
        return 0;
    case KIND_PATH:
        return store_path(p, k, value);
    case KIND_PATHS:
        return store_next_path(p, k, value);
    case KIND_URL:
        return store_url(p, k, value);
    case KIND_ADDRESS:
        return value_address(value, at, CONFIG_ADDRESS_MAX) == 0 ? 0 : unexpected(p, k, value);
    case KIND_LEVEL:
        return store_level(p, k, value);
    case KIND_FLAG:
        return store_flag(p, k, value);
    case KIND_PROXIES:
        return store_proxies(p, k, value);
    case KIND_MEMBER:
        return store_member(p, k, value);
    case KIND_COUNT_OR_AUTO:
    case KIND_SIZE_OR_AUTO:
        return slice_is(value, "auto") ? 0 : store_number(p, k, value);
    case KIND_NUMBER:
    case KIND_NUMBER_32:
    case KIND_SIZE:
    case KIND_DURATION:
        return store_number(p, k, value);
    }
    return -1;
}
