/* Ids and amounts as providers write them. Amounts are in the unit of client.h. Thread-safe. */
#ifndef FLORIN_CTL_PROVIDER_TEXT_H
#define FLORIN_CTL_PROVIDER_TEXT_H

#include "statemachine/base/bytes.h"

/* Returned by value: `f().text` is valid until the end of the enclosing expression. */
struct provider_text {
    char text[48];
};

/* A random UUID of version 4. */
struct provider_text provider_uuid(void);

/* The amount in the currency's main unit, without trailing zeros, such as "2.5" or "-3". */
struct provider_text provider_decimal(int64_t amount);

/* Parses digits with an optional fraction, rounding down. False on other text or on overflow. */
bool provider_decimal_parse(struct slice text, int64_t *amount);

#endif
