/* A preloaded library that tells the soak test how many bytes a node has allocated and not freed.
 *
 * The resident size would hide a small leak for hours, because the allocator keeps freed memory and
 * the leak fills that first. Once a second, a thread appends the number to the file HEAP_GAUGE. */
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void *record(void *file)
{
    for (;;) {
        const struct mallinfo2 heap = mallinfo2();

        fprintf(file, "%zu\n", heap.uordblks + heap.hblkhd);
        fflush(file);
        sleep(1);
    }
    return NULL;
}

__attribute__((constructor)) static void start(void)
{
    const char *path = getenv("HEAP_GAUGE");
    FILE *file = path == NULL ? NULL : fopen(path, "ae");
    sigset_t all, before;
    pthread_t thread;

    /* The node's own threads must get its signals. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    if (file == NULL || pthread_create(&thread, NULL, record, file) != 0) {
        fputs("heap_gauge: cannot record to the file that HEAP_GAUGE names\n", stderr);
        abort();
    }
    pthread_sigmask(SIG_SETMASK, &before, NULL);
}
