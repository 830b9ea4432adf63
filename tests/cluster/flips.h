/* Finds the fields of an intact LMDB file that no process writes to, and flips bits in them. */
#ifndef FLORIN_TEST_FLIPS_H
#define FLORIN_TEST_FLIPS_H

#include <stddef.h>
#include <stdint.h>

enum flip_field {
    FLIP_PAGE_NUMBER,
    FLIP_PAGE_PAD,
    FLIP_PAGE_KIND,
    FLIP_PAGE_LOWER,
    FLIP_PAGE_UPPER,
    FLIP_OFFSET,
    FLIP_VALUE_LEN,
    FLIP_NODE_FLAGS,
    FLIP_KEY_LEN,
    FLIP_KEY,
    FLIP_VALUE,
    FLIP_CHILD, /* a page number: in a branch, of a long value, or a table's root */
    FLIP_BRANCH_KEY_LEN,
    FLIP_BRANCH_KEY,
    FLIP_TREE, /* the rest of what the names say of a table */
    FLIP_META, /* the first two pages */
    FLIP_FIELDS,
};

#define FLIP_NAMES "(names)" /* LMDB's own trees */
#define FLIP_FREE  "(free pages)"

struct flip_place {
    enum flip_field field;
    const char *tree; /* borrows from the map */
    size_t tree_len;
    size_t at, len; /* bytes of the file */
    bool in_leaf;
};

struct flip_map {
    uint8_t *file;
    size_t bytes, page_bytes;
    struct flip_place *places;
    size_t n;
};

struct flip {
    size_t at;
    uint8_t mask;
    char what[128];
};

/* These end the process if the file cannot be read or written. */
void flip_map_load(struct flip_map *m, const char *path);
void flip_apply(const char *path, const struct flip *f); /* a second time undoes it */

void flip_map_release(struct flip_map *m);

/* Whether the place is in a tree of this table, or in one of its runs. */
bool flip_is_in(const struct flip_place *p, const char *table);

struct flip flip_bit(const struct flip_place *p, unsigned bit);

/* A bit of the field. Small tables are hit as often as large ones, and low bits of a page number
 * more often than high ones. Steps `random`. */
struct flip flip_choose(const struct flip_map *m, enum flip_field field, uint64_t *random);

/* Lowers `lower` in a leaf of `table`, so that the page hides its last record. That can take
 * several bits. False if no leaf has several records. */
bool flip_hiding(const struct flip_map *m, const char *table, uint64_t *random, struct flip *f);

#endif
