/* What the tests of the API share: the HTTP server before a ledger of its own (api_backend.h), and
 * a client. Included by tests only. */
#ifndef FLORIN_API_FIXTURE_H
#define FLORIN_API_FIXTURE_H

#include <curl/curl.h>
#include <jansson.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "api/codec/time.h"
#include "tests/unit/support/api_backend.h"

struct rig {
    struct backend backend;
    struct api_server *server;
    CURL *curl;
    const char *key;     /* of the next requests; NULL: none */
    const char *headers; /* more header lines (\n between) of the next request, then forgotten */
    long status;
    struct bytes head;        /* of the last answer, NUL-terminated */
    struct bytes body;        /* likewise */
    struct reporter reporter; /* the server's */
    char line[512];           /* the last one that the server logged, with its fields */
    json_t *json;             /* the last answer, when it was JSON */
};

static inline struct rig *rig_of(void **state)
{
    return *state;
}

/* What seals the secrets of hmac keys in tests. */
static const struct keyring rig_keyring = {1, {"a key of a box that holds keys"}};

static inline void rig_take_line(struct reporter *reporter, enum level level, const char *room,
                                 const char *message, const char *fields)
{
    struct rig *r = (struct rig *)((char *)reporter - offsetof(struct rig, reporter));

    (void)level;
    (void)room;
    pthread_mutex_lock(&r->backend.lock); /* tests with several clients have several workers */
    snprintf(r->line, sizeof r->line, "%s %s", message, fields);
    pthread_mutex_unlock(&r->backend.lock);
}

/* vault NULL: the server has none. `patience_ms` is how long a request may take to come. */
static inline int rig_open_for(void **state, const struct vault *vault, unsigned patience_ms,
                               unsigned level)
{
    struct rig *r = calloc(1, sizeof *r);
    struct api_server_options options = {.listen = "127.0.0.1:0",
                                         .num_threads = 16,
                                         .request_timeout_ms = patience_ms,
                                         .keep_alive_timeout_ms = 5000,
                                         .keyring = &rig_keyring,
                                         .vault = vault};
    struct fault fault;

    if (r == NULL) {
        abort();
    }
    curl_global_init(CURL_GLOBAL_DEFAULT);
    backend_open_at(&r->backend, level);
    r->reporter = (struct reporter){.line = rig_take_line, .least = LEVEL_INFO};
    options.gate = r->backend.gate;
    options.reporter = &r->reporter;
    if (api_server_start(&r->server, &options, &fault) != 0) {
        backend_fail("server", &fault);
    }
    r->curl = curl_easy_init();
    bytes_init(&r->head);
    bytes_init(&r->body);
    *state = r;
    return 0;
}

static inline int rig_open_with(void **state, const struct vault *vault)
{
    return rig_open_for(state, vault, 500, FEATURE_LEVEL_MAX);
}

static inline int rig_open(void **state)
{
    return rig_open_with(state, NULL);
}

/* A cluster from release 1.2.0 whose feature level has not been raised. */
static inline int rig_open_level_9(void **state)
{
    return rig_open_for(state, NULL, 500, FEATURE_LEVEL_9);
}

/* For requests that come slowly: a machine that stands still is no slow client. */
static inline int rig_open_patient(void **state)
{
    return rig_open_for(state, NULL, 60000, FEATURE_LEVEL_MAX);
}

static inline int rig_close(void **state)
{
    struct rig *r = *state;

    curl_easy_cleanup(r->curl);
    api_server_stop(r->server);
    backend_close(&r->backend);
    json_decref(r->json);
    bytes_release(&r->head);
    bytes_release(&r->body);
    free(r);
    curl_global_cleanup();
    return 0;
}

/* A connection of a client's own. */
static inline int rig_dial(struct rig *r)
{
    struct sockaddr_in to = {.sin_family = AF_INET,
                             .sin_port = htons((uint16_t)api_server_port(r->server)),
                             .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    assert_true(fd >= 0);
    assert_int_equal(connect(fd, (struct sockaddr *)&to, sizeof to), 0);
    return fd;
}

static inline size_t rig_collect(char *data, size_t size, size_t n, void *into)
{
    bytes_append(into, data, size * n);
    return size * n;
}

/* A test sets and reads the backend's fields between requests. The socket orders that with the
 * server's threads, but ThreadSanitizer sees only the lock. */
static inline void rig_fence(struct rig *r)
{
    pthread_mutex_lock(&r->backend.lock);
    pthread_mutex_unlock(&r->backend.lock);
}

/* Sends and takes the answer apart. body NULL: none. */
static inline void rig_send(struct rig *r, const char *method, const char *path, const void *body,
                            size_t len)
{
    struct curl_slist *headers = NULL;
    char url[512];
    char auth[200];

    bytes_clear(&r->head);
    bytes_clear(&r->body);
    json_decref(r->json);
    r->json = NULL;
    curl_easy_reset(r->curl);
    snprintf(url, sizeof url, "http://127.0.0.1:%u%s", api_server_port(r->server), path);
    curl_easy_setopt(r->curl, CURLOPT_URL, url);
    if (url[strlen(url) - 1] == '?') { /* newer versions of libcurl drop an empty query */
        curl_easy_setopt(r->curl, CURLOPT_REQUEST_TARGET, path);
    }
    curl_easy_setopt(r->curl, CURLOPT_CUSTOMREQUEST, method);
    curl_easy_setopt(r->curl, CURLOPT_NOPROXY, "*");
    curl_easy_setopt(r->curl, CURLOPT_TIMEOUT, 60L);
    curl_easy_setopt(r->curl, CURLOPT_WRITEFUNCTION, rig_collect);
    curl_easy_setopt(r->curl, CURLOPT_WRITEDATA, &r->body);
    curl_easy_setopt(r->curl, CURLOPT_HEADERFUNCTION, rig_collect);
    curl_easy_setopt(r->curl, CURLOPT_HEADERDATA, &r->head);
    curl_easy_setopt(r->curl, CURLOPT_NOBODY, strcmp(method, "HEAD") == 0 ? 1L : 0L);
    if (r->headers == NULL || strncmp(r->headers, "Content-Type:", 13) != 0) {
        headers = curl_slist_append(headers, "Content-Type: application/json");
    }
    for (; r->headers != NULL && *r->headers != '\0'; r->headers += *r->headers == '\n') {
        char line[400];
        int line_len = (int)strcspn(r->headers, "\n");

        snprintf(line, sizeof line, "%.*s", line_len, r->headers);
        headers = curl_slist_append(headers, line);
        r->headers += line_len;
    }
    r->headers = NULL;
    if (r->key != NULL) {
        snprintf(auth, sizeof auth, "Authorization: Bearer %s.0123456789abcdef", r->key);
        headers = curl_slist_append(headers, auth);
    }
    curl_easy_setopt(r->curl, CURLOPT_HTTPHEADER, headers);
    if (body != NULL) {
        curl_easy_setopt(r->curl, CURLOPT_POSTFIELDSIZE, (long)len);
        curl_easy_setopt(r->curl, CURLOPT_POSTFIELDS, body);
    }
    rig_fence(r);
    assert_int_equal(curl_easy_perform(r->curl), CURLE_OK);
    rig_fence(r);
    curl_easy_getinfo(r->curl, CURLINFO_RESPONSE_CODE, &r->status);
    curl_slist_free_all(headers);
    bytes_append_u8(&r->head, 0);
    bytes_append_u8(&r->body, 0);
    r->json = json_loadb((const char *)r->body.base, r->body.len - 1, JSON_REJECT_DUPLICATES, NULL);
}

static inline void rig_post(struct rig *r, const char *path, const char *body)
{
    rig_send(r, "POST", path, body, strlen(body));
}

static inline void rig_get(struct rig *r, const char *path)
{
    rig_send(r, "GET", path, NULL, 0);
}

static inline const char *rig_text(struct rig *r, const char *key)
{
    const char *text = json_string_value(json_object_get(r->json, key));

    return text == NULL ? "(none)" : text;
}

static inline json_int_t rig_number(struct rig *r, const char *key)
{
    return json_integer_value(json_object_get(r->json, key));
}

static inline bool rig_has(struct rig *r, const char *key)
{
    return json_object_get(r->json, key) != NULL;
}

static inline bool rig_true(struct rig *r, const char *key)
{
    return json_is_true(json_object_get(r->json, key));
}

/* True when a header line of the last answer is this one. */
static inline bool rig_header(struct rig *r, const char *line)
{
    char wanted[200];

    snprintf(wanted, sizeof wanted, "\r\n%s\r\n", line);
    return strstr((const char *)r->head.base, wanted) != NULL;
}

#define assert_problem(r, wanted_status, wanted_code)                                              \
    do {                                                                                           \
        assert_int_equal((r)->status, wanted_status);                                              \
        assert_string_equal(rig_text(r, "code"), wanted_code);                                     \
        assert_int_equal(rig_number(r, "status"), wanted_status);                                  \
        assert_true(rig_has(r, "title"));                                                          \
        assert_true(rig_has(r, "detail"));                                                         \
        assert_true(rig_header(r, "Content-Type: application/problem+json"));                      \
        assert_true(rig_header(r, "Florin-Node: 2"));                                              \
    } while (0)

#define assert_status(r, wanted)                                                                   \
    do {                                                                                           \
        if ((r)->status != (wanted)) {                                                             \
            print_error("%s\n", (const char *)(r)->body.base);                                     \
        }                                                                                          \
        assert_int_equal((r)->status, wanted);                                                     \
    } while (0)

/* Sends a body made as printf does. */
static inline void rig_send_text(struct rig *r, const char *method, const char *path,
                                 const char *format, ...) __attribute__((format(printf, 4, 5)));

static inline void rig_send_text(struct rig *r, const char *method, const char *path,
                                 const char *format, ...)
{
    char body[2000];
    va_list args;

    va_start(args, format);
    vsnprintf(body, sizeof body, format, args);
    va_end(args);
    rig_send(r, method, path, body, strlen(body));
}

/* A member of a member. */
static inline const char *rig_inner(struct rig *r, const char *outer, const char *key)
{
    const char *text = json_string_value(json_object_get(json_object_get(r->json, outer), key));

    return text == NULL ? "(none)" : text;
}

/* The i-th of a list's objects. */
static inline json_t *rig_item(struct rig *r, const char *list, size_t i)
{
    return json_array_get(json_object_get(r->json, list), i);
}

static inline const char *json_text(json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text == NULL ? "(none)" : text;
}

/* Money for alice, under an id that must be new. */
static inline void rig_deposit(struct rig *r, const char *id, const char *amount)
{
    char body[256];

    r->key = "platform";
    snprintf(body, sizeof body,
             "{\"id\":\"%s\",\"player\":\"alice\",\"currency\":\"EUR\",\"amount\":\"%s\","
             "\"gateway\":\"bank\"}",
             id, amount);
    rig_post(r, "/v1/deposits", body);
    assert_status(r, 200);
}

#endif
