/* A read-modify-write of the shard map. The home shard rejects the write if the map has changed in
 * between. Functions return 0, or -1 with the request's problem set. */
#ifndef FLORIN_V1_MAP_EDIT_H
#define FLORIN_V1_MAP_EDIT_H

#include "api/request/shard_choice.h"

enum { SHARD_WEIGHT_DEFAULT = 100 };

/* Holds pointers into itself: do not copy. */
struct map_edit {
    struct exchange *x;
    struct topology draft;  /* at revision 0, with only the home shard, if there is no map yet */
    struct shard_call call; /* addresses the shards of the draft */
};

/* `repairing` permits the edit although a shard was restored. */
int map_edit_begin(struct map_edit *edit, struct exchange *x, bool repairing);

/* Stores the draft, with an audit event about `subject`. The edit may then continue. */
int map_edit_commit(struct map_edit *edit, struct slice subject, const char *note);

/* The members that describe a shard's configuration. */
void shard_put_config(struct writer *w, const struct shard *shard);

#endif
