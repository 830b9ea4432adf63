#define _GNU_SOURCE 1 /* memmem */
#include "api/v1/shards/transfers.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/shard/directory.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/play.h"
#include "statemachine/types/texts.h"

enum { CURRENCIES_MAX = 2 * BALANCES_MAX, KEY_BYTES = crypto_generichash_BYTES_MIN };

/* How much a copy knows of a transaction. The copy that knows most decides its effect. An
 * assignment is net of the refunds that the house has borne, so the smaller of two knows more.
 * Those refunds are on no copy, and have RANK_HOUSE. */
enum rank { RANK_HOUSE, RANK_BOOKED, RANK_ASSIGNED, RANK_TOMBSTONE, RANK_ROLLED_BACK };

struct effect {
    uint8_t key[KEY_BYTES];    /* shared by a transaction and its rollback */
    uint8_t parent[KEY_BYTES]; /* of a refund, chargeback or reversal: the key of its original */
    uint64_t known;            /* of those: the set of other copies where the house bore it */
    uint8_t currency, shard, rank;
    int64_t amount_minor;
    int64_t forgiven_minor; /* of a rollback: what the copy lacked, and the house paid */
    uint64_t seq;
};

struct account_sums {
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
    wide_sum due_minor[SHARDS_MAX + 1];
};

struct plan {
    const struct duplicate *d;
    char prefix[DUPLICATE_MARK_BYTES];   /* of the ids of corrections */
    uint64_t n_booked[SHARDS_MAX + 1];   /* such corrections, rejected ones included */
    uint64_t merged_seq[SHARDS_MAX + 1]; /* of a stray's first such correction, or 0 */
    struct bytes effects;                /* struct effect */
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

static int64_t forgiven_by(const struct record *r)
{
    for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
        if (p->debit.kind == ACCOUNT_HOUSE && slice_is(p->debit.name, "shortfall")) {
            return p->amount_minor;
        }
    }
    return 0;
}

/* A payment may have reached one copy from the gateway, and another from the platform or by an
 * assignment, whose id is "ID:assign:SEQ". */
static struct slice payment_of(const struct record *r, struct slice id)
{
    const char *assigned =
        r->gateway.len > 0 ? memmem(id.base, id.len, ":assign:", strlen(":assign:")) : NULL;

    return (struct slice){id.base, assigned != NULL ? (size_t)(assigned - id.base) : id.len};
}

/* Returns true for an assignment. */
static bool make_key(const struct record *r, struct slice id, uint8_t key[static KEY_BYTES])
{
    const struct slice payment = payment_of(r, id);
    struct bytes name = {0};

    text_append(&name, r->gateway.len > 0 ? r->gateway : r->principal);
    text_append(&name, payment);
    text_append(&name, r->currency);
    crypto_generichash(key, KEY_BYTES, name.base, name.len, NULL, 0);
    bytes_release(&name);
    return payment.len < id.len;
}

static int classify(const struct shard_call *call, const struct duplicate *d,
                    const struct record *r, struct effect *e)
{
    if (r->type == COMMAND_ROLLBACK) {
        e->rank = r->verdict == VERDICT_TOMBSTONE ? RANK_TOMBSTONE : RANK_ROLLED_BACK;
        make_key(r, r->original, e->key);
        return 0;
    }
    e->rank = make_key(r, r->id, e->key) ? RANK_ASSIGNED : RANK_BOOKED;
    if (r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK && r->type != COMMAND_REVERSAL) {
        return 0;
    }
    make_key(r, r->original, e->parent);
    for (uint64_t set = d->copies & ~SHARD_BIT(e->shard); set != 0; set &= set - 1) {
        const struct query q = {QUERY_OWNER, r->gateway, r->id, .seq = OWNED_ENTRY};
        struct owner found;

        if (directory_match(call, (unsigned)__builtin_ctzll(set), TICKET_QUERY, &q, &found) != 0) {
            return -1;
        }
        e->known |=
            found.match == MATCH_EXACT && found.player[0] == '\0' ? SHARD_BIT(found.shard) : 0;
    }
    return 0;
}

/* Adds a refund or chargeback that the house has borne on this shard, unless it was reversed. */
static int add_house_entry(const struct shard_call *call, struct plan *plan, unsigned shard,
                           uint8_t currency, struct record *r)
{
    struct slice amount = metadata_get(r->metadata, command_type_name(COMMAND_REFUND));
    struct effect e = {.currency = currency, .shard = SHARD_NONE};
    char id[ID_MAX + 1];
    const struct query reversal = {QUERY_OWNER, r->gateway,
                                   foreign_id_derive(r->id, slice_of("reverse"), id),
                                   .seq = OWNED_ENTRY};
    bool exact;

    if (amount.len == 0) {
        amount = metadata_get(r->metadata, command_type_name(COMMAND_CHARGEBACK));
    }
    if (!play_amount_valid(amount) ||
        play_amount_to_minor(amount, r->scale, &e.amount_minor, &exact) != 0) {
        return 0;
    }
    for (uint64_t set = plan->d->copies | SHARD_BIT(shard); set != 0; set &= set - 1) {
        struct owner found;
        int rc =
            directory_match(call, (unsigned)__builtin_ctzll(set), TICKET_QUERY, &reversal, &found);

        if (rc != 0 || found.match == MATCH_EXACT) {
            return rc;
        }
    }
    r->type = COMMAND_REFUND;
    int rc = classify(call, plan->d, r, &e);

    e.rank = RANK_HOUSE;
    e.amount_minor = -e.amount_minor;
    bytes_append(&plan->effects, &e, sizeof e);
    return rc;
}

/* Another copy's assignment may decide the payment, and lack refunds that preceded this one. */
static int add_house_entries(const struct shard_call *call, struct plan *plan, unsigned shard,
                             uint8_t currency, const struct record *assignment)
{
    const struct query q = {QUERY_LIST, assignment->gateway, payment_of(assignment, assignment->id),
                            .limit = QUERY_RECORDS_MAX, .list.kind = LIST_HOUSE_ENTRIES};
    struct bytes page = {0};
    int rc = shard_query(call, shard, TICKET_QUERY, &q, &page);
    struct list_step step = list_step_of(slice_of_bytes(&page));
    struct list_item item;
    struct fault fault;
    struct record r;

    while (rc == 0 && list_step_next(&step, &item) == 1) {
        rc = record_unseal(item.body.base, item.body.len, &r, &fault) != 0
                 ? problem_set(call->problem, PROBLEM_INTERNAL, "%s", fault.text)
                 : add_house_entry(call, plan, shard, currency, &r);
    }
    bytes_release(&page);
    return rc;
}

static int add_record(const struct shard_call *call, struct plan *plan, unsigned shard,
                      const struct record *r)
{
    size_t prefix_len = strlen(plan->prefix);
    bool merges = r->type == COMMAND_CORRECTION && r->id.len > prefix_len &&
                  memcmp(r->id.base, plan->prefix, prefix_len) == 0;
    wide_sum amount_minor = effect_of(r);
    struct effect e = {.shard = (uint8_t)shard,
                       .amount_minor = (int64_t)amount_minor,
                       .forgiven_minor = forgiven_by(r),
                       .seq = r->seq};

    plan->n_booked[shard] += merges;
    if (merges && shard != plan->d->owner &&
        (plan->merged_seq[shard] == 0 || r->seq < plan->merged_seq[shard])) {
        plan->merged_seq[shard] = r->seq;
    }
    if (amount_minor == 0 && e.forgiven_minor == 0 && r->verdict != VERDICT_TOMBSTONE) {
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
    if (merges) {
        return 0;
    }
    int rc = classify(call, plan->d, r, &e);

    bytes_append(&plan->effects, &e, sizeof e);
    for (unsigned other = SHARD_HOME;
         rc == 0 && e.rank == RANK_ASSIGNED && other <= call->topology->map.count; other++) {
        rc = add_house_entries(call, plan, other, e.currency, r);
    }
    return rc;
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
    return memcmp(a, b, KEY_BYTES);
}

struct effects {
    struct effect *begin, *end;
};

/* Those of the sorted effects that have this key. */
static struct effects find_effects(struct effects all, const uint8_t key[static KEY_BYTES])
{
    struct effect *any =
        bsearch(key, all.begin, (size_t)(all.end - all.begin), sizeof *any, compare_effects);
    struct effects same = {any, any};

    while (any != NULL && same.begin > all.begin && compare_effects(key, same.begin - 1) == 0) {
        same.begin--;
    }
    while (any != NULL && same.end < all.end && compare_effects(key, same.end) == 0) {
        same.end++;
    }
    return same;
}

static wide_sum total_on(struct effects same, unsigned shard)
{
    wide_sum sum = 0;

    for (const struct effect *e = same.begin; e != same.end; e++) {
        sum += e->shard == shard ? e->amount_minor : 0;
    }
    return sum;
}

/* Among equals the owner decides, and then the first shard. */
static bool knows_more(const struct effect *a, const struct effect *b, struct effects same,
                       unsigned owner)
{
    wide_sum excess = total_on(same, a->shard) - total_on(same, b->shard);

    if (a->rank != b->rank || (a->rank == RANK_ASSIGNED && excess != 0)) {
        return a->rank != b->rank ? a->rank > b->rank : excess < 0;
    }
    return b->shard != owner && (a->shard == owner || a->shard < b->shard);
}

/* The one that decides a transaction, or NULL if there is none. */
static const struct effect *choose(struct effects same, unsigned owner)
{
    const struct effect *best = same.begin;

    for (const struct effect *e = same.begin; e != same.end; e++) {
        best = knows_more(e, best, same, owner) ? e : best;
    }
    return best;
}

/* Whether the assignment that decides its payment is already net of this effect. */
static bool is_borne_by_house(struct effects all, const struct effect *e, unsigned owner)
{
    const struct effect *payment = choose(find_effects(all, e->parent), owner);

    if (payment != NULL && payment->rank != RANK_ASSIGNED) { /* it may be a reversal's refund */
        payment = choose(find_effects(all, payment->parent), owner);
    }
    return payment != NULL && payment->rank == RANK_ASSIGNED &&
           (e->known & SHARD_BIT(payment->shard)) != 0 &&
           total_on(find_effects(all, e->key), payment->shard) == 0;
}

/* So far each copy is due the negative of its total. The owner is also due every transaction. */
static void credit_owner(struct plan *plan)
{
    size_t n = plan->effects.len / sizeof(struct effect);
    unsigned owner = plan->d->owner;

    if (n == 0) {
        return;
    }
    struct effect *first = (struct effect *)(void *)plan->effects.base;
    const struct effects all = {first, first + n};

    /* A stray that a merge has emptied cannot pay for a rollback, but the owner has the money. */
    for (struct effect *e = all.begin; e < all.end; e++) {
        if (plan->merged_seq[e->shard] != 0 && e->seq > plan->merged_seq[e->shard]) {
            e->amount_minor -= e->forgiven_minor;
        }
    }
    qsort(first, n, sizeof *first, compare_effects);
    for (const struct effect *e = all.begin; e < all.end; e++) {
        const struct effects same = find_effects(all, e->key);

        if (e == choose(same, owner) && !is_borne_by_house(all, e, owner)) {
            plan->sums[e->currency].due_minor[owner] +=
                e->rank == RANK_HOUSE ? e->amount_minor : total_on(same, e->shard);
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
