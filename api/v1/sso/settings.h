/* The settings of single sign-on: the JSON file that `sso_file` names. Any thread. */
#ifndef FLORIN_SSO_SETTINGS_H
#define FLORIN_SSO_SETTINGS_H

#include "api/codec/problem.h"
#include "api/codec/value.h"
#include "statemachine/types/staff/rights.h"

enum { SSO_FILE_MAX = 64 << 10, SSO_TEXT_MAX = 1024 };

/* Owns all that it points to. Texts have at most SSO_TEXT_MAX bytes, and are NULL if absent. */
struct sso_settings {
    char *issuer, *client_id, *client_secret;
    char *ca_file; /* NULL: the system's certificate authorities */
    char *scope, *groups_claim;
    char *prompt;                          /* for the sign-on after a sign-out */
    bool userinfo;                         /* the groups come from there, not from the ID token */
    const struct value *trusted_audiences; /* a list of texts, or NULL */
    uint32_t session_s;
    const struct value *groups; /* a map from a group's name to what it grants */

    struct bytes text;
    struct tree tree;
};

/* Both return 0, or -1 with a fault that never quotes the client secret. The caller releases *s in
 * either case. */
int sso_settings_load(const char *path, struct sso_settings *s, struct fault *fault);
int sso_settings_parse(struct slice text, struct sso_settings *s, struct fault *fault);
void sso_settings_release(struct sso_settings *s);

/* What a person's groups grant together: every scope of any, and the highest allowance in each
 * currency. `claims` has them as groups_claim. Returns 0, or -1 and the problem if
 * they give no role or more than one. */
int sso_settings_grant(const struct sso_settings *s, const struct value *claims, enum role *role,
                       struct rights *rights, struct problem *problem);

#endif
