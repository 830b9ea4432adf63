/* Slotegrator's X-Sign. */
#ifndef FLORIN_SLOTEGRATOR_SIGNATURE_H
#define FLORIN_SLOTEGRATOR_SIGNATURE_H

#include "api/dialect/dialect.h"

/* Checks the merchant id, the timestamp and the signature: see struct dialect. */
bool slotegrator_authenticate(struct call *call, const struct dialect_key *key);

#endif
