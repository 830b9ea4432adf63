/* POST /v1/cluster/clock/confirm and /reset: move ledger time to the nodes' system time.
 *
 * If the clocks of running nodes step forward by more than CLOCK_STEP_MAX_MS, ledger time ignores
 * the step until an operator confirms it. A reset sets ledger time back after it has run ahead.
 *
 * The operator states the current time. The stated time must agree with this node's clock, and this
 * node's clock with the leader's. The command carries this node's time and not the stated one, so
 * ledger time never takes a mistyped value, and a repeated request does no harm. */
#include <stdio.h>
#include <stdlib.h>

#include "api/codec/time.h"
#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/ledger_time.h"
#include "statemachine/types/level.h"

static bool near(uint64_t a_ms, uint64_t b_ms, int64_t tolerance_ms)
{
    return llabs((int64_t)a_ms - (int64_t)b_ms) <= tolerance_ms;
}

static int mismatch(struct exchange *x, const char *what, uint64_t time_ms, const char *remedy)
{
    char text[TIME_TEXT_MAX], now[TIME_TEXT_MAX];

    time_render(time_ms, text);
    time_render(time_now_ms(), now);
    problem_set(&x->problem, PROBLEM_CLOCK_MISMATCH, "%s %s, but this node's clock says %s. %s",
                what, text, now, remedy);
    return -1;
}

static int move_clock(struct exchange *x, enum command_type type, const char *remedy)
{
    static const struct field fields[] = {{"time", FIELD_TIME, 0, true}};
    char from[TIME_TEXT_MAX], to[TIME_TEXT_MAX], note[NOTE_MAX], name[24];
    uint64_t stated_ms, now_ms = time_now_ms();
    struct command c;
    struct outcome outcome;
    struct ticket *held;

    if (fields_read(x->tree.root, fields, 1, &stated_ms, &x->problem) != 0) {
        return -1;
    }
    if (!near(stated_ms, now_ms, CLOCK_STATED_TOLERANCE_MS)) {
        return mismatch(x, "The stated time is", stated_ms,
                        "They must agree within 5 minutes: correct the one that is wrong.");
    }
    time_render(ask_view(x->api->gate).clock_ms, from);
    time_render(now_ms, to);
    snprintf(note, sizeof note, "from=%s to=%s", from, to);
    command_init(&c);
    c.type = type;
    c.note = slice_of(note);
    if (type == COMMAND_CLOCK_RESET) {
        c.until_ms = now_ms;
    } else {
        snprintf(name, sizeof name, "%llu", (unsigned long long)now_ms);
        c.id = slice_of(ACTION_CLOCK_CONFIRM);
        c.name = slice_of(name);
    }
    if (commands_run(x, &c, &held, &outcome) != 0) {
        return -1;
    }
    ticket_release(held);
    if (!near(outcome.at_ms, now_ms, CLOCK_STEP_MAX_MS)) {
        return mismatch(x, "Ledger time is still", outcome.at_ms, remedy);
    }
    time_render(outcome.at_ms, to);
    writer_open_map(&x->w);
    writer_put_string(&x->w, "clock", to);
    writer_close_map(&x->w);
    return 0;
}

int handle_clock_confirm(struct exchange *x)
{
    return move_clock(x, COMMAND_ACTION,
                      "Check the leader's clock and version. To move ledger time back, use "
                      "florinctl cluster reset-clock.");
}

int handle_clock_reset(struct exchange *x)
{
    return move_clock(x, COMMAND_CLOCK_RESET,
                      "Correct the clock on every node. To move ledger time forward, use florinctl "
                      "cluster confirm-clock.");
}
