/* Detects the damage to an LMDB file that a record's checksum cannot show.
 *
 * These checks look only at the pages that a lookup or write touches. Damage elsewhere stays
 * unnoticed until it is read or a scrub finds it (store_lmdb_scrub.c). The checks report damage,
 * and repair none.
 *
 * Not every read needs them (store_lmdb_tree.c). A record of a sorted run is not checked for being
 * current, because it never changes, so an old copy is as good. A run that waits to be folded into
 * its table's tree numbers its records, and proves a key's absence by consecutive numbers instead.
 * A snapshot from the store's `view` (store.h) does not load the free list, so it cannot tell an
 * old copy of a page from the current one (free_pages.h).
 *
 * Nor is every write guarded. For example, no page is checked before an append to a run that waits
 * to be folded, before a whole tree is emptied, or before a write to LMDB's unnamed database, which
 * has the lists of runs. */
#include "statemachine/store/lmdb/store_lmdb_proof.h"

#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"

#define NOT_IN_USE "a page is listed as free, or is none of the file's"
#define HIDDEN     "a page is missing from its tree"
#define DISORDER   "its keys are not in order"

/* The path from a root to one leaf. The leaf's keys must be at least `low`, and below `high`. A
 * bound whose base is NULL does not apply. */
struct descent {
    const struct store_lmdb *s;
    const struct free_pages *free;
    const struct lmdb_tree *root;
    uint64_t *branches; /* as in struct store_guard; NULL for a reader */
    const uint8_t *leaf;
    struct slice low, high;
};

int store_proof_open(struct store_lmdb *s)
{
    mdb_filehandle_t fd;
    MDB_cursor *cursor;
    MDB_val key, value;
    MDB_stat stat;
    uint64_t offset;
    int rc;

    if ((rc = mdb_env_stat(s->env, &stat)) != 0 || (rc = mdb_env_get_fd(s->env, &fd)) != 0 ||
        (rc = mdb_cursor_open(s->read, s->unnamed, &cursor)) != 0) {
        return rc;
    }
    rc = mdb_cursor_get(cursor, &key, &value, MDB_FIRST);
    mdb_cursor_close(cursor);
    if (rc != 0 || !lmdb_pages_first_name(fd, &offset)) {
        return MDB_CORRUPTED;
    }
    /* LMDB does not tell its mapping's address. It follows from a key whose address and offset in
     * the file are both known. */
    s->map = (const uint8_t *)key.mv_data - offset;
    s->page_bytes = stat.ms_psize;
    return free_pages_move(&s->free, NULL, s->read);
}

int store_proof_root(const struct store_lmdb *s, MDB_txn *txn, const char *name,
                     struct lmdb_tree *root)
{
    MDB_val k = store_lmdb_val(slice_of(name)), v;
    int rc = mdb_get(txn, s->unnamed, &k, &v);

    if (rc != 0 || v.mv_size != sizeof *root) {
        return rc == 0 || rc == MDB_NOTFOUND ? MDB_CORRUPTED : rc;
    }
    memcpy(root, v.mv_data, sizeof *root);
    return root->flags == 0 && lmdb_tree_is_sane(root) ? 0 : MDB_CORRUPTED;
}

/* ---- pages ---- */

static uint64_t number_of(const struct store_lmdb *s, const void *address)
{
    return ((uintptr_t)address - (uintptr_t)s->map) / s->page_bytes;
}

static const uint8_t *page_at(const struct store_lmdb *s, uint64_t number)
{
    return s->map + number * s->page_bytes;
}

static const char *check_page(const struct store_lmdb *s, const struct free_pages *free,
                              uint64_t number, uint16_t kind)
{
    return free_pages_in_use(free, number)
               ? lmdb_page_check(page_at(s, number), s->page_bytes, number, kind)
               : NOT_IN_USE;
}

static struct slice first_key(const uint8_t *leaf)
{
    return lmdb_page_node(leaf, 0).key;
}

static struct slice last_key(const uint8_t *leaf)
{
    return lmdb_page_node(leaf, lmdb_page_nodes(leaf) - 1).key;
}

/* Checks a branch page. For a writer it also checks the order of the keys, because only then is
 * LMDB's own search sure to choose the same child as `descend`. */
static const char *check_branch(const struct descent *d, uint64_t number, unsigned level)
{
    if (d->branches != NULL && d->branches[level] == number) {
        return NULL;
    }
    const char *wrong = check_page(d->s, d->free, number, PAGE_BRANCH);
    const uint8_t *branch = page_at(d->s, number);
    struct slice low = d->low;

    if (wrong != NULL || d->branches == NULL) {
        return wrong;
    }
    for (unsigned i = 1; i < lmdb_page_nodes(branch); i++) {
        const struct slice key = lmdb_page_node(branch, i).key;

        if (low.base != NULL && key_compare(low, key) >= 0) {
            return DISORDER;
        }
        low = key;
    }
    if (low.base != NULL && d->high.base != NULL && key_compare(low, d->high) >= 0) {
        return DISORDER;
    }
    d->branches[level] = number;
    return NULL;
}

/* Descends to the leaf for `key` in a tree that is not empty, and checks each page on the way.
 * Returns NULL, or what is wrong. */
static const char *descend(struct descent *d, struct slice key, bool just_below)
{
    uint64_t number = d->root->root;
    const char *wrong;

    d->low = d->high = (struct slice){NULL, 0};
    for (unsigned level = 1; level < d->root->depth; level++) {
        if ((wrong = check_branch(d, number, level)) != NULL) {
            return wrong;
        }
        const uint8_t *branch = page_at(d->s, number);
        const unsigned i = lmdb_page_choose_child(branch, key, just_below);
        const struct lmdb_node child = lmdb_page_node(branch, i);

        if (i > 0) {
            d->low = child.key;
        }
        if (i + 1 < lmdb_page_nodes(branch)) {
            d->high = lmdb_page_node(branch, i + 1).key;
        }
        number = lmdb_node_child(&child.head);
    }
    if ((wrong = check_page(d->s, d->free, number, PAGE_LEAF)) != NULL) {
        return wrong;
    }
    d->leaf = page_at(d->s, number);
    if ((d->low.base != NULL && key_compare(first_key(d->leaf), d->low) < 0) ||
        (d->high.base != NULL && key_compare(last_key(d->leaf), d->high) >= 0)) {
        return DISORDER;
    }
    return NULL;
}

/* ---- reading ---- */

int store_prove_current(const struct store_lmdb *s, enum store_table table, MDB_val key,
                        MDB_val value, struct fault *fault)
{
    const uint64_t number = number_of(s, key.mv_data);

    if (!free_pages_in_use(&s->free, number) ||
        !free_pages_in_use(&s->free, number_of(s, value.mv_data))) {
        return store_lmdb_damaged_table(s, table, NOT_IN_USE, fault);
    }
    const uint8_t *leaf = page_at(s, number);
    const struct page_head head = lmdb_page_head(leaf);

    if (head.kind != PAGE_LEAF ||
        (const uint8_t *)key.mv_data < leaf + head.upper + sizeof(struct node_head)) {
        return store_lmdb_damaged_table(s, table, "a record is outside of its page", fault);
    }
    return 0;
}

/* Checks two neighbouring keys that are not on one leaf. A descent from the root must show that
 * `before` ends its leaf, and that `after` begins the next leaf. */
static const char *check_boundary(struct descent *d, struct slice before, struct slice after)
{
    const char *wrong;

    if (d->root->root == NO_ROOT) {
        return before.base == NULL && after.base == NULL ? NULL : HIDDEN;
    }
    d->high = slice_of("");
    if (before.base != NULL) {
        if ((wrong = descend(d, before, false)) != NULL) {
            return wrong;
        }
        if (last_key(d->leaf).base != before.base) {
            return HIDDEN;
        }
    }
    if (d->high.base == NULL) {
        return after.base == NULL ? NULL : HIDDEN;
    }
    if ((wrong = descend(d, d->high, false)) != NULL) {
        return wrong;
    }
    return first_key(d->leaf).base == after.base ? NULL : HIDDEN;
}

int store_prove_adjacent(const struct store_lmdb *s, enum store_table table, struct store_tree *t,
                         struct slice before, struct slice after, struct fault *fault)
{
    struct descent d = {.s = s, .free = &s->free, .root = &t->root};
    const uint64_t leaf = after.base == NULL ? 0 : number_of(s, after.base);
    const char *wrong = NULL;

    if (before.base == NULL || after.base == NULL || number_of(s, before.base) != leaf) {
        wrong = check_boundary(&d, before, after);
    } else if (leaf != t->checked_leaf) {
        wrong = check_page(s, &s->free, leaf, PAGE_LEAF);
    }
    t->checked_leaf = wrong == NULL ? leaf : 0;
    return wrong == NULL ? 0 : store_lmdb_damaged_table(s, table, wrong, fault);
}

void store_proof_demand_order(struct store_lmdb *s)
{
    for (int table = 0; table < TABLE_COUNT; table++) {
        s->trees[table].proves_order = true;
    }
    for (int table = 0; table < RUN_TABLES; table++) {
        for (int slot = 0; slot < RUN_SLOTS; slot++) {
            s->runs[table]->walks[slot].proves_order = true;
        }
    }
}

int store_prove_ordered(const struct store_lmdb *s, enum store_table table, struct store_tree *t,
                        MDB_val key, struct fault *fault)
{
    const uint64_t number = number_of(s, key.mv_data);

    if (number == t->ordered_leaf) {
        return 0;
    }
    const char *wrong = check_page(s, &s->free, number, PAGE_LEAF);

    if (wrong != NULL) {
        return store_lmdb_damaged_table(s, table, wrong, fault);
    }
    const uint8_t *leaf = page_at(s, number);

    for (unsigned i = 1; i < lmdb_page_nodes(leaf); i++) {
        if (key_compare(lmdb_page_node(leaf, i - 1).key, lmdb_page_node(leaf, i).key) >= 0) {
            return store_lmdb_damaged_table(s, table, DISORDER, fault);
        }
    }
    t->ordered_leaf = number;
    return 0;
}

/* ---- writing ---- */

int store_guard_renew(struct store_lmdb *s, struct fault *fault)
{
    MDB_txn *newest;
    int rc = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &newest);

    if (rc != 0) {
        return store_lmdb_fault(s, "begin a commit", rc, fault);
    }
    rc = free_pages_move(&s->base_free, s->base, newest);
    mdb_txn_abort(s->base); /* NULL is fine */
    s->base = newest;
    return rc == 0 ? 0 : store_lmdb_fault(s, "the list of free pages", rc, fault);
}

int store_guard_begin(struct store_guard *g, const struct store_lmdb *s, enum store_table table,
                      MDB_dbi dbi, uint64_t run)
{
    char name[STORE_NAME_BYTES];

    *g = (struct store_guard){.s = s, .table = table, .own_tree = run == 0};
    memset(g->branches, 0xff, sizeof g->branches); /* no page has that number */
    int rc = store_proof_root(s, s->base, store_runs_name_of(s, table, dbi, name), &g->root);

    if (rc == 0 && g->root.root != NO_ROOT) {
        g->until = slice_of("");
    }
    return rc;
}

static bool find_value(const struct store_guard *g, const struct lmdb_node *node, MDB_val *value)
{
    const struct store_lmdb *s = g->s;

    *value = (MDB_val){lmdb_node_value_len(&node->head), (void *)(uintptr_t)node->behind};
    if (node->head.flags != NODE_BIG) {
        return node->head.flags == 0;
    }
    const uint64_t first = load_le64(node->behind);

    if (check_page(s, &s->base_free, first, PAGE_OVERFLOW) != NULL) {
        return false;
    }
    const uint8_t *page = page_at(s, first);
    const uint64_t span = lmdb_page_span(page);

    value->mv_data = (void *)(uintptr_t)(page + sizeof(struct page_head));
    return span <= s->base_free.n - first &&
           sizeof(struct page_head) + value->mv_size <= span * s->page_bytes;
}

/* Verifies the checksum of every record on a leaf before a write to it. A damaged key could send
 * the new record to the wrong place, or be overwritten by it. */
static bool has_intact_records(const struct store_guard *g, const uint8_t *leaf)
{
    for (unsigned i = 0; i < lmdb_page_nodes(leaf); i++) {
        const struct lmdb_node node = lmdb_page_node(leaf, i);
        struct fault ignored;
        struct slice value;
        MDB_val stored;

        if (!find_value(g, &node, &stored) ||
            store_lmdb_take(g->s, g->table, 0, store_lmdb_val(node.key), stored, &value, &ignored) <
                0) {
            return false;
        }
    }
    return true;
}

/* Checks the leaf of `key` and the branches above it.
 *
 * The records' checksums are verified only in a table's own tree. They cover the run's number, and
 * a run's slot may have held another run when the transaction began. The merge that reads the run
 * verifies them instead.
 *
 * For a key at the edge of a leaf, the neighbouring leaf is checked too. If the separator in the
 * branch is damaged, the key could belong to that neighbour, which then fails its own check. */
int store_guard_key(struct store_guard *g, struct slice key)
{
    if (g->until.base == NULL || key_compare(key, g->until) < 0) {
        return 0;
    }
    struct descent d = {
        .s = g->s, .free = &g->s->base_free, .root = &g->root, .branches = g->branches};
    struct descent beside = d;

    if (descend(&d, key, false) != NULL || (g->own_tree && !has_intact_records(g, d.leaf))) {
        return STORE_BAD_PAGE;
    }
    const bool at_start = key_compare(key, first_key(d.leaf)) < 0;
    const bool at_end = key_compare(key, last_key(d.leaf)) >= 0;

    if ((at_start && d.low.base != NULL && descend(&beside, d.low, true) != NULL) ||
        (at_end && d.high.base != NULL && descend(&beside, d.high, false) != NULL)) {
        return STORE_BAD_PAGE;
    }
    g->until = at_end ? d.high : last_key(d.leaf);
    return 0;
}
