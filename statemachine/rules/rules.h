/* The business rules: each decides one command against the state. Loop thread. */
#ifndef FLORIN_RULES_H
#define FLORIN_RULES_H

#include "statemachine/rules/exit.h"
#include "statemachine/rules/legacy/legacy.h"
#include "statemachine/rules/mode.h"

/* What the rules decide about one command. Zero is: applied, no record. */
struct decision {
    enum verdict verdict;
    bool replayed;
    bool repeats; /* the verdict is that of an earlier record, whoever asked for it */
    bool has_record;
    bool dry_run;
    bool withheld; /* a credit that, because of a settle, did not become available in full */
    bool has_session;
    bool has_item; /* an atomic command: which item was refused */
    uint8_t item;
    uint16_t n_items; /* ... or how many outcomes are in state.items */
    int64_t balance_now_minor;
    int64_t bonus_minor, first_debt_minor; /* as in the record, for a player who has had a bonus */
    unsigned conflicts;
    struct slice sealed; /* with a record; borrows until the next command */
    struct session_info session;
    struct funds funds;         /* with a record */
    struct reached_limit limit; /* with limit_reached */
    struct slice payload;       /* borrows until the next command */
    struct slice detail;        /* replaces action_describe's text; not in s->spare */
};

/* What a rule adds to each command that it is made of. The command borrows it. */
struct step_options {
    bool reverses_rollback; /* rollback: may name a bet's rollback, which reinstates the bet */
    bool may_unsettle;      /* rollback: of a play that may do so, and that has no win */
    bool is_fee;            /* adjust: it takes no more than its atomic command pays the player */
    bool may_overdraw;      /* a fee or void: a credit that covers it is not available yet */
    bool needs_review;      /* a credit: it is held whatever its size */
    bool returns_fee;       /* rollback: its atomic command returns the fee of its original */
    bool is_only_win;       /* that its round may have */
    bool takes_game;        /* its record gets the game of its round, so a replay compares none */
    bool is_import;         /* a row from another wallet: it repeats only an equal row */
    /* It follows a protocol that cannot repeat it under a new id. A bet may be zero and reopens its
     * round. A chargeback or refund has already happened, so its deposit does not cap it. */
    bool of_dialect;
    wide_sum stakes;         /* bet: of all bets in its request, at the largest scale; or 0 */
    struct netting *netting; /* of the operation that it is a step of, or NULL (netting.h) */
};

static inline struct step_options step_options_of(const struct command *c)
{
    return c->options != NULL ? *c->options : (struct step_options){0};
}

static inline const struct step_options *step_of_dialect(void)
{
    static const struct step_options options = {.of_dialect = true};

    return &options;
}

/* Appends the decision as an outcome. */
void decision_append(const struct state *s, const struct decision *d, struct bytes *out);

/* A draft is a tentative write set: the steps of one command see each other's changes, which are
 * then all kept or all dropped. A rule has one at a time. Ending it invalidates what was read
 * in it. */
struct draft {
    uint64_t seq; /* the ledger's head when it began */
    uint8_t hash[HASH_BYTES];
};

void draft_begin(struct state *s, struct draft *draft);
void draft_keep(struct state *s);
void draft_drop(struct state *s, const struct draft *draft);

/* The rules, one function for each kind of command. Each makes the decision and puts all its
 * changes. If the replica is broken, it leaves by exit.h. */
typedef void rule_fn(struct state *s, const struct command *c, struct decision *d);

/* dispatch.c: the rule by which a merge books a record of this type again, or NULL. */
rule_fn *rule_for_adoption(enum command_type type);

rule_fn rules_money;
rule_fn rules_atomic;
rule_fn rules_hold_end;
rule_fn rules_return;
rule_fn rules_round_close;
rule_fn rules_reversal;
rule_fn rules_win_release;
rule_fn rules_void;
rule_fn rules_round_void;
rule_fn rules_currency_create;
rule_fn rules_principal_create;
rule_fn rules_principal_update;
/* The command's rights, with each allowance at its currency's scale, or a rejection. */
void rules_read_rights(struct state *s, const struct command *c, struct rights *r,
                       enum verdict *verdict);
/* The rights of the key that sends the command. The ledger's own commands have all. */
struct rights rules_sender_rights(const struct state *s, const struct command *c);
rule_fn rules_key_create;
rule_fn rules_key_update;
rule_fn rules_session_open;
rule_fn rules_session_close;
rule_fn rules_session_rotate;
rule_fn rules_session_authenticate;

/* For a command whose log entry or audit event is all its effect. */
rule_fn rules_nothing;

/* A command that says by whom it came: whether it was decided before (our own nodes repeat
 * commands), and d is how; and, once it is decided, its action. */
bool rules_acted_before(const struct state *s, const struct command *c, struct decision *d);
/* True when the key that it came under still counts; false with it refused: a node that had not
 * heard yet took the call. */
bool rules_may_act(const struct state *s, const struct command *c, struct decision *d);
void rules_write_action(struct state *s, const struct command *c, const struct decision *d);

/* What rules_atomic and rules_player_update are made of. */

/* A money command of which nothing remains. */
rule_fn rules_dry_run;
/* Makes the decision that of a dry run, whose new record has no seq or hash. Uses s->spare. */
void decision_make_dry(struct state *s, struct decision *d);
/* Decides c as refused with the verdict of `r`, a record that was made of it in a dropped draft. */
void rules_money_refuse(struct state *s, const struct command *c, const struct record *r,
                        struct decision *d);
/* If c is a confirmation, it has got `verdict` and not succeeded: its hold then never expires. */
void rules_keep_hold(struct state *s, const struct command *c, enum verdict verdict);
/* The attempts to confirm the withdrawal that c would cancel. An approval
 * keeps this as its operation's if_seq, so that a further attempt makes it stale. */
uint64_t rules_count_attempts(struct state *s, const struct command *c);
/* Closes c's round by the newest record. */
void rules_round_end(struct state *s, const struct command *c);
/* Whether the round may have been closed right after record `seq`. */
bool rules_round_was_closed(const struct state *s, const struct round *round, uint64_t seq);
/* Brings the amount to its currency's scale, or sets *verdict. */
void rules_scale_limit(struct state *s, struct limit_change *change, enum verdict *verdict);
/* Applies c's changes to *l; what they borrow of c stays borrowed. A rise waits under `terms`. */
void rules_change_limits(struct state *s, const struct command *c, struct terms terms,
                         struct limits *l, enum verdict *verdict);
/* Replaces the defaults in *l by those of `set`, which it then borrows from. A looser one waits
 * under `terms`. Pending rises also become subject to the set's. */
enum verdict rules_change_defaults(struct limits *l, const struct rule_set *set, struct terms terms,
                                   uint64_t clock_ms);
/* What a change is compared with: the limit that it names or, in place of the player's, a default.
 * NULL if there is none. */
const struct limit *rules_current_limit(const struct limits *l, const struct limit_change *change);

#endif
