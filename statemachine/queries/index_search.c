/* Merges the entries of several names of an index; index_search.h has the contract. */
#include "statemachine/queries/index_search.h"

#include <sys/param.h>

#include "statemachine/store/scan.h"

static const struct index_key *starts_of(const struct index_search *search, size_t *n)
{
    *n = search->starts.len / sizeof(struct index_key);
    return (const struct index_key *)(const void *)search->starts.base;
}

static bool has_name(struct slice key, const struct index_key *start)
{
    return key.len == INDEX_KEY_BYTES && memcmp(key.base, start->bytes, INDEX_NAMES_BYTES) == 0;
}

static bool is_in_range(const struct index_search *search, uint64_t position)
{
    return position >= MIN(search->from, search->to) && position <= MAX(search->from, search->to);
}

static bool keeps(const void *context, struct slice key)
{
    const struct index_search *search = context;
    size_t n;
    const struct index_key *starts = starts_of(search, &n);

    for (size_t i = 0; i < n && (uint8_t)key.base[0] == search->kind; i++) {
        if (has_name(key, &starts[i])) {
            return is_in_range(search, index_position(key));
        }
    }
    return false;
}

/* Returns false if the result is full of earlier positions. */
static bool insert(struct index_search *search, uint64_t position)
{
    const bool rises = search->from < search->to;
    size_t at = search->n;

    while (at > 0 && search->positions[at - 1] != position &&
           (search->positions[at - 1] > position) == rises) {
        at--;
    }
    if (at > 0 && search->positions[at - 1] == position) { /* two names have one hash */
        return true;
    }
    if (at == INDEX_SEARCH_MAX) {
        return false;
    }
    search->n = MIN(search->n + 1, (size_t)INDEX_SEARCH_MAX);
    memmove(&search->positions[at + 1], &search->positions[at],
            (search->n - 1 - at) * sizeof position);
    search->positions[at] = position;
    return true;
}

void index_search_add(struct index_search *search, struct slice name)
{
    const struct index_key start = index_key(search->kind, name, slice_of(NULL), search->from);

    bytes_append(&search->starts, &start, sizeof start);
}

int index_search_run(struct index_search *search, const struct state *s, struct fault *fault)
{
    struct slice key, value;
    struct scan scan;
    size_t n;
    const struct index_key *starts = starts_of(search, &n);
    int rc = 0;

    scan_open_filtered(&scan, &s->layers, TABLE_INDEX, (struct scan_filter){keeps, search});
    for (size_t i = 0; rc >= 0 && i < n; i++) {
        scan_skip_to(&scan, (struct slice){starts[i].bytes, INDEX_KEY_BYTES});
        do {
            rc = scan_next(&scan, &key, &value, fault);
        } while (rc == 1 && has_name(key, &starts[i]) && is_in_range(search, index_position(key)) &&
                 insert(search, index_position(key)));
    }
    scan_close(&scan);
    bytes_release(&search->starts);
    return rc < 0 ? -1 : 0;
}
