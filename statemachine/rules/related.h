/* Finds one player's transactions with a provider through the secondary indexes: the records of a
 * round, or the records that name a given bet or original.
 *
 * Opening a search walks the memtables, so this is only for rare commands. A search does not list
 * the records of an open draft, and the caller must write nothing before related_close. Names are
 * borrowed. Loop thread. */
#ifndef FLORIN_RELATED_H
#define FLORIN_RELATED_H

#include "statemachine/rules/exit.h"
#include "statemachine/state/index.h"

struct related {
    const struct state *state;
    struct slice provider, player, name;
    struct index_key start;
    struct scan scan;
    bool only_old;
    uint64_t after_seq; /* the caller may set this to skip older records */
    uint64_t rolled_by;
};

void related_open(struct related *r, const struct state *s, struct slice provider,
                  struct slice player);
void related_close(struct related *r);

/* Selects the records of a round (INDEX_ROUND), or those that name an id (INDEX_REFERENCE). */
void related_seek(struct related *r, enum index_kind kind, struct slice name);

/* After related_seek: skips all but the last `n` of the selected records before `seq`. It reads
 * at most `n` + 1 keys for each bit of `seq`. */
void related_skip_to(struct related *r, uint64_t seq, unsigned n);

/* Opens and seeks in one call, and lists only the records from below level 3 that have the provider
 * and player of `of`. Once a checkpoint has stored the index of those records, this does not walk
 * the memtables. */
void related_open_old(struct related *r, const struct state *s, const struct record *of,
                      enum index_kind kind, struct slice name);

/* Reads the next selected record that was applied, oldest first. r->rolled_by is then the seq of
 * its reversal, or 0. Returns false at the end. */
bool related_next(struct related *r, struct record *record);

/* Instead of related_next: the newest selected seq up to `most`, or 0. It reads only the index, so
 * it also finds rejections, and the records of other principals under the same names. */
uint64_t related_last_seq(struct related *r, uint64_t most);

#endif
