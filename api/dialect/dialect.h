/* The interface that a dialect implements.
 *
 * A dialect is a stateless translator between a provider's protocol and the ledger. serve.c takes
 * each request through four steps: authenticate, parse into one command or query, submit, render.
 * The dialect supplies all but the submission. Its functions never block, and run on the request's
 * worker thread. See docs/internals/extending.md#add-a-dialect. */
#ifndef FLORIN_DIALECT_H
#define FLORIN_DIALECT_H

#include "api/backend/statement_form.h"
#include "api/dialect/call.h"
#include "api/dialect/crypto.h"
#include "api/request/refusal.h"

struct dialect_route {
    const char *path; /* after /p/NAME/ or /g/NAME/; one segment may be `*`: see call_path_id */
    /* Prepares a command or query with the functions of call.h, or none to only acknowledge. The
     * body of a GET is NULL. */
    void (*parse)(struct call *call, const struct value *body);
    /* Writes the members of the JSON object that reports success. NULL: there is no body. */
    void (*render)(struct call *call, struct writer *w);
    /* True for a request that the provider must not abandon, such as a win or rollback. The body
     * may be unauthenticated, or NULL. NULL: the route has no such request. */
    bool (*must_complete)(const struct value *body);
    bool is_get; /* for a provider only; otherwise the method is POST */
    int status;  /* of a success; 0: 200 */
};

/* The route of an undecoded path, or NULL. *id receives the segment that `*` stands for. */
const struct dialect_route *dialect_route_of(const struct dialect *dialect, struct slice path,
                                             struct slice *id);

static inline bool every_request(const struct value *body)
{
    (void)body;
    return true;
}

/* A boolean setting. Its position in the dialect's list is stored: append, never reorder. */
struct dialect_option {
    const char *name;
    bool initially;
};

/* What a dialect's `import` needs to know about a row besides the row's command. */
struct dialect_row {
    enum command_type type;
    bool continues;      /* the row before has the same id and player, and another original */
    char id[ID_MAX + 1]; /* memory for a derived id */
};

constexpr int DIALECT_ADVICE_MAX = RECORD_ID_MAX + 1;

struct dialect {
    const char *name;
    enum role role;       /* provider or gateway */
    const char *url_path; /* appended to /p/NAME or /g/NAME in the URL to hand over */
    enum key_algorithm algorithm;
    bool has_merchant_id;
    bool wins_name_no_bet; /* staff's payment of a missing win then covers a whole round */
    const struct dialect_option *options; /* ends with a NULL name; may be NULL */
    unsigned deadline_ms;                 /* the default; shorter than the provider's time-out */
    /* If the provider retries only after a time-out, a retryable error is held back for this long,
     * which must exceed that time-out. Otherwise 0. */
    unsigned delay_ms;
    size_t body_max; /* bytes */

    /* The policies that a provider gets with this dialect. `settlement` cannot be changed later. */
    enum settlement settlement;
    enum shortfall shortfall;
    bool keeps_shortfall; /* a provider that exists already keeps its own */

    const struct dialect_route *routes; /* ends with a NULL path */
    struct safe_fields safe_fields;     /* all that is kept of a refused request */
    struct statement_form statement;
    const struct launcher *launcher; /* launcher.h; NULL: Florin never calls the provider */

    /* Gives an imported transaction the ledger id that the provider's request for it would get, so
     * that a later retry is recognized. The command comes with the provider's own ids, and with the
     * bet's reference as its payload. Returns false if the row needs a reference and has none. NULL
     * if the dialect derives no ids. */
    bool (*import)(struct dialect_row *row, struct command *c);

    /* Whether `id` is known as another name of a deposit or chargeback that the dialect books. If
     * so, `right` gets the dialect's own id for it, or a description of that id. May be NULL. */
    bool (*is_other_name)(enum command_type type, struct slice id,
                          char right[static DIALECT_ADVICE_MAX]);

    /* body_parse_foreign or urlencoded_parse. */
    int (*decode)(struct slice body, struct tree *tree, struct problem *problem);
    /* True if the request was made with this key. On failure, the function may set a more precise
     * problem than bad_signature. During a rotation it is called again with the previous key. */
    bool (*authenticate)(struct call *call, const struct dialect_key *key);
    /* Writes the members of the JSON object that reports the problem, and returns the HTTP status.
     * If call_is_retryable, the response must make the provider retry. */
    int (*reject)(struct call *call, const struct problem *problem, struct writer *w);
};

/* The setting that holds the key with which requests are checked. */
static inline const char *dialect_key_field(const struct dialect *dialect)
{
    return dialect->algorithm == KEY_RSA_SHA256 ? "public_key" : "secret";
}

#endif
