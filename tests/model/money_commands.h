/* Asks the product which money commands exist, so that a test suite notices a new one. Pure. */
#ifndef FLORIN_MODEL_MONEY_COMMANDS_H
#define FLORIN_MODEL_MONEY_COMMANDS_H

#include "statemachine/types/command_spec.h"
#include "statemachine/types/dialect/payment.h"

static inline bool is_money_command(unsigned type)
{
    const struct command_spec *spec = command_spec(type);

    return spec != NULL &&
           (type < COMMAND_CURRENCY_CREATE || spec->roles != 0 || spec->flow != FLOW_UNRECORDED ||
            type == COMMAND_CLAIM || type == COMMAND_HANDOVER || type == COMMAND_RESTORE ||
            type == COMMAND_OPEN || type == COMMAND_MERGE || type == COMMAND_FREE_ROUNDS);
}

/* Whether the product accepts this event with some choice of fields. */
static inline bool is_payment_event(char event)
{
    for (unsigned fields = 0; fields < 8; fields++) {
        struct command c = {.payload = {&event, 1},
                            .player = slice_of(fields & 1 ? "alice" : ""),
                            .original = slice_of(fields & 2 ? "payment" : ""),
                            .currency = slice_of(fields & 4 ? "EUR" : ""),
                            .amount.digits = fields & 4};

        if (payment_command_valid(&c)) {
            return true;
        }
    }
    return false;
}

#endif
