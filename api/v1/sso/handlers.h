/* Single sign-on in /v1. A person is one key of kind `sso`; see rules_sign_on.h. */
#ifndef FLORIN_SSO_HANDLERS_H
#define FLORIN_SSO_HANDLERS_H

#include "api/request/exchange.h"

int handle_sso(struct exchange *x);
int handle_sso_start(struct exchange *x);
int handle_sso_finish(struct exchange *x);
int handle_sso_sign_out(struct exchange *x);
int handle_sso_link(struct exchange *x);

#endif
