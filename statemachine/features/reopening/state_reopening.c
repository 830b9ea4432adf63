/* Stores the phase of a restored cluster, and what the cluster has rejected.
 *
 * The phase and the list of rejections are replicated, so that a restart or a new leader cannot
 * open the cluster, or forget a transaction that still awaits its resend.
 *
 * All retries of a transaction share one entry, which keeps its number and shows the latest
 * attempt. Staff can give the listed transactions a waiver of the checks that depend on order
 * (resend.h). Numbers only rise until the cluster opens, so a waiver can cover "all up to this
 * number" without covering a later rejection. Once REJECTIONS_MAX entries are unresolved, a further
 * rejection is not listed, and only sets `overflowed`. Such a rejection cannot get a waiver until a
 * later attempt finds room on the list.
 *
 * The list starts empty whenever an open cluster closes. A restore during a reopening keeps the
 * restored list, but cancels the waivers, so staff must give them again.
 *
 * Staff may book a lost payment that its first sender then resends. An alias lets that sender's id
 * stand for the other principal's record of the payment, so that a retry under that id is a replay.
 * Unlike the list, the aliases are kept when the cluster closes again. */
#include "statemachine/features/reopening/state_reopening.h"

#include <endian.h>

#include "statemachine/state/state_private.h"
#include "statemachine/store/scan.h"

static const char phase_key[] = "phase";

int state_load_reopening(struct state *s, struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_REOPENING, slice_of(phase_key), &value, fault);

    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    s->reopening = reopening_take(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "row", slice_of(phase_key)) : 0;
}

void state_put_reopening(struct state *s)
{
    bytes_clear(&s->value);
    reopening_append(&s->value, &s->reopening);
    state_put(s, TABLE_REOPENING, slice_of(phase_key));
}

static size_t begin_key(const struct state *s, char kind, char out[static STORE_KEY_MAX])
{
    out[0] = kind;
    store_le32((uint8_t *)out + 1, s->reopening.closings);
    return 1 + 4;
}

static struct slice rejection_key(const struct state *s, uint64_t number,
                                  char out[static STORE_KEY_MAX])
{
    size_t at = begin_key(s, 'r', out);

    store_le64((uint8_t *)out + at, number);
    return (struct slice){out, at + 8};
}

static struct slice name_key(const struct state *s, const struct rejection_name *name,
                             char out[static STORE_KEY_MAX])
{
    const struct slice parts[] = {name->ids.principal, name->ids.player, name->provider, name->id};
    size_t at = begin_key(s, 'n', out);

    out[at++] = (char)name->step;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        at = put_key_text(out, at, parts[i].len > 0 ? parts[i] : slice_of(""));
    }
    return (struct slice){out, at};
}

static struct slice waived_key(const struct state *s, uint64_t seq, char out[static STORE_KEY_MAX])
{
    size_t at = begin_key(s, 'w', out);

    memcpy(out + at, &(uint64_t){htobe64(seq)}, 8);
    return (struct slice){out, at + 8};
}

static struct slice alias_key(const struct state *s, struct id_space ids, struct slice id,
                              char out[static STORE_KEY_MAX])
{
    struct slice key = name_key(s, &(struct rejection_name){ids, .id = id}, out);

    out[0] = 'a';
    store_le32((uint8_t *)out + 1, 0); /* an alias outlasts later closings */
    return key;
}

static struct slice player_mark_key(const struct state *s, struct slice player,
                                    char out[static STORE_KEY_MAX])
{
    return (struct slice){out, put_key_text(out, begin_key(s, 'p', out), player)};
}

int state_rejection(const struct state *s, uint64_t number, struct rejection *r,
                    struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value = {0};

    if (layers_get(&s->layers, TABLE_REOPENING, rejection_key(s, number, key), &value, fault) < 0) {
        return -1;
    }
    struct cursor in = cursor_over(value);

    *r = rejection_take(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "list of", slice_of("rejections")) : 0;
}

static void put_rejection(struct state *s, uint64_t number, const struct rejection *r)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    rejection_append(&s->value, r);
    state_put(s, TABLE_REOPENING, rejection_key(s, number, key));
}

static int find_unresolved(const struct state *s, const struct rejection_name *name,
                           uint64_t *number, struct rejection *r, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = s->reopening.unresolved == 0
                 ? 0
                 : layers_get(&s->layers, TABLE_REOPENING, name_key(s, name, key), &value, fault);

    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    *number = cursor_u64(&in);
    return state_rejection(s, *number, r, fault) != 0 ? -1 : !r->resolved;
}

int state_find_rejection(const struct state *s, const struct rejection_name *name, uint64_t *number,
                         struct fault *fault)
{
    return find_unresolved(s, name, number, &(struct rejection){0}, fault);
}

void state_name_rejection(struct state *s, const struct rejection_name *name, uint64_t number)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, number);
    state_put(s, TABLE_REOPENING, name_key(s, name, key));
}

int state_add_rejection(struct state *s, const struct rejection_name *name,
                        const struct rejection *r, struct fault *fault)
{
    uint64_t number = 0;
    int rc = state_find_rejection(s, name, &number, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 1) {
        put_rejection(s, number, r);
        return 0;
    }
    if (s->reopening.unresolved == REJECTIONS_MAX) {
        s->reopening.overflowed = true;
    } else {
        s->reopening.unresolved++;
        put_rejection(s, ++s->reopening.listed, r);
        state_name_rejection(s, name, s->reopening.listed);
    }
    state_put_reopening(s);
    return 0;
}

int state_resolve_rejection(struct state *s, const struct rejection_name *name, struct fault *fault)
{
    struct rejection r;
    uint64_t number;
    int rc = find_unresolved(s, name, &number, &r, fault);

    if (rc < 1) {
        return rc;
    }
    r.resolved = true;
    put_rejection(s, number, &r);
    s->reopening.unresolved--;
    state_put_reopening(s);
    return 0;
}

void state_put_waived(struct state *s, struct waived waived)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u16(&s->value, (uint16_t)waived.check);
    state_put(s, TABLE_REOPENING, waived_key(s, waived.seq, key));
}

int state_list_waived(const struct state *s, uint64_t from_seq, struct waived *out, unsigned most,
                      struct fault *fault)
{
    char storage[STORE_KEY_MAX];
    struct slice after = waived_key(s, from_seq > 0 ? from_seq - 1 : 0, storage), key, value;
    struct slice prefix = {after.base, after.len - 8};
    struct scan scan;
    unsigned n = 0;
    int rc = 0;

    scan_open_part(&scan, &s->layers, TABLE_REOPENING, prefix, after, most);
    while (n < most && (rc = scan_next(&scan, &key, &value, fault)) == 1) {
        struct cursor in = cursor_over(value);
        uint64_t seq;

        if (key.len != after.len || value.len != 2) {
            rc = state_damaged(fault, "list of", slice_of("waived checks"));
            break;
        }
        memcpy(&seq, key.base + prefix.len, sizeof seq);
        out[n++] = (struct waived){be64toh(seq), cursor_u16(&in)};
    }
    scan_close(&scan);
    return rc < 0 ? -1 : (int)n;
}

int state_alias(const struct state *s, struct id_space ids, struct slice id, struct record *r,
                struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_REOPENING, alias_key(s, ids, id, key), &value, fault);

    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);
    const uint64_t seq = cursor_u64(&in);

    return seq == 0 ? 0 : state_record(s, seq, r, fault) != 0 ? -1 : 1;
}

void state_put_alias(struct state *s, struct id_space ids, struct slice id, uint64_t seq)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, seq);
    state_put(s, TABLE_REOPENING, alias_key(s, ids, id, key));
}

int state_was_unrestricted(const struct state *s, struct slice player, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return layers_get(&s->layers, TABLE_REOPENING, player_mark_key(s, player, key),
                      &(struct slice){0}, fault);
}

void state_put_unrestricted(struct state *s, struct slice player)
{
    char key[STORE_KEY_MAX];

    layers_put(&s->layers, TABLE_REOPENING, player_mark_key(s, player, key), slice_of("\1"));
}
