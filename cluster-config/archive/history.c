/* Decides which history of a shard's archive a point comes from, and whether that is beyond doubt.
 *
 * The rules know only what the archive shows, which limits the guarantee of history.h. A rehearsal
 * is noticed only if production's archive goes on for at least a minute after the rehearsal's
 * history began. If production was idle or was not being archived from then on, the rehearsal
 * passes for a real restore. A history without a base backup is not compared at all.
 *
 * Histories of one generation never count as overlapping, because they are parts of the same
 * cluster's log. An operator who names a history overrides all of these checks (choice.h). */
#include "cluster-config/archive/history.h"

#include "statemachine/base/generation.h"

static bool is_before_target(const struct archive_file *base, const struct archive_target *t)
{
    return base->seq <= t->seq && base->clock_ms <= t->time_ms && base->last <= t->index &&
           base->last <= t->base_index;
}

const struct archive_file *history_base(const struct archive_bases *bases,
                                        const struct archive_target *target)
{
    for (size_t i = bases->n; i-- > 0;) {
        if (is_before_target(&bases->files[i], target)) {
            return &bases->files[i];
        }
    }
    return NULL;
}

/* The cluster's name includes its generation. */
static const char *cluster_of(const struct history *h)
{
    return archive_history_cluster(h->last_base->history);
}

static bool share_generation(const struct history *a, const struct history *b)
{
    return strcmp(cluster_of(a), cluster_of(b)) == 0;
}

/* Whether `old` should have stopped for good when `successor` began. */
static bool precedes(const struct history *old, const struct history *successor)
{
    return !share_generation(old, successor) &&
           (old < successor ||
            generation_is_later(slice_of(cluster_of(successor)), slice_of(cluster_of(old))));
}

static bool went_on_beside(const struct history *old, const struct history *successor)
{
    return precedes(old, successor) && old->ended_ms >= successor->began_ms + HISTORY_SKEW_MS;
}

bool history_needs_end(const struct histories *list, const struct history *h, bool wants_latest)
{
    if (h != list->chosen) {
        return precedes(h, list->chosen) || (wants_latest && h < list->chosen);
    }
    for (const struct history *later = h + 1; later < list->all + list->n; later++) {
        if (!share_generation(h, later)) {
            return true;
        }
    }
    return false;
}

const struct history *history_overlapping(const struct histories *list, uint64_t point_ms)
{
    const struct history *chosen = list->chosen;

    for (const struct history *other = list->all; other < list->all + list->n; other++) {
        if (went_on_beside(other, chosen) ||
            (other > chosen && went_on_beside(chosen, other) && point_ms >= other->began_ms)) {
            return other;
        }
    }
    return NULL;
}

const struct history *history_outlasting(const struct histories *list, uint64_t end_ms,
                                         bool same_generation)
{
    for (size_t i = (size_t)(list->chosen - list->all); i-- > 0;) {
        const struct history *older = &list->all[i];

        if (older->ended_ms > end_ms && share_generation(older, list->chosen) == same_generation) {
            return older;
        }
    }
    return NULL;
}
