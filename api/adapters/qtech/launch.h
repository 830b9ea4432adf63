/* The calls that Florin makes to QTech. */
#ifndef FLORIN_QTECH_LAUNCH_H
#define FLORIN_QTECH_LAUNCH_H

#include "api/dialect/issuer.h"

extern const struct launcher qtech_launcher;
extern const struct issuer qtech_issuer;

/* True for the cryptocurrencies that QTech accepts as a wallet's currency. */
bool qtech_is_virtual(struct slice currency);

#endif
