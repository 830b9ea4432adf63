#include "tests/laws/stats.h"

#include <assert.h>
#include <stdio.h>

#include "statemachine/types/dialect/play.h"
#include "tests/model/money_commands.h"

void stats_command(struct stats *stats, const struct command *c)
{
    stats->types[c->type] = true;
    for (unsigned i = 0; i < c->n_items; i++) {
        stats->types[COMMAND_ADJUST] |= c->items[i].type == COMMAND_ADJUST;
    }
    if (c->type == COMMAND_PLAY) {
        stats->play_flags |= (uint8_t)c->payload.base[0];
    }
    if (c->type == COMMAND_PAYMENT) {
        stats->payment_events[(uint8_t)c->payload.base[0]] = true;
        /* Only a record has this type. */
        stats->types[COMMAND_UNALLOCATED] |= c->payload.base[0] == PAYMENT_STAFF_REFUND;
    }
}

static const char *const feature_names[FEATURES] = {
    "shortfall clamp",
    "shortfall reject",
    "shortfall debt",
    "settlement unchecked",
    "settlement checked",
    "settlement once",
    "/v1",
    "play",
    "atomic",
    "max_win",
    "review_settles",
    "settle",
    "limits",
    "bonus",
    "debt",
    "import",
    "linked accounts",
    "new period",
};

/* Two values of one choice cannot. */
static bool can_meet(enum feature a, enum feature b)
{
    return a >= FEATURE_MAX_WIN || b >= FEATURE_MAX_WIN || a / 3 != b / 3;
}

void stats_features(struct stats *stats, unsigned features)
{
    for (enum feature a = 0; a < FEATURES; a++) {
        for (enum feature b = 0; b < a; b++) {
            stats->met[a][b] += features >> a & features >> b & 1;
        }
    }
}

void stats_print_pairs(const struct stats *stats)
{
    if (stats->met[FEATURE_PLAY][FEATURE_CLAMP] == 0) {
        return;
    }
    printf("laws: applied transactions in which two features met\n%23s", "");
    for (enum feature b = 0; b + 1 < FEATURES; b++) {
        printf(" %6u", b + 1);
    }
    for (enum feature a = 0; a < FEATURES; a++) {
        printf("\n%2u %-20s", a + 1, feature_names[a]);
        for (enum feature b = 0; b < a; b++) {
            if (can_meet(a, b)) {
                printf(" %6llu", (unsigned long long)stats->met[a][b]);
            } else {
                printf(" %6s", "-");
            }
        }
    }
    printf("\n");
}

static unsigned report_missing_pairs(const struct stats *stats)
{
    unsigned gaps = 0;

    for (enum feature a = 0; a < FEATURES; a++) {
        for (enum feature b = 0; b < a; b++) {
            if (can_meet(a, b) && stats->met[a][b] == 0) {
                printf("laws: %s never met %s\n", feature_names[a], feature_names[b]);
                gaps++;
            }
        }
    }
    return gaps;
}

void stats_case(struct stats *stats, const char *name, bool happened)
{
    unsigned i = 0;

    while (i < stats->n_cases && strcmp(stats->cases[i].name, name) != 0) {
        i++;
    }
    assert(i < STATS_CASES_MAX);
    stats->n_cases += i == stats->n_cases;
    stats->cases[i].name = name;
    stats->cases[i].times += happened;
}

unsigned stats_report_gaps(const struct stats *stats)
{
    unsigned gaps = report_missing_pairs(stats);

    for (unsigned i = 0; i <= UINT8_MAX; i++) {
        if (is_money_command(i) && !stats->types[i]) {
            printf("laws: no property applied the command %s\n", command_type_name(i));
            gaps++;
        }
        if (is_payment_event((char)i) && !stats->payment_events[i]) {
            printf("laws: no property applied payment event %u\n", i);
            gaps++;
        }
    }
    if (stats->play_flags != PLAY_FLAGS_ALL) {
        printf("laws: no property applied the play flags %#x\n",
               PLAY_FLAGS_ALL & ~stats->play_flags);
        gaps++;
    }
    for (unsigned i = 0; i < stats->n_cases; i++) {
        if (stats->cases[i].times == 0) {
            printf("laws: no trial had this case: %s\n", stats->cases[i].name);
            gaps++;
        }
    }
    return gaps;
}

void stats_print(const struct stats *stats)
{
    for (unsigned i = 0; i < stats->n_cases; i++) {
        printf("%8u  %s\n", stats->cases[i].times, stats->cases[i].name);
    }
}
