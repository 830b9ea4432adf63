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

/* Which shards a command reaches, and so what --shard means to it. shard/select.h applies this. */
enum ctl_shard_use {
    CTL_LOCAL,         /* none: its role is CTL_NOBODY, and it reads any --shard itself */
    CTL_ALL_SHARDS,    /* the whole deployment; it refuses --shard */
    CTL_ONE_SHARD,     /* its requests name the shard of --shard, if that is given */
    CTL_EACH_SHARD,    /* the same, but without --shard it runs for each shard in turn */
    CTL_NODES_OF_ONE,  /* the nodes of one shard; a sharded deployment needs --shard */
    CTL_NODES_OF_EACH, /* the same, but without --shard it runs for each shard in turn */
};

enum ctl_command_flag {
    CTL_WAITS = 1 << 0,               /* for a job, so exit code 3 may follow a write */
    CTL_FROM_IS_NUMBER = 1 << 1,      /* --from is parsed into ctl_options.from */
    CTL_LAST_IS_FOREIGN = 1 << 2,     /* the last argument may start with a hyphen */
    CTL_LOCAL_WITH_ARGUMENT = 1 << 3, /* given a file, it needs no endpoint or key */
    CTL_COMPARES_SHARDS = 1 << 4,     /* once each shard has passed, duplicates are looked for */
    CTL_READS_TABLE = 1 << 5,         /* takes --strict, which asks for what it does anyway */
};

struct ctl_command {
    const char *name; /* one or two words; the longest matching name wins */
    /* Arguments and options. This text also declares the options: `--name VALUE` takes a value;
     * `--name` followed by a bracket, a bar, another option or the end is a flag. */
    const char *usage;
    int min_args, max_args;
    enum ctl_role role;  /* selects the default key; CTL_NOBODY: the command contacts no node */
    ctl_command_fn *run; /* NULL: florind runs the command (commands/ctl_offline.h) */
    const char *help;    /* sentences, wrapped when printed; "\n" forces a line break */
    enum ctl_shard_use shards;
    unsigned flags; /* of enum ctl_command_flag */
};

/* The value of option `name` (without dashes), or NULL if absent. The last occurrence wins. */
const char *ctl_option(const struct ctl *ctl, const char *name);
/* The file that --output names, or NULL for standard output: the option is absent or "-". */
const char *ctl_output_file(const struct ctl *ctl);
/* Whether --json chooses the format of what is written to `file` (NULL: standard output). --json
 * replaces only a table, so --format and a name that ends in .csv or .xlsx come first. */
bool ctl_json_is_format(const struct ctl *ctl, const char *file);
/* The value of the index-th occurrence of a repeatable option, or NULL. */
const char *ctl_option_at(const struct ctl *ctl, const char *name, size_t index);
/* Appends an option to a path as the parameter of the same name, if it was given. */
void ctl_path_add_option(const struct ctl *ctl, char path[static CTL_PATH_MAX], const char *name);
bool ctl_flag(const struct ctl *ctl, const char *name);
/* Parses a positive integer; leaves *out unchanged if the option is absent. Returns CTL_OK, or
 * CTL_USAGE after printing the error. */
int ctl_option_number(const struct ctl *ctl, const char *name, uint64_t *out);

#endif
