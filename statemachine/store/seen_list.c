#include "statemachine/store/seen_list.h"

#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/base/crc64.h"
#include "statemachine/store/seen.h"

enum {
    HASH_BYTES_KEPT = 5,
    RECORD_BYTES = SEEN_LIST_RECORD_BYTES,
    FINGERPRINT_RECORDS = 16,
    NUMBER_BYTES = 8,
    HEAD_BYTES = CHANGES_HASH_KEY_BYTES + 8,
};

static int damaged(struct fault *fault, const char *how)
{
    return fault_set(
        fault,
        "state: the list of known ids is damaged (%s); replace this node, or restore a backup",
        how);
}

/* ---- writing ---- */

static void add_hash(struct bytes *hashes, uint64_t hash)
{
    uint8_t le[sizeof hash];

    store_le64(le, hash);
    bytes_append(hashes, le, HASH_BYTES_KEPT);
}

/* Number `n`, in the place that was reserved for it. */
static struct slice add_number(struct bytes *numbers, uint64_t n)
{
    uint64_t be = htobe64(n);
    struct slice key = {(const char *)numbers->base + numbers->len, sizeof be};

    bytes_append(numbers, &be, sizeof be);
    return key;
}

/* Inserts the list's records, keeping the writes sorted by table. */
static void add_records(struct seen_list *l, const uint8_t *hash_key, struct store_write **writes,
                        size_t *n)
{
    size_t records = (l->hashes.len + RECORD_BYTES - 1) / RECORD_BYTES, i;
    struct store_write *all = xreallocarray(*writes, *n + 1 + records, sizeof *all);
    size_t to = *n;

    while (to > 0 && all[to - 1].table > TABLE_SEEN) {
        to--;
    }
    memmove(&all[to + 1 + records], &all[to], (*n - to) * sizeof *all);
    *n += 1 + records;
    bytes_clear(&l->numbers);
    bytes_reserve(&l->numbers, (1 + records) * NUMBER_BYTES);
    bytes_clear(&l->head);
    bytes_append(&l->head, hash_key, CHANGES_HASH_KEY_BYTES);
    bytes_append_u64(&l->head, l->n + records);
    all[to++] = (struct store_write){
        TABLE_SEEN, add_number(&l->numbers, 0), {(const char *)l->head.base, l->head.len}};
    for (i = 0; i < records; i++) {
        size_t at = i * RECORD_BYTES, left = l->hashes.len - at;

        all[to++] = (struct store_write){
            TABLE_SEEN,
            add_number(&l->numbers, l->n + 1 + i),
            {(const char *)l->hashes.base + at, left < RECORD_BYTES ? left : RECORD_BYTES}};
    }
    l->written = l->n + records;
    *writes = all;
}

void seen_list_write(struct seen_list *l, const uint8_t *hash_key, const struct changes *set,
                     struct store_write **writes, size_t *n)
{
    size_t i, of_table;
    enum store_table t;

    l->written = l->n;
    bytes_clear(&l->hashes);
    for (t = 0; t < TABLE_COUNT; t++) {
        struct change *const *list = changes_of(set, t, &of_table);

        for (i = 0; seen_has_filter(t) && i < of_table; i++) {
            add_hash(&l->hashes, changes_hash(hash_key, t, change_key(list[i])));
        }
    }
    if (l->hashes.len > 0) {
        add_records(l, hash_key, writes, n);
    }
}

void seen_list_written(struct seen_list *l)
{
    l->n = l->written;
}

/* ---- reading ---- */

struct reading {
    bool (*take)(void *context, uint64_t hash);
    void *context;
    uint64_t next, n; /* the number of the next record, and of the last one */
    const char *wrong;
};

static const char *take_head(struct reading *r, struct slice value)
{
    if (value.len != HEAD_BYTES) {
        return "its first record";
    }
    r->n = load_le64((const uint8_t *)value.base + CHANGES_HASH_KEY_BYTES);
    return NULL;
}

static bool take_record(void *context, struct slice key, struct slice value)
{
    struct reading *r = context;
    uint64_t number;
    size_t at;

    memcpy(&number, key.base, key.len < sizeof number ? key.len : sizeof number);
    if (key.len != sizeof number || be64toh(number) != r->next) {
        r->wrong = "a record is missing";
    } else if (r->next++ == 0) {
        r->wrong = take_head(r, value);
    } else if (value.len == 0 || value.len % HASH_BYTES_KEPT != 0) {
        r->wrong = "a record of a wrong size";
    } else {
        for (at = 0; at < value.len; at += HASH_BYTES_KEPT) {
            uint8_t le[sizeof(uint64_t)] = {0};

            memcpy(le, value.base + at, HASH_BYTES_KEPT);
            if (!r->take(r->context, load_le64(le))) {
                return false;
            }
        }
    }
    return r->wrong == NULL;
}

static int get_record(const struct store *store, uint64_t number, struct slice *value,
                      struct fault *fault)
{
    const uint64_t be = htobe64(number);
    int rc = store->get(store->impl, TABLE_SEEN, (struct slice){(const char *)&be, sizeof be},
                        value, fault);

    return rc == 0 ? damaged(fault, "a record is missing") : rc;
}

/* As the store's `each`, but from the head it goes on behind record `skip`. */
static int read_end(const struct store *store, uint64_t skip, struct reading *r,
                    struct fault *fault)
{
    do {
        const uint64_t be = htobe64(r->next);
        struct slice value;

        if (get_record(store, r->next, &value, fault) != 1) {
            return -1;
        }
        if (!take_record(r, (struct slice){(const char *)&be, sizeof be}, value)) {
            return 0;
        }
        r->next = r->next > skip ? r->next : skip + 1;
    } while (r->next <= r->n);
    return 1;
}

int seen_list_read(const struct store *store, uint64_t skip,
                   bool (*take)(void *context, uint64_t hash), void *context, struct fault *fault)
{
    struct reading r = {.take = take, .context = context};
    int rc = skip > 0 ? read_end(store, skip, &r, fault)
                      : store->each(store->impl, TABLE_SEEN, take_record, &r, fault);

    if (r.wrong == NULL && rc == 1 && r.next > 0 && r.next != r.n + 1) {
        r.wrong = "its last records are missing";
    }
    return r.wrong != NULL ? damaged(fault, r.wrong) : rc;
}

int seen_list_fingerprint(const struct store *store, const uint8_t *hash_key, uint64_t n,
                          uint64_t *fingerprint, struct fault *fault)
{
    struct slice value;

    *fingerprint = crc64(0, hash_key, CHANGES_HASH_KEY_BYTES);
    for (uint64_t back = 0; back < n && back < FINGERPRINT_RECORDS; back++) {
        if (get_record(store, n - back, &value, fault) != 1) {
            return -1;
        }
        *fingerprint = crc64(*fingerprint, value.base, value.len);
    }
    return 0;
}

/* ---- opening ---- */

/* Of a store of before there was a list. */
struct making {
    struct seen_list *list;
    const uint8_t *hash_key;
    enum store_table table;
};

static bool take_key(void *context, struct slice key, struct slice value)
{
    struct making *m = context;

    (void)value;
    add_hash(&m->list->hashes, changes_hash(m->hash_key, m->table, key));
    return true;
}

static int make(struct seen_list *l, const struct store *store, const uint8_t *hash_key,
                struct fault *fault)
{
    struct store_write *writes = NULL;
    enum store_table t;
    size_t n = 0;
    int rc = 0;

    for (t = 0; t < TABLE_COUNT && rc >= 0; t++) {
        struct making m = {l, hash_key, t};

        rc = seen_has_filter(t) ? store->each(store->impl, t, take_key, &m, fault) : 0;
    }
    if (rc < 0 || l->hashes.len == 0) {
        return rc < 0 ? -1 : 0;
    }
    add_records(l, hash_key, &writes, &n);
    rc = store->commit(store->impl, writes, n, fault);
    free(writes);
    if (rc != 0) {
        return -1;
    }
    seen_list_written(l);
    seen_list_close(l); /* five bytes for each id; what commits need is far less */
    return store->renew(store->impl, fault);
}

int seen_list_open(struct seen_list *l, const struct store *store,
                   uint8_t hash_key[CHANGES_HASH_KEY_BYTES], struct fault *fault)
{
    static const char first[NUMBER_BYTES] = {0};
    struct slice head;
    int rc;

    *l = (struct seen_list){0};
    rc = store->get(store->impl, TABLE_SEEN, (struct slice){first, sizeof first}, &head, fault);
    if (rc == 0 && store->commit != NULL) {
        return make(l, store, hash_key, fault);
    }
    if (rc != 1) {
        return rc;
    }
    if (head.len != HEAD_BYTES) {
        return damaged(fault, "its first record");
    }
    memcpy(hash_key, head.base, CHANGES_HASH_KEY_BYTES);
    l->n = load_le64((const uint8_t *)head.base + CHANGES_HASH_KEY_BYTES);
    return 0;
}

void seen_list_close(struct seen_list *l)
{
    bytes_release(&l->hashes);
    bytes_release(&l->numbers);
    bytes_release(&l->head);
}
