/* Counts what the trials did, so that no property passes without testing anything. Zero-initialize;
 * one thread. */
#ifndef FLORIN_LAWS_TALLY_H
#define FLORIN_LAWS_TALLY_H

#include "statemachine/types/command.h"

enum { TALLY_CASES_MAX = 256 };

struct tally {
    uint64_t checks;
    /* What a property has applied. Random history does not count. */
    bool types[UINT8_MAX + 1], payment_events[UINT8_MAX + 1];
    unsigned play_flags;
    unsigned n_cases;
    struct {
        const char *name;
        unsigned times;
    } cases[TALLY_CASES_MAX];
};

void tally_command(struct tally *tally, const struct command *c);
/* Keeps the pointer `name`. */
void tally_case(struct tally *tally, const char *name, bool happened);

/* Prints each case and money command that never occurred, and returns their number. */
unsigned tally_report_gaps(const struct tally *tally);
void tally_print(const struct tally *tally);

#endif
