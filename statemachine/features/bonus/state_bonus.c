/* Stores bonuses, and the links by which a later command finds its bonus. A win or rollback can
 * arrive long after a bonus has ended, and must still be charged to that bonus, and not to the
 * player's current one. So an ended bonus keeps its row, and two kinds of row lead to it
 * (rules/hooks_bonus.h):
 * - A leg has the stakes of a round that belong to one bonus. Each of its bets points to it.
 * - A share says how one win was split between cash and bonus funds, so that the win's rollback
 *   takes each part from where it went.
 *
 * The queue lets every replica find the due bonuses in the same order without a scan. Its reader
 * must check that a due bonus is still active.
 *
 * No row is ever removed, so a player's bonus id stays taken for good. A share's bonus part is
 * rounded down, so a fraction of a minor unit goes to cash. */
#include "statemachine/features/bonus/state_bonus.h"

#include "statemachine/state/state_private.h"

constexpr int NUMBER_KEY_BYTES = 9;

static struct slice number_key(char kind, uint64_t number, char out[static NUMBER_KEY_BYTES])
{
    out[0] = kind;
    number = htobe64(number);
    memcpy(out + 1, &number, sizeof number);
    return (struct slice){out, NUMBER_KEY_BYTES};
}

/* Without an id, the key of the player's newest bonus. */
static struct slice name_key(struct slice player, struct slice id, char out[static STORE_KEY_MAX])
{
    size_t len = put_key_text(out, 1, player);

    out[0] = id.len > 0 ? 'n' : 'p';
    return (struct slice){out, id.len > 0 ? put_key_text(out, len, id) : len};
}

/* A missing row reads as zeros. */
static int get(const struct state *s, struct slice key, struct cursor *in, struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_BONUS, key, &value, fault);

    *in = cursor_over(rc == 1 ? value : slice_of(""));
    return rc;
}

/* Checks that a row which `get` has found was read exactly. */
static int finish(int rc, const struct cursor *in, const char *what, struct fault *fault)
{
    return rc == 1 && (in->failed || in->left > 0)
               ? state_damaged(fault, "bonus row", slice_of(what))
               : rc;
}

static int get_number(const struct state *s, struct slice key, uint64_t *number,
                      struct fault *fault)
{
    struct cursor in;
    int rc = get(s, key, &in, fault);

    *number = cursor_u64(&in);
    return finish(rc, &in, "number", fault) < 0 ? -1 : 0;
}

static void put_number(struct state *s, struct slice key, uint64_t number)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, number);
    state_put(s, TABLE_BONUS, key);
}

/* ---- The queue of expiries ---- */

static bool precedes(struct expiry a, struct expiry b)
{
    return a.at_ms != b.at_ms ? a.at_ms < b.at_ms : a.seq < b.seq;
}

static int queue_length(const struct state *s, uint64_t *n, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];

    return get_number(s, number_key('q', 0, key), n, fault);
}

static int queue_item(const struct state *s, uint64_t at, struct expiry *item, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct cursor in;
    int rc = get(s, number_key('q', at, key), &in, fault);

    item->at_ms = cursor_u64(&in);
    item->seq = cursor_u64(&in);
    return rc < 0 || finish(1, &in, "expiry", fault) < 0 ? -1 : 0;
}

static void put_queue_item(struct state *s, uint64_t at, struct expiry item)
{
    char key[NUMBER_KEY_BYTES];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, item.at_ms);
    bytes_append_u64(&s->value, item.seq);
    state_put(s, TABLE_BONUS, number_key('q', at, key));
}

static int push_expiry(struct state *s, struct expiry item, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct expiry parent;
    uint64_t at;

    if (queue_length(s, &at, fault) != 0) {
        return -1;
    }
    put_number(s, number_key('q', 0, key), ++at);
    for (; at > 1; at /= 2) {
        if (queue_item(s, at / 2, &parent, fault) != 0) {
            return -1;
        }
        if (precedes(parent, item)) {
            break;
        }
        put_queue_item(s, at, parent);
    }
    put_queue_item(s, at, item);
    if (item.at_ms < s->expiry_ms) {
        s->expiry_ms = item.at_ms;
    }
    return 0;
}

int state_expiry_at(const struct state *s, uint64_t position, struct expiry *item,
                    struct fault *fault)
{
    uint64_t n;

    if (queue_length(s, &n, fault) != 0 ||
        (position <= n && queue_item(s, position, item, fault) != 0)) {
        return -1;
    }
    return position <= n;
}

int state_next_expiry(const struct state *s, struct expiry *next, struct fault *fault)
{
    *next = (struct expiry){.at_ms = UINT64_MAX};
    return state_expiry_at(s, 1, next, fault) < 0 ? -1 : 0;
}

int state_load_expiry(struct state *s, struct fault *fault)
{
    struct expiry next = {.at_ms = UINT64_MAX};
    int rc = state_next_expiry(s, &next, fault);

    s->expiry_ms = next.at_ms;
    return rc;
}

int state_pop_expiry(struct state *s, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct expiry last, left, right;
    uint64_t n, at = 1;

    if (queue_length(s, &n, fault) != 0 || queue_item(s, n, &last, fault) != 0) {
        return -1;
    }
    put_number(s, number_key('q', 0, key), --n);
    while (2 * at <= n) {
        if (queue_item(s, 2 * at, &left, fault) != 0 ||
            /* The right child is at most the old position of `last`, whose row still exists. */
            queue_item(s, 2 * at + 1, &right, fault) != 0) {
            return -1;
        }
        bool goes_right = precedes(right, left);

        if (!precedes(goes_right ? right : left, last)) {
            break;
        }
        put_queue_item(s, at, goes_right ? right : left);
        at = 2 * at + goes_right;
    }
    put_queue_item(s, at, last);
    return 0;
}

/* ---- Bonuses ---- */

int state_bonus(const struct state *s, uint64_t seq, struct bonus *b, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct cursor in;
    int rc = get(s, number_key('b', seq, key), &in, fault);

    *b = bonus_take(&in);
    return rc < 0 || finish(1, &in, "bonus", fault) < 0 ? -1 : 0;
}

void state_put_bonus(struct state *s, const struct bonus *b)
{
    char key[NUMBER_KEY_BYTES];

    bytes_clear(&s->value);
    bonus_append(&s->value, b);
    state_put(s, TABLE_BONUS, number_key('b', b->seq, key));
}

int state_find_bonus(const struct state *s, struct slice player, struct slice id, uint64_t *seq,
                     struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return get_number(s, name_key(player, id, key), seq, fault);
}

int state_newest_bonus(const struct state *s, struct slice player, uint64_t *seq,
                       struct fault *fault)
{
    return state_find_bonus(s, player, slice_of(""), seq, fault);
}

static struct slice spins_key(struct slice player, struct slice provider, struct slice reference,
                              char out[static STORE_KEY_MAX])
{
    size_t len = put_key_text(out, put_key_text(out, 1, player), provider);

    out[0] = 'r';
    return (struct slice){out, put_key_text(out, len, reference)};
}

int state_find_spins(const struct state *s, struct slice player, struct slice provider,
                     struct slice reference, uint64_t *seq, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    *seq = 0;
    return reference.len == 0
               ? 0
               : get_number(s, spins_key(player, provider, reference, key), seq, fault);
}

void state_put_spins(struct state *s, struct slice player, struct slice provider,
                     struct slice reference, uint64_t seq)
{
    char key[STORE_KEY_MAX];

    put_number(s, spins_key(player, provider, reference, key), seq);
}

static struct slice unnamed_key(struct slice player, struct slice provider,
                                char out[static STORE_KEY_MAX])
{
    out[0] = 'u';
    return (struct slice){out, put_key_text(out, put_key_text(out, 1, player), provider)};
}

int state_unnamed_rounds(const struct state *s, struct slice player, struct slice provider,
                         uint64_t *n, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return get_number(s, unnamed_key(player, provider, key), n, fault);
}

void state_put_unnamed_rounds(struct state *s, struct slice player, struct slice provider,
                              uint64_t n)
{
    char key[STORE_KEY_MAX];

    put_number(s, unnamed_key(player, provider, key), n);
}

int state_bonus_deposit(const struct state *s, uint64_t bonus_seq, uint64_t *seq,
                        struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];

    return get_number(s, number_key('d', bonus_seq, key), seq, fault);
}

void state_put_bonus_deposit(struct state *s, uint64_t bonus_seq, uint64_t seq)
{
    char key[NUMBER_KEY_BYTES];

    put_number(s, number_key('d', bonus_seq, key), seq);
}

int state_add_bonus(struct state *s, const struct bonus *b, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    put_number(s, name_key(b->player, b->id, key), b->seq);
    put_number(s, name_key(b->player, slice_of(""), key), b->seq);
    if (b->terms.spins_reference.len > 0) {
        state_put_spins(s, b->player, b->terms.spins_provider, b->terms.spins_reference, b->seq);
    }
    return b->state == BONUS_ACTIVE
               ? push_expiry(s, (struct expiry){b->expires_at_ms, b->seq}, fault)
               : 0;
}

/* ---- Free rounds ---- */

static struct slice text_key(char kind, struct slice text, char out[static STORE_KEY_MAX])
{
    out[0] = kind;
    return (struct slice){out, put_key_text(out, 1, text)};
}

int state_free_rounds(const struct state *s, struct slice id, struct free_rounds *f,
                      struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;
    int rc = get(s, text_key('f', id, key), &in, fault);

    *f = free_rounds_take(&in);
    return finish(rc, &in, "free rounds", fault);
}

int state_newest_free_rounds(const struct state *s, struct slice player, struct slice *id,
                             struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;
    int rc = get(s, text_key('g', player, key), &in, fault);

    *id = (struct slice){(const char *)in.at, in.left};
    return rc;
}

void state_put_free_rounds(struct state *s, const struct free_rounds *f)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    free_rounds_append(&s->value, f);
    state_put(s, TABLE_BONUS, text_key('f', f->id, key));
}

void state_add_free_rounds(struct state *s, const struct free_rounds *f)
{
    char key[STORE_KEY_MAX];

    state_put_free_rounds(s, f);
    bytes_clear(&s->value);
    bytes_append(&s->value, f->id.base, f->id.len);
    state_put(s, TABLE_BONUS, text_key('g', f->player, key));
}

/* ---- Legs ---- */

static struct stakes take_stakes(struct cursor *in)
{
    struct stakes stakes = {.all_minor = (int64_t)cursor_u64(in)};

    stakes.bonus_minor = (int64_t)cursor_u64(in);
    return stakes;
}

static void append_stakes(struct bytes *out, struct stakes stakes)
{
    bytes_append_u64(out, (uint64_t)stakes.all_minor);
    bytes_append_u64(out, (uint64_t)stakes.bonus_minor);
}

int state_bonus_leg(const struct state *s, uint64_t first_bet, struct bonus_leg *leg,
                    struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct cursor in;

    *leg = (struct bonus_leg){.first_bet = first_bet};
    if (first_bet == 0) {
        return 0;
    }
    int rc = get(s, number_key('l', first_bet, key), &in, fault);

    leg->bonus_seq = cursor_u64(&in);
    leg->standing = take_stakes(&in);
    leg->placed = take_stakes(&in);
    leg->last_share = cursor_u64(&in);
    leg->in_doubt = cursor_u8(&in) != 0;
    return rc < 0 || finish(1, &in, "leg", fault) < 0 ? -1 : 0;
}

void state_put_bonus_leg(struct state *s, const struct bonus_leg *leg)
{
    char key[NUMBER_KEY_BYTES];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, leg->bonus_seq);
    append_stakes(&s->value, leg->standing);
    append_stakes(&s->value, leg->placed);
    bytes_append_u64(&s->value, leg->last_share);
    bytes_append_u8(&s->value, leg->in_doubt);
    state_put(s, TABLE_BONUS, number_key('l', leg->first_bet, key));
}

int state_leg_of_bet(const struct state *s, uint64_t seq, struct bonus_leg *leg, bool *is_late,
                     struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct cursor in;
    int rc = get(s, number_key('m', seq, key), &in, fault);
    uint64_t first_bet = cursor_u64(&in);

    *is_late = cursor_u8(&in) != 0;
    return finish(rc, &in, "leg", fault) < 0 ? -1 : state_bonus_leg(s, first_bet, leg, fault);
}

void state_put_leg_of_bet(struct state *s, uint64_t seq, uint64_t first_bet, bool is_late)
{
    char key[NUMBER_KEY_BYTES];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, first_bet);
    bytes_append_u8(&s->value, is_late);
    state_put(s, TABLE_BONUS, number_key('m', seq, key));
}

/* ---- Shares ---- */

enum { SHARE_FREE_SPIN = 1, SHARE_FIXED = 2 };

int state_share(const struct state *s, uint64_t seq, struct share *share, struct fault *fault)
{
    char key[NUMBER_KEY_BYTES];
    struct cursor in;
    int rc = get(s, number_key('s', seq, key), &in, fault);

    share->seq = seq;
    share->bonus_seq = cursor_u64(&in);
    share->previous = cursor_u64(&in);
    share->paid_minor = (int64_t)cursor_u64(&in);
    share->standing = take_stakes(&in);
    share->fallback = take_stakes(&in);
    const unsigned flags = cursor_u8(&in);

    share->is_free_spin = (flags & SHARE_FREE_SPIN) != 0;
    share->is_fixed = (flags & SHARE_FIXED) != 0;
    in.failed |= share->fallback.all_minor <= 0;
    return finish(rc, &in, "share", fault);
}

void state_put_share(struct state *s, const struct share *share)
{
    char key[NUMBER_KEY_BYTES];

    bytes_clear(&s->value);
    bytes_append_u64(&s->value, share->bonus_seq);
    bytes_append_u64(&s->value, share->previous);
    bytes_append_u64(&s->value, (uint64_t)share->paid_minor);
    append_stakes(&s->value, share->standing);
    append_stakes(&s->value, share->fallback);
    bytes_append_u8(&s->value, (share->is_free_spin ? SHARE_FREE_SPIN : 0) |
                                   (share->is_fixed ? SHARE_FIXED : 0));
    state_put(s, TABLE_BONUS, number_key('s', share->seq, key));
}

/* ---- Weights ---- */

int state_weights(const struct state *s, struct slice id, struct slice *weights, uint64_t *origin,
                  struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_WEIGHTS, id, &value, fault);

    if (rc != 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    *origin = cursor_u64(&in);
    *weights = (struct slice){(const char *)in.at, in.left};
    return in.failed || in.left == 0 ? state_damaged(fault, "set of weights", id) : 1;
}

void state_put_weights(struct state *s, struct slice id, struct slice weights, uint64_t origin)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, origin);
    bytes_append(&s->value, weights.base, weights.len);
    state_put(s, TABLE_WEIGHTS, id);
}
