/* What the files of a merge share. merge.h defines the terms. Amounts are in minor units, and "the
 * record" is a->record, the stray's record that is being adopted. Return values and threads are as
 * in rules.h. */
#ifndef FLORIN_RULES_MERGE_PRIVATE_H
#define FLORIN_RULES_MERGE_PRIVATE_H

#include "statemachine/legacy/merge/merge.h"
#include "statemachine/rules/book.h"

/* Hashes a transaction's name into the key under which a decision about it is stored. */
void decided_name(struct entry_name id, uint8_t out[static HASH_BYTES]);

/* Appends the next position and a page of the player's items. The history ends at `last_seq`. */
void merge_export(struct state *s, struct slice player, uint64_t last_seq, struct merge_position at,
                  struct bytes *out);

/* A record of the stray while the owner adopts it. */
struct adoptee {
    struct state *state;
    const struct record *record;
    const struct merge_record *context;
    const struct merge_record *earlier; /* the earlier merge's decision on this record, or NULL */
    struct adoption adoption;
    struct step_options options;
    struct command step;  /* the command that made the record */
    char deposit[ID_MAX]; /* storage for an id that differs at the owner */
    struct decision decision;
    int64_t bonus_minor;  /* the change that a decision makes to decided.bonus_minor */
    int64_t repaid_minor; /* the decision's decided.repaid_minor */
    bool is_distinct;     /* a decision has told it apart from its twin */
    bool is_awaited;      /* its progress must become MERGE_AWAITED */
};

static inline enum merge_progress merge_done(const struct merge_record *m)
{
    return m->has_twin ? MERGE_DONE_AS_TWIN : MERGE_DONE;
}

/* The amount that the sender has reported. For an assignment that is the whole payment, because the
 * assignment's own amount lacks the refunds that preceded it. */
static inline int64_t merge_reported_minor(const struct adoptee *a)
{
    return a->context->payment_minor > 0 ? a->context->payment_minor : a->record->requested_minor;
}

/* state_entry among the ids of r's principal and player. */
static inline bool merge_find_entry(const struct state *s, const struct record *r, struct slice id,
                                    struct entry_ref *found)
{
    TRY(state_id_space, s, r->principal, r->player, &found->ids);
    return TRY(state_entry, s, found->ids, id, found);
}

/* Adopts a page of items, and appends their results. */
void merge_adopt(struct state *s, const struct command *c, struct cursor items, struct bytes *out);

/* Adopts one record, and books its offset. `is_unseen` says that no earlier merge has tried the
 * record, so that no offset covers its postings yet. */
enum adoption_result merge_adopt_record(struct adoptee *a, uint64_t origin, bool is_unseen);
/* Finds the owner's record under the same id. */
bool merge_find_own(struct adoptee *a, struct entry_ref *own);
/* Records a rejection under the record's id, so that a resend moves nothing. Does nothing if the id
 * is taken, or if only staff can send such a command. */
void merge_reject(struct adoptee *a);

/* At a stray: sets m->has_twin and m->later_twin. m->payment must already be set. */
void merge_describe_twin(struct state *s, const struct record *r, struct merge_record *m);
/* Finds the owner's other report under the record's id, if staff must say whether the two are one
 * payment. */
bool merge_find_other_report(const struct adoptee *a, struct entry_ref *found);
enum report_end merge_report_end(const struct adoptee *a, const struct entry_ref *report);
/* Whether the record fully reverses a report that has a twin, perhaps to remove it as the
 * duplicate, while the owner has partly reversed that same report. Adopting the record would leave
 * the twin standing in full. */
bool merge_may_reverse_too_much(const struct adoptee *a);
/* Whether the record takes back or ends a report about which staff have yet to decide. */
bool merge_must_wait(const struct adoptee *a);
/* Makes the record's id an alias of the owner's record `seq`, so that a resend finds that
 * record. */
void merge_equate_reports(const struct adoptee *a, uint64_t seq);
/* Finds a platform's entry under the gateway's `id`, for the record's player. */
bool merge_find_platforms(const struct adoptee *a, struct slice id, struct entry_ref *found);
/* Whether a platform has credited the player under the gateway's `id`. */
bool merge_has_platforms_deposit(const struct adoptee *a, struct slice id);
/* If a platform has reported refund or dispute `id` of the record's payment, makes the gateway's id
 * an alias of the platform's entry. */
void merge_equate_entry(const struct adoptee *a, struct slice id);
/* Removes the alias that merge_equate_entry has made. If the gateway has meanwhile returned money
 * under that id, lowers *lost_minor to what is still lost. */
void merge_separate_entry(const struct adoptee *a, struct slice id, int64_t *lost_minor);

/* The owner's deposit of a payment that the player also gets by an adopted assignment. */
struct duplicate_deposit {
    uint64_t seq;
    char sender[ID_MAX];
    size_t sender_len;
};

struct duplicate_deposit merge_duplicate_of(const struct record *deposit);
/* Takes `minor` of the duplicate deposit back by the refund ID:merged, which is called a take-back.
 * Books no refund if a->decision is a rejection. Sets a->decision. */
void merge_take_back(struct adoptee *a, const struct duplicate_deposit *d, int64_t minor);
/* Whether the record is a take-back that an earlier merge has booked. */
bool merge_is_take_back(const struct record *r);
/* If the record is a take-back, finds the owner's copy of the deposit that it takes back. */
bool merge_find_duplicate(const struct adoptee *a, struct entry_ref *found);
/* For a stray's take-back, repeats at this owner everything but the refund itself. Staff's decision
 * books the amount. */
void merge_repeat_take_back(struct adoptee *a);
/* Whether adopting the record could take one duplicate back twice: the record is a take-back that
 * the owner lacks, or a deposit with a twin for which the owner already has a take-back. */
bool merge_may_repeat_take_back(const struct adoptee *a);
/* Whether a merge has taken back a duplicate of the record's payment. */
bool merge_was_taken_back(const struct adoptee *a);
/* Whether the record may repeat a loss that the house has already paid: it is a platform's refund
 * or chargeback of a deposit that a merge has taken back, and the house has an entry under the same
 * id. */
bool merge_may_echo_house(const struct adoptee *a);

/* Finds the choices that staff have about the record, and describes the owner's other report.
 * Writes nothing. *c borrows from the state. */
void merge_compare(const struct adoptee *a, struct merge_comparison *c);
/* Completes *c for the owner's deposit. Returns false if `corrected_minor` is incomplete. */
bool merge_describe_deposit(const struct adoptee *a, const struct record *own,
                            struct merge_comparison *c);
/* Whether the record is a payment that the house has held on either copy. */
bool merge_was_unallocated(const struct adoptee *a);
/* Adopts such a payment, and takes the owner's deposit `other` back, so that the player gains
 * *minor by the exchange. Leaves in *minor what a correction still has to add. Returns false if the
 * rules reject a step; the caller must then drop its draft. */
bool merge_adopt_same(struct adoptee *a, const struct record *other, int64_t *minor);
/* Adopts the record as a second payment beside the other report. If the rules reject it, returns
 * false and writes nothing. */
bool merge_adopt_other(struct adoptee *a);

/* After a decision about a deposit, or about a refund or chargeback of a deposit, adds `minor` to
 * what can still be refunded of that deposit. */
void merge_move_cap(const struct adoptee *a, int64_t minor);
/* Sets a->repaid_minor for a decision of `minor` about a deposit that the owner has. */
void merge_find_repaid(struct adoptee *a, int64_t minor);
/* Notes that the record's payment has had a duplicate. Its take-back then cannot be reversed. */
void merge_mark_payment(const struct adoptee *a);

/* MERGE_COMPARE. Appends the comparison. */
void merge_explain(struct state *s, const struct command *c, struct cursor in, struct bytes *out);
/* MERGE_DECIDE. Appends the result. */
void merge_decide(struct state *s, const struct command *c, struct cursor in, struct bytes *out);
/* Call this when the owner is about to adopt the record itself. If an earlier decision has
 * corrected another sender's report on the strength of this record, or of another copy of it, this
 * reverses that decision. */
void merge_withdraw_decision(struct adoptee *a);
/* After `staff` have decided to pay a win, puts under review the owner's settles that may have paid
 * the same win. Returns false if the rules reject that. */
bool merge_hold_settles(const struct adoptee *a, const struct command *staff);
/* After a decision that moves no money: if the record is the void of a settle, puts the owner's
 * settle of that round under review. Returns false if the rules reject that. */
bool merge_hold_voided(const struct adoptee *a, const struct command *staff);
/* Whether the stray's void names a settle that either copy has held under another id, or for
 * another amount. */
bool merge_voids_other_settle(const struct adoptee *a);
/* Changes a standing decision to `minor`. Returns false if the correction is rejected. */
bool merge_revise_decision(struct state *s, const uint8_t *name, int64_t minor, uint64_t origin);

/* Notes that a stray still has the record in this pass (merge_cover.c). If the owner had covered
 * the record as lost, reverses that offset. */
void merge_count(struct adoptee *a, struct slice digest);
/* MERGE_COVER. Appends the next position. */
void merge_cover(struct state *s, const struct command *c, struct cursor in, struct bytes *out);

/* The mode of the records that a merge books on its own account. The value is a compound literal,
 * which lives until the end of the enclosing block. */
#define MERGE_OWN_MODE(s)                                                                          \
    (&(struct mode){MODE_ADOPTED, .has_waiver = mode_lends(s),                                     \
                    .adoption = &(struct adoption){.at_ms = (s)->clock_ms}})
/* Runs a rule in MERGE_OWN_MODE. */
void merge_run_exempt(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

/* What the record has credited to its provider or gateway, and to house:shortfall. */
struct outside merge_outside(const struct record *r);
void merge_add_outside(struct outside *sum, struct account account, wide_sum credit_minor);
/* Books an offset for any difference between a->adoption.taken and the stray's postings. Without
 * `with_postings` the stray's postings count as zero, because an earlier offset has covered
 * them. */
void merge_offset(struct adoptee *a, bool with_postings);
/* Books the correction of `minor` that `staff` have decided or, if `staff` is NULL, the correction
 * that reverses a decision. Sets a->decision. */
void merge_book_decision(struct adoptee *a, const struct command *staff, int64_t minor);
/* For a withdrawal that the stray has paid out and the owner has cancelled: takes the payout from
 * the player by a correction, and sets a->decision. The correction is stored like a decision of
 * staff, so that the merge of a further copy does not repeat it. */
void merge_adopt_payout(struct adoptee *a);

/* Adopts an applied record of a payment that the house has held on either copy, or a partial
 * reversal. Returns true with the decision made, or false if a->step is to be booked as usual. */
bool merge_adopt_payment(struct adoptee *a);
/* Stores the capture and the outcomes that come with a payment's record. */
void merge_adopt_payment_notes(struct adoptee *a);
/* Records rejections under the unused ids of the refunds and disputes that the stray's house has
 * paid, so that their resends do not reach the player. */
void merge_reject_entries(struct adoptee *a);
/* Whether the record is a capped refund that the owner lacks, but whose loss the owner may have
 * booked under another id. merge_adopt_payment_notes must have run for its payment. */
bool merge_may_overlap(struct adoptee *a);
/* The id of the entry that merge_record.replaced refers to: the record's own id, or that of the
 * entry which the record undoes. */
struct slice merge_replaced_id(const struct record *r);
/* Whether the record is a wrong entry by staff that the gateway has replaced on the stray, or only
 * corrects such an entry, while the owner has something else under that id. The owner then leaves
 * the record out. */
bool merge_is_superseded(struct adoptee *a);

#endif
