/* The mode in which a money command is booked.
 *
 * Nearly all commands are ordinary. A command in another mode may have been decided once before: by
 * the cluster before a restore, by another shard, or by this ledger. Its first outcome may have
 * been acted on, so some checks cannot or must not be repeated. For example, a bet that is resent
 * after a restore must not fail because its session has ended since.
 *
 * A rule asks the mode the six questions below, so that restores and merges mostly stay out of the
 * rules. A few rules, such as those of holds and settles, also test for a reopening or a mode
 * directly. Loop thread. */
#ifndef FLORIN_MODE_H
#define FLORIN_MODE_H

#include "statemachine/state/state.h"

enum mode_kind {
    MODE_ORDINARY,
    MODE_RESENT,   /* after a restore that may have lost it (features/reopening) */
    MODE_ADOPTED,  /* from another copy of the player, or to reconcile the two (legacy/merge) */
    MODE_REBOOKED, /* by the ledger, to put a settle under review (legacy/settle) */
};

/* What postings credit to a provider or gateway, and to house:shortfall. */
struct outside {
    wide_sum counterparty_minor, shortfall_minor;
};

/* What another shard has decided about the command. */
struct adoption {
    enum verdict verdict;
    bool counted; /* that shard's books have its effect, so the records here are `adopted` */
    bool held;
    bool old; /* decided below level 3, where a win did not belong to the round of its bet */
    bool is_distinct; /* from any other sender's report under its id */
    uint64_t at_ms;
    uint64_t hold_expires_ms;
    int64_t forgiven_minor; /* by house:shortfall */
    struct slice deposit;   /* the id of an assignment, or empty */
    struct outside taken;   /* what the `adopted` records so far have left to that shard's books */
};

struct mode {
    enum mode_kind kind;
    bool has_waiver;           /* the checks that depend on order are set aside */
    struct adoption *adoption; /* with MODE_ADOPTED; else NULL */
    uint64_t bonus_leg;        /* with MODE_REBOOKED: of the round, when the settle was paid */
};

/* Sets the mode, and returns the previous mode, which the caller must set again when it is done.
 * `mode` is borrowed until then. NULL is the ordinary mode. */
static inline const struct mode *mode_set(struct state *s, const struct mode *mode)
{
    const struct mode *outer = s->mode;

    s->mode = mode;
    return outer;
}

static inline enum mode_kind mode_kind(const struct state *s)
{
    return s->mode != NULL ? s->mode->kind : MODE_ORDINARY;
}

static inline struct adoption *mode_adoption(const struct state *s)
{
    return s->mode != NULL ? s->mode->adoption : NULL;
}

struct money;
struct claim_back;

/* ---- 1. Is the command eligible? ---- */

/* Whether the command is exempt from the checks of eligibility, such as those of statuses, sessions
 * and limits. mode_check_exempt then takes their place. */
static inline bool mode_is_exempt(const struct state *s)
{
    return mode_kind(s) >= MODE_ADOPTED;
}

enum verdict mode_check_exempt(const struct money *m);

/* Whether the command may have been made before its session, round or limit period ended. */
static inline bool mode_is_late(const struct state *s)
{
    return state_is_resending(s);
}

/* Whether the command may have been made before record `seq`. */
static inline bool mode_may_precede(const struct state *s, uint64_t seq)
{
    return state_is_reopening(s) && seq > s->reopening.opened_seq;
}

/* Sets *verdict if the player takes no money commands for now. */
static inline void mode_check_player(const struct state *s, const struct player *p,
                                     enum verdict *verdict)
{
    if (p->suspended && !mode_is_exempt(s)) {
        *verdict = VERDICT_MERGING;
    }
}

/* These take the verdict of a failed check: of the player's status, or of a win's bet. They return
 * that verdict, or VERDICT_APPLIED if the mode waives the check. */
enum verdict mode_waive_status(struct money *m, enum verdict failed);
enum verdict mode_waive_bet(struct money *m, enum verdict failed);

/* Whether an exempt command is known to have been applied, or to have been held for review. */
bool mode_was_applied(const struct state *s);
bool mode_holds(const struct state *s);

/* ---- 2. What covers missing money? ---- */

/* Whether missing money becomes debt, under every policy. */
static inline bool mode_lends(const struct state *s)
{
    return s->mode != NULL && s->mode->has_waiver;
}

/* Whether the house may pay missing money. It may not during a reopening, because a credit that is
 * still to be resent may cover that money. */
static inline bool mode_writes_off(const struct state *s)
{
    return !state_is_reopening(s);
}

/* What the house has already agreed to pay of a reversal, beyond claim->house_minor. */
int64_t mode_forgiven_minor(const struct state *s, const struct claim_back *claim);

/* ---- 3. Which accounts are posted? ---- */

/* Whether another shard's books already have the side of each posting that is not the player's. If
 * so, mode_redirect changes the posting's accounts, and returns false if nothing is left to
 * post. */
static inline bool mode_is_counted_elsewhere(const struct state *s)
{
    return mode_adoption(s) != NULL && mode_adoption(s)->counted;
}

bool mode_redirect(struct money *m, struct account *debit, struct account *credit,
                   int64_t amount_minor);

/* ---- 4. Which limit periods count? ---- */

/* Bit `1 << period` for each limit period that has begun since an adopted command was made. */
uint8_t mode_past_periods(const struct money *m);

/* Whether a payout lowers the player's net deposits. */
static inline bool mode_counts_payout(const struct state *s)
{
    return mode_adoption(s) == NULL || !mode_adoption(s)->old;
}

/* ---- 5. What is a replay? ---- */

/* For a payment whose id is free: finds another sender's record of the same payment. */
bool mode_find_payment(struct money *m, struct entry_ref *first);

/* Whether a withdrawal was booked by someone who may not have known how long its sender held it. */
bool mode_is_restated(const struct money *m, const struct record *withdrawal);

/* ---- 6. Is a rejection recorded? ---- */

bool mode_records(const struct state *s, enum verdict rejection);

/* Whether a rollback must wait for its unknown original, and so leaves no tombstone. */
bool mode_awaits_original(const struct money *m);

/* Parts of money_book: mode_mark runs before the record is appended, and mode_note after an
 * applied record has been. */
void mode_mark(struct money *m);
void mode_note(struct money *m);

#endif
