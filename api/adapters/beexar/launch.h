/* The calls that Florin makes to Beexar. */
#ifndef FLORIN_BEEXAR_LAUNCH_H
#define FLORIN_BEEXAR_LAUNCH_H

#include "api/dialect/issuer.h"

extern const struct launcher beexar_launcher;
extern const struct issuer beexar_issuer;

/* beexar_begin sets the path and opens the JSON body. beexar_sign closes the body and signs it. */
void beexar_begin(struct provider_request *r, const char *call);
void beexar_sign(struct provider_request *r);

#endif
