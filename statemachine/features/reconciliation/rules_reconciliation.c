#include "statemachine/features/reconciliation/reconciliation.h"

#include "statemachine/features/reconciliation/state_reconciliation.h"

/* Checks a step of a save against what is staged under its id. Saves with the same differences
 * share the staged rows, so a repeated save continues where the first stopped. A save with other
 * differences starts over, and the next step of the earlier save then gets
 * VERDICT_SAVE_INTERRUPTED. */
static enum verdict admit(const struct save_step *step, const struct reconciliation_totals *totals,
                          struct reconciliation *r)
{
    if (memcmp(r->content, step->content, HASH_BYTES) == 0) {
        return step->staged <= r->n_differences ? VERDICT_APPLIED : VERDICT_SAVE_INTERRUPTED;
    }
    if (step->staged > 0) {
        return VERDICT_SAVE_INTERRUPTED;
    }
    memcpy(r->content, step->content, HASH_BYTES);
    r->n_differences = 0;
    return totals->bytes_today < SAVED_BYTES_PER_DAY ? VERDICT_APPLIED : VERDICT_SAVE_QUOTA;
}

static void stage(struct state *s, const struct save_step *step, struct reconciliation *r,
                  struct reconciliation_totals *totals)
{
    struct cursor in = cursor_of(step->data.base, step->data.len);

    for (unsigned number = step->staged + 1U; in.left > 0; number++) {
        const struct saved_difference difference = {.fields = blob_take(&in)};

        if (number > r->n_differences) {
            state_put_difference(s, r->id, ++r->n_differences, &difference);
            totals->bytes_today += r->id.len + difference.fields.len;
        }
    }
    state_put_reconciliation(s, r);
}

void rules_reconciliation_step(struct state *s, const struct command *c, struct decision *d)
{
    const struct save_step step = save_step_decode(c->payload);
    struct reconciliation_totals totals;
    struct reconciliation r;

    TRY(state_reconciliation, s, c->name, &r);
    TRY(state_reconciliation_totals, s, &totals);
    if (r.number != 0) {
        d->replayed = memcmp(r.request, step.request, HASH_BYTES) == 0;
        d->verdict = d->replayed ? VERDICT_APPLIED : VERDICT_OTHER_STATEMENT;
        return;
    }
    d->verdict = admit(&step, &totals, &r);
    if (d->verdict != VERDICT_APPLIED) {
        return;
    }
    if (c->type == COMMAND_RECONCILIATION_PART) {
        stage(s, &step, &r, &totals);
    } else {
        memcpy(r.request, step.request, HASH_BYTES);
        r.number = ++totals.last;
        r.saved_at_ms = s->clock_ms;
        r.saved_by = c->by[0].principal;
        state_publish_reconciliation(s, &r, step.data);
        totals.bytes_today += step.data.len;
    }
    state_put_reconciliation_totals(s, &totals);
}

/* Checks that every listed difference exists and is open. A difference that the same person has
 * already resolved with the same note is accepted too, because the command is then a retry. */
static enum verdict check_resolvable(const struct state *s, const struct command *c,
                                     const struct reconciliation *r)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct saved_difference difference;

    if (r->number == 0) {
        return VERDICT_UNKNOWN_RECONCILIATION;
    }
    while (in.left > 0) {
        unsigned number = cursor_u16(&in);

        if (number > r->n_differences) {
            return VERDICT_UNKNOWN_DIFFERENCE;
        }
        TRY(state_difference, s, r->id, number, &difference);
        if (difference.resolved_by.len > 0 &&
            !(slice_equal(difference.resolved_by, c->by[0].principal) &&
              slice_equal(difference.note, c->reason))) {
            return VERDICT_DIFFERENCE_RESOLVED;
        }
    }
    return VERDICT_APPLIED;
}

void rules_reconciliation_resolve(struct state *s, const struct command *c, struct decision *d)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct saved_difference difference;
    struct reconciliation r;

    TRY(state_reconciliation, s, c->name, &r);
    d->verdict = check_resolvable(s, c, &r);
    if (d->verdict != VERDICT_APPLIED) {
        return;
    }
    d->replayed = true;
    while (in.left > 0) {
        unsigned number = cursor_u16(&in);

        TRY(state_difference, s, r.id, number, &difference);
        if (difference.resolved_by.len == 0) {
            difference = (struct saved_difference){difference.fields, s->clock_ms,
                                                   c->by[0].principal, c->reason};
            state_put_difference(s, r.id, number, &difference);
            r.n_resolved++;
            d->replayed = false;
        }
    }
    state_put_reconciliation(s, &r);
}
