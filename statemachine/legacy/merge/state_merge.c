/* Stores what a merge must remember between its commands. A merge gives one copy of a duplicate
 * player, the owner, the transactions of another copy, the stray. It can be interrupted and run
 * again, and the rows make sure that no money is then booked twice or forgotten:
 *
 * - The seal fixes where the stray's history ends, so that the corrections which empty the stray
 *   are not given to the owner.
 * - An item's progress lets a later pass skip what an earlier pass has adopted or decided.
 * - A counted item shows which of the stray's postings the owner relies on. If a restore takes
 *   that record from the stray, the owner books those postings itself.
 * - A decision of staff is booked as a correction, which the ordinary rules do not connect with
 *   a bet or a deposit. The rows of decisions make that connection. For example, if staff have
 *   given the player 30 for a win, a later rollback of the win finds and reverses that decision.
 *
 * The functions here only read and write rows. The other files of this directory have the rules. */
#include "statemachine/legacy/merge/state_merge.h"

#include "statemachine/state/state_private.h"
#include "statemachine/store/scan.h"

static struct slice merge_key(char prefix, struct slice name, char out[static STORE_KEY_MAX])
{
    out[0] = prefix;
    if (name.len > 0) { /* a payment may name no player */
        memcpy(out + 1, name.base, name.len);
    }
    return (struct slice){out, 1 + name.len};
}

int state_sealed_stray(const struct state *s, struct slice player, struct stray *stray,
                       struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD, merge_key('x', player, key), &value, fault);

    if (rc == 1) {
        struct cursor in = cursor_over(value);

        stray->last_seq = cursor_u64(&in);
        stray->retired = cursor_u8(&in) != 0;
    }
    return rc;
}

void state_put_sealed_stray(struct state *s, struct slice player, struct stray stray)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, stray.last_seq);
    bytes_append_u8(&s->value, stray.retired);
    state_put(s, TABLE_SHARD, merge_key('x', player, key));
}

int state_merge_progress(const struct state *s, struct slice digest, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD, merge_key('y', digest, key), &value, fault);

    return rc == 1 && value.len == 1 ? (uint8_t)value.base[0] : rc;
}

void state_put_merge_progress(struct state *s, struct slice digest, enum merge_progress progress)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u8(&s->value, (uint8_t)progress);
    state_put(s, TABLE_SHARD, merge_key('y', digest, key));
}

int state_merge_status(const struct state *s, struct slice player, struct merge_status *status,
                       struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD, merge_key('u', player, key), &value, fault);

    *status = (struct merge_status){0};
    if (rc == 1) {
        struct cursor in = cursor_over(value);

        *status = merge_status_take(&in);
    }
    return rc;
}

void state_put_merge_status(struct state *s, struct slice player, const struct merge_status *status)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    merge_status_append(&s->value, status);
    state_put(s, TABLE_SHARD, merge_key('u', player, key));
}

/* Appends what follows the prefix in up to `most` keys. The prefix is the start of `after`. */
static int list_keys(const struct state *s, struct slice after, size_t prefix_len, size_t most,
                     struct bytes *out, struct fault *fault)
{
    struct slice key, value;
    struct scan scan;
    int rc = 0;

    scan_open_part(&scan, &s->layers, TABLE_SHARD, (struct slice){after.base, prefix_len}, after,
                   most);
    while (most-- > 0 && (rc = scan_next(&scan, &key, &value, fault)) == 1) {
        bytes_append(out, key.base + prefix_len, key.len - prefix_len);
    }
    scan_close(&scan);
    return rc < 0 ? -1 : 0;
}

int state_next_merged(const struct state *s, struct slice after, struct bytes *player,
                      struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return list_keys(s, merge_key('u', after, key), 1, 1, player, fault);
}

static struct slice counted_key(struct slice player, struct slice digest,
                                char out[static STORE_KEY_MAX])
{
    size_t len = put_key_text(out, 1, player);

    out[0] = 'z';
    if (digest.len > 0) {
        memcpy(out + len, digest.base, digest.len);
    }
    return (struct slice){out, len + digest.len};
}

int state_counted(const struct state *s, struct slice player, struct slice digest,
                  struct counted_item *counted, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD, counted_key(player, digest, key), &value, fault);

    *counted = (struct counted_item){0};
    if (rc == 1) {
        struct cursor in = cursor_over(value);

        counted->pass = cursor_u32(&in);
        counted->lost = cursor_u8(&in) != 0;
        counted->item = (struct slice){(const char *)in.at, in.left};
    }
    return rc;
}

void state_put_counted(struct state *s, struct slice player, struct slice digest,
                       struct counted_item counted)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u32(&s->value, counted.pass);
    bytes_append_u8(&s->value, counted.lost);
    bytes_append(&s->value, counted.item.base, counted.item.len);
    state_put(s, TABLE_SHARD, counted_key(player, digest, key));
}

int state_list_counted(const struct state *s, struct slice player, struct slice after, size_t most,
                       struct bytes *digests, struct fault *fault)
{
    char storage[STORE_KEY_MAX];
    struct slice key = counted_key(player, after, storage);

    return list_keys(s, key, key.len - after.len, most, digests, fault);
}

int state_decided(const struct state *s, const uint8_t *name, struct decided *decided,
                  struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD,
                        merge_key('d', (struct slice){(const char *)name, HASH_BYTES}, key), &value,
                        fault);

    *decided = (struct decided){0};
    if (rc == 1) {
        struct cursor in = cursor_over(value);

        decided->minor = (int64_t)cursor_u64(&in);
        decided->bonus_minor = (int64_t)cursor_u64(&in);
        decided->repaid_minor = (int64_t)cursor_u64(&in);
        decided->item = (struct slice){(const char *)in.at, in.left};
    }
    return rc;
}

void state_put_decided(struct state *s, const uint8_t *name, struct decided decided)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, (uint64_t)decided.minor);
    bytes_append_u64(&s->value, (uint64_t)decided.bonus_minor);
    bytes_append_u64(&s->value, (uint64_t)decided.repaid_minor);
    bytes_append(&s->value, decided.item.base, decided.item.len);
    state_put(s, TABLE_SHARD, merge_key('d', (struct slice){(const char *)name, HASH_BYTES}, key));
}

static struct slice seq_key(char prefix, uint64_t seq, char out[static STORE_KEY_MAX])
{
    uint64_t ordered = htobe64(seq);

    return merge_key(prefix, (struct slice){(const char *)&ordered, sizeof ordered}, out);
}

static int get_number(const struct state *s, struct slice key, int64_t *number, struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_SHARD, key, &value, fault);
    struct cursor in = cursor_over(rc == 1 ? value : slice_of(""));

    *number = rc == 1 ? (int64_t)cursor_u64(&in) : 0;
    return rc;
}

static void put_number(struct state *s, struct slice key, int64_t number)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, (uint64_t)number);
    state_put(s, TABLE_SHARD, key);
}

int state_refundable(const struct state *s, uint64_t seq, int64_t *minor, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return get_number(s, seq_key('r', seq, key), minor, fault);
}

void state_put_refundable(struct state *s, uint64_t seq, int64_t minor)
{
    char key[STORE_KEY_MAX];

    put_number(s, seq_key('r', seq, key), minor);
}

int state_decided_by(const struct state *s, uint64_t seq, struct decided *decided,
                     struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice name;
    int rc = layers_get(&s->layers, TABLE_SHARD, seq_key('e', seq, key), &name, fault);

    *decided = (struct decided){0};
    if (rc == 1 && name.len != HASH_BYTES) {
        return fault_set(fault, "state: the decision of a merge is corrupt");
    }
    return rc < 1 ? rc : state_decided(s, (const uint8_t *)name.base, decided, fault);
}

void state_put_decided_by(struct state *s, uint64_t seq, const uint8_t *name)
{
    char key[STORE_KEY_MAX];

    layers_put(&s->layers, TABLE_SHARD, seq_key('e', seq, key),
               (struct slice){(const char *)name, HASH_BYTES});
}

int state_decided_wins(const struct state *s, enum decided_wins of, const uint8_t *name,
                       int64_t *wins, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return get_number(s, merge_key((char)of, (struct slice){(const char *)name, HASH_BYTES}, key),
                      wins, fault);
}

void state_put_decided_wins(struct state *s, enum decided_wins of, const uint8_t *name,
                            int64_t wins)
{
    char key[STORE_KEY_MAX];

    put_number(s, merge_key((char)of, (struct slice){(const char *)name, HASH_BYTES}, key), wins);
}
