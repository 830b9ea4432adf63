/* What the commands about one named thing share: principals, keys, players and sessions. Each call
 * says what is to be, so it may be repeated. Functions that return int return an exit code. */
#ifndef FLORIN_CTL_NAMED_H
#define FLORIN_CTL_NAMED_H

#include "cluster-config/ctl/cli/command.h"

/* One call at FOLDER/ID; takes over `body` (NULL: none). */
int ctl_named_call(struct ctl *ctl, const char *method, const char *folder, const char *id,
                   json_t *body);

int ctl_set_disabled(struct ctl *ctl, const char *folder, const char *id, bool disabled);

/* *there: it was there before, and --if-missing was given; what it is, is to be looked at. */
int ctl_create(struct ctl *ctl, const char *path, json_t *body, bool *there);

/* What is there under the id, or nothing when there is none of this kind; then `missing` says so.
 */
int ctl_look_at(struct ctl *ctl, const char *folder, const char *id, const char *missing,
                struct ctl_reply *reply);

/* As it was asked for. */
int ctl_already_there(struct ctl *ctl, struct ctl_reply *reply);

bool ctl_member_is(const struct ctl_reply *reply, const char *name, const char *wanted);

#endif
