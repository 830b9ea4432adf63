#include "api/request/person.h"

#include "statemachine/base/alloc.h"

static int refuse_link(struct exchange *x)
{
    problem_set(&x->problem, PROBLEM_SHARD_CONFLICT, "%s", "");
    x->problem.advice = "The accounts are on different shards, and cannot be linked. Send a "
                        "self-exclusion to each of them.";
    return -1;
}

int person_follow(struct exchange *x, struct slice other)
{
    const struct query q = {QUERY_PLAYER, .player = other};
    const unsigned selected = x->shard;
    struct ticket *held;
    struct answer a;

    if (other.len == 0 || x->topology == NULL) {
        return 0;
    }
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    return selected == SHARD_NONE || selected == x->shard ? 0 : refuse_link(x);
}

int person_explain(struct exchange *x, struct slice other)
{
    if (x->problem.verdict != VERDICT_UNKNOWN_ACCOUNT || x->topology == NULL) {
        return -1;
    }
    return person_follow(x, other) != 0 ? -1 : refuse_link(x);
}

/* Gives the group of row `i` the name of the group that `other` is in. */
static void join(const struct placement *rows, struct placement *groups, size_t n, size_t i,
                 struct slice other)
{
    const struct slice from = groups[i].player;
    size_t named = 0;

    while (named < n && !slice_equal(rows[named].player, other)) {
        named++;
    }
    const struct slice to = named < n ? groups[named].player : other;

    for (size_t j = 0; j < n; j++) {
        groups[j].player = slice_equal(groups[j].player, from) ? to : groups[j].player;
    }
}

int person_place_rows(struct exchange *x, const struct value *list)
{
    struct placement *rows = xcalloc(2 * (size_t)list->n, sizeof *rows), *groups = rows + list->n;
    size_t i = 0;

    for (const struct value *row = list->first; row != NULL; row = row->next, i++) {
        groups[i].player = rows[i].player = value_text(value_get(row, "id"));
    }
    i = 0;
    for (const struct value *row = list->first; row != NULL; row = row->next, i++) {
        if (person_named(row).len > 0) {
            join(rows, groups, list->n, i, person_named(row));
        }
    }
    /* A group is named after one of its accounts. That one is placed first, unless it exists. */
    int rc = routing_place(x, groups, list->n);

    for (i = 0; i < list->n; i++) {
        rows[i].shard = groups[i].shard;
    }
    rc = rc == 0 ? routing_place(x, rows, list->n) : rc;
    free(rows);
    return rc;
}
