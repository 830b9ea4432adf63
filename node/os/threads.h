/* Fits the node's threads to what the host allows. A node that is short of threads then refuses to
 * start, or starts with fewer HTTP workers, instead of failing later when it needs a thread.
 *
 * No file states how many more threads a process can start. The number depends on RLIMIT_NPROC, the
 * pids.max of every enclosing cgroup, the kernel's limits, the address space, and what other
 * processes use of each. So the number is measured by starting idle threads. A measurement that
 * reaches a limit exhausts that limit for a moment.
 *
 * Main thread, at startup. Each function returns 0, or -1 with a fault that gives the remedy. */
#ifndef FLORIN_THREADS_H
#define FLORIN_THREADS_H

#include <stdint.h>
#include <uv.h>

#include "statemachine/base/report.h"

enum {
    HTTP_THREADS_AUTO_MAX = 1600,
    /* For a rebuild of the reports. More than the cores, because each waits for one disk read at a
     * time. */
    REBUILD_THREADS = 8,
};

/* Before any other thread: checks that the smallest node fits, and starts libuv's thread pool.
 * `request` must stay valid until the loop has run. */
[[nodiscard]] int threads_prepare(uv_loop_t *loop, uv_work_t *request, struct fault *fault);

/* Just before the HTTP server starts: checks that *http_threads workers fit beside the threads that
 * start later. Replaces 0 (auto) with a number that fits, and logs it if the host reduced it. */
[[nodiscard]] int threads_fit_http(uint32_t *http_threads, struct reporter *reporter,
                                   struct fault *fault);

#endif
