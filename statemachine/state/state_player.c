/* Players, their limits and passwords. */
#include <sys/param.h>

#include "statemachine/state/rewinds.h"
#include "statemachine/state/state_private.h"
#include "statemachine/state/profile.h"
#include "statemachine/types/zone_rules.h"

enum { STATUS_RECORDS_KEPT = 64, STATUS_IS_BREAK = 128 };

enum {
    PLAYER_LIMITS = 1,
    PLAYER_PASSWORD = 2,
    PLAYER_BLOCK = 4,
    PLAYER_IS_FROZEN = 8,
    PLAYER_IS_CLOSED = 16,
    PLAYER_EXTENDED = 32,
    PLAYER_EARLY_WINS = 64,
    PLAYER_SUSPENDED = 128,
};

int player_decode(struct slice value, struct player *p, struct fault *fault)
{
    struct cursor in = cursor_over(value);
    uint8_t status, bits, i;

    status = cursor_u8(&in);
    p->is_break = (status & STATUS_IS_BREAK) != 0;
    p->records_kept = (status & STATUS_RECORDS_KEPT) != 0;
    status &= STATUS_RECORDS_KEPT - 1;
    p->status = (enum player_status)status;
    p->created_at_ms = cursor_u64(&in);
    p->origin = cursor_u64(&in);
    p->last_seq = cursor_u64(&in);
    p->n_allowed = cursor_u8(&in);
    for (i = 0; i < p->n_allowed && i < CURRENCIES_PER_PLAYER; i++) {
        p->allowed[i] = text_take(&in);
    }
    p->n_held = cursor_u8(&in);
    for (i = 0; i < p->n_held && i < BALANCES_MAX; i++) {
        p->held[i] = text_take(&in);
    }
    p->until_ms = 0;
    p->reminder_s = 0;
    bits = 0;
    if (in.left > 0) {
        p->until_ms = cursor_u64(&in);
        p->reminder_s = cursor_u32(&in);
        bits = cursor_u8(&in);
    }
    p->has_limits = (bits & PLAYER_LIMITS) != 0;
    p->has_password = (bits & PLAYER_PASSWORD) != 0;
    p->has_early_wins = (bits & PLAYER_EARLY_WINS) != 0;
    p->suspended = (bits & PLAYER_SUSPENDED) != 0;
    p->blocked = (bits & PLAYER_BLOCK) != 0;
    p->blocked_until_ms = p->blocked ? cursor_u64(&in) : 0;
    p->frozen = (bits & PLAYER_IS_FROZEN) != 0;
    p->closed = (bits & PLAYER_IS_CLOSED) != 0;
    p->session_epoch = bits & PLAYER_EXTENDED ? cursor_u32(&in) : 0;
    p->time_zone = bits & PLAYER_EXTENDED ? text_take(&in) : slice_of(NULL);
    p->zone_rules = slice_of(NULL);
    unsigned lock = take_mark(&in, 2);

    p->withdrawals_locked = lock != 0;
    p->locked_by_compliance = lock == 2;
    if (in.failed || in.left > 0 || status > PLAYER_SELF_EXCLUDED ||
        p->n_allowed > CURRENCIES_PER_PLAYER || p->n_held > BALANCES_MAX) {
        return state_damaged(fault, "player", slice_of(""));
    }
    return 0;
}

void player_key(const struct state *s, struct slice name, struct layers_key *key)
{
    memcpy(key->text, name.base, name.len);
    layers_key(&s->layers, TABLE_PLAYER, name.len, key);
}

int state_player_at(const struct state *s, struct layers_key *key, struct player *p,
                    struct fault *fault)
{
    struct slice value;
    int rc = layers_get_at(&s->layers, key, &value, fault);

    if (rc != 1) {
        return rc;
    }
    if (player_decode(value, p, fault) != 0) {
        return state_damaged(fault, "player", (struct slice){key->text, key->len});
    }
    if (p->time_zone.len > 0 && state_zone_rules(s, p->time_zone, &p->zone_rules, fault) != 0) {
        return -1;
    }
    return 1;
}

int state_player(const struct state *s, struct slice name, struct player *p, struct fault *fault)
{
    struct layers_key key;

    player_key(s, name, &key);
    return state_player_at(s, &key, p, fault);
}

void state_put_player(struct state *s, struct slice name, const struct player *p)
{
    struct layers_key key;

    player_key(s, name, &key);
    state_put_player_at(s, &key, p);
}

void state_put_player_at(struct state *s, struct layers_key *key, const struct player *p)
{
    uint8_t bits =
        (uint8_t)((p->has_limits ? PLAYER_LIMITS : 0) | (p->has_password ? PLAYER_PASSWORD : 0) |
                  (p->blocked ? PLAYER_BLOCK : 0) | (p->frozen ? PLAYER_IS_FROZEN : 0) |
                  (p->closed ? PLAYER_IS_CLOSED : 0) | (p->has_early_wins ? PLAYER_EARLY_WINS : 0) |
                  (p->suspended ? PLAYER_SUSPENDED : 0) |
                  (p->session_epoch != 0 || p->time_zone.len > 0 ? PLAYER_EXTENDED : 0));
    uint8_t i;

    bytes_clear(&s->value);
    bytes_append_u8(&s->value, (uint8_t)(p->status | (p->is_break ? STATUS_IS_BREAK : 0) |
                                         (p->records_kept ? STATUS_RECORDS_KEPT : 0)));
    bytes_append_u64(&s->value, p->created_at_ms);
    bytes_append_u64(&s->value, p->origin);
    bytes_append_u64(&s->value, p->last_seq);
    bytes_append_u8(&s->value, p->n_allowed);
    for (i = 0; i < p->n_allowed; i++) {
        text_append(&s->value, p->allowed[i]);
    }
    bytes_append_u8(&s->value, p->n_held);
    for (i = 0; i < p->n_held; i++) {
        text_append(&s->value, p->held[i]);
    }
    if (p->until_ms != 0 || p->reminder_s != 0 || bits != 0 || p->withdrawals_locked) {
        bytes_append_u64(&s->value, p->until_ms);
        bytes_append_u32(&s->value, p->reminder_s);
        bytes_append_u8(&s->value, bits);
    }
    if (p->blocked) {
        bytes_append_u64(&s->value, p->blocked_until_ms);
    }
    if (bits & PLAYER_EXTENDED) {
        bytes_append_u32(&s->value, p->session_epoch);
        text_append(&s->value, p->time_zone);
    }
    if (p->withdrawals_locked) {
        bytes_append_u8(&s->value, p->locked_by_compliance ? 2 : 1);
    }
    if (p->closed) {
        state_partial_index(s, QUEUE_CLOSED_ACCOUNTS, (struct slice){key->text, key->len});
    }
    state_put_at(s, key);
}

static bool among(const struct slice *list, uint8_t n, struct slice text)
{
    uint8_t i;

    for (i = 0; i < n; i++) {
        if (slice_equal(list[i], text)) {
            return true;
        }
    }
    return false;
}

bool player_may_hold(const struct player *p, struct slice currency)
{
    return p->n_allowed == 0 || among(p->allowed, p->n_allowed, currency);
}

bool player_holds(const struct player *p, struct slice currency)
{
    return among(p->held, p->n_held, currency);
}

uint32_t player_day(const struct player *p, uint64_t unix_ms)
{
    return zone_rules_day(p->zone_rules, unix_ms);
}

static bool lasts(uint64_t until_ms, uint64_t clock_ms)
{
    return until_ms == 0 || until_ms > clock_ms;
}

enum player_status player_status_at(const struct player *p, uint64_t clock_ms)
{
    return p->closed ? PLAYER_CLOSED : player_status_if_open(p, clock_ms);
}

enum player_status player_status_if_open(const struct player *p, uint64_t clock_ms)
{
    if (lasts(p->until_ms, clock_ms)) {
        return p->status;
    }
    return p->blocked && lasts(p->blocked_until_ms, clock_ms) ? PLAYER_BLOCKED : PLAYER_ACTIVE;
}

uint64_t player_until_at(const struct player *p, uint64_t clock_ms)
{
    if (player_status_if_open(p, clock_ms) == PLAYER_ACTIVE) {
        return 0;
    }
    return lasts(p->until_ms, clock_ms) ? p->until_ms : p->blocked_until_ms;
}

bool player_returns_on_request(const struct player *p, const struct exclusion *e, uint64_t clock_ms)
{
    return e->on_request && player_status_if_open(p, clock_ms) == PLAYER_SELF_EXCLUDED;
}

/* ---- limits ---- */

enum {
    LIMIT_AMOUNT = 1,
    LIMIT_PENDING = 2,
    LIMIT_PENDING_AMOUNT = 4,
    LIMIT_SETTER_SHIFT = 3, /* two bits */
    LIMIT_CONFIRMATION = 32,
    LIMIT_WAIT = 64,
    LIMIT_BITS = 127,
};

static uint8_t limit_bits(const struct limit *l)
{
    return (uint8_t)((l->has_amount ? LIMIT_AMOUNT : 0) | (l->pending ? LIMIT_PENDING : 0) |
                     (l->pending_amount ? LIMIT_PENDING_AMOUNT : 0) |
                     l->set_by << LIMIT_SETTER_SHIFT |
                     (l->pending && l->needs_confirmation ? LIMIT_CONFIRMATION : 0) |
                     (l->pending && l->wait_s != COOLING_OFF_MS / 1000 ? LIMIT_WAIT : 0));
}

static void take_limit(struct cursor *in, struct limit *l)
{
    uint8_t bits;

    l->kind = cursor_u8(in);
    l->period = cursor_u8(in);
    l->currency = text_take(in);
    bits = cursor_u8(in);
    l->has_amount = (bits & LIMIT_AMOUNT) != 0;
    l->pending = (bits & LIMIT_PENDING) != 0;
    l->pending_amount = (bits & LIMIT_PENDING_AMOUNT) != 0;
    l->amount_minor = (int64_t)cursor_u64(in);
    l->pending_minor = (int64_t)cursor_u64(in);
    l->effective_at_ms = cursor_u64(in);
    l->set_by = bits >> LIMIT_SETTER_SHIFT & 3;
    l->needs_confirmation = (bits & LIMIT_CONFIRMATION) != 0;
    l->wait_s = bits & LIMIT_WAIT ? cursor_u32(in) : COOLING_OFF_MS / 1000;
    if (l->kind >= LIMIT_KINDS || l->set_by > SET_BY_RULE_SET || l->period > PERIOD_MONTH ||
        bits > LIMIT_BITS || l->amount_minor < 0 || l->pending_minor < 0) {
        in->failed = true;
    }
}

int state_limits(const struct state *s, struct slice player, struct limits *l, struct fault *fault)
{
    struct slice value;
    struct cursor in;
    uint8_t i, n;
    int rc = layers_get(&s->layers, TABLE_LIMIT, player, &value, fault);

    l->n = 0;
    if (rc != 1) {
        return rc;
    }
    in = cursor_over(value);
    n = cursor_u8(&in);
    for (i = 0; i < n && n <= LIMITS_PER_PLAYER; i++) {
        take_limit(&in, &l->of[i]);
    }
    uint32_t stamp = rewinds_take_stamp(&in);

    if (in.failed || in.left > 0 || n > LIMITS_PER_PLAYER) {
        return state_damaged(fault, "limits of", player);
    }
    for (i = 0; i < n; i++) {
        struct limit *one = &l->of[l->n];

        if (l->n != i) {
            *one = l->of[i];
        }
        if (one->pending && stamp < rewinds_count(s)) {
            uint64_t latest_ms = rewinds_earliest_ms(s, stamp) + 1000 * (uint64_t)one->wait_s;

            one->effective_at_ms = MIN(one->effective_at_ms, latest_ms);
        }
        if (one->pending && !one->needs_confirmation && one->effective_at_ms <= s->clock_ms) {
            one->has_amount = one->pending_amount;
            one->amount_minor = one->pending_minor;
            one->pending = false;
        }
        if (one->has_amount || one->pending) {
            l->n++;
        }
    }
    return 1;
}

void state_put_limits(struct state *s, struct slice player, const struct limits *l)
{
    uint8_t i;

    bytes_clear(&s->value);
    bytes_append_u8(&s->value, l->n);
    for (i = 0; i < l->n; i++) {
        const struct limit *one = &l->of[i];

        bytes_append_u8(&s->value, (uint8_t)one->kind);
        bytes_append_u8(&s->value, (uint8_t)one->period);
        text_append(&s->value, one->currency);
        bytes_append_u8(&s->value, limit_bits(one));
        bytes_append_u64(&s->value, (uint64_t)one->amount_minor);
        bytes_append_u64(&s->value, (uint64_t)one->pending_minor);
        bytes_append_u64(&s->value, one->effective_at_ms);
        if (limit_bits(one) & LIMIT_WAIT) {
            bytes_append_u32(&s->value, one->wait_s);
        }
    }
    rewinds_stamp(s);
    state_put(s, TABLE_LIMIT, player);
}

int limits_find(const struct limits *l, const struct limit_change *name)
{
    for (int i = 0; i < l->n; i++) {
        if (l->of[i].kind == name->kind && l->of[i].period == name->period &&
            l->of[i].set_by == name->set_by && slice_equal(l->of[i].currency, name->currency)) {
            return i;
        }
    }
    return -1;
}

bool limit_applies(const struct limits *l, const struct limit *one)
{
    const struct limit_change own = {one->kind, one->period, one->currency,
                                     .set_by = SET_BY_PLAYER};

    return one->has_amount && (one->set_by != SET_BY_RULE_SET || limits_find(l, &own) < 0);
}

/* ---- passwords ---- */

int state_password(const struct state *s, struct slice player, struct slice *hash,
                   struct fault *fault)
{
    int rc = layers_get(&s->layers, TABLE_PASSWORD, player, hash, fault);

    return rc == 1 && hash->len == 0 ? 0 : rc; /* an empty hash was erased */
}

void state_put_password(struct state *s, struct slice player, struct slice hash)
{
    layers_put(&s->layers, TABLE_PASSWORD, player, hash);
}
