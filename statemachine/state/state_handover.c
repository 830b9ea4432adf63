/* Stores what a shard knows of handovers, which move an unallocated payment to the shard of its
 * player (types/shard/handover.h).
 *
 * The shard that a payment has left keeps the handover, so that a later event, such as a refund,
 * can be forwarded. The ids of the payment's records say which entries must travel with it. The new
 * shard keeps those entries, so that it recognizes the repeat of an event that the old shard has
 * booked.
 *
 * Each change of a handover's state adds the payment to the list again, so a payment can stand at
 * several positions, and each of them gives the latest state. A payment with more than
 * HANDOVER_ENTRIES_MAX records cannot be handed over, because a handover must fit in one command.
 */
#include "statemachine/state/state_handover.h"

#include "statemachine/state/state_private.h"

#define NONE slice_of("")

/* *in is empty if there is no row. */
static int get(const struct state *s, char kind, struct slice gateway, struct slice id,
               struct cursor *in, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc =
        layers_get(&s->layers, TABLE_DIALECT, dialect_key(kind, gateway, id, key), &value, fault);

    *in = cursor_over(rc == 1 ? value : NONE);
    return rc;
}

static void put(struct state *s, char kind, struct slice gateway, struct slice id)
{
    char key[STORE_KEY_MAX];

    state_put(s, TABLE_DIALECT, dialect_key(kind, gateway, id, key));
}

static struct slice position_id(uint64_t position, uint8_t out[static sizeof position])
{
    store_le64(out, position);
    return (struct slice){(const char *)out, sizeof position};
}

int state_handover(const struct state *s, struct slice gateway, struct slice payment,
                   struct handover *handover, struct fault *fault)
{
    struct cursor in;
    int rc = get(s, 'h', gateway, payment, &in, fault);

    *handover = (struct handover){0};
    if (rc < 1) {
        return rc;
    }
    rc = cursor_u8(&in);
    *handover = handover_take(&in);
    return in.failed ? state_damaged(fault, "handover of", payment) : rc;
}

int state_handover_at(const struct state *s, uint64_t position, struct handover *handover,
                      struct fault *fault)
{
    uint8_t id[sizeof position];
    struct cursor in;
    int rc = get(s, 'l', NONE, position_id(position, id), &in, fault);
    struct slice gateway = text_take_id(&in), payment = text_take_long_id(&in);

    *handover = (struct handover){0};
    return rc < 1 ? rc : state_handover(s, gateway, payment, handover, fault);
}

int state_put_handover(struct state *s, enum handover_state state, const struct handover *handover,
                       struct fault *fault)
{
    const struct unallocated *payment = &handover->payment;
    uint8_t id[sizeof(uint64_t)];
    struct cursor in;

    if (get(s, 'l', NONE, position_id(0, id), &in, fault) < 0) {
        return -1;
    }
    uint64_t position = cursor_u64(&in) + 1;

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, position);
    put(s, 'l', NONE, position_id(0, id));
    bytes_clear(&s->value);
    text_append(&s->value, payment->gateway);
    text_append(&s->value, payment->id);
    put(s, 'l', NONE, position_id(position, id));
    bytes_clear(&s->value);
    bytes_append_u8(&s->value, (uint8_t)state);
    handover_append(&s->value, handover);
    put(s, 'h', payment->gateway, payment->id);
    return 0;
}

int state_entry_ids(const struct state *s, struct slice gateway, struct slice payment,
                    struct cursor *ids, struct fault *fault)
{
    return get(s, 'n', gateway, payment, ids, fault) < 0 ? -1 : 0;
}

int state_add_entry_id(struct state *s, struct slice gateway, struct slice payment, struct slice id,
                       struct fault *fault)
{
    struct cursor ids;

    if (state_entry_ids(s, gateway, payment, &ids, fault) != 0) {
        return -1;
    }
    bytes_clear(&s->value);
    bytes_append(&s->value, ids.at, ids.left);
    for (unsigned n = 0; ids.left > 0; n++) {
        if (n == HANDOVER_ENTRIES_MAX || slice_equal(text_take(&ids), id)) {
            return 0;
        }
    }
    text_append(&s->value, id);
    put(s, 'n', gateway, payment);
    return 0;
}

int state_carried(const struct state *s, struct slice gateway, struct slice id,
                  struct carried_entry *carried, struct fault *fault)
{
    struct cursor in;
    int rc = get(s, 'e', gateway, id, &in, fault);

    carried->payment = text_take_long_id(&in);
    carried->entry = handover_entry_take(&in);
    return rc == 1 && in.failed ? state_damaged(fault, "handover entry", id) : rc;
}

void state_put_carried(struct state *s, struct slice gateway, const struct carried_entry *carried)
{
    bytes_clear(&s->value);
    text_append(&s->value, carried->payment);
    handover_entry_append(&s->value, &carried->entry);
    put(s, 'e', gateway, carried->entry.id);
}

int state_handover_index(const struct state *s, struct handover_index *index, struct fault *fault)
{
    struct cursor in;
    int rc = get(s, 'i', NONE, NONE, &in, fault);

    index->from_seq = rc == 1 ? cursor_u64(&in) : s->level_3_seq;
    index->wanted_seq = rc == 1 ? cursor_u64(&in) : s->level_3_seq;
    return rc < 0 ? -1 : 0;
}

void state_put_handover_index(struct state *s, const struct handover_index *index)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, index->from_seq);
    bytes_append_u64(&s->value, index->wanted_seq);
    put(s, 'i', NONE, NONE);
}
