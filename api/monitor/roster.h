/* Reads and writes a cluster's roster (statemachine/types/shard/roster.h). Conventions are those of
 * api/shard/shards.h. */
#ifndef FLORIN_MONITOR_ROSTER_H
#define FLORIN_MONITOR_ROSTER_H

#include "api/shard/shards.h"
#include "statemachine/types/shard/roster.h"

/* *roster borrows from *storage, which the caller releases, also after a failure. */
int roster_read(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                struct roster *roster, struct bytes *storage);
/* Stores the next revision in this node's cluster. Fails if another node did so first. */
int roster_write(const struct shard_call *call, struct roster *roster);

/* This node's view of its cluster. */
int members_read(const struct shard_call *call, struct cluster_status *status);
/* The member's peer address, or NULL if the id is no member. Borrows from the status. */
const char *member_address(const struct cluster_status *status, uint64_t id);

/* True if the list, with commas, has the item. */
bool list_has(struct slice list, struct slice item);

/* The settings advertise_url, https_listen and http_listen. The first two may be NULL or empty. */
struct listeners {
    const char *advertise_url, *https, *http;
};

/* What this node puts in the roster. */
struct self_report {
    char advertise_url[SHARD_URL_MAX + 1], https[SHARD_URL_MAX + 1], http[SHARD_URL_MAX + 1];
    char keys[KEYRING_MAX * (KEY_ID_LEN + 1)];
};

void self_report_init(struct self_report *self, const struct listeners *listeners,
                      const struct keyring *keyring);

/* Where the member with that peer address is reached, with commas. */
void self_report_urls(const struct self_report *self, const char *peer_address,
                      char urls[static ROSTER_TEXT_MAX + 1]);

/* Brings this node's entry up to date. A cluster gets no roster until it has shards, or a node with
 * several keys, or a node joins it. */
int roster_report(const struct shard_call *call, const struct self_report *self);
/* The same from the latest roster, which it creates if there is none. */
int roster_join(const struct shard_call *call, const struct self_report *self);

#endif
