/* Counts what a run saw applied from feature level 3 on, so that a new money command, payment
 * event or play flag cannot be left out of the model. Zero-initialize; one thread. */
#ifndef FLORIN_MODEL_COVERAGE_H
#define FLORIN_MODEL_COVERAGE_H

#include "tests/model/model.h"

enum { SITUATIONS = 23, LINKS = 25, DESK_RULES = 9, MONEY_RULES = 24, VOID_RULES = 30 };

struct coverage {
    uint64_t types[UINT8_MAX + 1]; /* of commands and records */
    uint64_t payment_events[UINT8_MAX + 1];
    uint64_t replaced_deposits, replaced_charges; /* of staff, by a gateway's event */
    unsigned play_flags;
    struct counted {
        const char *name;
        uint64_t count;
    } situations[SITUATIONS];                            /* hard combinations of rules */
    struct counted links[LINKS], desk_rules[DESK_RULES]; /* the rules of levels 4 to 9 */
    struct counted money_rules[MONEY_RULES];             /* of level 10 */
    struct counted void_rules[VOID_RULES];               /* of level 11 */
};

/* Counts the command that the model has just decided. */
void coverage_add(struct coverage *seen, struct model *m, const struct command *c,
                  enum verdict verdict);

/* Prints the situations' counts, and a line for each command, event or flag that was never
 * applied. Returns the number of those. */
unsigned coverage_report_gaps(const struct coverage *seen);

#endif
