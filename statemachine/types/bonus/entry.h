/* The part of a ledger record that says what the record does to a bonus (bonus.h). A record
 * concerns at most one bonus. From these parts, reports derive the bonus liability, and
 * verification recomputes the value of each bonus.
 *
 * The bonus part of a bet or win is posted between player and provider like cash, so that the
 * record's amount matches the provider's books. Further postings name bonus:PLAYER, and are not
 * part of the record's amount. A record has at most one net posting for each of these pairs:
 *   house:bonus <-> bonus:PLAYER
 *   bonus:PLAYER <-> player:PLAYER
 * For example, a bet of 10 that takes 6 from a bonus first moves 6 from bonus:PLAYER to the player,
 * and then 10 to the provider.
 *
 * A win is normally split between cash and bonus funds by the stakes of its *leg*, the run of bets
 * in a round that the win answers. Reversing a stake can split the later wins of its leg again, and
 * so take cash from the player. If the player no longer has that cash, debt:PLAYER or
 * house:shortfall pays bonus:PLAYER in the player's place. If the bet is reinstated, the house is
 * repaid before the player.
 *
 * All functions are pure. */
#ifndef FLORIN_TYPES_BONUS_ENTRY_H
#define FLORIN_TYPES_BONUS_ENTRY_H

#include "statemachine/types/bonus/bonus.h"

struct record;

/* Cases in which bonus play can yield cash too early. The rules allow them, and the report of
 * exceptions lists them. Stored: never renumber. */
enum bonus_exception {
    BONUS_NO_EXCEPTION = 0,
    BONUS_UNMATCHED_WIN = 1, /* the win's split between cash and bonus funds is uncertain */
    BONUS_UNDERWAGERED = 2,  /* the record leaves a converted bonus further below `required` */
};

/* All zero if the record concerns no bonus. Only an applied record can concern a bonus. */
struct bonus_entry {
    struct slice id, campaign; /* the grant's */
    enum bonus_state state;    /* right after the record */
    enum bonus_exception exception;
    int64_t value_minor; /* V, right after the record */
    /* Never negative. For a bet, win, settle, release or rollback, this is the bonus part of the
     * record's amount, even if the win is held. For a grant, it is the amount granted. For the end
     * of a bonus, or a withdrawal that forfeits it, it is the funds that the player loses. */
    int64_t amount_minor;
    /* The signed changes that the record makes to the bonus's totals. */
    int64_t won_minor;       /* the bonus parts of wins that stand and are not held */
    int64_t wagered_minor;   /* the stakes that count towards the wagering */
    int64_t required_minor;  /* the wagering due, which a grant or a free-spin win raises */
    int64_t converted_minor; /* the cash paid for the bonus */
};

/* A record's effect on the bonus liability, as signed changes:
 *   funds = granted - bets + wins - converted - expired - forfeited - capped + covered
 * `capped` is value that a converted bonus does not pay, because of max_conversion. `covered` is
 * what the house covers because V is negative: the rollback of a win of 30, when only 5 are left in
 * bonus funds, covers 25. */
struct bonus_flows {
    wide_sum funds, granted, bets, wins, converted, expired, forfeited, capped, covered;
};

/* All zero for a record without a bonus. */
struct bonus_flows bonus_flows_of(const struct record *r);

/* The net amount that the record's postings move from bonus:PLAYER to the player's cash. */
int64_t bonus_paid_to_player(const struct record *r);

/* A bonus as verification recomputes it from the records so far. All zero before its grant. */
struct bonus_totals {
    enum bonus_state state;
    int64_t value_minor, cap_minor, required_minor, wagered_minor;
};

/* Advances the totals by the next record of its bonus. Returns NULL if the record's state, value
 * and net bonus postings agree with the totals. Otherwise returns the error. */
const char *bonus_totals_add(struct bonus_totals *totals, const struct record *r);

/* Texts id and campaign, u8 state, u8 exception, then i64 value, amount, won, wagered, required and
 * converted. */
void bonus_entry_append(struct bytes *out, const struct bonus_entry *entry);
/* Sets in->failed on malformed input. Slices borrow. */
struct bonus_entry bonus_entry_take(struct cursor *in);

const char *bonus_exception_name(enum bonus_exception exception); /* "unmatched_win" ... */
int bonus_exception_parse(struct slice text, enum bonus_exception *exception); /* 0, or -1 */

#endif
