/* Parses the command line in two passes, because each command has its own options, and options may
 * precede the command's name.
 *
 * The first pass finds the command. It knows the options of all commands, so that it can skip their
 * values. The second pass runs getopt_long with only the global options and those that the
 * command's usage text declares (command.h). Another command's option is thus an error.
 *
 * Two rules protect the user:
 * - The value of --key is copied, and then overwritten in argv, because other users of the host can
 *   read a process's arguments.
 * - A separate word that names one of the command's options is refused as a value. With an empty
 *   shell variable, `--reason $TICKET --dry-run` would otherwise move money. The form
 *   `--reason=--dry-run` is still accepted.
 *
 * A word such as -5 is a positional argument, so that an amount can be negative. */
#include "cluster-config/ctl/cli/cli.h"

#include <assert.h>
#include <ctype.h>
#include <getopt.h>
#include <string.h>

#include "cluster-config/config/value.h"

enum { TIMEOUT_MAX_MS = 3600000, WAIT_MAX_MS = 7 * 24 * 3600000 };
enum { DECLARED_MAX = 256, FIRST_OPTION_ID = 256 };

static const char global_usage[] = "--endpoints URLS --key KEY --key-file FILE --as ROLE --ca FILE "
                                   "--timeout TIME --shard ID --json --help --version";

struct option_table {
    struct option options[DECLARED_MAX + 1];
    char names[DECLARED_MAX][CTL_OPTION_NAME_MAX];
    int n;
};

/* An exact match, or else the first option that `name` abbreviates. */
static const struct option *lookup(const struct option_table *t, const char *name)
{
    const struct option *abbreviated = NULL;

    for (int i = t->n; i-- > 0;) {
        if (strcmp(t->names[i], name) == 0) {
            return &t->options[i];
        }
        if (strncmp(t->names[i], name, strlen(name)) == 0) {
            abbreviated = &t->options[i];
        }
    }
    return abbreviated;
}

static void declare(struct option_table *t, const char *usage)
{
    while ((usage = strstr(usage, "--")) != NULL) {
        assert(t->n < DECLARED_MAX);
        char *name = t->names[t->n];
        size_t len = strspn(usage + 2, "abcdefghijklmnopqrstuvwxyz0123456789-");

        snprintf(name, CTL_OPTION_NAME_MAX, "%.*s", (int)len, usage + 2);
        usage += 2 + len;
        const struct option *known = lookup(t, name);
        if (known == NULL || strcmp(known->name, name) != 0) {
            bool valued = usage[0] == ' ' && isalnum((unsigned char)usage[1]);

            t->options[t->n] = (struct option){name, valued ? required_argument : no_argument, NULL,
                                               FIRST_OPTION_ID + t->n};
            t->n++;
        }
    }
}

/* Declares the global options and those of one command, or of all commands if it is NULL. */
static void table_init(struct option_table *t, const struct ctl_command *only)
{
    const struct ctl_command *c;

    memset(t, 0, sizeof *t);
    declare(t, global_usage);
    for (size_t i = 0; (c = cli_command_at(i)) != NULL; i++) {
        if (only == NULL || c == only) {
            declare(t, c->usage);
            declare(t, (c->flags & CTL_READS_TABLE) != 0 ? "--strict" : "");
        }
    }
}

/* Options may precede the command, so their values have to be skipped. */
static void find_command(int argc, char **argv, struct cli_invocation *out)
{
    struct option_table all;
    const char *first = NULL;
    char name[128];
    int n = 0;

    table_init(&all, NULL);
    for (int i = 1; i < argc && n < 2; i++) {
        if (argv[i][0] == '-') {
            bool is_long = argv[i][1] == '-' && argv[i][2] != '\0';
            const struct option *o = is_long ? lookup(&all, argv[i] + 2) : NULL;

            i += o != NULL && o->has_arg == required_argument;
            continue;
        }
        if (n++ == 0) {
            first = argv[i];
            snprintf(name, sizeof name, "%s", first);
        } else {
            snprintf(name, sizeof name, "%s %s", first, argv[i]);
        }
        const struct ctl_command *c = cli_command_named(name);
        if (c != NULL) {
            out->command = c;
            out->n_name_words = n;
        }
    }
}

static int remember(struct ctl *ctl, const char *name, char *value)
{
    if (strcmp(name, "key") == 0 && value != NULL) {
        /* Other users can read a process's arguments, so the key is erased from them. */
        snprintf(ctl->key, sizeof ctl->key, "%s", value);
        ctl->options.key = ctl->key;
        memset(value, '*', strlen(value));
        return CTL_OK;
    }
    if (ctl->n_given == CTL_OPTIONS_MAX) {
        return ctl_fail(CTL_USAGE, "too many options; the limit is %d", CTL_OPTIONS_MAX);
    }
    struct ctl_given *given = &ctl->given[ctl->n_given++];
    snprintf(given->name, sizeof given->name, "%s", name);
    given->value = value != NULL ? value : "";
    return CTL_OK;
}

static int duration(const struct ctl *ctl, const char *name, uint64_t max_ms, uint64_t *out_ms)
{
    const char *text = ctl_option(ctl, name);

    if (text != NULL &&
        (value_duration(slice_of(text), out_ms) != 0 || *out_ms < 1 || *out_ms > max_ms)) {
        return ctl_fail(CTL_USAGE, "--%s is \"%s\"; expected a time such as 500ms or 10s", name,
                        text);
    }
    return CTL_OK;
}

/* Fills in the options that have a field in struct ctl_options. */
static int fill_fields(struct ctl *ctl, const struct ctl_command *c)
{
    struct ctl_options *o = &ctl->options;
    bool from_is_number = c != NULL && (c->flags & CTL_FROM_IS_NUMBER);

    o->endpoints = ctl_option(ctl, "endpoints");
    o->key_file = ctl_option(ctl, "key-file");
    o->as = ctl_option(ctl, "as");
    o->ca = ctl_option(ctl, "ca");
    o->round = ctl_option(ctl, "round");
    o->game = ctl_option(ctl, "game");
    o->session = ctl_option(ctl, "session");
    o->bet = ctl_option(ctl, "bet");
    o->kind = ctl_option(ctl, "kind");
    o->player = ctl_option(ctl, "player");
    o->ids_scope = ctl_option(ctl, "ids-scope");
    o->days = ctl_option(ctl, "days");
    o->credential_file = ctl_option(ctl, "credential-file");
    o->restart_command = ctl_option(ctl, "restart-command");
    o->until = ctl_option(ctl, "until");
    o->json = ctl_flag(ctl, "json");
    o->stale = ctl_flag(ctl, "stale");
    o->verify = ctl_flag(ctl, "verify");
    o->if_missing = ctl_flag(ctl, "if-missing");
    o->force = ctl_flag(ctl, "force");
    o->once = ctl_flag(ctl, "once");
    if (ctl_option_number(ctl, "limit", &o->limit) != CTL_OK ||
        ctl_option_number(ctl, "before", &o->before) != CTL_OK ||
        (from_is_number && ctl_option_number(ctl, "from", &o->from) != CTL_OK) ||
        duration(ctl, "max-idle", WAIT_MAX_MS, &o->max_idle_ms) != CTL_OK ||
        duration(ctl, "timeout", TIMEOUT_MAX_MS, &o->timeout_ms) != CTL_OK) {
        return CTL_USAGE;
    }
    return duration(ctl, "wait", WAIT_MAX_MS, &o->wait_ms);
}

/* Moves a positional argument to the front of argv, into a slot that getopt has passed. */
static void add_word(struct cli_invocation *out, char *word)
{
    out->words[out->n_words++] = word;
}

/* Whether the word is one of the command's options, or an abbreviation of one. */
static bool names_option(const struct option_table *t, const char *word)
{
    char name[CTL_OPTION_NAME_MAX];

    snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    return strcmp(word, "-h") == 0 ||
           (strncmp(name, "--", 2) == 0 && name[2] != '\0' && lookup(t, name + 2) != NULL);
}

/* Stores an option, but refuses a separate value that is itself an option. getopt takes whatever
 * follows an option as its value. If the shell variable in `--reason $TICKET --dry-run` were empty,
 * the command would otherwise move money, with the reason "--dry-run". */
static int take_option(struct ctl *ctl, const struct option_table *t, int id, const char *last_word)
{
    const char *name = t->names[id - FIRST_OPTION_ID];

    if (optarg == last_word && names_option(t, optarg)) {
        const int len = (int)strcspn(optarg, "="); /* what follows may be a secret */

        return ctl_fail(CTL_USAGE,
                        "--%s needs a value, but the option %.*s follows it; nothing was done. If "
                        "that is the value, write --%s=%.*s",
                        name, len, optarg, name, len, optarg);
    }
    return remember(ctl, name, optarg);
}

/* Takes a last argument that another system has chosen before getopt sees it, such as an identity
 * provider's subject. Such an argument may start with a hyphen, so it counts as an option only if
 * it names a declared option. */
static void take_foreign(const struct option_table *t, int argc, char **argv,
                         struct cli_invocation *out)
{
    const struct ctl_command *c = out->command;

    if (c == NULL || !(c->flags & CTL_LAST_IS_FOREIGN) || optind >= argc ||
        out->n_words != out->n_name_words + c->max_args - 1) {
        return;
    }
    if (!names_option(t, argv[optind]) && strcmp(argv[optind], "--") != 0) {
        add_word(out, argv[optind++]);
    }
}

int cli_parse(struct ctl *ctl, int argc, char **argv, struct cli_invocation *out)
{
    struct option_table table;
    int rc = CTL_OK, id;

    *out = (struct cli_invocation){.words = argv + 1};
    find_command(argc, argv, out);
    table_init(&table, out->command);
    /* The leading "-" returns positional arguments in order. Digits are declared as short options
     * so that a negative amount can be taken as an argument. */
    while (rc == CTL_OK && (id = getopt_long(argc, argv, "-h0::1::2::3::4::5::6::7::8::9::",
                                             table.options, NULL)) != -1) {
        if (id >= FIRST_OPTION_ID) {
            rc = take_option(ctl, &table, id, argv[optind - 1]);
        } else if (id == 'h') {
            rc = remember(ctl, "help", NULL);
        } else if (id == 1 || isdigit(id)) {
            add_word(out, argv[optind - 1]);
        } else { /* getopt has named the option */
            rc = out->command != NULL ? cli_usage_error(out->command) : CTL_USAGE;
        }
        take_foreign(&table, argc, argv, out);
    }
    while (optind < argc) {
        add_word(out, argv[optind++]);
    }
    return rc == CTL_OK ? fill_fields(ctl, out->command) : rc;
}
