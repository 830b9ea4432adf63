/* The bonus's side of one money command, while the command is being decided (struct money, book.h).
 *
 * A rule says only how the value and state of one bonus change. The postings follow from the
 * difference in what the bonus is worth before and after, and house:bonus balances them. For
 * example, if an active bonus with funds of 80 and a max_conversion of 50 converts, 50 go to the
 * player and 30 return to house:bonus.
 *
 * bonus_plan plans the postings towards the player, so it must come before a debit that is to use
 * that money. bonus_collect plans the postings from the player. It comes after the rule's own
 * postings and holds, when the player's remaining cash is known. Neither writes anything:
 * bonus_book stores the result.
 *
 * Amounts are in minor units. Loop thread. */
#ifndef FLORIN_BONUS_PLAN_H
#define FLORIN_BONUS_PLAN_H

#include "statemachine/rules/book.h"
#include "statemachine/features/bonus/bonus.h"

/* What a record does to the loaded bonus, as signed changes. */
struct bonus_change {
    wide_sum granted, staked, won, wagered, required;
    int64_t amount_minor;   /* as in struct bonus_entry */
    enum bonus_state state; /* 0: unchanged, unless `wagered` converts the bonus */
    enum bonus_exception exception;
};

void bonus_begin(struct money *m);
void bonus_load(struct money *m, uint64_t seq);

/* Applies the change to m->bonus.bonus, notes it in the record, and plans the postings towards the
 * player. Does nothing if *verdict is a rejection. May set balance_overflow. */
void bonus_plan(struct money *m, const struct bonus_change *change, enum verdict *verdict);

/* Splits the later wins of the leg again, because the stake in m->bonus.restake has left or
 * rejoined the leg. Returns the signed change in the sum of their bonus parts. Stores the new
 * splits only if `writes`. */
wide_sum bonus_split_again(struct money *m, bool writes);

#endif
