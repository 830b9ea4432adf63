/* COMMAND_MERGE (feature level 3) joins the two copies of a duplicate player.
 *
 * Below level 4, restoring shards from different histories can leave one player on two shards. The
 * copy that the directory names is the *owner*, and the other is a *stray*. A merge gives the owner
 * the transactions that only the stray has. If both have the same deposit of 100, the owner a bet
 * of 10 and the stray a bet of 30, the player ends with 60.
 *
 * 1. The owner is suspended, and the stray is sealed, so that its history stays as it is.
 * 2. The stray exports its history as items, and the owner adopts them by the ordinary rules.
 * 3. Staff decide the items that differ, such as one for which the owner has another outcome.
 * 4. The stray is emptied, and the owner resumes.
 *
 * Every step can be repeated, so an interrupted merge is run again. Each run is a *pass*. A *twin*
 * is another sender's report under the same id, such as a platform's report of a gateway's payment.
 * See docs/internals/sharding.md#restores.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_TYPES_MERGE_H
#define FLORIN_TYPES_MERGE_H

#include "statemachine/types/dialect/play.h"
#include "statemachine/types/query.h"
#include "statemachine/types/record.h"
#include "statemachine/types/shard/handover.h"

/* The first byte of the payload. Values are in the log. */
enum merge_step {
    /* At the owner. Between these two, the player's new money requests get VERDICT_MERGING. */
    MERGE_SUSPEND = 1, /* begins a pass; merge_status.undecided may follow */
    MERGE_RESUME = 2,  /* merge_status.histories may follow */
    /* At a stray. Suspends the stray for good, so that the history which it exports cannot
     * change. */
    MERGE_SEAL = 3,
    /* At a sealed stray, with a position. Returns the next position and a page of items. */
    MERGE_EXPORT = 4,
    /* At the owner, with such a page. Returns an enum adoption_result byte for each item. */
    MERGE_ADOPT = 5,
    /* At a sealed stray. Forfeits its bonuses, ends its holds, and corrects its balances and debts
     * to zero in the name of `principal`, a platform. */
    MERGE_RETIRE = 6,
    /* At the home shard, with a u8 shard. Replaces a directory entry that names a stray. */
    MERGE_REDIRECT = 7,
    /* At the owner, with a decision and an item that differs. Carries out the decision of
     * `principal`, a platform. Returns as MERGE_ADOPT does. */
    MERGE_DECIDE = 8,
    /* At the owner, with a u32 pass and a position, which is empty at first. Finds the records that
     * were last exported before that pass, and so have been lost by a restore of the stray's shard.
     * The owner books the provider's or gateway's side of them, which the stray had booked. Returns
     * the next position, or nothing at the end. */
    MERGE_COVER = 9,
    /* At the owner, with an item that differs. Changes nothing, and returns a comparison. */
    MERGE_COMPARE = 10,
};

/* What staff decide about an item that differs. Values are in the log. All choices but the first
 * concern another report that the owner has under the item's id. */
enum merge_choice {
    MERGE_AMOUNT,           /* the owner adopts nothing, and corrects the player by the amount */
    MERGE_SAME,             /* the two are one payment */
    MERGE_SAME_WITH_AMOUNT, /* likewise, and the player gains the amount over the owner's report */
    MERGE_OTHER,            /* they are two payments */
    MERGE_CHOICES,
};

struct merge_decision {
    enum merge_choice choice;
    int64_t minor; /* zero unless the choice has an amount */
};

/* What has become of a withdrawal, refund or chargeback. */
enum report_end { REPORT_STANDS, REPORT_REVERSED, REPORT_PAID, REPORT_CANCELLED, REPORT_ENDS };

/* What staff need to know of the owner's side in order to decide an item. */
struct merge_comparison {
    unsigned choices; /* bit i is set if the owner accepts choice i */
    /* The seq of the owner's other report or duplicate deposit, or 0. The other fields describe
     * that record. */
    uint64_t seq;
    struct slice principal, currency;
    enum report_end end;
    uint8_t scale;
    int64_t amount_minor;
    int64_t taken_minor;     /* by a deposit's refunds and chargebacks, or by partial reversals */
    int64_t corrected_minor; /* by the debit corrections of staff that follow a deposit */
};

static inline bool merge_offers(const struct merge_comparison *c, enum merge_choice choice)
{
    return (c->choices >> choice & 1) != 0;
}

/* What an owner knows of its merges. */
struct merge_status {
    uint32_t pass;
    struct slice undecided; /* the id of a difference that stops the merge */
    struct slice histories; /* names the strays as a finished merge has left them */
    struct slice blocked;   /* the id of a transaction whose undo was given VERDICT_DECIDED */
};

enum adoption_result {
    ADOPTION_KNOWN,   /* the owner has the item already, or nothing is left to book */
    ADOPTION_BOOKED,  /* this command has adopted or decided the item */
    ADOPTION_DIFFERS, /* the item needs a decision by staff */
    ADOPTION_WAITS,   /* the item waits for a decision about the payment that it follows */
    ADOPTION_RESULTS,
};

/* An export lists the kinds in this order. */
enum merge_kind { MERGE_RECORD, MERGE_REFERENCE, MERGE_GRANT, MERGE_END };

enum { MERGE_KEY_MAX = 3 * (1 + ID_MAX), MERGE_DIGEST_BYTES = 16 };

/* The category of a correction by which a merge moves a player's money. */
#define MERGE_CATEGORY "merge"
/* An *offset* is a correction that moves no player's money. It keeps the account of a provider or
 * gateway right across the shards: it takes out what the stray has booked there and the owner has
 * not taken over, or the reverse. Its category is this prefix, followed by the transaction type
 * under which reports count it. */
#define MERGE_OFFSET_PREFIX    "merge_"
#define MERGE_OFFSET_PROMO_WIN MERGE_OFFSET_PREFIX "promo_win"

/* What an export has covered. Zero is the start. */
struct merge_position {
    enum merge_kind kind;
    uint64_t seq;
    struct slice key;
};

/* A stray's record, with what the stray's shard knows about it beyond the record itself. */
struct merge_record {
    struct slice sealed;
    bool inherited; /* this and the next three are from its struct transaction */
    bool reversed;
    int64_t fee_minor; /* the fee that is bound to it */
    struct reached_limit limit;
    bool old; /* it was booked below level 3 */
    bool closes_round;
    bool is_pending;     /* it is a pending withdrawal */
    bool replaced;       /* an entry by staff that a gateway's event has replaced, or its undo */
    struct slice offset; /* the category of its offset; may be empty */
    uint64_t hold_expires_ms; /* of a withdrawal */
    /* For a bet, its bonus part. For a win or settle, the bonus part as it was last split; a settle
     * that a bonus's win may have replaced counts in full. For an earlier merge's decision, the
     * bonus part that still stands. */
    int64_t bonus_minor;
    struct slice subject; /* of an earlier merge's decision: the item that it decided, or empty */

    bool has_twin;           /* the stray has also applied another sender's report under its id */
    struct slice later_twin; /* the twin's sender, if this record is the earlier of the two */
    struct slice follows;    /* the digest of the record that it takes back or ends, or empty */
    struct slice payment;    /* of a deposit, refund, chargeback or reversal: the gateway's id */
    struct slice capture;    /* of a deposit: encoded, or empty */
    int64_t taken_minor;     /* of a deposit: its refunds and chargebacks, less their reversals */
    uint8_t outcomes;   /* of a chargeback: bit i is set if merge_dispute_part i has an outcome */
    int64_t lost_minor; /* of a partial reversal: what all of them have left of the original */

    /* Of a deposit that assigns an unallocated payment. */
    int64_t payment_minor;   /* the whole payment; zero in any other record */
    bool replaces_duplicate; /* see merge_take_back_id */
    bool unsettled;          /* the house still has a share, or expects a refund */
    struct slice entries;    /* the payment's `unallocated` records, as in a handover */
    struct slice twins;      /* a byte for each entry: whether a platform has reported it too */
};

struct merge_item {
    enum merge_kind kind;
    struct merge_record record;
    struct slice provider, id; /* of a reference or grant */
    struct slice bet;          /* of a reference */
    struct grant grant;
    struct slice encoded; /* set by merge_item_take */
};

/* The ids under which the rules book the parts of a dispute: ID, ID:rest and ID:lost. */
enum { MERGE_PART_LOST = 2, MERGE_DISPUTE_PARTS };
struct slice merge_dispute_part(struct slice id, unsigned part, char out[static ID_MAX + 1]);

/* The id of the refund that takes a duplicate of `deposit` back. The id also serves as a mark
 * (state_outcome), which is set if a merge has replaced that deposit, or has replaced another
 * deposit by it. */
struct slice merge_take_back_id(struct slice deposit, char out[static ID_MAX + 1]);

void merge_status_append(struct bytes *out, const struct merge_status *status);
struct merge_status merge_status_take(struct cursor *in);
void merge_position_append(struct bytes *out, const struct merge_position *position);
struct merge_position merge_position_take(struct cursor *in);
void merge_decision_append(struct bytes *out, struct merge_decision decision);
struct merge_decision merge_decision_take(struct cursor *in);
void merge_comparison_append(struct bytes *out, const struct merge_comparison *c);
struct merge_comparison merge_comparison_take(struct cursor *in);
void merge_item_append(struct bytes *out, const struct merge_item *item);
/* For a MERGE_RECORD, this also decodes the item's record into *r. */
struct merge_item merge_item_take(struct cursor *in, struct record *r);
/* Identifies an item from merge_item_take. The digest is the same in every export of that history,
 * so the owner can recognize the item in a later pass. */
void merge_item_digest(const struct merge_item *item, uint8_t out[static MERGE_DIGEST_BYTES]);
/* False for an undo, a settle or the grant of a bonus: a decision about those must not move money.
 * The effect of an undo or a settle can come again under another id. */
bool merge_takes_amount(const struct record *r);
/* Whether the stray's bonus has or had a part in this bet, win or settle. The owner would book that
 * part as cash, so staff must decide the record. An undo needs no such decision, because it follows
 * what the owner has made of its original. */
bool merge_plays_with_bonus(const struct merge_record *m, const struct record *r);
/* What such a bet or win has given the player in cash, apart from a conversion. */
int64_t merge_cash_part(const struct merge_record *m, const struct record *r);
bool merge_command_valid(const struct command *c);

#endif
