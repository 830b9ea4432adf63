#include "statemachine/store/lmdb/store_lmdb_pages.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/changes.h"

enum {
    NUMBERS = 8,             /* a tree's flag: its keys are numbers. That of the free pages */
    AHEAD_MOST = 16,         /* pages at once, of leafs that lie behind each other */
    EXPECT_MOST = 120 << 10, /* bytes: Linux reads no more for one call than a disk's readahead */
    HELD_MOST = 32 << 20,    /* bytes in the system's cache of what is read once */
    ALIGNED_BYTES = 4096,    /* what O_DIRECT needs of a buffer */
};
#define MAGIC 0xBEEFC0DEu

static_assert(sizeof(struct lmdb_meta) == 136, "LMDB's own");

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

    if (first < META_PAGES || first >= p->n || n > p->n - first) {
        return false;
    }
    for (i = first; p->seen != NULL && i < first + n; i++) {
        uint8_t bit = (uint8_t)(1 << i % 8);

        if ((p->seen[i / 8] & bit) != 0) {
            return false;
        }
        p->seen[i / 8] |= bit;
    }
    return true;
}

static uint8_t *allocate(size_t bytes)
{
    void *memory;

    return posix_memalign(&memory, ALIGNED_BYTES, bytes) == 0 ? memory : NULL;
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
    p->branches = xcheck(allocate((DEPTH_MOST + 1) * page_bytes));
    return 0;
}

void lmdb_pages_track(struct lmdb_pages *p)
{
    p->seen = xcalloc(p->n / 8 + 1, 1);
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
        piece->base = allocate(piece->room);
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
static const uint8_t *take_page(struct lmdb_walk *w, uint64_t number, uint16_t kind, unsigned above)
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
    w->wrong = lmdb_page_check(page, w->pages->bytes, number, kind);
    return w->wrong == NULL ? page : NULL;
}

static int compare(const struct lmdb_walk *w, struct slice a, struct slice b)
{
    if ((w->tree->flags & NUMBERS) == 0 || a.len != sizeof(uint64_t) || b.len != a.len) {
        return key_compare(a, b);
    }
    const uint64_t x = load_le64((const uint8_t *)a.base), y = load_le64((const uint8_t *)b.base);

    return (x > y) - (x < y);
}

static bool not_below(const struct lmdb_walk *w, struct slice key, struct slice low)
{
    return low.base == NULL || compare(w, key, low) >= 0;
}

static bool below(const struct lmdb_walk *w, struct slice key, struct slice high)
{
    return high.base == NULL || compare(w, key, high) < 0;
}

/* A value on pages of its own, which follow each other; the first one says how many. */
static bool take_big(struct lmdb_walk *w, const struct lmdb_node *node, struct slice *value)
{
    const size_t head = sizeof(struct page_head);
    struct lmdb_pages *p = w->pages;
    uint64_t number = load_le64(node->behind);
    uint64_t used = (head + value->len - 1) / p->bytes + 1; /* it may have more */
    const uint8_t *page = take_page(w, number, PAGE_OVERFLOW, 0);

    if (page == NULL) {
        return false;
    }
    uint32_t n = lmdb_page_span(page);

    if (n == 0 || n > p->there - number ||
        (n > 1 && !lmdb_pages_take(w->pages, number + 1, n - 1)) ||
        value->len > n * p->bytes - head) {
        wrong(w, "a long value has wrong pages");
        return false;
    }
    if (used > 1 && !read_piece(p, &p->big, number, used)) {
        wrong(w, "a long value can't be read: the disk is failing, or the file was cut off");
        return false;
    }
    value->base = (const char *)p->big.base + head;
    return true;
}

/* A table's record among the names. LMDB aborts at a root in the first pages. One beyond the end is
 * left to those who can tell that the file was cut off. */
static bool take_root(struct lmdb_walk *w, struct slice record)
{
    struct lmdb_tree tree;

    if (!w->own || record.len != sizeof tree) {
        wrong(w, "a record has a damaged header");
        return false;
    }
    memcpy(&tree, record.base, sizeof tree);
    if (tree.root < w->pages->n && !lmdb_pages_take(w->pages, tree.root, 1)) {
        wrong(w, "a table's root is free, or another's");
        return false;
    }
    return true;
}

static bool take_value(struct lmdb_walk *w, const struct lmdb_node *node, struct slice *value)
{
    *value = (struct slice){(const char *)node->behind, lmdb_node_value_len(&node->head)};
    if (node->head.flags == NODE_BIG) {
        return take_big(w, node, value);
    }
    return node->head.flags != NODE_TREE || take_root(w, *value);
}

static int walk_leaf(struct lmdb_walk *w, uint64_t number, struct range range)
{
    const uint8_t *page = take_page(w, number, PAGE_LEAF, 0);
    struct slice value;
    struct lmdb_node node;
    unsigned i;

    if (page == NULL) {
        return -1;
    }
    if (w->watch.proceed != NULL && !w->watch.proceed(w->watch.context)) {
        w->next = range.low;
        return 0;
    }
    for (i = 0; i < lmdb_page_nodes(page); i++) {
        node = lmdb_page_node(page, i);
        if (i == 0 ? !not_below(w, node.key, range.low) : !below(w, range.low, node.key)) {
            return wrong(w, "its keys are not in order");
        }
        if (!take_value(w, &node, &value) || !w->record(w->context, node.key, value)) {
            return -1;
        }
        range.low = node.key; /* the next one is above it */
    }
    if (!below(w, range.low, range.high)) {
        return wrong(w, "its keys are not in order");
    }
    w->entries += i;
    return 1;
}

static int walk_page(struct lmdb_walk *w, uint64_t number, unsigned above, struct range range);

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
    unsigned i;

    if (!p->ahead || number >= p->there || !read_pages(p, number, 1, page) ||
        lmdb_page_check(page, p->bytes, number, PAGE_BRANCH) != NULL) {
        return;
    }
    for (i = 0; i < lmdb_page_nodes(page); i++) {
        const struct lmdb_node node = lmdb_page_node(page, i);

        if (lmdb_node_child(&node.head) != first + n) {
            expect(p, first, n);
            first = lmdb_node_child(&node.head);
            n = 0;
        }
        n++;
    }
    expect(p, first, n);
}

/* The first key of a branch says nothing: below it is all that is lower than the second one. */
static int walk_branch(struct lmdb_walk *w, uint64_t number, unsigned above, struct range range)
{
    const uint8_t *page = take_page(w, number, PAGE_BRANCH, above);
    struct lmdb_node node, next = {.key = {NULL, 0}};
    bool to_branches = above + 2 < w->tree->depth;
    unsigned i, n;
    int rc = 1;

    if (page == NULL) {
        return -1;
    }
    n = lmdb_page_nodes(page);
    node = lmdb_page_node(page, 0);
    if (to_branches) {
        expect_below(w, lmdb_node_child(&node.head));
    }
    for (i = 0; i < n && rc == 1; i++, node = next) {
        struct range part = {i == 0 ? range.low : node.key, range.high};

        if (i + 1 < n) {
            next = lmdb_page_node(page, i + 1);
            if (!not_below(w, next.key, part.low) || !below(w, next.key, range.high)) {
                return wrong(w, "its pages are not in order");
            }
            part.high = next.key;
            if (to_branches) {
                expect_below(w, lmdb_node_child(&next.head));
            }
        }
        if (w->from.len == 0 || below(w, w->from, part.high)) {
            rc = walk_page(w, lmdb_node_child(&node.head), above + 1, part);
        }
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
    if ((tree->flags != 0 && !w->own) || !lmdb_tree_is_sane(tree)) {
        return wrong(w, "its root makes no sense");
    }
    if (tree->root != NO_ROOT) {
        if (tree->depth > 1) {
            expect_below(w, tree->root);
        }
        rc = walk_page(w, tree->root, 0, all);
    }
    return rc != 1 || w->from.len > 0 || w->entries == tree->entries
               ? rc
               : wrong(w, "some of its records are not found");
}

/* ---- what LMDB keeps for itself ---- */

/* How a file was opened when it was made stands beside the flags of the free pages' tree. */
static bool read_meta(int fd, uint64_t at, struct lmdb_meta *meta)
{
    struct {
        struct page_head head;
        struct lmdb_meta meta;
    } page;

    if (pread(fd, &page, sizeof page, (off_t)at) != (ssize_t)sizeof page) {
        return false;
    }
    *meta = page.meta;
    return page.head.kind == PAGE_META && meta->magic == MAGIC && meta->version == 1 &&
           (meta->free.flags & ~MDB_NOSUBDIR) == NUMBERS && meta->names.flags == 0;
}

const char *lmdb_pages_read_meta(int fd, struct lmdb_meta *meta)
{
    struct lmdb_meta other;
    size_t page_bytes;

    if (!read_meta(fd, 0, meta)) {
        return "its first page makes no sense";
    }
    page_bytes = meta->free.pad;
    if (page_bytes < sizeof(struct page_head) + sizeof *meta || page_bytes > PAGE_MOST ||
        !read_meta(fd, page_bytes, &other) || other.free.pad != page_bytes) {
        return "its second page makes no sense";
    }
    /* Commits take turns, and LMDB finds the newer page by its number's last bit. */
    if (meta->transaction % 2 != 0 ||
        (meta->transaction - other.transaction != 1 && other.transaction - meta->transaction != 1 &&
         (meta->transaction | other.transaction) != 0)) {
        return "its first two pages do not fit together";
    }
    *meta = other.transaction > meta->transaction ? other : *meta;
    return NULL;
}

static bool any_record(void *context, struct slice key, struct slice value)
{
    (void)context;
    (void)key;
    (void)value;
    return true;
}

struct own_trees {
    struct lmdb_walk walk;
    uint64_t transaction; /* the last one that can have freed pages */
};

/* A count, then so many free pages. The last ones may lie beyond the end of the file. */
static bool take_free(void *context, struct slice key, struct slice list)
{
    struct own_trees *own = context;
    struct lmdb_walk *w = &own->walk;
    const uint8_t *at = (const uint8_t *)list.base;
    const size_t words = list.len / sizeof(uint64_t);
    bool sane = key.len == sizeof(uint64_t) &&
                load_le64((const uint8_t *)key.base) <= own->transaction && words > 0 &&
                load_le64(at) < words;

    for (uint64_t i = 1; sane && i <= load_le64(at); i++) {
        const uint64_t page = load_le64(at + i * sizeof page);

        sane = page >= w->pages->n || lmdb_pages_take(w->pages, page, 1);
    }
    w->wrong = sane ? NULL : "the list of free pages makes no sense";
    return sane;
}

static bool begin_file(struct lmdb_pages *p, int fd, const struct lmdb_meta *meta)
{
    struct stat at;

    return fstat(fd, &at) == 0 &&
           lmdb_pages_begin(p, fd, meta->free.pad, (uint64_t)at.st_size / meta->free.pad) == 0;
}

const char *lmdb_pages_check_own(int fd, const struct lmdb_meta *meta)
{
    struct lmdb_pages p;
    struct own_trees own = {{.pages = &p, .record = take_free, .context = &own, .own = true},
                            meta->transaction};

    if (!begin_file(&p, fd, meta)) {
        return NULL; /* LMDB will say why */
    }
    lmdb_pages_track(&p);
    if (lmdb_pages_walk(&own.walk, &meta->free) == 1) {
        own.walk.record = any_record;
        (void)lmdb_pages_walk(&own.walk, &meta->names);
    }
    lmdb_pages_end(&p);
    return own.walk.wrong;
}

const char *lmdb_pages_refuse(int fd)
{
    struct lmdb_meta meta;
    const char *why = lmdb_pages_read_meta(fd, &meta);

    return why != NULL ? why : lmdb_pages_check_own(fd, &meta);
}

struct first_name {
    struct lmdb_pages pages;
    uint64_t offset;
};

static bool take_offset(void *context, struct slice key, struct slice value)
{
    struct first_name *f = context;
    const struct lmdb_piece *leafs = &f->pages.leafs;

    (void)value;
    f->offset = leafs->first * f->pages.bytes + (size_t)((const uint8_t *)key.base - leafs->base);
    return false;
}

bool lmdb_pages_first_name(int fd, uint64_t *offset)
{
    struct first_name f = {.offset = 0};
    struct lmdb_walk walk = {.pages = &f.pages, .record = take_offset, .context = &f, .own = true};
    struct lmdb_meta meta;

    if (lmdb_pages_read_meta(fd, &meta) != NULL || !begin_file(&f.pages, fd, &meta)) {
        return false;
    }
    (void)lmdb_pages_walk(&walk, &meta.names);
    lmdb_pages_end(&f.pages);
    *offset = f.offset;
    return f.offset != 0;
}
