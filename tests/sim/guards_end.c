/* Scripts of a log that loses its end, and of crashes that must not be taken for such a loss. */
#include <stdlib.h>

#include "consensus/log/segment.h"
#include "consensus/log/vote.h"
#include "tests/sim/guards.h"
#include "tests/sim/rig.h"

enum { RECORD_BYTES = SEGMENT_RECORD_HEADER + 8, ALL_BYTES = SEGMENT_HEADER + 3 * RECORD_BYTES };
enum opener { START, TOOL };
#define REMOVED SIZE_MAX

static const char newest[] = "0000000000000002.seg";

/* The newest segment gets the entries 2 to 4. A restart and an election follow. The log stays open.
 */
static void write_log(struct rig *rig, enum mutant mutant)
{
    static const uint64_t terms[] = {1, 1, 1};

    rig_init(rig, 1, 3, mutant);
    rig_entries(rig, terms, 3, 0);
    rig_crash(rig);
    if (rig_open_log(rig) != 0 || log_set_vote(rig->log, 2, 3, &rig->fault) != 0) {
        abort();
    }
}

/* Returns the last index of the opened log, or 0 if the log is refused. */
static uint64_t open_as(struct rig *rig, enum opener opener)
{
    rig_crash(rig);
    rig->is_tool = opener == TOOL;
    return rig_open_log(rig) == 0 ? log_last_index(rig->log) : 0;
}

/* A tool and a start have seen the damaged log before `opener` does. */
static uint64_t open_after_cut(enum mutant mutant, size_t kept_bytes, enum opener opener)
{
    uint8_t kept[ALL_BYTES];
    struct rig rig;

    write_log(&rig, mutant);
    rig_crash(&rig);
    if (kept_bytes == REMOVED) {
        sim_disk_erase(rig.disk, newest);
    } else {
        sim_disk_get(rig.disk, newest, kept, sizeof kept, 0);
        sim_disk_put(rig.disk, newest, kept, kept_bytes);
    }
    open_as(&rig, TOOL);
    open_as(&rig, START);
    const uint64_t last = open_as(&rig, opener);

    rig_release(&rig);
    return last;
}

static const char *a_start_refuses_a_lost_end(enum mutant mutant)
{
    for (size_t kept = 0; kept <= ALL_BYTES; kept++) {
        if (open_after_cut(mutant, kept, START) != 0) {
            return "a node starts with a cut segment";
        }
    }
    return open_after_cut(mutant, REMOVED, START) == 0 ? NULL : "a node starts without a segment";
}

static const char *a_tool_reads_what_is_left(enum mutant mutant)
{
    if (open_after_cut(mutant, REMOVED, TOOL) != 1 || open_after_cut(mutant, 0, TOOL) != 1 ||
        open_after_cut(mutant, ALL_BYTES - RECORD_BYTES, TOOL) != 3) {
        return "the entries before a lost end cannot be recovered";
    }
    return NULL;
}

/* This holds without the end mark, which the log of an earlier release lacks. */
static const char *a_file_that_ends_inside_a_header_is_damaged(enum mutant mutant)
{
    for (size_t part = 1; part < SEGMENT_RECORD_HEADER; part++) {
        if (open_after_cut(mutant, ALL_BYTES - RECORD_BYTES + part, TOOL) != 0) {
            return "an acknowledged entry vanishes unnoticed";
        }
    }
    return NULL;
}

/* An earlier release leaves no mark, and may have trimmed its newest segment before a crash. */
static const char *a_short_segment_without_a_mark_starts(enum mutant mutant)
{
    uint8_t kept[ALL_BYTES];
    struct rig rig;

    write_log(&rig, mutant);
    rig_crash(&rig);
    sim_disk_get(rig.disk, newest, kept, sizeof kept, 0);
    sim_disk_put(rig.disk, newest, kept, sizeof kept);
    const bool starts =
        vote_file_format(&rig.files, 2, &rig.fault) == 0 && open_as(&rig, START) == 4;

    rig_release(&rig);
    return starts ? NULL : "a short, sound segment is refused";
}

/* The power goes at each step of an installed snapshot, and of the first append after it. */
static const char *a_crash_is_no_lost_end(enum mutant mutant)
{
    constexpr int SEEDS = 8;
    const struct log_snapshot installed = {.index = 100, .term = 2};
    const struct log_entry next = {101, 2, LOG_COMMAND, (const uint8_t *)"12345678", 8};
    bool done = false, starts = true;

    for (uint64_t trial = 0; starts && !done; trial++) {
        struct rig rig;

        write_log(&rig, mutant);
        sim_disk_cut_power_after(rig.disk, 1 + trial / SEEDS);
        done = log_set_snapshot(rig.log, &installed, &rig.fault) == 0 &&
               log_append(rig.log, &next, 1, &rig.fault) == 0 && log_sync(rig.log, &rig.fault) == 0;
        log_close(rig.log);
        sim_disk_crash(rig.disk, trial);
        starts = rig_open_log(&rig) == 0;
        rig_release(&rig);
    }
    return starts ? NULL : "a node does not start after a power cut";
}

const struct guard guards_end[] = {
    {"a_start_refuses_a_lost_end", a_start_refuses_a_lost_end},
    {"a_tool_reads_what_is_left", a_tool_reads_what_is_left},
    {"a_file_that_ends_inside_a_header_is_damaged", a_file_that_ends_inside_a_header_is_damaged},
    {"a_short_segment_without_a_mark_starts", a_short_segment_without_a_mark_starts},
    {"a_crash_is_no_lost_end", a_crash_is_no_lost_end},
};
const size_t n_guards_end = sizeof guards_end / sizeof guards_end[0];
