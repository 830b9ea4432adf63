/* florinctl's client of the API, in three layers:
 *
 *    transfer.c   one request to one node
 *    retry.c      the same request to one endpoint after another
 *    ctl_http.c   the JSON calls that most commands make, with their errors and exit codes
 *
 * A retry is safe because the ledger applies an id at most once. But an attempt whose response was
 * lost may have been applied. If no later attempt of such a write gets a final response, the exit
 * code is CTL_UNKNOWN, and not CTL_UNAVAILABLE, which promises that nothing was applied.
 *
 * A struct ctl and its connections belong to one thread. Another thread needs a copy of the struct,
 * on which it calls ctl_http_open. */
#ifndef FLORIN_CTL_CLIENT_H
#define FLORIN_CTL_CLIENT_H

#include "cluster-config/ctl/base/ctl.h"

/* Returns 0, or an errno that ends the request as a failed write would. */
typedef int ctl_progress_fn(void *context, uint64_t saved_bytes);

/* A regular file that receives the body of a 2xx response. Each attempt empties it first and
 * rewinds it afterwards. */
struct ctl_sink {
    int fd;
    uint32_t silence_s;        /* the attempt fails if nothing moves for this long */
    ctl_progress_fn *progress; /* gets the request's context; or NULL */
};

/* Everything is borrowed. */
struct ctl_request {
    const char *method, *path;
    const char *body;            /* JSON, or NULL */
    FILE *csv;                   /* a seekable body instead, or NULL */
    uint64_t csv_bytes;          /* its size */
    const struct ctl_sink *sink; /* NULL: the response stays in memory */
    /* If not NULL, this is called about once a second or more often, until the response is
     * complete. Returning false ends the request. The callback may make requests only through a
     * ctl_http of its own. */
    bool (*waiting)(void *context, unsigned endpoint);
    void *context;
};

struct ctl_reply {
    int status;   /* HTTP */
    json_t *body; /* owned; NULL if it was not JSON, or went to a sink */
    /* curl lost a connection and sent the request again by itself. The response then answers the
     * last send, and an earlier send may have been applied. */
    bool was_resent;
};

void ctl_reply_release(struct ctl_reply *r);
bool ctl_is_problem(const struct ctl_reply *reply, const char *code);

/* --- one transfer --- */

[[nodiscard]] int ctl_http_open(struct ctl *ctl); /* 0 or an exit code */
void ctl_http_close(struct ctl *ctl);

enum ctl_try {
    TRY_ANSWERED,
    TRY_UNREACHED, /* nothing was sent */
    TRY_LOST,      /* it was sent, and no whole response came */
    TRY_NOT_KEPT,  /* the sink cannot be written, so no other node can help */
};

/* Sends one request to one endpoint. Fills the reply after TRY_ANSWERED, and the fault otherwise. A
 * request with a sink may pass 0 as `timeout_ms`, for no time limit. */
enum ctl_try ctl_http_try(struct ctl *ctl, unsigned endpoint, const struct ctl_request *request,
                          uint64_t timeout_ms, struct ctl_reply *reply, struct fault *fault);

/* The last response's body, and one of its headers or "". Valid until the next request. */
struct slice ctl_http_answer(const struct ctl *ctl);
const char *ctl_http_header(const struct ctl *ctl, const char *name);

/* Sets *list to a value for CURLOPT_RESOLVE, which the caller frees after the transfer. False if
 * the URL's host has no address. A name's first look-up can take RESOLVER_DEADLINE_MS. */
struct curl_slist;
bool ctl_http_resolve(const struct ctl *ctl, const char *url, struct curl_slist **list,
                      struct fault *fault);

/* Describes a response that is no success, with its endpoint. */
void ctl_reply_fault(const struct ctl *ctl, unsigned endpoint, const struct ctl_reply *reply,
                     struct fault *fault);

/* --- retries --- */

struct ctl_retry {
    /* Decides whether a response ends the attempts. The fault describes the response; the function
     * may replace that text, or empty it if the response says nothing about the cluster. */
    bool (*is_final)(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault);
    void *context;
    uint64_t attempt_ms; /* the timeout of one attempt; 0: what fits --timeout */
    bool once;           /* tries each endpoint once, whatever --timeout is */
    bool verbose;        /* prints why it goes on to the next endpoint */

    /* Set by ctl_retry. */
    struct ctl *ctl;
    unsigned endpoint;    /* of the current attempt */
    uint64_t deadline_ms; /* is_final may extend it */
    bool maybe_applied;   /* an attempt was lost or timed out */
    struct fault fault;   /* of the last response, or of the last attempt if none was answered */
};

/* Sends the request to the endpoints in turn, so it must be safe to repeat. True if a response was
 * final. The caller releases the reply either way. */
bool ctl_retry(struct ctl *ctl, const struct ctl_request *request, struct ctl_retry *r,
               struct ctl_reply *reply);

/* True for a status that another node, or a later attempt, may not give. */
bool ctl_is_transient(const struct ctl_reply *reply);

/* Commands have been released with different exit codes for the same HTTP status, and scripts may
 * rely on those codes. This selects a command's mapping. */
enum ctl_exits { EXITS_CALL, EXITS_FILE, EXITS_BACKUP, EXITS_VERIFY, EXITS_KINDS };

/* The exit code for a status that is no success. */
int ctl_exit_of_status(enum ctl_exits exits, int status);

/* --- JSON calls --- */

/* Repeats the request until --timeout while that can help. Takes over `body` (NULL: none). Returns
 * CTL_OK with a 2xx reply, or another exit code after printing the error. The caller releases the
 * reply either way. */
[[nodiscard]] int ctl_send(struct ctl *ctl, const char *method, const char *path, json_t *body,
                           struct ctl_reply *reply);

/* Like ctl_send, for a body that is JSON text already. Borrows `body`. */
[[nodiscard]] int ctl_send_text(struct ctl *ctl, const char *method, const char *path,
                                const char *body, struct ctl_reply *reply);

/* Like ctl_send: a GET if `body` is NULL, and a POST otherwise. */
[[nodiscard]] int ctl_call(struct ctl *ctl, const char *path, json_t *body,
                           struct ctl_reply *reply);

/* ctl_send for a caller that does not read the reply. */
[[nodiscard]] int ctl_submit(struct ctl *ctl, const char *method, const char *path, json_t *body);

/* A GET that returns CTL_OK for any final response, and leaves its status to the caller. */
[[nodiscard]] int ctl_look(struct ctl *ctl, const char *path, struct ctl_reply *reply);

/* Sends a read or a dry run that the command can do without. Tries each endpoint at most once, and
 * prints no error. Returns the response's status, or 0 if no response was final. `body` is JSON
 * text to post, or NULL for a GET. */
[[nodiscard]] int ctl_consult(struct ctl *ctl, const char *path, const char *body,
                              struct ctl_reply *reply);

#endif
