#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <zstd.h>

#include "tests/replay/replay.h"

enum { CHUNK_BYTES = 1 << 16, CONTENT_MAX_BYTES = 1 << 30 };

[[noreturn]] static void refuse(const char *path, const char *why)
{
    fprintf(stderr, "replay: %s: %s\n", path, why);
    exit(2);
}

void log_read_file(const char *path, struct bytes *content)
{
    struct bytes packed = {0};
    FILE *file = fopen(path, "rb");

    if (file == NULL) {
        refuse(path, "cannot open the file");
    }
    while (!feof(file) && !ferror(file)) {
        packed.len += fread(bytes_room(&packed, CHUNK_BYTES), 1, CHUNK_BYTES, file);
    }
    fclose(file);
    unsigned long long len = ZSTD_getFrameContentSize(packed.base, packed.len);

    if (len == 0 || len > CONTENT_MAX_BYTES ||
        ZSTD_decompress(bytes_room(content, len), len, packed.base, packed.len) != len) {
        refuse(path, "not a complete zstd frame of 1 byte to 1 GiB");
    }
    content->len += len;
    bytes_release(&packed);
}

static void read_input(struct log *log, struct event *e)
{
    e->time_ms = log->time_ms + cursor_u64(&log->rest);
    e->input.len = cursor_u32(&log->rest);
    e->input.base = (const char *)cursor_take(&log->rest, e->input.len);
}

bool log_next(struct log *log, struct event *e)
{
    struct cursor *in = &log->rest;

    if (in->left == 0) {
        return false;
    }
    uint8_t kind = cursor_u8(in);

    *e = (struct event){.kind = (enum event_kind)(kind & ~EVENT_NEW_EDGE),
                        .new_edge = (kind & EVENT_NEW_EDGE) != 0};
    switch (e->kind) {
    case EVENT_COMMAND:
        read_input(log, e);
        e->verdict = cursor_u16(in);
        e->hash = cursor_u32(in);
        e->records = cursor_u32(in);
        e->head_hash = cursor_u16(in);
        log->time_ms = e->time_ms;
        log->command++;
        break;
    case EVENT_QUERY:
        read_input(log, e);
        e->hash = cursor_u32(in);
        break;
    case EVENT_STATE:
        e->head = cursor_take(in, MACHINE_CHECK_BYTES);
        e->digest = cursor_take(in, HASH_BYTES);
        break;
    case EVENT_END:
        break;
    default:
        refuse(log->file, "unknown kind of event");
    }
    if (in->failed) {
        refuse(log->file, "a log ends inside an event");
    }
    return true;
}

bool log_stays_in_entry(bool in_entry, const struct event *e)
{
    return e->kind == EVENT_COMMAND || (in_entry && e->kind != EVENT_END);
}

bool log_report(const struct log *log, const struct event *e, const char *format, ...)
{
    struct command c;
    struct query q;
    struct fault ignored;
    va_list args;

    printf("%s, log %u, ", log->file, log->number);
    if (e->kind == EVENT_COMMAND) {
        bool known = command_decode(e->input.base, e->input.len, &c, &ignored) == 0;

        printf("command %u (%s): ", log->command, known ? command_type_name(c.type) : "unreadable");
    } else if (e->kind == EVENT_QUERY &&
               query_decode(e->input.base, e->input.len, &q, &ignored) == 0) {
        printf("query of type %u after command %u: ", q.type, log->command);
    } else {
        printf("after command %u: ", log->command);
    }
    va_start(args, format);
    vprintf(format, args);
    va_end(args);
    printf("\n");
    return false;
}
