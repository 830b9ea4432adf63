/* The settings of single sign-on: the JSON file that `sso_file` names. Any thread. */
#ifndef FLORIN_SSO_SETTINGS_H
#define FLORIN_SSO_SETTINGS_H

#include "api/codec/problem.h"
#include "api/codec/value.h"
#include "statemachine/types/staff/rights.h"

enum { SSO_FILE_MAX = 64 << 10, SSO_TEXT_MAX = 1024 };

/* Owns all that it points to. Each text has at most SSO_TEXT_MAX bytes, and is NULL if it is absent
 * and has no default. */
struct sso_settings {
    char *issuer, *client_id, *client_secret;
    char *ca_file; /* NULL: the system's certificate authorities */
    char *scope, *groups_claim;
    char *prompt;                          /* for the sign-on after a sign-out */
    bool userinfo;                         /* read the groups from UserInfo, not the ID token */
    const struct value *trusted_audiences; /* a list of texts, or NULL */
    uint32_t session_s;
    const struct value *groups; /* a map from a group's name to what it grants */

    struct bytes text;
    struct tree tree;
};

/* Both return 0, or -1 with a fault that never quotes the client secret. The caller releases *s in
 * either case. */
[[nodiscard]] int sso_settings_load(const char *path, struct sso_settings *s, struct fault *fault);
[[nodiscard]] int sso_settings_parse(struct slice text, struct sso_settings *s,
                                     struct fault *fault);
void sso_settings_release(struct sso_settings *s);

/* Computes what a person's groups grant together: the union of their scopes, and the highest
 * allowance in each currency. The groups are the claim that groups_claim names. Returns 0, or -1
 * with the problem if the groups give no role, several roles or too many allowances. */
[[nodiscard]] int sso_settings_grant(const struct sso_settings *s, const struct value *claims,
                                     enum role *role, struct rights *rights,
                                     struct problem *problem);

#endif
