/* Reads and checks one page of an LMDB file, in the 64-bit little-endian layout of LMDB 0.9
 * (MDB_page, MDB_node and MDB_db in its mdb.c). LMDB trusts its pages, so Florin checks them.
 * Nothing here writes a page.
 *
 * A branch or leaf page has a header, the offsets of its nodes in key order, a gap, and the nodes.
 * LMDB keeps the nodes without holes from `upper` to the end of the page. The nodes can therefore
 * also be found without the offsets, by their sizes. If damage hides a node, the two ways disagree.
 *
 * Any thread. Results borrow from the page. */
#ifndef FLORIN_LMDB_PAGE_H
#define FLORIN_LMDB_PAGE_H

#include "statemachine/base/bytes.h"

enum {
    PAGE_BRANCH = 1, /* a page's kind */
    PAGE_LEAF = 2,
    PAGE_OVERFLOW = 4,
    PAGE_META = 8,
    NODE_BIG = 1,        /* the value is on pages of its own */
    NODE_TREE = 2,       /* the value is a struct lmdb_tree; only in the unnamed database */
    META_PAGES = 2,      /* the first pages, which locate everything else */
    DEPTH_MOST = 32,     /* of a tree */
    PAGE_MOST = 1 << 16, /* bytes: offsets in a page have 16 bits */
};
#define NO_ROOT UINT64_MAX /* of an empty tree */

struct page_head {
    uint64_t number;
    uint16_t pad, kind;
    /* The bounds of the gap. An overflow page has its u32 number of pages here instead. */
    uint16_t lower, upper;
};

/* In a leaf, `low` and `high` are the halves of the value's length. In a branch, `low`, `high` and
 * `flags` together are the child's page number. */
struct node_head {
    uint16_t low, high, flags, key_len;
};

/* What LMDB keeps of a named database, under its name. */
struct lmdb_tree {
    uint32_t pad;
    uint16_t flags, depth;
    uint64_t branch_pages, leaf_pages, overflow_pages;
    uint64_t entries;
    uint64_t root;
};

struct lmdb_node {
    struct node_head head;
    struct slice key;
    const uint8_t *behind; /* after the key: the value, or with NODE_BIG its first page's number */
};

/* Returns NULL if `page`, which has `bytes` bytes, is the page `number`, is of this kind, and has
 * offsets that name exactly its nodes. Otherwise returns what is wrong. No key or value is
 * checked. */
const char *lmdb_page_check(const uint8_t *page, size_t bytes, uint64_t number, uint16_t kind);

/* Node `i` of a branch or leaf that passed the check. */
struct lmdb_node lmdb_page_node(const uint8_t *page, unsigned i);

static inline struct page_head lmdb_page_head(const uint8_t *page)
{
    struct page_head head;

    memcpy(&head, page, sizeof head);
    return head;
}

static inline unsigned lmdb_page_nodes(const uint8_t *page)
{
    return (lmdb_page_head(page).lower - (unsigned)sizeof(struct page_head)) / 2;
}

/* How many pages the value that begins on this overflow page occupies. */
static inline uint32_t lmdb_page_span(const uint8_t *page)
{
    return load_le32(page + offsetof(struct page_head, lower));
}

static inline size_t lmdb_node_value_len(const struct node_head *head)
{
    return head->low | (size_t)head->high << 16;
}

static inline uint64_t lmdb_node_child(const struct node_head *head)
{
    return lmdb_node_value_len(head) | (uint64_t)head->flags << 32;
}

static inline bool lmdb_tree_is_sane(const struct lmdb_tree *tree)
{
    return tree->depth <= DEPTH_MOST && (tree->depth == 0) == (tree->root == NO_ROOT) &&
           (tree->depth == 0) == (tree->entries == 0);
}

/* The index of the child whose range has `key`, or with `just_below` the keys just below `key`. The
 * key of a branch's first node is ignored, as in LMDB. */
unsigned lmdb_page_choose_child(const uint8_t *branch, struct slice key, bool just_below);

#endif
