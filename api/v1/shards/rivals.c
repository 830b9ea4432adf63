/* Finds rival clusters that answer as the same shard; rivals.h has the contract.
 *
 * Every endpoint is probed by itself, because an ordinary call stops at the first one that answers,
 * and a rival may be behind any other. A rival is recognized by its cluster_id. Two restores of one
 * backup have the same id, and are told apart only while exactly one of them has been repaired.
 *
 * Silence counts as no rival, because a lost cluster never answers, and a repair must be possible
 * without it. So this check misses a rival that is cut off, is at none of the given endpoints, or
 * declines the call, for example because of its clock. It also misses a slow rival: the endpoints
 * share half of the call's time, and none gets more than 3 s. See api/shard/fence.h for a replaced
 * cluster that comes back. */
#include "api/v1/shards/rivals.h"

#include <sys/param.h>

#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

constexpr int PROBE_MAX_MS = 3000;

enum probe { PROBE_SILENT, PROBE_SAME, PROBE_RIVAL, PROBE_BUSY };

/* Two restores of one backup share their cluster_id. Once one of them is repaired, the flag
 * `restored` tells them apart. */
static enum probe probe(const struct shard_call *call, unsigned shard,
                        const struct shard_status *status, struct shard_status *found)
{
    if (shard_identify(call, shard, found->cluster_id) != 0) {
        bool busy = strcmp(call->problem->code, "overloaded") == 0 || shard_call_awaits_dns(call);

        return busy ? PROBE_BUSY : PROBE_SILENT;
    }
    if (strcmp(found->cluster_id, status->cluster_id) != 0) {
        return PROBE_RIVAL;
    }
    return shard_status_read(call, shard, TICKET_QUERY, found) == 0 &&
                   found->restored != status->restored
               ? PROBE_RIVAL
               : PROBE_SAME;
}

int rivals_check(const struct shard_call *call, unsigned shard, struct slice endpoints,
                 const struct shard_status *status)
{
    struct shard_call part = *call;
    struct problem ignored = {0};
    unsigned n = 0;
    int answered = 0;

    for (struct slice rest = endpoints; rest.len > 0; n++) {
        slice_cut(&rest, ',');
    }
    unsigned share_ms = MIN(shard_call_left_ms(call) / 2 / MAX(n, 1), PROBE_MAX_MS);

    part.problem = &ignored;
    for (struct slice rest = endpoints; rest.len > 0;) {
        struct slice url = part.probed = slice_cut(&rest, ',');
        struct shard_status found;

        part.deadline_us = time_steady_us() + UINT64_C(1000) * share_ms;
        enum probe result = probe(&part, shard, status, &found);

        if (result == PROBE_BUSY) {
            *call->problem = ignored;
            return -1;
        }
        if (result == PROBE_RIVAL) {
            return problem_set(call->problem, PROBLEM_SHARD_CONFLICT,
                               "Another cluster, %s, still answers as shard %s at %.*s. Stop one "
                               "of the two for good. Restore a test copy with --drill.",
                               found.cluster_id, status->name, (int)url.len, url.base);
        }
        answered |= result == PROBE_SAME;
    }
    return answered;
}
