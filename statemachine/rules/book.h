/* The steps that every money rule is made of: begin (book_begin.c), detect a replay
 * (book_replay.c), plan postings (book_plan.c, book_undo.c) and book them (book.c). None of them
 * calls a rule.
 *
 * A rule plans on copies and writes only once its verdict is final, so nothing is ever undone.
 * Every function returns -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_BOOK_H
#define FLORIN_BOOK_H

#include "statemachine/rules/bonus/plan.h"
#include "statemachine/rules/rules.h"
#include "statemachine/types/command_spec.h"

enum { PLANNED_MAX = 6 }; /* player, counterparty, house:shortfall, debt, bonus, house:bonus */

struct planned {
    struct account account;
    wide_sum before_minor;
    wide_sum after_minor;
};

/* One money command while it is being decided. */
struct money {
    struct state *state;
    const struct command *command;
    const struct command_spec *spec;
    /* Its type, as player protection sees it. From level 3 an adjustment is a bet, a win or a fee.
     */
    enum command_type effect;
    enum verdict waived; /* a check that a resent command has failed; applied if none */

    /* What it names. */
    struct currency *currency;
    /* The caller (role none if unknown); later, the gateway or provider whose policy applies. */
    struct principal principal;
    struct id_space ids;
    struct player player;
    struct purse purse;    /* balance and debt change only in money_book */
    int64_t deficit_minor; /* of the purse, before the command */
    struct transaction transaction;
    struct command_keys *keys; /* where these three are stored */
    struct command_keys own_keys;
    bool tombstoned; /* its id was reversed before it arrived */
    bool session_over;
    bool session_in_other_currency;
    bool has_bet;            /* a win or settle: `original` is the applied bet that it names */
    bool bet_voided;         /* ... whose round staff have voided */
    bool bet_in_other_round; /* ... whose round is not the one that the win names */
    bool has_round;
    struct round round;
    struct entry_ref original; /* the transaction that it settles, reverses or ends */

    /* What will be written if the verdict is applied. */
    struct record record;
    char derived_id[RECORD_ID_MAX];
    struct planned planned[PLANNED_MAX];
    int n_planned;
    bool holds_changed;         /* in the purse */
    bool reverses;              /* a rollback that takes effect; `original` is the bet or win */
    bool withheld;              /* see struct decision */
    int64_t borrowed_minor;     /* new debt */
    int64_t lost_minor;         /* with a settle_seq: the net that counts towards the loss limit */
    int64_t settle_taken_minor; /* of a reversal with a settle_seq: the new settle.taken_minor */
    struct outside taken;       /* state.adoption's, with this record; unset without one */
    struct bonus_plan bonus;
};

/* The seq that the record will get. */
static inline uint64_t money_seq(const struct money *m)
{
    return m->state->seq + 1;
}

/* Whether the record will be `adopted`. */
static inline bool money_is_counted_elsewhere(const struct money *m)
{
    return m->state->adoption != NULL && m->state->adoption->counted;
}

void money_add_outside(struct outside *sum, struct account account, wide_sum credit_minor);

/* Looks up the caller and nothing else. */
int money_begin(struct money *m, struct state *s, const struct command *c, struct fault *fault);

/* Begins a command that has an id. `find` looks up what it names and sets *verdict if something is
 * missing. Returns 0 with the record begun, or 1 with *d final: a replay or a missing name. */
int money_begin_new(struct money *m, struct state *s, const struct command *c,
                    int (*find)(struct money *m, enum verdict *verdict, struct fault *fault),
                    struct decision *d, struct fault *fault);

/* Continues, after money_begin, a command that happens once for m->original. Its record belongs to
 * the original's principal and copies the original's names, accounts and requested amount.
 * Returns 0, or 1 with *d final. */
int money_begin_derived(struct money *m, struct decision *d, struct fault *fault);

/* Returns 1 if the id is taken, with the first outcome or a conflict in *d; 0 if it is free. */
int money_repeat(struct money *m, struct decision *d, struct fault *fault);

/* Lookups that set *verdict if the name is unknown. money_player needs the currency. */
int money_currency(struct money *m, struct slice code, enum verdict *verdict, struct fault *fault);
int money_player(struct money *m, enum verdict *verdict, struct fault *fault);
/* Checks the caller's role, and loads the gateway or provider that the command names. */
int money_principal(struct money *m, enum verdict *verdict, struct fault *fault);

/* Applied if m->original has the same player and currency as the record; else the mismatch. */
enum verdict money_check_owner(const struct money *m);

/* When the hold of withdrawal `c` ends if it begins at from_ms. */
uint64_t hold_expiry_ms(const struct command *c, uint64_t from_ms);

/* Plans one posting, unless the amount is zero or *verdict is a rejection. May set
 * balance_overflow. */
int money_plan(struct money *m, struct account debit, struct account credit, int64_t amount_minor,
               enum verdict *verdict, struct fault *fault);

/* The player's balance after what is planned. */
int64_t money_planned_balance(const struct money *m);

/* Lends what the player lacks of the record's requested amount. Under a waiver, notes that. */
int money_overdraw(struct money *m, enum verdict *verdict, struct fault *fault);

/* Plans the record's requested amount from its debit to its credit account, and sets its amount.
 * `shortfall` says what happens if that is more than the player has available. */
int money_transfer(struct money *m, enum shortfall shortfall, enum verdict *verdict,
                   struct fault *fault);

/* The same for a reversal, under the provider's shortfall policy. Record `seq` moved the money or
 * made it available. Debt that it repaid is owed again, and the house's part goes back. */
int money_undo(struct money *m, uint64_t seq, enum verdict *verdict, struct fault *fault);

/* What the reversal of a credit needs of the player's available money. */
struct claim_back {
    uint64_t seq;         /* of the credit */
    int64_t owed_minor;   /* the rest of the record's requested amount is covered otherwise */
    int64_t repaid_minor; /* debt that may be owed again; below 0 only to offset another step */
    int64_t house_minor;  /* of the rest, what house:shortfall returns */
    int64_t held_minor;   /* of the rest, what is under review */
};

/* The steps of money_undo for a credit: the debt that it repaid of `paid_minor`, and the plan. */
int money_repaid(const struct state *s, const struct record *credit, int64_t paid_minor,
                 int64_t *repaid_minor, struct fault *fault);
int money_take_back(struct money *m, const struct claim_back *claim, enum verdict *verdict,
                    struct fault *fault);

/* Of `missing_minor` that a reversal cannot take, the part that house:shortfall pays; the rest is
 * debt. `repaid_minor` may always be owed again. May set insufficient_funds. */
int64_t money_uncovered(struct money *m, int64_t missing_minor, int64_t repaid_minor,
                        enum verdict *verdict);

/* What house:shortfall paid or received in the player's place. */
int64_t money_house_part(const struct record *r);

/* Exchanges the record's debit and credit accounts. */
void money_turn_around(struct money *m);

/* Writes m->original's row back. */
void money_put_original(struct money *m);

/* Repays debt, appends the record, and updates balances, limits, the round and the idempotency
 * table. A rejection leaves only its record, or none until the cluster has reopened. */
int money_book(struct money *m, enum verdict verdict, struct decision *d, struct fault *fault);

/* Parts of money_book, for an applied record that has been appended. */
void money_count_use(struct money *m);
int money_count_round(struct money *m, struct fault *fault);

/* A round that the newest record opens. */
struct round round_begin(const struct state *s, struct slice currency);
/* Whether the next bet begins a new leg. */
bool round_leg_is_over(const struct round *round);

/* Rejects with the player's funds but writes nothing, so that the command can succeed later. For
 * commands whose id the caller cannot vary. */
void money_decline(struct money *m, enum verdict verdict, struct decision *d);

/* Books an applied record without a player: posts r->requested_minor from r->debit to r->credit,
 * and enters r->id, which must be free, among r->principal's ids. The currency must exist. The
 * sealed record is then in s->sealed. */
int money_book_house(struct state *s, struct record *r, uint64_t origin, struct fault *fault);

#endif
