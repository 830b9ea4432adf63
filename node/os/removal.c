#include "node/os/removal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    PART_BYTES = 4 << 20, /* some 2 ms of a disk that is told what is free */
    PAUSE_US = 5000,
};

static int give_back(void *context, const atomic_bool *stop, struct fault *fault)
{
    struct removal *r = context;
    struct stat file;
    off_t left = 0;

    (void)fault;
    if (fstat(r->fd, &file) == 0 && file.st_nlink == 0) { /* under no other name */
        left = file.st_size;
    }
    while (left > PART_BYTES && !*stop && ftruncate(r->fd, left - PART_BYTES) == 0) {
        left -= PART_BYTES;
        usleep(PAUSE_US);
    }
    close(r->fd); /* and what is left goes */
    return 1;
}

static void tell(void *context)
{
    const struct removal *r = context;

    r->ended(r->context);
}

void removal_init(struct removal *r, void (*ended)(void *context), void *context)
{
    *r = (struct removal){
        .errand = {.name = "removal", .run = give_back, .ended = tell, .context = r},
        .ended = ended,
        .context = context,
    };
}

void removal_begin(struct removal *r, const char *path)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);

    unlink(path);
    if (fd >= 0) {
        removal_end(r);
        r->fd = fd;
        if (!errand_begin(&r->errand)) {
            close(fd); /* frees the whole file at once */
        }
    }
}

bool removal_busy(struct removal *r)
{
    if (errand_done(&r->errand)) {
        removal_end(r);
    }
    return r->errand.busy;
}

void removal_end(struct removal *r)
{
    struct fault none;

    errand_end(&r->errand, true, &none);
}
