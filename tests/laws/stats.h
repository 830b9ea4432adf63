/* Counts what the trials did, so that no property passes without testing anything. Zero-initialize;
 * one thread. */
#ifndef FLORIN_LAWS_STATS_H
#define FLORIN_LAWS_STATS_H

#include "statemachine/types/command.h"

constexpr int STATS_CASES_MAX = 512;

/* What the trials of mix/ draw. */
enum feature {
    /* Three choices among three: `shortfall`, `settlement` and the route. */
    FEATURE_CLAMP,
    FEATURE_REJECT,
    FEATURE_LEND,
    FEATURE_UNCHECKED,
    FEATURE_CHECKED,
    FEATURE_ONCE,
    FEATURE_NATIVE,
    FEATURE_PLAY,
    FEATURE_ATOMIC,
    /* Each of these is on or off. */
    FEATURE_MAX_WIN,
    FEATURE_REVIEW,
    FEATURE_SETTLE,
    FEATURE_LIMITS,
    FEATURE_BONUS,
    FEATURE_DEBT,
    FEATURE_IMPORT,
    FEATURE_LINKED,
    FEATURE_NEW_PERIOD,
    FEATURES,
};

struct stats {
    uint64_t checks;
    /* What a property has applied. Random history does not count. */
    bool types[UINT8_MAX + 1], payment_events[UINT8_MAX + 1];
    unsigned play_flags;
    uint64_t met[FEATURES][FEATURES]; /* applied transactions with both features in force */
    unsigned n_cases;
    struct {
        const char *name;
        unsigned times;
    } cases[STATS_CASES_MAX];
};

void stats_command(struct stats *stats, const struct command *c);
/* `features` has the bit `1 << feature` for each that was in force. */
void stats_features(struct stats *stats, unsigned features);
/* Keeps the pointer `name`. */
void stats_case(struct stats *stats, const char *name, bool happened);

/* Prints each case, money command and possible pair of features that never occurred, and returns
 * their number. */
unsigned stats_report_gaps(const struct stats *stats);
void stats_print(const struct stats *stats);
/* Prints nothing unless some features have met. */
void stats_print_pairs(const struct stats *stats);

#endif
