/* florinctl's shared parts: what was asked for on the command line, and how a
 * response is shown. One thread; everything hangs off struct ctl. */
#ifndef FLORIN_CTL_H
#define FLORIN_CTL_H

#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

#include "statemachine/base/bytes.h"
#include "statemachine/machine.h"
#include "statemachine/base/report.h"

/* The process's exit code; --help documents them. */
enum ctl_exit {
    CTL_OK = 0,
    CTL_REFUSED = 1, /* the ledger said no; or the verification failed */
    CTL_USAGE = 2,   /* the command line, or what was sent, is wrong */
    CTL_UNAVAILABLE = 3,
    CTL_UNKNOWN = 4, /* it may have been applied: repeat with the same id */
    CTL_CREDENTIALS = 5,
    CTL_PENDING = 6, /* it waits for a colleague's approval */
    CTL_NOTICES = 7, /* nothing was done, because there are notices to read */
};

/* Whose key a command uses when none is given; nobody's: it asks no node. */
enum ctl_role { CTL_PROVIDER, CTL_PLATFORM, CTL_OPERATOR, CTL_ROLES, CTL_NOBODY = CTL_ROLES };

enum {
    CTL_ENDPOINTS_MAX = 160,
    CTL_ENDPOINT_LENGTH_MAX = 256,
    CTL_KEY_MAX = 256,
    CTL_PATH_MAX = 4096,
    CTL_OPTIONS_MAX = 128, /* on one command line */
    CTL_OPTION_NAME_MAX = 32,
};

/* An option from the command line; read it with ctl_option (cli/command.h). */
struct ctl_given {
    char name[CTL_OPTION_NAME_MAX];
    const char *value; /* "" for a flag */
};

struct ctl_options {
    const char *endpoints, *key, *key_file, *as; /* NULL: not given */
    const char *round, *game, *session, *bet, *kind, *player, *ids_scope, *days;
    const char *credential_file, *ca, *restart_command, *until;
    uint64_t limit, from, before; /* 0: not given */
    uint64_t timeout_ms;          /* of a call: no attempt begins after it */
    uint64_t max_idle_ms;         /* see wait.h; 0: not given */
    uint64_t wait_ms;             /* of a node that catches up or restarts */
    bool json, stale, verify, if_missing, force, once;
};

struct ctl_http; /* client/transfer.c */

struct ctl {
    struct ctl_options options;
    struct ctl_given given[CTL_OPTIONS_MAX];
    size_t n_given;
    char endpoints[CTL_ENDPOINTS_MAX][CTL_ENDPOINT_LENGTH_MAX]; /* http://host:port */
    unsigned n_endpoints;
    char key[CTL_KEY_MAX]; /* KEYID.SECRET */
    const char *expected;  /* code of a problem that ctl_send says nothing about, or NULL */
    const char *shard;     /* the selected shard (shard/select.h), or NULL */
    bool patient;          /* an attempt may take as long as a node allows */
    bool unparsed;         /* the body of a 2xx response is left to ctl_http_answer */
    bool has_written;      /* a node has accepted a request that changes something */
    struct ctl_http *http;
};

/* A command after parsing: `args` are the words after its name. Returns the exit code. */
typedef int ctl_command_fn(struct ctl *ctl, char **args, int n_args);

/* Fills in endpoints and key from options, environment and files; says what is missing and how to
 * mend it. 0 or an exit code. */
int ctl_endpoints_resolve(struct ctl *ctl);
int ctl_key_resolve(struct ctl *ctl, enum ctl_role role);

/* One line on stderr, "florinctl: ...", control characters made harmless; returns `code`. */
int ctl_fail(int code, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* An id that is safe in a URL; says so when it is not. */
bool ctl_id_ok(const char *what, const char *id);

/* --- a file in the making (ctl_partial.c) --- */

struct ctl_partial {
    char path[CTL_PATH_MAX];
    int fd;
    bool is_for_stream; /* the file is a pipe or device, and `path` has no name of its own */
};

/* An empty file beside `file`, mode 600; removes what interrupted ones have left there. For a pipe
 * or device, it is a scratch file, which ctl_partial_end copies there. 0, or -1 and the fault. */
int ctl_partial_begin(struct ctl_partial *p, const char *file, struct fault *fault);

/* Makes it the file, for good; replaces another one only with `force`. 0, or an exit code and the
 * fault; the partial one is gone either way. */
int ctl_partial_end(struct ctl_partial *p, const char *file, bool force, struct fault *fault);
void ctl_partial_drop(struct ctl_partial *p);

/* The scheme of an endpoint that names none: "http://" on loopback, and otherwise "https://". */
const char *ctl_implied_scheme(struct slice endpoint);

/* Replaces `file` whole, with exactly this mode, whatever the umask. 0, or -1 with the fault. */
int ctl_replace_file(const char *file, struct slice content, unsigned mode, struct fault *fault);

uint64_t ctl_now_ms(void); /* monotonic */
void ctl_pause_ms(uint64_t ms);

/* A string member of an object, borrowed; or the fallback if there is none. */
static inline const char *ctl_text_or(const json_t *object, const char *key, const char *fallback)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : fallback;
}

static inline const char *ctl_text(const json_t *object, const char *key)
{
    return ctl_text_or(object, key, "");
}

static inline bool ctl_text_is(const json_t *object, const char *key, const char *text)
{
    const char *found = ctl_text_or(object, key, NULL);

    return found != NULL && strcmp(found, text) == 0;
}

/* An integer member of an object, or 0 if there is none. */
static inline json_int_t ctl_number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static inline bool ctl_is_true(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

/* --- showing (ctl_show.c) --- */

/* The JSON as it came; CTL_OK or CTL_UNAVAILABLE when stdout can't be written. */
int ctl_show_json(const json_t *body);
/* An object as two columns; nested values as compact JSON. */
int ctl_show_fields(const json_t *object);
/* A list of objects as a table: `columns` are member names ("a", "b"), NULL-terminated. A name
 * after a question mark ("?c") is a column only if some row has that member. */
int ctl_show_rows(const json_t *list, const char *const *columns);
/* What each currency's accounts hold together, as the API has it, and such a list as a table. */
json_t *ctl_totals(const struct audit_total *totals, size_t n);
int ctl_show_totals(const json_t *list);

/* A line about a step that is being taken: on stdout, or on stderr with --json. */
void ctl_say(const struct ctl *ctl, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* How far something is that is waited for, on stderr: one line that changes on a terminal, else a
 * new line now and then. Starts as {0}. */
struct ctl_progress {
    uint64_t said_ms;
    char text[192];
};
void ctl_progress(struct ctl_progress *p, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void ctl_progress_end(struct ctl_progress *p);

#endif
