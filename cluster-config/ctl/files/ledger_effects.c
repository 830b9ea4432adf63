/* Matches the transactions of two ledgers; ledger_effects.h has the contract.
 *
 * An entry is reduced to its effect: the texts of enum text, each with a NUL, and a u64 order and a
 * u8 kind after those that identify the transaction. Sorting puts a transaction's effects side by
 * side, the told ones first. If a ledger has a transaction twice, its second is matched with the
 * other's second.
 *
 * An entry that closes a row of the exceptions report names that row by a seq, which may differ
 * between the ledgers. Such entries are matched in a second pass, after the first has found the ids
 * of their rows. A row in the ledgers' common beginning has one seq in both, and keeps it as its
 * name. */
#include "cluster-config/ctl/files/ledger_effects.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cluster-config/verify/members.h"
#include "statemachine/base/alloc.h"
#include "statemachine/types/record.h"

enum text { TYPE, SENDER, NAME, PLAYER, ID, CURRENCY, REQUESTED, RESULT, POSTINGS, ROW, TEXTS };

enum kind {
    KIND_REJECTED,
    KIND_EXCEPTION, /* rejected, with a row in the exceptions report */
    KIND_APPLIED,
    KIND_HELD,
    KIND_DECISION, /* its effect depends on what the ledger had before it, so nobody resends it */
};

constexpr int ORDER_TEXT_MAX = sizeof "18446744073709551615";

#define BOOKED_ORDER (UINT64_C(1) << 63) /* added to the seq of a booked entry */
#define ROW_BY_SEQ   "seq"               /* then a space, which no id has */

/* Borrows from an encoded effect. */
struct effect {
    const char *texts[TEXTS];
    struct slice transaction; /* the texts that identify it */
    uint64_t order;
    enum kind kind;
};

struct difference {
    uint64_t order;
    json_t *row;
};

static void append_string(struct bytes *out, struct slice text, char then)
{
    bytes_append(out, text.base, text.len);
    bytes_append_u8(out, (uint8_t)then);
}

static void append_text(struct bytes *out, const struct value *member, char then)
{
    append_string(out, value_text(member), then);
}

static bool says(struct members *m, const char *name, const char *text)
{
    return slice_is(value_text(members_find(m, name)), text);
}

static bool closes_row(struct members *m)
{
    return (says(m, "type", "resolve") || says(m, "type", "correction")) &&
           members_find(m, "original") != NULL;
}

static enum kind kind_of(struct members *m)
{
    if (!says(m, "outcome", "applied")) {
        return says(m, "category", CATEGORY_UNPAID) ||
                       (says(m, "type", "chargeback") && !says(m, "outcome", "rolled_back"))
                   ? KIND_EXCEPTION
                   : KIND_REJECTED;
    }
    const bool is_void_or_retake =
        says(m, "type", "round_void") ||
        (says(m, "type", "rollback") && members_find(m, "actor") != NULL);

    if (is_void_or_retake || says(m, "type", "win_release") || closes_row(m)) {
        return KIND_DECISION;
    }
    return value_is_true(members_find(m, "held")) ? KIND_HELD : KIND_APPLIED;
}

/* The id of a retake, and of the void after one, has the entry's own seq. */
static void append_name(struct bytes *out, struct members *m)
{
    if (says(m, "type", "rollback") &&
        (says(m, "category", CATEGORY_RETAKE) || says(m, "category", CATEGORY_VOID_AGAIN))) {
        append_text(out, members_find(m, "original"), ' ');
        append_text(out, members_find(m, "category"), '\0');
    } else {
        append_text(out, members_find(m, "id"), '\0');
    }
}

static void append_result(struct bytes *out, struct members *m, enum kind kind)
{
    if (says(m, "type", "resolve")) {
        const struct slice version = value_text(members_find(m, "category"));

        append_string(out, version.len > 0 ? version : slice_of("dismissed"), '\0');
        return;
    }
    append_string(
        out, kind == KIND_HELD ? slice_of("held") : value_text(members_find(m, "outcome")), ' ');
    append_text(out, members_find(m, "amount"), '\0');
}

/* The postings lack their balances, because one earlier difference would make all later balances
 * differ. `ledger` is 0 or BOOKED_ORDER. */
static void encode(struct bytes *out, const struct value *entry, uint64_t ledger)
{
    struct members m;

    bytes_clear(out);
    if (entry == NULL) {
        return;
    }
    members_init(&m, entry);
    const struct value *seq = members_find(&m, "seq");
    const enum kind kind = kind_of(&m);

    append_text(out, members_find(&m, "type"), '\0');
    append_text(out, members_find(&m, "provider"), '\0');
    append_name(out, &m);
    append_text(out, members_find(&m, "player"), '\0');
    sorter_append_number(out, ledger | (value_is(seq, VALUE_INTEGER) ? (uint64_t)seq->integer : 0));
    bytes_append_u8(out, (uint8_t)kind);
    append_text(out, members_find(&m, "id"), '\0');
    append_text(out, members_find(&m, "currency"), '\0');
    /* The amount of a withdrawal is 0 until it is confirmed. */
    const struct value *requested = members_find(&m, "requested");

    append_text(out, requested != NULL ? requested : members_find(&m, "amount"), '\0');
    append_result(out, &m, kind);
    for (const struct value *p = value_first(members_find(&m, "postings")); p != NULL;
         p = p->next) {
        append_text(out, value_member(p, "debit"), '\n');
        append_text(out, value_member(p, "credit"), '\n');
        append_text(out, value_member(p, "amount"), '\n');
    }
    bytes_append_u8(out, '\0');
    if (kind == KIND_DECISION && closes_row(&m)) {
        append_string(out, slice_of(ROW_BY_SEQ), ' ');
        append_text(out, members_find(&m, "original"), '\0');
    } else {
        bytes_append_u8(out, '\0');
    }
}

static void encode_again(struct bytes *out, const struct effect *e)
{
    bytes_clear(out);
    for (int i = 0; i < TEXTS; i++) {
        append_string(out, slice_of(e->texts[i]), '\0');
        if (i == PLAYER) {
            sorter_append_number(out, e->order);
            bytes_append_u8(out, (uint8_t)e->kind);
        }
    }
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
            e.kind = cursor_u8(in);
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
           strcmp(a->texts[POSTINGS], b->texts[POSTINGS]) == 0 &&
           (a->texts[ROW][0] == '\0') == (b->texts[ROW][0] == '\0');
}

static bool are_equal(const struct bytes *told, const struct bytes *booked)
{
    if (told->len == 0 || booked->len == 0) {
        return false;
    }
    const struct effect a = first_effect(told), b = first_effect(booked);

    return slice_equal(a.transaction, b.transaction) && have_same_outcome(&a, &b);
}

/* The key in `row_ids` of the row that the effect closes. */
static const char *key_of_row(const struct effect *e, char key[static ORDER_TEXT_MAX])
{
    const uint64_t seq = strtoull(e->texts[ROW] + sizeof ROW_BY_SEQ, NULL, 10);

    snprintf(key, ORDER_TEXT_MAX, "%" PRIu64, (e->order & BOOKED_ORDER) | seq);
    return key;
}

static int keep(struct ledger_effects *e, const struct bytes *encoded, struct fault *fault)
{
    const struct effect effect = first_effect(encoded);
    char key[ORDER_TEXT_MAX];

    if (effect.texts[ROW][0] == '\0') {
        return sorter_add(e->sorter, encoded, fault);
    }
    if (e->row_ids == NULL) {
        e->row_ids = xcheck(json_object());
    }
    json_object_set_new(e->row_ids, key_of_row(&effect, key), json_null());
    bytes_append(&e->closings, encoded->base, encoded->len);
    return 0;
}

int ledger_effects_add(struct ledger_effects *e, const struct value *told,
                       const struct value *booked, struct fault *fault)
{
    encode(&e->told, told, 0);
    encode(&e->booked, booked, BOOKED_ORDER);
    if (e->sorter == NULL && are_equal(&e->told, &e->booked)) {
        return 0;
    }
    if (e->sorter == NULL && (e->sorter = sorter_open(fault)) == NULL) {
        return -1;
    }
    if (told != NULL && keep(e, &e->told, fault) != 0) {
        return -1;
    }
    return booked != NULL ? keep(e, &e->booked, fault) : 0;
}

static bool is_applied(const struct effect *e)
{
    return e != NULL && e->kind >= KIND_APPLIED;
}

/* One effect may be NULL. Returns NULL if nobody has to act. */
static const char *action_for(const struct effect *told, const struct effect *booked)
{
    if (told == NULL) {
        return is_applied(booked) ? "reconcile" : NULL;
    }
    if (booked == NULL && (told->kind == KIND_DECISION || told->kind == KIND_EXCEPTION)) {
        return "decide";
    }
    if (booked == NULL) {
        return is_applied(told) ? "resend" : NULL;
    }
    if (have_same_outcome(told, booked) || !(is_applied(told) || is_applied(booked))) {
        return NULL;
    }
    /* A credit that only one ledger holds needs a release or a void, and no correction. */
    const bool one_holds = is_applied(told) && is_applied(booked) && told->kind != booked->kind;

    return one_holds || told->kind == KIND_DECISION ? "decide" : "correct";
}

static void add_difference(struct bytes *found, const struct effect *told,
                           const struct effect *booked)
{
    const struct effect *e = told != NULL ? told : booked;
    const char *action = action_for(told, booked);

    if (action == NULL) {
        return;
    }
    const struct difference d = {
        e->order,
        xcheck(json_pack("{ss ss ss ss ss ss ss? ss? ss ss*}", "type", e->texts[TYPE], "sender",
                         e->texts[SENDER], "id", e->texts[ID], "player", e->texts[PLAYER],
                         "currency", e->texts[CURRENCY], "requested", e->texts[REQUESTED], "told",
                         told != NULL ? told->texts[RESULT] : NULL, "booked",
                         booked != NULL ? booked->texts[RESULT] : NULL, "action", action, "row",
                         e->texts[ROW][0] != '\0' ? e->texts[ROW] : NULL))};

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

static void note_row(json_t *row_ids, const struct effect *e)
{
    char key[ORDER_TEXT_MAX];

    snprintf(key, sizeof key, "%" PRIu64, e->order);
    if (json_object_get(row_ids, key) != NULL) {
        json_object_set_new(row_ids, key, json_string(e->texts[ID]));
    }
}

/* Also fills in `row_ids`, unless that is NULL. */
static int match(struct sorter *sorter, json_t *row_ids, struct bytes *found, struct fault *fault)
{
    struct waiting w = {0};
    struct cursor in;
    int rc;

    while ((rc = sorter_next(sorter, &in, fault)) == 1) {
        const struct cursor whole = in;
        const struct effect e = take_effect(&in);
        struct effect told;

        if (row_ids != NULL) {
            note_row(row_ids, &e);
        }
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

static int match_closings(struct ledger_effects *e, struct bytes *found, struct fault *fault)
{
    struct sorter *sorter = sorter_open(fault);
    struct bytes encoded = {0};
    int rc = sorter != NULL ? 0 : -1;

    for (struct cursor in = cursor_of(e->closings.base, e->closings.len); rc == 0 && in.left > 0;) {
        struct effect closing = take_effect(&in);
        char key[ORDER_TEXT_MAX];
        const char *id = json_string_value(json_object_get(e->row_ids, key_of_row(&closing, key)));

        if (id != NULL) {
            closing.texts[ROW] = id;
        }
        if (strcmp(closing.texts[TYPE], "resolve") == 0) { /* its id has the row's seq */
            closing.texts[NAME] = closing.texts[ROW];
        }
        encode_again(&encoded, &closing);
        rc = sorter_add(sorter, &encoded, fault);
    }
    if (rc == 0) {
        rc = match(sorter, NULL, found, fault);
    }
    bytes_release(&encoded);
    sorter_close(sorter);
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
    int rc = e->sorter != NULL ? match(e->sorter, e->row_ids, &found, fault) : 0;

    if (rc == 0 && e->closings.len > 0) {
        rc = match_closings(e, &found, fault);
    }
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
    bytes_release(&e->closings);
    json_decref(e->row_ids);
}
