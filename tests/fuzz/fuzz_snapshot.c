/* Snapshot transfer frames, fed to a node that is both receiving and able to send.
 *
 * The input is a sequence of frames, each after a length byte. A zero length runs the event loop.
 * A transfer must leave either a file that matches the sender's checksum, or no file. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "consensus/snapshot/copy.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

constexpr int PEER = 2;

static const char snapshot[] = "snapshot";

struct host {
    bool ended, succeeded;
};

static void require(bool condition)
{
    if (!condition) {
        abort();
    }
}

static bool discard(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    (void)impl;
    require(peer == PEER && kind == FRAME_STATE && frame.base[0] == COPY_VERSION);
    return true;
}

static int write_state(void *context, int fd, struct fault *fault)
{
    (void)context;
    return write(fd, snapshot, sizeof snapshot) < 0 ? fault_set(fault, "cancelled") : 0;
}

static uint64_t state_bytes(void *context)
{
    (void)context;
    return sizeof snapshot;
}

static void on_fetched(void *context, bool ok)
{
    struct host *host = context;

    require(!host->ended);
    *host = (struct host){.ended = true, .succeeded = ok};
}

static void feed(struct copy *copy, uv_loop_t *loop, struct cursor in)
{
    while (in.left > 0) {
        size_t len = cursor_u8(&in);
        char *frame;

        len = len < in.left ? len : in.left;
        if (len == 0) {
            uv_run(loop, UV_RUN_NOWAIT);
            continue;
        }
        frame = malloc(len); /* of the exact size, so that ASan sees an overread */
        require(frame != NULL);
        memcpy(frame, cursor_take(&in, len), len);
        copy_frame(copy, PEER, (struct slice){frame, len});
        free(frame);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const atomic_bool never = false;
    char directory[] = "/tmp/florin-fuzz.XXXXXX", path[64];
    struct host host = {0};
    uv_loop_t loop;
    const struct copy_options options = {
        .loop = &loop,
        .transport = {.send = discard},
        .folder = directory,
        .file = "data.mdb",
        .write_state = write_state,
        .state_bytes = state_bytes,
        .room = state_bytes,
        .fetched = on_fetched,
        .context = &host,
    };
    struct copy *copy;

    require(signal(SIGPIPE, SIG_IGN) != SIG_ERR && mkdtemp(directory) != NULL &&
            uv_loop_init(&loop) == 0);
    snprintf(path, sizeof path, "%s/%s", directory, options.file);
    copy = copy_new(&options);
    copy_fetch(copy, PEER);
    feed(copy, &loop, cursor_of(data, size));
    copy_link(copy, PEER, false); /* fails the transfer unless it is complete */
    while (!host.ended) {
        uv_run(&loop, UV_RUN_ONCE);
    }
    if (host.succeeded) {
        struct copy_total total = copy_fetched_total(copy);

        require(copy_total_check(&total, path, &never) == 1 && unlink(path) == 0);
    }
    copy_close(copy, NULL, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    require(uv_loop_close(&loop) == 0 && rmdir(directory) == 0);
    return 0;
}
