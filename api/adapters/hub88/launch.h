/* The calls that Florin makes to Hub88. */
#ifndef FLORIN_HUB88_LAUNCH_H
#define FLORIN_HUB88_LAUNCH_H

#include "api/dialect/issuer.h"

extern const struct launcher hub88_launcher;
extern const struct issuer hub88_issuer;

constexpr int HUB88_SCALE =
    5; /* the decimal places of Hub88's integer amounts, in every currency */

/* hub88_begin sets the path and opens the JSON body. hub88_sign closes the body and signs it. */
void hub88_begin(struct provider_request *r, const char *path);
void hub88_sign(struct provider_request *r);

#endif
