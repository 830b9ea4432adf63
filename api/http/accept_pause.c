/* Keeps CivetWeb's master thread from spinning, by replacing libc's accept.
 *
 * That thread polls its listeners and accepts, without a pause after a failure. A listener stays
 * readable once a stopping node has shut it down, and while the process is out of descriptors. The
 * replacement pauses after those failures, and otherwise behaves as libc's accept does. Florin's
 * own loops call accept4. */
#define _GNU_SOURCE /* accept4 */
#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PAUSE_US = 10000 };

int accept(int fd, __SOCKADDR_ARG address, socklen_t *restrict len)
{
    const int accepted = accept4(fd, address, len, 0), error = errno;

    if (accepted < 0 && (error == EINVAL || error == EMFILE || error == ENFILE)) {
        usleep(PAUSE_US);
        errno = error;
    }
    return accepted;
}
