/* The steps of COMMAND_MERGE. Return values and threads are as in rules.h. */
#ifndef FLORIN_RULES_MERGE_PRIVATE_H
#define FLORIN_RULES_MERGE_PRIVATE_H

#include "statemachine/features/merge/merge.h"
#include "statemachine/rules/book.h"

void decided_name(struct entry_name id, uint8_t out[static HASH_BYTES]);

/* Appends the next position and a page of the player's items. The history ends at `last_seq`. */
void merge_export(struct state *s, struct slice player, uint64_t last_seq, struct merge_position at,
                  struct bytes *out);

/* A record of the stray while the owner adopts it. */
struct adoptee {
    struct state *state;
    const struct record *record;
    const struct merge_record *context;
    const struct merge_record *earlier; /* the correction whose subject this is, or NULL */
    struct adoption adoption;
    struct step_options options;
    struct command step;  /* the command that made the record */
    char deposit[ID_MAX]; /* storage for an id that differs at the owner */
    struct decision decision;
    int64_t bonus_minor;  /* what a decision changes of struct decided's */
    int64_t repaid_minor; /* and of that */
    bool is_distinct;     /* from another sender's report with its id, by a decision */
    bool is_awaited;      /* it has to be left MERGE_AWAITED */
};

static inline enum merge_progress merge_done(const struct merge_record *m)
{
    return m->has_twin ? MERGE_DONE_AS_TWIN : MERGE_DONE;
}

/* An assignment's own amount lacks the refunds that have preceded it. */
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

/* `is_unseen`: no offset covers its postings yet. */
enum adoption_result merge_adopt_record(struct adoptee *a, uint64_t origin, bool is_unseen);
/* Finds the owner's record under the same id. */
bool merge_find_own(struct adoptee *a, struct entry_ref *own);
/* Takes the record's id by a rejection, unless it is taken or only staff can send it. */
void merge_reject(struct adoptee *a);

/* At a stray: sets has_twin and later_twin. *m must have its payment. */
void merge_describe_twin(struct state *s, const struct record *r, struct merge_record *m);
/* Finds another report under the record's id at the owner, if staff must say whether it is the
 * same. */
bool merge_find_other_report(const struct adoptee *a, struct entry_ref *found);
enum report_end merge_report_end(const struct adoptee *a, const struct entry_ref *report);
/* Whether the record reverses one of two reports in full, perhaps as the duplicate, while the owner
 * has partly reversed that one. The other would stand in full. */
bool merge_may_reverse_too_much(const struct adoptee *a);
/* Whether the record follows one that awaits such a decision. */
bool merge_must_wait(const struct adoptee *a);
/* Gives the record's id to the owner's record `seq`. */
void merge_equate_reports(const struct adoptee *a, uint64_t seq);
/* Finds a platform's entry under the gateway's `id`, for the record's player. */
bool merge_find_platforms(const struct adoptee *a, struct slice id, struct entry_ref *found);
/* Whether a platform has credited the player under the gateway's `id`. */
bool merge_has_platforms_deposit(const struct adoptee *a, struct slice id);
/* If a platform has reported that refund or dispute `id`, gives it the gateway's id too. */
void merge_equate_entry(const struct adoptee *a, struct slice id);
/* Undoes that. If the gateway has returned money by that id, lowers *lost_minor to what is left. */
void merge_separate_entry(const struct adoptee *a, struct slice id, int64_t *lost_minor);

/* The owner's deposit of the payment that an adopted record assigns. */
struct duplicate_deposit {
    uint64_t seq;
    char sender[ID_MAX];
    size_t sender_len;
};

struct duplicate_deposit merge_duplicate_of(const struct record *deposit);
/* Refunds `minor` of it as ID:merged. Does nothing after a rejection. Sets a->decision. */
void merge_take_back(struct adoptee *a, const struct duplicate_deposit *d, int64_t minor);
/* Whether an earlier merge has booked the record as such a refund. */
bool merge_is_take_back(const struct record *r);
/* If it has, finds the owner's copy of the deposit that it takes back. */
bool merge_find_duplicate(const struct adoptee *a, struct entry_ref *found);
/* Does at this owner what came with that refund. The decision books its amount. */
void merge_repeat_take_back(struct adoptee *a);
/* Whether the record is such a refund that the owner lacks, or one of two reports of which the
 * owner has such a refund. */
bool merge_may_repeat_take_back(const struct adoptee *a);
/* Whether a merge has taken back a duplicate of the record's payment. */
bool merge_was_taken_back(const struct adoptee *a);
/* Whether the record is a platform's refund or chargeback of a deposit that a merge has taken back,
 * and the house has borne one under its id. */
bool merge_may_echo_house(const struct adoptee *a);

/* What staff can decide about the record. It writes nothing. *c borrows from the state. */
void merge_compare(const struct adoptee *a, struct merge_comparison *c);
/* Completes *c for the owner's deposit. Returns false if `corrected_minor` is incomplete. */
bool merge_describe_deposit(const struct adoptee *a, const struct record *own,
                            struct merge_comparison *c);
/* Whether the record is a payment that the house has held on either copy. */
bool merge_was_unallocated(const struct adoptee *a);
/* Adopts such a payment, and takes `other` back so that the player gains *minor by the exchange.
 * Leaves in *minor what a correction has to add. Returns false if the rules reject that. The caller
 * must then drop its draft. */
bool merge_adopt_same(struct adoptee *a, const struct record *other, int64_t *minor);
/* Adopts the record beside the other report. Returns the same, but leaves nothing after false. */
bool merge_adopt_other(struct adoptee *a);

/* A decision about a deposit, or about a refund or chargeback of it, changes what is left of it. */
void merge_move_cap(const struct adoptee *a, int64_t minor);
/* Sets a->repaid_minor for a decision of `minor` about a deposit that the owner has. */
void merge_find_repaid(struct adoptee *a, int64_t minor);
/* Notes that the record's payment has had a duplicate. Nobody can then reverse its ID:merged. */
void merge_mark_payment(const struct adoptee *a);

/* MERGE_COMPARE. Appends the comparison. */
void merge_explain(struct state *s, const struct command *c, struct cursor in, struct bytes *out);
/* MERGE_DECIDE. Appends the result. */
void merge_decide(struct state *s, const struct command *c, struct cursor in, struct bytes *out);
/* The owner is to get the record itself. Reverses a decision that has corrected another sender's
 * report by it, or by another copy of it. */
void merge_withdraw_decision(struct adoptee *a);
/* After `staff` have decided to pay a win: holds the owner's settles that may stand for it. Returns
 * false if the rules reject that. */
bool merge_hold_settles(const struct adoptee *a, const struct command *staff);
/* The same after any other decision: if it is on the void of a settle, holds that of its round. */
bool merge_hold_voided(const struct adoptee *a, const struct command *staff);
/* Whether the stray's void names a settle that either copy has held under another id, or for
 * another amount. */
bool merge_voids_other_settle(const struct adoptee *a);
/* Changes a standing decision to `minor`. Returns false if the correction is rejected. */
bool merge_revise_decision(struct state *s, const uint8_t *name, int64_t minor, uint64_t origin);

/* Notes that this pass has brought the record. If the owner had covered its loss, undoes that. */
void merge_count(struct adoptee *a, struct slice digest);
/* MERGE_COVER. Appends the next position. */
void merge_cover(struct state *s, const struct command *c, struct cursor in, struct bytes *out);

/* The mode of what a merge books for its own ends. It lasts until the end of the block. */
#define MERGE_OWN_MODE(s)                                                                          \
    (&(struct mode){MODE_ADOPTED, .has_waiver = mode_lends(s),                                     \
                    .adoption = &(struct adoption){.at_ms = (s)->clock_ms}})
/* Runs a rule in it. */
void merge_run_exempt(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

/* What the record has credited to its provider or gateway, and to house:shortfall. */
struct outside merge_outside(const struct record *r);
void merge_add_outside(struct outside *sum, struct account account, wide_sum credit_minor);
/* Books the offset, if any, between a->adoption.taken and the stray's postings. Those are left out
 * unless `with_postings`, because an earlier offset has covered them. */
void merge_offset(struct adoptee *a, bool with_postings);
/* Corrects the player by a decision of `staff` or, with NULL, by its reversal. Sets a->decision. */
void merge_book_decision(struct adoptee *a, const struct command *staff, int64_t minor);
/* Corrects the player by the payout of a withdrawal that the owner has cancelled, and makes the
 * decision. The correction is kept like a decision of staff, so that no other copy repeats it. */
void merge_adopt_payout(struct adoptee *a);

/* Adopts an applied record of a payment that the house has held on either copy, or a partial
 * reversal. Returns true with the decision made, or false if a->step is to be booked as usual. */
bool merge_adopt_payment(struct adoptee *a);
/* Stores the capture and the outcomes that come with a payment's record. */
void merge_adopt_payment_notes(struct adoptee *a);
/* Takes the free ids of the refunds and disputes that the stray's house has borne, by rejections.
 */
void merge_reject_entries(struct adoptee *a);
/* Whether the record is a capped refund that the owner lacks, and may have booked under another id.
 * The notes of its payment must have been adopted. */
bool merge_may_overlap(struct adoptee *a);
/* The id of the entry that merge_record.replaced speaks of: the record's, or the one it undoes. */
struct slice merge_replaced_id(const struct record *r);
/* Whether the record only corrects a wrong report on the stray, or is that report, while the owner
 * has something else under the id. */
bool merge_is_superseded(struct adoptee *a);

#endif
