/* Help and usage errors. docs/man/page.sh and florinctl.bash read this output: a command's line is
 * indented by two spaces and continues at eight, and its description is indented by six. Both skip
 * the overview before the heading "commands:". */
#include "cluster-config/ctl/cli/cli.h"

#include <string.h>
#include <unistd.h>

#define USAGE "usage: florinctl [OPTIONS] COMMAND\n"

enum { SCREEN_COLUMNS = 80, TOPIC_COLUMNS = 12 };

static const char general_help[] =
    "options:\n"
    "  --endpoints URL[,URL...]  The nodes to contact. Default: $FLORIN_ENDPOINTS.\n"
    "  --key KEYID.SECRET        The API key. Default: $FLORIN_KEY, then, depending\n"
    "                            on the command, $FLORIN_PROVIDER_KEY,\n"
    "                            $FLORIN_PLATFORM_KEY or $FLORIN_OPERATOR_KEY. Other\n"
    "                            users can see a command line, so prefer these\n"
    "                            variables or a key file.\n"
    "  --key-file FILE           Read the API key from a file with mode 600.\n"
    "  --as ROLE                 Use the key variable of provider, platform or\n"
    "                            operator.\n"
    "  --ca FILE                 CA certificate for https endpoints. Default:\n"
    "                            $FLORIN_CA, then the system's trust store.\n"
    "  --json                    Print JSON instead of a table.\n"
    "  --timeout TIME            Time limit of a request, such as 500ms.\n"
    "                            Default: 10s.\n"
    "  --shard ID                The shard, for commands that work on one.\n"
    "  --wait TIME               Total time for a node to catch up or restart.\n"
    "                            Default: no limit.\n"
    "  --max-idle TIME           Time without progress. Default: 10min unless --wait;\n"
    "                            verify: 24h.\n"
    "  --help                    Show the help. `florinctl help COMMAND` shows one\n"
    "                            command.\n"
    "  --version                 Show the version.\n"
    "\n"
    "If a node is unreachable or returns 503 or 504, the request is retried on the\n"
    "next node with the same id. This is safe because an id is applied at most once.\n"
    "\n"
    "exit codes:\n"
    "  0  Success.\n"
    "  1  Rejected by a business rule, not found, or a verification or comparison\n"
    "      failed.\n"
    "  2  Invalid command line or input.\n"
    "  3  No node was available, or the output failed. Nothing was applied. A command\n"
    "      that takes --wait also exits with 3 when its wait ends; repeat it.\n"
    "  4  The request may have been applied, or was applied and the command failed\n"
    "      afterwards. Repeat it with the same id.\n"
    "  5  The key is missing, invalid or not allowed to do this.\n"
    "  6  The key's allowance does not cover the operation, which waits for approval.\n"
    "      Nothing has moved.\n"
    "  7  There are notices to read. Nothing has moved. If the request is still\n"
    "      right, repeat it with --seen. An unattended job needs a service key.\n"
    "  70  `restore` or `recover` failed and changed nothing.";

/* The second word of the command's name ("" if it has none), or NULL if the first differs. */
static const char *subcommand(const struct ctl_command *c, const char *first)
{
    size_t len = strcspn(c->name, " ");

    if (strlen(first) != len || strncmp(c->name, first, len) != 0) {
        return NULL;
    }
    return c->name + len + (c->name[len] == ' ');
}

static bool matches(const struct ctl_command *c, char **words, int n)
{
    const char *second = n > 0 ? subcommand(c, words[0]) : "";

    return second != NULL && (n < 2 || second[0] == '\0' || strcmp(second, words[1]) == 0);
}

/* The length of the first line. A usage breaks before an option if it can, any text at a space, and
 * a long list of choices after a bar. */
static size_t line_length(const char *text, size_t width, bool is_usage)
{
    static const char *const breaks[] = {" [", " ", "|"};
    const size_t len = strcspn(text, "\n");

    for (size_t kind = is_usage ? 0 : 1; len > width && kind < 3; kind++) {
        const size_t kept = breaks[kind][0] == '|';

        for (size_t at = width - kept; at > 0; at--) {
            if (strncmp(text + at, breaks[kind], strlen(breaks[kind])) == 0) {
                return at + kept;
            }
        }
    }
    return len;
}

/* The cursor is at `column`, and each further line starts at `indent`. */
static void print_wrapped(const char *text, int column, int indent, bool is_usage)
{
    for (;; column = printf("%*s", indent, "")) {
        size_t len = line_length(text, (size_t)(SCREEN_COLUMNS - column), is_usage);

        printf("%.*s\n", (int)len, text);
        text += len;
        text += strspn(text, " \n");
        if (*text == '\0') {
            return;
        }
    }
}

static void print_command(const struct ctl_command *c)
{
    print_wrapped(c->usage, printf("  %s%s", c->name, c->usage[0] != '\0' ? " " : ""), 8, true);
    print_wrapped(c->help, printf("      "), 6, false);
}

/* Whether an earlier command begins with the same word. */
static bool is_listed(size_t index, const char *group)
{
    while (index-- > 0) {
        if (subcommand(cli_command_at(index), group) != NULL) {
            return true;
        }
    }
    return false;
}

/* One screen: the first word of each command, by topic, and how to start. */
static void print_overview(FILE *out)
{
    const struct ctl_command *c;
    int column = 0;

    fputs(USAGE, out);
    for (size_t i = 0; (c = cli_command_at(i)) != NULL; i++) {
        char group[CTL_OPTION_NAME_MAX];
        const int len = snprintf(group, sizeof group, "%.*s", (int)strcspn(c->name, " "), c->name);

        if (cli_topic_starting_at(c) != NULL) {
            column = fprintf(out, "\n  %-*s", TOPIC_COLUMNS - 2, cli_topic_starting_at(c)) - 1;
        }
        if (is_listed(i, group)) {
            continue;
        }
        if (column + 1 + len > SCREEN_COLUMNS) {
            column = fprintf(out, "\n%*s", TOPIC_COLUMNS, "") - 1;
        }
        column += fprintf(out, " %s", group);
    }
    fputs("\n\n"
          "To try it:        florin-dev -- florinctl bet bet-1 alice EUR 2.50\n"
          "With a cluster:   set FLORIN_ENDPOINTS and FLORIN_KEY, then run florinctl whoami\n"
          "\n"
          "florinctl help WORD      the commands that begin with one of these words\n"
          "florinctl help options   the general options, and the exit codes\n"
          "florinctl help | less    everything\n",
          out);
}

int cli_help(char **words, int n_words)
{
    const struct ctl_command *c;
    int shown = 0;

    if (n_words == 0) {
        print_overview(stdout);
        if (isatty(STDOUT_FILENO) == 1) { /* a pipe gets the rest, because scripts search it */
            return CTL_OK;
        }
    }
    if (n_words == 1 && strcmp(words[0], "options") == 0) {
        puts(general_help);
        return CTL_OK;
    }
    for (size_t i = 0; (c = cli_command_at(i)) != NULL; i++) {
        if (!matches(c, words, n_words)) {
            continue;
        }
        if (shown++ == 0) {
            printf("%s\ncommands:\n", n_words == 0 ? "" : USAGE);
        }
        print_command(c);
    }
    if (n_words == 0) {
        printf("\n%s\n", general_help);
    }
    return shown > 0 ? CTL_OK : cli_unknown_command(words, n_words);
}

int cli_unknown_command(char **words, int n_words)
{
    const struct ctl_command *c;
    char list[512] = "";
    size_t len = 0;

    if (n_words == 0) {
        print_overview(stderr);
        return ctl_fail(CTL_USAGE, "no command was given");
    }
    for (size_t i = 0; (c = cli_command_at(i)) != NULL && len < sizeof list; i++) {
        const char *second = subcommand(c, words[0]);

        if (second != NULL) {
            len +=
                (size_t)snprintf(list + len, sizeof list - len, "%s%s", len > 0 ? "|" : "", second);
        }
    }
    if (len > 0) {
        return ctl_fail(CTL_USAGE, "usage: florinctl %s %s ...; see `florinctl help %s`", words[0],
                        list, words[0]);
    }
    return ctl_fail(CTL_USAGE, "unknown command %s; `florinctl help` lists the commands", words[0]);
}

int cli_usage_error(const struct ctl_command *command)
{
    return ctl_fail(CTL_USAGE, "usage: florinctl %s %s", command->name, command->usage);
}
