/* The rules behind the dialects' commands: a game provider's plays, a payment gateway's events, and
 * their settings. These rules are made of the ordinary money rules, so every policy and limit
 * applies as on /v1. Errors and threads are as in rules.h. */
#ifndef FLORIN_RULES_DIALECT_H
#define FLORIN_RULES_DIALECT_H

#include "statemachine/rules/rules.h"
#include "statemachine/state/state_dialect.h"

rule_fn rules_play;
rule_fn rules_gateway_event;
rule_fn rules_handover;
rule_fn rules_grant;
/* COMMAND_REVERSAL: reopens an unallocated payment that staff have refunded, or else is
 * rules_reversal. */
rule_fn rules_reopen_or_reverse;

/* Applies the payload, if any, of a principal's creation or update. Call it after every other
 * check: it either rejects the command or writes the settings. */
void rules_dialect_change(struct state *s, const struct command *c, const struct policy *policy,
                          enum verdict *verdict);

/* See types/dialect/kept.h. */
rule_fn rules_kept_retried;
rule_fn rules_kept_dismiss;

#endif
