/* How florinctl commands are declared.
 *
 * A group of commands is one file that defines an array of struct ctl_command, terminated by {0},
 * plus one line in registry.c. Option parsing, --help, the man page and bash completion are all
 * derived from these arrays. */
#ifndef FLORIN_CTL_COMMAND_H
#define FLORIN_CTL_COMMAND_H

#include "cluster-config/ctl/client/client.h"
#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/client/show.h"

struct ctl_command {
    const char *name; /* one or two words; the longest matching name wins */
    /* Arguments and options. This text also declares the options: `--name VALUE` takes a value;
     * `--name` followed by a bracket, a bar, another option or the end is a flag. */
    const char *usage;
    int min_args, max_args;
    enum ctl_role role; /* selects the default key; CTL_NOBODY: the command contacts no node */
    ctl_command_fn *run;
    const char *help; /* sentences, wrapped when printed; "\n" forces a line break */
};

/* The value of option `name` (without dashes), or NULL if absent. The last occurrence wins. */
const char *ctl_option(const struct ctl *ctl, const char *name);
/* The file that --output names, or NULL for standard output: the option is absent or "-". */
const char *ctl_output_file(const struct ctl *ctl);
/* The value of the index-th occurrence of a repeatable option, or NULL. */
const char *ctl_option_at(const struct ctl *ctl, const char *name, size_t index);
/* Appends an option to a path as the parameter of the same name, if it was given. */
void ctl_path_add_option(const struct ctl *ctl, char path[static CTL_PATH_MAX], const char *name);
bool ctl_flag(const struct ctl *ctl, const char *name);
/* Parses a positive integer; leaves *out unchanged if the option is absent. Returns CTL_OK, or
 * CTL_USAGE after printing the error. */
int ctl_option_number(const struct ctl *ctl, const char *name, uint64_t *out);

#endif
