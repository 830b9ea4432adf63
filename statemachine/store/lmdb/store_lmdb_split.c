/* Divides a table into ranges of keys, for several readers.
 *
 * The keys in a tree's branch pages already separate its leaves, so no leaf is read. Every run of
 * the table is consulted, because runs can cover different keys: if ids ascend, no two runs
 * overlap. */
#include <sys/param.h>

#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"

struct boundary {
    struct slice key; /* its base is NULL if there is no boundary */
    unsigned pages;   /* the leaves between the start and the key */
};

/* The boundary that lies `pages` leaves after `from`, or where the branch page of `from` ends. */
static struct boundary boundary_in_tree(const struct store_lmdb *s, const char *name,
                                        struct slice from, unsigned pages)
{
    const struct boundary none = {0};
    struct boundary found = none;
    struct lmdb_tree root;

    if (store_proof_root(s, s->read, name, &root) != 0) {
        return none;
    }
    uint64_t number = root.root;

    for (unsigned level = 1; level < root.depth; level++) {
        if (!free_pages_in_use(&s->free, number)) {
            return none;
        }
        const uint8_t *branch = s->map + number * s->page_bytes;

        if (lmdb_page_check(branch, s->page_bytes, number, PAGE_BRANCH) != NULL) {
            return none;
        }
        const unsigned i = lmdb_page_choose_child(branch, from, false);
        const unsigned left = lmdb_page_nodes(branch) - i;
        const unsigned step = level + 1 == root.depth ? pages : 1;
        const struct lmdb_node child = lmdb_page_node(branch, i);

        if (step < left) {
            found.key = lmdb_page_node(branch, i + step).key;
        }
        found.pages = MIN(step, left);
        number = lmdb_node_child(&child.head);
    }
    /* The callers need a key that fits their buffers and lies after `from`. A damaged page could
     * break either condition. */
    return found.key.len <= STORE_KEY_MAX && key_compare(found.key, from) > 0 ? found : none;
}

/* The lowest such boundary of all the table's trees. */
static struct boundary boundary_in_table(const struct store_lmdb *s, enum store_table table,
                                         struct slice from, unsigned pages)
{
    if (store_lmdb_runs_of(table) < 0) {
        return boundary_in_tree(s, store_lmdb_names[table], from, pages);
    }
    const struct store_manifest *manifest = &s->runs[store_lmdb_runs_of(table)]->manifest;
    struct boundary lowest = {0};

    for (unsigned i = 0; i < manifest->n_runs; i++) {
        char name[STORE_NAME_BYTES];
        const struct boundary next =
            boundary_in_tree(s, store_runs_name(table, manifest->runs[i].slot, name), from, pages);

        if (next.key.base != NULL &&
            (lowest.key.base == NULL || key_compare(next.key, lowest.key) < 0)) {
            lowest = next;
        }
    }
    return lowest;
}

bool store_lmdb_split(void *impl, enum store_table table, struct slice from, unsigned pages,
                      struct slice *key)
{
    const struct store_lmdb *s = impl;

    if (s->absent[table]) {
        return false;
    }
    *key = from;
    while (pages > 0) {
        const struct boundary next = boundary_in_table(s, table, *key, pages);

        if (next.key.base == NULL) {
            return false;
        }
        *key = next.key;
        pages -= next.pages;
    }
    return true;
}
