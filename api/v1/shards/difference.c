/* Handles the differences that the merge of a duplicate player lists.
 *
 * A merge keeps one copy of a duplicate player, the owner. If the owner and a stray copy have
 * different outcomes under one id, no rule can tell which one the provider or gateway acted on, so
 * the merge leaves that item to staff. Staff also decide a bet or win that the owner lacks and in
 * which the stray's bonus had a part, because the owner would book that part as cash. Each
 * difference is written with the choices that it allows.
 *
 * A decision can be an amount alone, which may be negative or zero. The owner then does not adopt
 * the item, and corrects the player's balance by that amount. If the owner has another report of a
 * payment under the item's id, a decision can instead say whether the two are the same payment. If
 * they are, it may add an amount that the player gains over the owner's report.
 *
 * An amount is never rounded: it must be exact at the record's scale, and zero for an item that
 * takes none. A request has at most 100 decisions. If two name the same entry, the first counts. */
#include "api/v1/shards/difference.h"

#include <sodium.h>

enum { DECISIONS_MAX = 100 };

struct staff_decision {
    struct slice entry, payment;
    enum merge_choice choice;
    struct decimal amount;
    bool negative;
};

struct difference difference_of(const struct merge_item *item, const struct record *record)
{
    struct difference d = {item, .record = record};
    uint8_t digest[MERGE_DIGEST_BYTES];

    merge_item_digest(item, digest);
    sodium_bin2hex(d.entry, sizeof d.entry, digest, DIFFERENCE_ENTRY_BYTES);
    return d;
}

static int read_amount(struct value amount, struct staff_decision *d, struct problem *problem)
{
    static const struct field unsigned_amount = {"amount", FIELD_AMOUNT_OR_ZERO, 0, true};
    struct slice text = value_text(&amount);

    d->negative = text.len > 0 && text.base[0] == '-';
    if (d->negative || (text.len > 0 && text.base[0] == '+')) {
        amount.text++;
        amount.n--;
    }
    return field_read_amount(&unsigned_amount, &amount, &d->amount, problem);
}

static int read_decision(const struct value *value, struct staff_decision *d,
                         struct problem *problem)
{
    static const struct field fields[] = {
        {"entry", FIELD_ID, offsetof(struct staff_decision, entry), true},
        {"payment", FIELD_ID, offsetof(struct staff_decision, payment), false},
        {"amount", FIELD_SKIP, 0, false},
    };

    *d = (struct staff_decision){.choice = MERGE_AMOUNT};
    if (fields_read(value, fields, 3, d, problem) != 0) {
        return -1;
    }
    const struct value *amount = value_get(value, "amount");

    if (slice_is(d->payment, "same")) {
        d->choice = amount != NULL ? MERGE_SAME_WITH_AMOUNT : MERGE_SAME;
    } else if (slice_is(d->payment, "other") && amount == NULL) {
        d->choice = MERGE_OTHER;
    } else if (d->payment.len > 0 || amount == NULL) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "decisions: expected an amount, the payment \"same\" with or without "
                           "one, or the payment \"other\" without one");
    }
    return amount == NULL ? 0 : read_amount(*amount, d, problem);
}

/* Returns 1 at the first decision about `entry`, else 0 or -1. */
static int find_decision(const struct value *decisions, const char *entry, struct staff_decision *d,
                         struct problem *problem)
{
    unsigned n = 0;

    for (const struct value *v = value_first(decisions); v != NULL; v = v->next) {
        if (++n > DECISIONS_MAX) {
            return problem_set(problem, PROBLEM_MALFORMED, "decisions: expected at most %d",
                               DECISIONS_MAX);
        }
        if (read_decision(v, d, problem) != 0) {
            return -1;
        }
        if (slice_is(d->entry, entry)) {
            return 1;
        }
    }
    return 0;
}

int difference_check_decisions(const struct value *decisions, struct problem *problem)
{
    return find_decision(decisions, "", &(struct staff_decision){0}, problem);
}

int difference_find_decision(const struct difference *d, const struct value *decisions,
                             struct merge_decision *found, struct problem *problem)
{
    struct staff_decision given;
    int64_t minor = 0;
    int rc = find_decision(decisions, d->entry, &given, problem);

    if (rc < 1) {
        return rc;
    }
    if (given.amount.digits != 0 &&
        (d->item->kind != MERGE_RECORD || !merge_takes_amount(d->record) ||
         decimal_to_minor(given.amount, d->record->scale, &minor) != 0)) {
        return problem_set(problem, PROBLEM_BAD_AMOUNT,
                           "The amount for entry %s must be exact at its currency's scale, and 0 "
                           "for a grant, reference, settle or undo.",
                           d->entry);
    }
    *found = (struct merge_decision){given.choice, given.negative ? -minor : minor};
    return 1;
}

static void write_comparison(struct writer *w, const struct merge_comparison *c)
{
    static const char *const names[MERGE_CHOICES] = {"amount", "same", "same:amount", "other"};
    static const char *const ends[REPORT_ENDS] = {"standing", "reversed", "paid", "cancelled"};

    writer_key(w, "choices");
    writer_open_list(w);
    for (enum merge_choice choice = MERGE_AMOUNT; choice < MERGE_CHOICES; choice++) {
        if (merge_offers(c, choice)) {
            writer_text(w, slice_of(names[choice]));
        }
    }
    writer_close_list(w);
    if (c->seq == 0) {
        return;
    }
    writer_key(w, "report");
    writer_open_map(w);
    writer_put_u64(w, "seq", c->seq);
    writer_put_text(w, "principal", c->principal);
    writer_put_string(w, "status", ends[c->end]);
    writer_put_text(w, "currency", c->currency);
    render_put_money(w, "amount", c->amount_minor, c->scale);
    render_put_money(w, "taken_back", c->taken_minor, c->scale);
    render_put_money(w, "corrected", c->corrected_minor, c->scale);
    writer_close_map(w);
}

void difference_write(struct writer *w, const struct difference *d, struct slice shard,
                      const struct merge_comparison *comparison)
{
    const struct merge_item *item = d->item;
    const struct record *r = d->record;

    writer_open_map(w);
    writer_put_string(w, "entry", d->entry);
    writer_put_text(w, "shard", shard);
    if (item->kind == MERGE_RECORD) {
        writer_put_u64(w, "seq", r->seq);
        writer_put_string(w, "type", command_type_name(r->type));
        writer_put_text(w, "principal", r->principal);
        writer_put_text(w, "id", r->id);
        writer_put_string(w, "outcome", verdict_code(r->verdict));
        writer_put_text(w, "currency", r->currency);
        render_put_money(w, "amount", r->requested_minor, r->scale);
        if (item->record.payment_minor > 0) {
            render_put_money(w, "payment", item->record.payment_minor, r->scale);
        }
        if (item->record.taken_minor != 0) {
            render_put_money(w, "taken_back", item->record.taken_minor, r->scale);
        }
        if (merge_plays_with_bonus(&item->record, r)) {
            render_put_money(w, "cash", merge_cash_part(&item->record, r), r->scale);
        }
    } else {
        writer_put_string(w, "type", item->kind == MERGE_GRANT ? "grant" : "reference");
        writer_put_text(w, "principal", item->provider);
        writer_put_text(w, "id", item->id);
    }
    if (d->is_refused) {
        writer_put_bool(w, "refused", true);
    }
    write_comparison(w, comparison);
    writer_close_map(w);
}
