/* The dialect options of `provider add` and `gateway add`. Functions return an exit code, after
 * printing any error. */
#ifndef FLORIN_CTL_DIALECT_SETUP_H
#define FLORIN_CTL_DIALECT_SETUP_H

#include "cluster-config/ctl/cli/command.h"

#define GATEWAY_DIALECT_USAGE                                                                      \
    "[--dialect NAME] [--secret-file FILE | --secret TEXT] [--set NAME=VALUE]... [--base-url "     \
    "URL] [--merchant-id ID]"
#define PROVIDER_DIALECT_USAGE GATEWAY_DIALECT_USAGE " [--public-key FILE]"
#define LAUNCH_USAGE                                                                               \
    "[--launch-url URL] [--launch-proxy URL] [--operator-id NUMBER] [--private-key FILE] "         \
    "[--casino-key KEY] [--launch-token-file FILE] [--list-token-file FILE] [--casino-id ID] "     \
    "[--launch-user NAME] [--launch-password-file FILE]"

/* Adds the member `dialect` to a request, if any of its options is given. */
int ctl_dialect_read(const struct ctl *ctl, json_t *request);

/* For --if-missing: prints the principal, or fails if it has another dialect than requested. */
int ctl_dialect_show_existing(const struct ctl *ctl, json_t *principal);

/* Prints a response. If the response has a dialect, adds the member `url`, which is the URL to give
 * to the provider or gateway. */
int ctl_dialect_show(const struct ctl *ctl, json_t *response);

#endif
