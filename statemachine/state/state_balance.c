/* Balances; and a player's purse: balance, what is used of limits, what is held.
 *
 * They are one value because every bet changes them together: limits and holds so cost a bet no
 * look-up of their own. What is used is counted whether there is a limit or not, so that a new one
 * knows the present period from its beginning. */
#include <assert.h>

#include "statemachine/state/rewinds.h"
#include "statemachine/state/state_private.h"

struct slice balance_key(struct account a, struct slice currency, char out[static STORE_KEY_MAX])
{
    size_t len = 2 + a.name.len;

    assert(len + currency.len <= STORE_KEY_MAX);
    out[0] = (char)a.kind;
    out[1] = (char)a.name.len;
    memcpy(out + 2, a.name.base, a.name.len);
    memcpy(out + len, currency.base, currency.len);
    return (struct slice){out, len + currency.len};
}

int balance_decode(struct slice key, struct slice value, struct account *a, struct slice *currency,
                   wide_sum *minor, struct fault *fault)
{
    struct cursor k = cursor_over(key), v = cursor_over(value);

    a->kind = cursor_u8(&k);
    a->name = text_take(&k);
    *currency = (struct slice){(const char *)k.at, k.left};
    *minor = a->kind != ACCOUNT_PLAYER && v.left == sizeof *minor ? cursor_wide(&v)
                                                                  : (int64_t)cursor_u64(&v);
    /* Only a player's has more. */
    if (k.failed || v.failed || (v.left > 0 && a->kind != ACCOUNT_PLAYER) ||
        a->kind < ACCOUNT_PLAYER || a->kind > ACCOUNT_BONUS || currency->len == 0) {
        return state_damaged(fault, "balance", a->name);
    }
    return 0;
}

int state_balance(const struct state *s, struct account a, struct slice currency, wide_sum *minor,
                  struct fault *fault)
{
    char buffer[STORE_KEY_MAX];
    struct slice value, key = balance_key(a, currency, buffer);
    int rc = layers_get(&s->layers, TABLE_BALANCE, key, &value, fault);

    *minor = 0;
    if (rc != 1) {
        return rc;
    }
    return balance_decode(key, value, &a, &currency, minor, fault) == 0 ? 1 : -1;
}

void state_put_balance(struct state *s, struct account a, struct currency *currency,
                       wide_sum before_minor, wide_sum after_minor)
{
    char buffer[STORE_KEY_MAX];
    struct slice code = {currency->code, currency->code_len};

    currency->sum += after_minor - before_minor;
    bytes_clear(&s->value);
    store_wide(bytes_room(&s->value, sizeof after_minor), after_minor);
    s->value.len = wide_fits_64(after_minor) ? sizeof(int64_t) : sizeof after_minor;
    state_put(s, TABLE_BALANCE, balance_key(a, code, buffer));
}

/* ---- periods ---- */

/* Months since year 0 of the proleptic Gregorian calendar. The year is taken to begin in March, so
 * that the odd day of a leap year is its last; 146,097 days are 400 years. */
static uint32_t month_of_day(uint32_t day)
{
    uint32_t since = day + 719468; /* from 0000-03-01 to 1970-01-01 */
    uint32_t era = since / 146097;
    uint32_t of_era = since % 146097;
    uint32_t year = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
    uint32_t of_year = of_era - (365 * year + year / 4 - year / 100);
    uint32_t month = (5 * of_year + 2) / 153; /* 0 is March */

    return (era * 400 + year) * 12 + month;
}

uint32_t period_of_day(enum limit_period period, uint32_t day)
{
    switch (period) {
    case PERIOD_DAY:
        return day;
    case PERIOD_WEEK:
        return (day + 3) / 7; /* 1970-01-01 was a Thursday */
    case PERIOD_MONTH:
        return month_of_day(day);
    default:
        return 0;
    }
}

/* ---- purses ---- */

enum {
    USED_BYTES = 8 * LIMIT_KINDS_LEVEL_1 * LIMIT_PERIODS,
    HOLD_BYTES = 24,
    DEBT_REVIEW_BYTES = 16,
    BONUS_BYTES = 40,
    WIDE_STAMP_BYTES = 8,
    COUNTED_BYTES = 8 * LIMIT_PERIODS,
    PAID_OUT_BYTES = 8 * LIMIT_PERIODS,
    ZONE_SHIFT_DAYS_MAX = 2,              /* between the dates of any two time zones */
    PURSE_BYTES = 8 + 4 + USED_BYTES + 1, /* and the holds */
};

/* In a last byte, which makes the length odd. */
enum { END_MIGRATED = 1, END_BONUS = 2, END_SETTLE = 4, END_STAMP = 8 };

static int bad_purse(struct fault *fault)
{
    return state_damaged(fault, "balance of", slice_of("a player"));
}

/* Reads the flags, which have `len` bytes before them, and what they announce. Returns the size of
 * both, or 0 if they are malformed. */
static size_t decode_end(const uint8_t *flags, size_t len, struct purse *p)
{
    p->migrated = (*flags & END_MIGRATED) != 0;
    p->has_had_bonus = (*flags & END_BONUS) != 0;
    p->has_had_settle = (*flags & END_SETTLE) != 0;
    size_t size =
        (p->has_had_bonus ? BONUS_BYTES : 0U) + (*flags & END_STAMP ? WIDE_STAMP_BYTES : 0U);

    if (*flags == 0 || *flags > (END_MIGRATED | END_BONUS | END_SETTLE | END_STAMP) || len < size) {
        return 0;
    }
    if (*flags & END_STAMP) {
        p->stamp = load_le32(flags - WIDE_STAMP_BYTES);
    }
    if (!p->has_had_bonus) {
        return 1 + size;
    }
    const uint8_t *at = flags - size;

    p->bonus = (struct purse_bonus){load_le64(at), (int64_t)load_le64(at + 8), load_le64(at + 16),
                                    load_le64(at + 24), load_le64(at + 32)};
    return 1 + size;
}

static void encode_end(const struct purse *p, uint32_t stamp, struct bytes *out)
{
    if (p->has_had_bonus) {
        bytes_append_u64(out, p->bonus.seq);
        bytes_append_u64(out, (uint64_t)p->bonus.funds_minor);
        bytes_append_u64(out, p->bonus.expires_at_ms);
        bytes_append_u64(out, p->bonus.spins_seq);
        bytes_append_u64(out, p->bonus.spins_until_ms);
    }
    if (stamp > 0) {
        bytes_append_u64(out, stamp);
    }
    bytes_append_u8(out, (stamp > 0 ? END_STAMP : 0) | (p->migrated ? END_MIGRATED : 0) |
                             (p->has_had_bonus ? END_BONUS : 0) |
                             (p->has_had_settle ? END_SETTLE : 0));
}

static int decode_holds(const uint8_t *at, size_t len, struct purse *p, struct fault *fault)
{
    int i;

    len -= len % 8 == 1 ? decode_end(at + len - 1, len - 1, p) : 0;
    if (len ==
        (size_t)HOLD_BYTES * p->n_holds + DEBT_REVIEW_BYTES + COUNTED_BYTES + PAID_OUT_BYTES) {
        len -= PAID_OUT_BYTES;
        for (i = 0; i < LIMIT_PERIODS; i++) {
            p->paid_out[i] = (int64_t)load_le64(at + len + 8 * i);
        }
    }
    if (len == (size_t)HOLD_BYTES * p->n_holds + DEBT_REVIEW_BYTES + COUNTED_BYTES) {
        len -= COUNTED_BYTES;
        for (i = 0; i < LIMIT_PERIODS; i++) {
            p->counted_from[i] = load_le64(at + len + 8 * i);
        }
    }
    if (len == (size_t)HOLD_BYTES * p->n_holds + DEBT_REVIEW_BYTES) {
        len -= DEBT_REVIEW_BYTES;
        p->debt_minor = (int64_t)load_le64(at + len);
        p->review_minor = (int64_t)load_le64(at + len + 8);
    }
    if (p->n_holds > HOLDS_MAX || len != (size_t)HOLD_BYTES * p->n_holds) {
        return bad_purse(fault);
    }
    for (i = 0; i < p->n_holds; i++, at += HOLD_BYTES) {
        p->holds[i] =
            (struct active_hold){load_le64(at), (int64_t)load_le64(at + 8), load_le64(at + 16)};
    }
    return 0;
}

int purse_decode(struct slice value, struct purse *p, struct fault *fault)
{
    const uint8_t *at = (const uint8_t *)value.base;
    int kind, period;

    if (value.len < 8) {
        return bad_purse(fault);
    }
    p->balance_minor = (int64_t)load_le64(at);
    p->stamp = 0;
    p->debt_minor = p->review_minor = 0;
    p->migrated = p->has_had_bonus = p->has_had_settle = false;
    memset(p->counted_from, 0, sizeof p->counted_from);
    memset(p->paid_out, 0, sizeof p->paid_out);
    if (value.len == 8) {
        p->day = 0;
        p->n_holds = 0;
        memset(p->used, 0, sizeof p->used);
        return 0;
    }
    if (value.len < PURSE_BYTES) {
        return bad_purse(fault);
    }
    p->day = load_le32(at + 8);
    at += 12;
    for (kind = 0; kind < LIMIT_KINDS_LEVEL_1; kind++) {
        for (period = 0; period < LIMIT_PERIODS; period++, at += 8) {
            p->used[kind][period] = (int64_t)load_le64(at);
        }
    }
    p->n_holds = *at;
    return decode_holds(at + 1, value.len - PURSE_BYTES, p, fault);
}

/* Every bet reads and writes a purse, so it is done on bare memory, in one piece. */
static void encode_purse(const struct purse *p, uint32_t stamp, struct bytes *out)
{
    bool paid_out =
        (p->paid_out[PERIOD_DAY] | p->paid_out[PERIOD_WEEK] | p->paid_out[PERIOD_MONTH]) != 0;
    bool counted = paid_out || p->counted_from[PERIOD_DAY] != 0; /* every period ends with a day */
    uint8_t *at;
    int kind, period;
    uint8_t i;

    bytes_clear(out);
    bytes_reserve(out, PURSE_BYTES + (size_t)HOLD_BYTES * p->n_holds);
    at = out->base;
    store_le64(at, (uint64_t)p->balance_minor);
    store_le32(at + 8, p->day);
    at += 12;
    for (kind = 0; kind < LIMIT_KINDS_LEVEL_1; kind++) {
        for (period = 0; period < LIMIT_PERIODS; period++, at += 8) {
            store_le64(at, (uint64_t)p->used[kind][period]);
        }
    }
    *at++ = p->n_holds;
    for (i = 0; i < p->n_holds; i++, at += HOLD_BYTES) {
        store_le64(at, p->holds[i].seq);
        store_le64(at + 8, (uint64_t)p->holds[i].amount_minor);
        store_le64(at + 16, p->holds[i].expires_at_ms);
    }
    out->len = (size_t)(at - out->base);
    if (p->debt_minor != 0 || p->review_minor != 0 || counted) {
        bytes_append_u64(out, (uint64_t)p->debt_minor);
        bytes_append_u64(out, (uint64_t)p->review_minor);
    }
    for (period = 0; counted && period < LIMIT_PERIODS; period++) {
        bytes_append_u64(out, p->counted_from[period]);
    }
    for (period = 0; paid_out && period < LIMIT_PERIODS; period++) {
        bytes_append_u64(out, (uint64_t)p->paid_out[period]);
    }
    if (p->migrated || p->has_had_bonus || p->has_had_settle || stamp > 0) {
        encode_end(p, stamp, out);
    }
}

static void settle(const struct state *s, struct purse *p, uint32_t today)
{
    int kind, period;
    uint8_t i, n = 0;

    /* Moving to a zone where it is still yesterday must not reset a limit. */
    if (p->day > today && p->day - today <= ZONE_SHIFT_DAYS_MAX) {
        today = p->day;
    }
    for (period = 0; period < LIMIT_PERIODS && p->day != today; period++) {
        if (period_of_day(period, p->day) == period_of_day(period, today)) {
            continue;
        }
        for (kind = 0; kind < LIMIT_KINDS_LEVEL_1; kind++) {
            p->used[kind][period] = 0;
        }
        p->paid_out[period] = 0;
        p->counted_from[period] = s->level >= FEATURE_LEVEL_3 ? s->seq + 1 : 0;
    }
    p->day = today;
    for (i = 0; i < p->n_holds; i++) {
        if (p->holds[i].expires_at_ms > s->clock_ms) {
            p->holds[n++] = p->holds[i];
        }
    }
    p->n_holds = n;
}

/* What was used on a day in the future counts for the day of the reset. */
static void follow_rewinds(const struct state *s, const struct player *owner, struct purse *p)
{
    uint32_t reset_day = player_day(owner, rewinds_earliest_ms(s, p->stamp));

    p->day = p->day < reset_day ? p->day : reset_day;
    for (unsigned i = 0; i < p->n_holds; i++) {
        p->holds[i].expires_at_ms = rewinds_deadline(s, p->stamp, p->holds[i].expires_at_ms);
    }
}

void purse_key(const struct state *s, struct slice player, struct slice currency,
               struct layers_key *key)
{
    struct account a = {ACCOUNT_PLAYER, player};

    layers_key(&s->layers, TABLE_BALANCE, balance_key(a, currency, key->text).len, key);
}

int state_purse(const struct state *s, struct slice player, struct slice currency, struct purse *p,
                struct fault *fault)
{
    struct layers_key key;
    struct player owner = {.status = PLAYER_ACTIVE};

    if (state_player(s, player, &owner, fault) < 0) {
        return -1;
    }
    purse_key(s, player, currency, &key);
    return state_purse_at(s, &key, &owner, p, fault);
}

int state_purse_at(const struct state *s, struct layers_key *key, const struct player *owner,
                   struct purse *p, struct fault *fault)
{
    struct slice value;
    int rc = layers_get_at(&s->layers, key, &value, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 0) {
        p->balance_minor = p->debt_minor = p->review_minor = 0;
        p->migrated = p->has_had_bonus = p->has_had_settle = false;
        p->n_holds = 0;
        memset(p->used, 0, sizeof p->used);
        memset(p->counted_from, 0, sizeof p->counted_from);
        memset(p->paid_out, 0, sizeof p->paid_out);
        p->day = player_day(owner, s->clock_ms);
        return 0;
    }
    if (purse_decode(value, p, fault) != 0) {
        return -1;
    }
    if (p->stamp < rewinds_count(s)) {
        follow_rewinds(s, owner, p);
    }
    settle(s, p, player_day(owner, s->clock_ms));
    return 1;
}

void state_put_purse_at(struct state *s, struct layers_key *key, struct currency *currency,
                        int64_t before_minor, const struct purse *p)
{
    currency->sum += (wide_sum)p->balance_minor - before_minor;
    encode_purse(p, rewinds_count(s), &s->value);
    state_put_at(s, key);
}

/* No sum of holds can be too large: what is held was available, so it is part of the balance. */
int64_t purse_held(const struct purse *p)
{
    int64_t held = p->review_minor;
    uint8_t i;

    for (i = 0; i < p->n_holds; i++) {
        held += p->holds[i].amount_minor;
    }
    return held;
}

int64_t purse_available(const struct purse *p)
{
    int64_t unheld = p->balance_minor - purse_held(p);

    /* A hold expires without a record, so a debt can stand beside money that will repay it. */
    return unheld > p->debt_minor ? unheld - p->debt_minor : 0;
}

int64_t purse_deficit(const struct purse *p)
{
    int64_t unheld = p->balance_minor - purse_held(p);

    return unheld < p->debt_minor ? p->debt_minor - unheld : 0;
}

static inline void add_in_periods(int64_t sums[static LIMIT_PERIODS], unsigned periods,
                                  int64_t change_minor)
{
    enum limit_period period;

    for (period = 0; period < LIMIT_PERIODS; period++) {
        int64_t *used = &sums[period];

        if ((periods & 1u << period) == 0) {
            continue;
        }
        if (!money_add(*used, change_minor, used)) {
            *used = change_minor > 0 ? INT64_MAX : INT64_MIN;
        }
    }
}

void purse_use(struct purse *p, enum limit_kind kind, unsigned periods, int64_t change_minor)
{
    add_in_periods(p->used[kind], periods, change_minor);
}

void purse_pay_out(struct purse *p, unsigned periods, int64_t change_minor)
{
    add_in_periods(p->paid_out, periods, change_minor);
}

int64_t purse_used(const struct state *s, const struct purse *p, enum limit_kind kind,
                   enum limit_period period)
{
    bool net = kind == LIMIT_NET_DEPOSIT;
    int64_t used = p->used[net ? LIMIT_DEPOSIT : kind][period];
    /* Payouts fall below zero when one comes back that an import has left out. */
    bool subtracts = net && (p->paid_out[period] > 0 || s->level >= FEATURE_LEVEL_6);
    int64_t paid_out = subtracts ? p->paid_out[period] : 0;

    if (used <= paid_out) {
        return 0;
    }
    return money_sub(used, paid_out, &used) ? used : INT64_MAX;
}
