/* The calls that Florin makes to Slotegrator. */
#ifndef FLORIN_SLOTEGRATOR_LAUNCH_H
#define FLORIN_SLOTEGRATOR_LAUNCH_H

#include "api/dialect/issuer.h"

extern const struct launcher slotegrator_launcher;
extern const struct issuer slotegrator_issuer;

/* Appends a field to a form, unless its value is empty. Fields must come in alphabetical order,
 * because slotegrator_sign does not sort them. */
void slotegrator_add(struct bytes *form, const char *name, struct slice value);
void slotegrator_sign(struct provider_request *r, const struct bytes *form);
/* Makes a signed GET, and releases the query. */
void slotegrator_get(struct provider_request *r, const char *path, struct bytes *query);

#endif
