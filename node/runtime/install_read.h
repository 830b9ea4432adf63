/* Reading all of a state that came as a copy, and whose fault it is when that fails.
 *
 * The sum that came with the copy is over the frames as they arrived. What is wrong in the file may
 * have been wrong at the sender, or have become so here, on the disk or in memory: so the file is
 * summed again before anybody is blamed. */
#ifndef FLORIN_INSTALL_READ_H
#define FLORIN_INSTALL_READ_H

#include <stdatomic.h>

#include "consensus/snapshot/copy_sum.h"
#include "statemachine/base/report.h"

enum {
    READ_WHOLE = 1,
    READ_STOPPED = 0,
    READ_DAMAGED_THERE = -1, /* it is what the sender has */
    READ_DAMAGED_HERE = -2,
    READ_UNUSABLE = -3, /* not damaged, as far as anybody knows */
};

/* On a thread that may take long. Those below zero come with the fault. *checked_bytes grows
 * by a page for each page that is read. */
int install_read(const char *path, const struct copy_total *total, const atomic_bool *stop,
                 _Atomic uint64_t *checked_bytes, struct fault *fault);

#endif
