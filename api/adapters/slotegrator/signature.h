/* Verifies X-Sign, the HMAC-SHA1 with which Slotegrator signs a callback. */
#ifndef FLORIN_SLOTEGRATOR_SIGNATURE_H
#define FLORIN_SLOTEGRATOR_SIGNATURE_H

#include "api/dialect/dialect.h"

/* Checks the merchant id, the timestamp and the signature: see struct dialect. */
bool slotegrator_authenticate(struct call *call, const struct dialect_key *key);

#endif
