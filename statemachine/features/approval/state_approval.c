/* Stores approvals, which are operations that wait for a second person (types/staff/approval.h).
 *
 * An approval keeps its row after it has ended. An operation's newest approval can be found by the
 * operation's name, a hash that is the same for all of the principal's retries. So a repeated
 * request finds the approval that it has already caused. The queue lets a search for pending
 * approvals skip the history. An approval expires by ledger time without any write, so a reader
 * must use approval_status_at, and must not take every number in the queue for pending.
 *
 * Two events bring an expiry forward, through state_expire_approvals (state/hooks.h). A restore
 * expires every pending approval, because the approval may have been paid or rejected in the
 * entries that were lost. A clock reset leaves each pending approval at most APPROVAL_TTL_MS from
 * the new time. */
#include "statemachine/features/approval/state_approval.h"

#include <endian.h>

#include "statemachine/state/state_private.h"

static const char queue_key[] = "q";

static struct slice number_key(uint64_t number, char out[static 1 + 8])
{
    out[0] = 'a';
    memcpy(out + 1, &(uint64_t){htobe64(number)}, 8);
    return (struct slice){out, 1 + 8};
}

static struct slice name_key(const uint8_t name[HASH_BYTES], char out[static 1 + HASH_BYTES])
{
    out[0] = 'n';
    memcpy(out + 1, name, HASH_BYTES);
    return (struct slice){out, 1 + HASH_BYTES};
}

static struct slice usage_key(const struct state *s, struct slice principal, struct slice currency,
                              char out[static STORE_KEY_MAX])
{
    out[0] = 'u';
    store_le32((uint8_t *)out + 1, (uint32_t)(s->clock_ms / MS_PER_DAY));
    return (struct slice){out, put_key_text(out, put_key_text(out, 1 + 4, principal), currency)};
}

/* Opens a cursor over the row. */
static int get(const struct state *s, struct slice key, struct cursor *in, struct fault *fault)
{
    struct slice value = {0};
    int rc = layers_get(&s->layers, TABLE_APPROVAL, key, &value, fault);

    *in = cursor_over(value);
    return rc;
}

static int check_read(const struct cursor *in, struct fault *fault)
{
    return in->failed || in->left > 0 ? state_damaged(fault, "table", slice_of("approval")) : 0;
}

static int find(const struct state *s, uint64_t number, struct approval *a, struct fault *fault)
{
    char key[1 + 8];
    struct cursor in;
    int rc = get(s, number_key(number, key), &in, fault);

    if (rc < 1) {
        return rc;
    }
    *a = approval_take(&in);
    return check_read(&in, fault) != 0 ? -1 : 1;
}

int state_approval(const struct state *s, uint64_t number, struct approval *a, struct fault *fault)
{
    int rc = find(s, number, a, fault);

    if (rc == 0) {
        state_damaged(fault, "table", slice_of("approval"));
    }
    return rc == 1 ? 0 : -1;
}

int state_approval_by_id(const struct state *s, struct slice id, struct approval *a,
                         struct fault *fault)
{
    uint64_t number;
    int rc = approval_id_parse(id, &(unsigned){0}, &number) ? find(s, number, a, fault) : 0;

    return rc == 1 ? slice_equal(a->id, id) : rc;
}

int state_approval_by_name(const struct state *s, const uint8_t name[HASH_BYTES],
                           struct approval *a, struct fault *fault)
{
    char key[1 + HASH_BYTES];
    struct cursor in;
    int rc = get(s, name_key(name, key), &in, fault);

    if (rc < 1) {
        return rc;
    }
    return state_approval(s, cursor_u64(&in), a, fault) != 0 ? -1 : 1;
}

void state_put_approval(struct state *s, const struct approval *a)
{
    char key[1 + 8];

    bytes_clear(&s->value);
    approval_append(&s->value, a);
    state_put(s, TABLE_APPROVAL, number_key(a->number, key));
}

void state_name_approval(struct state *s, const uint8_t name[HASH_BYTES], uint64_t number)
{
    char key[1 + HASH_BYTES];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, number);
    state_put(s, TABLE_APPROVAL, name_key(name, key));
}

int state_approval_queue(const struct state *s, struct approval_queue *queue, struct fault *fault)
{
    struct cursor in;
    int rc = get(s, slice_of(queue_key), &in, fault);

    queue->last = queue->n = 0;
    if (rc < 1) {
        return rc;
    }
    queue->last = cursor_u64(&in);
    while (in.left > 0 && !in.failed && queue->n < PENDING_MAX) {
        queue->numbers[queue->n++] = cursor_u64(&in);
    }
    return check_read(&in, fault);
}

void state_put_approval_queue(struct state *s, const struct approval_queue *queue)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, queue->last);
    for (unsigned i = 0; i < queue->n; i++) {
        bytes_append_u64(&s->value, queue->numbers[i]);
    }
    state_put(s, TABLE_APPROVAL, slice_of(queue_key));
}

int state_waiting_confirmation(const struct state *s, struct slice player, struct slice id,
                               struct approval *a, struct fault *fault)
{
    struct approval_queue queue;
    struct command operation;
    struct charge charge;

    if (state_approval_queue(s, &queue, fault) != 0) {
        return -1;
    }
    for (unsigned i = 0; i < queue.n; i++) {
        if (state_approval(s, queue.numbers[i], a, fault) != 0) {
            return -1;
        }
        struct cursor in = cursor_over(a->charge);

        charge_take(&in, &charge);
        if (approval_status_at(a, s->clock_ms) != APPROVAL_PENDING ||
            !slice_is(player, charge.player)) {
            continue;
        }
        if (command_decode(a->operation.base, a->operation.len, &operation, fault) != 0) {
            return -1;
        }
        if (operation.type == COMMAND_WITHDRAW_CONFIRM && slice_equal(operation.original, id)) {
            return 1;
        }
    }
    return 0;
}

int state_expire_approvals(struct state *s, uint64_t latest_ms, struct fault *fault)
{
    struct approval_queue queue;
    struct approval a;

    if (state_approval_queue(s, &queue, fault) != 0) {
        return -1;
    }
    for (unsigned i = 0; i < queue.n; i++) {
        if (state_approval(s, queue.numbers[i], &a, fault) != 0) {
            return -1;
        }
        if (a.status == APPROVAL_PENDING && a.expires_at_ms > latest_ms) {
            a.expires_at_ms = latest_ms;
            a.status = approval_status_at(&a, s->clock_ms);
            state_put_approval(s, &a);
        }
    }
    return 0;
}

int state_allowance_used(const struct state *s, struct slice principal, struct slice currency,
                         int64_t *used_minor, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;
    int rc = get(s, usage_key(s, principal, currency, key), &in, fault);

    *used_minor = rc == 1 ? (int64_t)cursor_u64(&in) : 0;
    return rc == 1 ? check_read(&in, fault) : rc;
}

void state_put_allowance_used(struct state *s, struct slice principal, struct slice currency,
                              int64_t used_minor)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, (uint64_t)used_minor);
    state_put(s, TABLE_APPROVAL, usage_key(s, principal, currency, key));
}
