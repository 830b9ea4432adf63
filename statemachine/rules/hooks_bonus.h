/* The steps that bonus funds add to ordinary commands. features/bonus defines them, and
 * docs/concepts/bonuses.md describes the rules.
 *
 * Bonus funds may pay a part of a stake. A win is then split between cash and bonus funds in the
 * same ratio as the stakes that earned it. If bonus funds paid 5 of a stake of 20, they get 10 of a
 * win of 40.
 *
 * Most steps for bets, wins and their reversals are called only for a purse that has_had_bonus, so
 * they cost every other player just one test of that flag. bonus_name_spins, bonus_doubts_win and
 * bonus_collect run for any purse. Loop thread. */
#ifndef FLORIN_HOOKS_BONUS_H
#define FLORIN_HOOKS_BONUS_H

#include "statemachine/state/state.h"

struct money;

/* Whether an expiry has passed. While transactions are resent after a restore, no expiry has,
 * because a resent bet or win may have been made before it. */
static inline bool state_is_past(const struct state *s, uint64_t expires_at_ms)
{
    return expires_at_ms <= s->clock_ms && !state_is_resending(s);
}

/* Whether the purse has an active bonus that has not reached its expiry. */
static inline bool purse_has_live_bonus(const struct state *s, const struct purse *p)
{
    return p->has_had_bonus && p->bonus.seq != 0 && !state_is_past(s, p->bonus.expires_at_ms);
}

static inline struct bonus_balance purse_bonus_balance(const struct state *s, const struct purse *p)
{
    return purse_has_live_bonus(s, p) ? (struct bonus_balance){true, p->bonus.funds_minor}
                                      : (struct bonus_balance){0};
}

/* What bonus funds add to the available balance. */
static inline int64_t purse_bonus_playable(const struct state *s, const struct purse *p)
{
    int64_t available = purse_available(p);

    return bonus_playable(available, p->debt_minor, purse_bonus_balance(s, p)) - available;
}

/* A sum of stakes, and the part of that sum which bonus funds paid. */
struct stakes {
    int64_t all_minor, bonus_minor;
};

/* The stakes of a round that belong to one bonus, up to the round's close. A bonus leg can span
 * several of the round's own legs (struct leg). All zero: the round has no bonus leg. */
struct bonus_leg {
    uint64_t first_bet;             /* the first with a stake */
    uint64_t bonus_seq;             /* of the grant */
    struct stakes standing, placed; /* `placed` includes the stakes that were reversed */
    uint64_t last_share;            /* seq of the newest win that its stakes split, or 0 */
    bool in_doubt;                  /* a stake has joined bonus stakes after their bonus ended */
};

/* How a win or settle is split between cash and bonus funds. */
struct share {
    uint64_t seq, bonus_seq;
    uint64_t previous;      /* the leg's share before it, or 0 */
    int64_t paid_minor;     /* of its amount: what is neither held, replaced nor reversed */
    struct stakes standing; /* the leg's stakes before it that stand */
    /* The stakes that split the win if no stake stands. Their all_minor is above zero. */
    struct stakes fallback;
    bool is_free_spin;
    bool is_fixed; /* level 6: it has taken a settle's split, and the stakes no longer change it */
};

/* A stake that leaves or rejoins its leg. */
struct restake {
    uint64_t seq; /* of the bet; 0: none */
    struct stakes change;
};

/* The bonus's side of one money command. */
struct bonus_plan {
    /* What the other rules read. money_begin clears these. */
    int64_t covered_minor;  /* the part of the record's debit that needs no cash */
    int64_t loss_minor;     /* what the loss limit counts on top of the record's amount */
    int64_t borrowed_minor; /* new debt, on top of money.borrowed_minor */
    bool is_begun;          /* by bonus_begin; the rest is unset until then */

    struct bonus bonus; /* as the record leaves it; seq 0: none is loaded */
    wide_sum to_player_minor, from_house_minor;
    int64_t returned_minor; /* what house:shortfall gets of to_player_minor, at most */
    int64_t repaid_minor;   /* the debt that the record being undone has repaid */
    unsigned weight;        /* of a bet that qualifies; else 0 */

    struct bonus_leg leg; /* as the record leaves it; all zero: it changes none */
    bool begins_leg;      /* the bet makes `leg` its round's, even if that is none */
    bool is_late;         /* the bet follows the end of its leg's bonus */
    struct restake restake;
    struct share shares[3]; /* of a win, the win that it corrects, and the settle that it follows */
    unsigned n_shares;
};

/* Before a bet's limits are checked: sets m->bonus.covered_minor to its bonus part. */
void bonus_split_bet(struct money *m);
/* Plans the whole bet, in place of money_transfer. */
void bonus_bet(struct money *m, enum verdict *verdict);
/* After a bet is planned: notes whether a held win may have overtaken it. */
void bonus_note_bet(const struct money *m);

/* For a new win with `spins`, in any purse: returns VERDICT_APPLIED, or the reason why the win must
 * wait. A win that was booked before its reference is known would stay cash for good. */
enum verdict bonus_name_spins(const struct money *m);

/* Whether staff must review a free spin's win: it has the reference of a bonus in another currency,
 * or its bonus has converted and says so in `late_spins`. For any purse. */
bool bonus_doubts_win(struct money *m);

/* These follow the planning of a win, or of the release of m->original, including its holds. The
 * bonus takes the part of the win that the bonus's stakes have earned. */
void bonus_win(struct money *m, enum verdict *verdict);
void bonus_release(struct money *m, enum verdict *verdict);

/* Before the postings of a bet's reversal, or of the reinstatement that undoes rollback
 * `undone_seq`. */
void bonus_return_stake(struct money *m, const struct record *bet, enum verdict *verdict);
void bonus_retake_stake(struct money *m, const struct record *bet, uint64_t undone_seq,
                        enum verdict *verdict);
/* Before the postings that reverse m->original, a win or settle. If the win had replaced a settle,
 * `restored_minor` is the part of that settle which the reversal makes available again. */
void bonus_undo_win(struct money *m, int64_t restored_minor, enum verdict *verdict);
/* After the postings of any of the three reversals above: plans the bonus's postings that take
 * money from the player. Cash that the player lacks becomes debt; in a rollback it falls under the
 * shortfall policy. */
void bonus_collect(struct money *m, enum verdict *verdict);

/* The two parts of a grant. bonus_name_terms reads the terms and looks up what they name.
 * bonus_grant does the rest, once the player has been found eligible. */
enum verdict bonus_name_terms(struct money *m);
enum verdict bonus_grant(struct money *m);

/* Lets an accepted withdrawal forfeit the active bonus, if its terms say so. */
void bonus_withdraw(struct money *m, enum verdict *verdict);

/* Lets a planned refund or chargeback forfeit the active bonus, if that names m->original. */
void bonus_take_back(struct money *m, enum verdict *verdict);

/* Ends the player's active bonuses, each by a record with this reason. Changes the player's row. */
void bonus_forfeit_all(struct state *s, struct slice player, const char *reason);

/* Part of money_book, for an applied record that has been counted in its round. */
void bonus_book(struct money *m);

#endif
