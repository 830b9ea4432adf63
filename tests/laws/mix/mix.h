/* Trials in which the features of the money rules meet. Each seed draws every feature independently
 * of the others, and then sends random messages about the round `r` of the provider `game`. The
 * stats count the pairs of features that were in force when one of its transactions was applied.
 */
#ifndef FLORIN_LAWS_MIX_H
#define FLORIN_LAWS_MIX_H

#include "statemachine/state/rows.h"
#include "statemachine/state/state.h"
#include "tests/laws/laws.h"

enum { MIX_IDS_MAX = 48, MIX_ITEMS_MAX = 3 };

/* The numbers in the ids of accepted transactions, such as the 7 of `t7`. */
struct mix_ids {
    unsigned of[MIX_IDS_MAX];
    unsigned n;
};

struct mix {
    struct trial *trial;
    unsigned drawn;  /* bit `1 << feature` for each feature that is either on or off */
    bool has_waited; /* a day or more, since the last transaction */
    unsigned n_ids;
    struct mix_ids bets, credits;
    /* The win `t2`, with which the round begins. */
    bool has_first_win;
    unsigned first_amount;   /* in whole units */
    struct text first_names; /* its bet and kind */
};

struct message {
    struct text line;
    enum route route; /* ROUTES unless it is a transaction of `game` */
    bool reverses, stakes, stakes_in_round, has_fee, waits, releases;
    struct mix_ids bets, credits; /* that it books */
};

/* Draws the features, and books the bet `t1` and the win `t2`, perhaps at the level before the
 * plan's. Ends at the plan's level. */
void mix_begin(struct mix *x, struct trial *t);

/* The number in the id of an accepted bet or credit, or 0. */
unsigned mix_any_credit(struct mix *x);
unsigned mix_any_bet(struct mix *x);
struct message mix_any_message(struct mix *x);
struct message mix_wait(struct mix *x);
/* Returns whether the message was accepted. */
bool mix_send(struct mix *x, const struct message *message);

/* Staff release each credit that is held, as a win of its own. */
void mix_release_all(struct mix *x);
struct purse mix_purse(const struct mix *x);
/* The transaction `t<number>`, which must have been booked. */
struct entry_ref mix_find(struct trial *t, unsigned number);
bool mix_has_active_bonus(const struct mix *x);

#endif
