#include "tests/laws/tally.h"

#include <assert.h>
#include <stdio.h>

#include "statemachine/types/dialect/play.h"
#include "tests/model/money_commands.h"

void tally_command(struct tally *tally, const struct command *c)
{
    tally->types[c->type] = true;
    for (unsigned i = 0; i < c->n_items; i++) {
        tally->types[COMMAND_ADJUST] |= c->items[i].type == COMMAND_ADJUST;
    }
    if (c->type == COMMAND_PLAY) {
        tally->play_flags |= (uint8_t)c->payload.base[0];
    }
    if (c->type == COMMAND_PAYMENT) {
        tally->payment_events[(uint8_t)c->payload.base[0]] = true;
        /* Only a record has this type. */
        tally->types[COMMAND_UNALLOCATED] |= c->payload.base[0] == PAYMENT_STAFF_REFUND;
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

void tally_features(struct tally *tally, unsigned features)
{
    for (enum feature a = 0; a < FEATURES; a++) {
        for (enum feature b = 0; b < a; b++) {
            tally->met[a][b] += features >> a & features >> b & 1;
        }
    }
}

void tally_print_pairs(const struct tally *tally)
{
    if (tally->met[FEATURE_PLAY][FEATURE_CLAMP] == 0) {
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
                printf(" %6llu", (unsigned long long)tally->met[a][b]);
            } else {
                printf(" %6s", "-");
            }
        }
    }
    printf("\n");
}

static unsigned report_missing_pairs(const struct tally *tally)
{
    unsigned gaps = 0;

    for (enum feature a = 0; a < FEATURES; a++) {
        for (enum feature b = 0; b < a; b++) {
            if (can_meet(a, b) && tally->met[a][b] == 0) {
                printf("laws: %s never met %s\n", feature_names[a], feature_names[b]);
                gaps++;
            }
        }
    }
    return gaps;
}

void tally_case(struct tally *tally, const char *name, bool happened)
{
    unsigned i = 0;

    while (i < tally->n_cases && strcmp(tally->cases[i].name, name) != 0) {
        i++;
    }
    assert(i < TALLY_CASES_MAX);
    tally->n_cases += i == tally->n_cases;
    tally->cases[i].name = name;
    tally->cases[i].times += happened;
}

unsigned tally_report_gaps(const struct tally *tally)
{
    unsigned gaps = report_missing_pairs(tally);

    for (unsigned i = 0; i <= UINT8_MAX; i++) {
        if (is_money_command(i) && !tally->types[i]) {
            printf("laws: no property applied the command %s\n", command_type_name(i));
            gaps++;
        }
        if (is_payment_event((char)i) && !tally->payment_events[i]) {
            printf("laws: no property applied payment event %u\n", i);
            gaps++;
        }
    }
    if (tally->play_flags != PLAY_FLAGS_ALL) {
        printf("laws: no property applied the play flags %#x\n",
               PLAY_FLAGS_ALL & ~tally->play_flags);
        gaps++;
    }
    for (unsigned i = 0; i < tally->n_cases; i++) {
        if (tally->cases[i].times == 0) {
            printf("laws: no trial had this case: %s\n", tally->cases[i].name);
            gaps++;
        }
    }
    return gaps;
}

void tally_print(const struct tally *tally)
{
    for (unsigned i = 0; i < tally->n_cases; i++) {
        printf("%8u  %s\n", tally->cases[i].times, tally->cases[i].name);
    }
}
