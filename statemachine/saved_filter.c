/* Saves and loads a copy of the Bloom filter of ids; saved_filter.h has the contract.
 *
 * The copy's header names a checkpoint by its chain head, and by a fingerprint of its list of id
 * hashes. The store must have both. The filter's lines are copied while the main loop goes on
 * adding ids. That is safe, because every id of the checkpoint was in the filter before the copying
 * began, and an extra bit only costs a lookup. For the same reason, a copy that turns out to be
 * damaged halfway does no harm with the lines that were already merged. */
#include "statemachine/saved_filter.h"

#include <sys/param.h>

#include "statemachine/base/crc64.h"
#include "statemachine/machine_private.h"

enum {
    PART_LINES = (256 << 10) / SEEN_LINE_BYTES,
    PART_BYTES = PART_LINES * SEEN_LINE_BYTES + sizeof(uint64_t), /* with its checksum */
    /* A new copy is due once the unsaved end of the list exceeds the filter's size divided by
     * this. */
    UNSAVED_SHARE = 16,
};

/* Change it with any change to the header, or to the bits that seen.c gives a hash. */
#define MAGIC UINT64_C(0x31736469726f6c66)

/* In the host's byte order, like the store. */
struct header {
    uint64_t magic, n_lines, records, fingerprint;
    uint8_t head[MACHINE_CHECK_BYTES];
    uint64_t crc;
};

void saved_filter_open(struct machine *m)
{
    struct layers *l = &m->state.layers;
    struct fault ignored; /* whoever needs a damaged record meets the fault again */
    struct header h;
    uint64_t fingerprint;

    if (seen_may_read(&l->seen) && m->options.read_filter != NULL &&
        m->options.read_filter(m->options.filter_context, 0, &h, sizeof h) && h.magic == MAGIC &&
        h.crc == crc64(0, &h, offsetof(struct header, crc)) && h.records <= l->listed &&
        seen_list_fingerprint(&l->store, l->hash_key, h.records, &fingerprint, &ignored) == 0 &&
        fingerprint == h.fingerprint && machine_check(m, h.head, &ignored) == 0 &&
        seen_resize(&l->seen, h.n_lines)) {
        m->saved_filter = (struct saved_filter){.unread = true, .crc = h.crc, .records = h.records};
    }
}

uint64_t saved_filter_load(struct machine *m, const atomic_bool *stop)
{
    struct seen *seen = &m->state.layers.seen;
    struct saved_filter *saved = &m->saved_filter;
    struct bytes buffer = {0};
    uint8_t *part = bytes_room(&buffer, PART_BYTES);
    uint64_t crc = saved->crc, offset = sizeof(struct header);
    bool intact = saved->unread;

    for (size_t line = 0; intact && line < seen->next.n_lines; line += PART_LINES) {
        const size_t n = MIN(seen->next.n_lines - line, PART_LINES), len = n * SEEN_LINE_BYTES;

        intact = !*stop &&
                 m->options.read_filter(m->options.filter_context, offset, part, len + sizeof crc);
        crc = intact ? crc64(crc, part, len) : 0;
        intact = intact && crc == load_le64(part + len);
        if (intact) {
            seen_merge_lines(seen, line, n, part);
        }
        offset += PART_BYTES;
    }
    bytes_release(&buffer);
    if (!intact && !(saved->unread && *stop)) {
        *saved = (struct saved_filter){0};
    }
    return intact ? saved->records : 0;
}

bool saved_filter_is_due(const struct machine *m)
{
    const struct layers *l = &m->state.layers;
    const uint64_t records_a_filter = machine_filter_bytes(m) / SEEN_LIST_RECORD_BYTES;

    /* A list that is much smaller than the filter is read as quickly as a copy. */
    return machine_knows_ids(m) && l->listed > records_a_filter / 2 &&
           l->listed > m->saved_filter.records + records_a_filter / UNSAVED_SHARE;
}

/* The header describes the last checkpoint. Every id of that checkpoint was in the filter before
 * the checkpoint began, so the lines that are copied afterwards include all of them. */
static int make_header(struct machine *m, struct header *h, struct fault *fault)
{
    struct machine *view;

    if (machine_view(m, &view, fault) != 0) {
        return -1;
    }
    const struct layers *l = &view->state.layers;

    *h = (struct header){
        .magic = MAGIC, .n_lines = m->state.layers.seen.whole.n_lines, .records = l->listed};
    machine_head(view, h->head);
    int rc = seen_list_fingerprint(&l->store, l->hash_key, h->records, &h->fingerprint, fault);

    h->crc = crc64(0, h, offsetof(struct header, crc));
    machine_close(view);
    return rc;
}

int saved_filter_write(struct machine *m, bool (*append)(void *context, const void *, size_t),
                       void *context, struct fault *fault)
{
    struct header h;

    if (make_header(m, &h, fault) != 0) {
        return -1;
    }
    struct bytes buffer = {0};
    uint8_t *part = bytes_room(&buffer, PART_BYTES);
    bool written = append(context, &h, sizeof h);
    uint64_t crc = h.crc;

    for (size_t line = 0; written && line < h.n_lines; line += PART_LINES) {
        const size_t n = MIN(h.n_lines - line, PART_LINES), len = n * SEEN_LINE_BYTES;

        seen_copy_lines(&m->state.layers.seen, line, n, part);
        crc = crc64(crc, part, len);
        store_le64(part + len, crc);
        written = append(context, part, len + sizeof crc);
    }
    bytes_release(&buffer);
    if (written) {
        m->saved_filter.records = h.records;
    }
    return written;
}
