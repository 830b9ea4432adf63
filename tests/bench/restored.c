#include "tests/bench/restored.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/bench/calm.h"
#include "tests/cluster/look.h"

enum { EMPTY_NODE = 2, LIMIT_S = 3600, LOOK_US = 20000, PATH_BYTES = 300 };

static double seconds_since(uint64_t began_us)
{
    return (double)(test_now_us() - began_us) / 1e6;
}

/* Runs a program to its end, without its standard output. The last word is NULL. */
static void run(struct cluster *c, const char *const *words)
{
    int status = -1;
    pid_t pid = fork();

    if (pid == 0) {
        dup2(open("/dev/null", O_WRONLY), STDOUT_FILENO);
        execvp(words[0], (char *const *)words);
        _exit(127);
    }
    if (pid < 0 || waitpid(pid, &status, 0) < 0 || status != 0) {
        cluster_die(c, "%s %s failed", words[0], words[1]);
    }
}

static const char *node_path(const struct cluster *c, int i, const char *suffix,
                             char path[static PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "%s/node%d%s", c->folder, i + 1, suffix);
    return path;
}

static void delete_and_rename(struct cluster *c)
{
    char path[PATH_BYTES], edit[80];

    snprintf(path, sizeof path, "%s/ctl.out", c->folder);
    json_t *backup = json_load_file(path, JSON_DISABLE_EOF_CHECK, NULL);
    const char *digest = json_string_value(json_object_get(backup, "digest"));

    if (digest == NULL) {
        cluster_die(c, "%s has no digest", path);
    }
    for (int i = 0; i < c->n; i++) {
        cluster_signal(c, i, SIGKILL);
        cluster_reap(c, i);
    }
    snprintf(edit, sizeof edit, "s/^cluster_id = .*/cluster_id = restored-%.8s\\nreports = no/",
             digest);
    for (int i = 0; i < c->n; i++) {
        run(c, (const char *[]){"rm", "-r", node_path(c, i, "", path), NULL});
        run(c, (const char *[]){"sed", "-i", edit, node_path(c, i, ".conf", path), NULL});
    }
    json_decref(backup);
}

static double restore(struct cluster *c, int i, const char *backup)
{
    char path[PATH_BYTES];
    uint64_t began_us = test_now_us();

    run(c, (const char *[]){c->florind, "--restore", backup, "--config",
                            node_path(c, i, ".conf", path), NULL});
    return seconds_since(began_us);
}

double restored_make(struct cluster *c, const char *backup)
{
    delete_and_rename(c);
    if (calm_forget(backup) != 0 || calm_wait(c->folder) != 0) {
        cluster_die(c, "cannot write to the disk");
    }
    double seconds = restore(c, 0, backup);

    restore(c, 1, backup);
    cluster_start(c, 0);
    cluster_start(c, 1);
    cluster_wait_ready(c);
    return seconds;
}

double restored_join(struct cluster *c)
{
    long seq = look_number(c, look_leader(c), "applied_seq");
    char path[PATH_BYTES];

    if (seq <= 0) {
        cluster_die(c, "the restored cluster has no ledger");
    }
    run(c, (const char *[]){c->florind, "--format", "--join", "--config",
                            node_path(c, EMPTY_NODE, ".conf", path), NULL});
    uint64_t began_us = test_now_us();

    cluster_start(c, EMPTY_NODE);
    while (look_number(c, EMPTY_NODE, "applied_seq") < seq) {
        if (seconds_since(began_us) > LIMIT_S) {
            cluster_die(c, "the empty node did not catch up in %d s", LIMIT_S);
        }
        usleep(LOOK_US);
    }
    return seconds_since(began_us);
}
