/* The main program of florin-site. It parses the command line, and runs a failover or an undo
 * (run.h), or a host's part of one (host.h).
 *
 * While a failover is under way, its command line is kept in a file of the operator's account, the
 * "record". `undo` without hosts reads its hosts and options from there. */
#include <errno.h>
#include <getopt.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/config/secret.h"
#include "cluster-config/site/explain.h"
#include "cluster-config/site/host.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/bytes.h"

enum { TIMEOUT_DEFAULT_S = 30, TIMEOUT_MAX_S = 3600, VIA_WORDS_MAX = 32, PATH_BYTES = 4096 };
constexpr int OPERAND = 1; /* what getopt_long returns for a word that is no option */

static const char usage[] =
    "florin-site: fail every shard over to its warm standby\n"
    "\n"
    "  florin-site failover HOST... [--archiver HOST] [--fenced=HOST,...] [--dry-run] [--yes]\n"
    "      Make the standbys on these hosts the voters of their shards. It shows what will be "
    "lost,\n"
    "      and asks once. It stops and disables the old voters, recovers and starts the standbys, "
    "and\n"
    "      admits the shards. They stay closed until you reopen them. Repeat it after any "
    "failure.\n"
    "      USER@HOST logs in as that user, and uses sudo. Give the user with each host.\n"
    "      The hosts that the command finds by itself get the user of the first HOST.\n"
    "  florin-site undo [HOST...]\n"
    "      Give up the failover that was begun from this account, if no shard has committed in its "
    "new\n"
    "      generation. The standbys are standbys again, and the old voters and archivers are "
    "enabled.\n"
    "      From elsewhere, give the hosts and the options of that failover.\n"
    "  florin-site facts\n"
    "      On a host, as root: print its node's generation, and what a failover has stopped, as "
    "JSON.\n"
    "\n"
    "options:\n"
    "  --archiver HOST  Also stop and disable florin-archive there. Can be repeated.\n"
    "  --fenced=HOST,...  State that these old hosts have no power or no network.\n"
    "  --fenced  State that of every old host that gives no answer for 30 seconds.\n"
    "  --dry-run  Check every host and show the plan. Change nothing.\n"
    "  --yes  Do not ask. It never implies --fenced.\n"
    "  --archive DIR  Append the entries that only the archive has. DIR is a copy on each HOST.\n"
    "  --identity FILE  The archive's private key, on each HOST.\n"
    "  --force  Go on although something answers at the old voters' peer addresses.\n"
    "  --timeout SECONDS  For a host's first answer. The default is 30. A step fails after 20 "
    "times as long without progress.\n"
    "  --via COMMAND  Run `COMMAND HOST WORD...` in place of `ssh root@HOST WORD...`.\n"
    "  --config FILE  The nodes' configuration. The default is /etc/florin/florin.conf.\n"
    "\n"
    "environment:\n"
    "  FLORIN_OPERATOR_KEY  An operator's key.\n"
    "  FLORIN_CA  The authority of the nodes' HTTPS certificates.\n"
    "  FLORIN_ENDPOINTS  The home shard, if it is not among the hosts.\n"
    "\n"
    "exit codes:\n"
    "  0  Done.\n"
    "  1  Refused or failed. The message says how to go on.\n"
    "  2  Invalid command line.\n";

struct arguments {
    struct run *run;
    json_t *record; /* of the failover under way, or NULL; an undo borrows its words */
    const char *command;
    size_t n_hosts;
    bool help;
    struct fault fault;
};

static int take_host(struct arguments *a, const char *login, int option)
{
    struct remote *host = remote_get(&a->run->remotes, login);

    if (host == NULL) {
        return fault_set(
            &a->fault,
            "'%.100s' is no host of letters, digits and . _ : + -, or there are more than %d hosts",
            login, REMOTES_MAX);
    }
    if (option == OPERAND && host->named) {
        return fault_set(&a->fault, "%s names a node a second time", host->name);
    }
    a->n_hosts += option == OPERAND;
    host->named |= option == OPERAND;
    host->archiver |= option == 'A';
    host->fenced |= option == 'f';
    return 0;
}

static int take_fenced(struct arguments *a, char *list)
{
    char *login;
    int rc = 0;

    a->run->bare_fenced |= list == NULL;
    while (rc == 0 && list != NULL && (login = strtok_r(list, ", ", &list)) != NULL) {
        rc = take_host(a, login, 'f');
    }
    return rc;
}

static int take_via(struct arguments *a, char *command)
{
    struct words *via = &a->run->remotes.via;
    char *word;

    *via = (struct words){0};
    while ((word = strtok_r(command, " \t", &command)) != NULL && via->n < VIA_WORDS_MAX) {
        words_add(via, WORDS(word));
    }
    return word == NULL ? 0 : fault_set(&a->fault, "--via takes at most %d words", VIA_WORDS_MAX);
}

static int take_path(struct arguments *a, const char **path, const char *value)
{
    *path = value;
    return remote_is_word(value)
               ? 0
               : fault_set(&a->fault, "'%.100s' is no path of letters, digits and / . _ : + -",
                           value);
}

static int take_option(struct arguments *a, int option, char *value)
{
    struct run *run = a->run;
    uint64_t seconds;

    run->dry_run |= option == 'n';
    run->yes |= option == 'y';
    run->force |= option == 'F';
    a->help |= option == 'h';
    if (option == OPERAND && a->command == NULL) {
        a->command = value;
        return 0;
    }
    switch (option) {
    case OPERAND:
    case 'A':
        return take_host(a, value, option);
    case 'f':
        return take_fenced(a, value);
    case 'v':
        return take_via(a, value);
    case 'a':
        return take_path(a, &run->archive, value);
    case 'i':
        return take_path(a, &run->identity, value);
    case 'c':
        return take_path(a, &run->config, value);
    case 't':
        if (slice_number(slice_of(value), &seconds) != 0 || seconds == 0 ||
            seconds > TIMEOUT_MAX_S) {
            return fault_set(&a->fault, "--timeout takes 1 to %d seconds", TIMEOUT_MAX_S);
        }
        run->remotes.timeout_s = (unsigned)seconds;
        return 0;
    default:
        return option == '?' ? fault_set(&a->fault, "see florin-site --help") : 0;
    }
}

/* Cuts the lists in `argv` into words, which the run borrows. */
static int parse(struct arguments *a, int argc, char **argv)
{
    static const struct option options[] = {
        {"archive", required_argument, NULL, 'a'},
        {"archiver", required_argument, NULL, 'A'},
        {"config", required_argument, NULL, 'c'},
        {"dry-run", no_argument, NULL, 'n'},
        {"fenced", optional_argument, NULL, 'f'},
        {"force", no_argument, NULL, 'F'},
        {"identity", required_argument, NULL, 'i'},
        {"help", no_argument, NULL, 'h'},
        {"timeout", required_argument, NULL, 't'},
        {"via", required_argument, NULL, 'v'},
        {"yes", no_argument, NULL, 'y'},
        {NULL, 0, NULL, 0},
    };
    int rc = 0, option, n = 0;

    optind = 0;
    a->command = NULL;
    while (rc == 0 && (option = getopt_long(argc, argv, "-h", options, &n)) != -1) {
        /* After an empty variable, as in `--archiver $HOST --dry-run`, getopt takes the next option
         * for the value. No host, file or command begins with two hyphens. */
        const bool lacks_value =
            option != OPERAND && optarg != NULL &&
            (optarg[0] == '\0' || (optarg == argv[optind - 1] && strncmp(optarg, "--", 2) == 0));

        rc = lacks_value ? fault_set(&a->fault, "--%s needs a value", options[n].name)
                         : take_option(a, option, optarg);
    }
    return rc == 0 && optind < argc ? fault_set(&a->fault, "unknown option --") : rc;
}

static int parse_record(struct arguments *a)
{
    const json_t *words = json_object_get(a->record, "words");
    char **argv = xcalloc(json_array_size(words) + 1, sizeof *argv);
    int argc = 0;

    while ((argv[argc] = (char *)json_string_value(json_array_get(words, (size_t)argc))) != NULL) {
        argc++;
    }
    int rc = argc == 0 ? -1 : parse(a, argc, argv);

    free(argv);
    return rc;
}

/* What is wrong with a failover or undo whose options are each valid, or NULL. */
static const char *misfit(const struct arguments *a)
{
    const struct run *run = a->run;

    if (run->undo && run->dry_run) {
        return "--dry-run goes with failover";
    }
    if (run->identity != NULL && run->archive == NULL) {
        return "--identity goes with --archive";
    }
    for (size_t i = 0; i < run->remotes.n; i++) {
        if (run->remotes.all[i]->named && run->remotes.all[i]->fenced) {
            return "a standby's host cannot also be in --fenced";
        }
    }
    if (a->n_hosts == 0) {
        return "name the standbys' hosts; see florin-site --help";
    }
    return run->key == NULL ? "set FLORIN_OPERATOR_KEY" : NULL;
}

static const char *setting(const char *name, const char *otherwise)
{
    const char *value = getenv(name);

    return value != NULL && value[0] != '\0' ? value : otherwise;
}

/* A failure here only gives a warning, because an undo also works without the record if the
 * operator names the hosts. */
static void write_record(char *path, const json_t *record)
{
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        mkdir(path, 0700);
        *slash = '/';
    }
    if (json_dump_file(record, path, 0) != 0) {
        fprintf(stderr,
                "florin-site: cannot write %s (%s), so an undo needs the hosts and options\n", path,
                strerror(errno));
    }
}

static int fail_usage(const char *message)
{
    site_fail(message);
    return SITE_USAGE;
}

/* The record has the words of the failover under way, and whether it began with --archive. */
static int fail_over_or_undo(struct arguments *a, json_t *words)
{
    struct run *run = a->run;
    const char *state = setting("XDG_STATE_HOME", NULL);
    char path[PATH_BYTES];
    bool proceed = false;

    snprintf(path, sizeof path, "%s%s/florin-site/failover",
             state != NULL ? state : setting("HOME", "."), state != NULL ? "" : "/.local/state");
    a->record = json_load_file(path, 0, NULL);
    if (run->undo && a->n_hosts == 0 && !run->dry_run && parse_record(a) != 0) {
        return site_fail("no failover is under way from this account; see florin-site --help");
    }
    if (misfit(a) != NULL) {
        return fail_usage(misfit(a));
    }
    run->bare_fenced &= !run->undo;
    run->new_archive = run->archive != NULL && !json_is_true(json_object_get(a->record, "archive"));
    int code = run_prepare(run, &proceed);

    if (proceed && !run->undo) {
        json_t *record = json_pack("{sO sb}", "words", words, "archive", run->archive != NULL);

        write_record(path, record);
        json_decref(record);
        run->new_archive = false;
    }
    if (proceed && (code = run_steps(run)) == SITE_DONE) {
        unlink(path);
    }
    return code;
}

static int act(struct arguments *a, json_t *words)
{
    struct slice command = slice_of(a->command == NULL ? "" : a->command);

    if (a->help) {
        fputs(usage, stdout);
        return SITE_DONE;
    }
    if (slice_is(command, "facts") && a->n_hosts == 0) {
        return host_facts(a->run->config, a->run->key, &a->fault) == 0 ? SITE_DONE
                                                                       : site_fail(a->fault.text);
    }
    a->run->undo = slice_is(command, "undo");
    if (!a->run->undo && !slice_is(command, "failover")) {
        return fail_usage("give failover or undo, or facts without a host; see florin-site --help");
    }
    return fail_over_or_undo(a, words);
}

int main(int argc, char **argv)
{
    struct fault fault;

    config_forbid_core_files();
    if (argc >= 6 && strcmp(argv[1], "step") == 0) {
        return host_step(argv[2], argv + 3, &fault) == 0 ? SITE_DONE : site_fail(fault.text);
    }
    if (sodium_init() < 0) {
        return site_fail("libsodium could not be set up");
    }
    struct arguments a = {.run = xcalloc(1, sizeof *a.run)};
    json_t *words = json_array();

    for (int i = 0; i < argc; i++) {
        json_array_append_new(words, json_string_nocheck(argv[i]));
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    a.run->config = "/etc/florin/florin.conf";
    a.run->remotes.timeout_s = TIMEOUT_DEFAULT_S;
    a.run->key = setting("FLORIN_OPERATOR_KEY", setting("FLORIN_KEY", NULL));
    int code = parse(&a, argc, argv) != 0 ? fail_usage(a.fault.text) : act(&a, words);

    run_release(a.run);
    free(a.run);
    json_decref(a.record);
    json_decref(words);
    return code;
}
