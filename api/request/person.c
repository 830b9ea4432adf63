/* Keeps the linked accounts of one person on one shard; person.h has the contract.
 *
 * The ledger makes the link and enforces the self-exclusion. This file only chooses the shard and
 * explains a refusal. It never moves a player, so a person whose accounts are already on two shards
 * must be excluded on each account.
 *
 * In an import, a row may name a later row, and links may form a chain. A new id goes to the shard
 * of the account at the end of its chain. A name that is neither a row nor a player fails the
 * request before any row is placed, because that account would otherwise escape the person's
 * self-exclusion. An id that the directory has placed before stays on its shard, whatever its row
 * is linked to. Its link can then be refused, while the rest of the row applies. */
#include "api/request/person.h"

#include "statemachine/base/alloc.h"

int person_refuse_link(struct problem *problem)
{
    problem_set(problem, PROBLEM_SHARD_CONFLICT, "%s", "");
    problem->advice = "The accounts are on different shards, and cannot be linked. Send a "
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
    return selected == SHARD_NONE || selected == x->shard ? 0 : person_refuse_link(&x->problem);
}

int person_explain(struct exchange *x, struct slice other)
{
    if (x->problem.verdict != VERDICT_UNKNOWN_ACCOUNT || x->topology == NULL) {
        return -1;
    }
    return person_follow(x, other) != 0 ? -1 : person_refuse_link(&x->problem);
}

static struct slice named_by(const struct value *row)
{
    return value_text(value_get(row, "same_person_as"));
}

/* Merges the group of row `i` into the group of `other`. groups[j].player names the group of row j
 * by one of its accounts.
 *
 * Fails if `other` is neither a row nor a player. The row's account would then lack its link, so
 * the person's self-exclusion would not cover it, and it might be placed on the wrong shard. */
static int join(struct exchange *x, const struct placement *rows, struct placement *groups,
                size_t n, size_t i, struct slice other)
{
    const struct query q = {QUERY_PLAYER, .player = other};
    const struct slice from = groups[i].player;
    struct ticket *held;
    struct answer a;
    size_t named = 0;

    while (named < n && !slice_equal(rows[named].player, other)) {
        named++;
    }
    if (named == n) {
        /* Players are never removed, so a stale read that finds one is right, and is cheaper. */
        if (reads_ask(x, TICKET_STALE_QUERY, &q, &held, &a) != 0 &&
            reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
            x->problem.has_item = true;
            x->problem.item = (unsigned)i;
            return -1;
        }
        x->problem = (struct problem){0};
        ticket_release(held);
    }
    const struct slice to = named < n ? groups[named].player : other;

    for (size_t j = 0; j < n; j++) {
        if (slice_equal(groups[j].player, from)) {
            groups[j].player = to;
        }
    }
    return 0;
}

int person_place_rows(struct exchange *x, const struct value *list)
{
    struct placement *rows = xcalloc(2 * (size_t)list->n, sizeof *rows), *groups = rows + list->n;
    size_t i = 0;
    int rc = 0;

    for (const struct value *row = list->first; row != NULL; row = row->next, i++) {
        groups[i].player = rows[i].player = value_text(value_get(row, "id"));
    }
    i = 0;
    for (const struct value *row = list->first; rc == 0 && row != NULL; row = row->next, i++) {
        rc = named_by(row).len > 0 ? join(x, rows, groups, list->n, i, named_by(row)) : 0;
    }
    if (rc == 0 && x->topology != NULL) {
        /* First place the account after which each group is named, unless that account exists
         * already. The group's rows then follow it to its shard. */
        rc = routing_place(x, groups, list->n);
        for (i = 0; i < list->n; i++) {
            rows[i].shard = groups[i].shard;
        }
        if (rc == 0) {
            rc = routing_place(x, rows, list->n);
        }
    }
    free(rows);
    return rc;
}
