/* The model's rules for the commands that dialects send: plays, payment events and grants.
 *
 * Each is expressed in native commands, which read the enclosing call from `model.call`. Only the
 * codecs and the mapping of long ids come from the product. One thread. */
#ifndef FLORIN_MODEL_DIALECT_RULES_H
#define FLORIN_MODEL_DIALECT_RULES_H

#include "statemachine/types/dialect/kept.h"
#include "tests/model/dialect/steps.h"
#include "tests/model/records.h"

/* play.c; the outcome's payload is valid until the next play. */
void model_play(struct model *m, const struct command *c, struct outcome *o);

/* One step of a play, decided. `deed` points to `command`. */
struct m_step {
    struct command command;
    struct deed deed;
    struct outcome outcome;
    struct step_result result;
};

/* play_step.c: `c` is the play with its player, currency, game and session filled in. */
/* In minor units; 0 unless it is a bet. */
int64_t model_step_stake(struct model *m, const struct command *c, const struct play_step *step);
bool model_step_is_new_stake(struct model *m, const struct command *c,
                             const struct play_step *step);
void model_play_step(struct model *m, const struct command *c, const struct play_step *step,
                     struct m_step *out);

/* texts.c: ID:WORD; ID:WORD:SEQ for the next record; packed metadata with one more pair. */
struct slice model_derived_id(struct model *m, struct slice id, const char *word);
struct slice model_numbered_id(struct model *m, struct slice id, const char *word);
struct slice model_with_pair(struct model *m, struct slice metadata, const char *key,
                             struct slice value);

/* A copy of at most TABLE_KEY_MAX bytes that lives as long as the model. */
struct slice model_keep_text(struct model *m, struct slice text);

/* grant.c; a grant without a player does not exist. */
struct grant *model_grant(struct model *m, struct slice provider, struct slice id);
void model_grant_command(struct model *m, const struct command *c, struct outcome *o);

/* kept.c: any payment event. */
void model_flagged_event(struct model *m, const struct command *c, struct outcome *o);
/* For PAYMENT_CAPTURED, PAYMENT_CAPPED and PAYMENT_CHECKED. */
enum verdict model_capped_event(struct model *m, const struct command *c, struct outcome *o);
void model_kept_retried(struct model *m, const struct command *c);
struct kept_event *model_kept(struct model *m, uint64_t number);

/* amend.c: any payment event, after undoing what staff have booked wrongly under its id. */
void model_gateway_event(struct model *m, const struct command *c, struct outcome *o);

/* capture.c: any payment event, followed by the release that it reveals. */
void model_capture_event(struct model *m, const struct command *c, struct outcome *o);

/* amend.c; ignores capture hints. */
void model_payment_event(struct model *m, const struct command *c, struct outcome *o);
/* What is not reversed of a refund or chargeback. *first_minor is its amount; -1 if unknown. */
wide_sum model_still_taken(struct model *m, const struct command *c, struct slice id,
                           int64_t *first_minor);

/* payment_event.c: books the difference that gives the payment this share, for the handover `c`. */
void model_transfer(struct model *m, const struct command *c, struct unallocated *payment,
                    int64_t share_minor, struct slice metadata);
/* The payment's share of house:unallocated in minor units, summed from the ledger. */
int64_t model_remaining(const struct model *m, const struct unallocated *payment);

#endif
