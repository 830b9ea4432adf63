/* Reads and writes a restore plan; plan.h has the contract.
 *
 * Each node is restored by itself. If each chose "the latest point" from its own copy of the
 * archive, the nodes could begin one generation with different states. The plan fixes that choice
 * once, and has the digest of each point, so that a node can check that it has reached the same
 * point. For a point of an archive, the digest covers the log position and the ledger's hash chain,
 * but not the balances.
 *
 * A plan is accepted whole or not at all. Its generation must be later than that of every point, so
 * a restored cluster never takes the name of the history that it starts from. The plan knows
 * nothing of generations that began after it was made. The checks against a used or outdated plan
 * depend on a node's old data (node/datadir/restore_planned.c).
 *
 * A plan is not signed. A node that starts from the backup that `verified` names skips its own
 * audit of the books, so the file must come from a trusted source. Each point is that of one shard;
 * the plan does not make the shards agree, which is left to a repair. */
#include "cluster-config/archive/plan.h"

#include <errno.h>
#include <stdio.h>

#include "statemachine/base/generation.h"

constexpr int PLAN_VERSION = 1;

#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

json_t *plan_to_json(const struct plan *plan)
{
    json_t *shards = json_array();

    for (const struct plan_point *p = plan->points; p < plan->points + plan->n; p++) {
        char digest[2 * HASH_BYTES + 1], verified[sizeof digest], time[ARCHIVE_TIME_BYTES];

        sodium_bin2hex(digest, sizeof digest, p->seal.digest, HASH_BYTES);
        sodium_bin2hex(verified, sizeof verified, p->verified, HASH_BYTES);
        json_array_append_new(
            shards,
            json_pack("{ss ss ss sI sI ss ss ss* so*}", "shard", p->shard, "cluster",
                      p->seal.cluster_id, "from", p->from, "index",
                      (json_int_t)p->seal.applied_index, "seq", (json_int_t)p->seal.seq, "time",
                      archive_time(p->seal.clock_ms, time), "digest", digest, "verified",
                      sodium_is_zero(p->verified, HASH_BYTES) ? NULL : verified, "base",
                      p->base_index == 0 ? NULL : json_integer((json_int_t)p->base_index)));
    }
    return json_pack("{si sI so}", "version", PLAN_VERSION, "generation",
                     (json_int_t)plan->generation, "shards", shards);
}

static bool read_digest(const char *hex, uint8_t digest[static HASH_BYTES])
{
    size_t n = 0;

    return sodium_hex2bin(digest, HASH_BYTES, hex, strlen(hex), NULL, &n, NULL) == 0 &&
           n == HASH_BYTES;
}

static bool read_point(json_t *json, struct plan_point *p)
{
    const char *shard, *cluster, *from, *digest, *verified = NULL;
    json_int_t index, seq, base = 0;

    if (json_unpack(json, "{ss ss ss sI sI ss s?s s?I}", "shard", &shard, "cluster", &cluster,
                    "from", &from, "index", &index, "seq", &seq, "digest", &digest, "verified",
                    &verified, "base", &base) != 0 ||
        !id_valid(slice_of(shard)) || !id_valid(slice_of(cluster)) ||
        strlen(from) >= sizeof p->from || strchr(from, '/') != NULL || index < 0 || seq < 0) {
        return false;
    }
    *p = (struct plan_point){.seal = {.applied_index = (uint64_t)index, .seq = (uint64_t)seq},
                             .base_index = (uint64_t)base};
    snprintf(p->shard, sizeof p->shard, "%s", shard);
    snprintf(p->from, sizeof p->from, "%s", from);
    snprintf(p->seal.cluster_id, sizeof p->seal.cluster_id, "%s", cluster);
    return read_digest(digest, p->seal.digest) &&
           (verified == NULL || read_digest(verified, p->verified));
}

int plan_parse(struct slice text, struct plan *plan, struct fault *fault)
{
    size_t skip = text.len >= 3 && memcmp(text.base, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
    json_t *json = json_loadb(text.base + skip, text.len - skip, 0, NULL), *shards = NULL;
    json_int_t version = 0, generation = 0;
    bool valid = json_unpack(json, "{sI sI so}", "version", &version, "generation", &generation,
                             "shards", &shards) == 0 &&
                 version == PLAN_VERSION && generation > 0 &&
                 (uint64_t)generation <= GENERATION_MAX && json_array_size(shards) > 0 &&
                 json_array_size(shards) <= SHARDS_MAX;

    plan->generation = (uint64_t)generation;
    for (plan->n = 0; valid && plan->n < json_array_size(shards); plan->n++) {
        valid = read_point(json_array_get(shards, plan->n), &plan->points[plan->n]) &&
                generation_of(slice_of(plan->points[plan->n].seal.cluster_id)) < plan->generation;
    }
    json_decref(json);
    return valid ? 0
                 : fault_set(fault, "the plan is damaged or from a later version; copy the file "
                                    "that `florinctl restore-plan` wrote, unchanged");
}

int plan_read(const char *path, struct plan *plan, struct fault *fault)
{
    char text[PLAN_BYTES_MAX + 1];
    FILE *file = fopen(path, "re");

    if (file == NULL) {
        return fault_set(fault, "cannot read the plan %s: %s", path, strerror(errno));
    }
    size_t len = fread(text, 1, sizeof text, file);

    fclose(file);
    return len > PLAN_BYTES_MAX
               ? fault_set(fault, "%s is no plan: it has over %d bytes", path, PLAN_BYTES_MAX)
               : plan_parse((struct slice){text, len}, plan, fault);
}

const struct plan_point *plan_find(const struct plan *plan, const char *cluster_id)
{
    for (const struct plan_point *p = plan->points; p < plan->points + plan->n; p++) {
        char name[SHORT_ID_MAX + 1];

        generation_name(cluster_id, generation_of(slice_of(p->seal.cluster_id)), name);
        if (strcmp(name, p->seal.cluster_id) == 0) {
            return p;
        }
    }
    return NULL;
}
