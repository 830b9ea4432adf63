/* The node takes the archiver's word, and never looks at the archive. It keeps one position, so of
 * two archivers the last report counts.
 *
 * A node that is cut off or behind cannot know what the archive lacks. So the time follows the
 * clock only while the node is current (log_server.c). The time also stands still if the first
 * missing entry can no longer be read. It survives a restart, but may then be older
 * (node/os/time_mark.h). The index does not survive. */
#include "node/tasks/archive_progress.h"

#include <sys/param.h>

#include "consensus/replica/entry.h"
#include "node/os/clocks.h"

constexpr int SAVE_EVERY_MS = 10000;

void archive_progress_init(struct archive_progress *p, struct log *log, const char *data_dir)
{
    *p = (struct archive_progress){.log = log};
    pthread_mutex_init(&p->lock, NULL);
    time_mark_load(&p->complete, data_dir, "last-archive");
}

void archive_progress_release(struct archive_progress *p)
{
    pthread_mutex_destroy(&p->lock);
}

struct search {
    uint64_t covered;
    uint64_t time_ms; /* of the next command; 0: none was found */
};

static bool skip_to_command(void *context, const struct log_entry *e)
{
    struct search *search = context;
    struct entry_header header;
    struct cursor frames;
    struct fault fault;

    if (e->type != LOG_COMMAND) {
        search->covered = e->index;
        return true;
    }
    if (entry_decode(e->data, e->len, &header, &frames, &fault) == 0) {
        search->time_ms = header.time_ms;
    }
    return false;
}

void archive_progress_report(struct archive_progress *p, uint64_t archived,
                             const struct log_page *page)
{
    uint64_t now_ms = node_wall_ms(NULL);
    struct fault fault;

    pthread_mutex_lock(&p->lock);
    bool moved = archived != p->reported;
    struct search search = {.covered = moved ? archived : p->covered};
    pthread_mutex_unlock(&p->lock);

    /* If the entry is gone or unreadable, the time stands still. */
    log_scan(p->log, search.covered + 1, page->commit_index, skip_to_command, &search, &fault);
    if (search.time_ms != 0) {
        /* The missing command may carry a time from a clock in the future. Repeated reports without
         * progress must then not move the mark, or the lag would stay at 0. */
        if (moved || search.time_ms <= now_ms) {
            time_mark_set(&p->complete, MIN(search.time_ms, now_ms), SAVE_EVERY_MS);
        }
    } else if (search.covered >= page->commit_index && page->current) {
        time_mark_set(&p->complete, now_ms, SAVE_EVERY_MS);
    }
    pthread_mutex_lock(&p->lock);
    p->reported = archived;
    p->covered = search.covered;
    pthread_mutex_unlock(&p->lock);
}

uint64_t archive_progress_index(struct archive_progress *p)
{
    pthread_mutex_lock(&p->lock);
    uint64_t covered = p->covered;
    pthread_mutex_unlock(&p->lock);
    return covered;
}
