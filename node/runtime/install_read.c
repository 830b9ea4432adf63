#include "node/runtime/install_read.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "statemachine/store/store.h"

struct reading {
    const atomic_bool *stop;
    _Atomic uint64_t *checked_bytes;
};

static bool count_page(void *context)
{
    const struct reading *r = context;

    *r->checked_bytes += (uint64_t)getpagesize();
    return !*r->stop;
}

int install_read(const char *path, const struct copy_total *total, const atomic_bool *stop,
                 _Atomic uint64_t *checked_bytes, struct fault *fault)
{
    struct reading reading = {stop, checked_bytes};
    int rv = store_lmdb_scrub_file_watched(path, (struct store_watch){count_page, &reading}, fault);
    struct fault why = *fault;

    if (rv >= 0) {
        return rv;
    }
    switch (copy_total_check(total, path, stop)) {
    case 1:
        return rv == STORE_UNUSABLE ? READ_UNUSABLE : READ_DAMAGED_THERE;
    case 0:
        fault_set(fault, "%.300s; the file differs from what was received", why.text);
        return READ_DAMAGED_HERE;
    default:
        if (errno == ECANCELED) {
            return READ_STOPPED;
        }
        fault_set(fault, "%.300s; and it can't be read again: %s", why.text, strerror(errno));
        return errno == EIO ? READ_DAMAGED_HERE : READ_UNUSABLE;
    }
}
