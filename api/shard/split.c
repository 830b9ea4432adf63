/* Splits a batch by shard in three steps: find each command's shard, submit one part for each shard
 * concurrently, and merge the outcomes back into the batch's order. A player lives on one shard, so
 * the commands of one player keep their order. The exception is an imported deposit whose id needs
 * a claim (claims.h): it is applied only when its part is submitted again, and so after later
 * commands of that part.
 *
 * The outcome of a command in a failed part tells whether the command may have been applied.
 * VERDICT_SHARD_UNAVAILABLE means that it was not: the part got a 503, or the player's shard could
 * not be looked up. Any other failure gives VERDICT_SHARD_TIMEOUT, which leaves the outcome
 * unknown. */
#include "api/shard/split.h"

#include <stdlib.h>

#include "api/shard/claims.h"
#include "api/shard/directory.h"

struct part {
    struct ticket *ticket;
    enum verdict failure; /* VERDICT_APPLIED: `outcomes` is valid */
    struct cursor outcomes;
};

struct split {
    struct ticket *whole;
    struct command command;            /* scratch space */
    struct part parts[SHARDS_MAX + 1]; /* that of SHARD_NONE stands for unresolved players */
    struct placement players[];        /* one for each command */
};

static int decode(struct split *s, struct slice frame, struct problem *problem)
{
    struct fault fault;

    return command_decode(frame.base, frame.len, &s->command, &fault) == 0
               ? 0
               : problem_set(problem, PROBLEM_INTERNAL, "%s", fault.text);
}

static int find_shards(struct shard_call *call, struct split *s, bool creates)
{
    struct cursor frames = cursor_of(s->whole->in.base, s->whole->in.len);
    struct slice frame;

    for (size_t i = 0; frame_next(&frames, &frame); i++) {
        if (decode(s, frame, call->problem) != 0) {
            return -1;
        }
        s->players[i].player = s->command.player;
    }
    if (creates) {
        return directory_place(call, s->players, s->whole->n_commands);
    }
    (void)directory_locate(call, s->players, s->whole->n_commands);
    return 0;
}

static int add_command(const struct shard_call *call, struct split *s, unsigned shard,
                       struct slice frame, bool creates)
{
    struct part *part = &s->parts[shard];

    if (part->ticket == NULL) {
        part->ticket = ticket_new(TICKET_COMMANDS);
        ticket_name(part->ticket, s->whole->name);
    }
    part->ticket->n_commands++;
    if (creates && decode(s, frame, call->problem) == 0 &&
        s->command.type == COMMAND_PLAYER_CREATE) {
        s->command.payload = call->topology->map.shards[shard].name;
        return commands_append(&s->command, &part->ticket->in, call->problem);
    }
    frame_append(&part->ticket->in, frame.base, frame.len);
    return 0;
}

static int submit_part(struct shard_call *call, unsigned shard, void *context)
{
    struct part *part = &((struct split *)context)->parts[shard];

    if (claims_submit_many(call, shard, &part->ticket) != 0) {
        part->failure =
            call->problem->status == 503 ? VERDICT_SHARD_UNAVAILABLE : VERDICT_SHARD_TIMEOUT;
        return -1;
    }
    part->outcomes = cursor_of(part->ticket->out.base, part->ticket->out.len);
    return 0;
}

static void merge_outcomes(struct split *s)
{
    struct bytes failure = {0};

    s->parts[SHARD_NONE].failure = VERDICT_SHARD_UNAVAILABLE;
    for (size_t i = 0; i < s->whole->n_commands; i++) {
        struct part *part = &s->parts[s->players[i].shard];
        struct slice frame;

        if (part->failure != VERDICT_APPLIED) {
            bytes_clear(&failure);
            outcome_encode(&(struct outcome){.verdict = part->failure}, &failure);
            frame = slice_of_bytes(&failure);
        } else if (!frame_next(&part->outcomes, &frame)) {
            break; /* the caller reports the missing outcome */
        }
        frame_append(&s->whole->out, frame.base, frame.len);
    }
    bytes_release(&failure);
}

static int run(struct shard_call *call, struct split *s, bool creates, uint64_t *used)
{
    struct cursor frames = cursor_of(s->whole->in.base, s->whole->in.len);
    struct slice frame;

    if (find_shards(call, s, creates) != 0) {
        return -1;
    }
    for (size_t i = 0; frame_next(&frames, &frame); i++) {
        if (add_command(call, s, s->players[i].shard, frame, creates) != 0) {
            return -1;
        }
        *used |= SHARD_BIT(s->players[i].shard) & ~SHARD_BIT(SHARD_NONE);
    }
    uint64_t failed = shards_fan_out(call, *used, submit_part, s);

    if (failed == *used) {
        return -1;
    }
    if (failed != 0 && creates) {
        const struct problem cause = *call->problem;

        return problem_set(call->problem, PROBLEM_OUTCOME_UNKNOWN,
                           "Only some shards applied their rows; repeat the request. %s",
                           cause.detail);
    }
    *call->problem = (struct problem){0};
    merge_outcomes(s);
    return 0;
}

int shards_split(struct shard_call *call, struct ticket *t, bool creates, uint64_t *used)
{
    struct split *s = calloc(1, sizeof *s + t->n_commands * sizeof *s->players);

    if (s == NULL) {
        return problem_set(call->problem, PROBLEM_OVERLOADED, "%s", "");
    }
    s->whole = t;
    *used = 0;
    int rc = run(call, s, creates, used);

    for (unsigned shard = 0; shard <= SHARDS_MAX; shard++) {
        if (s->parts[shard].ticket != NULL) {
            ticket_release(s->parts[shard].ticket);
        }
    }
    free(s);
    return rc;
}
