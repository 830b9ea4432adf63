/* The whole store into a file descriptor, as of one commit, while others read and commit.
 *
 * An LMDB file is its two first pages, which say where everything begins, and pages that no commit
 * changes while somebody reads what they belong to. So the first two are read while nobody may
 * commit, and a read transaction that began then keeps the rest.
 *
 * LMDB's own copy writes from the mapped file: all of it would then be mapped, count as this
 * process's memory, and cost a fault for each few pages; a sector that can't be read would end the
 * process. Here the file is read past the system's cache, where that can be: gigabytes that nobody
 * will read again would take the place of pages that those who play need. */
#define _GNU_SOURCE /* O_DIRECT */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PIECE_BYTES = 256 << 10, AHEAD_BYTES = 16 << 20, HEAD_PAGES = 2, ALIGNED_BYTES = 4096 };

struct copying {
    MDB_env *env;
    MDB_txn *view; /* as of when the head was read */
    int from;
    bool direct; /* `from` is our own, and reads past the system's cache */
    off_t size;
    char *piece;
    size_t head; /* bytes of the first pages, in `piece` */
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
    char *page = aligned_alloc(ALIGNED_BYTES, PIECE_BYTES);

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
static int begin(struct copying *c, size_t page_bytes)
{
    MDB_txn *block = NULL;
    unsigned flags;
    int rc;

    if ((rc = mdb_env_get_fd(c->env, &c->from)) != 0 ||
        (rc = mdb_env_get_flags(c->env, &flags)) != 0 ||
        ((flags & MDB_RDONLY) == 0 && (rc = mdb_txn_begin(c->env, NULL, 0, &block)) != 0)) {
        return rc;
    }
    int direct = store_lmdb_open_direct(c->from, page_bytes);

    c->direct = direct >= 0;
    c->from = c->direct ? direct : c->from;
    rc = take_head(c);
    if (block != NULL) {
        mdb_txn_abort(block);
    }
    return rc;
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
        rc = rc == 0 ? write_all(to, c->piece, len) : rc;
        copied += (off_t)len;
    }
    return rc;
}

int store_lmdb_copy(void *impl, int fd, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct copying c = {.env = s->env, .piece = aligned_alloc(ALIGNED_BYTES, PIECE_BYTES)};
    int rc;

    if (c.piece == NULL) {
        abort();
    }
    rc = begin(&c, s->page_bytes);
    rc = rc == 0 ? pass_on(&c, fd) : rc;
    if (c.view != NULL) {
        mdb_txn_abort(c.view);
    }
    if (c.direct) {
        close(c.from);
    }
    free(c.piece);
    return rc == 0 ? 0 : store_lmdb_fault(s, "copy", rc, fault);
}
