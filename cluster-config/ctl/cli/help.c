/* Help and usage errors. docs/man/page.sh and florinctl.bash read this output: a command's line is
 * indented by two spaces, its description by six. */
#include "cluster-config/ctl/cli/cli.h"

#include <string.h>

enum { TEXT_WIDTH = 92 };

static const char general_help[] =
    "\noptions:\n"
    "  --endpoints URL[,URL...]  The nodes to contact. Default: $FLORIN_ENDPOINTS.\n"
    "  --key KEYID.SECRET        The API key. Default: $FLORIN_KEY, then, depending on the\n"
    "                            command, $FLORIN_PROVIDER_KEY, $FLORIN_PLATFORM_KEY or\n"
    "                            $FLORIN_OPERATOR_KEY. Other users can see a command line,\n"
    "                            so prefer these variables or a key file.\n"
    "  --key-file FILE           Read the API key from a file with mode 600.\n"
    "  --as ROLE                 Use the key variable of provider, platform or operator.\n"
    "  --ca FILE                 CA certificate for https endpoints. Default: $FLORIN_CA,\n"
    "                            then the system's trust store.\n"
    "  --json                    Print JSON instead of a table.\n"
    "  --timeout TIME            Time limit of a request, such as 500ms. Default: 10s.\n"
    "  --shard ID                The shard, for commands that work on one.\n"
    "  --wait TIME               Total time for a node to catch up or restart. Default: no limit.\n"
    "  --max-idle TIME           Time without progress. Default: 10min unless --wait; verify: "
    "24h.\n"
    "  --help                    Show this text. `florinctl help COMMAND` shows one command.\n"
    "  --version                 Show the version.\n"
    "\n"
    "If a node is unreachable or returns 503 or 504, the request is retried on the next node\n"
    "with the same id. This is safe because an id is applied at most once.\n"
    "\n"
    "exit codes:\n"
    "  0  Success.\n"
    "  1  Rejected by a business rule, not found, or a verification or comparison failed.\n"
    "  2  Invalid command line or input.\n"
    "  3  No node was available. Nothing was applied.\n"
    "  4  Outcome unknown. The request may have been applied; repeat it with the same id.\n"
    "  5  The key is missing, invalid or not allowed to do this.\n"
    "  6  The operation is above the key's allowance and waits for approval. Nothing has moved.\n"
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

/* The length of the longest line that ends before `separator`. */
static size_t line_length(const char *text, size_t width, const char *separator)
{
    size_t len = strcspn(text, "\n");

    for (size_t at = width; len > width && at > 0; at--) {
        if (strncmp(text + at, separator, strlen(separator)) == 0) {
            return at;
        }
    }
    return len;
}

static void print_wrapped(const char *text, int indent, const char *separator)
{
    while (*(text += strspn(text, " \n")) != '\0') {
        size_t len = line_length(text, TEXT_WIDTH, separator);

        printf("%*s%.*s\n", indent, "", (int)len, text);
        text += len;
    }
}

static void print_command(const struct ctl_command *c)
{
    size_t len = line_length(c->usage, TEXT_WIDTH - strlen(c->name), " [");

    printf("  %s%s%.*s\n", c->name, len > 0 ? " " : "", (int)len, c->usage);
    print_wrapped(c->usage + len, 8, " [");
    print_wrapped(c->help, 6, " ");
}

int cli_help(char **words, int n_words)
{
    const struct ctl_command *c;
    int shown = 0;

    for (size_t i = 0; (c = cli_command_at(i)) != NULL; i++) {
        if (!matches(c, words, n_words)) {
            continue;
        }
        if (shown++ == 0) {
            puts("usage: florinctl [OPTIONS] COMMAND\n\ncommands:");
        }
        print_command(c);
    }
    if (n_words == 0) {
        puts(general_help);
    }
    return shown > 0 ? CTL_OK : cli_unknown_command(words, n_words);
}

int cli_unknown_command(char **words, int n_words)
{
    const struct ctl_command *c;
    char list[512] = "";
    size_t len = 0;

    if (n_words == 0) {
        return ctl_fail(CTL_USAGE, "no command; `florinctl help` lists the commands");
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
