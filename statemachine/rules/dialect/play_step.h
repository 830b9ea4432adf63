/* The steps of a play. Private to rules/dialect. */
#ifndef FLORIN_PLAY_STEP_H
#define FLORIN_PLAY_STEP_H

#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/rules.h"

/* What the steps of one play share. No slice points into a table that a step changes. */
struct play {
    struct state *state;
    const struct command *command;
    unsigned flags;
    struct id_space ids;
    struct slice player, currency, game;
    uint8_t scale;
    bool has_win; /* among several steps */
    enum settlement settlement;
    struct step_options options; /* of `step` */
    enum token_status token;
    struct session session;

    struct command step; /* the latest step, as the money rules saw it */
    struct {
        char player[ID_MAX], currency[ID_MAX], game[ID_MAX], session[ID_MAX], target[ID_MAX];
    } storage;
};

/* Decides a step into *d, and fills *result if it succeeds. */
void play_step_decide(struct play *p, const struct play_step *step, struct decision *d,
                      struct step_result *result);

/* Decides all steps or none, and appends their results to state.items. *d is then the decision of
 * the rejected step, or of the step with the newest record. */
void play_list_decide(struct play *p, struct cursor steps, struct decision *d);

/* The transaction under an id, zero if there is none. Returns whether it has a record. */
bool play_lookup(const struct play *p, struct slice id, struct transaction *t, struct record *r);

#endif
