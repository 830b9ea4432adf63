#include "consensus/snapshot/copy_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "consensus/os/background.h"
#include "statemachine/base/directory.h"
#include "statemachine/base/failpoint.h"
#include "statemachine/base/write_behind.h"

enum { WRITE_BYTES = 1 << 20 }; /* at a time, at least, but for the last */

struct buffer {
    uint8_t *base;
    size_t len;
};

struct copy_file {
    struct copy_file_options options;
    struct buffer filling, writing;
    bool finishing, closing;

    uv_work_t work; /* what follows is the thread's while `busy` */
    bool busy;
    bool last;
    int fd;
    uint64_t written;
    int error;
};

/* ---- the thread's side ---- */

static int sync_all(struct copy_file *f)
{
    return fsync(f->fd) != 0 || directory_sync(f->options.folder) != 0 ? errno : 0;
}

/* What is on the disk does not stay in memory: gigabytes would take the place of pages that others
 * need, and the check that follows is to see what the disk has. */
static int push_out(const struct copy_file *f, uint64_t from)
{
    int error = write_behind(f->fd, from, f->written);

    if (error == 0 && from > 0) {
        (void)posix_fadvise(f->fd, 0, (off_t)from, POSIX_FADV_DONTNEED);
    }
    return error;
}

static void write_out(uv_work_t *work)
{
    struct copy_file *f = work->data;
    const uint8_t *next = f->writing.base;
    size_t left = f->writing.len;

    background_begin(BACKGROUND_NICE);
    while (f->error == 0 && left > 0) {
        size_t part = left < WRITE_BEHIND_BYTES ? left : WRITE_BEHIND_BYTES;
        ssize_t n = pwrite(f->fd, next, part, (off_t)f->written);

        if (n < 0 && errno != EINTR) {
            f->error = errno;
        } else if (n > 0) {
            next += n;
            left -= (size_t)n;
            f->written += (uint64_t)n;
            f->error = push_out(f, f->written - (uint64_t)n);
        }
    }
    FAILPOINT("copy: a piece written");
    if (f->error == 0 && f->last) {
        f->error = sync_all(f);
        FAILPOINT("copy: synced");
    }
}

/* ---- the loop's side ---- */

static void maybe_free(struct copy_file *f)
{
    if (!f->closing || f->busy) {
        return;
    }
    close(f->fd);
    free(f->filling.base);
    free(f->writing.base);
    f->options.closed(f->options.context);
    free(f);
}

static void on_written(uv_work_t *work, int status);

/* Whole writes, until the last one. */
static void maybe_write(struct copy_file *f)
{
    struct buffer next = f->filling;
    size_t rest = f->finishing ? 0 : next.len % WRITE_BYTES;

    if (f->busy || f->closing || f->error != 0 || (next.len == rest && !f->finishing)) {
        return;
    }
    f->filling = f->writing;
    f->writing = next;
    f->writing.len -= rest;
    f->filling.len = rest;
    memcpy(f->filling.base, f->writing.base + f->writing.len, rest);
    f->busy = true;
    f->last = f->finishing;
    uv_queue_work(f->options.loop, &f->work, write_out, on_written);
}

static void on_written(uv_work_t *work, int status)
{
    struct copy_file *f = work->data;
    uint64_t written = f->written;
    bool finished = f->last && f->error == 0;
    int error = f->error;

    (void)status;
    f->busy = false;
    if (f->closing) {
        maybe_free(f);
        return;
    }
    if (!f->last) {
        maybe_write(f);
    }
    f->options.moved(f->options.context, written, finished, error); /* may close it */
}

int copy_file_open(struct copy_file **file, const struct copy_file_options *options)
{
    struct copy_file *f = calloc(1, sizeof *f);

    *file = NULL;
    if (f == NULL) {
        return ENOMEM;
    }
    f->options = *options;
    f->work.data = f;
    f->filling.base = malloc(options->room);
    f->writing.base = malloc(options->room);
    f->fd = open(options->path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (f->fd < 0 || f->filling.base == NULL || f->writing.base == NULL) {
        int error = f->fd < 0 ? errno : ENOMEM;

        if (f->fd >= 0) {
            close(f->fd);
        }
        free(f->filling.base);
        free(f->writing.base);
        free(f);
        return error;
    }
    *file = f;
    return 0;
}

bool copy_file_add(struct copy_file *f, struct slice bytes)
{
    if (bytes.len > f->options.room - f->filling.len) {
        return false;
    }
    memcpy(f->filling.base + f->filling.len, bytes.base, bytes.len);
    f->filling.len += bytes.len;
    maybe_write(f);
    return true;
}

void copy_file_finish(struct copy_file *f)
{
    f->finishing = true;
    maybe_write(f);
}

void copy_file_close(struct copy_file *f)
{
    f->closing = true;
    maybe_free(f);
}
