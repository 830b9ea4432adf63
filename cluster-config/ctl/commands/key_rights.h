/* The options that restrict a key. Functions that return int return an exit code. */
#ifndef FLORIN_CTL_KEY_RIGHTS_H
#define FLORIN_CTL_KEY_RIGHTS_H

#include "cluster-config/ctl/cli/command.h"

#define KEY_RIGHTS_USAGE                                                                           \
    "[--preset NAME | --scopes LIST|any] [--allowance LIST|none|any] [--expires TIME|never]"

/* Adds a member to a request's body for each option that was given. */
int ctl_put_rights(const struct ctl *ctl, json_t *body);

/* For an update: replaces the nulls that ctl_put_rights has added by names in `clear`. */
void ctl_clear_rights(json_t *body);

/* Whether a request's body and a key in a response have the same rights. */
bool ctl_rights_match(const json_t *asked, const json_t *key);

/* Replaces a key's lists with the text that the options take, for a table. */
void ctl_rights_to_text(json_t *key);

ctl_command_fn ctl_key_presets;

#endif
