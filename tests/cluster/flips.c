#include "tests/cluster/flips.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/store/lmdb/store_lmdb_pages.h"

static const char *const field_names[FLIP_FIELDS] = {
    "page number",       "page pad",   "page kind",    "lower",       "upper", "offset",
    "value size",        "node flags", "key size",     "key",         "value", "child page",
    "branch key's size", "branch key", "table record", "first pages",
};

[[noreturn]] static void give_up(const char *what)
{
    perror(what);
    exit(2);
}

static void add(struct flip_map *m, struct flip_place like, enum flip_field field,
                const void *address, size_t len)
{
    if (len == 0) {
        return;
    }
    if (m->n % 1024 == 0) {
        struct flip_place *more = realloc(m->places, (m->n + 1024) * sizeof *more);

        if (more == NULL) {
            abort();
        }
        m->places = more;
    }
    like.field = field;
    like.at = (size_t)((const uint8_t *)address - m->file);
    like.len = len;
    m->places[m->n++] = like;
}

static const uint8_t *add_header(struct flip_map *m, struct flip_place like, uint64_t number)
{
    const uint8_t *page = m->file + number * m->page_bytes;

    add(m, like, FLIP_PAGE_NUMBER, page, sizeof number);
    add(m, like, FLIP_PAGE_PAD, page + offsetof(struct page_head, pad), 2);
    add(m, like, FLIP_PAGE_KIND, page + offsetof(struct page_head, kind), 2);
    add(m, like, FLIP_PAGE_LOWER, page + offsetof(struct page_head, lower), 2);
    add(m, like, FLIP_PAGE_UPPER, page + offsetof(struct page_head, upper), 2);
    return page;
}

static void add_tree(struct flip_map *m, struct slice name, uint64_t number);

static void add_record(struct flip_map *m, struct flip_place like, const struct lmdb_node *node)
{
    const char *head = node->key.base - sizeof node->head;
    const size_t len = lmdb_node_value_len(&node->head), root = offsetof(struct lmdb_tree, root);

    add(m, like, FLIP_VALUE_LEN, head, 4);
    add(m, like, FLIP_NODE_FLAGS, head + offsetof(struct node_head, flags), 2);
    add(m, like, FLIP_KEY_LEN, head + offsetof(struct node_head, key_len), 2);
    add(m, like, FLIP_KEY, node->key.base, node->key.len);
    if (node->head.flags == NODE_BIG) {
        add(m, like, FLIP_CHILD, node->behind, sizeof(uint64_t));
        like.in_leaf = false;
        add(m, like, FLIP_VALUE,
            add_header(m, like, load_le64(node->behind)) + sizeof(struct page_head), len);
    } else if (node->head.flags != NODE_TREE) {
        add(m, like, FLIP_VALUE, node->behind, len);
    } else if (load_le64(node->behind + root) != NO_ROOT) {
        like.tree = node->key.base;
        like.tree_len = node->key.len;
        add(m, like, FLIP_TREE, node->behind, root);
        add(m, like, FLIP_CHILD, node->behind + root, sizeof(uint64_t));
        add_tree(m, node->key, load_le64(node->behind + root));
    }
}

static void add_tree(struct flip_map *m, struct slice name, uint64_t number)
{
    if (number == NO_ROOT) {
        return;
    }
    const bool is_leaf = lmdb_page_head(m->file + number * m->page_bytes).kind == PAGE_LEAF;
    const struct flip_place like = {.tree = name.base, .tree_len = name.len, .in_leaf = is_leaf};
    const uint8_t *page = add_header(m, like, number);

    add(m, like, FLIP_OFFSET, page + sizeof(struct page_head), (size_t)2 * lmdb_page_nodes(page));
    for (unsigned i = 0; i < lmdb_page_nodes(page); i++) {
        const struct lmdb_node node = lmdb_page_node(page, i);
        const char *head = node.key.base - sizeof node.head;

        if (is_leaf) {
            add_record(m, like, &node);
            continue;
        }
        add(m, like, FLIP_CHILD, head, offsetof(struct node_head, key_len));
        add(m, like, FLIP_BRANCH_KEY_LEN, head + offsetof(struct node_head, key_len), 2);
        add(m, like, FLIP_BRANCH_KEY, node.key.base, node.key.len);
        add_tree(m, name, lmdb_node_child(&node.head));
    }
}

void flip_map_load(struct flip_map *m, const char *path)
{
    const struct flip_place first = {.tree = FLIP_NAMES, .tree_len = strlen(FLIP_NAMES)};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct lmdb_meta meta;
    struct stat st;

    if (fd < 0 || fstat(fd, &st) != 0 || lmdb_pages_read_meta(fd, &meta) != NULL) {
        give_up(path);
    }
    *m = (struct flip_map){.bytes = (size_t)st.st_size, .page_bytes = meta.free.pad};
    m->file = malloc(m->bytes);
    if (m->file == NULL || pread(fd, m->file, m->bytes, 0) != st.st_size) {
        give_up(path);
    }
    close(fd);
    for (size_t i = 0; i < META_PAGES; i++) {
        add(m, first, FLIP_META, m->file + i * m->page_bytes,
            sizeof(struct page_head) + sizeof meta);
    }
    add_tree(m, slice_of(FLIP_FREE), meta.free.root);
    add_tree(m, slice_of(FLIP_NAMES), meta.names.root);
}

void flip_map_release(struct flip_map *m)
{
    free(m->file);
    free(m->places);
}

void flip_apply(const char *path, const struct flip *f)
{
    int fd = open(path, O_RDWR | O_CLOEXEC);
    uint8_t byte;

    if (fd < 0 || pread(fd, &byte, 1, (off_t)f->at) != 1) {
        give_up(path);
    }
    byte ^= f->mask;
    if (pwrite(fd, &byte, 1, (off_t)f->at) != 1 || close(fd) != 0) {
        give_up(path);
    }
}

bool flip_is_in(const struct flip_place *p, const char *table)
{
    const size_t len = strlen(table);

    return p->tree_len >= len && memcmp(p->tree, table, len) == 0 &&
           (p->tree_len == len || p->tree[len] == '.');
}

struct flip flip_bit(const struct flip_place *p, unsigned bit)
{
    struct flip f = {.at = p->at + bit / 8, .mask = (uint8_t)(1 << bit % 8)};

    snprintf(f.what, sizeof f.what, "bit %u of %s in %.*s, at byte %zu", bit, field_names[p->field],
             (int)p->tree_len, p->tree, p->at);
    return f;
}

static size_t below(uint64_t *random, size_t n)
{
    *random = *random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (size_t)(*random >> 33) % n;
}

/* One of the field's places in `tree`, or in any; NULL if there is none. */
static const struct flip_place *draw(const struct flip_map *m, enum flip_field field,
                                     const char *tree, uint64_t *random)
{
    const struct flip_place *chosen = NULL;
    size_t seen = 0;

    for (const struct flip_place *p = m->places; p < m->places + m->n; p++) {
        if (p->field == field && (tree == NULL || p->tree == tree) && below(random, ++seen) == 0) {
            chosen = p;
        }
    }
    return chosen;
}

struct flip flip_choose(const struct flip_map *m, enum flip_field field, uint64_t *random)
{
    const struct flip_place *table = below(random, 2) ? draw(m, FLIP_TREE, NULL, random) : NULL;
    const struct flip_place *p = table == NULL ? NULL : draw(m, field, table->tree, random);

    p = p != NULL ? p : draw(m, field, NULL, random);
    p = p != NULL ? p : m->places; /* a small file has no branch */
    size_t bits = 8 * p->len;

    if ((field == FLIP_CHILD || field == FLIP_PAGE_NUMBER) && below(random, 4) != 0) {
        bits = 64 - (size_t)__builtin_clzll(m->bytes / m->page_bytes);
    }
    return flip_bit(p, (unsigned)below(random, bits));
}

bool flip_hiding(const struct flip_map *m, const char *table, uint64_t *random, struct flip *f)
{
    size_t seen = 0;

    for (const struct flip_place *p = m->places; p < m->places + m->n; p++) {
        if (p->field != FLIP_PAGE_LOWER || !p->in_leaf || !flip_is_in(p, table)) {
            continue;
        }
        const uint8_t lower = m->file[p->at]; /* its low byte */

        if (lower >= sizeof(struct page_head) + 4 && below(random, ++seen) == 0) {
            *f = (struct flip){.at = p->at, .mask = lower ^ (uint8_t)(lower - 2)};
            snprintf(f->what, sizeof f->what, "a hidden record in %.*s, at byte %zu",
                     (int)p->tree_len, p->tree, p->at);
        }
    }
    return seen > 0;
}
