/* laws TRIALS SEED [PROPERTY]
 *
 * Runs each property with the seeds from SEED on, which take turns among its feature levels. A full
 * run also shows that the properties can fail: each law must reject the rules of an older level
 * and, with -DFLORIN_MUTANTS, its injected bugs.
 *
 * A run of all properties with at least 500 trials also fails if:
 * - no property applied some money command, payment event or play flag;
 * - a case that a property marks with `sometimes` never occurred;
 * - a possible pair of features never met;
 * - a law finds no violation at the older feature level whose rules break it. */
#include "tests/laws/laws.h"

constexpr int FULL_RUN_TRIALS = 500; /* a shorter run may miss a case by chance */

static const struct law *const laws[] = {&law_undo,
                                         &law_netting,
                                         &law_delivery,
                                         &law_owed,
                                         &law_protection,
                                         &law_allowance,
                                         &law_wagering,
                                         &law_win_once,
                                         &law_payout_once,
                                         &law_moving_in,
                                         &law_hold,
                                         &law_correction,
                                         &law_preview,
                                         &law_void,
                                         &law_retake,
                                         &law_refused_entry,
                                         &law_renamed_void,
                                         &law_late_rollback,
                                         &law_revision,
                                         &law_restriction,
                                         &law_honest_win,
                                         &law_rollback_order,
                                         &law_stakeless_win,
                                         &law_full_rollback,
                                         &law_payment_once,
                                         &law_providers_books,
                                         &law_report_order,
                                         &law_bounded_loss,
                                         NULL};

static struct trial *run_trial(const struct property *p, const struct plan *plan,
                               struct stats *stats)
{
    struct trial *t = trial_open(plan, stats);

    world_create(t);
    p->run(t);
    return t;
}

/* Returns false if the property does not exist at the plan's level. */
static bool choose_level(const struct property *p, struct plan *plan)
{
    if (plan->is_too_old) {
        return plan->level > FEATURE_LEVEL_2 || p->level <= FEATURE_LEVEL_3;
    }
    const unsigned lowest = p->level != 0 ? p->level : FEATURE_LEVEL_3;

    /* Level 4 has dropped rules, so a property of level 3 stays there. */
    plan->level = p->level != 0 && p->level <= FEATURE_LEVEL_3
                      ? p->level
                      : lowest + (unsigned)(plan->seed % (FEATURE_LEVEL_MAX + 1 - lowest));
    return true;
}

static bool holds(const struct property *p, const struct plan *plan, struct stats *stats)
{
    struct trial *t = run_trial(p, plan, stats);
    bool held = t->violation_line == 0;

    trial_close(t);
    return held;
}

/* Prints the trial without the optional lines that the violation does not need. */
static void report_violation(const struct law *law, const struct property *p, struct plan plan)
{
    struct stats ignored = {0};
    struct trial *t = run_trial(p, &plan, &ignored);

    for (bool shrunk = true; shrunk;) {
        shrunk = false;
        for (unsigned i = t->n_optional; i-- > 0;) {
            if (!plan.skipped[i]) {
                plan.skipped[i] = true;
                plan.skipped[i] = !holds(p, &plan, &ignored);
                shrunk |= plan.skipped[i];
            }
        }
    }
    trial_close(t);
    t = run_trial(p, &plan, &ignored);
    printf("# Violation of \"%s\": make laws ONLY=%s N=1 SEED=%llu\n", law->name, p->name,
           (unsigned long long)plan.seed);
    trial_print(t);
    printf("# Expected: %s\n\n", t->violation.chars);
    trial_close(t);
}

static bool check(const struct law *law, const struct property *p, struct plan plan,
                  uint64_t trials, struct stats *stats)
{
    uint64_t judged = 0;

    for (uint64_t i = 0; i < trials; i++, plan.seed++) {
        uint64_t checks = stats->checks;

        if (choose_level(p, &plan) && !holds(p, &plan, stats)) {
            report_violation(law, p, plan);
            return false;
        }
        judged += stats->checks > checks;
    }
    if (trials >= FULL_RUN_TRIALS && judged < trials / 4) {
        printf("laws: only %llu trials of %s checked anything\n", (unsigned long long)judged,
               p->name);
        return false;
    }
    return true;
}

static bool detects(const struct law *law, struct plan plan, uint64_t trials, const char *what)
{
    struct stats ignored = {0};

    for (uint64_t i = 0; i < trials; i++, plan.seed++) {
        for (const struct property *p = law->properties; p->name != NULL; p++) {
            if (choose_level(p, &plan) && !holds(p, &plan, &ignored)) {
                printf("laws: \"%s\" detects %s (%s, seed %llu)\n", law->name, what, p->name,
                       (unsigned long long)plan.seed);
                return true;
            }
        }
    }
    printf("laws: \"%s\" FAILED to detect %s\n", law->name, what);
    return false;
}

static bool can_fail(const struct law *law, struct plan plan, uint64_t trials)
{
#ifdef FLORIN_MUTANTS
    bool detected = true;

    for (unsigned i = 0; law->mutants[i] != MUTANT_NONE; i++) {
        char what[32];

        snprintf(what, sizeof what, "its injected bug %u", i + 1);
        plan.mutant = law->mutants[i];
        detected &= detects(law, plan, trials, what);
    }
    return detected;
#else
    const unsigned since = law->properties[0].level;
    char what[48];

    plan.is_too_old = true;
    plan.level = since >= FEATURE_LEVEL_6 ? since - 1 : FEATURE_LEVEL_2;
    snprintf(what, sizeof what, "the mistakes of level %u", plan.level);
    /* Level 2 has no bonuses, and level 5 no imports. */
    return law == &law_wagering || law == &law_moving_in || detects(law, plan, trials, what);
#endif
}

static bool parse_number(const char *text, uint64_t *number)
{
    char *end;

    *number = strtoull(text, &end, 10);
    return text[0] >= '0' && text[0] <= '9' && *end == '\0';
}

int main(int argc, char **argv)
{
    struct plan plan = {.level = FEATURE_LEVEL_MAX};
    struct stats stats = {0};
    const char *only = argc == 4 ? argv[3] : NULL;
    unsigned properties = 0, failures = 0;
    uint64_t trials;

    if (argc < 3 || argc > 4 || !parse_number(argv[1], &trials) || trials == 0 ||
        !parse_number(argv[2], &plan.seed)) {
        fprintf(stderr, "usage: laws TRIALS SEED [PROPERTY]\n");
        return 2;
    }
    bool full = only == NULL && trials >= FULL_RUN_TRIALS;

    for (unsigned i = 0; laws[i] != NULL; i++) {
        bool is_chosen = false;

        for (const struct property *p = laws[i]->properties; p->name != NULL; p++) {
            if (only == NULL || strcmp(only, p->name) == 0) {
                is_chosen = true;
                properties++;
                failures += !check(laws[i], p, plan, trials, &stats);
            }
        }
        /* A law of one property is checked in full by naming that property. */
        const bool is_whole =
            full || (trials >= FULL_RUN_TRIALS && is_chosen && laws[i]->properties[1].name == NULL);

        failures += is_whole && !can_fail(laws[i], plan, trials);
    }
    if (properties == 0) {
        fprintf(stderr, "laws: unknown property '%s'\n", argv[3]);
        return 2;
    }
    stats_print_pairs(&stats);
    if (only != NULL) {
        stats_print(&stats);
    } else if (full && failures == 0) {
        failures = stats_report_gaps(&stats);
    }
    printf("laws: %u properties, %llu trials each, %llu checks, %u failed\n", properties,
           (unsigned long long)trials, (unsigned long long)stats.checks, failures);
    return failures == 0 ? 0 : 1;
}
