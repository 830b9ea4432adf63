#include "node/reporting/rollup.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"
#include "statemachine/base/huge.h"

enum { PENDING_MAX = 1 << 18, SLOTS = 2 * PENDING_MAX, EVENTS_MAX = 1 << 16 };
/* A batch changes few measures of a player, and there are few series of other kinds. */
enum { PLAYER_TERMS = 7, OTHER_TERMS = SUM_OPENING };

/* Followed by its terms. A sum that would overflow, or finds no free term, causes a write. */
struct pending {
    uint32_t slot;
    uint16_t key_len;
    uint8_t name_len, detail_len, currency_len, segment_len, scale;
    uint8_t n_terms;
    char key[]; /* the kind, then name, detail, currency and segment, each NUL-terminated */
};

struct __attribute__((packed)) term {
    uint8_t measure;
    int64_t change;
};

enum {
    ARENA_BYTES = 32 << 20,
    PENDING_BYTES_MAX =
        sizeof(struct pending) + 4 * (UINT8_MAX + 1) + OTHER_TERMS * sizeof(struct term) + 8,
};

struct rollup {
    struct database *db;
    int64_t bucket;
    bool flush_due; /* the last reservation needed a flush of the series */
    uint8_t hash_key[crypto_shorthash_KEYBYTES]; /* random, because clients choose the names */
    struct bytes key;
    size_t n_pending, arena_used;
    struct pending *pending[PENDING_MAX];
    struct pending *slots[SLOTS];
    /* The last series found, by kind and by whether it has a detail. Most lookups repeat it. */
    struct pending *recent[SERIES_KINDS][2];
    size_t n_round_events;
    struct round_event round_events[EVENTS_MAX];
    size_t n_stake_events;
    uint64_t n_stakes_seen;
    struct stake_event stake_events[EVENTS_MAX];
    _Alignas(struct pending) char arena[ARENA_BYTES]; /* holds the pending series */
};

struct rollup *rollup_new(struct database *db)
{
    struct rollup *rollup = xcalloc(1, sizeof *rollup);

    huge_advise(rollup->slots, sizeof rollup->slots);
    huge_advise(rollup->arena, sizeof rollup->arena);
    rollup->db = db;
    crypto_shorthash_keygen(rollup->hash_key);
    return rollup;
}

static void clear(struct rollup *rollup)
{
    for (size_t i = 0; i < rollup->n_pending; i++) {
        rollup->slots[rollup->pending[i]->slot] = NULL;
    }
    rollup->n_pending = rollup->arena_used = 0;
    memset(rollup->recent, 0, sizeof rollup->recent);
}

void rollup_free(struct rollup *rollup)
{
    bytes_release(&rollup->key);
    free(rollup);
}

static int compare_keys(const void *left, const void *right)
{
    const struct pending *a = *(struct pending *const *)left;
    const struct pending *b = *(struct pending *const *)right;

    return memcmp(a->key, b->key, MIN(a->key_len, b->key_len));
}

static struct series_key key_of(const struct pending *pending)
{
    struct slice name = {pending->key + 1, pending->name_len};
    struct slice detail = {name.base + name.len + 1, pending->detail_len};
    struct slice currency = {detail.base + detail.len + 1, pending->currency_len};
    struct slice segment = {currency.base + currency.len + 1, pending->segment_len};

    return (struct series_key){
        (enum series_kind)pending->key[0], name, detail, currency, pending->scale, segment};
}

static size_t terms_max(enum series_kind kind)
{
    return kind == SERIES_PLAYER || kind == SERIES_PLAYER_BONUS ? PLAYER_TERMS : OTHER_TERMS;
}

static struct term *terms_of(struct pending *pending)
{
    return (struct term *)(pending->key + pending->key_len);
}

static bool has_room(const struct rollup *rollup, size_t n_series)
{
    return rollup->n_pending + n_series <= PENDING_MAX &&
           rollup->arena_used + n_series * PENDING_BYTES_MAX <= ARENA_BYTES;
}

bool rollup_reserve(struct rollup *rollup, int64_t bucket, size_t n_series)
{
    if (rollup->n_pending == 0) {
        rollup->bucket = bucket;
    }
    rollup->flush_due = rollup->bucket != bucket || !has_room(rollup, n_series);
    return !rollup->flush_due && rollup->n_round_events + 2 <= EVENTS_MAX &&
           rollup->n_stake_events + 2 <= EVENTS_MAX;
}

/* Whether an event makes the one before it void, which then need not be sorted. */
static bool supersedes(enum stakes_change change, struct round_id round, struct round_id before)
{
    return change == STAKES_SETTLED && round_id_compare(round, before) == 0;
}

void rollup_add_round_event(struct rollup *rollup, const struct round_event *event)
{
    size_t n = rollup->n_round_events;

    assert(n < EVENTS_MAX);
    n -= n > 0 && supersedes(event->effect.change, event->round, rollup->round_events[n - 1].round);
    rollup->round_events[n] = *event;
    rollup->n_round_events = n + 1;
}

static void change_stakes(void *context, const struct series_key *series, int64_t change_minor)
{
    struct rollup *rollup = context;
    const struct sums change = {.of[SUM_OPEN_STAKES] = change_minor};

    if (has_room(rollup, 1)) {
        rollup_add(rollup, series, &change, MEASURE_BIT(SUM_OPEN_STAKES));
    } else {
        series_add(rollup->db, series, rollup->bucket, &change);
    }
}

/* Writes the series' terms together with `change`, which it overwrites. */
static void write_pending(struct rollup *rollup, struct pending *pending, struct sums *change)
{
    const struct series_key key = key_of(pending);
    const struct term *terms = terms_of(pending);

    for (size_t i = 0; i < pending->n_terms; i++) {
        change->of[terms[i].measure] += terms[i].change;
    }
    series_add(rollup->db, &key, rollup->bucket, change);
    pending->n_terms = 0;
}

/* Leaves only the bets that are still open, and writes them if there are more than `kept_max`. */
static void reduce_events(struct rollup *rollup, size_t kept_max)
{
    rollup->n_stake_events = stakes_update(rollup->db, rollup->stake_events, rollup->n_stake_events,
                                           kept_max, change_stakes, rollup);
    rollup->n_round_events =
        open_bets_update(rollup->db, rollup->round_events, rollup->n_round_events, kept_max);
}

/* Key order visits each page of the table once. */
void rollup_flush(struct rollup *rollup)
{
    reduce_events(rollup, 0);
    database_sort(rollup->db, rollup->pending, rollup->n_pending, sizeof(struct pending *),
                  compare_keys);
    for (size_t i = 0; i < rollup->n_pending; i++) {
        write_pending(rollup, rollup->pending[i], &(struct sums){0});
    }
    clear(rollup);
    rollup->flush_due = false;
}

void rollup_make_room(struct rollup *rollup)
{
    if (rollup->flush_due) {
        rollup_flush(rollup);
    } else {
        reduce_events(rollup, EVENTS_MAX / 4);
    }
}

static void encode_key(const struct series_key *key, struct bytes *out)
{
    const struct slice parts[] = {key->name, key->detail, key->currency, key->segment};

    bytes_clear(out);
    bytes_append_u8(out, (uint8_t)key->kind);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        bytes_append(out, parts[i].base, parts[i].len);
        bytes_append_u8(out, 0);
    }
}

static bool has_key(const struct pending *pending, const struct series_key *key)
{
    const struct series_key own = key_of(pending);

    return own.kind == key->kind && slice_equal(own.name, key->name) &&
           slice_equal(own.detail, key->detail) && slice_equal(own.currency, key->currency) &&
           slice_equal(own.segment, key->segment);
}

static struct pending *find_or_add(struct rollup *rollup, const struct series_key *key)
{
    struct bytes *encoded = &rollup->key;
    uint8_t hash[crypto_shorthash_BYTES];
    struct pending *pending;
    uint32_t slot;

    encode_key(key, encoded);
    crypto_shorthash(hash, encoded->base, encoded->len, rollup->hash_key);
    for (slot = load_le32(hash) % SLOTS; (pending = rollup->slots[slot]) != NULL;
         slot = (slot + 1) % SLOTS) {
        if (has_key(pending, key)) {
            return pending;
        }
    }
    size_t size = sizeof *pending + encoded->len + terms_max(key->kind) * sizeof(struct term);

    assert(has_room(rollup, 1));
    pending = (void *)(rollup->arena + rollup->arena_used);
    rollup->arena_used += roundup(size, _Alignof(struct pending));
    *pending = (struct pending){.slot = slot,
                                .key_len = (uint16_t)encoded->len,
                                .name_len = (uint8_t)key->name.len,
                                .detail_len = (uint8_t)key->detail.len,
                                .currency_len = (uint8_t)key->currency.len,
                                .segment_len = (uint8_t)key->segment.len,
                                .scale = key->scale};
    memcpy(pending->key, encoded->base, encoded->len);
    rollup->slots[slot] = rollup->pending[rollup->n_pending++] = pending;
    return pending;
}

static struct pending *pending_of(struct rollup *rollup, const struct series_key *key)
{
    struct pending **recent = &rollup->recent[key->kind][key->detail.len > 0];

    if (*recent == NULL || !has_key(*recent, key)) {
        *recent = find_or_add(rollup, key);
    }
    return *recent;
}

void rollup_add_stake_event(struct rollup *rollup, struct stake_event event)
{
    size_t n = rollup->n_stake_events;

    assert(n < EVENTS_MAX);
    n -= n > 0 && supersedes(event.effect.change, event.round, rollup->stake_events[n - 1].round);
    event.order = rollup->n_stakes_seen++;
    event.series = key_of(pending_of(rollup, &event.series));
    rollup->stake_events[n] = event;
    rollup->n_stake_events = n + 1;
}

/* Returns false, and does nothing, if the sum does not fit. */
static bool add_term(struct pending *pending, enum measure measure, wide_sum change)
{
    struct term *terms = terms_of(pending);
    size_t i = 0;
    int64_t sum;

    while (i < pending->n_terms && terms[i].measure != measure) {
        i++;
    }
    if (i == terms_max((enum series_kind)pending->key[0]) ||
        __builtin_add_overflow(i < pending->n_terms ? terms[i].change : 0, change, &sum)) {
        return false;
    }
    terms[i] = (struct term){(uint8_t)measure, sum};
    pending->n_terms = (uint8_t)MAX(pending->n_terms, i + 1);
    return true;
}

void rollup_add(struct rollup *rollup, const struct series_key *key, const struct sums *change,
                uint64_t measures)
{
    struct pending *pending = pending_of(rollup, key);

    for (; measures != 0; measures &= measures - 1) {
        enum measure m = (enum measure)__builtin_ctzll(measures);

        if (!add_term(pending, m, change->of[m])) {
            struct sums direct = {0};

            direct.of[m] = change->of[m];
            write_pending(rollup, pending, &direct);
        }
    }
}
