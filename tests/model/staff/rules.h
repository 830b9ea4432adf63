/* The model's staff commands, allowances and approvals. What a command moves is found by trying it,
 * and what a person has used is counted anew from the ledger. One thread. */
#ifndef FLORIN_MODEL_STAFF_RULES_H
#define FLORIN_MODEL_STAFF_RULES_H

#include "statemachine/types/staff/approval.h"
#include "tests/model/shard/rules.h"

/* What a command would do. A player holds few currencies here. */
struct m_effect {
    enum verdict verdict;
    bool is_settled; /* its id has an outcome already */
    bool unbounded;
    struct slice player;
    unsigned n;
    struct m_moved {
        struct slice currency;
        uint8_t scale;
        wide_sum minor;
    } moved[8];
    /* The accounts that an approver is shown, unless the records name different ones. */
    struct account debit, credit;
    bool has_mixed_accounts;
    struct slice forfeits; /* from level 5: the bonus that a payment ends */
    int64_t forfeited_minor;
};

struct m_approval {
    const struct command *command; /* NULL: there is no such approval */
    uint64_t if_seq;
    struct slice requester, decider;
    char id[SHORT_ID_MAX + 1];
    enum approval_status status;
    enum verdict verdict;
    uint64_t at_ms;
    struct m_effect shown;
};

/* Numbers count from 1 to m->approvals.n. */
struct m_approval *model_approval(struct model *m, uint64_t number);

/* Whether a confirmation of the player's withdrawal with this id awaits approval. */
bool model_confirmation_waits(struct model *m, struct slice player, struct slice id);
void model_keep_waiting_holds(struct model *m);

/* `rule` decides a command as if there were no allowances. */
void model_within_allowance(m_rule *rule, struct model *m, const struct command *c,
                            struct m_outcome *out);
/* Leaves the audit event's detail in m->detail. */
void model_decide_approval(m_rule *rule, struct model *m, const struct command *c,
                           struct outcome *o);

/* What the command would do; the trial is undone. */
struct m_effect model_effect(m_rule *rule, struct model *m, const struct command *c);

/* revision.c */
uint64_t model_revision(struct model *m, struct slice player);
void model_revise(struct model *m, struct slice player);
/* Decides by `rule`, unless the command's if_revision is outdated. */
void model_with_revision(m_rule *rule, struct model *m, const struct command *c,
                         struct m_outcome *out);

/* review.c */
bool model_staff_known(struct model *m, const struct command *c);
/* Whether the record is an applied bet, win or held adjustment that is not reversed. */
bool model_stands(struct model *m, const struct record *r);
bool model_win_is_held(struct model *m, const struct record *win);
/* Releases a held credit. `voided` is the seq of the settle that it replaces, or 0. */
void model_pay_out(struct model *m, const struct command *c, uint64_t seq, uint64_t voided,
                   const char *category, struct outcome *o);
/* Releases a held win without a person, for example in a trial that is undone. */
void model_try_release(struct model *m, const struct record *win);
void model_review(struct model *m, const struct command *c, struct outcome *o); /* void, release */
/* Appends the rollbacks of a round void: all of them, or none. */
enum verdict model_void_round(struct model *m, const struct command *c);
/* The same for these entries, which are sorted. */
enum verdict model_void_entries(struct model *m, const struct command *c, const uint64_t *seqs,
                                size_t n);
/* For the approved void of a win: stale if anything but play has followed `seen` in its round. */
enum verdict model_guard_of_play(struct model *m, const struct record *win, uint64_t seen);

/* retake.c */
/* As a step of `c`: books a voided entry again, or voids one that was so booked. */
enum verdict model_move_again(struct model *m, const struct command *c, uint64_t seq,
                              struct outcome *o);
/* Before a release: takes the win's voided stakes again, or says that the win stays without any. */
enum verdict model_restore_stake(struct model *m, const struct command *c, uint64_t win_seq,
                                 bool *is_stakeless);

/* rights.c */
/* Whether the sender's key has the scope compliance, and whether it lacks it among its scopes. */
bool model_has_compliance(struct model *m, const struct command *c);
bool model_lacks_compliance(struct model *m, const struct command *c);
/* Whether the sender's key is a back end's. */
bool model_is_service(struct model *m, const struct command *c);

/* preview.c */
/* Returns true if it has answered: a dry run, or a command that exceeds its max_write_off. `decide`
 * includes allowances and approvals, and `execute` does not. */
bool model_preview(m_rule *decide, m_rule *execute, struct model *m, const struct command *c,
                   struct m_outcome *out);

#endif
