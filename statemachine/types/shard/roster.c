/* The data types of the roster, in which nodes report their configuration.
 *
 * An entry is a node's last report, and no sign of life or of membership. A node that is down keeps
 * the URLs and keys that it last reported. The roster has only the ids of secret box keys, and
 * never a key.
 *
 * All entries share one row, so the compare-and-set keeps a node with a stale roster from undoing
 * another node's change. A full roster forgets its oldest former member (api/monitor/roster.c). */
#include "statemachine/types/shard/roster.h"

#include "statemachine/types/texts.h"

void roster_encode(const struct roster *roster, struct bytes *out)
{
    bytes_append_u32(out, roster->revision);
    bytes_append_u64(out, roster->followed_id);
    for (const struct roster_node *n = roster->nodes; n < roster->nodes + roster->count; n++) {
        bytes_append_u64(out, n->id);
        text_append(out, n->urls);
        text_append(out, n->former_urls);
        text_append(out, n->keys);
    }
}

static struct slice list_take(struct cursor *in)
{
    struct slice list = text_take(in);

    for (size_t i = 0; i < list.len; i++) {
        in->failed |= list.base[i] <= ' ' || list.base[i] > '~';
    }
    return list;
}

int roster_decode(struct slice encoded, struct roster *roster)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    *roster = (struct roster){0};
    if (encoded.len == 0) {
        return 0;
    }
    roster->revision = cursor_u32(&in);
    roster->followed_id = cursor_u64(&in);
    while (in.left > 0 && !in.failed && roster->count < ROSTER_MAX) {
        struct roster_node *n = &roster->nodes[roster->count++];

        n->id = cursor_u64(&in);
        n->urls = list_take(&in);
        n->former_urls = list_take(&in);
        n->keys = list_take(&in);
    }
    return in.failed || in.left > 0 ? -1 : 0;
}

struct roster_node *roster_find(struct roster *roster, uint64_t id)
{
    for (unsigned i = 0; i < roster->count; i++) {
        if (roster->nodes[i].id == id) {
            return &roster->nodes[i];
        }
    }
    return NULL;
}
