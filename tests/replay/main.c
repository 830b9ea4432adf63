/* replay [-l LOG] [-c LEVEL] [-f N [-s SEED] [-a]] FILE...
 *
 * Replays every log of the files, or only the one numbered LOG in each. With -f it also fails the
 * store reads of one in N steps: once for each call path, or with -a all of them. With -c, the logs
 * must apply every type of command up to that feature level. */
#include <inttypes.h>
#include <malloc.h>
#include <stdio.h>
#include <unistd.h>

#include "statemachine/types/command_spec.h"
#include "tests/replay/replay.h"

enum { CHECKPOINT_EVERY = 24, FAILURES_MAX = 10 };

struct run {
    uint64_t only;        /* 0: every log */
    struct faults faults; /* one_in 0: no read fails */
    uint64_t logs, commands, queries, failures;
    uint64_t complete_level;     /* 0: any logs will do */
    bool applied[UINT8_MAX + 1]; /* by type of command */
};

static void note_type(struct run *run, const struct event *e)
{
    struct command c;

    if (run->complete_level > 0 && e->kind == EVENT_COMMAND && e->verdict == VERDICT_APPLIED &&
        command_decode(e->input.base, e->input.len, &c, &(struct fault){""}) == 0) {
        run->applied[c.type] = true;
    }
}

static void check_complete(struct run *run)
{
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);
        bool only_a_record = type == COMMAND_ADJUST || type == COMMAND_UNALLOCATED;

        if (spec != NULL && spec->level <= run->complete_level && !only_a_record &&
            !run->applied[type]) {
            printf("replay: no log applies a command %s\n", spec->name);
            run->failures++;
        }
    }
}

static bool replay(struct run *run, struct log log)
{
    struct replica r;
    struct event e;
    bool same = true, in_entry = false;

    replica_open(&r);
    while (same && log.rest.left > 0) {
        if (run->faults.one_in > 0 && !in_entry && !faults_try_step(&run->faults, &r, &log)) {
            same = false;
            break;
        }
        log_next(&log, &e);
        in_entry = log_stays_in_entry(in_entry, &e);
        /* Results must not depend on read-ahead or on checkpoints, so both vary by log. */
        if (e.kind == EVENT_COMMAND && log.number % 2 == 0) {
            machine_expect(r.machine, e.input.base, e.input.len);
        }
        same = replica_play(&r, &log, &e);
        if (e.kind == EVENT_END && (log.command + log.number) % CHECKPOINT_EVERY == 0) {
            replica_checkpoint(&r);
        }
        note_type(run, &e);
        run->commands += e.kind == EVENT_COMMAND;
        run->queries += e.kind == EVENT_QUERY;
    }
    replica_close(&r);
    return same;
}

static void replay_file(struct run *run, const char *path)
{
    struct bytes content = {0};

    log_read_file(path, &content);
    struct cursor in = cursor_of(content.base, content.len);

    for (unsigned number = 1; in.left > 0 && run->failures < FAILURES_MAX; number++) {
        size_t len = cursor_u32(&in);
        struct log log = {path, number, .rest = cursor_of(cursor_take(&in, len), len)};

        if (in.failed) {
            printf("%s, log %u: truncated\n", path, number);
            run->failures++;
            break;
        }
        if (run->only == 0 || run->only == number) {
            run->logs++;
            run->failures += !replay(run, log);
        }
    }
    bytes_release(&content);
}

static bool read_options(int argc, char **argv, struct run *run)
{
    for (int option; (option = getopt(argc, argv, "l:c:f:s:a")) != -1;) {
        uint64_t *number = option == 'l'   ? &run->only
                           : option == 'c' ? &run->complete_level
                           : option == 'f' ? &run->faults.one_in
                           : option == 's' ? &run->faults.seed
                                           : NULL;

        if (option == 'a') {
            run->faults.every_read = true;
        } else if (number == NULL || slice_number(slice_of(optarg), number) != 0) {
            return false;
        }
    }
    return optind < argc;
}

int main(int argc, char **argv)
{
    static struct run run;

    /* Thousands of machines open and close: reuse their memory instead of faulting it in again. */
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 256 << 20);
    setvbuf(stdout, NULL, _IOLBF, 0); /* a sanitizer's exit does not flush */
    if (!read_options(argc, argv, &run)) {
        fprintf(stderr, "usage: replay [-l LOG] [-c LEVEL] [-f N [-s SEED] [-a]] FILE...\n");
        return 2;
    }
    for (int i = optind; i < argc && run.failures < FAILURES_MAX; i++) {
        replay_file(&run, argv[i]);
    }
    if (run.failures == 0) {
        check_complete(&run);
    }
    printf("replay: %" PRIu64 " logs, %" PRIu64 " commands, %" PRIu64 " queries, %" PRIu64
           " injected read failures: %" PRIu64 " failed\n",
           run.logs, run.commands, run.queries, run.faults.failed_reads, run.failures);
    return run.logs > 0 && run.failures == 0 ? 0 : 1;
}
