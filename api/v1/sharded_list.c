/* Merges the shards' lists of players, so that a client pages through a deployment as it does
 * through one cluster. The cursor is only a player's id, so any node can continue the list.
 *
 * No player is skipped. If one shard has examined the ids up to "m" and another those up to "t",
 * the step ends at "m", because the first shard may still have ids between the two. For the same
 * reason, the step fails if any shard does not answer.
 *
 * The shards are read at slightly different moments, so a step is no snapshot. Equal ids are not
 * merged, so a duplicate player (shards/duplicates.h) can be listed once for each copy. */
#include "api/v1/sharded_list.h"

struct source_list {
    struct bytes payload;
    struct list_step step;
    struct list_item head;
    bool has_head;
};

struct merge {
    enum ticket_kind kind;
    const struct query *query;
    struct source_list lists[SHARDS_MAX + 1];
};

static int fetch(struct shard_call *call, unsigned shard, void *context)
{
    struct merge *m = context;
    struct source_list *list = &m->lists[shard];

    if (shard_query(call, shard, m->kind, m->query, &list->payload) != 0) {
        return -1;
    }
    list->step = list_step_of(slice_of_bytes(&list->payload));
    list->has_head = list_step_next(&list->step, &list->head) == 1;
    return 0;
}

/* An empty name stands for the end of the list. */
static bool precedes(struct slice a, struct slice b)
{
    if (a.len == 0 || b.len == 0) {
        return a.len > 0;
    }
    int order = memcmp(a.base, b.base, a.len < b.len ? a.len : b.len);
    return order < 0 || (order == 0 && a.len < b.len);
}

/* A k-way merge of the shards' steps. It stops at the last name that every shard has examined,
 * because a shard may still have unseen names beyond that. Returns the next cursor. */
static struct slice merge_items(struct merge *m, struct bytes *items, struct bytes *origins)
{
    struct slice examined = slice_of(""), last = examined;

    for (const struct source_list *list = m->lists; list <= m->lists + SHARDS_MAX; list++) {
        if (precedes(list->step.cursor, examined)) {
            examined = list->step.cursor;
        }
    }
    for (uint32_t n = 0;; n++) {
        struct source_list *first = NULL;

        for (struct source_list *list = m->lists; list <= m->lists + SHARDS_MAX; list++) {
            if (list->has_head && (first == NULL || precedes(list->head.name, first->head.name))) {
                first = list;
            }
        }
        if (first == NULL || precedes(examined, first->head.name)) {
            return examined;
        }
        if (n == m->query->limit) {
            return last;
        }
        last = first->head.name;
        list_item_append(&first->head, items);
        bytes_append_u8(origins, (uint8_t)(first - m->lists));
        first->has_head = list_step_next(&first->step, &first->head) == 1;
    }
}

int sharded_list_step(struct exchange *x, enum ticket_kind kind, const struct query *q,
                      struct bytes *merged, struct bytes *origins)
{
    struct merge m = {kind, .query = q};
    struct shard_call call = routing_call(x);
    struct bytes items = {0};
    int rc = shards_fan_out(&call, shards_all(x->topology), fetch, &m) == 0 ? 0 : -1;
    struct list_step step = {.cursor = merge_items(&m, &items, origins)};

    step.items = cursor_of(items.base, items.len);
    list_step_append(&step, merged);
    bytes_release(&items);
    for (unsigned shard = 0; shard <= SHARDS_MAX; shard++) {
        bytes_release(&m.lists[shard].payload);
    }
    return rc;
}
