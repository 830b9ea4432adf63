#include "statemachine/state/provisional.h"

#include "statemachine/state/state_private.h"

int state_settle(const struct state *s, uint64_t seq, struct settle *settle, struct fault *fault)
{
    struct entry_ref *entry = &settle->entry;
    const struct record *r = &entry->record;

    if (state_record(s, seq, &entry->record, fault) != 0 ||
        state_id_space(s, r->principal, r->player, &entry->ids, fault) != 0) {
        return -1;
    }
    int rc = state_transaction(s, entry->ids, r->id, &entry->transaction, fault);

    if (rc == 1) {
        rc = state_round(s, r->principal, r->player, r->round, &settle->round, fault);
    }
    if (rc < 0) {
        return -1;
    }
    if (rc == 0 || r->type != COMMAND_SETTLE) {
        return state_damaged(fault, "settle", r->id);
    }
    bool stands =
        settle->round.provisional.seq == seq && settle->round.provisional.amount_minor > 0;

    settle->provisional = stands ? settle->round.provisional : (struct provisional){0};
    return 0;
}

int state_held_minor(const struct state *s, const struct record *r, const struct transaction *row,
                     int64_t *minor, struct fault *fault)
{
    struct settle settle;

    *minor = r->held && row->released_by == 0 ? r->amount_minor - row->prepaid_minor : 0;
    if (*minor == 0 || r->type != COMMAND_SETTLE) {
        return 0;
    }
    if (state_settle(s, r->seq, &settle, fault) != 0) {
        return -1;
    }
    *minor = provisional_left(settle.provisional);
    return 0;
}

/* A key of early wins (settlement.c) for a bet that cannot exist: no id is a space. */
static struct slice open_key(const struct record *r, char out[static STORE_KEY_MAX])
{
    size_t len = round_key(r->principal, r->player, slice_of(" "), out).len;

    return (struct slice){out, put_key_text(out, len, r->currency)};
}

int state_settles(const struct state *s, const struct record *r, struct settles *settles,
                  struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_REFERENCE, open_key(r, key), &value, fault);

    *settles = (struct settles){0};
    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_of(value.base, value.len);

    settles->n_open = cursor_u64(&in);
    settles->unmatched_seq = cursor_u64(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "settles of", r->player) : 1;
}

static void put_settles(struct state *s, const struct record *r, struct settles settles)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, settles.n_open);
    bytes_append_u64(&s->value, settles.unmatched_seq);
    state_put(s, TABLE_REFERENCE, open_key(r, key));
}

int state_count_open_settle(struct state *s, const struct record *r, int change,
                            struct fault *fault)
{
    struct settles settles;

    if (state_settles(s, r, &settles, fault) < 0) {
        return -1;
    }
    settles.n_open += (uint64_t)change;
    put_settles(s, r, settles);
    return 0;
}

int state_note_unmatched(struct state *s, const struct record *r, struct fault *fault)
{
    struct settles settles;
    int rc = state_settles(s, r, &settles, fault);

    if (rc == 1) {
        put_settles(s, r, (struct settles){settles.n_open, s->seq + 1});
    }
    return rc < 0 ? -1 : 0;
}
