#include "statemachine/store/lmdb/lmdb_page.h"

#include "statemachine/store/changes.h"

#include <lmdb.h>

static_assert(MDB_VERSION_MAJOR == 0 && MDB_VERSION_MINOR == 9, "another layout of pages?");
static_assert(sizeof(size_t) == 8 && sizeof(void *) == 8 &&
                  __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__,
              "stores, backups and snapshots use LMDB's 64-bit little-endian layout");
static_assert(sizeof(struct page_head) == 16 && sizeof(struct node_head) == 8 &&
                  sizeof(struct lmdb_tree) == 48,
              "LMDB's own");

static size_t offset_of(const uint8_t *page, unsigned i)
{
    uint16_t offset;

    memcpy(&offset, page + sizeof(struct page_head) + i * sizeof offset, sizeof offset);
    return offset;
}

static size_t node_bytes(const struct node_head *node, uint16_t kind)
{
    size_t bytes = sizeof *node + node->key_len;

    if (kind == PAGE_LEAF) {
        bytes += node->flags == NODE_BIG ? sizeof(uint64_t) : lmdb_node_value_len(node);
    }
    return bytes + bytes % 2;
}

/* First finds the nodes by stepping from each to the next by its size. Then checks that the page's
 * offsets name each of those nodes exactly once. */
static const char *check_nodes(const uint8_t *page, size_t bytes, const struct page_head *head)
{
    uint8_t starts[PAGE_MOST / 8]; /* a bit for each byte of the page */
    size_t at = head->upper;
    unsigned n = 0;

    memset(starts, 0, (bytes + 7) / 8);
    for (; at + sizeof(struct node_head) <= bytes; n++) {
        struct node_head node;

        memcpy(&node, page + at, sizeof node);
        if (head->kind == PAGE_LEAF && node.flags > NODE_TREE) {
            return "a record has a damaged header";
        }
        starts[at / 8] |= (uint8_t)(1 << at % 8);
        at += node_bytes(&node, head->kind);
    }
    if (at != bytes) {
        return "the records of a page do not fill it";
    }
    if (n == 0 || n != lmdb_page_nodes(page)) {
        return "a page lists more or fewer records than it holds";
    }
    for (unsigned i = 0; i < n; i++) {
        at = offset_of(page, i);
        if (at >= bytes || (starts[at / 8] >> at % 8 & 1) == 0) {
            return "a page has a wrong offset of a record";
        }
        starts[at / 8] ^= (uint8_t)(1 << at % 8);
    }
    return NULL;
}

const char *lmdb_page_check(const uint8_t *page, size_t bytes, uint64_t number, uint16_t kind)
{
    const struct page_head head = lmdb_page_head(page);

    if (head.number != number || head.kind != kind) {
        return "a page is another one than it should be";
    }
    if (kind == PAGE_OVERFLOW) {
        return NULL;
    }
    if (head.lower < sizeof head || head.lower % 2 != 0 || head.lower > head.upper ||
        head.upper > bytes) {
        return "a page has wrong bounds";
    }
    return check_nodes(page, bytes, &head);
}

struct lmdb_node lmdb_page_node(const uint8_t *page, unsigned i)
{
    const uint8_t *at = page + offset_of(page, i);
    struct lmdb_node node;

    memcpy(&node.head, at, sizeof node.head);
    node.key = (struct slice){(const char *)at + sizeof node.head, node.head.key_len};
    node.behind = at + sizeof node.head + node.head.key_len;
    return node;
}

unsigned lmdb_page_choose_child(const uint8_t *branch, struct slice key, bool just_below)
{
    unsigned low = 0, high = lmdb_page_nodes(branch);

    while (high - low > 1) {
        const unsigned middle = (low + high) / 2;
        const int order = key_compare(lmdb_page_node(branch, middle).key, key);

        if (order < 0 || (order == 0 && !just_below)) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}
