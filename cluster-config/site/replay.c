/* Remembers what a run has learned from the replay of each host's log; replay.h has the contract.
 *
 * A run remembers one replay for each host: the feature level, the ledger's clock, the shard map,
 * and the error if the replay failed. So a host whose replay has failed stays unreadable for as
 * long as its log ends at the same entry. The next run replays that log again.
 *
 * The run forgets the replay when the host gives no facts, or when its node runs. */
#include "cluster-config/site/replay.h"

#include <inttypes.h>

#include "cluster-config/site/fetch.h"

static void copy_findings(const json_t *from, json_t *to)
{
    static const char *const fields[] = {"feature_level", "clock", "shard", "shards", "error"};

    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        json_t *value = json_object_get(from, fields[i]);

        if (value != NULL) {
            json_object_set(to, fields[i], value);
        }
    }
}

const char *replay_end(const struct remote *host)
{
    return json_string_value(json_object_get(host->replay, "end"));
}

void replay_take_facts(struct remote *host)
{
    json_t *facts = host->facts;

    if (true_at(facts, "replay_skipped")) {
        copy_findings(host->replay, facts);
        /* A node whose log does not apply names no members, which makes it unreadable. */
        if (host->replay == NULL || json_object_get(facts, "error") != NULL) {
            json_object_del(facts, "members");
        }
        return;
    }
    json_decref(host->replay);
    host->replay = NULL;
    if (!true_at(facts, "running") && json_object_get(facts, "last_index") != NULL) {
        host->replay = json_pack("{so}", "end",
                                 json_sprintf("%" PRIu64 "/%" PRIu64, number_at(facts, "last_term"),
                                              number_at(facts, "last_index")));
        copy_findings(facts, host->replay);
    }
}

void replay_inherit(struct remote *host, const struct remote *source)
{
    json_t *replay = json_incref(source->replay);

    json_decref(host->replay);
    host->replay = replay;
}
