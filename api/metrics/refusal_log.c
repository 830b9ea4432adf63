/* Keeps a log of this node's recent refusals; refusal_log.h has the contract.
 *
 * The log is an aid, and no record. A restart empties it, and old entries are dropped, so a missing
 * entry proves nothing. Nor does an entry prove that a win is unpaid, because a later success does
 * not remove the entry. Staff must look the id up in the ledger before they pay.
 *
 * For each principal, the log keeps 200 owed requests, 50 owed requests that were denied, 70 bets,
 * 20 routine requests and 10 unauthenticated ones. A value is cut to 200 bytes, and a request's
 * fields to 2 KiB, so a search finds only what was kept.
 *
 * Two attempts share an entry if everything that is kept of them is equal, apart from the time, the
 * request id and the address. The entry has the request id and the address of the latest attempt
 * only.
 *
 * Owed requests are wins, rollbacks and payments. One is denied if `disabled`, `ip_allow`,
 * `rate_per_s` or an expired key has stopped it. Routine requests are failed reads, denied bets and
 * a gateway's ignored events. Only the first 1,024 principals that have a request refused get a
 * log. */
#include "api/metrics/refusal_log.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/http/network.h"
#include "api/metrics/principals.h"
#include "consensus/submit.h"
#include "statemachine/base/alloc.h"
#include "statemachine/types/texts.h"

enum { VALUE_BYTES_MAX = 200, FIELDS_BYTES_MAX = 2048, RESPONSE_RESERVE_BYTES = 256 };

/* Each principal has SLOTS entries. `starts` gives the first slot of each class. */
constexpr int SLOTS = 350;
static const unsigned starts[REFUSAL_CLASSES + 1] = {0, 200, 250, 320, 340, SLOTS};

struct entry {
    uint64_t order; /* grows with each attempt that this log sees */
    uint64_t at_ms, first_at_ms, count;
    char request_id[ID_MAX + 1], from[NETWORK_TEXT_MAX];
    size_t len;
    char facts[] __attribute__((counted_by(len)));
};

struct row {
    char principal[SHORT_ID_MAX + 1];
    struct entry *slots[SLOTS];
};

struct refusal_log {
    pthread_mutex_t lock;
    uint64_t order;
    unsigned n_rows;
    struct row *rows[PRINCIPAL_METRICS_MAX];
};

struct refusal_log *refusal_log_new(void)
{
    struct refusal_log *log = xcalloc(1, sizeof *log);

    pthread_mutex_init(&log->lock, NULL);
    return log;
}

void refusal_log_free(struct refusal_log *log)
{
    for (unsigned i = 0; i < log->n_rows; i++) {
        for (unsigned slot = 0; slot < SLOTS; slot++) {
            free(log->rows[i]->slots[slot]);
        }
        free(log->rows[i]);
    }
    pthread_mutex_destroy(&log->lock);
    free(log);
}

struct slice refusal_clip(struct slice value)
{
    if (value.len > VALUE_BYTES_MAX) {
        value.len = VALUE_BYTES_MAX;
        while (value.len > 0 && ((uint8_t)value.base[value.len] & 0xc0) == 0x80) {
            value.len--;
        }
    }
    return value;
}

void refusal_field_append(struct bytes *fields, struct refusal_field field)
{
    struct slice value = refusal_clip(field.value);
    size_t room = FIELDS_BYTES_MAX - (field.kind == KEPT_RESPONSE ? 0 : RESPONSE_RESERVE_BYTES);

    if (fields->len + 3 + field.name.len + value.len <= room) {
        bytes_append_u8(fields, (uint8_t)field.kind);
        text_append(fields, field.name);
        text_append(fields, value);
    }
}

bool refusal_field_take(struct cursor *in, struct refusal_field *field)
{
    field->kind = cursor_u8(in);
    field->name = text_take(in);
    field->value = text_take(in);
    return !in->failed;
}

static void encode_facts(const struct refusal *r, struct bytes *out)
{
    text_append(out, r->principal);
    bytes_append_u8(out, (uint8_t)r->role);
    bytes_append_u8(out, (uint8_t)r->class);
    text_append(out, r->call);
    bytes_append_u16(out, (uint16_t)r->status);
    text_append(out, r->code);
    frame_append(out, r->detail.base, r->detail.len);
    frame_append(out, r->fields.base, r->fields.len);
}

static bool decode_facts(struct refusal *r)
{
    struct cursor in = cursor_of(r->facts.base, r->facts.len);

    r->principal = text_take(&in);
    r->role = cursor_u8(&in);
    r->class = cursor_u8(&in);
    r->call = text_take(&in);
    r->status = cursor_u16(&in);
    r->code = text_take(&in);
    return frame_next(&in, &r->detail) && frame_next(&in, &r->fields);
}

/* NULL if the log has no room for another principal. */
static struct row *row_of(struct refusal_log *log, struct slice principal)
{
    for (unsigned i = 0; i < log->n_rows; i++) {
        if (slice_is(principal, log->rows[i]->principal)) {
            return log->rows[i];
        }
    }
    if (log->n_rows == PRINCIPAL_METRICS_MAX) {
        return NULL;
    }
    struct row *row = log->rows[log->n_rows++] = xcalloc(1, sizeof *row);

    snprintf(row->principal, sizeof row->principal, "%.*s", (int)principal.len, principal.base);
    return row;
}

/* Returns the class's entry with these facts. If there is none, makes a new entry in a free slot,
 * or else in place of the entry that was seen longest ago. */
static struct entry *entry_of(struct row *row, enum refusal_class class, struct slice facts)
{
    struct entry **oldest = &row->slots[starts[class]];

    for (struct entry **slot = oldest; slot < row->slots + starts[class + 1]; slot++) {
        if (*slot == NULL) { /* slots fill in order */
            oldest = slot;
            break;
        }
        if (slice_equal(facts, (struct slice){(*slot)->facts, (*slot)->len})) {
            return *slot;
        }
        if ((*slot)->order < (*oldest)->order) {
            oldest = slot;
        }
    }
    free(*oldest);
    *oldest = xcalloc(1, sizeof **oldest + facts.len);
    (*oldest)->len = facts.len;
    memcpy((*oldest)->facts, facts.base, facts.len);
    return *oldest;
}

void refusal_log_add(struct refusal_log *log, const struct refusal *r)
{
    struct bytes facts = {0};

    encode_facts(r, &facts);
    pthread_mutex_lock(&log->lock);
    struct row *row = row_of(log, r->principal);

    if (row != NULL) {
        struct entry *e = entry_of(row, r->class, slice_of_bytes(&facts));

        e->order = ++log->order;
        e->at_ms = r->at_ms;
        if (e->count == 0) {
            e->first_at_ms = r->at_ms;
        }
        e->count++;
        snprintf(e->request_id, sizeof e->request_id, "%.*s", (int)r->request_id.len,
                 r->request_id.base);
        snprintf(e->from, sizeof e->from, "%.*s", (int)r->from.len, r->from.base);
    }
    pthread_mutex_unlock(&log->lock);
    bytes_release(&facts);
}

void refusal_filter_encode(const struct refusal_filter *filter, struct bytes *out)
{
    text_append(out, filter->principal);
    text_append(out, filter->player);
    text_append(out, filter->id);
    bytes_append_u16(out, (uint16_t)filter->limit);
}

static bool matches(const struct entry *e, const struct refusal_filter *filter)
{
    struct refusal r = {.facts = {e->facts, e->len}};
    bool has_player = filter->player.len == 0;
    bool has_id = filter->id.len == 0 || slice_is(filter->id, e->request_id);
    struct refusal_field f;

    decode_facts(&r);
    for (struct cursor in = cursor_of(r.fields.base, r.fields.len); refusal_field_take(&in, &f);) {
        has_player |= f.kind == KEPT_PLAYER && slice_equal(f.value, filter->player);
        has_id |= (f.kind == KEPT_ID || f.kind == KEPT_ROUND) && slice_equal(f.value, filter->id);
    }
    return has_player && has_id;
}

struct match {
    const struct entry *entry;
};

static void find_matches(const struct row *row, const struct refusal_filter *filter,
                         struct bytes *found)
{
    if (filter->principal.len > 0 && !slice_is(filter->principal, row->principal)) {
        return;
    }
    for (unsigned slot = 0; slot < SLOTS; slot++) {
        if (row->slots[slot] != NULL && matches(row->slots[slot], filter)) {
            bytes_append(found, &(struct match){row->slots[slot]}, sizeof(struct match));
        }
    }
}

static int newest_first(const void *a, const void *b)
{
    uint64_t left = ((const struct match *)a)->entry->order;
    uint64_t right = ((const struct match *)b)->entry->order;

    return (left < right) - (left > right);
}

static void encode_entry(const struct entry *e, struct bytes *out)
{
    bytes_append_u64(out, e->at_ms);
    bytes_append_u64(out, e->first_at_ms);
    bytes_append_u64(out, e->count);
    text_append(out, slice_of(e->request_id));
    text_append(out, slice_of(e->from));
    frame_append(out, e->facts, e->len);
}

bool refusal_take(struct cursor *in, struct refusal *r)
{
    r->at_ms = cursor_u64(in);
    r->first_at_ms = cursor_u64(in);
    r->count = cursor_u64(in);
    r->request_id = text_take(in);
    r->from = text_take(in);
    return frame_next(in, &r->facts) && decode_facts(r);
}

void refusal_log_select(struct refusal_log *log, struct slice encoded, struct bytes *out)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);
    struct refusal_filter filter;
    struct bytes found = {0};

    filter.principal = text_take(&in);
    filter.player = text_take(&in);
    filter.id = text_take(&in);
    filter.limit = cursor_u16(&in);
    pthread_mutex_lock(&log->lock);
    for (unsigned i = 0; i < log->n_rows && !in.failed; i++) {
        find_matches(log->rows[i], &filter, &found);
    }
    struct match *list = (struct match *)(void *)found.base;
    size_t n = found.len / sizeof *list;

    if (n > 0) {
        qsort(list, n, sizeof *list, newest_first);
    }
    for (size_t i = 0; i < n && i < filter.limit; i++) {
        encode_entry(list[i].entry, out);
    }
    pthread_mutex_unlock(&log->lock);
    bytes_release(&found);
}
