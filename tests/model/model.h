/* A naive model of the wallet's rules, to hold the engine against.
 *
 * It is written from the contract, not from the engine: no layers, no checkpoints, no encodings,
 * nothing clever. Everything is an object in a table, changed in place; what must be all or nothing
 * is tried for real, and undone from a list of old bytes; what a limit has used is counted anew
 * from the ledger each time. It speaks the engine's own words (commands, verdicts, records) so that
 * answers can be compared field by field.
 *
 * Slices of a command are kept as they are: its text must live as long as the model. One thread. */
#ifndef FLORIN_MODEL_H
#define FLORIN_MODEL_H

#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"
#include "statemachine/types/hold_cause.h"
#include "statemachine/types/query.h"
#include "statemachine/types/reopening/phase.h"
#include "tests/model/table.h"

struct m_currency {
    bool exists;
    uint8_t scale;
    uint64_t origin;
    wide_sum uncovered_minor; /* the net shortage of the operation that is being decided */
};

struct m_principal {
    enum role role; /* none: there is no such principal */
    uint64_t origin;
    bool disabled;
    struct policy policy;
    struct slice dialect; /* its name, or empty */
};

struct m_key {
    bool exists;
    uint64_t origin;
    bool disabled;
    enum key_kind kind;
    enum role role;
    struct slice principal;
    struct slice sealed;
    const uint8_t *secret_hash;
    struct rights rights;
};

enum { MODEL_RULE_SETS = 3, MODEL_SETTERS = SET_BY_RULE_SET + 1 };

struct m_rule_set {
    uint64_t origin;
    struct slice id;
    struct limit_change limits[DEFAULT_LIMITS_MAX];
    int64_t minor[LIMIT_CHANGES_MAX];
    struct terms terms;
    unsigned n_limits;
    bool exists;
};

struct m_player {
    bool exists;
    uint64_t origin;
    uint64_t created_at_ms;
    uint64_t last_seq;
    struct slice currencies[CURRENCIES_PER_PLAYER];
    unsigned n_currencies; /* 0: any */
    enum player_status status;
    uint64_t until_ms;
    bool block_comes_back; /* after a self-exclusion */
    uint64_t block_until_ms;
    uint32_t reminder_s;
    struct slice password_hash;
    bool frozen, closed, withdrawals_locked, locked_by_compliance;
    bool records_kept;
    uint64_t revised; /* its revision, or 0 if that has never risen */
    struct slice metadata, time_zone, zone_rules;
    const struct m_rule_set *rule_set, *former[MODEL_RULE_SETS + 1]; /* NULL: none */
    unsigned n_former;
    uint64_t former_until_ms;
    bool had_rule_set;
    bool awaits_return; /* its self-exclusion does not lapse */
    uint32_t return_wait_s;
    uint64_t returns_at_ms; /* 0: not requested */
    uint64_t person;        /* 0: not linked */
    unsigned place;         /* among that person's accounts */
    bool only_breaks;       /* make up the self-exclusion */
    bool has_own_terms;     /* a linked account has passed on terms of return */
};

/* Stands for the payouts that lower net deposits. */
#define PAID_OUT LIMIT_KINDS

/* What another wallet had counted in a period, beyond this ledger's records. */
struct m_brought {
    uint32_t period; /* its first local day */
    int64_t minor[PAID_OUT + 1];
};

struct m_account {
    wide_sum minor;
    /* Players only. */
    int64_t review_minor;                /* held wins */
    uint32_t earliest_day;               /* a change of zone never moves the date before this one */
    uint32_t old_periods[LIMIT_PERIODS]; /* as in m_note, for its last change below level 3 */
    struct m_brought brought[LIMIT_PERIODS];
    bool used;
    bool has_opening_balance;
};

enum { MODEL_PLAY_MAX = 512 };

/* What staff have voided in one play, and what its provider has sent since. */
struct m_changed_play {
    uint64_t seqs[MODEL_PLAY_MAX]; /* in the order of joining */
    unsigned n;
    uint64_t decided_seq; /* staff have decided the entries up to this one */
    bool has_result;
};

struct m_transaction {
    uint64_t seq;       /* 0: not decided yet */
    uint64_t rolled_by; /* seq of the rollback that reversed or tombstoned it */
    uint64_t origin;
    bool is_paired; /* a payment: a second sender has reported it */
    unsigned items; /* an atomic call's id: of so many records, from seq on, that are its items' */
    uint64_t retaken_by;         /* a win or adjustment: the last rollback that undid its void */
    struct m_changed_play *play; /* the last that it has joined, or NULL */
};

/* The deferred call that an item last came with. */
struct m_carrier {
    const uint64_t *listed;
    uint64_t number;
};

struct m_rounds {
    const struct command *grant; /* NULL: there are none */
    uint64_t ends_ms, bonus_seq, origin;
    unsigned status, attempts;
};

struct m_bonus {
    uint64_t seq; /* of its grant; 0: there is none */
    struct slice player, currency;
    struct bonus_terms terms;
    enum bonus_state state;
    bool queued; /* for expiry, whatever its state */
    int64_t value, required, wagered;
    uint64_t deposit_seq; /* that earned it, or 0 */
    uint64_t expires_at_ms, ended_at_ms;
};

struct m_weights {
    struct slice encoded;
    uint64_t origin;
};

/* What a record does to a bonus, in minor units. */
struct m_shift {
    uint64_t seq;          /* of the grant; 0: nothing */
    enum bonus_state ends; /* 0: the state stays */
    bool unmatched;
    int64_t part;                                    /* of the record's amount */
    int64_t granted, staked, won, wagered, required; /* changes */
    int64_t from_debt, from_house; /* what these pay the bonus in the player's place; signed */
};

/* The part of a win that belongs to a bonus. */
struct m_ratio {
    uint64_t bonus;
    int64_t part, whole;
};

/* What a win or settle is split by, or the leg that a bet has joined. */
struct m_basis {
    uint64_t leg, bonus_seq; /* its first stake, and the grant; 0: it has no bonus */
    uint64_t bet_seq;        /* the named bet */
    struct m_ratio fixed;    /* of a free spin, or of the settle that it replaces */
    uint64_t place;          /* of a correction: the win whose earlier stakes split it */
    bool is_spin;
    bool by_own_bet; /* of a bet: it follows the end of its leg's bonus */
    bool in_doubt;   /* of a bet: its leg is, from then on */
};

/* The settles whose money a credit may be, although it does not follow them. */
struct m_unmatched {
    bool is_stray;      /* all of them */
    int64_t amounts[3]; /* those of these amounts */
};

/* What the model knows about a record besides its content. */
struct m_note {
    int64_t available_minor; /* right after it */
    uint64_t call_seq;       /* the last record before its command */
    struct slice charged_to; /* the principal whose allowance it uses */
    uint64_t deposit_seq;    /* of a chargeback or refund */
    uint64_t subject_seq;    /* the record that it reverses, reinstates or releases */
    int64_t reported_minor;  /* the whole refund or dispute of an unallocated payment */
    bool inherited;          /* a record whose round or game is not the command's */
    unsigned undoes_in;      /* of a rollback: bit `1 << period` where its original still counts */
    unsigned imported_in; /* of an imported record: likewise, where the other wallet counted it */
    bool is_fee;
    enum hold_cause cause;  /* of a win or adjustment that was held at level 10 */
    bool is_for_round;      /* of a win: its protocol has one win for all bets of a round */
    bool lacks_stake;       /* the record has left a paid win without its stake */
    bool follows_retake;    /* it undoes the void of a win or adjustment, or comes after that */
    bool has_retake;        /* of a release */
    bool splits_anew;       /* of a release: its basis replaces that of its win */
    bool keeps_split;       /* of a win of zero: it corrects one that was split, or all cash */
    bool follows_win;       /* of a bet's rollback: a win of that bet stood */
    bool corrects_void;     /* of a win: staff had voided the result that it corrects */
    unsigned lost_again_in; /* of a reinstatement: the periods that began after the refund */
    unsigned regained_in;   /* of the next refund: those of them that have not ended */
    bool of_earlier_leg;    /* of a win: it corrects one from before its round's leg */
    int64_t offset_minor;   /* of a held credit: what it has taken off the loss already */
    int64_t offsets_minor;  /* of an operation's last record: that of all its credits */
    bool withheld;          /* a credit that met a settle */
    struct m_unmatched unmatched;
    int64_t fee_minor;   /* of a credit: what it paid of fees that protection would have stopped */
    uint64_t settle_seq; /* of a win that followed a settle, and of the reversal of either */
    int64_t prepaid_minor;  /* of such a win: what the settle had made available */
    int64_t taken_minor;    /* of such a reversal: what it took of the settle's money */
    int64_t deferred_minor; /* ... and what it leaves to a held settle */
    bool suspends;          /* the void of a settle that is then booked as held */
    uint64_t rebooks_seq;   /* of such a held settle: the one whose deferred reversals it pays */
    int64_t rebooked_minor; /* ... and how much that is */
    int64_t only_for_minor; /* of a settle: the amount that a win needs to replace it, or 0 */
    bool is_sole_play;  /* of a settle: no other play of its round could send a win without a bet */
    int64_t lost_minor; /* how much such a record lowered the player's unheld money */
    bool is_transfer;   /* between shards */
    struct m_shift bonus;
    int64_t bonus_paid_minor; /* the net from the bonus to the player's cash */
    struct m_basis basis;
    struct bonus_balance bonus_balance; /* right after it */
    uint32_t day;
    struct reached_limit limit;
    uint32_t periods[LIMIT_PERIODS]; /* the first local day of each limit period that counts it */
};

struct m_round {
    bool exists;
    bool closed, voided;
    uint64_t closed_by;   /* the newest record when it was closed */
    uint64_t reopened_by; /* the last bet that reopened it at level 3 */
    uint64_t leg_since;   /* its current leg begins with this seq; 0 if it opened below level 3 */
    struct slice currency;
    uint64_t opened_at_ms;
    uint32_t bets;
    struct m_changed_play *play; /* the one that its new entries may continue, or NULL */
    bool has_old_void; /* level 10 has voided a stake of its leg, and no play lists that */
};

struct m_hold {
    bool exists;
    bool ended;            /* confirmed or cancelled */
    bool kept;             /* someone tried to confirm it */
    struct slice tried_by; /* from level 5: who, and what became of that */
    enum verdict tried;
    unsigned n_tries; /* these three: from level 6 */
    int64_t most_tried;
    bool by_several;
    bool is_reported_paid, paid_after_return; /* the second: all of it was back by then */
    struct slice player, currency, gateway;
    int64_t minor;
    uint64_t expires_at_ms;
};

/* The confirmation or the cancelling of a withdrawal: a place of its own beside the client's ids.
 */
struct m_end {
    char reason[ID_MAX + 64]; /* of a final settle: that of the wins which come after all */
    struct m_transaction transaction;
    char id[RECORD_ID_MAX + 1];
};

struct m_session {
    bool exists;
    uint64_t origin;
    uint64_t rotated_by; /* origin of the last rotation */
    struct slice token;
    struct session_info info;
};

struct m_token {
    struct slice session; /* whose it is, or was */
};

struct m_limit {
    bool exists;
    uint64_t number; /* in the order of creation */
    int64_t minor;
    bool pending, pending_none, needs_confirmation;
    int64_t pending_minor;
    uint64_t requested_at_ms, effective_at_ms;
};

/* Which action a command of this origin has left. */
struct m_origin {
    uint64_t number; /* 0: none */
};

/* An atomic call that was decided, and stands apart from the transactions. */
struct m_call {
    uint64_t first_seq; /* its items' records follow each other; 0: there is none */
    unsigned n_items;   /* 0: it was refused, and that is the record */
};

struct undo;

struct model {
    uint64_t clock_ms;
    struct record *records; /* records[seq - 1] */
    struct m_note *notes;   /* likewise */
    uint64_t n_limits, n_persons, n_plays;
    uint32_t epoch; /* of the shard map; 0 without one */
    enum cluster_phase phase;
    bool has_decided_phase;
    unsigned n_listed;
    uint64_t n_ever_listed, n_waived; /* the waiver covers the first n_waived */
    uint64_t opened_seq, closed_seq;
    unsigned level;
    /* Each of these means that level or a higher one. */
    bool level_2, level_3, level_4, level_5, level_6, level_7, level_8, level_9, level_10, level_11;
    uint64_t level_1_seq, level_2_seq, level_3_seq, level_9_seq,
        level_10_seq; /* the last of each */
    /* Set by the caller: the model has no log and no indexes. */
    uint64_t level_2_entries; /* log entries completed since the upgrade */
    bool begins_entry;        /* the next command is the first of its log entry */
    bool indexing;            /* commands that need the indexes are deferred */
    uint64_t seq;
    size_t room;
    struct action *actions; /* actions[number - 1]; their details are our own */
    uint64_t n_actions;

    struct table currencies;   /* code */
    struct table principals;   /* name */
    struct table keys;         /* name */
    struct table players;      /* name */
    struct table accounts;     /* kind, name, currency */
    struct table transactions; /* principal, "" or player, id */
    struct table rounds;       /* principal, player, round */
    struct table holds;        /* principal, "" or player, id */
    struct table ends;         /* the hold's principal and player, its id, and how */
    struct table sessions;     /* id */
    struct table tokens;       /* hash */
    struct table limits;       /* player, currency, kind, period, setter */
    struct table rule_sets;    /* id */
    struct table calls;        /* principal, "" or player, id */
    struct table origins;      /* in decimal */
    struct table references;   /* provider, player, reference: the id of a bet */
    struct table grants;       /* provider, id */
    struct table captures;     /* gateway, payment */
    struct table kept;         /* in decimal; an event that has ended has the number 0 */
    uint64_t last_kept;
    struct table outcomes;    /* gateway, chargeback */
    struct table unallocated; /* gateway, id; remaining_minor is not kept */
    struct table handovers;   /* gateway, payment */
    struct table claims;      /* kind, principal, id: the owner */
    struct table listed;    /* step and sender, "" or player, id: its number while it is deferred */
    struct table carriers;  /* sender, "" or player, an item's id: struct m_carrier */
    struct table aliases;   /* principal, "" or player, id: the seq of another's payment */
    struct table once_free; /* player: whether unrestricted at an update since the restore */
    struct table approvals; /* number */
    struct table bonuses;   /* the seq of the grant */
    struct table free_rounds; /* id */
    struct table weights;     /* id */
    struct table plays;       /* number: struct m_changed_play */
    struct table texts;       /* each is its own key */

    /* The command that is being decided, for its steps to see. */
    struct m_context {
        const struct command *sent; /* NULL while the ledger acts by itself */
        bool previews; /* it will be undone, so it adds no approval and lists no rejection */
        enum command_type type;
        unsigned flags;        /* of a play */
        wide_sum stakes_minor; /* of all bets of an atomic command or play */
        bool has_new_stake;    /* one of those is above zero, and no repeat */
        bool has_fees;         /* an atomic command that pays as much as its adjustments take */
        bool has_credit;       /* ... or has a win or a positive adjustment */
        bool returns_fees;     /* ... or gives back the fees that its rollbacks' originals paid */
        bool in_doubt;         /* ... or has a rollback that undoes nothing */
        wide_sum returnable_minor; /* what is left of struct m_fees's */
        bool repeats_rejection;    /* it has met one that was recorded earlier */
        bool has_win;              /* a play */
        bool pairs;                /* it has met another sender's report of its payment */
        bool hides_funds;          /* an outcome of it does */
        bool block_waits;          /* it has set a block during a self-exclusion */
        bool meets_refusal; /* an event, under whose id an entry was rejected as rolled_back */
        bool has_waiver;
        bool adopts;
        const struct record *rebooks; /* the settle that it books again as held, or NULL */
        bool staff;                   /* a person's payment, which shares its gateway's ids */
        struct slice actor;           /* whom its records name, or empty */
        uint64_t seq_before;
        struct slice approver, approval;
        bool is_approved;             /* also while the approval is only tried */
        bool settles_spin;            /* its bet is a free spin */
        uint64_t old_wins[ITEMS_MAX]; /* level 7: earlier wins that its rollbacks name */
        unsigned n_old_wins;
        struct m_changed_play *play; /* of an entry that one of its steps names, or NULL */
        uint64_t awaited_seq;        /* its first bet that a win may have overtaken, or 0 */
        uint64_t late_bet_seq;       /* the bet that releases such a win */
        enum { NETTING_NONE, NETTING_TRIAL, NETTING_KNOWN } netting;
    } call;

    struct undo *undo; /* old bytes, newest first */
    unsigned tries;    /* how deep */

    struct bytes scratch;
    struct bytes payload; /* of the last outcome */
    struct bytes detail;  /* of the audit event of an approval */
};

/* What a command answered: an atomic one has an outcome for each item as well. */
struct m_outcome {
    struct outcome outcome;
    struct outcome items[ITEMS_MAX];
};

void model_init(struct model *m);
void model_release(struct model *m);

/* Decides one command of an entry with this clock. The outcome borrows from the model. */
void model_apply(struct model *m, uint64_t time_ms, const struct command *c, struct m_outcome *o);

/* Whether level 1 data may still be unindexed: the upgrade indexes 2,048 rows, an entry 64. */
static inline bool model_may_be_indexing(const struct model *m)
{
    return m->level_1_seq + m->sessions.n >= 2048 + 64 * m->level_2_entries;
}

/* What the queries are compared with. */
int64_t model_held(struct model *m, struct slice player, struct slice currency, unsigned *n);
enum player_status model_status(const struct model *m, const struct m_player *p);
uint64_t model_until(const struct model *m, const struct m_player *p); /* 0: without end */
int64_t model_used(struct model *m, struct slice player, struct slice currency,
                   enum limit_kind kind, enum limit_period period);
/* The sum behind that, which may be negative. `kind` may be PAID_OUT, but not net deposits. */
int64_t model_counted(struct model *m, struct slice player, struct slice currency,
                      enum limit_kind kind, enum limit_period period);
/* The limit as it is at this moment: one whose loosening is due has changed. */
struct m_limit *model_limit(struct model *m, struct slice player, const struct limit_change *name);
/* Whether it exists and is not a default that the player's own replaces. */
bool model_limit_applies(struct model *m, struct slice player, const struct limit_change *name);

/* Enumerates every kind, period and setter. */
static inline struct limit_change model_nth_limit(unsigned i, struct slice currency)
{
    return (struct limit_change){i / MODEL_SETTERS / LIMIT_PERIODS,
                                 i / MODEL_SETTERS % LIMIT_PERIODS, currency,
                                 .set_by = (uint8_t)(i % MODEL_SETTERS)};
}

/* --- what the model's own files share --- */

/* Call it before every change of an object that may have to be undone. */
void model_touch(struct model *m, void *object, size_t size);

/* Tries something: all that changes from here can be undone. Tries may be nested. */
struct m_mark {
    struct undo *undo;
    uint64_t seq;
};
struct m_mark model_try(struct model *m);
void model_keep(struct model *m);
void model_undo(struct model *m, struct m_mark mark);

struct m_currency *model_currency(struct model *m, struct slice code);
struct m_principal *model_principal(struct model *m, struct slice name);
struct m_player *model_player(struct model *m, struct slice name);
struct m_account *model_account(struct model *m, struct account a, struct slice currency);
/* The player if the principal's ids are one player's, else nobody. */
struct slice model_ids_of(struct model *m, struct slice principal, struct slice player);
struct m_transaction *model_transaction(struct model *m, struct slice principal,
                                        struct slice player, struct slice id);
struct m_round *model_round(struct model *m, struct slice principal, struct slice player,
                            struct slice round);
struct m_hold *model_hold(struct model *m, struct slice principal, struct slice player,
                          struct slice id);
struct m_session *model_session(struct model *m, struct slice id);
/* The session that has or had this token; one that does not exist otherwise. */
struct m_session *model_token_session(struct model *m, const uint8_t *hash);
/* The record under `id` among the ids of c's sender, or NULL. For an atomic call, its first. */
const struct record *model_record(struct model *m, const struct command *c, struct slice id);
/* Closes an open round by the newest record. */
void model_close_round(struct model *m, struct m_round *round);

static inline struct account player_account(struct slice name)
{
    return (struct account){ACCOUNT_PLAYER, name};
}

static inline struct account shortfall_account(void)
{
    return (struct account){ACCOUNT_HOUSE, slice_of("shortfall")};
}

/* A merge books against the house in the provider's place. */
static inline struct account model_adopted_account(const struct model *m, struct account a)
{
    return m->call.adopts && a.kind == ACCOUNT_PROVIDER
               ? (struct account){ACCOUNT_HOUSE, slice_of("adjustment")}
               : a;
}

static inline int64_t model_balance(struct model *m, struct slice player, struct slice currency)
{
    return (int64_t)model_account(m, player_account(player), currency)->minor;
}

/* The next record: gets its seq, time, link and hashes. */
void model_append(struct model *m, struct record *r);

/* One money command while it is decided. */
struct move {
    struct account debit, credit;
    int64_t amount;
};

struct deed {
    const struct command *c;
    struct m_transaction *own; /* its place under its id */
    struct slice currency;
    uint8_t scale;
    int64_t asked;
    struct account debit, credit;
    struct move moves[POSTINGS_MAX];
    int n_moves;
    struct m_transaction *marks; /* the original that this rollback reverses or tombstones */
    struct slice round, game;    /* of a rollback's original */
    struct slice actor;
    struct slice reason; /* the ledger's own */
    uint64_t subject_seq;
    bool reinstates;
    bool imported; /* it moves nothing */
    uint64_t deposit_seq;
    int64_t review_minor; /* change of the player's held wins */
    uint64_t settle_seq;  /* these as in m_note */
    int64_t prepaid_minor, taken_minor, deferred_minor, only_for_minor;
    struct m_unmatched unmatched;
    bool withheld, is_sole_play, splits_anew, has_sought_play;
    enum hold_cause cause;      /* why it would be held */
    enum hold_cause stake_fate; /* of a win at level 10 */
    bool is_held;               /* with settle_seq, where review_minor does not tell */
    struct reached_limit limit;
    struct m_shift bonus;
    struct m_basis basis;
    int64_t bonus_paid_minor;
    struct bonus_terms terms;    /* of a grant */
    struct m_changed_play *play; /* the one that it continues, or NULL */
    bool leaves_play;            /* a bet that begins another play of its round */
};

/* model_decide.c: the verdict of a command whose names exist, and what it would do. */
enum verdict model_decide(struct model *m, struct deed *d);
enum verdict model_decide_rollback(struct model *m, struct deed *d);
/* Plans to move or hold the amount, which a player who pays it must have. */
enum verdict model_pay(struct model *m, struct deed *d);
/* Plans the reversal of an applied bet or win. */
enum verdict model_reverse(struct model *m, struct deed *d, const struct record *original);
/* Makes the deed a rollback that takes the stake of `bet` again. */
void model_reinstate(struct deed *d, const struct record *bet);
/* Adds a move to the deed, unless an account would not hold it. Zero moves nothing. */
enum verdict model_move(struct model *m, struct deed *d, struct account debit,
                        struct account credit, int64_t amount);

/* model_money.c */
void model_money(struct model *m, const struct command *c, struct outcome *o);
/* Checks the names and the amount of d->c, and sets the currency, scale and amount in *d. */
enum verdict model_named(struct model *m, struct deed *d);
/* model_money, telling how it was decided. */
void model_money_deed(struct model *m, const struct command *c, struct deed *d, struct outcome *o);
/* The first answer, or what differs. */
void model_again(struct model *m, const struct m_transaction *t, const struct command *c,
                 struct outcome *o);
void model_first_answer(struct model *m, const struct m_transaction *t, uint64_t origin,
                        struct outcome *o);
/* Makes the record, moves the money, says so. */
void model_write_down(struct model *m, struct deed *d, enum verdict verdict, struct outcome *o);

/* A rejection that shows the balance but is not recorded. */
void model_decline(struct model *m, struct deed *d, enum verdict verdict, struct outcome *o);

void model_atomic(struct model *m, const struct command *c, struct m_outcome *o);
void model_end_hold(struct model *m, const struct command *c, struct outcome *o);
/* The hold that a confirmation or cancellation names, or NULL. */
struct m_hold *model_named_hold(struct model *m, const struct command *c);
/* The model knows no stop but that of a disabled gateway. */
bool model_stops_payouts(struct model *m, struct slice gateway);
/* After an attempt to confirm: from level 4 on, an open hold then never expires. h may be NULL. */
void model_keep_hold(struct model *m, const struct command *confirmation, enum verdict verdict);
void model_create(struct model *m, const struct command *c, struct outcome *o);
void model_update(struct model *m, const struct command *c, struct outcome *o);
void model_player_update(struct model *m, const struct command *c, struct outcome *o);
/* model_action.c: a command that says by whom it came. True when it was decided before: *o is how.
 */
bool model_acted_before(struct model *m, const struct command *c, struct outcome *o);
/* False when the key that it came under is disabled, or whose key it is. */
bool model_may_act(struct model *m, const struct command *c, struct outcome *o);
void model_write_action(struct model *m, const struct command *c, const struct outcome *o);
void model_sessions(struct model *m, const struct command *c, struct outcome *o);

/* Notes how the newest record, an applied one, counts towards limits. */
void model_note_usage(struct model *m);
/* Lets the held credits after record `seq` offset the loss that reversals of wins have added since.
 */
void model_offset_loss(struct model *m, uint64_t seq);

enum verdict model_limits_fit(struct model *m, const struct command *c,
                              int64_t minor[static LIMIT_CHANGES_MAX]);
void model_change_limit(struct model *m, struct slice player, const struct limit_change *change,
                        int64_t minor, struct terms terms);

/* True when a limit of this kind would be exceeded. */
bool model_over_limit(struct model *m, struct deed *d);

#endif
