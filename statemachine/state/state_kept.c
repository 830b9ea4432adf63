/* Stores kept events: events of a gateway that the ledger has rejected but acknowledged.
 * types/dialect/kept.h says when an event is kept.
 *
 * - An event waits until it is applied or staff dismiss it. A full queue refuses a new event, and
 *   never drops a waiting one, because the gateway will not send that one again. Only a merge may
 *   exceed the limit, with a notice for staff.
 * - Numbers only rise, and an ended event leaves a byte that says how it ended. So a repeated
 *   dismissal succeeds again. A restore is the exception: it gives the numbers of lost events out
 *   again, and a dismissal names its event only by the number.
 * - The queue has a hash of each event's payment, so that a search for one payment's events
 *   skips the others without reading them.
 *
 * A dispute's row serves the later events that name only the dispute, and not its payment. */
#include "statemachine/state/state_kept.h"

#include "statemachine/base/crc64.h"
#include "statemachine/state/state_private.h"

#define NONE slice_of("")

constexpr int QUEUE_ENTRY_BYTES = 16;

static struct slice event_key(uint64_t number, char out[static STORE_KEY_MAX])
{
    uint8_t id[sizeof number];

    store_le64(id, number);
    return dialect_key('k', NONE, (struct slice){(const char *)id, sizeof id}, out);
}

static uint64_t hash_of(struct slice payment)
{
    return crc64(0, payment.base, payment.len);
}

/* 0 or -1. */
static int read_queue(const struct state *s, uint64_t *latest, struct cursor *entries,
                      struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc =
        layers_get(&s->layers, TABLE_DIALECT, dialect_key('q', NONE, NONE, key), &value, fault);

    *entries = cursor_over(rc == 1 ? value : NONE);
    *latest = rc == 1 ? cursor_u64(entries) : 0;
    if (entries->failed || entries->left % QUEUE_ENTRY_BYTES != 0) {
        return state_damaged(fault, "queue of", slice_of("kept events"));
    }
    return rc < 0 ? -1 : 0;
}

static void put_queue(struct state *s)
{
    char key[STORE_KEY_MAX];

    state_put(s, TABLE_DIALECT, dialect_key('q', NONE, NONE, key));
}

int state_kept(const struct state *s, uint64_t number, struct kept_event *k, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_DIALECT, event_key(number, key), &value, fault);

    if (rc < 1 || value.len == 1) {
        return rc < 1 ? rc : (uint8_t)value.base[0];
    }
    struct cursor in = cursor_over(value);

    *k = kept_event_take(&in);
    return in.failed ? state_damaged(fault, "kept event", k->id) : KEPT_WAITING;
}

int state_next_kept(const struct state *s, struct slice gateway, struct slice payment,
                    struct kept_event *k, struct fault *fault)
{
    const uint64_t after = k->number, wanted = payment.len > 0 ? hash_of(payment) : 0;
    struct cursor entries;
    uint64_t latest;

    if (read_queue(s, &latest, &entries, fault) != 0) {
        return -1;
    }
    while (entries.left > 0) {
        uint64_t number = cursor_u64(&entries), hash = cursor_u64(&entries);

        if (number <= after || (payment.len > 0 && hash != wanted)) {
            continue;
        }
        int rc = state_kept(s, number, k, fault);

        if (rc != KEPT_WAITING) {
            return rc < 0 ? -1 : state_damaged(fault, "queue of", slice_of("kept events"));
        }
        if ((gateway.len == 0 || slice_equal(k->gateway, gateway)) &&
            (payment.len == 0 || slice_equal(kept_payment(k), payment))) {
            return 1;
        }
    }
    return 0;
}

int state_add_kept(struct state *s, struct kept_event k, unsigned most, struct fault *fault)
{
    struct cursor entries;

    if (read_queue(s, &k.number, &entries, fault) != 0) {
        return -1;
    }
    if (entries.left / QUEUE_ENTRY_BYTES >= most) {
        return 0;
    }
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, ++k.number);
    bytes_append(&s->value, entries.at, entries.left);
    bytes_append_u64(&s->value, k.number);
    bytes_append_u64(&s->value, hash_of(kept_payment(&k)));
    put_queue(s);
    state_put_kept(s, &k);
    return 1;
}

void state_put_kept(struct state *s, const struct kept_event *k)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    kept_event_append(&s->value, k);
    state_put(s, TABLE_DIALECT, event_key(k->number, key));
}

int state_end_kept(struct state *s, uint64_t number, enum kept_state end, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor entries;
    uint64_t latest;

    if (read_queue(s, &latest, &entries, fault) != 0) {
        return -1;
    }
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, latest);
    while (entries.left > 0) {
        uint64_t other = cursor_u64(&entries), hash = cursor_u64(&entries);

        if (other != number) {
            bytes_append_u64(&s->value, other);
            bytes_append_u64(&s->value, hash);
        }
    }
    put_queue(s);
    bytes_clear(&s->value);
    bytes_append_u8(&s->value, (uint8_t)end);
    state_put(s, TABLE_DIALECT, event_key(number, key));
    return 0;
}

int state_dispute(const struct state *s, struct slice gateway, struct slice id,
                  struct slice *payment, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return layers_get(&s->layers, TABLE_DIALECT, dialect_key('d', gateway, id, key), payment,
                      fault);
}

void state_put_dispute(struct state *s, struct slice gateway, struct slice id, struct slice payment)
{
    char key[STORE_KEY_MAX];

    layers_put(&s->layers, TABLE_DIALECT, dialect_key('d', gateway, id, key), payment);
}
