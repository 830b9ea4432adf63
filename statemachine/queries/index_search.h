/* Searches several names of one secondary index at once (state/index.h). Loop thread. */
#ifndef FLORIN_QUERIES_INDEX_SEARCH_H
#define FLORIN_QUERIES_INDEX_SEARCH_H

#include "statemachine/state/index.h"

constexpr int INDEX_SEARCH_MAX = 250;

struct index_search {
    enum index_kind kind;
    /* The positions to search, inclusive and in the order of the kind. So `from` is the higher one
     * for a kind that lists the newest first. */
    uint64_t from, to;
    struct bytes starts; /* a struct index_key for each name */
    /* The result, in that order. It is complete unless n is INDEX_SEARCH_MAX. */
    uint64_t positions[INDEX_SEARCH_MAX];
    size_t n;
};

/* Set `kind`, `from` and `to` first, and the rest to zero. Add a name at most once. */
void index_search_add(struct index_search *search, struct slice name);

/* Finds the first positions that any of the names has, with one walk over the memtables. Releases
 * the names in either case. Returns 0, or -1 if a read of the store failed. */
[[nodiscard]] int index_search_run(struct index_search *search, const struct state *s,
                                   struct fault *fault);

#endif
