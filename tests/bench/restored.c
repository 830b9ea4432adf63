#include "tests/bench/restored.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/bench/calm.h"
#include "tests/cluster/look.h"

enum { EMPTY_NODE = 2, LIMIT_S = 3600, LOOK_US = 20000 };

static double seconds_since(uint64_t began_us)
{
    return (double)(test_now_us() - began_us) / 1e6;
}

__attribute__((format(printf, 2, 3))) static void shell(struct cluster *c, const char *format, ...)
{
    char command[2048];
    va_list args;

    va_start(args, format);
    vsnprintf(command, sizeof command, format, args);
    va_end(args);
    if (system(command) != 0) {
        cluster_die(c, "%s failed", command);
    }
}

static void delete_and_rename(struct cluster *c)
{
    char path[sizeof c->folder + 16];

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
    shell(c,
          "cd '%s' && rm -r node1 node2 node3 && "
          "sed -i 's/^cluster_id = .*/cluster_id = restored-%.8s\\nreports = no/' node?.conf",
          c->folder, digest);
    json_decref(backup);
}

static double restore(struct cluster *c, int i, const char *backup)
{
    uint64_t began_us = test_now_us();

    shell(c, "'%s' --restore '%s' --config '%s/node%d.conf' >/dev/null", c->florind, backup,
          c->folder, i + 1);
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

    if (seq <= 0) {
        cluster_die(c, "the restored cluster has no ledger");
    }
    shell(c, "'%s' --format --join --config '%s/node%d.conf' >/dev/null", c->florind, c->folder,
          EMPTY_NODE + 1);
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
