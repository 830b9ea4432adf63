#define _GNU_SOURCE 1 /* memmem */
#include "api/v1/shards/transfers.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "statemachine/types/texts.h"

enum { CURRENCIES_MAX = 2 * BALANCES_MAX };

/* How much a copy knows of a transaction. The copy that knows most decides its effect. */
enum rank { RANK_ASSIGNED, RANK_BOOKED, RANK_TOMBSTONE, RANK_ROLLED_BACK };

struct effect {
    uint8_t key[crypto_generichash_BYTES_MIN]; /* shared by a transaction and its rollback */
    uint8_t currency, shard, rank;
    int64_t amount_minor;
};

struct account_sums {
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
    wide_sum due_minor[SHARDS_MAX + 1];
};

struct plan {
    const struct duplicate *d;
    char prefix[DUPLICATE_MARK_BYTES]; /* of the ids of corrections */
    uint64_t n_booked[SHARDS_MAX + 1]; /* such corrections, rejected ones included */
    struct bytes effects;              /* struct effect */
    struct account_sums sums[CURRENCIES_MAX];
    unsigned n_sums;
};

static bool is_players(struct account a)
{
    return a.kind == ACCOUNT_PLAYER || a.kind == ACCOUNT_DEBT;
}

/* The change in balance less debt. */
static wide_sum effect_of(const struct record *r)
{
    wide_sum sum = 0;

    for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
        sum += (wide_sum)p->amount_minor * (is_players(p->credit) - is_players(p->debit));
    }
    return sum;
}

/* A payment may have reached one copy from the gateway, and another from the platform or by an
 * assignment, whose id is "ID:assign:SEQ". */
static void classify(const struct record *r, struct effect *e)
{
    const char *assigned = memmem(r->id.base, r->id.len, ":assign:", strlen(":assign:"));
    struct slice id = r->id;
    struct bytes name = {0};

    e->rank = RANK_BOOKED;
    if (r->type == COMMAND_ROLLBACK) {
        e->rank = r->verdict == VERDICT_TOMBSTONE ? RANK_TOMBSTONE : RANK_ROLLED_BACK;
        id = r->original;
    } else if (r->type == COMMAND_DEPOSIT && assigned != NULL) {
        e->rank = RANK_ASSIGNED;
        id.len = (size_t)(assigned - id.base);
    }
    text_append(&name, r->gateway.len > 0 ? r->gateway : r->principal);
    text_append(&name, id);
    text_append(&name, r->currency);
    crypto_generichash(e->key, sizeof e->key, name.base, name.len, NULL, 0);
    bytes_release(&name);
}

static int add_record(const struct shard_call *call, struct plan *plan, unsigned shard,
                      const struct record *r)
{
    size_t prefix_len = strlen(plan->prefix);
    bool merges = r->type == COMMAND_CORRECTION && r->id.len > prefix_len &&
                  memcmp(r->id.base, plan->prefix, prefix_len) == 0;
    wide_sum amount_minor = effect_of(r);
    struct effect e = {.shard = (uint8_t)shard, .amount_minor = (int64_t)amount_minor};

    plan->n_booked[shard] += merges;
    if (amount_minor == 0 && r->verdict != VERDICT_TOMBSTONE) {
        return 0;
    }
    while (e.currency < plan->n_sums && !slice_is(r->currency, plan->sums[e.currency].currency)) {
        e.currency++;
    }
    if (e.currency == CURRENCIES_MAX || !wide_fits_64(amount_minor)) {
        return shard_call_reject(call, VERDICT_BALANCE_OVERFLOW);
    }
    struct account_sums *sums = &plan->sums[e.currency];

    plan->n_sums += e.currency == plan->n_sums;
    snprintf(sums->currency, sizeof sums->currency, "%.*s", (int)r->currency.len, r->currency.base);
    sums->scale = r->scale;
    sums->due_minor[shard] -= amount_minor;
    if (!merges) {
        classify(r, &e);
        bytes_append(&plan->effects, &e, sizeof e);
    }
    return 0;
}

static int add_history(const struct shard_call *call, struct plan *plan, unsigned shard)
{
    struct query q = {QUERY_HISTORY, .player = plan->d->player, .limit = QUERY_RECORDS_MAX};
    int rc;

    do {
        struct ticket *held;
        struct answer a;
        struct record r;
        struct fault fault;

        rc = duplicate_ask(call, shard, &q, &held, &a);
        while (rc == 0 && (rc = answer_next_record(&a, &r, &fault)) != 0) {
            rc = rc < 0 ? problem_set(call->problem, PROBLEM_INTERNAL, "%s", fault.text)
                        : add_record(call, plan, shard, &r);
        }
        q.seq = rc == 0 ? a.next : 0;
        ticket_release(held);
    } while (q.seq != 0);
    return rc;
}

static int compare_effects(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct effect){0}.key);
}

/* Among equals the owner decides, and then the first shard. */
static unsigned weight(const struct effect *e, unsigned owner)
{
    return (unsigned)e->rank << 8 | (e->shard == owner ? SHARDS_MAX : SHARDS_MAX - e->shard);
}

/* So far each copy is due the negative of its total. The owner is also due every transaction. */
static void credit_owner(struct plan *plan)
{
    struct effect *effects = (struct effect *)(void *)plan->effects.base;
    size_t n = plan->effects.len / sizeof *effects;
    unsigned owner = plan->d->owner;

    if (n > 0) {
        qsort(effects, n, sizeof *effects, compare_effects);
    }
    for (size_t first = 0, end = 0; first < n; first = end) {
        const struct effect *best = &effects[first];

        for (; end < n && compare_effects(best, &effects[end]) == 0; end++) {
            best = weight(&effects[end], owner) > weight(best, owner) ? &effects[end] : best;
        }
        for (size_t i = first; i < end; i++) {
            if (effects[i].shard == best->shard) {
                plan->sums[best->currency].due_minor[owner] += effects[i].amount_minor;
            }
        }
    }
}

static void append_transfers(struct plan *plan, unsigned shard, struct bytes *out)
{
    for (const struct account_sums *s = plan->sums; s < plan->sums + plan->n_sums; s++) {
        struct transfer t = {shard, .scale = s->scale, .amount_minor = s->due_minor[shard]};

        if (t.amount_minor != 0) {
            snprintf(t.id, sizeof t.id, "%s:%u:%" PRIu64, plan->prefix, shard,
                     ++plan->n_booked[shard]);
            memcpy(t.currency, s->currency, sizeof t.currency);
            bytes_append(out, &t, sizeof t);
        }
    }
}

int transfers_plan(const struct shard_call *call, const struct duplicate *d, struct bytes *out)
{
    struct plan *plan = calloc(1, sizeof *plan);
    int rc = 0;

    if (plan == NULL) {
        return problem_set(call->problem, PROBLEM_OVERLOADED, "%s", "");
    }
    plan->d = d;
    duplicate_mark(d->player, SHARD_NONE, plan->prefix);
    for (uint64_t set = d->copies; rc == 0 && set != 0; set &= set - 1) {
        rc = add_history(call, plan, (unsigned)__builtin_ctzll(set));
    }
    if (rc == 0) {
        credit_owner(plan);
        for (uint64_t set = duplicate_strays(d); set != 0; set &= set - 1) {
            append_transfers(plan, (unsigned)__builtin_ctzll(set), out);
        }
        append_transfers(plan, d->owner, out);
    }
    bytes_release(&plan->effects);
    free(plan);
    return rc;
}
