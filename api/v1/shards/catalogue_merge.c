/* Merges the catalogue logs of all shards during a repair; catalogue_merge.h has the contract.
 *
 * Rows are merged whole, and not field by field. If two shards have changed different policies of
 * one provider, only the later row survives, and the other change is lost without a warning. The
 * exceptions are the flag that disables a key or principal, and a key's rights, so that a restore
 * does not give back access that was taken away. A principal's row with the default policy may have
 * no room for that flag. If such a row wins but the principal must stay disabled, the disabled row
 * is kept instead, with its older policies.
 *
 * A scale or role cannot be merged, because each shard has booked its ledger with its own value.
 * All rows are merged before any is written, so a merge that fails for that reason has written
 * nothing. The merge writes only to the home shard, and the caller then copies the catalogue to the
 * others.
 *
 * A repair's epoch is at least the Unix time in seconds, so it also exceeds the epochs that were
 * lost in a restore. The home shard pads its log to the length of the longest log, and each shard
 * continues from its own version. The shards' logs may thus differ before the repair's epoch, and
 * agree from there on. */
#include "api/v1/shards/catalogue_merge.h"

#include <stdlib.h>
#include <sys/param.h>

#include "api/shard/catalogue.h"
#include "statemachine/types/staff/key_row.h"

static int read_log(struct shard_call *call, unsigned shard, void *context)
{
    struct catalogues *all = context;
    struct bytes *log = &all->logs[shard];
    int rc = catalogue_read(call, shard, 0, log);

    for (struct cursor in = cursor_of(log->base, log->len); rc == 0 && in.left > 0;) {
        const struct catalogue_entry entry = catalogue_entry_take(&in);

        if (entry.kind == CATALOGUE_MAP) {
            all->maps[shard] = entry.row;
        }
    }
    return rc;
}

/* The home shard's log is read last. Otherwise a concurrent change could appear only in another
 * shard's log, and look like a change that the home shard has lost. */
int catalogues_read(const struct shard_call *call, struct catalogues *all)
{
    uint64_t home = SHARD_BIT(SHARD_HOME);

    return shards_fan_out(call, shards_all(call->topology) & ~home, read_log, all) != 0 ||
                   shards_fan_out(call, home, read_log, all) != 0
               ? -1
               : 0;
}

void catalogues_release(struct catalogues *all)
{
    for (unsigned shard = 0; shard <= SHARDS_MAX; shard++) {
        bytes_release(&all->logs[shard]);
    }
}

/* One entry for a row in one shard's log, with the epoch of the last map before the entry. */
struct sighting {
    struct catalogue_entry entry;
    unsigned shard;
    uint32_t epoch;
};

static int compare_rows(const struct catalogue_entry *a, const struct catalogue_entry *b)
{
    if (a->kind != b->kind || a->name.len != b->name.len) {
        return a->kind != b->kind ? (int)a->kind - (int)b->kind
                                  : (int)a->name.len - (int)b->name.len;
    }
    return memcmp(a->name.base, b->name.base, a->name.len);
}

static int compare_sightings(const void *left, const void *right)
{
    const struct sighting *a = left, *b = right;
    int order = compare_rows(&a->entry, &b->entry);

    if (order == 0) {
        order = (int)a->shard - (int)b->shard;
    }
    return order != 0
               ? order
               : (a->entry.version > b->entry.version) - (a->entry.version < b->entry.version);
}

/* Appends a struct sighting for each entry but the maps. Returns the length of the log. */
static uint64_t list_sightings(const struct bytes *log, unsigned shard, struct bytes *out)
{
    struct sighting s = {.shard = shard};
    struct shard_map map;

    for (struct cursor in = cursor_of(log->base, log->len); in.left > 0;) {
        s.entry = catalogue_entry_take(&in);
        if (s.entry.kind != CATALOGUE_MAP) {
            bytes_append(out, &s, sizeof s);
        } else if (shard_map_decode(s.entry.row, &map) == 0) {
            s.epoch = map.epoch;
        }
    }
    return s.entry.version;
}

static bool is_disabled(const struct catalogue_entry *entry)
{
    size_t offset = catalogue_disabled_offset(entry->kind);

    return offset < entry->row.len && entry->row.base[offset] != 0;
}

/* What one shard knows of a row. */
struct view {
    const struct sighting *changed;      /* where the row got its present form; NULL: no row */
    uint64_t last_disabled;              /* the last version that shows it disabled, or 0 */
    const struct sighting *first, *last; /* the row's entries in this log */
};

/* Whether the log of `v` has that form of the row, at the entry's version or a later one. */
static bool has_seen(const struct view *v, const struct catalogue_entry *entry)
{
    for (const struct sighting *s = v->first; s <= v->last; s++) {
        if (s->entry.version >= entry->version && slice_equal(s->entry.row, entry->row)) {
            return true;
        }
    }
    return false;
}

static bool is_later(const struct sighting *a, const struct sighting *b)
{
    return a->epoch != b->epoch ? a->epoch > b->epoch : a->entry.version > b->entry.version;
}

/* A row's first byte is a currency's scale or a principal's role. Each shard's ledger was booked
 * with that shard's own value, so a difference cannot be merged. */
static int check_compatible(const struct shard_call *call, const struct sighting *a,
                            const struct sighting *b)
{
    const struct shard *shards = call->topology->map.shards;

    if (a->entry.kind > CATALOGUE_PRINCIPAL || a->entry.row.base[0] == b->entry.row.base[0]) {
        return 0;
    }
    return problem_set(call->problem, PROBLEM_SHARD_CONFLICT,
                       "Shards %.*s and %.*s give %.*s different %s. Restore one of them from a "
                       "backup that agrees with the other.",
                       (int)shards[a->shard].name.len, shards[a->shard].name.base,
                       (int)shards[b->shard].name.len, shards[b->shard].name.base,
                       (int)a->entry.name.len, a->entry.name.base,
                       a->entry.kind == CATALOGUE_CURRENCY ? "scales" : "roles");
}

/* Writes the merged form of a row into *row. */
static int merge_views(const struct shard_call *call, const struct view *views, struct bytes *row)
{
    const struct view *end = views + SHARDS_MAX + 1, *best = views;

    for (const struct view *v = views; v < end; v++) {
        if (v->changed != NULL && (best->changed == NULL || is_later(v->changed, best->changed))) {
            best = v;
        }
    }
    bytes_clear(row);
    for (const struct view *v = views; best->changed != NULL && v < end; v++) {
        if (v->changed == NULL) {
            continue;
        }
        const struct catalogue_entry *entry = &v->changed->entry, *winner = &best->changed->entry;
        size_t offset = catalogue_disabled_offset(entry->kind);

        if (check_compatible(call, best->changed, v->changed) != 0) {
            return -1;
        }
        if (row->len == 0) {
            bytes_append(row, winner->row.base, winner->row.len);
        }
        if (is_disabled(entry) && entry->version > best->last_disabled) {
            /* The row of a principal with the default policy is too short to have the flag. */
            if (offset >= row->len) {
                bytes_clear(row);
                bytes_append(row, entry->row.base, entry->row.len);
            }
            row->base[offset] = 1;
        }
        if (entry->kind == CATALOGUE_KEY && !has_seen(best, entry)) {
            key_row_narrow(row, entry->row);
        }
    }
    return 0;
}

/* The entries that the home shard is to get. */
struct additions {
    struct bytes log, row;
    uint64_t version; /* of the last one */
    struct slice map;
};

static void add(struct additions *a, enum catalogue_kind kind, struct slice name, struct slice row)
{
    /* The map comes first, so that later merges see the rows as changed in its epoch. */
    if (a->log.len == 0) {
        catalogue_entry_append(
            &a->log, &(struct catalogue_entry){++a->version, CATALOGUE_MAP, slice_of(""), a->map});
    }
    catalogue_entry_append(&a->log, &(struct catalogue_entry){++a->version, kind, name, row});
}

/* Merges each row of the sorted sightings from `s` to `end`, and adds the rows that the home shard
 * lacks or has in another form. Then pads the log to `length` by repeating a row that is unchanged,
 * or else the map. */
static int merge_rows(const struct shard_call *call, const struct sighting *s,
                      const struct sighting *end, uint64_t length, struct additions *a)
{
    const struct catalogue_entry *filler = NULL;

    while (s < end) {
        const struct catalogue_entry *first = &s->entry;
        struct view views[SHARDS_MAX + 1] = {0};

        for (; s < end && compare_rows(first, &s->entry) == 0; s++) {
            struct view *v = &views[s->shard];

            if (v->changed == NULL || !slice_equal(v->changed->entry.row, s->entry.row)) {
                v->changed = s;
            }
            if (v->first == NULL) {
                v->first = s;
            }
            v->last = s;
            if (is_disabled(&s->entry)) {
                v->last_disabled = s->entry.version;
            }
        }
        if (merge_views(call, views, &a->row) != 0) {
            return -1;
        }
        const struct sighting *home = views[SHARD_HOME].changed;

        if (home == NULL || !slice_equal(home->entry.row, slice_of_bytes(&a->row))) {
            add(a, first->kind, first->name, slice_of_bytes(&a->row));
        } else if (filler == NULL) {
            filler = &home->entry;
        }
    }
    while (a->version < length) {
        if (filler != NULL) {
            add(a, filler->kind, filler->name, filler->row);
        } else {
            add(a, CATALOGUE_MAP, slice_of(""), a->map);
        }
    }
    return 0;
}

int catalogues_merge(const struct shard_call *call, const struct catalogues *all,
                     const struct shard_map *map)
{
    struct bytes list = {0}, encoded = {0};
    struct additions a = {.version = list_sightings(&all->logs[SHARD_HOME], SHARD_HOME, &list)};
    uint64_t length = 0;

    for (unsigned shard = SHARD_HOME + 1; shard <= SHARDS_MAX; shard++) {
        uint64_t version = list_sightings(&all->logs[shard], shard, &list);

        length = MAX(length, version);
    }
    struct sighting *sightings = (struct sighting *)(void *)list.base;
    size_t n = list.len / sizeof *sightings;

    qsort(sightings, n, sizeof *sightings, compare_sightings);
    shard_map_encode(map, &encoded);
    a.map = slice_of_bytes(&encoded);
    int rc = merge_rows(call, sightings, sightings + n, length, &a) != 0
                 ? -1
                 : catalogue_write(call, SHARD_HOME, slice_of_bytes(&a.log));

    bytes_release(&list);
    bytes_release(&encoded);
    bytes_release(&a.log);
    bytes_release(&a.row);
    return rc;
}
