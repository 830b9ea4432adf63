/* Reads pages of the feed on several threads, because reading takes most of a rebuild's time. The
 * threads change no result: the owner still indexes every entry in order. Each thread has a page in
 * memory, and there are SPARE_PAGES more.
 *
 * The threads do not rest for bets, because a casino always takes bets. Despite their low priority,
 * they can delay a bet by tens of milliseconds: a thread may lose its core while it holds one of
 * the allocator's locks.
 *
 * The follower decides once, when it begins to index into a database that it has just opened. It
 * starts the threads if the database is empty and the ledger has 50,000 entries, or if the database
 * lacks 1,000,000 entries, as after a restart during a rebuild. After a reset of the clock, the
 * threads wait for the next checkpoint. A database that falls behind later gets no threads, because
 * its node is already short of CPU or disk.
 *
 * The threads end after the checkpoint's last entry, or when a snapshot replaces the store. After a
 * snapshot, a restart of the node brings them back. */
#define _GNU_SOURCE /* pthread_setname_np */
#include "node/reporting/feed_ahead.h"

#include <assert.h>
#include <stdlib.h>

#include "consensus/os/background.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/pool.h"

constexpr int SPARE_PAGES = 2; /* keep the threads busy while the owner visits a page */
/* A page's buffer is reserved at once, for entries of up to this mean size. realloc would copy
 * megabytes while it holds a lock that bets need. */
constexpr int RESERVED_ENTRY_BYTES = 512;

struct page {
    struct pool_job job;
    const struct feed_ahead *ahead;
    uint64_t first_seq;
    uint32_t n_entries;
    struct bytes entries; /* from feed_append */
    bool is_given_up;
};

struct feed_ahead {
    struct feed_ahead_options options;
    struct pool *pool;
    pthread_t owner; /* reads the pages itself if the pool got no thread */
    atomic_bool is_discarded;
    uint64_t next_seq;        /* the owner's next entry */
    uint64_t unplanned_seq;   /* the first that no page is for */
    struct page *current;     /* is being visited; NULL before the first scan */
    struct cursor unvisited;  /* in that page */
    size_t n_pages, n_opened; /* pages are opened in turn */
    struct page pages[] __attribute__((counted_by(n_pages)));
};

static bool is_unwanted(const struct feed_ahead *ahead)
{
    return ahead->is_discarded || *ahead->options.stopping || ahead->options.source->detaching;
}

static bool proceed(void *context)
{
    struct page *page = context;

    if (is_unwanted(page->ahead)) {
        page->is_given_up = true;
    }
    return !page->is_given_up;
}

static bool keep_entry(void *context, const struct feed_entry *entry)
{
    struct page *page = context;

    page->n_entries++;
    return feed_append(&page->entries, entry);
}

static void read_page(void *context)
{
    struct page *page = context;
    const struct feed_ahead_options *options = &page->ahead->options;
    const struct feed_scan scan = {page->first_seq, options->page_entries, keep_entry, page,
                                   .proceed = proceed};
    struct fault ignored; /* the page stays incomplete */

    if (!pthread_equal(pthread_self(), page->ahead->owner)) {
        pthread_setname_np(pthread_self(), "reports-ahead");
        background_begin(BACKGROUND_NICE);
    }
    if (proceed(page)) {
        (void)feed_source_scan_checkpoint(options->source, &scan, &ignored);
    }
}

static void plan_page(struct feed_ahead *ahead, struct page *page)
{
    bytes_clear(&page->entries);
    *page = (struct page){.job = {read_page, .context = page},
                          .ahead = ahead,
                          .first_seq = ahead->unplanned_seq,
                          .entries = page->entries};
    ahead->unplanned_seq += ahead->options.page_entries;
    pool_submit(ahead->pool, &page->job);
}

struct feed_ahead *feed_ahead_start(const struct feed_ahead_options *options)
{
    const size_t n_pages = options->threads + SPARE_PAGES;
    struct feed_ahead *ahead = xcalloc(1, sizeof *ahead + n_pages * sizeof(struct page));

    assert(options->threads > 0 && options->page_entries > 0 && options->first_seq > 0);
    ahead->options = *options;
    ahead->owner = pthread_self();
    ahead->pool = pool_start(options->threads);
    ahead->next_seq = ahead->unplanned_seq = options->first_seq;
    ahead->n_pages = n_pages;
    for (size_t i = 0; i < n_pages; i++) {
        bytes_reserve(&ahead->pages[i].entries,
                      (size_t)options->page_entries * RESERVED_ENTRY_BYTES);
        plan_page(ahead, &ahead->pages[i]);
    }
    return ahead;
}

void feed_ahead_stop(struct feed_ahead *ahead)
{
    if (ahead == NULL) {
        return;
    }
    ahead->is_discarded = true;
    pool_stop(ahead->pool);
    for (size_t i = 0; i < ahead->n_pages; i++) {
        bytes_release(&ahead->pages[i].entries);
    }
    free(ahead);
}

/* Reuses the page that has been visited, and waits for the next. False if the reading has ended. */
static bool turn_page(struct feed_ahead *ahead)
{
    if (ahead->current != NULL) {
        if (ahead->current->n_entries < ahead->options.page_entries) {
            return false;
        }
        plan_page(ahead, ahead->current);
    }
    ahead->current = &ahead->pages[ahead->n_opened++ % ahead->n_pages];
    pool_wait(ahead->pool, &ahead->current->job);
    assert(ahead->current->first_seq == ahead->next_seq);
    ahead->unvisited = cursor_of(ahead->current->entries.base, ahead->current->entries.len);
    return ahead->current->n_entries > 0;
}

bool feed_ahead_scan(struct feed_ahead *ahead, const struct feed_scan *scan)
{
    struct feed_entry entry;
    struct fault ignored;
    bool has_visited = false;

    if (scan->seq != ahead->next_seq || (ahead->unvisited.left == 0 && !turn_page(ahead))) {
        return false;
    }
    for (struct cursor rest = ahead->unvisited;
         ahead->next_seq - scan->seq < scan->limit && feed_next(&rest, &entry, &ignored) == 1;) {
        has_visited = true;
        if (!scan->visit(scan->context, &entry)) {
            break;
        }
        ahead->unvisited = rest;
        ahead->next_seq++;
        if (!feed_scan_proceeds(scan)) {
            break;
        }
    }
    return has_visited;
}
