#define _GNU_SOURCE /* sync_file_range */
#include "statemachine/base/write_behind.h"

#include <errno.h>
#include <fcntl.h>

int write_behind(int fd, uint64_t from, uint64_t to)
{
    if (sync_file_range(fd, (off_t)from, (off_t)(to - from), SYNC_FILE_RANGE_WRITE) != 0 ||
        (from > 0 && sync_file_range(fd, 0, (off_t)from, SYNC_FILE_RANGE_WAIT_BEFORE) != 0)) {
        return errno == ENOSYS || errno == ESPIPE ? 0 : errno;
    }
    return 0;
}
