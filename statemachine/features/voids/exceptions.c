/* Closes a row of the exceptions report, once: by a correction, or by a record of its own.
 *
 * A request names the row by the seq and the id of its entry, because a restore can give that seq
 * to another entry. Two people who obey one row of 250 thus move 250, and the second gets
 * already_resolved. The row of a changed play is closed only by one of its versions (decide.c). */
#include "statemachine/features/voids/voids.h"

#include <stdio.h>

/* Whether the entry with the command's seq has the command's id and player. */
static bool find_row(const struct state *s, const struct command *c, struct entry_ref *row)
{
    const struct record *r = &row->record;
    uint64_t seq;

    if (slice_number(c->original, &seq) != 0 || seq == 0 || seq > s->seq) {
        return false;
    }
    TRY(state_record, s, seq, &row->record);
    if (!slice_equal(r->id, c->payload) || !slice_equal(r->player, c->player)) {
        return false;
    }
    row->transaction = (struct transaction){0};
    TRY(state_id_space, s, r->principal, r->player, &row->ids);
    TRY(state_transaction_of, s, r, &row->transaction);
    return true;
}

static enum verdict check_open(const struct state *s, const struct record *row)
{
    struct versions v;

    TRY(changed_play_versions_at, s, row, &v);
    if (v.open_seq == row->seq) {
        return VERDICT_WHICH_VERSION;
    }
    if (TRY(state_is_resolved, s, row->seq)) {
        return VERDICT_ALREADY_RESOLVED;
    }
    return hook_has_exception(s, row->seq) ? VERDICT_APPLIED : VERDICT_OTHER_ROW;
}

enum verdict hook_check_exception(const struct money *m)
{
    struct entry_ref row;

    return find_row(m->state, m->command, &row) &&
                   slice_equal(row.record.currency, m->command->currency)
               ? check_open(m->state, &row.record)
               : VERDICT_OTHER_ROW;
}

void hook_close_exception(const struct money *m)
{
    uint64_t seq = 0;

    slice_number(m->command->original, &seq);
    state_put_resolved(m->state, seq, m->record.seq);
}

/* False if *d is final. */
static bool begin(struct money *m, struct state *s, const struct command *c, struct decision *d)
{
    money_begin(m, s, c);
    if (!find_row(s, c, &m->original)) {
        d->verdict = VERDICT_OTHER_ROW;
        return false;
    }
    const bool is_new = money_begin_derived(m, d);

    if (d->verdict == VERDICT_IDEMPOTENCY_CONFLICT) { /* another version: the caller chose no id */
        *d = (struct decision){.verdict = VERDICT_ALREADY_RESOLVED};
    }
    return is_new;
}

static void resolve(struct state *s, const struct command *c, struct decision *d)
{
    const bool has_version = c->category.len > 0;
    struct money m;

    if (!begin(&m, s, c, d)) {
        return;
    }
    d->verdict =
        has_version ? voids_choose_version(s, c, &m.original) : check_open(s, &m.original.record);
    /* Begin again: a version has changed the player. */
    if (d->verdict != VERDICT_APPLIED || !begin(&m, s, c, d)) {
        return;
    }
    m.record.gateway = slice_of("");
    if (has_version) {
        m.record.requested_minor = 0; /* the allowance counts the steps */
    } else {
        state_put_resolved(s, m.original.record.seq, money_seq(&m));
    }
    money_book(&m, VERDICT_APPLIED, d);
}

void rules_resolve(struct state *s, const struct command *c, struct decision *d)
{
    char stem[sizeof "dismiss-" + ID_MAX];
    struct command named = *c;

    if (c->category.len == 0) {
        snprintf(stem, sizeof stem, "dismiss-%.*s", (int)c->original.len, c->original.base);
        named.id = slice_of(stem);
    }
    resolve(s, &named, d);
}
