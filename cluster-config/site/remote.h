/* The hosts of one run of florin-site, and commands on them through ssh or --via. One thread. */
#ifndef FLORIN_SITE_REMOTE_H
#define FLORIN_SITE_REMOTE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "cluster-config/site/words.h"

enum { REMOTES_MAX = 1024, REMOTE_NAME_BYTES = 256, REMOTE_ERROR_BYTES = 1024 };

enum remote_state {
    REMOTE_UNASKED,
    REMOTE_REACHED, /* its last command succeeded */
    REMOTE_FAILED,
    REMOTE_SILENT, /* it failed, and never answered during the time that a bare --fenced demands */
};

struct remote {
    char name[REMOTE_NAME_BYTES], user[REMOTE_NAME_BYTES]; /* user "": that of the first host */
    bool named, archiver, fenced;                          /* on the command line */
    enum remote_state state;
    char error[REMOTE_ERROR_BYTES]; /* the end of the last command's messages */
    json_t *facts;                  /* owned; NULL if it has not told them */
    json_t *replay;                 /* owned; what this run knows of its log (replay.h), or NULL */
    bool changed;                   /* by a step, since it told them */

    /* The next command: remotes_run takes each host that has one. */
    struct words command;
    int input;  /* a file to read from its start, or -1; borrowed */
    int output; /* afterwards, a file with what it printed; owned, or -1 */
};

struct remotes {
    struct words via; /* empty: ssh */
    unsigned timeout_s;
    size_t n;
    struct remote *all[REMOTES_MAX]; /* owned */
};

/* Whether the text is safe as a word of a remote shell, and is no option. */
bool remote_is_word(const char *text);

/* Finds or adds the host of "[USER@]HOST". NULL if that is no such name, or with too many hosts. */
struct remote *remote_get(struct remotes *remotes, const char *login);

/* Runs the commands at once, and kills those that print no message for `limit_s`. Sets each host's
 * state. False if any failed. */
bool remotes_run(struct remotes *remotes, unsigned limit_s);

/* Keeps trying each host that is unasked and not fenced, until it answers or counts as silent. A
 * host that answers stays unasked. True if some host was silent, or hung. */
bool remotes_find_silent(struct remotes *remotes);

void remotes_release(struct remotes *remotes);

#endif
