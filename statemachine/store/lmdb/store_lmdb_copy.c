/* The whole store into a file descriptor, as of one commit, while others read and commit.
 *
 * An LMDB file is its two first pages, which say where everything begins, and pages that no commit
 * changes while somebody reads what they belong to. So the first two are read while nobody may
 * commit, and a read transaction that began then keeps the rest.
 *
 * LMDB's own copy writes from the mapped file: all of it would then be mapped, count as this
 * process's memory, and cost a fault for each few pages; a sector that can't be read would end the
 * process. Here the file is read past the system's cache, where that can be: gigabytes that nobody
 * will read again would take the place of pages that those who play need.
 *
 * Free pages and the gaps in other pages keep values that were replaced, erased personal data
 * included. The copy has zeros there. */
#define _GNU_SOURCE /* O_DIRECT */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/lmdb/lmdb_page.h"

enum { PIECE_BYTES = 256 << 10, AHEAD_BYTES = 16 << 20, HEAD_PAGES = 2, ALIGNED_BYTES = 4096 };

struct copying {
    MDB_env *env;
    MDB_txn *view; /* as of when the head was read */
    int from;
    bool direct; /* `from` is our own, and reads past the system's cache */
    off_t size;
    char *piece;
    size_t head; /* bytes of the first pages, in `piece` */
    size_t page_bytes;
    struct free_pages free;
    uint8_t *lists;     /* a bit for each page: a list of free pages begins there */
    uint64_t value_end; /* the page after the last long value, whose later pages have no header */
};

/* 0, or the system's error. EIO also when the file ends before it should. */
static int read_at(int fd, char *data, size_t len, off_t at)
{
    while (len > 0) {
        ssize_t n = pread(fd, data, len, at);
        if (n == 0 || (n < 0 && errno != EINTR)) {
            return n == 0 ? EIO : errno;
        }
        if (n > 0) {
            data += n;
            at += n;
            len -= (size_t)n;
        }
    }
    return 0;
}

static int write_all(int fd, const char *data, size_t len)
{
    while (len > 0) {
        ssize_t n = write(fd, data, len);
        if (n < 0 && errno != EINTR) {
            return errno;
        }
        if (n > 0) {
            data += n;
            len -= (size_t)n;
        }
    }
    return 0;
}

/* The file's name may have changed: a state that came from another node is renamed while it is
 * open. Not every file system can do without its cache. Where a disk's sectors are larger than our
 * pages, the file opens and the reads are refused. */
int store_lmdb_open_direct(int fd, size_t page_bytes)
{
    char path[40];

    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    int direct = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
    char *page = aligned_alloc(ALIGNED_BYTES, PIECE_BYTES); /* NULL: use the cache */

    if (direct >= 0 &&
        (page == NULL || read_at(direct, page, page_bytes, (off_t)page_bytes) == EINVAL)) {
        close(direct);
        direct = -1;
    }
    free(page);
    return direct;
}

/* While nobody may commit. The last pages may be free and not in the file yet. */
static int take_head(struct copying *c)
{
    MDB_envinfo info;
    MDB_stat stat;
    struct stat st;
    int rc;

    if ((rc = mdb_txn_begin(c->env, NULL, MDB_RDONLY, &c->view)) != 0 ||
        (rc = mdb_env_info(c->env, &info)) != 0 || (rc = mdb_env_stat(c->env, &stat)) != 0) {
        return rc;
    }
    if (fstat(c->from, &st) != 0) {
        return errno;
    }
    c->head = (size_t)HEAD_PAGES * stat.ms_psize;
    c->size = (off_t)(info.me_last_pgno + 1) * (off_t)stat.ms_psize;
    c->size = st.st_size < c->size ? st.st_size : c->size;
    return read_at(c->from, c->piece, c->head, 0);
}

/* A write transaction keeps others from committing. A file that is only read has no writers. */
static int begin(struct copying *c)
{
    MDB_txn *block = NULL;
    unsigned flags;
    int rc;

    if ((rc = mdb_env_get_fd(c->env, &c->from)) != 0 ||
        (rc = mdb_env_get_flags(c->env, &flags)) != 0 ||
        ((flags & MDB_RDONLY) == 0 && (rc = mdb_txn_begin(c->env, NULL, 0, &block)) != 0)) {
        return rc;
    }
    int direct = store_lmdb_open_direct(c->from, c->page_bytes);

    c->direct = direct >= 0;
    c->from = c->direct ? direct : c->from;
    rc = take_head(c);
    if (block != NULL) {
        mdb_txn_abort(block);
    }
    return rc;
}

static int find_lists(struct copying *c, const uint8_t *map)
{
    MDB_cursor *cursor = NULL;
    MDB_val key, list;
    int rc = mdb_cursor_open(c->view, FREE_TABLE, &cursor);

    c->lists = xcalloc(c->free.n / 8 + 1, 1);
    while (rc == 0 && (rc = mdb_cursor_get(cursor, &key, &list, MDB_NEXT)) == 0) {
        const size_t at = (size_t)((const uint8_t *)list.mv_data - map), page = at / c->page_bytes;

        if (at % c->page_bytes == sizeof(struct page_head) && page < c->free.n) {
            c->lists[page / 8] |= (uint8_t)(1 << page % 8);
        }
    }
    mdb_cursor_close(cursor); /* NULL is fine */
    return rc == MDB_NOTFOUND ? 0 : rc;
}

/* LMDB does not clear the rest of a list's page. The list is a count, and so many numbers. */
static void blank_after_list(const struct copying *c, uint8_t *page)
{
    uint8_t *list = page + sizeof(struct page_head);
    const size_t room = (c->page_bytes - sizeof(struct page_head)) / sizeof(uint64_t);
    const uint64_t count = load_le64(list);

    if (count < room) {
        memset(list + (count + 1) * sizeof count, 0, (room - count - 1) * sizeof count);
    }
}

/* Pages must come in order. One that makes no sense stays as it is, for a scrub to find. */
static void blank_unused(struct copying *c, uint8_t *page, uint64_t number)
{
    const struct page_head head = lmdb_page_head(page);

    if (number < c->value_end) {
        return;
    }
    if (!free_pages_in_use(&c->free, number)) {
        memset(page, 0, c->page_bytes);
    } else if (head.kind == PAGE_OVERFLOW) {
        c->value_end = number + lmdb_page_span(page);
        if ((c->lists[number / 8] >> number % 8 & 1) != 0) {
            blank_after_list(c, page);
        }
    } else if ((head.kind == PAGE_LEAF || head.kind == PAGE_BRANCH) &&
               lmdb_page_check(page, c->page_bytes, number, head.kind) == NULL) {
        memset(page + head.lower, 0, (size_t)(head.upper - head.lower));
    }
}

static int pass_on(struct copying *c, int to)
{
    off_t copied = (off_t)c->head, ahead = 0;
    int rc = write_all(to, c->piece, c->head);

    while (rc == 0 && copied < c->size) {
        off_t left = c->size - copied;
        size_t len = left < PIECE_BYTES ? (size_t)left : PIECE_BYTES;

        for (; !c->direct && ahead < copied + AHEAD_BYTES; ahead += PIECE_BYTES) {
            (void)posix_fadvise(c->from, ahead, PIECE_BYTES, POSIX_FADV_WILLNEED);
        }
        rc = read_at(c->from, c->piece, len, copied);
        for (size_t at = 0; rc == 0 && at + c->page_bytes <= len; at += c->page_bytes) {
            blank_unused(c, (uint8_t *)c->piece + at, ((uint64_t)copied + at) / c->page_bytes);
        }
        rc = rc == 0 ? write_all(to, c->piece, len) : rc;
        copied += (off_t)len;
    }
    return rc;
}

int store_lmdb_copy(void *impl, int fd, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct copying c = {.env = s->env,
                        .page_bytes = s->page_bytes,
                        .piece = xcheck(aligned_alloc(ALIGNED_BYTES, PIECE_BYTES))};
    int rc;

    rc = begin(&c);
    rc = rc == 0 ? free_pages_move(&c.free, NULL, c.view) : rc;
    rc = rc == 0 ? find_lists(&c, s->map) : rc;
    rc = rc == 0 ? pass_on(&c, fd) : rc;
    if (c.view != NULL) {
        mdb_txn_abort(c.view);
    }
    if (c.direct) {
        close(c.from);
    }
    free_pages_release(&c.free);
    free(c.lists);
    free(c.piece);
    return rc == 0 ? 0 : store_lmdb_fault(s, "copy", rc, fault);
}
