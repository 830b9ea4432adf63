/* Leaves a rule when the replica is broken; exit.h has the contract.
 *
 * The exit undoes no write, and does not drop an open draft. It is thus no way to reject a command:
 * a rule that wants to take its writes back uses a draft. exit_catch cannot be nested, and TRY
 * works only within it, so a function that rules share with queries must return its errors instead.
 * A rule may have at most EXIT_SCANS_MAX guarded scans open. */
#include "statemachine/rules/exit.h"

#include <assert.h>
#include <stdlib.h>

struct exit_buffer {
    struct bytes bytes;
    struct exit_buffer *next;
};

static int run(struct state *s, void (*work)(struct state *s, void *context), void *context)
{
    if (setjmp(s->exit->jump) != 0) {
        return -1;
    }
    work(s, context);
    assert(s->exit->n_scans == 0);
    return 0;
}

int exit_catch(struct state *s, void (*work)(struct state *s, void *context), void *context,
               struct fault *fault)
{
    struct exit exit;

    assert(s->exit == NULL);
    exit.fault = fault;
    exit.n_scans = 0;
    exit.buffers = NULL;
    s->exit = &exit;
    int rc = run(s, work, context);

    while (exit.buffers != NULL) {
        struct exit_buffer *buffer = exit.buffers;

        exit.buffers = buffer->next;
        bytes_release(&buffer->bytes);
        free(buffer);
    }
    if (rc != 0) { /* these may point into the stack frames that the jump has left */
        s->mode = NULL;
        s->approved = NULL;
        s->actor = slice_of(NULL);
    }
    s->exit = NULL;
    return rc;
}

void exit_leave(const struct state *s)
{
    while (s->exit->n_scans > 0) {
        exit_close(s, s->exit->scans[s->exit->n_scans - 1]);
    }
    longjmp(s->exit->jump, 1);
}

struct bytes *exit_buffer(const struct state *s)
{
    struct exit_buffer *buffer = malloc(sizeof *buffer);

    if (buffer == NULL) {
        EXIT_FAIL(s, "state machine: out of memory");
    }
    bytes_init(&buffer->bytes);
    buffer->next = s->exit->buffers;
    s->exit->buffers = buffer;
    return &buffer->bytes;
}

struct slice exit_copy(const struct state *s, struct slice row)
{
    struct bytes *copy = exit_buffer(s);

    bytes_append(copy, row.base, row.len);
    return slice_of_bytes(copy);
}

void exit_guard(const struct state *s, struct scan *scan)
{
    assert(s->exit->n_scans < EXIT_SCANS_MAX);
    s->exit->scans[s->exit->n_scans++] = scan;
}

void exit_close(const struct state *s, struct scan *scan)
{
    assert(s->exit->n_scans > 0 && s->exit->scans[s->exit->n_scans - 1] == scan);
    s->exit->n_scans--;
    scan_close(scan);
}

bool exit_next(const struct state *s, struct scan *scan, struct slice *key, struct slice *value)
{
    return exit_check(s, scan_next(scan, key, value, s->exit->fault));
}
