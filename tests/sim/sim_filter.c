#include "tests/sim/sim_filter.h"

#include "statemachine/machine_private.h"
#include "tests/unit/support/filter_copy.h"

constexpr int FIRST_BYTES = 128;

void filter_options(const struct node *n, struct machine_options *options)
{
    options->filter_bytes = FIRST_BYTES;
    options->read_filter = filter_copy_read;
    options->filter_context = &n->world->nodes[n->id - 1].filter;
}

void filter_tend(struct node *n)
{
    const atomic_bool never = false;
    struct random random = {mix(n->world->now_us, n->id)};
    struct fault fault;

    if (machine_may_read_ids(n->machine) && random_chance(&random, 500)) {
        if (machine_read_ids(n->machine, &never, &fault) != 1) {
            node_fault(n, &fault);
            return;
        }
        machine_end_read_ids(n->machine);
    }
    if (!saved_filter_is_due(n->machine) || random_chance(&random, 700)) {
        return;
    }
    struct node *to =
        random_chance(&random, 200) ? &n->world->nodes[random_below(&random, n->id)] : n;
    struct bytes *file = &to->filter;

    bytes_clear(file);
    if (saved_filter_write(n->machine, filter_copy_append, file, &fault) != 1) {
        node_fault(n, &fault);
        return;
    }
    const size_t at = random_below(&random, file->len);

    if (random_chance(&random, 100)) {
        file->len = at;
    } else if (random_chance(&random, 100)) {
        file->base[at] = 0;
    }
}

void filter_check(struct node *n)
{
    if (!filter_knows_all(n->machine)) {
        world_fail(n->world, "node %u: its filter denies a stored id", (unsigned)n->id);
    }
    if (n->filter.len > 0) {
        n->world->counts[n->machine->saved_filter.records > 0 ? COUNT_FILTER_USED
                                                              : COUNT_FILTER_REFUSED]++;
    }
}
