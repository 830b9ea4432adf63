/* The routes under /v1/secret-box. */
#ifndef FLORIN_V1_SECRET_BOX_HANDLERS_H
#define FLORIN_V1_SECRET_BOX_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_secret_box(struct exchange *x);
[[nodiscard]] int handle_secret_box_reencrypt(struct exchange *x);

#endif
