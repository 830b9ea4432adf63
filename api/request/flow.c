/* Says to which flow a transaction belongs; flow.h has the contract. */
#include "api/request/flow.h"

#include "api/request/refusal.h"
#include "api/request/route.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"

enum booking flow_of_type(enum command_type type)
{
    switch (type) {
    case COMMAND_BET:
        return BOOKING_BET;
    case COMMAND_WIN:
    case COMMAND_ROLLBACK:
        return BOOKING_WIN;
    case COMMAND_DEPOSIT:
        return BOOKING_DEPOSIT;
    case COMMAND_WITHDRAW:
        return BOOKING_WITHDRAWAL;
    case COMMAND_WITHDRAW_CONFIRM:
        return BOOKING_PAYOUT;
    default:
        return BOOKING_OTHER;
    }
}

enum booking flow_of_command(const struct command *c)
{
    if (c->type == COMMAND_PLAY && c->payload.len > 1) {
        struct cursor steps = play_steps_of(c);

        return flow_of_type(play_step_take(&steps).type);
    }
    if (c->type == COMMAND_PAYMENT && c->payload.len > 0) {
        return c->payload.base[0] == PAYMENT_RECEIVED ? BOOKING_DEPOSIT : BOOKING_OTHER;
    }
    return flow_of_type(c->n_items > 0 ? c->items[0].type : c->type);
}

enum booking flow_of_request(const struct exchange *x)
{
    static const struct {
        const char *path;
        enum booking flow;
        bool has_steps; /* which may be only wins and rollbacks */
    } routes[] = {
        {"/v1/bets", BOOKING_BET, false},
        {"/v1/wins", BOOKING_WIN, false},
        {"/v1/plays", BOOKING_BET, true},
        {"/v1/transactions", BOOKING_BET, true},
        {"/v1/rollbacks", BOOKING_WIN, false},
        {"/v1/deposits", BOOKING_DEPOSIT, false},
        {"/v1/withdrawals", BOOKING_WITHDRAWAL, false},
        {"/v1/withdrawals/{id}/confirm", BOOKING_PAYOUT, false},
        {"/v1/sessions", BOOKING_SESSION, false},
        {"/v1/launches", BOOKING_SESSION, false},
    };

    if (strcmp(x->method, "POST") != 0) {
        return BOOKING_OTHER;
    }
    for (size_t i = 0; i < sizeof routes / sizeof *routes; i++) {
        if (strcmp(x->route->path, routes[i].path) == 0) {
            return routes[i].has_steps && refusal_count_owed(x->tree.root) > 0 ? BOOKING_WIN
                                                                               : routes[i].flow;
        }
    }
    return BOOKING_OTHER;
}
