/* Tells an operator who rotates the secret box key whether an old key can be removed.
 *
 * The nodes' keys come from each shard's roster, and the stored secrets are counted on each shard.
 * If an unsharded cluster has no roster and this node has at most one key, the survey covers no
 * other node. A key is `needed` if a node encrypts with the key, or a stored secret is encrypted
 * with it. In doubt, a key counts as needed too: while any surveyed node has not reported its keys,
 * or if this node lacks the key and has met a required secret that it cannot decrypt.
 *
 * The deployment is `consistent` if every needed key is on every surveyed node, and this node can
 * decrypt every required secret. The secret of a disabled API key and a dialect's previous secret
 * are not required. Such a secret makes its key needed only if this node can decrypt it.
 *
 * The survey covers only the running deployment. A key that is not `needed` must still be kept for
 * as long as any backup or archive from before the re-encryption is kept. */
#include "api/v1/secret_box/survey.h"

#include <stdio.h>

#include "api/monitor/roster.h"
#include "api/v1/shards/levels.h"
#include "statemachine/base/split.h"

static void add_members(struct survey *survey, unsigned shard, const struct shard_levels *levels,
                        struct roster *roster)
{
    for (unsigned i = 0; i < levels->n_members; i++) {
        const struct roster_node *entry = roster_find(roster, levels->members[i]);
        struct surveyed_node *node = &survey->nodes[survey->n_nodes++];

        *node = (struct surveyed_node){shard, levels->members[i], .reported = entry != NULL};
        if (entry != NULL) {
            snprintf(node->keys, sizeof node->keys, "%.*s", (int)entry->keys.len, entry->keys.base);
        }
    }
}

int survey_nodes(struct exchange *x, struct survey *survey)
{
    int rc = routing_cover_all(x, TICKET_QUERY);
    struct shard_call call = routing_call(x);

    for (unsigned shard = SHARD_HOME; rc == 0 && shard <= routing_shard_count(x); shard++) {
        struct bytes storage = {0};
        struct shard_levels levels;
        struct roster roster;

        if (roster_read(&call, shard, TICKET_QUERY, &roster, &storage) != 0 ||
            shard_levels_read(x, shard, &levels) != 0) {
            rc = -1;
        } else if (roster.revision > 0 || x->topology != NULL || x->api->keyring->count > 1) {
            add_members(survey, shard, &levels, &roster);
        }
        bytes_release(&storage);
    }
    return rc;
}

int survey_secrets(struct exchange *x, struct survey *survey)
{
    struct shard_call call = routing_call(x);
    struct secret_counts *most = &survey->secrets, counts;

    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        if (secrets_count(x->api, &call, shard, TICKET_QUERY, &counts) != 0) {
            return -1;
        }
        for (unsigned i = 0; i < KEYRING_MAX; i++) {
            if (counts.by_key[i] > most->by_key[i]) {
                most->by_key[i] = counts.by_key[i];
            }
        }
        if (counts.undecryptable > most->undecryptable) {
            most->undecryptable = counts.undecryptable;
            memcpy(most->first_undecryptable, counts.first_undecryptable,
                   sizeof counts.first_undecryptable);
        }
    }
    return 0;
}

struct key_use {
    unsigned encrypting, holding; /* numbers of nodes */
    bool known;                   /* this node has the key, and so could count its secrets */
    unsigned secrets;
    bool needed;
};

static struct key_use key_use(const struct keyring *ring, const struct survey *survey,
                              struct slice id)
{
    struct key_use use = {0};

    for (const struct surveyed_node *n = survey->nodes; n < survey->nodes + survey->n_nodes; n++) {
        struct slice keys = slice_of(n->keys);

        use.holding += list_has(keys, id);
        use.encrypting += slice_equal(slice_cut(&keys, ','), id);
        use.needed |= !n->reported;
    }
    for (unsigned i = 0; i < ring->count; i++) {
        char own[KEY_ID_LEN + 1];

        keyring_key_id(ring, i, own);
        if (slice_is(id, own)) {
            use.known = true;
            use.secrets = survey->secrets.by_key[i];
            use.needed |= i == 0;
        }
    }
    use.needed |=
        use.encrypting > 0 || use.secrets > 0 || (!use.known && survey->secrets.undecryptable > 0);
    return use;
}

/* Writes the key unless *seen lists it. Returns false if the key is needed and a node lacks it. */
static bool put_key(struct exchange *x, const struct survey *survey, struct slice id,
                    struct bytes *seen)
{
    if (list_has(slice_of_bytes(seen), id)) {
        return true;
    }
    struct key_use use = key_use(x->api->keyring, survey, id);

    bytes_append(seen, id.base, id.len);
    bytes_append_u8(seen, ',');
    writer_open_map(&x->w);
    writer_put_text(&x->w, "id", id);
    writer_put_bool(&x->w, "needed", use.needed);
    if (use.known) {
        writer_put_u64(&x->w, "secrets", use.secrets);
    }
    if (survey->n_nodes > 0) {
        writer_put_u64(&x->w, "encrypting_nodes", use.encrypting);
        writer_put_bool(&x->w, "on_every_node", use.holding == survey->n_nodes);
    }
    writer_close_map(&x->w);
    return !use.needed || use.holding == survey->n_nodes;
}

static bool put_keys(struct exchange *x, const struct survey *survey)
{
    struct bytes seen = {0};
    bool consistent = true;

    writer_key(&x->w, "keys");
    writer_open_list(&x->w);
    for (unsigned i = 0; i < x->api->keyring->count; i++) {
        char id[KEY_ID_LEN + 1];

        keyring_key_id(x->api->keyring, i, id);
        consistent &= put_key(x, survey, slice_of(id), &seen);
    }
    for (const struct surveyed_node *n = survey->nodes; n < survey->nodes + survey->n_nodes; n++) {
        for (struct slice rest = slice_of(n->keys); rest.len > 0;) {
            consistent &= put_key(x, survey, slice_cut(&rest, ','), &seen);
        }
    }
    writer_close_list(&x->w);
    bytes_release(&seen);
    return consistent;
}

static void put_node(struct exchange *x, const struct surveyed_node *node)
{
    struct slice keys = slice_of(node->keys);

    writer_open_map(&x->w);
    writer_put_given(&x->w, "shard", routing_shard_name(x, node->shard));
    writer_put_u64(&x->w, "id", node->id);
    writer_put_bool(&x->w, "reported", node->reported);
    writer_put_given(&x->w, "encrypts_with", slice_cut(&keys, ','));
    writer_key(&x->w, "accepts");
    writer_open_list(&x->w);
    while (keys.len > 0) {
        writer_text(&x->w, slice_cut(&keys, ','));
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
}

void survey_put(struct exchange *x, const struct survey *survey)
{
    bool consistent = put_keys(x, survey);

    writer_key(&x->w, "nodes");
    writer_open_list(&x->w);
    for (unsigned i = 0; i < survey->n_nodes; i++) {
        put_node(x, &survey->nodes[i]);
    }
    writer_close_list(&x->w);
    writer_put_u64(&x->w, "undecryptable", survey->secrets.undecryptable);
    writer_put_given(&x->w, "first_undecryptable", slice_of(survey->secrets.first_undecryptable));
    writer_put_bool(&x->w, "consistent", consistent && survey->secrets.undecryptable == 0);
}
