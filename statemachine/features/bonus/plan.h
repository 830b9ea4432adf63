/* The bonus's side of one money command, while it is being decided (struct money, book.h).
 *
 * A rule says how the value and state of one bonus change, and the postings follow from that. It
 * calls bonus_plan before it plans a debit of the player, and bonus_collect once its own postings
 * and holds are planned. Only bonus_book writes. */
#ifndef FLORIN_BONUS_PLAN_H
#define FLORIN_BONUS_PLAN_H

#include "statemachine/rules/book.h"
#include "statemachine/features/bonus/bonus.h"

/* What a record does to the loaded bonus, as signed changes. */
struct bonus_change {
    wide_sum granted, staked, won, wagered, required;
    int64_t amount_minor;   /* as in struct bonus_entry */
    enum bonus_state state; /* 0: it stays, unless the contribution converts it */
    enum bonus_exception exception;
};

void bonus_begin(struct money *m);
void bonus_load(struct money *m, uint64_t seq);

/* Applies the change to m->bonus.bonus, notes it in the record, and plans the postings towards the
 * player. Does nothing if *verdict is a rejection. May set balance_overflow. */
void bonus_plan(struct money *m, const struct bonus_change *change, enum verdict *verdict);

/* What m->bonus.restake adds to the leg's wins. Writes them if `writes`. */
wide_sum bonus_split_again(struct money *m, bool writes);

#endif
