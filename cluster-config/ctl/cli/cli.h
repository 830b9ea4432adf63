/* Command lookup, argument parsing and help, for florinctl's main function. Functions that return
 * an int return an exit code and have printed any error. */
#ifndef FLORIN_CTL_CLI_H
#define FLORIN_CTL_CLI_H

#include "cluster-config/ctl/cli/command.h"

/* The index-th command in the order of --help, or NULL after the last one. */
const struct ctl_command *cli_command_at(size_t index);
/* The command with exactly this name, or NULL. */
const struct ctl_command *cli_command_named(const char *name);

/* The heading of the terminal's overview under which this command is the first, or NULL. */
const char *cli_topic_starting_at(const struct ctl_command *command);

struct cli_invocation {
    const struct ctl_command *command; /* NULL if the words name none */
    char **words;                      /* all arguments that are not options; points into argv */
    int n_words, n_name_words;
};

/* Reorders argv and stores the options in `ctl`, which then borrows from argv. */
[[nodiscard]] int cli_parse(struct ctl *ctl, int argc, char **argv, struct cli_invocation *out);

/* Prints the help of the commands that begin with `words`. Without words, a terminal gets an
 * overview, and anything else the whole help. */
int cli_help(char **words, int n_words);
int cli_unknown_command(char **words, int n_words);
int cli_usage_error(const struct ctl_command *command);

#endif
