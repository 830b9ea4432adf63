/* Shows the server's notices: what a person must know before money moves. The server decides which
 * there are, and whether they stop a request. One thread. */
#ifndef FLORIN_CTL_NOTICES_H
#define FLORIN_CTL_NOTICES_H

#include "cluster-config/ctl/client/client.h"

#define SEEN_USAGE "[--seen TOKEN]"

/* ctl_call for a request that the server judges. Sends --seen, and prints any notices. If they stop
 * the request, a person at a terminal is asked whether to go on. Anyone else gets CTL_NOTICES. */
[[nodiscard]] int ctl_call_judged(struct ctl *ctl, const char *path, json_t *body,
                                  struct ctl_reply *reply);

/* Prints a response's notices on standard error. Without --json, it takes them out of the response,
 * and `seen` too unless a notice stops. */
void ctl_print_notices(const struct ctl *ctl, json_t *response);

#endif
