/* The mounts that serve each provider's dialect under /p/NAME/ and each gateway's under /g/NAME/.
 */
#ifndef FLORIN_DIALECT_SERVE_H
#define FLORIN_DIALECT_SERVE_H

#include "api/request/route.h"

extern const struct mount provider_dialect_mount, gateway_dialect_mount;
/* Reached through provider_dialect_mount. */
extern const struct mount provider_get_mount;

#endif
