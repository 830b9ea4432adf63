/* Matches the transactions of two ledgers; ledger_effects.h has the contract.
 *
 * An entry is reduced to its effect: the texts of enum text, each with a NUL, and a u64 order after
 * those that identify the transaction. Sorting puts a transaction's effects side by side, the told
 * ones first. If a ledger has a transaction twice, its second is matched with the other's second.
 */
#include "cluster-config/ctl/files/ledger_effects.h"

#include <stdlib.h>

#include "cluster-config/verify/members.h"
#include "statemachine/base/alloc.h"

enum text { TYPE, SENDER, ID, PLAYER, CURRENCY, REQUESTED, RESULT, POSTINGS, TEXTS };

#define BOOKED_ORDER (UINT64_C(1) << 63) /* added to the position of a booked entry */

/* Borrows from an encoded effect. */
struct effect {
    const char *texts[TEXTS];
    struct slice transaction; /* the texts that identify it */
    uint64_t order;
};

struct difference {
    uint64_t order;
    json_t *row;
};

static void append_text(struct bytes *out, const struct value *member, char then)
{
    const struct slice text = value_text(member);

    bytes_append(out, text.base, text.len);
    bytes_append_u8(out, (uint8_t)then);
}

/* The postings lack their balances, because one earlier difference would make all later balances
 * differ. */
static void encode(struct bytes *out, const struct value *entry, uint64_t order)
{
    struct members m;

    bytes_clear(out);
    if (entry == NULL) {
        return;
    }
    members_init(&m, entry);
    append_text(out, members_find(&m, "type"), '\0');
    append_text(out, members_find(&m, "provider"), '\0');
    append_text(out, members_find(&m, "id"), '\0');
    append_text(out, members_find(&m, "player"), '\0');
    sorter_append_number(out, order);
    append_text(out, members_find(&m, "currency"), '\0');
    /* The amount of a withdrawal is 0 until it is confirmed. */
    const struct value *requested = members_find(&m, "requested");

    append_text(out, requested != NULL ? requested : members_find(&m, "amount"), '\0');
    append_text(out, members_find(&m, "outcome"), ' ');
    append_text(out, members_find(&m, "amount"), '\0');
    for (const struct value *p = value_first(members_find(&m, "postings")); p != NULL;
         p = p->next) {
        append_text(out, value_member(p, "debit"), '\n');
        append_text(out, value_member(p, "credit"), '\n');
        append_text(out, value_member(p, "amount"), '\n');
    }
    bytes_append_u8(out, '\0');
}

static struct effect take_effect(struct cursor *in)
{
    const uint8_t *start = in->at;
    struct effect e;

    for (int i = 0; i < TEXTS; i++) {
        e.texts[i] = (const char *)cursor_take(in, strlen((const char *)in->at) + 1);
        if (i == PLAYER) {
            e.transaction = (struct slice){(const char *)start, (size_t)(in->at - start)};
            e.order = sorter_take_number(in);
        }
    }
    return e;
}

static struct effect first_effect(const struct bytes *list)
{
    struct cursor in = cursor_of(list->base, list->len);

    return take_effect(&in);
}

static bool have_same_outcome(const struct effect *a, const struct effect *b)
{
    return strcmp(a->texts[RESULT], b->texts[RESULT]) == 0 &&
           strcmp(a->texts[POSTINGS], b->texts[POSTINGS]) == 0;
}

static bool are_equal(const struct bytes *told, const struct bytes *booked)
{
    if (told->len == 0 || booked->len == 0) {
        return false;
    }
    const struct effect a = first_effect(told), b = first_effect(booked);

    return slice_equal(a.transaction, b.transaction) && have_same_outcome(&a, &b);
}

int ledger_effects_add(struct ledger_effects *e, const struct value *told,
                       const struct value *booked, struct fault *fault)
{
    encode(&e->told, told, e->position);
    encode(&e->booked, booked, BOOKED_ORDER + e->position);
    e->position++;
    if (e->sorter == NULL && are_equal(&e->told, &e->booked)) {
        return 0;
    }
    if (e->sorter == NULL && (e->sorter = sorter_open(fault)) == NULL) {
        return -1;
    }
    if (told != NULL && sorter_add(e->sorter, &e->told, fault) != 0) {
        return -1;
    }
    return booked != NULL ? sorter_add(e->sorter, &e->booked, fault) : 0;
}

static bool is_applied(const struct effect *e)
{
    return e != NULL && strncmp(e->texts[RESULT], "applied ", strlen("applied ")) == 0;
}

/* One effect may be NULL. A transaction that neither ledger applied needs no action. */
static void add_difference(struct bytes *found, const struct effect *told,
                           const struct effect *booked)
{
    const struct effect *e = told != NULL ? told : booked;
    const char *action = told == NULL ? "reconcile" : "correct";

    if ((told != NULL && booked != NULL && have_same_outcome(told, booked)) ||
        !(is_applied(told) || is_applied(booked))) {
        return;
    }
    const struct difference d = {
        e->order,
        xcheck(json_pack("{ss ss ss ss ss ss ss? ss? ss}", "type", e->texts[TYPE], "sender",
                         e->texts[SENDER], "id", e->texts[ID], "player", e->texts[PLAYER],
                         "currency", e->texts[CURRENCY], "requested", e->texts[REQUESTED], "told",
                         told != NULL ? told->texts[RESULT] : NULL, "booked",
                         booked != NULL ? booked->texts[RESULT] : NULL, "action",
                         booked == NULL ? "resend" : action))};

    bytes_append(found, &d, sizeof d);
}

/* The told effects of one transaction, of which those from `matched` on still lack a partner. */
struct waiting {
    struct bytes effects;
    size_t matched; /* in bytes */
};

/* The result is valid until `effects` changes. False if none waits. */
static bool take_waiting(struct waiting *w, struct effect *told)
{
    if (w->matched == w->effects.len) {
        return false;
    }
    struct cursor in = cursor_of(w->effects.base + w->matched, w->effects.len - w->matched);

    *told = take_effect(&in);
    w->matched = w->effects.len - in.left;
    return true;
}

static void end_transaction(struct waiting *w, struct bytes *found)
{
    for (struct effect told; take_waiting(w, &told);) {
        add_difference(found, &told, NULL);
    }
    bytes_clear(&w->effects);
    w->matched = 0;
}

static int match(struct sorter *sorter, struct bytes *found, struct fault *fault)
{
    struct waiting w = {0};
    struct cursor in;
    int rc;

    while ((rc = sorter_next(sorter, &in, fault)) == 1) {
        const struct cursor whole = in;
        const struct effect e = take_effect(&in);
        struct effect told;

        if (w.effects.len > 0 &&
            !slice_equal(first_effect(&w.effects).transaction, e.transaction)) {
            end_transaction(&w, found);
        }
        if (e.order < BOOKED_ORDER) {
            bytes_append(&w.effects, whole.at, whole.left);
        } else {
            add_difference(found, take_waiting(&w, &told) ? &told : NULL, &e);
        }
    }
    end_transaction(&w, found);
    bytes_release(&w.effects);
    return rc;
}

static int compare_orders(const void *a, const void *b)
{
    const uint64_t left = ((const struct difference *)a)->order;
    const uint64_t right = ((const struct difference *)b)->order;

    return (left > right) - (left < right);
}

json_t *ledger_effects_differences(struct ledger_effects *e, struct fault *fault)
{
    struct bytes found = {0};
    const int rc = e->sorter != NULL ? match(e->sorter, &found, fault) : 0;
    struct difference *list = (struct difference *)(void *)found.base;
    const size_t n = found.len / sizeof *list;
    json_t *rows = xcheck(json_array());

    if (n > 0) {
        qsort(list, n, sizeof *list, compare_orders);
    }
    for (size_t i = 0; i < n; i++) {
        json_array_append_new(rows, list[i].row);
    }
    bytes_release(&found);
    if (rc != 0) {
        json_decref(rows);
        return NULL;
    }
    return rows;
}

void ledger_effects_release(struct ledger_effects *e)
{
    sorter_close(e->sorter);
    bytes_release(&e->told);
    bytes_release(&e->booked);
}
