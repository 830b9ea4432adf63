/* Reads the body of POST /v1/launches. Pure; any thread. */
#ifndef FLORIN_V1_LAUNCH_REQUEST_H
#define FLORIN_V1_LAUNCH_REQUEST_H

#include "api/auth/tokens.h"
#include "api/dialect/dialect.h"
#include "api/dialect/launcher.h"

/* Texts borrow from the body, except for launch.language and launch.country. */
struct launch_request {
    struct command session; /* its player may be empty for a demo */
    struct launch launch;   /* without player and token */
    struct token token;     /* storage for the caller's session token */
    char language[16], country[3];
};

/* Both return 0, or -1 with the problem. */
[[nodiscard]] int launch_request_read(const struct value *body, struct launch_request *r,
                                      struct problem *problem);
/* Whether the dialect, which has a launcher, can do what is asked. */
[[nodiscard]] int launch_request_check(const struct launch_request *r,
                                       const struct dialect *dialect, struct problem *problem);

#endif
