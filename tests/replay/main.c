/* replay [-l LOG] FILE...
 *
 * Replays every log of the files, or only the one numbered LOG in each. */
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "tests/replay/replay.h"

enum { CHECKPOINT_EVERY = 24, FAILURES_MAX = 10 };

struct run {
    uint64_t only; /* 0: every log */
    uint64_t logs, commands, queries, failures;
};

static bool replay(struct run *run, struct log log)
{
    struct replica r;
    struct event e;
    bool same = true;

    replica_open(&r);
    while (same && log_next(&log, &e)) {
        /* Results must not depend on read-ahead or on checkpoints, so both vary by log. */
        if (e.kind == EVENT_COMMAND && log.number % 2 == 0) {
            machine_expect(r.machine, e.input.base, e.input.len);
        }
        same = replica_play(&r, &log, &e);
        if (e.kind == EVENT_END && (log.command + log.number) % CHECKPOINT_EVERY == 0) {
            replica_checkpoint(&r);
        }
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

int main(int argc, char **argv)
{
    struct run run = {0};
    bool valid = true;

    for (int option; (option = getopt(argc, argv, "l:")) != -1;) {
        valid &= option == 'l' && slice_number(slice_of(optarg), &run.only) == 0;
    }
    if (!valid || optind == argc) {
        fprintf(stderr, "usage: replay [-l LOG] FILE...\n");
        return 2;
    }
    for (int i = optind; i < argc && run.failures < FAILURES_MAX; i++) {
        replay_file(&run, argv[i]);
    }
    printf("replay: %" PRIu64 " logs, %" PRIu64 " commands, %" PRIu64 " queries, %" PRIu64
           " failed\n",
           run.logs, run.commands, run.queries, run.failures);
    return run.logs > 0 && run.failures == 0 ? 0 : 1;
}
