/* Reads the feed of the last checkpoint ahead of a rebuild, on several threads.
 *
 * Each thread encodes one page of entries, and the owner visits the pages in order. The threads
 * have a low priority.
 *
 * The first page that is not complete ends the reading. That happens at the end of the checkpoint,
 * when the source detaches, and after an error. The owner then reads on by itself, and so meets an
 * error that persists.
 *
 * All functions belong to the owner's thread. */
#ifndef FLORIN_FEED_AHEAD_H
#define FLORIN_FEED_AHEAD_H

#include "node/reporting/feed_source.h"

struct feed_ahead;

/* The pointers are borrowed until feed_ahead_stop. */
struct feed_ahead_options {
    struct feed_source *source;
    const atomic_bool *stopping; /* ends the reading */
    uint64_t first_seq;
    uint32_t page_entries;
    unsigned threads; /* at least 1 */
};

struct feed_ahead *feed_ahead_start(const struct feed_ahead_options *options);
/* Discards what has been read ahead, and waits for the threads. NULL is fine. */
void feed_ahead_stop(struct feed_ahead *ahead);

/* Waits for the entry scan->seq, and visits up to scan->limit entries from there. An entry that the
 * visitor refuses comes again. Returns false, without a visit, if the reading has ended or that
 * entry is not the next one. */
bool feed_ahead_scan(struct feed_ahead *ahead, const struct feed_scan *scan);

#endif
