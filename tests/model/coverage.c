#include "tests/model/coverage.h"

#include <stdio.h>

#include "statemachine/types/command_spec.h"

void coverage_add(struct coverage *seen, const struct model *m, const struct command *c,
                  enum verdict verdict)
{
    if (verdict != VERDICT_APPLIED || c->dry_run || m->level != FEATURE_LEVEL_MAX) {
        return;
    }
    seen->types[c->type]++;
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        enum command_type type = m->records[i].type;

        /* These two are never sent on their own. */
        seen->types[type] += type == COMMAND_ADJUST || type == COMMAND_UNALLOCATED;
        seen->play_flags |= m->call.flags;
    }
    if (c->type == COMMAND_PAYMENT) {
        seen->payment_events[(uint8_t)c->payload.base[0]]++;
    }
}

static bool is_money_command(unsigned type)
{
    const struct command_spec *spec = command_spec(type);

    return spec != NULL &&
           (type < COMMAND_CURRENCY_CREATE || spec->roles != 0 || spec->flow != FLOW_UNRECORDED);
}

/* Whether the product accepts this event with some choice of fields. */
static bool is_payment_event(char event)
{
    for (unsigned fields = 0; fields < 8; fields++) {
        struct command c = {.payload = {&event, 1},
                            .player = slice_of(fields & 1 ? "alice" : ""),
                            .original = slice_of(fields & 2 ? "payment" : ""),
                            .currency = slice_of(fields & 4 ? "EUR" : ""),
                            .amount.digits = fields & 4};

        if (payment_command_valid(&c)) {
            return true;
        }
    }
    return false;
}

unsigned coverage_report_gaps(const struct coverage *seen)
{
    unsigned gaps = 0;

    for (unsigned i = 0; i <= UINT8_MAX; i++) {
        if (is_money_command(i) && seen->types[i] == 0) {
            printf("model: command %s was never applied\n", command_type_name(i));
            gaps++;
        }
        if (is_payment_event((char)i) && seen->payment_events[i] == 0) {
            printf("model: payment event %u was never applied\n", i);
            gaps++;
        }
    }
    if (seen->play_flags != PLAY_FLAGS_ALL) {
        printf("model: play flags %#x were never applied\n", PLAY_FLAGS_ALL & ~seen->play_flags);
        gaps++;
    }
    return gaps;
}
