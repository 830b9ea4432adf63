/* The state as typed things: currencies, principals, keys, players, balances, transactions,
 * sessions, rounds, holds, the ledger and its head. Private to the state machine.
 *
 * How each is stored (integers little-endian, text = u8 length and bytes); what stands in brackets
 * is left out when it is all zero, and was not there in format 1 (in a key: where ids are unique
 * for the principal; not there before format 3):
 *   currency     code                           u8 scale, u64 origin
 *   principal    name                           u8 role, u64 origin [u8 disabled, policy as in
 *                                               query.h]
 *   key          key id                         u8 role, u8 disabled, 32 bytes hash, u64 origin,
 *                                               text principal [text sealed: an hmac key]
 *   player       name                           u8 status, u64 created at ms, u64 origin,
 *                                               u64 last seq, u8 n and n texts: currencies allowed,
 *                                               u8 n and n texts: currencies held [u64 until ms,
 *                                               u32 reminder s, u8 bits: 1 limits, 2 password, 4 a
 *                                               block beneath: then u64 until ms; at level 2 also
 *                                               8 frozen, 16 closed, 32: then u32 session epoch,
 *                                               text time zone]
 *   balance      u8 kind, text name, currency   i64 minor units [a player's: u32 day, i64 used by
 *                                               kind and period, u8 n, n active holds: u64 seq,
 *                                               i64 minor units, u64 expires at ms]
 *   transaction  text principal [u8 0, text
 *                player], id                    u64 seq, u64 rolled by, u64 origin
 *   ledger       u64 big-endian seq             sealed record
 *   session      id                             texts player, provider, game, u64 opened, expires,
 *                                               closed, authenticated at ms, u32 reminder s,
 *                                               u64 origin, 32 bytes token hash [level 2: u32
 *                                               epoch, text currency]
 *   token        32 bytes token hash            session id; the session's own hash says whether it
 *                                               is still this one
 *   round        texts provider, player, round  u64 opened at, u64 closed at, u64 closed by seq,
 *                                               u32 bets, text currency
 *   hold         as of a transaction            u64 seq, u64 closed by seq, u64 expires at ms,
 *                                               i64 minor units, texts player, currency, gateway
 *   limit        player                         u8 n, n limits: u8 kind, u8 period, text currency,
 *                                               u8 bits (1 an amount, 2 pending, 4 pending is an
 *                                               amount), i64 amount, i64 pending, u64 effective at
 *   password     player                         hash
 *   action       u64 big-endian number          sealed action (action.h)
 *   origin       u64 big-endian origin          u64 number of the action that its command left
 *   meta         "format" u32, "applied" u64, "chain" u64 seq and 32 bytes hash, "clock" u64,
 *                "directory" u64, from format 4 on: "actions" u64 number and 32 bytes hash of the
 *                newest, u64 seq that it holds; and "term" u64 index, u64 term of that entry: only
 *                if the index is the applied one, for a program that does not know it leaves an old
 *                one there
 * From feature level 2 on, where they are not zero:
 *   balance      an i128 where an i64 is too small; a player's ends with i64 debt, i64 under review
 *                and, after an opening balance, u8 1
 *   transaction  u8 flags and the fields that they announce (state_ledger.c); in the key, a
 *                client's id that contains a slash has u8 1 before it
 *   round        u8 flags and the fields that they announce (state_play.c); level 2 has only 1,
 *                voided
 * From level 3 on, where they are not zero:
 *   balance      after a player's debt and review, u64 counted_from for each period; then i64
 *                paid out for each period
 *   limit        bits 8: the operator's, 16: a rule set's, 32: pending needs confirmation, 64: u32
 *                wait s follows
 *                a purse that has had a bonus ends with struct purse_bonus and u8 2, or 3 after an
 *                opening balance
 *   player       bit 64: early wins; bit 128: suspended
 *   key          after `sealed`, which may then be empty, its rights (types/staff/rights.h)
 *
 * A change of this needs a new STATE_FORMAT.
 *
 * A withdrawal's confirmation and cancelling stand among the transactions under the withdrawal's id
 * with "/confirm" or "/cancel" behind it, apart from clients' ids (derived_ids). The id of an
 * atomic call is one of its principal's transaction ids, too, and leads to its items' records:
 * rules_atomic.c.
 *
 * What a money command changes it has read before, so those three (transaction, player, purse) can
 * be named by a key that is made once: *_key, then *_at. It holds for one command.
 *
 * Getters return 1 found, 0 not, -1 the replica is broken. What they give borrows until the next
 * put to the same table. All on the loop thread. */
#ifndef FLORIN_STATE_H
#define FLORIN_STATE_H

#include "statemachine/types/staff/rights.h"
#include "statemachine/types/action.h"
#include "statemachine/store/layers.h"
#include "statemachine/base/mutant.h"
#include "statemachine/types/reopening/phase.h"
#include "statemachine/types/record.h"
#include "statemachine/types/query.h"

enum {
    /* What is written; older ones are read, too. Format 3: a program that knows only older ones
     * would look for a player's ids where no player's are. Format 4: there are actions, and the
     * ledger's records say so. Format 5: a player may have a block beneath a self-exclusion. */
    STATE_FORMAT = 7,         /* at feature level 3: adds the meta entry "level3" */
    STATE_FORMAT_LEVEL_2 = 6, /* adds the meta entries "level" and "resets" */
    STATE_FORMAT_LEVEL_1 = 5,
    STATE_FORMAT_OLDEST = 1,
    STATE_FORMAT_ACTIONS = 4, /* from which on there are actions */
    HOLDS_MAX = 64,           /* active at a time, for one player and currency */
    MS_PER_DAY = 86400000,
};

/* A currency that was used since the start, kept by code so that every bet finds it at once. */
struct currency {
    char code[CURRENCY_CODE_MAX];
    uint8_t code_len;
    uint8_t scale;
    uint64_t origin;
    wide_sum sum; /* of all changes of all balances since the start: zero after every command */
};

struct principal {
    enum role role;
    uint64_t origin;
    bool disabled; /* for the api: commands that are in the log already are honoured */
    struct policy policy;
};

/* Whose ids: a principal's, or where those are unique per player, its ids for one player. */
struct id_space {
    struct slice principal;
    struct slice player; /* empty: for all of them */
    bool derived; /* holds the names that the ledger derives from ids, such as "w1/confirm" */
};

static inline struct id_space derived_ids(struct id_space ids)
{
    ids.derived = true;
    return ids;
}

struct key {
    enum role role;
    bool disabled;
    uint64_t origin;
    const uint8_t *secret_hash; /* a bearer key's; else zeros */
    struct slice principal;
    struct slice sealed; /* an hmac key's; else empty */
    struct rights rights;
    struct slice subject;  /* a sign-on key's, which always has an expiry; else empty */
    uint64_t signed_on_ms; /* when its latest sign-on began; 0: never */
};

static inline enum key_kind key_kind_of(const struct key *k)
{
    if (k->subject.len > 0) {
        return KEY_SSO;
    }
    return k->sealed.len > 0 ? KEY_HMAC : KEY_BEARER;
}

/* Operators make all other keys, so one such key must always remain. */
static inline bool key_is_lasting_operator(const struct key *k)
{
    return k->role == ROLE_OPERATOR && !k->disabled && k->rights.expires_at_ms == 0;
}

struct player {
    enum player_status status; /* as set; see player_status_at */
    uint64_t until_ms;
    bool blocked; /* beneath a self-exclusion: what is left when that is over */
    uint64_t blocked_until_ms;
    uint64_t created_at_ms;
    uint64_t origin;
    uint64_t last_seq; /* head of the player's link through the ledger; 0: none yet */
    uint32_t reminder_s;
    bool has_limits; /* there is something in TABLE_LIMIT, so that most players need no look-up */
    bool has_password;
    bool has_early_wins; /* a win has named a bet that had not arrived (settlement.h) */
    bool suspended;      /* by a merge: its money commands get VERDICT_MERGING */
    bool frozen;
    bool closed;             /* overrides `status`, which applies again after a reopening */
    uint32_t session_epoch;  /* sessions of earlier epochs have ended (profile.h) */
    struct slice time_zone;  /* empty: UTC */
    struct slice zone_rules; /* of that zone; loaded with the player, not stored in its row */
    struct slice allowed[CURRENCIES_PER_PLAYER];
    struct slice held[BALANCES_MAX];
    uint8_t n_allowed; /* 0: any */
    uint8_t n_held;
};

#define HOLD_NEVER ((uint64_t)INT64_MAX) /* expires_at_ms of a hold without expiry */

struct active_hold {
    uint64_t seq; /* of its withdrawal */
    int64_t amount_minor;
    uint64_t expires_at_ms;
};

/* Mirrors what a balance shows of a player's bonuses (bonus/state_bonus.h). */
struct purse_bonus {
    uint64_t seq; /* of the active one's grant; 0: none, and the next two are stale */
    int64_t funds_minor;
    uint64_t expires_at_ms;
    uint64_t spins_seq, spins_until_ms; /* the newest one with free spins, in any state; or zeros */
};

/* What a player has in one currency. */
struct purse {
    int64_t balance_minor;
    int64_t debt_minor;   /* mirrors the account debt:PLAYER, negated, so a bet needs no lookup */
    int64_t review_minor; /* the part of the balance that is held wins */
    bool migrated;        /* it has had its opening balance */
    bool has_had_bonus;   /* otherwise `bonus` is unset */
    bool has_had_settle;  /* false spares each win a lookup (provisional.h) */
    uint32_t day;         /* the player's day that `used` was brought up to */
    int64_t used[LIMIT_KINDS_LEVEL_1][LIMIT_PERIODS]; /* a loss may be below zero: a profit */
    int64_t paid_out[LIMIT_PERIODS]; /* level 3: confirmed withdrawals, and refunds that stand */
    /* Level 3: `used` counts the records from this seq on. 0: no period has ended at level 3. */
    uint64_t counted_from[LIMIT_PERIODS];
    struct purse_bonus bonus;
    struct active_hold holds[HOLDS_MAX];
    uint8_t n_holds;
};

struct hold {
    uint64_t seq;       /* of its withdrawal */
    uint64_t closed_by; /* seq of what confirmed or cancelled it; 0: none */
    uint64_t expires_at_ms;
    int64_t amount_minor;
    struct slice player, currency, gateway;
};

struct session {
    struct session_info info;
    uint64_t origin;
    const uint8_t *token_hash;
    uint32_t epoch; /* the player's session_epoch when it was opened */
};

/* The bets of a round since it was last settled, and the wins that followed. The counts leave out
 * what was rolled back. */
struct leg {
    uint64_t since;     /* the seq at which it began; 0 if the round was opened below level 3 */
    uint64_t first_bet; /* its seq; 0 until there is one */
    uint32_t bets, wins;
    int64_t stake_minor; /* saturates */
};

/* The amounts of the wins that may replace a settle. */
enum settle_takes { SETTLE_TAKES_ANY, SETTLE_TAKES_EQUAL, SETTLE_TAKES_NONE };

/* The last settle of a round (provisional.h). */
struct provisional {
    uint64_t seq;         /* 0: there has been none */
    int64_t amount_minor; /* 0 once it is voided */
    wide_sum won_minor;   /* the provider's later wins, less those rolled back */
    bool takes_any_bet;   /* a win for any earlier bet of the round counts, not only for its own */
    bool takes_unnamed;   /* so does a win of the round that names no bet */
    uint8_t takes;        /* enum settle_takes */
};

struct round {
    struct slice currency; /* of what opened it */
    uint64_t opened_at_ms;
    uint64_t closed_at_ms;
    uint64_t closed_by; /* seq of what closed it; 0: it is open */
    uint32_t bets;      /* applied ones, less those rolled back */
    bool voided;        /* by staff: it takes no wins either */

    /* Level 3. */
    uint64_t reopened_by; /* seq of the last record that reopened it, or 0 */
    uint32_t wins;        /* unreversed ones of level 3 that settle (settlement.h) */
    struct leg leg;
    uint64_t changed_by; /* the last record of another round that paid or took a win of this one */
    struct provisional provisional;
    uint64_t bonus_leg; /* names its last leg with a stake, if that has a bonus (state_bonus.h) */
};

/* A limit of a player, with what is pending. */
struct limit {
    enum limit_kind kind;
    enum limit_period period;
    struct slice currency;
    bool has_amount; /* none: only something pending keeps it here */
    int64_t amount_minor;
    bool pending;
    bool pending_amount; /* false: the limit goes */
    int64_t pending_minor;
    uint64_t effective_at_ms;
    /* Level 3. */
    enum limit_setter set_by;
    uint32_t wait_s;         /* the cooling-off period of what is pending */
    bool needs_confirmation; /* once due, it applies only when it is requested again */
};

struct limits {
    struct limit of[LIMITS_PER_PLAYER];
    uint8_t n;
};

struct transaction {
    uint64_t seq;       /* 0: nothing came under this id yet, only its rollback */
    uint64_t rolled_by; /* seq of the rollback that reversed or tombstoned it; 0: none */
    uint64_t origin;

    /* Level 2. */
    uint64_t released_by; /* seq of a held win's release; 0: none */
    uint64_t wins;        /* that settle a bet (settlement.h) */
    int64_t taken_minor;  /* of a deposit, by chargebacks and refunds that stand; of those, by
                             partial reversals */
    uint64_t deposit_seq; /* of an applied chargeback or refund */
    /* For replays; kept here so that the record can keep its version 1 encoding. */
    int64_t unavailable_minor; /* balance less available, right after it */
    struct reached_limit limit;
    bool inherited; /* its record has the round and game of its original, or the round of its bet */

    /* Level 3, of a bet (rules_reinstate.c). */
    uint64_t repeats;       /* rollbacks after rolled_by that moved nothing and still stand */
    uint64_t reinstated_by; /* seq of the record that last took its stake again, or 0 */
    /* Level 3, of a win or of a bet's rollback. */
    int64_t fee_minor; /* the fee that is bound to it (rules_fee.c) */
    /* Level 3, of a win that followed a settle, and of the reversal of either (provisional.h). */
    uint64_t settle_seq;
    int64_t prepaid_minor; /* the part of a win that the settle had already made available */
    /* Level 3, of an adopted one: bit `1 << period` for each limit period that began after it. */
    uint8_t past_periods;
    struct bonus_balance bonus; /* level 3: right after it, for replays */
};

/* The newest action. */
struct action_head {
    uint64_t number; /* 0: there is none */
    uint8_t hash[HASH_BYTES];
    uint64_t seq; /* of the ledger's newest record at that time: the next one will name it */
};

/* The keys of what a money command names, as far as it names it; the others have no length. */
struct command_keys {
    struct layers_key transaction; /* its own id's place */
    struct layers_key player;
    struct layers_key purse;
    bool ids_per_player; /* the id's place is the player's own */
};

/* An operator set ledger time back to to_ms when `seq` was the newest record. */
struct clock_reset {
    uint64_t seq, to_ms;
};
enum { CLOCK_RESETS_MAX = 32 };

struct approved_by {
    struct slice approver, approval;
};

/* What postings credit to a provider or gateway, and to house:shortfall. */
struct outside {
    wide_sum counterparty_minor, shortfall_minor;
};

/* What another shard has decided about the command that a merge is booking. Nothing but a tombstone
 * or a voided round stops that command, and it may overdraw. */
struct adoption {
    enum verdict verdict;
    bool counted; /* that shard's books have its effect, so the records here are `adopted` */
    bool held;
    bool old; /* decided below level 3, where a win did not belong to the round of its bet */
    uint64_t at_ms;
    uint64_t hold_expires_ms;
    uint64_t bonus_leg;     /* of a settle that is booked again: its round's, when it was paid */
    int64_t forgiven_minor; /* by house:shortfall */
    struct slice deposit;   /* the id of an assignment, or empty */
    struct outside taken;   /* what the `adopted` records so far have left to that shard's books */
};

/* How the command that is being decided stands to the decisions of merges (shard/decided.h). */
struct due_decision {
    bool is_due;     /* the decision `name` must be reversed first */
    bool is_ignored; /* decisions stop no undo */
    uint8_t name[HASH_BYTES];
};

struct state {
    struct layers layers;

    /* The newest record. */
    uint64_t seq;
    uint8_t hash[HASH_BYTES];
    struct action_head actions;

    unsigned level;       /* the feature level: selects rules and formats */
    uint64_t level_3_seq; /* of the first record of level 3; 0 below that level */

    struct reopening reopening; /* the phase after a restore; see state_reopening.h */
    bool has_waiver;            /* of the command that is being decided; see resend.h */
    struct adoption *adoption;  /* likewise, or NULL */
    struct slice actor;         /* for its records, or empty; see rules/staff/person.h */
    struct due_decision undoing;
    uint64_t deferred_from; /* no reversal of this command below this seq is deferred; 0: none is */

    /* While an approved operation is decided: what its records say of that. Else NULL. */
    const struct approved_by *approved;

    struct clock_reset resets[CLOCK_RESETS_MAX]; /* the most recent ones, oldest first */
    unsigned n_resets;

    uint64_t clock_ms;
    uint64_t entry_ms;  /* the leader's stamp on the entry being applied; may be below clock_ms */
    uint64_t expiry_ms; /* a cache: no bonus is due before this */
    uint64_t directory; /* grows with each key and principal */

    bool backfilled; /* a cache: the secondary indexes are known to be complete */

    struct currency *currencies; /* sorted by code */
    size_t n_currencies, room_currencies;

    /* The command whose keys were made before it is decided, if any. They have looked nothing up
     * yet: what they lead to may change until then. */
    const struct command *expected;
    struct command_keys *expected_keys;

    struct bytes payers;       /* cache of the platforms and gateways (state_payment.c) */
    uint64_t payers_directory; /* `directory` when it was filled */

    struct bytes value;  /* of the put that is being made */
    struct bytes sealed; /* the record that is being made, or that was looked up */
    struct bytes items;  /* the outcomes of an atomic command's items, as they are made */
    struct bytes spare;  /* a record that outlives its draft */
#ifdef FLORIN_MUTANTS
    enum mutant mutant;
#endif
};

static inline void state_name_actor(const struct state *s, struct record *r)
{
    r->actor = s->actor.len > 0 ? s->actor : r->actor;
}

/* Whether record `seq` is decided by the rules of level 3. */
static inline bool state_is_level_3(const struct state *s, uint64_t seq)
{
    return s->level_3_seq != 0 && seq >= s->level_3_seq;
}

/* Whether the cluster is closed after a restore, or in its resend phase. */
static inline bool state_is_reopening(const struct state *s)
{
    return s->reopening.phase != CLUSTER_OPEN;
}

static inline bool state_is_resending(const struct state *s)
{
    return s->reopening.phase == CLUSTER_RESEND;
}

/* Whether record `seq` was in the ledger when the cluster last reopened, or will be. */
static inline bool state_precedes_opening(const struct state *s, uint64_t seq)
{
    return state_is_reopening(s) || seq <= s->reopening.opened_seq;
}

/* The last Raft entry whose effect is in a state. */
struct applied {
    uint64_t index;
    uint64_t term; /* 0: not known, the state was written by a program that did not keep it */
};

/* Reads the meta table; writes nothing. Borrows the store. After -1, state_close is due too. */
int state_open(struct state *s, struct store store, const uint8_t hash_key[CHANGES_HASH_KEY_BYTES],
               size_t filter_bytes, size_t resident_bytes, struct applied *applied,
               struct fault *fault);
void state_close(struct state *s);

/* The time of record `seq`, capped by every later clock reset. Unlike at_ms it never decreases
 * along the ledger, so searches by time use it. */
uint64_t state_effective_ms(const struct state *s, uint64_t seq, uint64_t at_ms);

/* Lowers *seq to the last record whose effective time is at most time_ms, or to 0. */
int state_seq_at(const struct state *s, uint64_t time_ms, uint64_t *seq, struct fault *fault);

/* Puts the meta table for a checkpoint. */
void state_put_meta(struct state *s, const struct applied *applied);

/* The pointer holds until another currency is looked up. */
int state_currency(struct state *s, struct slice code, struct currency **currency,
                   struct fault *fault);
void state_put_currency(struct state *s, struct slice code, uint8_t scale, uint64_t origin);

int state_principal(const struct state *s, struct slice name, struct principal *p,
                    struct fault *fault);
void state_put_principal(struct state *s, struct slice name, const struct principal *p);

/* Borrows both names. A principal that does not exist has its ids for all players. */
int state_id_space(const struct state *s, struct slice principal, struct slice player,
                   struct id_space *ids, struct fault *fault);

int state_key(const struct state *s, struct slice name, struct key *k, struct fault *fault);
void state_put_key(struct state *s, struct slice name, const struct key *k);
/* 1 when an operator has a key that is not disabled, other than this one. */
int state_other_operator(const struct state *s, struct slice name, struct fault *fault);

void player_key(const struct state *s, struct slice name, struct layers_key *key);
int state_player_at(const struct state *s, struct layers_key *key, struct player *p,
                    struct fault *fault);
int state_player(const struct state *s, struct slice name, struct player *p, struct fault *fault);
void state_put_player_at(struct state *s, struct layers_key *key, const struct player *p);
void state_put_player(struct state *s, struct slice name, const struct player *p);

/* A status that is over is active, or the block that was beneath it. And until when that is; 0:
 * without end. */
enum player_status player_status_at(const struct player *p, uint64_t clock_ms);
enum player_status player_status_if_open(const struct player *p,
                                         uint64_t clock_ms); /* never closed */
uint64_t player_until_at(const struct player *p, uint64_t clock_ms);

/* Whether a self-exclusion is running that does not lapse. */
bool player_returns_on_request(const struct player *p, const struct exclusion *e,
                               uint64_t clock_ms);

/* The date in the player's time zone, in days from 1970-01-01: limit periods follow it. */
uint32_t player_day(const struct player *p, uint64_t unix_ms);

bool player_may_hold(const struct player *p, struct slice currency); /* by its list */
bool player_holds(const struct player *p, struct slice currency);    /* it has a balance */

/* An account without an entry has zero: 0 and zero is a fine answer here too. */
int state_balance(const struct state *s, struct account a, struct slice currency, wide_sum *minor,
                  struct fault *fault);
/* Keeps the currency's running sum. Not for players: see state_put_purse_at. */
void state_put_balance(struct state *s, struct account a, struct currency *currency,
                       wide_sum before_minor, wide_sum after_minor);

/* A player's balance with all that belongs to it, brought up to the clock: what was used in periods
 * that are over is forgotten, and so are holds that are over. */
void purse_key(const struct state *s, struct slice player, struct slice currency,
               struct layers_key *key);
int state_purse_at(const struct state *s, struct layers_key *key, const struct player *owner,
                   struct purse *p, struct fault *fault);
int state_purse(const struct state *s, struct slice player, struct slice currency, struct purse *p,
                struct fault *fault);
void state_put_purse_at(struct state *s, struct layers_key *key, struct currency *currency,
                        int64_t before_minor, const struct purse *p);

int64_t purse_held(const struct purse *p);      /* for withdrawals and for review */
int64_t purse_available(const struct purse *p); /* the rest of the balance, less any debt */
int64_t purse_deficit(const struct purse *p);   /* the debt that the rest does not cover */
/* Adds to what is used of one kind in `periods`, which has bit `1 << period` for each. The change
 * may be negative. Sums stay at the ends of int64. */
void purse_use(struct purse *p, enum limit_kind kind, unsigned periods, int64_t change_minor);
void purse_pay_out(struct purse *p, unsigned periods, int64_t change_minor); /* likewise */
/* What counts against a limit of any kind; never below zero. */
int64_t purse_used(const struct purse *p, enum limit_kind kind, enum limit_period period);

/* The number of the day's period; days count from 1970-01-01. */
uint32_t period_of_day(enum limit_period period, uint32_t day);

void transaction_key(const struct state *s, struct id_space ids, struct slice id,
                     struct layers_key *key);
int state_transaction_at(const struct state *s, struct layers_key *key, struct transaction *t,
                         struct fault *fault);
int state_transaction(const struct state *s, struct id_space ids, struct slice id,
                      struct transaction *t, struct fault *fault);
void state_put_transaction_at(struct state *s, struct layers_key *key, const struct transaction *t);
void state_put_transaction(struct state *s, struct id_space ids, struct slice id,
                           const struct transaction *t);

/* The keys of what c names. */
void command_keys_make(const struct state *s, struct id_space ids, const struct command *c,
                       struct command_keys *keys);

/* Makes the keys of a command that will be decided soon, and says that they will be asked for; and
 * some time later, that the entries which they have led to will be. */
void state_expect(const struct state *s, const struct command *c, struct command_keys *keys);
void state_expect_entries(const struct state *s, const struct command_keys *keys);

/* Looks up what deciding the command will ask the store for, so that it comes into memory. `ids`:
 * also what a filter of known ids would answer. */
void state_fetch(const struct state *s, const struct command *c, bool ids);

/* Whether all of that is in memory already, but for the ids. */
bool state_holds(const struct state *s, const struct command *c);

/* Writes id, separator and suffix. Records show a colon; derived_ids has a slash. */
struct slice id_with_suffix(struct slice id, char separator, const char *suffix,
                            char out[static RECORD_ID_MAX]);

/* The name of a record's row: its id, or its name in derived_ids if it has a record_id_suffix. */
struct slice transaction_place(const struct record *r, char out[static RECORD_ID_MAX]);

/* The row of a record. */
int state_transaction_of(const struct state *s, const struct record *r, struct transaction *t,
                         struct fault *fault);

/* The row for any id that a record shows: a client's first, then a derived one ("w1:confirm"). */
int state_find_transaction(const struct state *s, struct id_space ids, struct slice id,
                           struct transaction *t, struct fault *fault);

/* A transaction with its record. */
struct entry_ref {
    struct id_space ids;
    struct transaction transaction;
    struct record record;
};

/* Whether it was held for review and has not been released. */
static inline bool entry_is_held(const struct entry_ref *entry)
{
    return entry->record.held && entry->transaction.released_by == 0;
}

/* Finds the transaction decided under a client's id. A tombstone or an atomic call is not one. */
int state_entry(const struct state *s, struct id_space ids, struct slice id,
                struct entry_ref *found, struct fault *fault);

/* A payment as a platform or gateway names it. */
struct payment_name {
    struct slice principal;
    struct slice id;
    struct slice gateway; /* optional */
    struct slice player;  /* needed where the gateway's ids are unique per player */
    bool any_reporter;    /* look among the other side's ids even without shared_ids */
    bool same_player;     /* ... but only for a payment of `player` */
};

/* Finds a payment that staff have booked under the ids of `name->gateway`. */
int state_staff_payment(const struct state *s, const struct payment_name *name,
                        struct entry_ref *found, struct fault *fault);

/* Finds a payment among the principal's own ids, then among those of the other principals that
 * report for its gateway. 0 also if several gateways match. For a tombstone, transaction.seq is 0
 * and the record is the reversal's. */
int state_payment(struct state *s, const struct payment_name *name, struct entry_ref *found,
                  struct fault *fault);

int state_session(const struct state *s, struct slice id, struct session *session,
                  struct fault *fault);
bool session_is_over(const struct state *s, const struct session *session); /* closed or expired */
void state_put_session(struct state *s, const struct session *session);
/* Whose token it is or was. */
int state_token(const struct state *s, const uint8_t hash[SECRET_HASH_BYTES], struct slice *id,
                struct fault *fault);
void state_put_token(struct state *s, const uint8_t hash[SECRET_HASH_BYTES], struct slice id);

struct slice round_key(struct slice provider, struct slice player, struct slice name,
                       char out[static STORE_KEY_MAX]);
int state_round(const struct state *s, struct slice provider, struct slice player,
                struct slice name, struct round *r, struct fault *fault);
void state_put_round(struct state *s, struct slice provider, struct slice player, struct slice name,
                     const struct round *r);
int round_decode(struct slice value, struct round *r, struct fault *fault);

int state_hold(const struct state *s, struct id_space ids, struct slice id, struct hold *h,
               struct fault *fault);
void state_put_hold(struct state *s, struct id_space ids, struct slice id, const struct hold *h);
int hold_decode(struct slice value, struct hold *h, struct fault *fault);

/* What is pending and due has become what holds. */
int state_limits(const struct state *s, struct slice player, struct limits *l, struct fault *fault);
void state_put_limits(struct state *s, struct slice player, const struct limits *l);
/* The index of the limit that `name` would change, or -1. */
int limits_find(const struct limits *l, const struct limit_change *name);
/* False for a default that a limit of the player's own replaces. */
bool limit_applies(const struct limits *l, const struct limit *one);

int state_password(const struct state *s, struct slice player, struct slice *hash,
                   struct fault *fault);
void state_put_password(struct state *s, struct slice player, struct slice hash);

int state_sealed(const struct state *s, uint64_t seq, struct slice *sealed, struct fault *fault);
/* The same, unsealed; a seq that is not there is -1: links never point to nothing. */
int state_record(const struct state *s, uint64_t seq, struct record *r, struct fault *fault);

/* Gives the record its seq, time and place in the chain, and puts it. The sealed bytes are then in
 * s->sealed. */
void state_append(struct state *s, struct record *r);

/* Gives the action its number, time, and place among the others and in the ledger, and puts it;
 * `origin` is its command's, and will find it. */
void state_append_action(struct state *s, struct action *a, uint64_t origin);
/* The sealed bytes, or the action that they are; one that is not there is -1: numbers have no gap.
 */
int state_sealed_action(const struct state *s, uint64_t number, struct slice *sealed,
                        struct fault *fault);
int state_action(const struct state *s, uint64_t number, struct action *a, struct fault *fault);
/* The number of the action that a command of this origin has left. */
int state_origin(const struct state *s, uint64_t origin, uint64_t *number, struct fault *fault);

/* Keys and values as they are stored, for scans. -1 with the fault: damaged. */
int key_decode(struct slice name, struct slice value, struct key *k, struct fault *fault);
int player_decode(struct slice value, struct player *p, struct fault *fault);
int balance_decode(struct slice key, struct slice value, struct account *a, struct slice *currency,
                   wide_sum *minor, struct fault *fault);
int transaction_decode(struct slice key, struct slice value, struct id_space *ids, struct slice *id,
                       struct transaction *t, struct fault *fault);

int purse_decode(struct slice value, struct purse *p, struct fault *fault);
int session_decode(struct slice id, struct slice value, struct session *s, struct fault *fault);

/* A balance's key. */
struct slice balance_key(struct account a, struct slice currency, char out[static STORE_KEY_MAX]);

#endif
