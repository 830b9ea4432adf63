/* Mounts a file over itself with FUSE, so that it behaves as on a distant volume and a host with
 * little memory. Each read that misses the page cache takes DELAY_US, and any number can wait at
 * once. Beyond CACHE_BYTES, what was read first is dropped from the page cache. Writes are not
 * slowed.
 *
 * It prints a line when the file is mounted, and ends at SIGTERM. It needs root.
 *
 * usage: slow_file FILE CACHE_BYTES DELAY_US */
#define FUSE_USE_VERSION  312
#define _FILE_OFFSET_BITS 64 /* NOLINT(bugprone-reserved-identifier) */

#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { PAGE_BYTES = 4096, READS_AT_ONCE = 128, ATTRIBUTES_VALID_S = 3600 };

struct range {
    off_t offset, len;
};

struct slow_file {
    int fd;
    useconds_t delay_us;
    struct fuse_session *session;

    pthread_mutex_t lock; /* guards the rest */
    struct range *cached; /* a ring, oldest first */
    size_t capacity, n_added, n_dropped;
    off_t free_bytes;
};

static void on_init(void *context, struct fuse_conn_info *connection)
{
    (void)context;
    connection->want &= ~(unsigned)FUSE_CAP_AUTO_INVAL_DATA; /* a write would empty the cache */
    connection->max_background = connection->congestion_threshold = READS_AT_ONCE;
}

static void on_getattr(fuse_req_t request, fuse_ino_t inode, struct fuse_file_info *info)
{
    const struct slow_file *file = fuse_req_userdata(request);
    struct stat attributes;

    (void)inode;
    (void)info;
    if (fstat(file->fd, &attributes) != 0) {
        fuse_reply_err(request, errno);
    } else {
        fuse_reply_attr(request, &attributes, ATTRIBUTES_VALID_S);
    }
}

static void on_setattr(fuse_req_t request, fuse_ino_t inode, struct stat *wanted, int which,
                       struct fuse_file_info *info)
{
    const struct slow_file *file = fuse_req_userdata(request);

    if ((which & FUSE_SET_ATTR_SIZE) != 0 && ftruncate(file->fd, wanted->st_size) != 0) {
        fuse_reply_err(request, errno);
    } else {
        on_getattr(request, inode, info);
    }
}

static void on_open(fuse_req_t request, fuse_ino_t inode, struct fuse_file_info *info)
{
    (void)inode;
    info->keep_cache = 1;
    fuse_reply_open(request, info);
}

static void note_cached(struct slow_file *file, struct range added)
{
    pthread_mutex_lock(&file->lock);
    file->cached[file->n_added++ % file->capacity] = added;
    file->free_bytes -= added.len;
    while (file->free_bytes < 0) {
        const struct range oldest = file->cached[file->n_dropped++ % file->capacity];

        file->free_bytes += oldest.len;
        pthread_mutex_unlock(&file->lock);
        fuse_lowlevel_notify_inval_inode(file->session, FUSE_ROOT_ID, oldest.offset, oldest.len);
        pthread_mutex_lock(&file->lock);
    }
    pthread_mutex_unlock(&file->lock);
}

static void on_read(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset,
                    struct fuse_file_info *info)
{
    struct slow_file *file = fuse_req_userdata(request);
    struct fuse_bufvec data = FUSE_BUFVEC_INIT(size);

    (void)inode;
    (void)info;
    data.buf[0].flags = FUSE_BUF_IS_FD | FUSE_BUF_FD_SEEK;
    data.buf[0].fd = file->fd;
    data.buf[0].pos = offset;
    usleep(file->delay_us);
    fuse_reply_data(request, &data, 0);
    note_cached(file, (struct range){offset, size < PAGE_BYTES ? PAGE_BYTES : (off_t)size});
}

static void on_write(fuse_req_t request, fuse_ino_t inode, const char *data, size_t size,
                     off_t offset, struct fuse_file_info *info)
{
    const struct slow_file *file = fuse_req_userdata(request);
    const ssize_t written = pwrite(file->fd, data, size, offset);

    (void)inode;
    (void)info;
    if (written < 0) {
        fuse_reply_err(request, errno);
    } else {
        fuse_reply_write(request, (size_t)written);
    }
}

static void on_fsync(fuse_req_t request, fuse_ino_t inode, int data_only,
                     struct fuse_file_info *info)
{
    const struct slow_file *file = fuse_req_userdata(request);

    (void)inode;
    (void)data_only;
    (void)info;
    fuse_reply_err(request, fsync(file->fd) == 0 ? 0 : errno);
}

static bool serve(struct slow_file *file, const char *path)
{
    struct fuse_loop_config *loop = fuse_loop_cfg_create();
    bool is_mounted = fuse_set_signal_handlers(file->session) == 0 &&
                      fuse_session_mount(file->session, path) == 0;

    if (is_mounted) {
        puts("mounted");
        fflush(stdout);
        fuse_loop_cfg_set_max_threads(loop, READS_AT_ONCE);
        fuse_session_loop_mt(file->session, loop);
        fuse_session_unmount(file->session);
    }
    fuse_loop_cfg_destroy(loop);
    return is_mounted;
}

int main(int argc, char **argv)
{
    static const struct fuse_lowlevel_ops operations = {
        .init = on_init,
        .getattr = on_getattr,
        .setattr = on_setattr,
        .open = on_open,
        .read = on_read,
        .write = on_write,
        .fsync = on_fsync,
    };

    if (argc != 4) {
        fprintf(stderr, "usage: slow_file FILE CACHE_BYTES DELAY_US\n");
        return 2;
    }
    struct slow_file file = {.fd = open(argv[1], O_RDWR | O_CLOEXEC),
                             .delay_us = (useconds_t)strtoul(argv[3], NULL, 10),
                             .lock = PTHREAD_MUTEX_INITIALIZER,
                             .free_bytes = strtoll(argv[2], NULL, 10)};
    struct fuse_args no_options = FUSE_ARGS_INIT(1, argv);

    if (file.fd < 0) {
        perror(argv[1]);
        return 1;
    }
    prctl(PR_SET_TIMERSLACK, 1); /* by default, Linux adds up to 50 us to a sleep */
    file.capacity = (size_t)file.free_bytes / PAGE_BYTES + READS_AT_ONCE + 1;
    file.cached = calloc(file.capacity, sizeof *file.cached);
    file.session = fuse_session_new(&no_options, &operations, sizeof operations, &file);
    const bool has_served = file.cached != NULL && file.session != NULL && serve(&file, argv[1]);

    free(file.cached);
    return has_served ? 0 : 1;
}
