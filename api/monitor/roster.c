/* Keeps this node's entry in its cluster's roster: the URLs of the node's API, and the ids of its
 * secret box keys.
 *
 * The whole roster is stored by compare-and-set, so a node that has read a stale roster fails
 * instead of undoing another node's change. When a node's URLs change, its entry also keeps the
 * previous URLs. The entry of a former member stays until the roster is full.
 *
 * The roster exists because the cluster's membership has neither API addresses nor keys. With the
 * roster, a leader keeps its shard's endpoints current (follow.h), and an operator sees whether
 * every node has a new key. Former URLs and members are kept so that the leader can tell an
 * outdated endpoint from one that an operator chose. Only the URLs from before the latest change
 * are kept, so an older URL that is still an endpoint looks like an operator's choice.
 *
 * An entry is the node's last report, and no sign of life: a node that is down keeps the URLs and
 * keys that it last had, whatever its files say now. */
#include "api/monitor/roster.h"

#include <stdio.h>

#include "statemachine/base/split.h"

int roster_read(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                struct roster *roster, struct bytes *storage)
{
    if (shard_query(call, shard, kind, &(struct query){.type = QUERY_ROSTER}, storage) != 0) {
        return -1;
    }
    return roster_decode(slice_of_bytes(storage), roster) == 0
               ? 0
               : problem_set(call->problem, PROBLEM_INTERNAL, "The roster cannot be read.");
}

int roster_write(const struct shard_call *call, struct roster *roster)
{
    struct bytes payload = {0};

    roster->revision++;
    roster_encode(roster, &payload);
    int rc = shard_send(call, SHARD_LOCAL, COMMAND_ROSTER, &payload, NULL);

    bytes_release(&payload);
    return rc;
}

int members_read(const struct shard_call *call, struct cluster_status *status)
{
    struct ticket *t = ticket_new(TICKET_STATUS);
    int rc = ask_submit(call->shards->gate, t, shard_call_left_ms(call), call->problem);

    *status = (struct cluster_status){0};
    if (rc == 0 && t->out.len == sizeof *status) {
        memcpy(status, t->out.base, sizeof *status);
    }
    ticket_release(t);
    return rc;
}

const char *member_address(const struct cluster_status *status, uint64_t id)
{
    for (uint32_t i = 0; i < status->n_members; i++) {
        if (status->members[i].id == id) {
            return status->members[i].address;
        }
    }
    return NULL;
}

bool list_has(struct slice list, struct slice item)
{
    while (list.len > 0) {
        if (slice_equal(slice_cut(&list, ','), item)) {
            return true;
        }
    }
    return false;
}

static void copy_setting(char out[static SHARD_URL_MAX + 1], const char *setting)
{
    snprintf(out, SHARD_URL_MAX + 1, "%s", setting == NULL ? "" : setting);
}

void self_report_init(struct self_report *self, const struct listeners *listeners,
                      const struct keyring *keyring)
{
    copy_setting(self->advertise_url, listeners->advertise_url);
    copy_setting(self->https, listeners->https);
    copy_setting(self->http, listeners->http);
    self->keys[0] = '\0';
    for (size_t i = 0; i < keyring->count; i++) {
        char *id = self->keys + i * (KEY_ID_LEN + 1);

        keyring_key_id(keyring, (unsigned)i, id);
        id[KEY_ID_LEN] = i + 1 < keyring->count ? ',' : '\0';
    }
}

/* A wildcard listener is reached at the host by which the other members know this node. */
static void append_url(char urls[static ROSTER_TEXT_MAX + 1], const char *scheme,
                       const char *listener, const char *peer_address)
{
    bool wildcard = strncmp(listener, "0.0.0.0:", 8) == 0 || strncmp(listener, "[::]:", 5) == 0;
    const char *host = wildcard ? peer_address : listener;
    const char *host_end = strrchr(host, ':'), *port = strrchr(listener, ':');
    size_t len = strlen(urls);

    if (host_end != NULL && port != NULL) {
        snprintf(urls + len, ROSTER_TEXT_MAX + 1 - len, "%s%s://%.*s%s", len > 0 ? "," : "", scheme,
                 (int)(host_end - host), host, port);
    }
}

void self_report_urls(const struct self_report *self, const char *peer_address,
                      char urls[static ROSTER_TEXT_MAX + 1])
{
    snprintf(urls, ROSTER_TEXT_MAX + 1, "%s", self->advertise_url);
    if (urls[0] == '\0') {
        append_url(urls, "https", self->https, peer_address);
        append_url(urls, "http", self->http, peer_address);
    }
}

/* A full roster forgets its oldest former member. */
static struct roster_node *add_entry(struct roster *roster, const struct cluster_status *status)
{
    static_assert((int)ROSTER_MAX > (int)STATUS_MEMBERS_MAX, "a full roster has a former member");
    for (unsigned i = 0; i < roster->count && roster->count == ROSTER_MAX; i++) {
        if (member_address(status, roster->nodes[i].id) == NULL) {
            roster->count--;
            memmove(&roster->nodes[i], &roster->nodes[i + 1],
                    (roster->count - i) * sizeof *roster->nodes);
        }
    }
    roster->nodes[roster->count] = (struct roster_node){.id = status->node_id};
    return &roster->nodes[roster->count++];
}

static int update_entry(const struct shard_call *call, const struct self_report *self,
                        const struct roster *stored)
{
    struct roster roster = *stored;
    char urls[ROSTER_TEXT_MAX + 1];
    struct cluster_status status;

    if (members_read(call, &status) != 0) {
        return -1;
    }
    const char *address = member_address(&status, status.node_id);

    if (address == NULL) {
        return problem_set(call->problem, PROBLEM_UNAVAILABLE, "This node is not a member.");
    }
    self_report_urls(self, address, urls);
    struct roster_node *entry = roster_find(&roster, status.node_id);

    if (entry == NULL) {
        entry = add_entry(&roster, &status);
    }
    if (!slice_is(entry->urls, urls)) {
        entry->former_urls = entry->urls;
        entry->urls = slice_of(urls);
    } else if (slice_is(entry->keys, self->keys)) {
        return 0;
    }
    entry->keys = slice_of(self->keys);
    return roster_write(call, &roster);
}

int roster_report(const struct shard_call *call, const struct self_report *self)
{
    struct bytes storage = {0};
    struct roster roster;
    int rc = roster_read(call, SHARD_LOCAL, TICKET_STALE_QUERY, &roster, &storage);

    if (rc == 0 &&
        (roster.revision > 0 || call->topology != NULL || strlen(self->keys) > KEY_ID_LEN)) {
        rc = update_entry(call, self, &roster);
    }
    bytes_release(&storage);
    return rc;
}

int roster_join(const struct shard_call *call, const struct self_report *self)
{
    struct bytes storage = {0};
    struct roster roster;
    int rc = roster_read(call, SHARD_LOCAL, TICKET_QUERY, &roster, &storage) != 0
                 ? -1
                 : update_entry(call, self, &roster);

    bytes_release(&storage);
    return rc;
}
