/* Decides which history of a shard's archive a point comes from, and whether that is beyond doubt.
 *
 * Guarantee: Florin never chooses between two generations that were live at the same time. That
 * happens when someone rehearses a restore with production's secrets, so that the rehearsal uploads
 * to production's remote. The rehearsal is the newer history, and has the later generation, just as
 * a real restore would. Only one thing tells them apart: after a real restore, the old cluster
 * books nothing more.
 *
 *   production   |-------------------------------------|
 *   rehearsal                |----------|
 *   refused                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^
 *
 * Pure functions, for any thread. choice.h reads these facts from an archive. */
#ifndef FLORIN_ARCHIVE_HISTORY_H
#define FLORIN_ARCHIVE_HISTORY_H

#include "cluster-config/archive/target.h"

/* A generation may seem to outlast the start of its successor by less than this. The start comes
 * from the archiver's clock, and the end from the old leader's. */
enum { HISTORY_SKEW_MS = 60000 };

/* A history that has a base backup. Times are Unix times. */
struct history {
    const struct archive_file *last_base; /* borrowed; it has the history's name */
    uint64_t began_ms;                    /* the time in that name */
    uint64_t ended_ms;                    /* of the last entry; 0 unless history_needs_end */
};

/* A shard's histories, oldest first, and the one among them that has the point. */
struct histories {
    struct history *all;
    size_t n;
    const struct history *chosen;
};

/* The base from which the target is reached: the last one before it, in the newest history that has
 * such a base. NULL if there is none. */
const struct archive_file *history_base(const struct archive_bases *bases,
                                        const struct archive_target *target);

/* Whether the functions below read this history's `ended_ms`, which costs a download. */
bool history_needs_end(const struct histories *list, const struct history *h, bool wants_latest);

/* A history of another generation that puts the chosen one's point in doubt, or NULL. A point is in
 * doubt anywhere in the newer of two such histories, and in the older from the newer's start on. */
const struct history *history_overlapping(const struct histories *list, uint64_t point_ms);

/* An older history that has entries after `end_ms`, where the chosen one ends, or NULL. Within one
 * generation, this means that a second archiver has uploaded to the same place for a while. */
const struct history *history_outlasting(const struct histories *list, uint64_t end_ms,
                                         bool same_generation);

#endif
