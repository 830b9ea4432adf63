/* The linked accounts of one person (level 6). They keep their own money and limits. A
 * self-exclusion is copied to each of them when it is set or when accounts are linked, so a bet
 * never looks at a link. Each copy ends the account's sessions and bonuses, and leaves an audit
 * event of its own.
 *
 * The functions take a player's creation or update. Return values and threads are as in rules.h. */
#ifndef FLORIN_PROTECTION_PERSON_H
#define FLORIN_PROTECTION_PERSON_H

#include "statemachine/rules/rules.h"

/* Whether c->player may be linked to c->same_person_as, if there is one. */
enum verdict person_check_link(const struct state *s, const struct command *c);

/* The next three follow the put of c->player's row, and may replace that row. */

/* Copies the player's running self-exclusion to the other accounts. */
void person_spread_exclusion(struct state *s, const struct command *c);
/* Gives the accounts of c->player and of c->same_person_as the longest exclusion of the others. */
void person_share_exclusions(struct state *s, const struct command *c);
/* Links the player, which person_check_link has allowed; without same_person_as, unlinks it. */
void person_change_link(struct state *s, const struct command *c);

#endif
