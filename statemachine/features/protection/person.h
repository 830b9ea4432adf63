/* The linked accounts of one person (level 6). Each account keeps its own money and limits, but a
 * self-exclusion covers them all.
 *
 * The exclusion is copied to each account when it is set and when accounts are linked, so a bet
 * never has to look at a link. A copy never shortens an account's own exclusion: the account keeps
 * the later end and the stricter terms of return. Each copy ends the account's sessions and
 * bonuses, and leaves an audit event of its own. A request to return applies to one account only.
 *
 * In each function, `c` creates or updates a player. Return values and threads are as in
 * rules.h. */
#ifndef FLORIN_PROTECTION_PERSON_H
#define FLORIN_PROTECTION_PERSON_H

#include "statemachine/rules/rules.h"

/* Returns VERDICT_APPLIED if c->player may be linked to c->same_person_as, or if the command names
 * no such account. A new account cannot be created for a person who has a frozen, blocked or
 * self-excluded account. */
enum verdict person_check_link(const struct state *s, const struct command *c);

/* Call the next three after c->player's row has been stored. They may replace that row. */

/* Copies the player's running self-exclusion to the other accounts. */
void person_spread_exclusion(struct state *s, const struct command *c);
/* Takes the person of c->player and the person of c->same_person_as, and gives the accounts of each
 * the longest exclusion of the other. */
void person_share_exclusions(struct state *s, const struct command *c);
/* Links the player to c->same_person_as, which person_check_link must have allowed. If that name is
 * empty, unlinks the player. */
void person_change_link(struct state *s, const struct command *c);

#endif
