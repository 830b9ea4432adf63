/* Lists the stored secrets of keys, or those of dialects, as ciphertext, so that a node can check
 * that it has the keys to decrypt them, and can find those that need encrypting anew. Nothing is
 * decrypted here. A disabled key's secret and a dialect's previous secret are listed as not
 * `required`. A dialect's value may be a public key, which is not encrypted.
 *
 * A page covers at most 256 owners, because queries run on the main loop, and has all secrets of
 * each of them. An owner without a secret still gets an item, with an empty value. So a page is
 * empty only at the end, and its last item always names the owner to continue after. */
#include "statemachine/queries/queries_secret.h"

#include "statemachine/state/state_dialect.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/dialect/secret.h"

constexpr int PAGE_ROWS = 256;

static int add_key(struct bytes *out, struct slice id, struct slice row, struct fault *fault)
{
    struct key key;

    if (key_decode(id, row, &key, fault) != 0) {
        return -1;
    }
    stored_secret_append(
        out, &(struct stored_secret){id, .value = key.sealed, .required = !key.disabled});
    return 0;
}

static int add_dialect(struct machine *m, struct slice principal, struct fault *fault)
{
    struct dialect_settings settings = {0};

    if (state_dialect(&m->state, principal, &settings, fault) < 0) {
        return -1;
    }
    struct stored_secret secret = {principal, settings.name, settings.key, .required = true};

    stored_secret_append(&m->records, &secret);
    if (settings.previous_key.len > 0) {
        secret.value = settings.previous_key;
        secret.required = false;
        stored_secret_append(&m->records, &secret);
    }
    for (unsigned i = LAUNCH_SECRET; i < LAUNCH_TEXTS; i++) {
        secret = (struct stored_secret){principal, .value = settings.launch.texts[i], true};
        if (secret.value.len > 0) {
            stored_secret_append(&m->records, &secret);
        }
    }
    return 0;
}

int query_secrets(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    bool keys = q->seq == SECRET_OF_KEY;
    struct slice name, row;
    struct scan scan;
    int rc = 0;

    scan_open_part(&scan, &m->state.layers, keys ? TABLE_KEY : TABLE_PRINCIPAL, slice_of(NULL),
                   q->name, PAGE_ROWS);
    for (unsigned n = 0; rc == 0 && n < PAGE_ROWS && m->records.len < PAYLOAD_MAX; n++) {
        rc = scan_next(&scan, &name, &row, fault);
        if (rc != 1) {
            break;
        }
        rc = keys ? add_key(&m->records, name, row, fault) : add_dialect(m, name, fault);
    }
    scan_close(&scan);
    a->payload = slice_of_bytes(&m->records);
    return rc;
}
