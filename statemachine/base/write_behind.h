/* Sends a large file to the disk while it is being written. Otherwise the kernel collects hundreds
 * of megabytes and writes them at once, and the Raft log's syncs on that disk wait behind them. */
#ifndef FLORIN_WRITE_BEHIND_H
#define FLORIN_WRITE_BEHIND_H

#include <stdint.h>

constexpr int WRITE_BEHIND_BYTES = 256 << 10; /* a good distance between `from` and `to` */

/* Starts the write-back of the bytes from offset `from` to `to`, and waits for the write-back of
 * the bytes before `from`. The caller must still sync the file to make it durable. Returns 0 or an
 * errno, which the caller must not drop: a later fsync does not report that error again. Does
 * nothing for a pipe or a character device, or if the kernel lacks sync_file_range. Any thread. */
int write_behind(int fd, uint64_t from, uint64_t to);

#endif
