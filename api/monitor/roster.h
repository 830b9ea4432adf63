/* Reads and writes a cluster's roster (statemachine/types/shard/roster.h). Conventions are those of
 * api/shard/shards.h. */
#ifndef FLORIN_MONITOR_ROSTER_H
#define FLORIN_MONITOR_ROSTER_H

#include "api/shard/shards.h"
#include "statemachine/types/shard/roster.h"

/* *roster borrows from *storage, which the caller releases, also after a failure. */
[[nodiscard]] int roster_read(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                              struct roster *roster, struct bytes *storage);
/* Increments the roster's revision, and stores the roster in this node's cluster. This is a
 * compare-and-set: it fails if another node has stored that revision first. */
[[nodiscard]] int roster_write(const struct shard_call *call, struct roster *roster);

/* This node's view of its cluster. */
[[nodiscard]] int members_read(const struct shard_call *call, struct cluster_status *status);
/* The member's peer address, or NULL if the id is no member. Borrows from the status. */
const char *member_address(const struct cluster_status *status, uint64_t id);

/* True if the comma-separated list has the item. */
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

/* Writes the comma-separated URLs of a member's API: its advertise_url, or else those of its
 * listeners. A wildcard listener gets the host of `peer_address`. */
void self_report_urls(const struct self_report *self, const char *peer_address,
                      char urls[static ROSTER_TEXT_MAX + 1]);

/* Brings this node's entry in the roster up to date. If the cluster has no roster yet, this creates
 * one only if the cluster is a shard, or if this node has several secret box keys. */
[[nodiscard]] int roster_report(const struct shard_call *call, const struct self_report *self);
/* Like roster_report, but reads the roster linearizably, and always creates a missing roster. */
[[nodiscard]] int roster_join(const struct shard_call *call, const struct self_report *self);

#endif
