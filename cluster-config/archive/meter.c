/* Shows the progress of one stage of a restore; meter.h has the contract.
 *
 * Downloading, unpacking and replaying a large ledger can take hours, and an operator must be able
 * to tell a slow restore from a stuck one. The meter only informs: it cannot fail, and it leaves
 * standard output to the command's result. The estimate covers the current stage alone, and assumes
 * that the rest of that stage goes as fast as its first part. */
#include "cluster-config/archive/meter.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { TERMINAL_EVERY_MS = 500, LINE_EVERY_MS = 3000 };

static uint64_t monotonic_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

struct stage_meter stage_meter_begin(const char *stage)
{
    const bool on_terminal = isatty(STDERR_FILENO) == 1;

    return (struct stage_meter){.stage = stage,
                                .is_shown = on_terminal || getenv("FLORIN_PROGRESS") != NULL,
                                .on_terminal = on_terminal,
                                .began_ms = monotonic_ms()};
}

/* The estimate assumes that the rest goes as fast as the part that is done. */
static void describe_time_left(uint64_t elapsed_ms, double share, char *text, size_t size)
{
    if (share <= 0 || elapsed_ms < TERMINAL_EVERY_MS) {
        return;
    }
    const double left_s = (double)elapsed_ms / 1000 * (1 - share) / share;

    if (left_s >= 2 * 3600) {
        snprintf(text, size, ", about %.1f hours left", left_s / 3600);
    } else if (left_s >= 120) {
        snprintf(text, size, ", about %.0f min left", left_s / 60);
    } else {
        snprintf(text, size, ", about %.0f s left", left_s);
    }
}

void stage_meter_show(struct stage_meter *m, uint64_t done, uint64_t total)
{
    if (!m->is_shown) {
        return;
    }
    const uint64_t now_ms = monotonic_ms();
    const double share = done >= total ? 1 : (double)done / (double)total;
    char left[48] = "";

    if (m->said_ms != 0 &&
        now_ms - m->said_ms < (m->on_terminal ? TERMINAL_EVERY_MS : LINE_EVERY_MS)) {
        return;
    }
    m->said_ms = now_ms;
    describe_time_left(now_ms - m->began_ms, share, left, sizeof left);
    fprintf(stderr, m->on_terminal ? "\r%s, %u%%%s\033[K" : "progress: %s, %u%%%s\n", m->stage,
            (unsigned)(share * 100), left);
}

void stage_meter_end(struct stage_meter *m)
{
    if (m->on_terminal && m->said_ms != 0) {
        fputs("\r\033[K", stderr);
    }
    m->said_ms = 0;
}
