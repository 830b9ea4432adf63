/* Refuses a payment under a known other name; payment_name.h has the contract.
 *
 * Two reports are one payment only if they share an id. If a platform reports 100 under the id of
 * Stripe's Checkout Session, and Stripe reports the payment intent, the player gets 200. So the
 * platform's report is refused, and the error names the right id. An id of an unknown form passes,
 * and so does the repeat of a report that the ledger already has. */
#include "api/v1/payment_name.h"

#include "api/dialect/endpoints.h"
#include "api/request/submit.h"
#include "api/v1/shards/levels.h"

static bool is_other_name(const struct dialect *dialect, const struct command *c,
                          char right[static DIALECT_ADVICE_MAX])
{
    return dialect->is_other_name != NULL && dialect->is_other_name(c->type, c->id, right);
}

/* Spares an ordinary payment the query for its gateway's dialect. */
static bool is_known_to_any(const struct endpoints *endpoints, const struct command *c)
{
    char right[DIALECT_ADVICE_MAX];

    for (const struct dialect *const *d = endpoints_dialects(endpoints); *d != NULL; d++) {
        if (is_other_name(*d, c, right)) {
            return true;
        }
    }
    return false;
}

/* Whether the ledger already has an outcome under the command's id: 1, 0 or -1. */
static int is_repeat(struct exchange *x, const struct command *c)
{
    const bool changed = x->changed;
    struct command trial = *c;
    struct outcome outcome;
    struct ticket *held;

    trial.dry_run = true;
    if (commands_run(x, &trial, &held, &outcome) == 0) {
        ticket_release(held);
        x->changed = changed;
        return outcome.replayed;
    }
    if (x->problem.status >= 500 || x->problem.status == 429) {
        x->problem.dry_run = c->dry_run;
        return -1;
    }
    const bool is_known = x->problem.replayed || x->problem.verdict == VERDICT_IDEMPOTENCY_CONFLICT;

    x->problem = (struct problem){0};
    return is_known;
}

int payment_name_check(struct exchange *x, const struct command *c)
{
    char right[DIALECT_ADVICE_MAX];
    struct endpoint *gateway;

    if ((c->type != COMMAND_DEPOSIT && c->type != COMMAND_CHARGEBACK) ||
        x->api->endpoints == NULL || !is_known_to_any(x->api->endpoints, c)) {
        return 0;
    }
    const int found = endpoint_find(x, c->gateway, &gateway);

    if (found != 1) {
        return found;
    }
    const struct dialect *dialect = gateway->dialect;

    endpoint_release(gateway);
    if (!is_other_name(dialect, c, right)) {
        return 0;
    }
    const int repeats = is_repeat(x, c);
    const int level = repeats == 0 ? shard_level_in_force(x) : 0;

    if (repeats < 0 || level < 0) {
        return -1;
    }
    return level < FEATURE_LEVEL_11
               ? 0
               : problem_set(&x->problem, PROBLEM_BAD_ID,
                             "id: the dialect %s books this %s under %s. Use that id, or the money "
                             "moves twice.",
                             dialect->name, command_type_name(c->type), right);
}
