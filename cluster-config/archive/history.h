/* Decides which history of a shard's archive a point comes from, and whether that is beyond doubt.
 *
 * Guarantee: if the archive shows that two generations were live at the same time, Florin does not
 * choose between their histories. Such an overlap happens when someone rehearses a restore with
 * production's secrets, so that the rehearsal uploads to production's remote. The rehearsal is the
 * newer history, and has the later generation, just as a real restore would. Only one thing tells
 * them apart: after a real restore, the old cluster books nothing more.
 *
 *   production   |-------------------------------------|
 *   rehearsal                |----------|
 *   refused                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^
 *
 * Pure functions, for any thread. choice.h reads these facts from an archive. */
#ifndef FLORIN_ARCHIVE_HISTORY_H
#define FLORIN_ARCHIVE_HISTORY_H

#include "cluster-config/archive/target.h"

/* A generation may seem to outlast the start of its successor by less than this, which is taken for
 * clock skew. The successor's start comes from the archiver's clock, and the old generation's end
 * from its leader's clock. */
constexpr int HISTORY_SKEW_MS = 60000;

/* A history that has a base backup. Times are Unix times. */
struct history {
    const struct archive_file *last_base; /* borrowed; it has the history's name */
    uint64_t began_ms;                    /* the time in that name */
    uint64_t ended_ms;                    /* of the last entry; 0 unless history_needs_end */
};

/* A shard's histories, oldest first. `chosen` points to the history that has the wanted point. */
struct histories {
    struct history *all;
    size_t n;
    const struct history *chosen;
};

/* Returns the base backup from which to replay: the last one before the target, in the newest
 * history that has such a backup. Returns NULL if there is none. */
const struct archive_file *history_base(const struct archive_bases *bases,
                                        const struct archive_target *target);

/* Whether the functions below read this history's `ended_ms`. Finding that time can cost a
 * download, so the caller fills it in only where needed. `wants_latest` means that the target is
 * the archive's end. */
bool history_needs_end(const struct histories *list, const struct history *h, bool wants_latest);

/* Returns a history of another generation that overlaps the chosen history and puts the point at
 * `point_ms` in doubt, or NULL. If the chosen history is the newer of the two, or has the later
 * generation, all of its points are in doubt. Otherwise its points are in doubt from the other
 * history's start on. */
const struct history *history_overlapping(const struct histories *list, uint64_t point_ms);

/* Returns an older history that has entries after `end_ms`, the end of the chosen history, or NULL.
 * `same_generation` selects either the histories of the chosen one's generation or all the others.
 * A result within one generation can mean that a second archiver has uploaded to the same place for
 * a while. */
const struct history *history_outlasting(const struct histories *list, uint64_t end_ms,
                                         bool same_generation);

#endif
