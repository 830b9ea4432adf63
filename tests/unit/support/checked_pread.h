/* Sends fortified reads to a test's own pread. Where the compiler knows a buffer's size,
 * _FORTIFY_SOURCE calls __pread_chk instead, which would bypass the test's function. */
#ifndef FLORIN_CHECKED_PREAD_H
#define FLORIN_CHECKED_PREAD_H

#include <assert.h>
#include <unistd.h>

ssize_t checked_pread(int fd, void *data, size_t len, off_t at, size_t room) __asm__("__pread_chk");

ssize_t checked_pread(int fd, void *data, size_t len, off_t at, size_t room)
{
    assert(len <= room);
    return pread(fd, data, len, at);
}

#endif
