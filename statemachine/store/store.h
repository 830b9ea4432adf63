/* The store: what a checkpoint writes and a look-up falls back to. Ordered tables of bytes.
 *
 * Contract: a commit is atomic and durable when it returns 0, and holds the applied index with the
 * data of that index: whatever is opened after a crash is one checkpoint, whole. Reads see the last
 * commit at the time of store_renew, not later. LMDB in production (store_lmdb.c); the simulator
 * brings one that loses power. */
#ifndef FLORIN_STORE_H
#define FLORIN_STORE_H

#include <stdatomic.h>
#include <stdint.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"
#include "statemachine/store/tables.h"

enum {
    STORE_KEY_MAX = 480,
    STORE_NO_ROOM = -2,  /* the disk, or the store's limit, is full; nothing is changed */
    STORE_UNUSABLE = -3, /* of a whole file: nothing says that it is damaged */
};

struct store_write {
    enum store_table table;
    struct slice key;
    struct slice value; /* there are no deletes: the ledger forgets nothing */
};

/* Asked before each page of a long read. It may sleep; false ends the read. Zeroed: never ends it.
 */
struct store_watch {
    bool (*proceed)(void *context);
    void *context;
};

/* Times the store reads of one slice of a query (slow_reads.h). It affects no answer. */
struct read_meter {
    bool (*may_read)(void *context);   /* before each read; false ends the slice */
    bool (*has_waited)(void *context); /* after each read; true keeps its result for later slices */
    void *context;
};

/* How far a scrub in parts has come. Zeroed: the start. It stays valid over commits and restarts.
 */
struct store_scrub_position {
    uint32_t table, key_len;
    uint64_t run, until_run;
    uint8_t key[STORE_KEY_MAX];
};

struct store {
    void *impl;

    /* Loop thread. 1 found (value borrows until the next renew), 0 not found (and *value is
     * left alone), -1 fault. A row of a STORE_PACKED table borrows only until the next get, seek or
     * fetch of that table. */
    int (*get)(void *impl, enum store_table table, struct slice key, struct slice *value,
               struct fault *fault);

    /* Loop thread. The first key >= `key` in the table: 1, 0 none, -1 fault. */
    int (*seek)(void *impl, enum store_table table, struct slice key, struct slice *found,
                struct slice *value, struct fault *fault);

    /* Loop thread. Gives each record of a table to `take`, which borrows it, until that returns
     * false, for a fraction of what seek costs. Of TABLE_SEEN in the order of keys; of others in
     * none, and perhaps more than once: then the value that counts comes first. 1 all, 0 not all,
     * -1 fault. */
    int (*each)(void *impl, enum store_table table,
                bool (*take)(void *context, struct slice key, struct slice value), void *context,
                struct fault *fault);

    /* Checkpointer thread (one at a time). Writes are sorted by table, then key, ascending, keys
     * unique; the ledger's keys stand above all that it holds already, and so do those of
     * TABLE_SEEN but for the first one. Durable on 0. On -1 nothing
     * is changed. STORE_NO_ROOM with the fault: nothing either, and it may be tried again. */
    int (*commit)(void *impl, const struct store_write *writes, size_t n, struct fault *fault);

    /* Checkpointer thread. From now on, also after reopening, STORE_PACKED tables are written in
     * blocks, which versions before feature level 4 cannot open. Returns as commit. May be NULL. */
    int (*pack)(void *impl, struct fault *fault);

    /* Checkpointer thread. Until the store is closed, large merges retire their inputs, which
     * versions before feature level 5 would never free. May be NULL. */
    void (*allow_retiring)(void *impl);

    /* Checkpointer thread, after a commit, which may leave work that changes nothing that is read:
     * does a part of it, about `most` (> 0) pages, durable on return. 1: perhaps there is more, 0:
     * nothing was left for now, -1 and STORE_NO_ROOM as of commit. The next commit does what must
     * not wait any longer. NULL: never any. */
    int (*fold)(void *impl, size_t most, struct fault *fault);

    /* Any thread, also beside a commit: writes the last commit, whole, to `fd` in the form that
     * the store is opened from. May be NULL where nobody copies. */
    int (*copy)(void *impl, int fd, struct fault *fault);
    /* About how many bytes that is. Loop thread. */
    uint64_t (*bytes)(void *impl);

    /* Any thread, also beside a commit: a store of its own that shows the last commit as of now,
     * whatever is committed after it. Only get, seek, each, fetch, copy, the scrubs and close work;
     * it belongs to one thread and is closed before this one. While it is open nothing that it
     * shows is given back to the disk, so the file grows: not for long. May be NULL where nobody
     * looks.
     */
    int (*view)(void *impl, struct store *view, struct fault *fault);

    /* Any thread, while nothing is committed: a view of exactly what this store shows, which checks
     * its pages as strictly. 1, 0 if a later commit is in the way, or -1. NULL in a view. */
    int (*share)(void *impl, struct store *view, struct fault *fault);

    /* Loop thread, in a store that has `share`. Finds a key above `from`, such that the rows
     * between the two fill at least about `pages` pages. It reads no row, and the key need not be a
     * row's. The key borrows until the next renew. False if there is no such key, or a page is
     * damaged. */
    bool (*split)(void *impl, enum store_table table, struct slice from, unsigned pages,
                  struct slice *key);

    /* A view's: has the disk read where this key stands or would stand, so that whoever asks for it
     * soon need not wait. Returns as get, but may miss a key or find an older value. */
    int (*fetch)(void *impl, enum store_table table, struct slice key, struct slice *value,
                 struct fault *fault);

    /* A view's, or a file's: reads every record of every table, also those that nobody asks for.
     * 1 all is whole, 0 `watch` ended it, -1 with what is damaged. NULL where nothing can be. */
    int (*scrub)(void *impl, struct store_watch watch, struct fault *fault);

    /* A view's: scrubs about `bytes` from `at` on, from the disk rather than the page cache, and
     * moves `at`. 1 the scrub has ended, 0 there is more, -1. */
    int (*scrub_part)(void *impl, struct store_scrub_position *at, uint64_t bytes,
                      struct store_watch watch, struct fault *fault);

    /* Loop thread: see the newest commit from now on. */
    int (*renew)(void *impl, struct fault *fault);

    void (*close)(void *impl);
};

/* Opens or creates the LMDB environment in `folder` (exists). map_bytes bounds its size: a commit
 * that needs more is a fault that says so. One process opens a folder once at a time. */
int store_lmdb_open(struct store *store, const char *folder, size_t map_bytes, struct fault *fault);

/* Whether a STORE_NO_ROOM error was caused by map_bytes rather than by the disk. */
bool store_lmdb_map_is_full(const struct fault *no_room);

/* Whether a fault of the store reports a damaged file. */
bool store_lmdb_is_damage(const struct fault *fault);

/* Of an open store, before its first commit: of how many bytes the parts are that a long commit
 * goes to the disk in; 2 MiB at most, and if nobody says so. */
void store_lmdb_set_part(struct store *store, size_t bytes);

/* Whom to tell when LMDB itself finds its pages damaged, on any thread; it must not return. Without
 * one LMDB aborts with a line of its own. */
void store_lmdb_on_damage(struct store *store,
                          void (*on_damage)(void *context, const struct fault *fault),
                          void *context);

/* Opens one file that `copy` has written, or the `data.mdb` of a folder that no process has open,
 * to read only: get, seek, each, copy, share, split, scrub and close work. Nothing is changed or
 * left beside the file, and what stands behind the state in it is not looked at. */
int store_lmdb_open_file(struct store *store, const char *path, struct fault *fault);

/* Opens such a file and scrubs it, on a thread of its own for which this waits: so the process goes
 * on, also where LMDB finds a page that makes no sense. It is taken for a copy from elsewhere: the
 * fault says what is damaged, and not what to do. STORE_UNUSABLE: it can't be opened or read here,
 * or a newer program wrote it. */
int store_lmdb_scrub_file(const char *path, const atomic_bool *stop, struct fault *fault);
/* The same, under a watch that is asked on that thread. */
int store_lmdb_scrub_file_watched(const char *path, struct store_watch watch, struct fault *fault);

#endif
