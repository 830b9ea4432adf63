/* The model's player controls, rule sets and linked accounts. Conventions are as in records.h. */
#ifndef FLORIN_MODEL_PROTECTION_RULES_H
#define FLORIN_MODEL_PROTECTION_RULES_H

#include "tests/model/records.h"

/* controls.c */
/* The date for the player's limits, and the first day of a period, in days from 1970-01-01. */
uint32_t model_today(struct model *m, struct slice player, struct slice currency);
uint32_t model_period(uint32_t day, enum limit_period period);
enum verdict model_check_controls(struct model *m, const struct command *c);
void model_set_controls(struct model *m, const struct command *c);
enum verdict model_set_password(struct model *m, const struct command *c);

/* rule_sets.c */
struct m_rule_set *model_rule_set(struct model *m, struct slice id);
enum verdict model_create_rule_set(struct model *m, const struct command *c);
struct terms model_terms(const struct model *m, const struct m_player *p);
/* Gives the player of an update its rule set, which exists. */
void model_assign(struct model *m, const struct command *c);

/* person.c */
struct accounts {
    struct slice names[PERSON_ACCOUNTS_MAX]; /* in the order of linking */
    unsigned n;
};

/* All accounts of the player's person; without a link, only the player's. */
struct accounts model_accounts(struct model *m, struct slice player);

/* Both take a player's creation or update. The second follows its effect on that player. */
enum verdict model_check_link(struct model *m, const struct command *c);
void model_update_person(struct model *m, const struct command *c);

#endif
