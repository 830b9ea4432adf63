/* A read-modify-write of the shard map. The caller begins an edit, changes the draft and commits
 * it. The home shard rejects the commit if the map has changed in between, so concurrent edits
 * cannot overwrite each other.
 *
 * Worker threads; calls block. Functions return 0, or -1 with the request's problem set. */
#ifndef FLORIN_V1_MAP_EDIT_H
#define FLORIN_V1_MAP_EDIT_H

#include "api/request/shard_choice.h"

constexpr int SHARD_WEIGHT_DEFAULT = 100;

/* Holds pointers into itself: do not copy. */
struct map_edit {
    struct exchange *x;
    struct topology draft;  /* at revision 0, with only the home shard, if there is no map yet */
    struct shard_call call; /* addresses the shards of the draft */
};

/* Reads the home shard's map into the draft. Fails while that shard is restored, unless
 * `repairing`. */
[[nodiscard]] int map_edit_begin(struct map_edit *edit, struct exchange *x, bool repairing);

/* Stores the draft with an audit event about `subject`, and tries to push it to the other shards.
 * The caller may then change the draft and commit again. */
int map_edit_commit(struct map_edit *edit, struct slice subject, const char *note);

/* Writes a shard's configuration into the open map. */
void shard_put_config(struct writer *w, const struct shard *shard);

#endif
