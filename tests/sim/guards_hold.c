/* Scripts of copies, of the log that is held for members, and of damage to that log. Node 1 is on
 * the rig, and nodes 2 and 3 are voters. The election timeout is 1 s. */
#include <stdlib.h>

#include "consensus/log/segment.h"
#include "consensus/raft/driver_private.h"
#include "tests/sim/guards.h"
#include "tests/sim/rig.h"

enum { HOLD_MS = 1000, RECORD_BYTES = SEGMENT_RECORD_HEADER + 8, MEMBER_INDEX = 8 };

struct scene {
    struct rig rig;
    const char *wrong; /* the first finding */
};

static void expect(struct scene *s, bool holds, const char *otherwise)
{
    if (s->wrong == NULL && !holds) {
        s->wrong = otherwise;
    }
}

static void must(int rv)
{
    if (rv != 0) {
        abort();
    }
}

static void open_scene(struct scene *s, enum mutant mutant, uint64_t hold_bytes)
{
    *s = (struct scene){0};
    rig_init(&s->rig, 1, 3, mutant);
    s->rig.hold_ms = HOLD_MS;
    s->rig.hold_bytes = hold_bytes;
    must(rig_open(&s->rig));
}

static const char *close_scene(struct scene *s)
{
    rig_release(&s->rig);
    return s->wrong;
}

static void tell(struct scene *s, uint64_t peer, uint64_t index)
{
    driver_take_position(s->rig.driver, s->rig.now_ms, peer,
                         &(struct member_position){true, .checkpoint = index, .committed = index});
}

/* Returns the first index of the log after the next review of the holds. */
static uint64_t first_after(struct scene *s, unsigned ms)
{
    s->rig.now_ms += ms;
    must(driver_review_hold(s->rig.driver, s->rig.now_ms, false, &s->rig.fault));
    rig_write_all(&s->rig);
    return s->rig.driver->first_index;
}

/* Commits so many entries with node 2, and makes a snapshot of them. */
static void work(struct scene *s, unsigned entries)
{
    uint64_t last = 0;

    while (entries-- > 0) {
        must(driver_propose(s->rig.driver, s->rig.now_ms, LOG_COMMAND, slice_of("12345678"), &last,
                            &s->rig.fault));
        rig_write_all(&s->rig);
        rig_answer(&s->rig, 2, 0, last);
        rig_forget_sent(&s->rig);
    }
    tell(s, 2, last);
    must(driver_checkpointed(s->rig.driver, last, slice_of("manifest"), &s->rig.fault));
    rig_write_all(&s->rig);
}

static void restart_and_lead(struct scene *s)
{
    rig_crash(&s->rig);
    must(rig_open(&s->rig));
    rig_elect(&s->rig);
}

/* Node 3 has the entries up to MEMBER_INDEX. The 600 after them are in files, and in no cache. */
static void open_holder(struct scene *s, enum mutant mutant, uint64_t hold_bytes)
{
    open_scene(s, mutant, hold_bytes);
    rig_elect(&s->rig);
    tell(s, 3, MEMBER_INDEX);
    work(s, 600);
    restart_and_lead(s);
}

/* Node 3 refuses the leader's probe, so the leader goes back to the end of that node's log. */
static int ask_for_held_log(struct scene *s)
{
    const struct raft_message refusal = {
        .type = RAFT_APPEND_ENTRIES_RESULT,
        .append_entries_result = {.term = driver_term(s->rig.driver),
                                  .rejected = log_snapshot(s->rig.log)->index,
                                  .last_log_index = MEMBER_INDEX}};

    rig_forget_sent(&s->rig);
    s->rig.reads = 0;
    return rig_receive(&s->rig, 3, &refusal);
}

/* ---- copies ---- */

static const char *a_copy_waits_as_long_as_it_has_run(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant, 0);
    const struct driver *d = s.rig.driver;

    expect(&s, !driver_should_drop_copy(d, 3, 12000, 11999), "an election ends a long copy");
    expect(&s, driver_should_drop_copy(d, 3, 12000, 12000), "an election waits for a lost sender");
    must(rig_append(&s.rig, 2, 3, 100, 3, 0, 0, 100));
    rig_write_all(&s.rig);
    expect(&s, !driver_should_drop_copy(d, 3, 12000, 11999), "a pause ends a long copy");
    expect(&s, driver_should_drop_copy(d, 3, 12000, 12000), "commands wait for a lost sender");
    expect(&s, !driver_should_drop_copy(d, 3, 0, 999), "a copy is dropped although it moves");
    expect(&s, !driver_should_drop_copy(d, 2, 0, 5000), "the leader's own copy is dropped");
    return close_scene(&s);
}

/* ---- holds ---- */

static const char *an_unheard_member_is_held_the_log_once(enum mutant mutant)
{
    struct scene s;

    open_holder(&s, mutant, 5 * RIG_SEGMENT_BYTES);
    expect(&s, first_after(&s, 0) <= MEMBER_INDEX, "a restart ends the hold");
    first_after(&s, HOLD_MS);
    work(&s, 500);
    expect(&s, first_after(&s, 0) <= 601, "the hold ends before hold_bytes were written");
    work(&s, 600);
    expect(&s, first_after(&s, 0) + s.rig.trailing == driver_last_index(s.rig.driver),
           "the log is held for a member that has missed more than hold_bytes");
    expect(&s, driver_held_bytes(s.rig.driver, 3) == 0, "a released hold is still reported");
    return close_scene(&s);
}

/* Node 3 stops just after this node has dialled it, before it has told its position. */
static const char *a_link_without_a_word_keeps_the_hold(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant, 100 * RIG_SEGMENT_BYTES);
    rig_elect(&s.rig);
    tell(&s, 3, 400);
    work(&s, 600);
    restart_and_lead(&s);
    driver_link(s.rig.driver, 3, true);
    tell(&s, 2, 601);
    expect(&s, first_after(&s, 2 * HOLD_MS) <= 400, "a member that said nothing loses its hold");
    return close_scene(&s);
}

static const char *restarts_do_not_use_up_a_hold(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant, 4 * RIG_SEGMENT_BYTES);
    for (unsigned start = 0; start < 18; start++) {
        restart_and_lead(&s);
        tell(&s, 3, 1);
        first_after(&s, HOLD_MS);
        work(&s, 5);
    }
    expect(&s, first_after(&s, HOLD_MS) == 1, "a member that missed 90 entries needs a copy");
    const uint64_t held = driver_held_bytes(s.rig.driver, 3);

    expect(&s, held >= 80 * RECORD_BYTES && held < 2 * RIG_SEGMENT_BYTES,
           "the hold is not reported in bytes");
    return close_scene(&s);
}

static const char *nothing_is_read_for_a_disconnected_follower(enum mutant mutant)
{
    struct scene s;

    open_holder(&s, mutant, 100 * RIG_SEGMENT_BYTES);
    must(ask_for_held_log(&s));
    expect(&s, s.rig.reads > 0, "the held log is not sent");
    s.rig.disconnected = 3;
    s.rig.reads = 0;
    must(rig_pass(&s.rig, 200));
    expect(&s, s.rig.reads == 0, "the leader reads entries that it cannot send");
    s.rig.disconnected = 0;
    must(rig_pass(&s.rig, 200));
    expect(&s, s.rig.reads > 0, "a follower that has returned gets no entries");
    return close_scene(&s);
}

/* ---- damage ---- */

static void flip(struct scene *s, uint64_t segment, size_t offset)
{
    char name[DISK_NAME_MAX];

    segment_name(segment, name);
    sim_disk_flip(s->rig.disk, name, offset, 1);
}

/* Segment 1 has only the first configuration. This is in an entry soon after MEMBER_INDEX. */
enum { HELD_SEGMENT = 2, HELD_OFFSET = SEGMENT_HEADER + SEGMENT_SECTOR + RECORD_BYTES - 1 };

static const char *damage_in_a_hold_costs_only_the_hold(enum mutant mutant)
{
    struct scene s;

    open_holder(&s, mutant, 100 * RIG_SEGMENT_BYTES);
    flip(&s, HELD_SEGMENT, HELD_OFFSET);
    if (ask_for_held_log(&s) != 0) {
        expect(&s, false, "a leader stops for an entry that its store has");
        return close_scene(&s);
    }
    expect(&s, first_after(&s, 0) > MEMBER_INDEX + 1, "the damaged entry is still held");
    must(rig_pass(&s.rig, 200));
    work(&s, 1);
    expect(&s, driver_is_leader(s.rig.driver), "the leader has lost its term");
    return close_scene(&s);
}

static bool opens_after_flip(enum mutant mutant, uint64_t segment, size_t offset)
{
    struct scene s;

    open_holder(&s, mutant, 100 * RIG_SEGMENT_BYTES);
    rig_crash(&s.rig);
    flip(&s, segment, offset);
    const bool opens = rig_open_log(&s.rig) == 0 && log_first_index(s.rig.log) > MEMBER_INDEX &&
                       log_last_index(s.rig.log) >= 601 && rig_open(&s.rig) == 0;

    close_scene(&s);
    return opens;
}

static const char *a_start_drops_a_damaged_hold(enum mutant mutant)
{
    constexpr int SNAPSHOT_SEGMENT = 6;

    if (!opens_after_flip(mutant, HELD_SEGMENT, HELD_OFFSET) ||
        !opens_after_flip(mutant, HELD_SEGMENT + 1, 20)) {
        return "a node does not start for an entry that its store has";
    }
    return opens_after_flip(mutant, SNAPSHOT_SEGMENT, HELD_OFFSET)
               ? "damage beside entries that the node needs is accepted"
               : NULL;
}

static const char *a_tool_leaves_a_damaged_hold(enum mutant mutant)
{
    char name[DISK_NAME_MAX];
    struct scene s;

    open_holder(&s, mutant, 100 * RIG_SEGMENT_BYTES);
    rig_crash(&s.rig);
    flip(&s, HELD_SEGMENT, HELD_OFFSET);
    s.rig.is_tool = true;
    expect(&s, rig_open_log(&s.rig) == 0 && log_last_index(s.rig.log) >= 601,
           "a tool fails for an entry that the store has");
    segment_name(HELD_SEGMENT, name);
    expect(&s, sim_disk_size(s.rig.disk, name) > 0, "a tool removes a segment");
    return close_scene(&s);
}

const struct guard guards_hold[] = {
    {"a_copy_waits_as_long_as_it_has_run", a_copy_waits_as_long_as_it_has_run},
    {"an_unheard_member_is_held_the_log_once", an_unheard_member_is_held_the_log_once},
    {"a_link_without_a_word_keeps_the_hold", a_link_without_a_word_keeps_the_hold},
    {"restarts_do_not_use_up_a_hold", restarts_do_not_use_up_a_hold},
    {"nothing_is_read_for_a_disconnected_follower", nothing_is_read_for_a_disconnected_follower},
    {"damage_in_a_hold_costs_only_the_hold", damage_in_a_hold_costs_only_the_hold},
    {"a_start_drops_a_damaged_hold", a_start_drops_a_damaged_hold},
    {"a_tool_leaves_a_damaged_hold", a_tool_leaves_a_damaged_hold},
};
const size_t n_guards_hold = sizeof guards_hold / sizeof guards_hold[0];
