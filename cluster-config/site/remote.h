/* The hosts of one run of florin-site, and commands on those hosts through ssh, or through the
 * program that --via names instead.
 *
 * The caller gives each host its next command, and remotes_run runs all the commands in parallel.
 *
 * With --fenced, the operator states that hosts have no power or no network. A "bare" --fenced
 * lists no hosts, and this module decides which it covers: those that give no answer at all during
 * 30 s of attempts. Over ssh, a refused connection or login counts as an answer, because such a
 * host is alive. One thread. */
#ifndef FLORIN_SITE_REMOTE_H
#define FLORIN_SITE_REMOTE_H

#include <jansson.h>
#include <stdint.h>

#include "cluster-config/site/words.h"

enum { REMOTES_MAX = 1024, REMOTE_NAME_BYTES = 256, REMOTE_ERROR_BYTES = 1024 };

enum remote_state {
    REMOTE_UNASKED,
    REMOTE_REACHED, /* the last command succeeded */
    REMOTE_FAILED,
    REMOTE_SILENT, /* gave no answer during the time that a bare --fenced demands */
};

struct remote {
    /* If `user` is "", a host that is not named takes the user of the first named host. */
    char name[REMOTE_NAME_BYTES], user[REMOTE_NAME_BYTES];
    bool named, archiver, fenced; /* on the command line */
    enum remote_state state;
    char error[REMOTE_ERROR_BYTES]; /* the end of the last command's messages, or why it failed */
    json_t *facts;                  /* owned; NULL if the host has not given its facts */
    json_t *replay;                 /* owned; what this run knows of its log (replay.h), or NULL */
    bool changed;                   /* a step may have changed the host since it gave its facts */

    /* The host's next command, which remotes_run runs and then clears. If empty, the host is
     * skipped. */
    struct words command;
    int input;  /* a file to read from its start, or -1; borrowed */
    int output; /* afterwards, a file with the command's output; owned, or -1 */
};

struct remotes {
    struct words via; /* empty: ssh */
    unsigned timeout_s;
    size_t n;
    struct remote *all[REMOTES_MAX]; /* owned */
};

/* Whether the text can be passed to a remote shell without quoting, and cannot be taken for an
 * option. */
bool remote_is_word(const char *text);

/* Finds or adds the host of "[USER@]HOST". `remotes` owns the result. Returns NULL if the text is
 * not such a login, or if there are too many hosts. */
struct remote *remote_get(struct remotes *remotes, const char *login);

/* Runs the hosts' commands in parallel, and kills any command that prints no message for `limit_s`.
 * Sets the state of each of those hosts, and prints the errors. Returns false if any command
 * failed. */
bool remotes_run(struct remotes *remotes, unsigned limit_s);

/* For a bare --fenced. Keeps trying each host that is unasked and not fenced, until the host
 * answers or counts as silent. A host that answers stays REMOTE_UNASKED. Returns true if some host
 * was silent, or hung. */
bool remotes_find_silent(struct remotes *remotes);

void remotes_release(struct remotes *remotes);

#endif
