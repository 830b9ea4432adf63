/* Sequential reads of many entries, from any thread.
 *
 * The scan proceeds run by run. A run is a stretch of consecutive entries in one segment. The log's
 * lock is held only to find a run and to count the scan among the readers of its segment, and not
 * during the reads from disk. */
#include "consensus/log/log_private.h"

#include "consensus/log/segment_scan.h"
#include "consensus/os/disk_io.h"

struct scan {
    uint64_t next, last;
    bool (*each)(void *context, const struct log_entry *entry);
    void *context;
    bool stopped;
};

/* Reads one run, starting at `mark`, which may lie before the first wanted entry. Records that a
 * truncation has superseded may follow the run in its file, so the scan must end at `run_last`. */
static int scan_run(struct scan *scan, struct segment_window *w, uint64_t segment,
                    struct log_mark mark, uint64_t run_last, struct fault *fault)
{
    while (!scan->stopped && scan->next <= scan->last && scan->next <= run_last) {
        struct segment_record r;
        const uint8_t *at;

        if (segment_window_get(w, mark.offset, SEGMENT_RECORD_HEADER, &at, fault) != 0) {
            return -1;
        }
        if (segment_record_decode(at, segment, mark.offset, &r) != SEGMENT_OK ||
            r.index != mark.index) {
            return disk_damage(fault, w->disk, w->name, mark.offset, "an entry has a wrong header");
        }
        if (r.index == scan->next) {
            if (segment_window_get(w, mark.offset + SEGMENT_RECORD_HEADER, r.len, &at, fault) !=
                0) {
                return -1;
            }
            if (!segment_payload_ok(&r, at)) {
                return disk_damage(fault, w->disk, w->name, mark.offset,
                                   "an entry has a wrong checksum");
            }
            const struct log_entry entry = {r.index, r.term, r.type, at, r.len};

            scan->stopped = !scan->each(scan->context, &entry);
            scan->next++;
        }
        mark.index++;
        mark.offset = segment_place(mark.offset + SEGMENT_RECORD_HEADER + r.len);
    }
    return 0;
}

static int scan_next_run(struct log *log, struct scan *scan, struct fault *fault)
{
    struct segment_window window;
    struct log_segment *s;
    struct log_mark mark;
    uint64_t run_last = 0;

    pthread_mutex_lock(&log->lock);
    if (log_index_find(&log->index, scan->next, &s, &mark)) {
        run_last = log_index_run_last(&log->index, scan->next);
        s->readers++;
    }
    pthread_mutex_unlock(&log->lock);
    if (run_last == 0) {
        return LOG_SCAN_MISSING;
    }
    int rc = segment_window_init(&window, log->disk, s->handle, s->name, fault);

    if (rc == 0) {
        rc = scan_run(scan, &window, s->number, mark, run_last, fault);
        segment_window_release(&window);
    }
    log_reader_leave(log, s);
    return rc;
}

int log_scan(struct log *log, uint64_t first, uint64_t last,
             bool (*each)(void *context, const struct log_entry *entry), void *context,
             struct fault *fault)
{
    struct scan scan = {.next = first, .last = last, .each = each, .context = context};
    int rc = 0;

    while (rc == 0 && !scan.stopped && scan.next <= last) {
        rc = scan_next_run(log, &scan, fault);
    }
    return rc;
}
