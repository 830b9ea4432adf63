/* The one way out of a rule when the replica is broken.
 *
 * A failed read or a broken invariant must stop the replica. It must never become a rejection,
 * because the other replicas would decide the same command differently. A rule therefore has no
 * error result. It calls the state through TRY or NEED, which on failure jump back to exit_catch
 * with longjmp.
 *
 * What the rule has written by then stays in the memtable, so the caller must not answer or
 * checkpoint anything afterwards. The jump skips the rule's own clean-up. So a rule takes its heap
 * memory from exit_buffer, and registers each scan that it opens with exit_guard.
 *
 * Loop thread. */
#ifndef FLORIN_EXIT_H
#define FLORIN_EXIT_H

#include <setjmp.h>

#include "statemachine/state/state.h"
#include "statemachine/store/scan.h"

constexpr int EXIT_SCANS_MAX = 4;

struct exit {
    jmp_buf jump;
    struct fault *fault;
    struct scan *scans[EXIT_SCANS_MAX]; /* open ones, innermost last */
    unsigned n_scans;
    struct exit_buffer *buffers;
};

/* Runs `work`, which may call rules. Returns 0, or -1 with the fault if it has left by the exit. */
[[nodiscard]] int exit_catch(struct state *s, void (*work)(struct state *s, void *context),
                             void *context, struct fault *fault);

/* Leaves with the fault that is already set, or with this text. */
[[noreturn]] void exit_leave(const struct state *s);
#define EXIT_FAIL(s, ...) (fault_set((s)->exit->fault, __VA_ARGS__), exit_leave(s))

/* Returns the result of a call that was given s->exit->fault, unless it is negative. */
static inline int exit_check(const struct state *s, int rc)
{
    if (rc < 0) {
        exit_leave(s);
    }
    return rc;
}

/* Calls a function whose first parameter is the state and whose last is the fault. For a getter,
 * the result says whether the row exists. */
#define TRY(function, s, ...) exit_check(s, function(s, ##__VA_ARGS__, (s)->exit->fault))

/* The same for a row that must exist. */
#define NEED(getter, s, ...)                                                                       \
    (TRY(getter, s, __VA_ARGS__) ? (void)0                                                         \
                                 : EXIT_FAIL(s, "state machine: %s found no row", #getter))

/* An empty buffer, or a copy of a row that must outlive writes. Both last until exit_catch ends. */
struct bytes *exit_buffer(const struct state *s);
struct slice exit_copy(const struct state *s, struct slice row);

/* exit_guard registers an open scan, so that it is closed if the rule leaves by the exit.
 * exit_close closes the scan in the ordinary way. Close the innermost scan first. */
void exit_guard(const struct state *s, struct scan *scan);
void exit_close(const struct state *s, struct scan *scan);

/* scan_next for a guarded scan. */
bool exit_next(const struct state *s, struct scan *scan, struct slice *key, struct slice *value);

#endif
