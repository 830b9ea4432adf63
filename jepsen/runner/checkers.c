/* Starts the checker once for each shard, and then the check of the reports. */
#include <spawn.h>
#include <sys/wait.h>

#include "jepsen/runner/run.h"

extern char **environ;

constexpr int FILE_PATH_MAX = RUN_PATH_MAX + 32;

static int exit_code_of(const char *const *argv)
{
    int status;
    pid_t pid;

    fflush(stdout);
    if (posix_spawnp(&pid, argv[0], NULL, NULL, (char *const *)argv, environ) != 0 ||
        waitpid(pid, &status, 0) != pid || !WIFEXITED(status)) {
        run_die("cannot run %s", argv[0]);
    }
    return WEXITSTATUS(status);
}

static const char *ledger_path(const struct run *run, int i, char path[static FILE_PATH_MAX])
{
    snprintf(path, FILE_PATH_MAX, "%.*s/ledger-%d.jsonl", RUN_PATH_MAX,
             run->shards[shard_of_node(run, i)].out, i + 1);
    return path;
}

static int check_history(const struct run *run, unsigned shard)
{
    const char *out = run->shards[shard].out;
    char history[FILE_PATH_MAX], ledgers[CLUSTER_NODES_MAX][FILE_PATH_MAX];
    const char *argv[CLUSTER_NODES_MAX + 5] = {run->options.checker, "--report", out, history};

    snprintf(history, sizeof history, "%.*s/history.edn", RUN_PATH_MAX, out);
    for (unsigned nodes = shard_nodes(run, shard), n = 0; nodes != 0; nodes &= nodes - 1, n++) {
        argv[4 + n] = ledger_path(run, __builtin_ctz(nodes), ledgers[n]);
    }
    return exit_code_of(argv);
}

static int check_reports(const struct run *run)
{
    char reports[FILE_PATH_MAX], ledgers[RUN_SHARDS_MAX][FILE_PATH_MAX];
    const char *argv[RUN_SHARDS_MAX + 4] = {"node", "jepsen/checks/reports.mjs", reports};

    snprintf(reports, sizeof reports, "%s/reports.jsonl", run->options.out);
    for (unsigned shard = 0; shard < run->options.shards; shard++) {
        argv[3 + shard] = ledger_path(run, __builtin_ctz(shard_nodes(run, shard)), ledgers[shard]);
    }
    return exit_code_of(argv);
}

static int check_payments(const struct run *run)
{
    unsigned long judged = atomic_load(&run->judged_payments),
                  wrong = atomic_load(&run->wrong_payments);

    if (judged + wrong > 0) {
        printf("unallocated payments: %s: %lu completed, %lu wrong\n",
               wrong == 0 ? "PASSED" : "FAILED", judged, wrong);
    }
    return wrong > 0;
}

static int worse(int a, int b)
{
    return a > b ? a : b;
}

int run_check(const struct run *run)
{
    int worst = run->options.shards == 1 ? check_history(run, 0) : 0;

    worst = worse(worst, check_reports(run));
    worst = worse(worst, check_payments(run));
    if (run->options.shards == 1) {
        return worst;
    }
    for (unsigned shard = 0; shard < run->options.shards; shard++) {
        printf("\nshard %s: ", shard_name(shard));
        worst = worse(worst, check_history(run, shard));
    }
    printf("\njepsen: %s\n", worst == 0 ? "all shards and reports PASSED" : "FAILED; see above");
    return worst;
}
