/* Compresses and encrypts an archive's files, and reads them back; packed.h has the contract.
 *
 * Standard formats keep an archive readable without Florin. Encryption needs only public keys, so
 * the archiver's host need not be able to read what it has archived.
 *
 * A read succeeds only if the zstd frame is whole and its checksum holds, so a truncated or damaged
 * file never passes for a shorter one. The checksum comes last, so a caller must not use the
 * content before the read has succeeded. Nothing here proves who wrote a file. */
#define _GNU_SOURCE /* pipe2 */
#include "cluster-config/archive/packed.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zstd.h>

#include "cluster-config/archive/child.h"

enum { CHUNK_BYTES = 64 << 10, COMPRESSION_LEVEL = 1 };

static int write_all(int fd, const uint8_t *data, size_t len, struct fault *fault)
{
    while (len > 0) {
        ssize_t n = write(fd, data, len);

        if (n < 0) {
            return fault_set(fault, "cannot write: %s", strerror(errno));
        }
        data += n;
        len -= (size_t)n;
    }
    return 0;
}

static int compress_part(ZSTD_CCtx *zstd, ZSTD_inBuffer in, bool is_last, int fd,
                         struct fault *fault)
{
    uint8_t chunk[CHUNK_BYTES];
    size_t left;

    do {
        ZSTD_outBuffer out = {chunk, sizeof chunk, 0};

        left = ZSTD_compressStream2(zstd, &out, &in, is_last ? ZSTD_e_end : ZSTD_e_continue);
        if (ZSTD_isError(left)) {
            return fault_set(fault, "cannot compress: %s", ZSTD_getErrorName(left));
        }
        if (write_all(fd, chunk, out.pos, fault) != 0) {
            return -1;
        }
    } while (is_last ? left > 0 : in.pos < in.size);
    return 0;
}

static int compress_file(ZSTD_CCtx *zstd, int from, const struct packed_watch *watch, int to,
                         struct fault *fault)
{
    uint8_t chunk[CHUNK_BYTES];

    for (off_t offset = 0;;) {
        ssize_t n = pread(from, chunk, sizeof chunk, offset);

        if (n < 0) {
            return fault_set(fault, "cannot read: %s", strerror(errno));
        }
        int rc = compress_part(zstd, (ZSTD_inBuffer){chunk, (size_t)n, 0}, n == 0, to, fault);
        if (rc != 0 || n == 0) {
            return rc;
        }
        offset += n;
        if (watch != NULL && watch->go_on(watch->context, (uint64_t)offset, fault) != 0) {
            return -1;
        }
    }
}

static int compress_content(struct packed_content from, const struct packed_watch *watch, int to,
                            struct fault *fault)
{
    ZSTD_CCtx *zstd = ZSTD_createCCtx();

    if (zstd == NULL) {
        return fault_set(fault, "out of memory");
    }
    ZSTD_CCtx_setParameter(zstd, ZSTD_c_compressionLevel, COMPRESSION_LEVEL);
    ZSTD_CCtx_setParameter(zstd, ZSTD_c_checksumFlag, 1);
    int rc = from.fd >= 0
                 ? compress_file(zstd, from.fd, watch, to, fault)
                 : compress_part(zstd, (ZSTD_inBuffer){from.memory->base, from.memory->len, 0},
                                 true, to, fault);
    ZSTD_freeCCtx(zstd);
    return rc;
}

static bool is_public_key(const char *recipient)
{
    return (strncmp(recipient, "age1", 4) == 0 || strncmp(recipient, "ssh-", 4) == 0) &&
           access(recipient, F_OK) != 0;
}

int packed_write(struct packed_content from, const struct packed_watch *watch,
                 const struct packed_recipients *recipients, int out, struct fault *fault)
{
    const char *argv[2 * PACKED_RECIPIENTS_MAX + 2] = {"age"};
    struct child age;
    int ends[2];

    if (recipients->n == 0) {
        return compress_content(from, watch, out, fault);
    }
    for (size_t i = 0; i < recipients->n; i++) {
        argv[2 * i + 1] = is_public_key(recipients->keys[i]) ? "-r" : "-R";
        argv[2 * i + 2] = recipients->keys[i];
    }
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return fault_set(fault, "cannot run age: %s", strerror(errno));
    }
    int started = child_start(&age, "age", argv, ends[0], out, fault);
    close(ends[0]);
    int rc = started == 0 ? compress_content(from, watch, ends[1], fault) : -1;
    close(ends[1]);
    /* If both the compression and age fail, age's fault wins, because age closing the pipe is what
     * made the write fail. */
    return started != 0 || child_wait(&age, fault) != 0 ? -1 : rc;
}

static int deliver(struct packed_content to, const uint8_t *data, size_t len, struct fault *fault)
{
    if (to.fd >= 0) {
        return write_all(to.fd, data, len, fault);
    }
    if (len > to.memory_max - to.memory->len) {
        return fault_set(fault, "it holds more than %zu bytes", to.memory_max);
    }
    bytes_append(to.memory, data, len);
    return 0;
}

/* A packed file that is being read. The offset of `fd` gives the progress. That also works while
 * age reads the file, because a child shares the offset. */
struct source {
    int fd;
    uint64_t bytes;
    struct stage_meter *meter; /* or NULL */
};

/* Returns 0, or -1 with the fault. Returns 1, also with a fault, if the input ends within the zstd
 * frame: the cause may then be that age has failed. */
static int decompress(ZSTD_DCtx *zstd, const struct source *file, int from,
                      struct packed_content to, struct fault *fault)
{
    uint8_t packed[CHUNK_BYTES], plain[CHUNK_BYTES];
    size_t wanted = 1;
    ssize_t n;

    while ((n = read(from, packed, sizeof packed)) > 0) {
        if (file->meter != NULL && file->meter->is_shown) {
            stage_meter_show(file->meter, (uint64_t)lseek(file->fd, 0, SEEK_CUR), file->bytes);
        }
        /* zstd consumes a frame's last byte only after it has delivered all output, so no flush is
         * needed after this loop. */
        for (ZSTD_inBuffer in = {packed, (size_t)n, 0}; in.pos < in.size;) {
            ZSTD_outBuffer out = {plain, sizeof plain, 0};

            wanted = ZSTD_decompressStream(zstd, &out, &in);
            if (ZSTD_isError(wanted)) {
                return fault_set(fault, "it is corrupt (%s)", ZSTD_getErrorName(wanted));
            }
            if (deliver(to, plain, out.pos, fault) != 0) {
                return -1;
            }
        }
    }
    if (n < 0) {
        return fault_set(fault, "cannot read: %s", strerror(errno));
    }
    fault_set(fault, "it is truncated");
    return wanted > 0;
}

static int decrypt(ZSTD_DCtx *zstd, const struct source *file, const char *identity,
                   struct packed_content to, struct fault *fault)
{
    const char *const argv[] = {"age", "--decrypt", "--identity", identity, NULL};
    struct fault secondary;
    struct child age;
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0) {
        return fault_set(fault, "cannot run age: %s", strerror(errno));
    }
    int started = child_start(&age, "age", argv, file->fd, ends[1], fault);
    close(ends[1]);
    int rc = started == 0 ? decompress(zstd, file, ends[0], to, fault) : -1;
    close(ends[0]);
    /* If decompress has failed by itself, keep its fault: age would only report the closed pipe. */
    return started != 0 || child_wait(&age, rc < 0 ? &secondary : fault) != 0 ? -1 : rc;
}

int packed_read_watched(const char *path, const char *identity, struct packed_content to,
                        struct stage_meter *meter, struct fault *fault)
{
    struct source file = {.fd = open(path, O_RDONLY | O_CLOEXEC), .meter = meter};
    struct stat status;

    if (file.fd < 0) {
        return fault_set(fault, "cannot open it: %s", strerror(errno));
    }
    file.bytes = fstat(file.fd, &status) == 0 ? (uint64_t)status.st_size : 0;
    ZSTD_DCtx *zstd = ZSTD_createDCtx();
    int rc = zstd == NULL       ? fault_set(fault, "out of memory")
             : identity == NULL ? decompress(zstd, &file, file.fd, to, fault)
                                : decrypt(zstd, &file, identity, to, fault);
    ZSTD_freeDCtx(zstd);
    close(file.fd);
    return rc == 0 ? 0 : -1;
}

int packed_read(const char *path, const char *identity, struct packed_content to,
                struct fault *fault)
{
    return packed_read_watched(path, identity, to, NULL, fault);
}
