#include "statemachine/store/lmdb/store_lmdb_pages.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/store/changes.h"

_Static_assert(MDB_VERSION_MAJOR == 0 && MDB_VERSION_MINOR == 9, "another layout of pages?");
_Static_assert(sizeof(size_t) == 8 && sizeof(void *) == 8 &&
                   __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__,
               "stores, backups and snapshots use LMDB's 64-bit little-endian layout");

enum {
    PAGE_BRANCH = 1, /* a page's kind; every other bit is for pages that are being changed */
    PAGE_LEAF = 2,
    PAGE_OVERFLOW = 4,
    PAGE_META = 8,
    NODE_BIG = 1,  /* the value is on pages of its own */
    NODE_TREE = 2, /* ... is a struct lmdb_tree: only among the names */
    NUMBERS = 8,   /* a tree's flag: its keys are numbers. That of the free pages */
    DEPTH_MOST = 32,
    PAGE_MOST = 1 << 16,     /* bytes: LMDB's bounds in a page have 16 bits */
    AHEAD_MOST = 16,         /* pages at once, of leafs that lie behind each other */
    EXPECT_MOST = 120 << 10, /* bytes: Linux reads no more for one call than a disk's readahead */
    HELD_MOST = 32 << 20,    /* bytes in the system's cache of what is read once */
};
#define NO_ROOT UINT64_MAX /* of an empty tree */
#define MAGIC   0xBEEFC0DEu

struct page_head {
    uint64_t number;
    uint16_t pad, kind;
    uint16_t lower, upper; /* the free bytes; of overflow pages how many they are, in 32 bits */
};

/* Of a record in a leaf: its value's length in low, high. In a branch: the page below in low, high
 * and flags. */
struct node_head {
    uint16_t low, high, flags, key_len;
};

/* On each of the first two pages, behind the head; the one of the later transaction counts. */
struct meta {
    uint32_t magic, version;
    uint64_t address, map_bytes;
    struct lmdb_tree free, names; /* the first one's `pad` is how large a page is */
    uint64_t last_page, transaction;
};

struct node {
    struct node_head head;
    struct slice key;
    const uint8_t *behind; /* the key */
    size_t left;           /* bytes of the page from there on */
};

_Static_assert(sizeof(struct page_head) == 16 && sizeof(struct node_head) == 8 &&
                   sizeof(struct lmdb_tree) == 48 && sizeof(struct meta) == 136,
               "LMDB's own");

/* Keys in a part of a tree: from `low` on, below `high`. Without a base: no bound. */
struct range {
    struct slice low, high;
};

static int wrong(struct lmdb_walk *w, const char *what)
{
    w->wrong = what;
    return -1;
}

bool lmdb_pages_take(struct lmdb_pages *p, uint64_t first, uint64_t n)
{
    uint64_t i;

    if (first < 2 || first >= p->n || n > p->n - first) { /* the first two say where all is */
        return false;
    }
    for (i = first; i < first + n; i++) {
        uint8_t bit = (uint8_t)(1 << i % 8);

        if ((p->seen[i / 8] & bit) != 0) {
            return false;
        }
        p->seen[i / 8] |= bit;
    }
    return true;
}

int lmdb_pages_begin(struct lmdb_pages *p, int fd, size_t page_bytes, uint64_t n)
{
    struct stat at;

    *p = (struct lmdb_pages){.fd = fd, .bytes = page_bytes, .n = n};
    if (fstat(fd, &at) != 0) {
        return errno;
    }
    p->there = (uint64_t)at.st_size / page_bytes;
    p->there = p->there < n ? p->there : n;
    p->seen = calloc(n / 8 + 1, 1);
    p->branches = malloc((DEPTH_MOST + 1) * page_bytes);
    if (p->seen == NULL || p->branches == NULL) {
        abort(); /* a byte for 32 KiB, and some pages */
    }
    return 0;
}

void lmdb_pages_end(struct lmdb_pages *p)
{
    free(p->seen);
    free(p->branches);
    free(p->leafs.base);
    free(p->big.base);
}

void lmdb_pages_let_go(struct lmdb_pages *p)
{
    (void)posix_fadvise(p->fd, 0, 0, POSIX_FADV_DONTNEED);
    p->held = 0;
}

static bool read_pages(struct lmdb_pages *p, uint64_t first, uint64_t n, uint8_t *into)
{
    size_t len = n * p->bytes, done = 0;

    while (done < len) {
        ssize_t got = pread(p->fd, into + done, len - done, (off_t)(first * p->bytes + done));

        if (got == 0 || (got < 0 && errno != EINTR)) {
            return false;
        }
        done += got > 0 ? (size_t)got : 0;
    }
    p->held += len;
    if (p->once && p->held >= HELD_MOST) {
        lmdb_pages_let_go(p);
    }
    return true;
}

static bool read_piece(struct lmdb_pages *p, struct lmdb_piece *piece, uint64_t first, uint64_t n)
{
    if (n * p->bytes > piece->room) {
        free(piece->base);
        piece->room = n * p->bytes;
        piece->base = malloc(piece->room);
    }
    if (piece->base == NULL) { /* a damaged length */
        piece->room = 0;
        piece->n = 0;
        return false;
    }
    piece->first = first;
    piece->n = read_pages(p, first, n, piece->base) ? n : 0;
    return piece->n > 0;
}

/* Leafs that were written together lie together: then more than one is read at a time. */
static const uint8_t *read_leaf(struct lmdb_pages *p, uint64_t number)
{
    struct lmdb_piece *l = &p->leafs;
    uint64_t n = 1;

    if (number < l->first || number >= l->first + l->n) {
        if (number == l->first + l->n) {
            n = 2 * l->n < AHEAD_MOST ? 2 * l->n : AHEAD_MOST;
            n = n == 0 ? 1 : n < p->there - number ? n : p->there - number;
        }
        if (!read_piece(p, l, number, n) && (n == 1 || !read_piece(p, l, number, 1))) {
            return NULL;
        }
    }
    return l->base + (number - l->first) * p->bytes;
}

/* `above`: how many pages lie above it. */
static const uint8_t *read_page(struct lmdb_pages *p, uint64_t number, uint16_t kind,
                                unsigned above)
{
    uint8_t *branch = p->branches + above * p->bytes;

    switch (kind) {
    case PAGE_LEAF:
        return read_leaf(p, number);
    case PAGE_OVERFLOW:
        return read_piece(p, &p->big, number, 1) ? p->big.base : NULL;
    default:
        return read_pages(p, number, 1, branch) ? branch : NULL;
    }
}

/* A page of this kind that nobody else has; or NULL. */
static const uint8_t *take_page(struct lmdb_walk *w, uint64_t number, uint16_t kind, unsigned above,
                                struct page_head *head)
{
    const uint8_t *page;

    if (number >= w->pages->there || !lmdb_pages_take(w->pages, number, 1)) {
        wrong(w, "a page is used twice, or is none of the file's");
        return NULL;
    }
    page = read_page(w->pages, number, kind, above);
    if (page == NULL) {
        wrong(w, "a page can't be read: the disk is failing, or the file was cut off");
        return NULL;
    }
    memcpy(head, page, sizeof *head);
    if (head->number != number || head->kind != kind) {
        wrong(w, "a page is another one than it should be");
        return NULL;
    }
    if (kind != PAGE_OVERFLOW && (head->lower < sizeof *head || head->lower % 2 != 0 ||
                                  head->lower > head->upper || head->upper > w->pages->bytes)) {
        wrong(w, "a page has wrong bounds");
        return NULL;
    }
    return page;
}

static unsigned nodes_of(const struct page_head *head)
{
    return (head->lower - (unsigned)sizeof *head) / 2;
}

static bool take_node(struct lmdb_walk *w, const uint8_t *page, const struct page_head *head,
                      unsigned i, struct node *node)
{
    size_t end = w->pages->bytes, at;
    uint16_t place;

    memcpy(&place, page + sizeof *head + 2 * i, sizeof place);
    at = place;
    if (at < head->upper || at % 2 != 0 || at + sizeof node->head > end) {
        wrong(w, "a record is outside of its page");
        return false;
    }
    memcpy(&node->head, page + at, sizeof node->head);
    at += sizeof node->head;
    if (node->head.key_len > end - at) {
        wrong(w, "a key is outside of its page");
        return false;
    }
    node->key = (struct slice){(const char *)page + at, node->head.key_len};
    node->behind = page + at + node->head.key_len;
    node->left = end - at - node->head.key_len;
    return true;
}

/* LMDB's own trees may have other orders. */
static bool not_below(const struct lmdb_walk *w, struct slice key, struct slice low)
{
    return low.base == NULL || w->own || key_compare(key, low) >= 0;
}

static bool below(const struct lmdb_walk *w, struct slice key, struct slice high)
{
    return high.base == NULL || w->own || key_compare(key, high) < 0;
}

/* A value on pages of its own, which follow each other; the first one says how many. */
static bool take_big(struct lmdb_walk *w, const struct node *node, struct slice *value)
{
    struct lmdb_pages *p = w->pages;
    struct page_head head;
    uint64_t number, used = (sizeof head + value->len - 1) / p->bytes + 1; /* it may have more */
    uint32_t n;

    if (node->left < sizeof number) {
        wrong(w, "a value is outside of its page");
        return false;
    }
    memcpy(&number, node->behind, sizeof number);
    if (take_page(w, number, PAGE_OVERFLOW, 0, &head) == NULL) {
        return false;
    }
    memcpy(&n, &head.lower, sizeof n);
    if (n == 0 || n > p->there - number ||
        (n > 1 && !lmdb_pages_take(w->pages, number + 1, n - 1)) ||
        value->len > n * p->bytes - sizeof head) {
        wrong(w, "a long value has wrong pages");
        return false;
    }
    if (used > 1 && !read_piece(p, &p->big, number, used)) {
        wrong(w, "a long value can't be read: the disk is failing, or the file was cut off");
        return false;
    }
    value->base = (const char *)p->big.base + sizeof head;
    return true;
}

static bool take_value(struct lmdb_walk *w, const struct node *node, struct slice *value)
{
    *value =
        (struct slice){(const char *)node->behind, node->head.low | (size_t)node->head.high << 16};
    if (node->head.flags == NODE_BIG) {
        return take_big(w, node, value);
    }
    if ((node->head.flags != 0 &&
         !(w->own && node->head.flags == NODE_TREE && value->len == sizeof(struct lmdb_tree))) ||
        value->len > node->left) {
        wrong(w, "a value is outside of its page");
        return false;
    }
    return true;
}

static int walk_leaf(struct lmdb_walk *w, uint64_t number, struct range range)
{
    struct page_head head;
    const uint8_t *page = take_page(w, number, PAGE_LEAF, 0, &head);
    struct slice value;
    struct node node;
    unsigned i;

    if (page == NULL) {
        return -1;
    }
    if (w->watch.proceed != NULL && !w->watch.proceed(w->watch.context)) {
        return 0;
    }
    for (i = 0; i < nodes_of(&head); i++) {
        if (!take_node(w, page, &head, i, &node)) {
            return -1;
        }
        if (i == 0 ? !not_below(w, node.key, range.low) : !below(w, range.low, node.key)) {
            return wrong(w, "its keys are not in order");
        }
        if (!take_value(w, &node, &value) || !w->record(w->context, node.key, value)) {
            return -1;
        }
        range.low = node.key; /* the next one is above it */
    }
    if (i > 0 && !below(w, node.key, range.high)) {
        return wrong(w, "its keys are not in order");
    }
    w->entries += i;
    return 1;
}

static int walk_page(struct lmdb_walk *w, uint64_t number, unsigned above, struct range range);

static uint64_t page_below(const struct node *node)
{
    return node->head.low | (uint64_t)node->head.high << 16 | (uint64_t)node->head.flags << 32;
}

/* These will be read soon. */
static void expect(const struct lmdb_pages *p, uint64_t first, uint64_t n)
{
    uint64_t most = EXPECT_MOST / p->bytes + 1, end = first + n;

    for (; first < end; first += most) {
        uint64_t part = most < end - first ? most : end - first;

        (void)posix_fadvise(p->fd, (off_t)(first * p->bytes), (off_t)(part * p->bytes),
                            POSIX_FADV_WILLNEED);
    }
}

/* Has the disk read all pages right below a branch, before it is their turn: of these it can read
 * many at once. What the branch says is checked when it is its own. */
static void expect_below(struct lmdb_walk *w, uint64_t number)
{
    struct lmdb_pages *p = w->pages;
    uint8_t *page = p->branches + DEPTH_MOST * p->bytes;
    uint64_t first = 0, n = 0;
    struct page_head head;
    struct node node;
    unsigned i;

    if (!p->ahead || number >= p->there || !read_pages(p, number, 1, page)) {
        return;
    }
    memcpy(&head, page, sizeof head);
    if (head.kind != PAGE_BRANCH || head.lower < sizeof head || head.lower > p->bytes) {
        return;
    }
    for (i = 0; i < nodes_of(&head) && take_node(w, page, &head, i, &node); i++) {
        if (page_below(&node) != first + n) {
            expect(p, first, n);
            first = page_below(&node);
            n = 0;
        }
        n++;
    }
    expect(p, first, n);
    w->wrong = NULL;
}

/* The first key of a branch says nothing: below it is all that is lower than the second one. */
static int walk_branch(struct lmdb_walk *w, uint64_t number, unsigned above, struct range range)
{
    struct page_head head;
    const uint8_t *page = take_page(w, number, PAGE_BRANCH, above, &head);
    struct node node, next = {.key = {NULL, 0}};
    bool to_branches = above + 2 < w->tree->depth;
    unsigned i, n;
    int rc = 1;

    if (page == NULL) {
        return -1;
    }
    n = nodes_of(&head);
    if (n == 0 || !take_node(w, page, &head, 0, &node)) {
        return wrong(w, "a page without records");
    }
    if (to_branches) {
        expect_below(w, page_below(&node));
    }
    for (i = 0; i < n && rc == 1; i++, node = next) {
        struct range part = {i == 0 ? range.low : node.key, range.high};

        if (i + 1 < n) {
            if (!take_node(w, page, &head, i + 1, &next)) {
                return -1;
            }
            if (!not_below(w, next.key, part.low) || !below(w, next.key, range.high)) {
                return wrong(w, "its pages are not in order");
            }
            part.high = next.key;
            if (to_branches) {
                expect_below(w, page_below(&next));
            }
        }
        rc = walk_page(w, page_below(&node), above + 1, part);
    }
    return rc;
}

/* `above`: how many pages lie above it. */
static int walk_page(struct lmdb_walk *w, uint64_t number, unsigned above, struct range range)
{
    return above + 1 == w->tree->depth ? walk_leaf(w, number, range)
                                       : walk_branch(w, number, above, range);
}

int lmdb_pages_walk(struct lmdb_walk *w, const struct lmdb_tree *tree)
{
    const struct range all = {{NULL, 0}, {NULL, 0}};
    int rc = 1;

    w->tree = tree;
    w->entries = 0;
    w->wrong = NULL;
    if ((tree->flags != 0 && !w->own) || tree->depth > DEPTH_MOST ||
        (tree->depth == 0) != (tree->root == NO_ROOT)) {
        return wrong(w, "its root makes no sense");
    }
    if (tree->root != NO_ROOT) {
        if (tree->depth > 1) {
            expect_below(w, tree->root);
        }
        rc = walk_page(w, tree->root, 0, all);
    }
    return rc != 1 || w->entries == tree->entries ? rc
                                                  : wrong(w, "some of its records are not found");
}

/* ---- a file, before LMDB opens it ---- */

static bool any_record(void *context, struct slice key, struct slice value)
{
    (void)context;
    (void)key;
    (void)value;
    return true;
}

/* How a file was opened when it was made stands beside the flags of the free pages' tree. */
static bool read_meta(int fd, uint64_t at, struct meta *meta)
{
    struct {
        struct page_head head;
        struct meta meta;
    } page;

    if (pread(fd, &page, sizeof page, (off_t)at) != (ssize_t)sizeof page) {
        return false;
    }
    *meta = page.meta;
    return page.head.kind == PAGE_META && meta->magic == MAGIC && meta->version == 1 &&
           (meta->free.flags & ~MDB_NOSUBDIR) == NUMBERS && meta->names.flags == 0;
}

static const char *check_own(struct lmdb_pages *p, const struct meta *meta)
{
    struct lmdb_walk walk = {.pages = p, .record = any_record, .own = true};

    if (lmdb_pages_walk(&walk, &meta->free) == 1) {
        (void)lmdb_pages_walk(&walk, &meta->names);
    }
    return walk.wrong;
}

const char *lmdb_pages_refuse(int fd)
{
    struct lmdb_pages p;
    struct meta meta, other;
    size_t page_bytes;
    const char *wrong;
    struct stat at;

    if (!read_meta(fd, 0, &meta) || fstat(fd, &at) != 0) {
        return "its first page makes no sense";
    }
    page_bytes = meta.free.pad;
    if (page_bytes < sizeof(struct page_head) + sizeof meta || page_bytes > PAGE_MOST ||
        !read_meta(fd, page_bytes, &other) || other.free.pad != page_bytes) {
        return "its second page makes no sense";
    }
    meta = other.transaction > meta.transaction ? other : meta;
    if (lmdb_pages_begin(&p, fd, page_bytes, (uint64_t)at.st_size / page_bytes) != 0) {
        return NULL; /* LMDB will say why */
    }
    wrong = check_own(&p, &meta);
    lmdb_pages_end(&p);
    return wrong;
}
