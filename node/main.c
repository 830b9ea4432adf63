/* florind --config FILE: a node; with --format, --restore or --recover what makes its data. */
#include <getopt.h>
#include <malloc.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/runtime/check.h"
#include "node/datadir/facts.h"
#include "node/datadir/format.h"
#include "node/os/crash.h"
#include "node/os/logfmt.h"
#include "node/runtime/node.h"
#include "node/datadir/recover.h"
#include "node/datadir/restore_archive.h"
#include "node/datadir/restore_planned.h"
#include "statemachine/base/failpoint.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/split.h"

#ifdef FLORIN_FAILPOINTS
static void list_failpoints(void)
{
    const struct failpoint *point = NULL;

    while ((point = failpoint_next(point)) != NULL) {
        puts(point->name);
    }
}
#endif

static void usage(void)
{
    fputs("florind: one node of a Florin cluster\n"
          "\n"
          "  florind --config FILE\n"
          "      Run the node. SIGTERM stops it; SIGHUP reloads its certificates.\n"
          "  florind --config FILE --check\n"
          "      Validate the configuration and the files that it names, then exit.\n"
          "  florind --config FILE --facts\n"
          "      Print what the data directory says about the node, as JSON. The node may run.\n"
          "  florind --config FILE --format\n"
          "      Create the data directory of a founding member of a new cluster.\n"
          "  florind --config FILE --format --join\n"
          "      Create the data directory of a node that will join an existing cluster.\n"
          "  florind --restore SOURCE --plan PLAN --config FILE [--identity FILE] [--drill]\n"
          "          [--force]\n"
          "      Restore this node to its point in a plan of `florinctl restore-plan`.\n"
          "      --force does so even if the node has transactions that are newer than the plan.\n"
          "  florind --restore BACKUP --config FILE [--config FILE]... [--closed] [--drill]\n"
          "      Create the data directories of a new cluster from a backup. With --closed it\n"
          "      refuses providers, gateways and players until `florinctl cluster open`.\n"
          "      --drill makes a practice copy, which calls no other cluster.\n"
          "  florind --restore DIR --config FILE... [--identity FILE] [--shard ID] [--drill]\n"
          "          [--to-time TIME | --to-seq N] [--history NAME]\n"
          "      The same from an archive, up to its end or the given point. It starts closed.\n"
          "      Each --restore takes --verify-later, which leaves the books to the running node.\n"
          "  florind --recover --config FILE [--other NODE:TERM/INDEX] [--other-config FILE]\n"
          "      Inspect a surviving node after the loss of a quorum. With --yes, make it the\n"
          "      first node of a new cluster. It also takes --closed and --cluster-id NAME.\n"
          "      --verify-later copies nothing, and leaves the verification to the running node.\n"
          "      --archive DIR [--identity FILE] appends the entries that only that archive has.\n"
          "      --tail NODE:DIR does so from DIR, a copy of that node's raft directory.\n"
          "      --skip INDEX:POSITION leaves out a command that stops every node.\n"
          "      --overrule-leader continues from a node that differs from its faulty leader.\n"
          "      --lead keeps the nodes in --other as voters. It refuses while a majority of the\n"
          "      old voters runs, unless you add --force. Each of the others then runs:\n"
          "  florind --recover --config FILE --follow DIR --yes [--verify-later]\n"
          "      Keep this node's state, and join the lead. DIR is its before-recovery/lead.\n"
          "  florind --recover --config FILE --undo --yes [--verify-later]\n"
          "      Take back this node's part of a recovery whose generation has not committed.\n"
          "  florind --recover --config FILE --replaced-by GENERATION --yes\n"
          "      Record that this generation has replaced the node, so that it does not start.\n"
          "  florind --version\n"
          "      Show the version.\n"
          "\n"
          "The node logs to standard error in logfmt.\n"
          "\n"
          "exit codes:\n"
          "  0  Clean shutdown.\n"
          "  1  A sync of the Raft log took longer than disk_stall_timeout.\n"
          "  2  Invalid command line or configuration.\n"
          "  3  The node was removed or replaced by a restore, or its data is lost or wrong.\n"
          "     Do not restart it.\n"
          "  70  Fatal error. The last log line gives the cause and the remedy.\n",
          stdout);
}

struct arguments {
    const char *configs[CONFIG_MEMBERS_MAX];
    size_t n_configs;
    bool format, join, check, facts;
    const char *restore; /* the backup */
    const char *plan;
    bool force;
    struct restore_options restoring;
    struct archive_options archive;
    bool recover;
    struct recover_options recovery;
    const char *other_configs[CONFIG_MEMBERS_MAX];
    size_t n_other_configs;
};

static int add(const char **list, size_t *n, const char *text)
{
    if (*n == CONFIG_MEMBERS_MAX) {
        return -1;
    }
    list[(*n)++] = text;
    return 0;
}

static int add_other(struct recover_options *o, const char *text)
{
    struct fault fault;

    if (o->n_others == CONFIG_MEMBERS_MAX) {
        return -1;
    }
    if (recover_parse_other(text, &o->others[o->n_others], &fault) != 0) {
        fprintf(stderr, "florind: %s\n", fault.text);
        return -1;
    }
    o->n_others++;
    return 0;
}

static int add_skip(struct skips *skips, const char *text)
{
    struct fault fault;

    if (skips_add(skips, text, &fault) != 0) {
        fprintf(stderr, "florind: %s\n", fault.text);
        return -1;
    }
    return 0;
}

static int take_tail(struct recover_options *o, const char *text)
{
    struct slice folder = slice_of(text);

    if (slice_number(slice_cut(&folder, ':'), &o->tail_node) != 0 || folder.len == 0) {
        fputs("florind: --tail takes NODE:DIR\n", stderr);
        return -1;
    }
    o->tail = folder.base;
    return 0;
}

static int take_successor(struct recover_options *o, const char *text)
{
    if (slice_number(slice_of(text), &o->replaced_by) != 0 || o->replaced_by == 0 ||
        o->replaced_by > GENERATION_MAX) {
        fputs("florind: --replaced-by takes the number of a generation\n", stderr);
        return -1;
    }
    return 0;
}

static int take_archive_option(struct archive_options *o, int option)
{
    const char **field = option == 'S'   ? &o->shard
                         : option == 'H' ? &o->history
                         : option == 'I' ? &o->identity
                         : option == 'N' ? &o->to_seq
                         : option == 'T' ? &o->to_time
                                         : NULL;

    if (field == NULL) {
        return -1;
    }
    *field = optarg;
    return 0;
}

static int take_recover_option(struct arguments *a, int option)
{
    switch (option) {
    case 'r':
        a->recover = true;
        return 0;
    case 'i':
        a->recovery.cluster_id = optarg;
        return 0;
    case 'y':
        a->recovery.yes = true;
        return 0;
    case 'o':
        return add_other(&a->recovery, optarg);
    case 'K':
        return add_skip(&a->recovery.skips, optarg);
    case 'L':
        a->recovery.overrule_leader = true;
        return 0;
    case 'l':
        a->recovery.lead = true;
        return 0;
    case 'u':
        a->recovery.undo = true;
        return 0;
    case 'w':
        a->recovery.follow = optarg;
        return 0;
    case 'O':
        return add(a->other_configs, &a->n_other_configs, optarg);
    case 't':
        return take_tail(&a->recovery, optarg);
    case 'R':
        return take_successor(&a->recovery, optarg);
    default:
        return take_archive_option(&a->archive, option);
    }
}

static int take_option(struct arguments *a, int option)
{
    switch (option) {
    case 'c':
        return add(a->configs, &a->n_configs, optarg);
    case 'f':
        a->format = true;
        return 0;
    case 'j':
        a->join = true;
        return 0;
    case 'k':
        a->check = true;
        return 0;
    case 's':
        a->restore = optarg;
        return 0;
    case 'P':
        a->plan = optarg;
        return 0;
    case 'F':
        a->force = a->recovery.force = true;
        return 0;
    case 'A':
        a->recovery.archive = optarg;
        return 0;
    case 'C':
        a->restoring.closed = a->recovery.closed = true;
        return 0;
    case 'V':
        a->restoring.verify_later = a->recovery.verify_later = true;
        return 0;
    case 'D':
        a->restoring.drill = true;
        return 0;
    case 'a':
        a->facts = true;
        return 0;
    default:
        return take_recover_option(a, option);
    }
}

/* What is wrong with the options that name a point, or NULL. */
static const char *source_misfit(const struct arguments *a)
{
    struct archive_options point = a->archive;

    if (a->recovery.archive != NULL && !a->recover) {
        return "--archive goes with --recover";
    }
    if (a->recovery.tail != NULL && !a->recover) {
        return "--tail goes with --recover";
    }
    if (a->plan != NULL && (a->restore == NULL || a->n_configs > 1)) {
        return "--plan goes with --restore and one --config";
    }
    if (a->force && a->plan == NULL && !a->recovery.lead) {
        return "--force goes with --plan or --lead";
    }
    if (a->plan != NULL || a->recovery.archive != NULL) {
        point.identity = NULL;
    }
    if (!archive_options_given(&point) && point.shard == NULL) {
        return NULL;
    }
    if (a->plan != NULL) {
        return "the plan has the point and the shard: give those options to restore-plan";
    }
    return a->restore != NULL && archive_is_directory(a->restore)
               ? NULL
               : "--shard, " ARCHIVE_OPTIONS_MISPLACED;
}

/* What is wrong with --lead, --follow, --undo or --replaced-by, or NULL. */
static const char *follow_misfit(const struct arguments *a)
{
    const struct recover_options *r = &a->recovery;

    bool alone = r->cluster_id != NULL || r->skips.n > 0 || r->overrule_leader;
    bool plain = r->yes && !r->lead && !r->closed && r->archive == NULL && r->tail == NULL &&
                 r->n_others + a->n_other_configs == 0;

    if (r->replaced_by != 0 && (!a->recover || alone || !plain || r->follow != NULL || r->undo)) {
        return "--replaced-by needs --recover and --yes, and takes no other option";
    }
    if (!a->recover || alone) {
        return "--lead, --follow and --undo go with --recover, without --cluster-id, --skip or "
               "--overrule-leader";
    }
    if (r->follow != NULL && !plain) {
        return "--follow needs --yes, and takes only --verify-later: the lead decides the rest";
    }
    if (r->undo && (!plain || r->follow != NULL)) {
        return "--undo needs --yes, and takes only --verify-later";
    }
    return source_misfit(a);
}

/* What is wrong with options that are each known, or NULL. */
static const char *misfit(const struct arguments *a, int n_left)
{
    const struct recover_options *r = &a->recovery;
    int modes = a->format + a->check + a->recover + (a->restore != NULL);

    if (n_left > 0) {
        return "unexpected argument";
    }
    if (a->n_configs == 0) {
        return "--config FILE is missing";
    }
    if (a->facts && modes > 0) {
        return "--facts takes only --config";
    }
    if (modes > 1) {
        return "--format, --check, --restore and --recover exclude each other";
    }
    if (a->n_configs > 1 && a->restore == NULL) {
        return "only --restore takes more than one --config";
    }
    if (a->restoring.closed && a->restore == NULL && !a->recover) {
        return "--closed goes with --restore or --recover";
    }
    if (r->verify_later && a->restore == NULL && !a->recover) {
        return "--verify-later goes with --restore or --recover";
    }
    if (a->restoring.drill && a->restore == NULL) {
        return "--drill goes with --restore";
    }
    if (a->join && !a->format) {
        return "--join goes with --format";
    }
    if (!a->recover &&
        (r->cluster_id != NULL || r->yes || r->n_others > 0 || a->n_other_configs > 0)) {
        return "--cluster-id, --yes, --other and --other-config go with --recover";
    }
    if (!a->recover && (r->skips.n > 0 || r->overrule_leader)) {
        return "--skip and --overrule-leader go with --recover";
    }
    if (r->n_others + a->n_other_configs > CONFIG_MEMBERS_MAX) {
        return "too many other nodes"; /* none is left out: it might be the best one */
    }
    return r->lead || r->follow != NULL || r->undo || r->replaced_by != 0 ? follow_misfit(a)
                                                                          : source_misfit(a);
}

static int parse_arguments(int argc, char **argv, struct arguments *a)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},
        {"facts", no_argument, NULL, 'a'},
        {"tail", required_argument, NULL, 't'},
        {"replaced-by", required_argument, NULL, 'R'},
        {"format", no_argument, NULL, 'f'},
        {"join", no_argument, NULL, 'j'},
        {"check", no_argument, NULL, 'k'},
        {"restore", required_argument, NULL, 's'},
        {"plan", required_argument, NULL, 'P'},
        {"force", no_argument, NULL, 'F'},
        {"archive", required_argument, NULL, 'A'},
        {"closed", no_argument, NULL, 'C'},
        {"verify-later", no_argument, NULL, 'V'},
        {"drill", no_argument, NULL, 'D'},
        {"shard", required_argument, NULL, 'S'},
        {"history", required_argument, NULL, 'H'},
        {"identity", required_argument, NULL, 'I'},
        {"to-seq", required_argument, NULL, 'N'},
        {"to-time", required_argument, NULL, 'T'},
        {"recover", no_argument, NULL, 'r'},
        {"cluster-id", required_argument, NULL, 'i'},
        {"yes", no_argument, NULL, 'y'},
        {"other", required_argument, NULL, 'o'},
        {"skip", required_argument, NULL, 'K'},
        {"overrule-leader", no_argument, NULL, 'L'},
        {"lead", no_argument, NULL, 'l'},
        {"undo", no_argument, NULL, 'u'},
        {"follow", required_argument, NULL, 'w'},
        {"other-config", required_argument, NULL, 'O'},
        {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'v'},
        {NULL, 0, NULL, 0},
    };
    const char *why;
    int c;

    while ((c = getopt_long(argc, argv, "c:fjkhv", options, NULL)) != -1) {
        if (c == 'h') {
            usage();
            exit(0);
        }
        if (c == 'v') {
            puts("florind " FLORIN_VERSION);
            exit(0);
        }
        if (take_option(a, c) != 0) {
            return -1;
        }
    }
    why = misfit(a, argc - optind);
    if (why != NULL) {
        fprintf(stderr, "florind: %s\n", why);
    }
    return why == NULL ? 0 : -1;
}

static int format(const struct florin_config *config, bool join)
{
    struct fault fault;

    if (node_format(config, join, &fault) != 0) {
        logfmt_fatal("node", &fault);
        return EXIT_CONFIG;
    }
    printf("made %s for node %llu of cluster %s\n", config->data_dir,
           (unsigned long long)config->node_id, config->cluster_id);
    return 0;
}

static int recover(struct arguments *a, const struct florin_config *config)
{
    struct recover_options *o = &a->recovery;
    struct florin_config other;
    struct fault fault;
    size_t i;

    o->config = config;
    o->identity = a->archive.identity;
    for (i = 0; i < a->n_other_configs; i++) {
        if (config_load(a->other_configs[i], &other, &fault) != 0) {
            logfmt_fatal("config", &fault);
            return EXIT_CONFIG;
        }
        if (recover_read_other(&other, o->verify_later, &o->others[o->n_others++], &fault) != 0) {
            logfmt_fatal("node", &fault);
            return EXIT_FATAL;
        }
    }
    if (node_recover(o, &fault) != 0) {
        fflush(stdout);
        logfmt_fatal("node", &fault);
        return EXIT_FATAL;
    }
    return 0;
}

/* An entry of bets is some hundred KiB, and so are the buffers on its way: by glibc's own rules
 * each would be mapped, cleared page by page by the kernel, and given back, entry after entry. */
static void keep_memory(void)
{
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 64 << 20);
    /* A worker's arena keeps what its largest request took, 3 MiB of a large batch. glibc would
     * make eight arenas for each processor. */
    mallopt(M_ARENA_MAX, 8);
}

static int run(const struct florin_config *config)
{
    struct reporter reporter;
    struct fault fault;
    struct node *node;
    int rv;

    if (node_check_files(config, true, &fault) != 0) {
        logfmt_fatal("config", &fault);
        return EXIT_CONFIG;
    }
    keep_memory();
    logfmt_init(&reporter, config->log_level);
    do {
        rv = node_open(&node, config, &reporter, &fault);
        if (rv < 0) {
            logfmt_fatal("node", &fault);
            return EXIT_FATAL;
        }
        if (rv == 0) {
            rv = node_run(node);
            node_close(node);
        }
    } while (rv == NODE_START_AGAIN);
    return rv;
}

static int restore(const struct arguments *a, const struct florin_config *configs)
{
    bool is_archive = archive_is_directory(a->restore);
    struct archive_target target;
    struct fault fault;

    if (is_archive && archive_target_read(&target, a->restore, &a->archive, &fault) != 0) {
        fprintf(stderr, "florind: %s\n", fault.text);
        return EXIT_CONFIG;
    }
    if ((is_archive
             ? node_restore_archive(&target, configs, a->n_configs, &a->restoring, &fault)
             : node_restore(a->restore, configs, a->n_configs, &a->restoring, &fault)) != 0) {
        fflush(stdout);
        logfmt_fatal("node", &fault);
        return EXIT_FATAL;
    }
    return 0;
}

static int restore_by_plan(const struct arguments *a, const struct florin_config *config)
{
    const struct planned_restore given = {.source = a->restore,
                                          .plan = a->plan,
                                          .identity = a->archive.identity,
                                          .drill = a->restoring.drill,
                                          .verify_later = a->restoring.verify_later,
                                          .force = a->force};
    struct fault fault;

    if (node_restore_planned(&given, config, &fault) != 0) {
        fflush(stdout);
        logfmt_fatal("node", &fault);
        return EXIT_FATAL;
    }
    return 0;
}

static int check(const char *path, const struct florin_config *config)
{
    struct fault fault;

    if (node_check_files(config, false, &fault) != 0) {
        logfmt_fatal("config", &fault);
        return EXIT_CONFIG;
    }
    printf("%s: good\n", path);
    return 0;
}

static int act(struct arguments *a, const struct florin_config *configs)
{
    if (a->facts) {
        node_print_facts(&configs[0]);
        return 0;
    }
    node_warn_about_files(&configs[0]);
    if (a->check) {
        return check(a->configs[0], &configs[0]);
    }
    if (a->format) {
        return format(&configs[0], a->join);
    }
    if (a->restore != NULL) {
        return a->plan != NULL ? restore_by_plan(a, configs) : restore(a, configs);
    }
    return a->recover ? recover(a, &configs[0]) : run(&configs[0]);
}

int main(int argc, char **argv)
{
    struct arguments arguments = {.n_configs = 0};
    struct florin_config *configs;
    struct fault fault;
    size_t i;
    int code = 0;

#ifdef FLORIN_FAILPOINTS
    if (argc == 2 && strcmp(argv[1], "--failpoints") == 0) {
        list_failpoints();
        return 0;
    }
#endif
    if (parse_arguments(argc, argv, &arguments) != 0) {
        fputs("Run `florind --help` for usage.\n", stderr);
        return EXIT_CONFIG;
    }
    if (sodium_init() < 0) {
        fputs("florind: libsodium can't start\n", stderr);
        return EXIT_FATAL;
    }
    crash_install();
    configs = calloc(arguments.n_configs, sizeof *configs);
    if (configs == NULL) {
        fputs("florind: out of memory\n", stderr);
        return EXIT_FATAL;
    }
    for (i = 0; code == 0 && i < arguments.n_configs; i++) {
        if (config_load(arguments.configs[i], &configs[i], &fault) != 0) {
            logfmt_fatal("config", &fault);
            code = EXIT_CONFIG;
        }
    }
    if (code == 0) {
        code = act(&arguments, configs);
    }
    free(configs);
    return code;
}
