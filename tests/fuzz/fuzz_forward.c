/* Fuzzes what one node forwards to another, what comes back, and the members and births that nodes
 * tell each other. The first byte chooses which. Built for libFuzzer. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "consensus/membership/births.h"
#include "consensus/replica/advertisement.h"
#include "consensus/replica/result_parts.h"
#include "consensus/membership/roster.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must(bool holds)
{
    if (!holds) {
        abort();
    }
}

static bool inside(struct slice s, const uint8_t *data, size_t size)
{
    return s.len == 0 ||
           ((const uint8_t *)s.base >= data && (const uint8_t *)s.base + s.len <= data + size);
}

/* What is taken as commands can be walked to its end, and holds what it says. */
static void look_at(const struct forward *f)
{
    struct cursor c = cursor_of(f->bytes.base, f->bytes.len);
    struct slice command;
    uint32_t n = 0;

    if (f->kind != TICKET_COMMANDS) {
        return;
    }
    while (frame_next(&c, &command)) {
        must(command.len > 0);
        n++;
    }
    must(!c.failed && n == f->n_commands);
}

/* News that are taken give the same bytes again. */
static void take_news(const uint8_t *data, size_t size)
{
    struct roster_news news;
    struct fault fault;
    struct bytes again;

    if (roster_news_decode((struct slice){(const char *)data, size}, &news, &fault) != 0) {
        return;
    }
    bytes_init(&again);
    roster_news_encode(&news, &again);
    must(again.len == size && memcmp(again.base, data, size) == 0);
    bytes_release(&again);
}

/* An accepted advertisement encodes to the start of its frame. The exception is the byte of flags
 * after a probe: it may be missing, and a later release may set more than its two low bits. */
static void take_advertisement(const uint8_t *data, size_t size)
{
    enum { POSITION_BYTES = 7 * 8 }; /* they follow the flags */
    struct advertisement a;
    struct bytes again;

    if (!advertisement_decode((struct slice){(const char *)data, size}, &a)) {
        return;
    }
    bytes_init(&again);
    advertisement_encode(&a, &again);
    const size_t position = a.probe.sent_us != 0 && a.health.position.known ? POSITION_BYTES : 0;
    const size_t exact = a.probe.sent_us != 0 ? again.len - position - 1 : again.len;

    must(exact <= size && memcmp(again.base, data, exact) == 0);
    must(exact == again.len || again.base[exact] == (exact < size ? data[exact] & 3 : 0));
    must(position == 0 ||
         (again.len <= size && memcmp(again.base + exact + 1, data + exact + 1, position) == 0));
    bytes_release(&again);
}

/* A complete result has the length that its last part states. */
static void take_parts(const uint8_t *data, size_t size)
{
    struct cursor parts = cursor_of(data, size);
    struct bytes result;
    struct slice part;

    bytes_init(&result);
    while (frame_next(&parts, &part)) {
        must(!result_parts_take(&result, part) ||
             result.len == load_le32((const uint8_t *)part.base));
    }
    bytes_release(&result);
}

/* ---- a disk that holds nothing and takes everything ---- */

static int nothing_open(void *impl, const char *name, int create)
{
    (void)impl;
    (void)name;
    return create ? 0 : -ENOENT;
}

static int nothing_done(void *impl, int handle)
{
    (void)impl;
    (void)handle;
    return 0;
}

static int nothing_cut(void *impl, int handle, int64_t size)
{
    (void)size;
    return nothing_done(impl, handle);
}

static int64_t nothing_written(void *impl, int handle, const void *data, size_t len, int64_t offset)
{
    (void)data;
    (void)offset;
    (void)nothing_done(impl, handle);
    return (int64_t)len;
}

static int nothing_renamed(void *impl, const char *from, const char *to)
{
    (void)impl;
    (void)from;
    (void)to;
    return 0;
}

static int nothing_synced(void *impl)
{
    (void)impl;
    return 0;
}

static const char *nowhere(void *impl)
{
    (void)impl;
    return "nowhere";
}

static bool lost(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    (void)impl;
    (void)peer;
    (void)kind;
    (void)frame;
    return false;
}

/* Two frames of one peer, cut in the middle: only a whole birth is taken, and who says another one
 * the second time is a stranger. */
static void take_births(const uint8_t *data, size_t size)
{
    enum { BIRTH_BYTES = 17 };
    struct disk disk = {.open = nothing_open,
                        .close = nothing_done,
                        .truncate = nothing_cut,
                        .write = nothing_written,
                        .sync = nothing_done,
                        .rename = nothing_renamed,
                        .sync_folder = nothing_synced,
                        .where = nowhere};
    struct slice first = {(const char *)data, size / 2};
    struct slice second = {(const char *)data + size / 2, size - size / 2};
    enum births_verdict verdict;
    struct births *b;
    struct fault fault;

    must(births_open(&b, &disk, (struct transport){.send = lost}, 0, NULL, &fault) == 0);
    verdict = births_take(b, 2, FRAME_ROOM, first);
    must(verdict == BIRTHS_PASS || first.len == BIRTH_BYTES);
    verdict = births_take(b, 2, FRAME_ROOM, second);
    must(verdict != BIRTHS_STRANGER ||
         (first.len == BIRTH_BYTES && second.len == BIRTH_BYTES &&
          memcmp(first.base + 1, second.base + 1, sizeof(uint64_t)) != 0));
    births_close(b);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    bool results = size > 0 && (data[0] & 1) != 0;
    struct forward_result r;
    struct forward f;
    struct cursor c, names = {0};
    struct fault fault;
    uint32_t count;

    if (size == 0) {
        return 0;
    }
    if (data[0] == 2) {
        take_news(data + 1, size - 1);
        return 0;
    }
    if (data[0] == 4) {
        take_births(data + 1, size - 1);
        return 0;
    }
    if (data[0] == 6) {
        take_advertisement(data + 1, size - 1);
        return 0;
    }
    if (data[0] == 8) {
        take_parts(data + 1, size - 1);
        return 0;
    }
    data++;
    size--;
    if (forward_begin((struct slice){(const char *)data, size}, &c, &count, &fault) != 0) {
        return 0;
    }
    if (!results) {
        forward_names(&c, count, &names);
    }
    while (count-- > 0) {
        if (results) {
            if (forward_result_next(&c, &r, &fault) != 1) {
                return 0;
            }
            must(inside(r.bytes, data, size) && r.status <= FORWARD_PART);
        } else {
            if (forward_next(&c, &names, &f, &fault) != 1) {
                return 0;
            }
            must(inside(f.bytes, data, size) && inside(f.name, data, size) &&
                 f.name.len <= TICKET_NAME_MAX && f.timeout_ms <= FORWARD_TIMEOUT_MAX_MS);
            look_at(&f);
        }
    }
    return 0;
}
