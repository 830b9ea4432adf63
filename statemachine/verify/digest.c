/* The digest of the whole state: equal on replicas that are at the same index. */
#include "statemachine/machine_private.h"

#include <sodium.h>

#include "statemachine/store/scan.h"

static void digest_part(crypto_generichash_state *hash, const void *data, size_t len)
{
    uint8_t le[4];
    int i;

    /* Lengths keep ("ab", "c") and ("a", "bc") apart. */
    for (i = 0; i < 4; i++) {
        le[i] = (uint8_t)(len >> (8 * i));
    }
    crypto_generichash_update(hash, le, sizeof le);
    crypto_generichash_update(hash, data, len);
}

static void begin_with_head(const struct machine *m, crypto_generichash_state *hash)
{
    const struct state *s = &m->state;
    struct bytes head;

    bytes_init(&head);
    bytes_append_u64(&head, m->applied.index);
    bytes_append_u64(&head, s->clock_ms);
    bytes_append_u64(&head, s->directory);
    bytes_append_u64(&head, s->seq);
    bytes_append(&head, s->hash, HASH_BYTES);
    bytes_append_u64(&head, s->actions.number);
    bytes_append(&head, s->actions.hash, HASH_BYTES);
    if (s->level > FEATURE_LEVEL_1) {
        bytes_append_u32(&head, s->level);
    }
    for (unsigned i = 0; i < s->n_resets; i++) {
        bytes_append_u64(&head, s->resets[i].seq);
        bytes_append_u64(&head, s->resets[i].to_ms);
    }
    bytes_append(&head, s->rewinds.base, s->rewinds.len);
    crypto_generichash_init(hash, NULL, 0, HASH_BYTES);
    digest_part(hash, head.base, head.len);
    bytes_release(&head);
}

/* Of all tables but two: meta says what the last checkpoint was, and what it stands for is taken
 * from the state itself; how the known ids are listed depends on when checkpoints were. */
int machine_digest(struct machine *m, uint8_t digest[HASH_BYTES], struct fault *fault)
{
    const struct state *s = &m->state;
    crypto_generichash_state hash;
    uint8_t t;

    begin_with_head(m, &hash);
    for (t = 0; t < TABLE_COUNT; t++) {
        /* An empty table of a later feature level leaves the digest unchanged. */
        bool tagged = t < TABLE_LEVEL_1_COUNT;
        struct scan scan;
        struct slice key, value;
        int rc;

        if (store_table_is(t, STORE_LOCAL)) {
            continue;
        }
        if (tagged) {
            digest_part(&hash, &t, 1);
        }
        scan_open(&scan, &s->layers, (enum store_table)t);
        while ((rc = scan_next(&scan, &key, &value, fault)) == 1) {
            if (!tagged) {
                digest_part(&hash, &t, 1);
                tagged = true;
            }
            digest_part(&hash, key.base, key.len);
            digest_part(&hash, value.base, value.len);
            scan_release(&scan);
        }
        scan_close(&scan);
        if (rc != 0) {
            return -1;
        }
    }
    crypto_generichash_final(&hash, digest, HASH_BYTES);
    return 0;
}

static int digest_table(const struct machine *m, enum store_table table, struct store_watch watch,
                        struct table_digest *out, struct fault *fault)
{
    enum { ROWS_PER_WATCH = 1024 };
    crypto_generichash_state hash;
    struct slice key, value;
    struct scan scan;
    int rc;

    crypto_generichash_init(&hash, NULL, 0, HASH_BYTES);
    scan_open(&scan, &m->state.layers, table);
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1) {
        digest_part(&hash, key.base, key.len);
        digest_part(&hash, value.base, value.len);
        scan_release(&scan);
        if (++out->rows % ROWS_PER_WATCH == 0 && watch.proceed != NULL &&
            !watch.proceed(watch.context)) {
            rc = fault_set(fault, "the digest was stopped");
            break;
        }
    }
    scan_close(&scan);
    crypto_generichash_final(&hash, out->digest, HASH_BYTES);
    return rc;
}

int machine_table_digests(struct machine *m, struct store_watch watch,
                          struct table_digest digests[TABLE_COUNT], struct fault *fault)
{
#define X(table, name, properties) name,
    static const char *const names[TABLE_COUNT] = {STORE_TABLES(X)};
#undef X
    crypto_generichash_state hash;

    for (enum store_table t = 0; t < TABLE_COUNT; t++) {
        digests[t] =
            (struct table_digest){.name = store_table_is(t, STORE_LOCAL) ? NULL : names[t]};
        if (digests[t].name != NULL && digest_table(m, t, watch, &digests[t], fault) != 0) {
            return -1;
        }
    }
    digests[TABLE_META] = (struct table_digest){.name = names[TABLE_META], .rows = 1};
    begin_with_head(m, &hash);
    crypto_generichash_final(&hash, digests[TABLE_META].digest, HASH_BYTES);
    return 0;
}
