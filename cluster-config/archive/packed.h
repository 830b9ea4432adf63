/* The encoding of every archive file: one zstd frame with a checksum, optionally encrypted by the
 * program age. `age -d -i KEY FILE | zstd -d` therefore reads one without Florin.
 *
 * Each function returns 0, or -1 with the fault. Content in a file is streamed, so memory does not
 * grow with its size. Any thread. A process that encrypts must ignore SIGPIPE. */
#ifndef FLORIN_ARCHIVE_PACKED_H
#define FLORIN_ARCHIVE_PACKED_H

#include "cluster-config/archive/meter.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

constexpr int PACKED_RECIPIENTS_MAX = 16;

/* Those who can decrypt a file. Each element is a public key, or the path of a file of public keys.
 * With no element, files are not encrypted. */
struct packed_recipients {
    const char *keys[PACKED_RECIPIENTS_MAX];
    size_t n;
};

/* Where the plain content is read from or written to: the file `fd`, or `memory` if `fd` is -1. A
 * file that is packed is read from its start. Both are borrowed. */
struct packed_content {
    int fd; /* -1 if there is none */
    struct bytes *memory;
    size_t memory_max; /* when unpacking: larger content is an error */
};

/* Is told how many bytes of a file have been packed. Those bytes are not read again. `go_on`
 * returns 0, or -1 with the fault to end the packing. */
struct packed_watch {
    int (*go_on)(void *context, uint64_t packed_bytes, struct fault *fault);
    void *context;
};

/* Writes the encoded content to `out`, without syncing it. `watch` may be NULL. */
[[nodiscard]] int packed_write(struct packed_content from, const struct packed_watch *watch,
                               const struct packed_recipients *recipients, int out,
                               struct fault *fault);

/* Decodes the file at `path`, and appends its content to `to`. `identity` is the path of age's
 * private keys, or NULL for a file that is not encrypted. After a failure, `to` may hold a part of
 * the content. */
[[nodiscard]] int packed_read(const char *path, const char *identity, struct packed_content to,
                              struct fault *fault);

/* Like packed_read, but shows the progress on `meter`. */
[[nodiscard]] int packed_read_watched(const char *path, const char *identity,
                                      struct packed_content to, struct stage_meter *meter,
                                      struct fault *fault);

#endif
