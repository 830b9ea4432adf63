/* The pages of an LMDB file, read without LMDB: it believes what they say, and ends the process
 * where that makes no sense. Here every number is held against the page and the file first.
 *
 * What a tree must be, so that all look-ups in it and all changes to it go right: each of its pages
 * knows its own number and kind, is used once and is as deep as the others; keys ascend, within
 * pages and over them; there are as many records as it says.
 *
 * Nothing is mapped: a sector that can't be read would end the process there, and is damage here.
 */
#ifndef FLORIN_STORE_LMDB_PAGES_H
#define FLORIN_STORE_LMDB_PAGES_H

#include <stdatomic.h>

#include "statemachine/store/lmdb/lmdb_page.h"
#include "statemachine/store/store.h"

/* Some pages in a row, as they were read. */
struct lmdb_piece {
    uint8_t *base;
    uint64_t first, n;
    size_t room; /* bytes */
};

struct lmdb_pages {
    int fd;
    uint64_t there;               /* so many can be read; */
    uint64_t n;                   /* the last ones may be free, and not yet in the file */
    size_t bytes;                 /* of one */
    uint8_t *seen;                /* a bit for each: it is in use, or free; or NULL */
    uint8_t *branches;            /* a page for each level: those that lead to the present leaf; */
                                  /* and one that is looked at before its turn */
    struct lmdb_piece leafs, big; /* what is read of a leaf, and of a long value */
    bool ahead;                   /* the disk is asked for what comes next: whoever else needs it
                                     then waits longer */
    bool once;                    /* nobody else will read this soon: it need not stay in memory */
    size_t held;                  /* bytes that were read since the system let go of them */
};

/* `n` pages of the file, which stays open until the end: 0, or the system's error. `fd` may have
 * O_DIRECT. */
int lmdb_pages_begin(struct lmdb_pages *p, int fd, size_t page_bytes, uint64_t n);
/* From now on, a page that is met twice is damage. */
void lmdb_pages_track(struct lmdb_pages *p);
void lmdb_pages_end(struct lmdb_pages *p);

/* Has the system forget what it holds of the file in memory, but for what somebody has mapped. */
void lmdb_pages_let_go(struct lmdb_pages *p);

struct lmdb_walk {
    struct lmdb_pages *pages;
    struct store_watch watch;
    /* Each record in the order of keys; false: it is damaged, and the callee has said so. */
    bool (*record)(void *context, struct slice key, struct slice value);
    void *context;
    bool own;          /* one of the two trees that LMDB keeps for itself: names, and free pages */
    struct slice from; /* skips the leaves below this key; empty: none */

    struct slice next; /* the `from` that continues a walk which the watch ended; in `pages` */
    const struct lmdb_tree *tree;
    uint64_t entries;
    const char *wrong; /* what was found, unless `record` found it */
};

/* Marks pages as used: false when one was already, or is none of the file's. */
bool lmdb_pages_take(struct lmdb_pages *p, uint64_t first, uint64_t n);

/* Goes through the whole tree: 1, 0 when the watch ended it, -1 with w->wrong or what `record`
 * said.
 */
int lmdb_pages_walk(struct lmdb_walk *w, const struct lmdb_tree *tree);

/* On each of the first two pages, behind the head; the one of the later transaction counts. */
struct lmdb_meta {
    uint32_t magic, version;
    uint64_t address, map_bytes;
    struct lmdb_tree free, names; /* the first one's `pad` is how large a page is */
    uint64_t last_page, transaction;
};

/* These three return NULL, or what is wrong.
 *
 * Checks the first two pages while nobody commits, and gives the one that counts. */
const char *lmdb_pages_read_meta(int fd, struct lmdb_meta *meta);
/* Checks the trees that LMDB keeps for itself. Others may commit meanwhile, if a reader from before
 * `meta` keeps its pages. */
const char *lmdb_pages_check_own(int fd, const struct lmdb_meta *meta);
/* Both: whether LMDB may open this file, which nobody writes to. */
const char *lmdb_pages_refuse(int fd);

/* Where in such a file the first key among the names is. False: there is none. */
bool lmdb_pages_first_name(int fd, uint64_t *offset);

#endif
