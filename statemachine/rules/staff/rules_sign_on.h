/* Single sign-on (feature level 3). A person is one key of kind KEY_SSO, which binds the identity
 * provider's subject to a principal. Each sign-on replaces its secret and its rights, so a person
 * has one session at most. Without a session the key has expired.
 *
 * COMMAND_SSO_LINK: name (the key), id (the subject), principal, role, by.
 * COMMAND_SIGN_ON: name, principal, role, secret_hash, rights (with an expiry), until_ms (when the
 * sign-on began; it must be later than for the previous one, which bars a replay), by.
 * COMMAND_SIGN_OUT: name, by. */
#ifndef FLORIN_RULES_SIGN_ON_H
#define FLORIN_RULES_SIGN_ON_H

#include "statemachine/rules/rules.h"

rule_fn rules_sso_link;
rule_fn rules_sign_on;
rule_fn rules_sign_out;

/* Ends the session of a sign-on key that the caller then stores. Other keys are left alone. */
void key_end_session(const struct state *s, struct key *k);

/* Ends every session, because a restored state may have some that had ended. */
void rules_end_sign_ons(struct state *s);

#endif
