/* Decides what becomes of a log that opens, but has lost entries at its end or at its front.
 *
 * Entries at the end may have been acknowledged. A node that votes without them can help to elect a
 * leader that lacks them too, so it must not start. Entries at the front are in the store, and were
 * only held for others, so a start removes their files.
 *
 * A tool may be looking at the last copy of a ledger. It only warns, and leaves the evidence. */
#include "consensus/log/log_loss.h"

#include <inttypes.h>
#include <stdlib.h>

#include "consensus/log/log_private.h"
#include "consensus/os/disk_io.h"

int log_judge_end(struct log *log, struct fault *fault)
{
    const struct end_mark mark = log->vote.end;
    const struct log_segment *newest = log_newest(log);
    const int64_t size = log->disk->size(log->disk->impl, newest->handle);
    char name[DISK_NAME_MAX];

    if (size < 0) {
        return disk_fault(fault, log->disk, "reading", newest->name, size);
    }
    const bool is_missing = newest->number < mark.segment;
    const bool is_cut = newest->number == mark.segment && size < mark.bytes;

    if (!(is_missing || is_cut) || MUTANT(log, MUTANT_LOST_END)) {
        return 0;
    }
    const char *where = log->disk->where(log->disk->impl);
    const char *what = is_missing ? "missing or empty" : "shorter than this node made it";

    segment_name(mark.segment, name);
    if (log->starts_node) {
        return fault_set(fault,
                         "the newest log segment, %s/%s, is %s, so this node may have lost "
                         "acknowledged transactions; %s",
                         where, name, what, DISK_REMEDY);
    }
    report(log->reporter, LEVEL_WARN, "log",
           "the log has lost its end, and may lack acknowledged transactions",
           "file=%s/%s why=\"the file is %s\" last=%" PRIu64
           " remedy=\"look for later entries on the other nodes and in the archive\"",
           where, name, what, log->last);
    log->has_lost_end = true;
    return 0;
}

bool log_has_lost_end(const struct log *log)
{
    return log->has_lost_end;
}

/* Oldest first, each durably before the next: a crash must not leave a gap. */
static int remove_through(struct disk *disk, uint64_t last, struct fault *fault)
{
    struct log_numbers numbers;
    char name[DISK_NAME_MAX];
    int rv = log_numbers_list(&numbers, disk, fault);

    for (size_t i = 0; rv == 0 && i < numbers.n && numbers.base[i] <= last; i++) {
        segment_name(numbers.base[i], name);
        rv = log_remove_file(disk, name, fault) != 0 ? -1 : disk_sync_names(disk, fault);
    }
    free(numbers.base);
    return rv;
}

int log_give_up_damaged(struct log *log, const struct fault *why, struct fault *fault)
{
    if (!log->starts_node && !MUTANT(log, MUTANT_TOOL_DROPS)) {
        report(log->reporter, LEVEL_WARN, "log",
               "skipped damaged old log entries; the store has their effects",
               "index=%" PRIu64 " why=\"%.*s\" remedy=\"check this node's disk\"", log->first - 1,
               (int)strcspn(why->text, ";"), why->text);
        return 0;
    }
    log_report_dropped(log->reporter, log->first - 1, why);
    if (remove_through(log->disk, log->damaged_through, fault) != 0) {
        return -1;
    }
    log->damaged_through = 0;
    return 0;
}
