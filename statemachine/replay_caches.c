#include "statemachine/replay_caches.h"

#include "statemachine/machine_private.h"

static void load_filter(struct machine *m)
{
    struct layers *l = &m->state.layers;
    const atomic_bool never = false;
    struct fault ignored;

    /* An audit may have made the filter already. A new filter gets its ids only from the store's
     * list, so the store must have a list, and nothing may have been changed in memory. */
    if (machine_knows_ids(m) || l->seen_list.n == 0 || changes_count(l->active) > 0) {
        return;
    }
    seen_begin(&l->seen, &l->store, m->options.filter_bytes);
    seen_limit(&l->seen, m->options.filter_bytes_max);
    saved_filter_open(m);
    if (machine_read_ids(m, &never, &ignored) == 1) {
        machine_end_read_ids(m);
    }
}

struct players {
    struct machine *machine;
    struct bytes part;
};

static bool take_players(void *context)
{
    struct players *p = context;
    const bool wants_more = machine_take_players(p->machine, &p->part);

    bytes_clear(&p->part);
    return wants_more;
}

static void load_players(struct machine *m)
{
    struct layers *l = &m->state.layers;
    struct players players = {.machine = m};
    struct fault ignored;

    if (l->resident == NULL && m->options.resident_bytes > 0) {
        l->resident = resident_new(m->options.resident_bytes);
    }
    (void)machine_read_players(m, &players.part, take_players, &players, &ignored);
    bytes_release(&players.part);
}

void replay_caches_load(struct machine *m)
{
    load_filter(m);
    load_players(m);
}
