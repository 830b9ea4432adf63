/* Relates a request's amounts to the scale of their currency; scale.h has the contract.
 *
 * The API parses an amount without knowing its currency's scale, and the ledger's `bad_amount` does
 * not say what was wrong. This file looks the scale up, so that a client learns that 10.505 is not
 * exact at scale 2, and must send a multiple of 0.01.
 *
 * The ledger rejects more decimal places than the scale, even zeros, so a limit of 10.500 is
 * trimmed before it is submitted. Neither function changes an amount's value, or a verdict that the
 * ledger has given. A scale never changes, so it is read from this node's own state first, and from
 * the leader only if that fails. If the scale cannot be read, scale_trim_limits removes every
 * trailing zero.
 *
 * Only this node's own shard is read. If a command's currency follows from an original that another
 * shard has, the rejection stays without the detail. */
#include "api/request/scale.h"

#include <stdio.h>

/* Runs a QUERY_CURRENCY or a QUERY_TRANSACTION. Returns the scale in its answer, or -1. */
static int query_scale(struct exchange *x, enum ticket_kind kind, const struct query *q)
{
    const struct asker asker = {x->request_id, x->timeout_ms, .exempt = true};
    struct problem ignored;
    struct record record;
    struct fault fault;
    struct ticket *held;
    struct answer a;
    int scale = -1;

    if (ask_query(x->api->gate, kind, q, &asker, &held, &a, &ignored) != 0) {
        return -1;
    }
    if (a.verdict == VERDICT_APPLIED && q->type == QUERY_CURRENCY) {
        scale = a.scale;
    } else if (a.verdict == VERDICT_APPLIED && answer_next_record(&a, &record, &fault) == 1) {
        scale = record.scale;
    }
    ticket_release(held);
    return scale;
}

/* The scale of `currency` or, if that is empty, of the command's original transaction; or -1. A
 * scale never changes, so a stale read is enough. The leader is asked only if this node does not
 * know the scale yet. */
static int find_scale(struct exchange *x, const struct command *c, struct slice currency)
{
    struct query q = {.type = QUERY_CURRENCY, .name = currency};
    int scale;

    if (c->type == COMMAND_CURRENCY_CREATE) {
        return c->scale;
    }
    if (currency.len == 0) {
        q = (struct query){.type = QUERY_TRANSACTION,
                           .principal = c->principal,
                           .id = c->original,
                           .player = c->player};
    }
    scale = query_scale(x, TICKET_STALE_QUERY, &q);
    return scale >= 0 ? scale : query_scale(x, TICKET_QUERY, &q);
}

static bool has_trailing_zero(struct decimal amount)
{
    return amount.after_point > 0 && amount.digits % 10 == 0;
}

void scale_trim_limits(struct exchange *x, struct command *c)
{
    int scale = 0; /* stays -1 after a failed look-up, which removes every trailing zero */

    for (size_t i = 0; i < c->n_limits; i++) {
        struct decimal *amount = &c->limits[i].amount;

        if (scale >= 0 && has_trailing_zero(*amount)) {
            scale = find_scale(x, c, c->limits[i].currency);
        }
        while (amount->after_point > scale && has_trailing_zero(*amount)) {
            amount->digits /= 10;
            amount->after_point--;
        }
    }
}

/* Returns 1 with the detail set, 0 if the amount fits its scale, or -1. */
static int explain(struct exchange *x, const struct command *c, struct slice currency,
                   struct decimal amount, struct problem *problem)
{
    char given[AMOUNT_TEXT_MAX], bound[AMOUNT_TEXT_MAX];
    int scale = find_scale(x, c, currency);
    bool inexact = amount.after_point > scale;
    int64_t minor;

    if (scale < 0) {
        return -1;
    }
    if (decimal_to_minor(amount, (uint8_t)scale, &minor) == 0) {
        return 0;
    }
    money_format(amount.digits, amount.after_point, given);
    money_format(inexact ? 1 : INT64_MAX, (uint8_t)scale, bound);
    snprintf(problem->detail, sizeof problem->detail,
             inexact
                 ? "The amount %s is not exact in a currency of scale %d. Send a multiple of %s."
                 : "The amount %s is too large for a currency of scale %d. The maximum is %s.",
             given, scale, bound);
    return 1;
}

/* Explains the rejected amounts in the terms of a bonus. Returns as `explain` does. */
static int explain_terms(struct exchange *x, const struct command *grant, struct problem *problem)
{
    struct bonus_terms terms;

    if (bonus_terms_decode(grant->payload, &terms) != 0) {
        return 0;
    }
    int rc = explain(x, grant, grant->currency, terms.max_bet, problem);

    if (rc == 0) {
        rc = explain(x, grant, grant->currency, terms.max_conversion, problem);
    }
    if (rc == 0) {
        snprintf(problem->detail, sizeof problem->detail,
                 "The amount times wagering is too large for this currency. Lower one of them.");
    }
    return rc;
}

int scale_explain(struct exchange *x, const struct command *c, struct problem *problem)
{
    bool of_item = problem->has_item && problem->item < c->n_items;
    struct decimal amount = of_item ? c->items[problem->item].amount : c->amount;
    int rc = 0;

    if (strcmp(problem->code, verdict_code(VERDICT_BAD_AMOUNT)) != 0) {
        return 0;
    }
    if (amount.digits != 0) {
        rc = explain(x, c, c->currency, amount, problem);
    } else if (c->type == COMMAND_REFUND || c->type == COMMAND_CHARGEBACK) {
        snprintf(problem->detail, sizeof problem->detail,
                 "A merge found this payment twice, so the remaining amount is unknown. Give an "
                 "amount.");
    }
    if (rc == 0 && c->type == COMMAND_BONUS_GRANT) {
        rc = explain_terms(x, c, problem);
    }
    for (size_t i = 0; rc == 0 && i < c->n_limits; i++) {
        rc = explain(x, c, c->limits[i].currency, c->limits[i].amount, problem);
    }
    for (size_t i = 0; rc == 0 && i < c->n_max_wins; i++) {
        rc = explain(x, c, c->max_wins[i].currency, c->max_wins[i].amount, problem);
    }
    for (size_t i = 0; rc == 0 && i < c->n_max_losses; i++) {
        rc = explain(x, c, c->max_losses[i].currency, c->max_losses[i].amount, problem);
    }
    return rc < 0 ? -1 : 0;
}
