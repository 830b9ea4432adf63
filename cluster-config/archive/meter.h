/* Shows on standard error how far one stage of a restore is, and how long the stage will take:
 *
 *   progress: replaying the log, 37%, about 5 min left
 *
 * A terminal gets one line that changes. Anything else gets a line every few seconds, and only if
 * the variable FLORIN_PROGRESS is set, because a scheduled job should be silent.
 * A struct belongs to one thread. */
#ifndef FLORIN_ARCHIVE_METER_H
#define FLORIN_ARCHIVE_METER_H

#include <stdint.h>

struct stage_meter {
    const char *stage; /* borrowed */
    bool is_shown, on_terminal;
    uint64_t began_ms, said_ms; /* monotonic; said_ms is 0 until the first line */
};

struct stage_meter stage_meter_begin(const char *stage);

/* `done` and `total` may have any unit, but the same one. The call is cheap enough to make for each
 * buffer or file. */
void stage_meter_show(struct stage_meter *m, uint64_t done, uint64_t total);

/* Clears a terminal's line. */
void stage_meter_end(struct stage_meter *m);

#endif
