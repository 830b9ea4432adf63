/* Helpers for the commands that create or change one named object, such as a principal, key, player
 * or session.
 *
 * A command that creates an object can be repeated. If ctl_create finds that the object exists, the
 * command reads the object with ctl_look_at. If the object is what was asked for, the command ends
 * with ctl_already_there. Functions that return int return an exit code. One thread. */
#ifndef FLORIN_CTL_NAMED_H
#define FLORIN_CTL_NAMED_H

#include "cluster-config/ctl/cli/command.h"

/* Sends one request to FOLDER/ID, and prints the response. Takes ownership of `body`, which may be
 * NULL. */
[[nodiscard]] int ctl_named_call(struct ctl *ctl, const char *method, const char *folder,
                                 const char *id, json_t *body);

[[nodiscard]] int ctl_set_disabled(struct ctl *ctl, const char *folder, const char *id,
                                   bool disabled);

/* Posts `body`, takes ownership of it, and prints the new object. If the object already exists, and
 * either --if-missing was given or an earlier attempt may have created it, sets *there and returns
 * CTL_OK. The caller must then check the existing object. */
[[nodiscard]] int ctl_create(struct ctl *ctl, const char *path, json_t *body, bool *there);

/* Reads FOLDER/ID into *reply, which the caller releases. `missing` names the expected kind of
 * object, such as "player", for the error if the id belongs to another kind. */
[[nodiscard]] int ctl_look_at(struct ctl *ctl, const char *folder, const char *id,
                              const char *missing, struct ctl_reply *reply);

/* Reports that the object in *reply already exists as it was asked for. */
[[nodiscard]] int ctl_already_there(struct ctl *ctl, struct ctl_reply *reply);

bool ctl_member_is(const struct ctl_reply *reply, const char *name, const char *wanted);

#endif
