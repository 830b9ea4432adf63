/* What each kind of story implements. */
#ifndef FLORIN_SIM_STORY_H
#define FLORIN_SIM_STORY_H

#include "statemachine/types/dialect/play.h"
#include "tests/sim/sim_check.h"
#include "tests/sim/sim_upgrade.h"

enum { STORY_SLOTS = 11, STORY_PLAYS = 8, STORY_NAME_MAX = 24, STORY_AMOUNT_MAX = 5000 };

/* One transaction of a story, as far as the log has decided it. */
struct slot {
    int64_t amount_minor;
    bool decided;
    enum verdict verdict;
    unsigned level; /* a bet: at which it was decided */
    unsigned place; /* among the applied bets and wins of its round, from 1 */
    bool barred;    /* its reversal came first */
    bool reversed;
    bool imported;
    bool overtaken; /* a bet: a win that names it stood when it arrived */
    bool moved;     /* a rollback: it reversed its original */
    bool held, released, voided;
    bool lacked_stake;  /* a win: it was held for its stake */
    bool by_staff;      /* a bet: what has reversed it now is a void */
    bool repeated;      /* a bet: its provider's rollback stands, and has moved nothing */
    bool held_for_void; /* a win; also if it was held below level 10, without a cause */
    unsigned decided_at, voided_at; /* in a round, by the story's clock */
    unsigned play;                  /* in a round: the last changed play that it has joined, or 0 */
    bool replaces;                  /* a win: it counts against the settle */
    bool hinted, ignores_hints;     /* of a partial capture */
    bool from_house;                /* a refund or dispute of an unallocated payment */
    bool has_outcome, ended;        /* a dispute: the gateway has said; it is reversed for good */
    uint64_t origin;                /* of the request that created a key or player */
    int64_t returned_minor;         /* of a refund or dispute */
    int64_t prepaid_minor;          /* of a win: what a settle had made available */
    int64_t bonus_minor, wagered_minor; /* its bonus part, and a bet's contribution */
    uint64_t break_until_ms;            /* of a linked account */
};

/* What staff have voided in one play of a round, and what its provider has sent since. */
struct story_play {
    unsigned members; /* bit `1 << slot` */
    unsigned decided_at;
    bool has_result;
};

struct story {
    char name[STORY_NAME_MAX], ids[STORY_SLOTS][STORY_NAME_MAX], player_name[STORY_NAME_MAX];
    char settle_id[STORY_NAME_MAX + 8];       /* what a settle in slot 1 is recorded as */
    char held_settle_id[STORY_NAME_MAX + 16]; /* of the settle that the ledger books itself */
    uint32_t player;
    bool reviewed;    /* the provider of its settle has the policy review_settles */
    bool corrected;   /* between its bet and its settle, a correction may have paid the win */
    bool linked;      /* its bonus names a deposit and free spins */
    bool is_recent;   /* it began at level 5, and may send the fields of that level */
    bool checks_debt; /* it began at level 7, and its confirmations send `check_debt` */
    bool may_report;  /* it began at level 6, and its gateway may send `paid` */
    bool locked;      /* its player's withdrawals */
    bool variant;     /* a round that plays close; a payment that names no player */
    struct slot slots[STORY_SLOTS];
    bool opened,
        ended; /* a round, and its void; a grant, and its cancellation; a payment has left */
    bool has_legs, closed; /* a round: it opened at level 3 or later; a play has closed it */
    bool has_void;         /* a round: staff have voided its first bet at level 10 */
    bool lost_stake;       /* a round: a bet was rejected or reversed at level 10 */
    bool was_voided;       /* a round: it has had its void, which a release may have undone */
    unsigned n_placed, second_play; /* a round: the place of the bet that began that play, or 0 */
    struct story_play plays[STORY_PLAYS]; /* a round, from level 11; [0] stays empty */
    unsigned n_plays, play, clock;        /* `play` is the one that new entries may continue */
    unsigned leg_level;                   /* a round: at which its last leg began */
    char row_seq[24]; /* of the win that stands for a changed play, in decimal */
    unsigned version; /* that staff have taken of it */
    bool assigned;    /* a payment; the second account of a person */
    char refused;     /* whose confirmation was the first to be refused: 'b'ank or 'c'lerk; or 0 */
    bool bank_tried, clerk_tried;               /* to confirm, in vain */
    int64_t remaining_minor, unconfirmed_minor; /* of an unallocated payment */
    char staff_refund_id[STORY_NAME_MAX + 32];  /* of its first refund by staff, or empty */
    char approval[SHORT_ID_MAX + 1];
    uint64_t restore;       /* the turn's, when the story last had one */
    uint64_t day;           /* on which a clerk has used ... */
    int64_t used_minor;     /* ... this much of the allowance */
    uint32_t generation;    /* of its last committed handover */
    enum bonus_state bonus; /* 0 before the grant */
    uint64_t expires_at_ms;
    char owner;        /* the shard that has claimed it */
    uint64_t revision; /* of its own account, as are these two */
    bool excluded, records_kept;
};

/* One command while its story decides it. */
struct turn {
    struct story *story;
    unsigned level;
    struct position position;   /* before the command; the story updates it */
    bool sharded, is_first_map; /* the cluster has a shard map; this request brought it */
    uint64_t restore;           /* differs after each restore */
    uint64_t head_seq;          /* before the command */
    const struct command *command;
    const struct outcome *outcome; /* for its time and the ids that the ledger chooses */
    /* The bonus is past its expiry but still active, for example because the cluster was closed
     * when the log entry began. It shows no funds, takes no part in a bet and cannot be forfeited.
     * Never set in the resend phase, where a resent command may precede the expiry. */
    bool bonus_is_due;
    bool is_open;      /* the cluster is neither closed nor resending */
    bool has_waiver;   /* a resent debit that was not deferred has borrowed what it lacked */
    bool is_resending; /* a debt then stops no payout */
    bool has_sequel;   /* the ledger has booked more after the answer, which shows `answered` */
    struct position answered;
};

struct story_kind {
    unsigned n_messages;
    /* Completes the command and its payload. Slices borrow from the story. */
    void (*write)(const struct story *s, unsigned message, struct command *c,
                  struct bytes *payload);
    /* Returns the expected verdict; VERDICT_APPLIED stands for a tombstone too. */
    enum verdict (*decide)(struct turn *t, unsigned message);
};

extern const struct story_kind story_round, story_payment, story_capture, story_grant,
    story_handover, story_settle, story_rebook, story_merge, story_decision, story_approval,
    story_kept, story_mistake, story_bonus, story_payout, story_free_rounds, story_import,
    story_person, story_desk, story_refused, story_voided, story_retake, story_paired,
    story_version;

/* Fits the random amounts of a new story to that kind. */
void story_rebook_prepare(struct story *s);

/* Notes a confirmation that the resend phase has deferred. */
void story_payout_defer(struct turn *t);

/* Sets the id, player, currency and amount of the slot's transaction. */
void story_write_money(const struct story *s, unsigned slot, struct command *c);
/* Appends the step with the slot's id and, unless it is a rollback, its amount. */
void story_write_step(const struct story *s, unsigned slot, struct play_step step,
                      struct bytes *payload);
/* Moves the slot's amount to (sign 1) or from (sign -1) the player, the first time only. */
enum verdict story_transfer(struct turn *t, unsigned slot, int sign);

/* Whether a new win is held that names only the round of this one bet. The ledger knows nothing of
 * a rejection below level 10. */
static inline bool story_lost_stake(const struct turn *t, const struct slot *bet)
{
    return t->level >= FEATURE_LEVEL_10 && bet->decided &&
           (bet->verdict == VERDICT_APPLIED ? bet->reversed : bet->level >= FEATURE_LEVEL_10);
}

/* For a story whose steps must come in order, each with the slot of its number: the first step that
 * is undecided, or the repeat `message` once all are decided. Several clients still send one step
 * at once. */
unsigned story_step(const struct story *s, unsigned message, unsigned n_steps);

/* Decides the creation of a key or player. The slot remembers the request that succeeded. */
enum verdict story_create(struct turn *t, unsigned slot);

#endif
