/* Applying: committed entries run on the state machine in order, outcomes go to whoever waits. */
#include "consensus/replica/replica_private.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "consensus/replica/entry.h"
#include "consensus/histogram.h"

/* Entries, or commands, in one go; then the loop looks after its peers before the next ones. */
enum { APPLY_BUDGET = 32, APPLY_BUDGET_COMMANDS = 2048 };
/* After so long, a turn of the loop starts no further entry; and likewise no further query. */
enum { SLICE_US = 4000 };
/* How far ahead of the applied entry a node that catches up announces commands. */
enum { ANNOUNCE_ENTRIES = 256 };

/* Runs one command; the outcome lands in the waiting work's `out` as a frame, without a copy. */
static int apply_command(struct replica *r, uint64_t index, uint64_t time_ms, struct slice command,
                         struct work *w, struct fault *fault)
{
    const struct fsm *fsm = &r->options.fsm;
    struct bytes *out = w == NULL ? NULL : work_out(w);
    size_t at = 0;
    size_t len;
    size_t i;

    if (out != NULL) {
        at = out->len;
        bytes_append_u32(out, 0);
    }
    if (fsm->apply(fsm->impl, index, time_ms, command, out, fault) != 0) {
        return -1;
    }
    if (out != NULL) {
        len = out->len - at - 4;
        for (i = 0; i < 4; i++) {
            out->base[at + i] = (uint8_t)(len >> (8 * i));
        }
    }
    r->counters.commands_applied++;
    return 0;
}

/* Commands of an entry that the state machine was not told yet. */
struct untold {
    struct cursor frames;
    uint32_t n;
};

/* Tells as many as it wants to know now. */
static void expect_commands(const struct fsm *fsm, struct untold *untold)
{
    struct cursor behind = untold->frames;
    struct slice command;

    while (untold->n > 0 && frame_next(&behind, &command) && fsm->expect(fsm->impl, command)) {
        untold->frames = behind;
        untold->n--;
    }
}

static int apply_commands(struct replica *r, const struct log_entry *e, struct group *g,
                          struct fault *fault)
{
    const struct fsm *fsm = &r->options.fsm;
    struct entry_header header;
    struct cursor frames;
    struct untold untold;
    struct slice command;
    size_t part = 0;
    uint32_t in_part = 0;
    uint32_t i;

    if (entry_decode(e->data, e->len, &header, &frames, fault) != 0) {
        return -1;
    }
    if (header.has_check && fsm->check(fsm->impl, header.check, fault) != 0) {
        return -1;
    }
    untold = (struct untold){frames, header.count};
    for (i = 0; i < header.count; i++) {
        struct work *w = NULL;
        expect_commands(fsm, &untold);
        frame_next(&frames, &command);
        if (g != NULL && part < g->n_parts) {
            w = g->parts[part].work;
            if (++in_part == g->parts[part].n) {
                part++;
                in_part = 0;
            }
        }
        if (apply_command(r, e->index, header.time_ms, command, w, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

static void answer_group(struct replica *r, struct group *g)
{
    uint64_t took_us = replica_now_us(r) - g->proposed_us;
    size_t i;

    status_histogram_add(&r->counters.commit_latency, took_us);
    replica_note_commit(r, took_us);
    pressure_note(r->options.pressure, LATENCY_COMMIT, took_us, g->proposed_us + took_us);
    for (i = 0; i < g->n_parts; i++) {
        struct work *w = g->parts[i].work;

        w->answered += g->parts[i].n;
        assert(w->answered <= w->proposed);
        if (w->answered == w->n_commands) {
            assert(w->place == WORK_IN_LOG);
            work_finish(r, w, RESULT_OK);
        }
    }
    group_free(g);
}

static int apply_entry(struct replica *r, const struct log_entry *e, struct fault *fault)
{
    const struct fsm *fsm = &r->options.fsm;
    struct group *g = replica_take_group(r, e->index);

    if (g != NULL && g->term != e->term) {
        return fault_set(fault,
                         "log entry %llu comes from another leader, in a term that this node led; "
                         "restart this node",
                         (unsigned long long)e->index);
    }
    if (e->type == LOG_COMMAND && apply_commands(r, e, g, fault) != 0) {
        return -1;
    }
    if (fsm->end_entry(fsm->impl, e->index, e->term, fault) != 0) {
        return -1;
    }
    r->counters.entries_committed++;
    if (g != NULL) {
        replica_publish(r);
        answer_group(r, g);
    }
    return 0;
}

int replica_apply(struct replica *r, bool *again, struct fault *fault)
{
    const struct fsm *fsm = &r->options.fsm;
    uint64_t limit = driver_applicable(r->driver);
    struct log_entry e;
    int budget = APPLY_BUDGET;
    uint64_t commands_before = r->counters.commands_applied;
    uint64_t until_us = replica_now_us(r) + SLICE_US;

    if (MUTANT(&r->options.driver, MUTANT_APPLY_BY_COMMIT) && limit < r->applied) {
        r->applied = limit;
    }
    while (r->applied < limit) {
        if (!fsm->ready(fsm->impl)) {
            return 0; /* the end of the checkpoint pumps again */
        }
        if (budget-- == 0 || (budget < APPLY_BUDGET - 1 && replica_now_us(r) >= until_us) ||
            r->counters.commands_applied - commands_before >= APPLY_BUDGET_COMMANDS) {
            *again = true;
            return 0;
        }
        assert(driver_is_committed_and_stored(r->driver, r->applied + 1));
        if (driver_entry(r->driver, r->applied + 1, &e, fault) != 0 ||
            apply_entry(r, &e, fault) != 0) {
            return -1;
        }
        r->applied++;
    }
    return 0;
}

static void announce_entry(const struct fsm *fsm, const struct log_entry *e)
{
    struct entry_header header;
    struct cursor frames;
    struct slice command;
    struct fault fault;

    /* One that can't be read is met again when it is applied. */
    if (e->type == LOG_COMMAND && entry_decode(e->data, e->len, &header, &frames, &fault) == 0) {
        while (header.count-- > 0 && frame_next(&frames, &command)) {
            fsm->coming(fsm->impl, e->index, command);
        }
    }
}

void replica_announce(struct replica *r)
{
    const struct fsm *fsm = &r->options.fsm;
    uint64_t last = MIN(driver_last_index(r->driver), r->applied + ANNOUNCE_ENTRIES);
    uint64_t i = r->announced < r->applied ? r->applied : r->announced;
    struct fault ignored; /* apply meets it again */
    struct log_entry e;

    /* Entries may have been cut and replaced: those in their places are not told. */
    r->announced = last;
    if (i < last && fsm->waits != NULL && fsm->waits(fsm->impl)) {
        while (++i <= last) {
            if (driver_recent(r->driver, i, &e) ||
                (i <= driver_applicable(r->driver) &&
                 driver_entry(r->driver, i, &e, &ignored) == 0)) {
                announce_entry(fsm, &e);
            }
        }
    }
}

static int answer_query(struct replica *r, struct work *w, struct fault *fault)
{
    const struct fsm *fsm = &r->options.fsm;
    struct fault why;
    bool broken = false;

    assert(w->place == WORK_DUE && w->wait_index <= r->applied);
    bytes_clear(work_out(w));
    int rc = fsm->query(fsm->impl, replica_time_ms(r), work_in(w), work_out(w), &broken, &why);

    if (rc == 1) {
        if (w->deadline_ms <= replica_now_ms(r)) {
            work_drop(r, w);
        } else {
            work_move(r, w, WORK_DUE); /* behind the others */
        }
        return 0;
    }
    if (rc == 0) {
        r->counters.reads++;
        work_finish(r, w, RESULT_OK);
        return 0;
    }
    if (broken) {
        *fault = why;
        return -1;
    }
    work_finish(r, w, RESULT_MALFORMED);
    return 0;
}

static int answer_due(struct replica *r, bool *again, struct fault *fault)
{
    const struct work_list *due = &r->places[WORK_DUE];
    uint64_t until_us = due->n > 1 ? replica_now_us(r) + SLICE_US : 0;

    while (due->first != NULL) {
        if (answer_query(r, due->first, fault) != 0) {
            return -1;
        }
        if (due->first != NULL && replica_now_us(r) >= until_us) {
            *again = true;
            break;
        }
    }
    return 0;
}

int replica_answer_reads(struct replica *r, bool *again, struct fault *fault)
{
    struct work *w = r->places[WORK_READING].first;

    while (w != NULL) {
        struct work *next = w->next;
        if (w->wait_index <= r->applied || MUTANT(&r->options.driver, MUTANT_STALE_READ)) {
            if (work_above_level(r, w)) {
                work_reject_level(r, w);
            } else if (w->kind == TICKET_COMMANDS) { /* its level was activated meanwhile */
                work_restart(r, w);
                *again = true;
            } else if (w->kind == TICKET_QUERY) {
                work_move(r, w, WORK_DUE);
            } else if (w->kind == TICKET_MEMBER && w->wait_index <= r->applied) {
                replica_finish_change(r, w);
            }
        }
        w = next;
    }
    return answer_due(r, again, fault);
}
