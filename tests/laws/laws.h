/* The money laws as properties. A property compares the state machine with itself, so it cannot
 * share a mistake with the rules as a reference model can. */
#ifndef FLORIN_LAWS_H
#define FLORIN_LAWS_H

#include "statemachine/base/mutant.h"
#include "tests/laws/world.h"

enum { PROPERTIES_MAX = 32, MUTANTS_MAX = 3 };

struct property {
    const char *name;
    /* Starts from a random world, and calls `upgrade` before the commands that it judges. */
    void (*run)(struct trial *t);
    unsigned level; /* 3: the only one that has these rules; 4 or more: the first; 0: any */
};

#define PROPERTY_AT(only, function) {.name = #function, .run = (function), .level = (only)}
#define PROPERTY(function)          PROPERTY_AT(0, function)

struct law {
    const char *name;
    enum mutant mutants[MUTANTS_MAX + 1];           /* injected bugs that break it, up to none */
    struct property properties[PROPERTIES_MAX + 1]; /* up to an empty one */
};

/* shards.c, merge/, resend.c: properties of law_delivery. */
void events_across_shards(struct trial *t);
void merged_history(struct trial *t);
void merged_disagreement(struct trial *t);
void merged_decision(struct trial *t);
void blocked_undo(struct trial *t);
void payout_merged_twice(struct trial *t);
void bonus_stake_merged_twice(struct trial *t);
void merged_settle(struct trial *t);
void settle_after_decision(struct trial *t);
void settle_beside_earlier_decision(struct trial *t);
void merged_void(struct trial *t);
void stray_imports_nothing(struct trial *t);
void merged_release(struct trial *t);
void merged_payment(struct trial *t);
void merged_after_lost_handover(struct trial *t);
void merged_replacement(struct trial *t);
void merged_reports(struct trial *t);
void merged_report_story(struct trial *t);
void lost_tail(struct trial *t);
/* settle.c: properties of law_undo, law_netting, law_owed and law_delivery. */
void undo_settle(struct trial *t);
void undo_replaced_settle(struct trial *t);
void list_after_settle(struct trial *t);
void wins_after_settle(struct trial *t);
void events_after_settle(struct trial *t);
/* missing.c: a property of law_owed. */
void missing_wins(struct trial *t);
/* person.c: a property of law_protection. */
void exclusion_covers_the_person(struct trial *t);
/* bonus/reuse.c: a property of law_wagering. */
void reused_round(struct trial *t);
/* links/: properties of level 4, for law_owed, law_wagering and law_protection. */
void settle_or_win(struct trial *t);
void spins_follow_their_reference(struct trial *t);
void free_rounds_pay_their_bonus(struct trial *t);
void bonus_ends_with_its_deposit(struct trial *t);
void stakes_count_together(struct trial *t);
void paid_out_stays_held(struct trial *t);

extern const struct law law_undo, law_netting, law_delivery, law_owed, law_protection,
    law_allowance, law_wagering, law_win_once, law_payout_once, law_moving_in, law_hold,
    law_correction, law_preview, law_void, law_retake, law_refused_entry, law_renamed_void,
    law_late_rollback, law_revision, law_restriction, law_honest_win, law_rollback_order,
    law_stakeless_win, law_full_rollback, law_payment_once, law_providers_books, law_report_order,
    law_bounded_loss;

#endif
