/* The routes of single sign-on, which handlers.c describes. Handlers follow api/request/route.h. */
#ifndef FLORIN_SSO_HANDLERS_H
#define FLORIN_SSO_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_sso(struct exchange *x);
[[nodiscard]] int handle_sso_start(struct exchange *x);
[[nodiscard]] int handle_sso_finish(struct exchange *x);
[[nodiscard]] int handle_sso_sign_out(struct exchange *x);
[[nodiscard]] int handle_sso_link(struct exchange *x);

#endif
