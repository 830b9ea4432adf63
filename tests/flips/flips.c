/* Flips one bit at a time in the store of a real leader, in each field in turn.
 *
 * usage: flips FLORIND N SEED JOBS
 *
 * Each trial flips a bit in a field of the leader's LMDB pages, repeats every win, books new bets
 * and reads the ledger. It fails at an answer that differs from the intact cluster's, at a hang, or
 * if another node stops. */
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/flips/scene.h"

struct plan {
    const char *florind;
    unsigned long n, seed, jobs;
    atomic_uint next, endings[ENDINGS]; /* shared between the jobs */
};

static void work(struct plan *plan, unsigned long job)
{
    static struct scene s;

    curl_global_init(CURL_GLOBAL_DEFAULT);
    scene_make(&s, plan->florind);
    for (unsigned long i = job; i < plan->n; i += plan->jobs) {
        uint64_t random = plan->seed << 32 | i;
        const struct flip flip = flip_choose(&s.map, i / plan->jobs % FLIP_FIELDS, &random);
        const enum ending ending = scene_try(&s, &flip);

        if (ending == ENDING_SIGNAL) {
            printf("flips: %s: a signal, and no message\n", flip.what);
        }
        plan->endings[ending]++;
        if (++plan->next % 250 == 0) {
            printf("flips: %u of %lu\n", (unsigned)plan->next, plan->n);
        }
    }
    scene_destroy(&s);
}

int main(int argc, char **argv)
{
    struct plan *plan =
        mmap(NULL, sizeof *plan, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    unsigned failed = 0;
    int status;

    if (argc != 5 || plan == MAP_FAILED) {
        fputs("usage: flips FLORIND N SEED JOBS\n", stderr);
        return 2;
    }
    plan->florind = argv[1];
    plan->n = strtoul(argv[2], NULL, 10);
    plan->seed = strtoul(argv[3], NULL, 10);
    plan->jobs = strtoul(argv[4], NULL, 10);
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (unsigned long job = 0; job < plan->jobs; job++) {
        if (fork() == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            work(plan, job);
            return 0;
        }
    }
    while (wait(&status) > 0) {
        failed += status != 0;
    }
    printf("flips: of %u, %u left every answer right, %u stopped the node at a check, %u at a "
           "signal with a message, and %u at a signal without one\n",
           (unsigned)plan->next, (unsigned)plan->endings[ENDING_RIGHT],
           (unsigned)plan->endings[ENDING_CHECK], (unsigned)plan->endings[ENDING_HANDLED],
           (unsigned)plan->endings[ENDING_SIGNAL]);
    printf("%u passed, %u failed\n", (unsigned)plan->next, failed);
    return failed == 0 && plan->next == plan->n && plan->endings[ENDING_CHECK] > 0 ? 0 : 1;
}
