#include "node/runtime/binding.h"

#include "consensus/os/monotonic.h"
#include "node/tasks/query_slice.h"
#include "statemachine/types/level.h"

static_assert((int)FSM_CHECK_BYTES == (int)MACHINE_CHECK_BYTES, "the check travels whole");

static struct machine *machine_of(void *impl)
{
    return *((struct binding *)impl)->machine;
}

static uint64_t bound_applied_index(void *impl)
{
    return machine_applied_index(machine_of(impl));
}

static bool bound_valid(void *impl, struct slice command)
{
    struct command decoded;
    struct fault fault;

    (void)impl;
    return command.len <= COMMAND_BYTES_MAX &&
           command_decode(command.base, command.len, &decoded, &fault) == 0;
}

/* While all players and ids are read, what a command needs is among them. */
static bool bound_waits(void *impl)
{
    const struct binding *b = impl;

    return !*b->recalling && prefetch_wanted(b->prefetch);
}

static void bound_coming(void *impl, uint64_t index, struct slice command)
{
    prefetch_tell(((struct binding *)impl)->prefetch, index, command);
}

static bool bound_expect(void *impl, struct slice command)
{
    return machine_expect(machine_of(impl), command.base, command.len);
}

static int bound_apply(void *impl, uint64_t index, uint64_t time_ms, struct slice command,
                       struct bytes *outcome, struct fault *fault)
{
    struct log_position *at = &((struct binding *)impl)->crash.applying;

    *at = (struct log_position){index, at->index == index ? at->position + 1 : 1, command};
    if (machine_apply(machine_of(impl), index, time_ms, command.base, command.len, outcome,
                      fault) != 0) {
        return log_position_blame(at, fault);
    }
    at->command.len = 0;
    return 0;
}

static int bound_end_entry(void *impl, uint64_t index, uint64_t term, struct fault *fault)
{
    struct binding *b = impl;

    if (machine_end_entry(*b->machine, index, term, fault) != 0) {
        return -1;
    }
    size_t active = machine_new_changes_bytes(*b->machine);
    const struct throttle_entry entry = {b->entry_began_us, monotonic_us(), active,
                                         machine_changes_bytes(*b->machine) - active};

    throttle_applied(&b->throttle, &entry);
    return 0;
}

/* Asked right before each entry. */
static bool bound_ready(void *impl)
{
    struct binding *b = impl;

    b->entry_began_us = monotonic_us();
    b->throttled = throttle_holds(&b->throttle, b->entry_began_us);
    b->fetch_until_us = prefetch_wait_until_us(b->prefetch, machine_applied_index(*b->machine) + 1,
                                               b->entry_began_us);
    return machine_ready(*b->machine) && !*b->recalling && !b->throttled && b->fetch_until_us == 0;
}

static int bound_query(void *impl, uint64_t time_ms, struct slice query, struct bytes *answer,
                       bool *broken, struct fault *fault)
{
    struct binding *b = impl;
    struct query_slice slice;
    const struct read_meter meter = query_slice_begin(&slice, monotonic_us);
    int rc = machine_query_slice(*b->machine, time_ms, query, &meter, answer, broken, fault);

    b->query_pauses += rc == 1;
    return rc;
}

static void bound_head(void *impl, uint8_t check[FSM_CHECK_BYTES])
{
    machine_head(machine_of(impl), check);
}

static int bound_check(void *impl, const uint8_t check[FSM_CHECK_BYTES], struct fault *fault)
{
    return machine_check(machine_of(impl), check, fault);
}

static uint64_t bound_sequence(void *impl)
{
    return machine_sequence(machine_of(impl));
}

static unsigned bound_feature_level(void *impl)
{
    return machine_feature_level(machine_of(impl));
}

static uint64_t bound_clock_ms(void *impl)
{
    return machine_clock_ms(machine_of(impl));
}

static uint64_t bound_directory_version(void *impl)
{
    return machine_directory_version(machine_of(impl));
}

void binding_init(struct fsm *fsm, struct binding *binding)
{
    *fsm = (struct fsm){
        .impl = binding,
        .applied_index = bound_applied_index,
        .valid = bound_valid,
        .waits = bound_waits,
        .coming = bound_coming,
        .expect = bound_expect,
        .apply = bound_apply,
        .end_entry = bound_end_entry,
        .ready = bound_ready,
        .query = bound_query,
        .head = bound_head,
        .check = bound_check,
        .sequence = bound_sequence,
        .clock_ms = bound_clock_ms,
        .directory_version = bound_directory_version,
        .feature_level = bound_feature_level,
        .command_needs = command_needs,
        .query_needs = query_needs,
    };
}
