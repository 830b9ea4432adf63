/* Builds a command line, and runs it; words.h has the contract.
 *
 * florin-site builds each command as a list of words, and starts it without a local shell, so no
 * word is split or expanded here. ssh does give the words to a shell on the host, so a text from
 * the operator or from a host must first pass remote_is_word (remote.h).
 *
 * A command with more than WORDS_MAX words aborts the program, because a command that was cut short
 * could run without one of its options. */
#define _GNU_SOURCE /* environ */
#include "cluster-config/site/words.h"

#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "statemachine/base/alloc.h"

void words_add(struct words *w, const char *const *more)
{
    for (; *more != NULL; more++) {
        if (w->n == WORDS_MAX) {
            abort_with("a command has too many words");
        }
        w->list[w->n++] = *more;
    }
}

pid_t words_spawn(const struct words *w, int in, int out, int error)
{
    posix_spawn_file_actions_t actions;
    pid_t pid;

    fflush(stdout);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, in, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, error, STDERR_FILENO);
    int failure = posix_spawnp(&pid, w->list[0], &actions, NULL, (char *const *)w->list, environ);

    posix_spawn_file_actions_destroy(&actions);
    if (failure != 0) {
        dprintf(error, "cannot run %s: %s\n", w->list[0], strerror(failure));
        return -1;
    }
    return pid;
}
