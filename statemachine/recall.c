/* Reading players and balances into memory after a start.
 *
 * They come as they stand in the file, table by table: of a table in runs the youngest first, so
 * that of each key the first one to come is the one that counts. Why nothing old comes back over
 * what is newer, however long the reading takes: what a command changes is in the sets of changes,
 * and goes from there to where it stays (layers_carry). From there it can only be lost when that is
 * full, which ends the reading, or to others on its own full line, where nothing that is read may
 * take a place (resident_offer). */
#include "statemachine/machine_private.h"

enum { PART_RECORDS = 1024 }; /* some 200 us for the loop */

uint64_t machine_players_missed(const struct machine *m)
{
    const struct resident *r = m->state.layers.resident;

    return r == NULL ? 0 : resident_misses(r);
}

struct reading {
    enum store_table table;
    struct bytes *part;
    unsigned n; /* records in it */
    bool (*full)(void *context);
    void *context;
};

static bool take(void *context, struct slice key, struct slice value)
{
    struct reading *r = context;

    bytes_append_u8(r->part, (uint8_t)r->table);
    bytes_append_u16(r->part, (uint16_t)key.len);
    bytes_append_u32(r->part, (uint32_t)value.len);
    bytes_append(r->part, key.base, key.len);
    bytes_append(r->part, value.base, value.len);
    if (++r->n < PART_RECORDS) {
        return true;
    }
    r->n = 0;
    return r->full(r->context);
}

static int read_tables(const struct store *store, struct reading *r, struct fault *fault)
{
    static const enum store_table tables[] = {TABLE_PLAYER, TABLE_BALANCE, TABLE_LIMIT};
    int rc = 1;

    for (size_t i = 0; i < sizeof tables / sizeof *tables && rc == 1; i++) {
        r->table = tables[i];
        rc = store->each(store->impl, tables[i], take, r, fault);
    }
    return rc;
}

int machine_read_players(const struct machine *m, struct bytes *part, bool (*full)(void *context),
                         void *context, struct fault *fault)
{
    const struct store *store = &m->state.layers.store;
    struct reading r = {.part = part, .full = full, .context = context};
    struct store view;
    int rc;

    if (store->view == NULL) { /* nothing writes to such a store, and it has one thread */
        rc = read_tables(store, &r, fault);
    } else if (store->view(store->impl, &view, fault) != 0) {
        return 0; /* no more can look at the store now; players come as they play */
    } else {
        rc = read_tables(&view, &r, fault);
        view.close(view.impl);
    }
    return rc == 1 ? full(context) : rc;
}

bool machine_take_players(struct machine *m, const struct bytes *part)
{
    struct cursor in = cursor_of(part->base, part->len);

    while (in.left > 0) {
        enum store_table table = cursor_u8(&in);
        size_t key_len = cursor_u16(&in), value_len = cursor_u32(&in);
        const char *key = (const char *)cursor_take(&in, key_len);

        if (!layers_recall(&m->state.layers, table, (struct slice){key, key_len},
                           (struct slice){(const char *)cursor_take(&in, value_len), value_len})) {
            return false;
        }
    }
    return true;
}
