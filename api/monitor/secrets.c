/* Tries this node's secret box keys on the stored secrets; secrets.h has the contract.
 *
 * A node that lacks a key still runs, but fails the requests that need a secret under that key.
 * Trying every secret shows the gap before such a request does: in the monitor, before an old key
 * is removed, and before a planned restore.
 *
 * A secret's plain text is wiped as soon as its visit returns. A dialect's RSA public key is stored
 * unencrypted, and is skipped. The secrets are read in pages, so a walk is no snapshot, and may
 * miss a secret that is stored while it runs.
 *
 * Not every secret is required. The secret of a disabled key and a dialect's previous secret are
 * visited too, and count for the key that decrypts them. But if no key does, they neither count as
 * undecryptable nor stop a restore. */
#include "api/monitor/secrets.h"

#include <sodium.h>
#include <stdio.h>

#include "api/dialect/endpoints.h"
#include "statemachine/machine.h"

struct walk {
    const struct keyring *keyring;
    const struct endpoints *endpoints;
    secret_visit_fn *visit;
    void *context;
};

static bool is_encrypted(const struct walk *walk, const struct stored_secret *stored)
{
    const struct dialect *dialect = endpoints_dialect(walk->endpoints, stored->dialect);

    return stored->value.len > 0 && (dialect == NULL || dialect->algorithm != KEY_RSA_SHA256);
}

static int visit_one(const struct walk *walk, enum secret_kind kind, struct stored_secret stored)
{
    struct opened_secret secret = {kind, .stored = stored};
    char plain[DIALECT_KEY_MAX];
    int len = secret_decrypt(walk->keyring, stored.value, plain, sizeof plain, &secret.key_index);

    secret.decrypted = len >= 0;
    secret.plain = (struct slice){plain, secret.decrypted ? (size_t)len : 0};
    int rc = walk->visit(&secret, walk->context);

    sodium_memzero(plain, sizeof plain);
    return rc;
}

/* Visits the secrets of one page, and returns as a secret_visit_fn does. `after` receives the
 * page's last owner, at which the next page starts; it is empty after an empty page. */
static int visit_page(const struct walk *walk, enum secret_kind kind, struct slice page,
                      char after[static ID_MAX + 1])
{
    int rc = 0;

    after[0] = '\0';
    for (struct cursor in = cursor_of(page.base, page.len); rc == 0 && in.left > 0 && !in.failed;) {
        struct stored_secret stored = stored_secret_take(&in);

        snprintf(after, ID_MAX + 1, "%.*s", (int)stored.owner.len, stored.owner.base);
        rc = is_encrypted(walk, &stored) ? visit_one(walk, kind, stored) : 0;
    }
    return rc;
}

int secrets_visit(const struct api *api, const struct shard_call *call, unsigned shard,
                  enum ticket_kind kind, secret_visit_fn *visit, void *context)
{
    const struct walk walk = {api->keyring, api->endpoints, visit, context};
    struct bytes page = {0};
    int rc = 0;

    for (enum secret_kind of = 0; rc == 0 && of < SECRET_KINDS; of++) {
        char after[ID_MAX + 1] = "";

        do {
            const struct query q = {QUERY_SECRETS, .name = slice_of(after), .seq = of};

            bytes_clear(&page);
            rc = shard_query(call, shard, kind, &q, &page) != 0
                     ? -1
                     : visit_page(&walk, of, slice_of_bytes(&page), after);
        } while (rc == 0 && after[0] != '\0');
    }
    bytes_release(&page);
    return rc < 0 ? -1 : 0;
}

static int count(const struct opened_secret *secret, void *context)
{
    struct secret_counts *counts = context;
    struct slice owner = secret->stored.owner;

    if (secret->decrypted) {
        counts->by_key[secret->key_index]++;
    } else if (secret->stored.required && counts->undecryptable++ == 0) {
        snprintf(counts->first_undecryptable, sizeof counts->first_undecryptable, "%s %.*s",
                 secret->kind == SECRET_OF_KEY ? "key" : "the dialect of", (int)owner.len,
                 owner.base);
    }
    return 0;
}

int secrets_count(const struct api *api, const struct shard_call *call, unsigned shard,
                  enum ticket_kind kind, struct secret_counts *counts)
{
    *counts = (struct secret_counts){0};
    return secrets_visit(api, call, shard, kind, count, counts);
}

int secrets_check_state(struct machine *m, const struct keyring *ring,
                        const struct dialect *const *dialects, struct fault *fault)
{
    struct endpoints *endpoints = endpoints_new(dialects);
    struct secret_counts counts = {0};
    const struct walk walk = {ring, endpoints, count, &counts};
    char after[ID_MAX + 1] = "";
    int rc = 0;

    for (enum secret_kind of = 0; rc == 0 && of < SECRET_KINDS; of += after[0] == '\0') {
        struct bytes query = {0}, encoded = {0};
        struct answer answer;
        bool broken = false;

        query_encode(&(struct query){QUERY_SECRETS, .name = slice_of(after), .seq = of}, &query);
        rc = machine_query(m, query.base, query.len, &encoded, &broken, fault) != 0 ||
                     answer_decode(encoded.base, encoded.len, &answer, fault) != 0
                 ? -1
                 : visit_page(&walk, of, answer.payload, after);
        bytes_release(&query);
        bytes_release(&encoded);
    }
    endpoints_free(endpoints);
    return rc != 0 || counts.undecryptable == 0
               ? rc
               : fault_set(fault,
                           "no secret box key decrypts the secret of %s; nothing was done. Add the "
                           "key that the cluster had at that point",
                           counts.first_undecryptable);
}
