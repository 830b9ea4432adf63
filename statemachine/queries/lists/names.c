/* Lists of named things: players, providers, gateways, currencies, rule sets, game weights and
 * sessions. */
#include "statemachine/queries/lists/step.h"

#include "statemachine/features/bonus/bonus.h"

static int add_player(struct step *step, struct slice name, const struct player *p)
{
    struct answer a = {.verdict = VERDICT_APPLIED};

    if (query_player_summary(step->state, name, p, &a, step->fault) != 0) {
        return -1;
    }
    step_add_answer(step, (struct list_item){.name = name}, QUERY_PLAYER, &a);
    return 0;
}

static int player_row(struct step *step, struct slice name)
{
    static const enum item_state states[] = {
        [PLAYER_ACTIVE] = ITEM_ACTIVE,
        [PLAYER_BLOCKED] = ITEM_BLOCKED,
        [PLAYER_SELF_EXCLUDED] = ITEM_SELF_EXCLUDED,
        [PLAYER_CLOSED] = ITEM_CLOSED,
    };
    struct player p;

    if (state_player(step->state, name, &p, step->fault) != 1) {
        return -1;
    }
    if (step->filter->state == ITEM_CLOSED_WITH_FUNDS) {
        int rc = player_is_closed_with_funds(step->state, name, &p, step->fault);

        return rc == 1 ? add_player(step, name, &p) : rc;
    }
    if (step_wants_state(step, states[player_status_at(&p, step->state->clock_ms)]) ||
        (p.frozen && step_wants_state(step, ITEM_FROZEN))) {
        return add_player(step, name, &p);
    }
    return 0;
}

int list_players(struct step *step)
{
    step->queue =
        step->filter->state == ITEM_CLOSED_WITH_FUNDS ? QUEUE_CLOSED_ACCOUNTS : QUEUE_NONE;
    return step_scan(step, TABLE_PLAYER, step->filter->prefix, player_row);
}

static int principal_row(struct step *step, struct slice name)
{
    enum role role = step->filter->kind == LIST_GATEWAYS ? ROLE_GATEWAY : ROLE_PROVIDER;
    struct answer a = {.verdict = VERDICT_APPLIED};

    if (query_principal(step->machine, &(struct query){.name = name}, &a, step->fault) != 0) {
        return -1;
    }
    if (a.role == role &&
        step_wants_state(step, a.principal_disabled ? ITEM_DISABLED : ITEM_ACTIVE)) {
        step_add_answer(step, (struct list_item){.name = name}, QUERY_PRINCIPAL, &a);
    }
    return 0;
}

int list_principals(struct step *step)
{
    return step_scan(step, TABLE_PRINCIPAL, step->filter->prefix, principal_row);
}

static int currency_row(struct step *step, struct slice code)
{
    struct answer a = {.verdict = VERDICT_APPLIED};

    if (query_currency(step->machine, &(struct query){.name = code}, &a, step->fault) != 0) {
        return -1;
    }
    step_add_answer(step, (struct list_item){.name = code}, QUERY_CURRENCY, &a);
    return 0;
}

int list_currencies(struct step *step)
{
    return step_scan(step, TABLE_CURRENCY, step->filter->prefix, currency_row);
}

static int rule_set_row(struct step *step, struct slice id)
{
    struct answer a = {.verdict = VERDICT_APPLIED};

    if (query_rule_set(step->machine, &(struct query){.name = id}, &a, step->fault) != 0) {
        return -1;
    }
    step_add_answer(step, (struct list_item){.name = id}, QUERY_RULE_SET, &a);
    return 0;
}

int list_rule_sets(struct step *step)
{
    return step_scan(step, TABLE_RULE_SET, step->filter->prefix, rule_set_row);
}

static int weights_row(struct step *step, struct slice id)
{
    struct answer a = {.verdict = VERDICT_APPLIED};

    if (state_weights(step->state, id, &a.payload, &(uint64_t){0}, step->fault) != 1) {
        return -1;
    }
    step_add_answer(step, (struct list_item){.name = id}, QUERY_WEIGHTS, &a);
    return 0;
}

int list_weights(struct step *step)
{
    return step_scan(step, TABLE_WEIGHTS, step->filter->prefix, weights_row);
}

static int session_row(struct step *step, struct slice key)
{
    struct list_item item = {.name = {key.base + INDEX_KEY_BYTES, key.len - INDEX_KEY_BYTES}};
    struct session session;
    int rc = state_session(step->state, item.name, &session, step->fault);

    if (rc < 1) {
        return rc < 0 ? -1 : fault_set(step->fault, "state: an indexed session is missing");
    }
    if (session.info.closed_at_ms != 0) {
        item.state = ITEM_CLOSED;
    } else {
        item.state = session_is_over(step->state, &session) ? ITEM_EXPIRED : ITEM_ACTIVE;
    }
    if (step_wants_state(step, item.state) &&
        step_matches(step->query->player, session.info.player) &&
        step_matches(step->query->principal, session.info.provider)) {
        step_add_answer(step, item, QUERY_SESSION, &(struct answer){.session = session.info});
    }
    return 0;
}

int list_sessions(struct step *step)
{
    return step_scan_index(step, INDEX_SESSION, step->query->player, slice_of(NULL), session_row);
}
