/* Checks the answers that clients get, and the ledger's records, against what they asked for. */
#include "tests/sim/client_private.h"
#include "tests/sim/reopening/episode.h"

/* ---- answers ---- */

static void remember(struct world *w, struct intent *i, const struct outcome *o, uint64_t number)
{
    const struct record *r = &o->record;
    const struct check *check = w->check;

    if (r->seq == 0 || r->seq > check->n_ledger ||
        memcmp(r->hash, check->ledger[r->seq - 1].hash, HASH_BYTES) != 0) {
        world_fail(w, "t%llu is answered with record %llu, which is not in the ledger",
                   (unsigned long long)number, (unsigned long long)r->seq);
        return;
    }
    if (i->decided && (i->seq != r->seq || memcmp(i->hash, r->hash, HASH_BYTES) != 0)) {
        world_fail(w, "t%llu was decided at %llu, now at %llu", (unsigned long long)number,
                   (unsigned long long)i->seq, (unsigned long long)r->seq);
    }
    i->decided = true;
    i->seq = r->seq;
    memcpy(i->hash, r->hash, HASH_BYTES);
    if (r->seq > w->check->acknowledged) {
        w->check->acknowledged = r->seq;
    }
}

/* The record of one intent, with its outcome. */
static void take_record(struct world *w, struct client *c, const struct attempt *a, uint64_t number,
                        const struct outcome *o)
{
    struct intent *i = &w->clients->intents[number];
    uint64_t found, as_of;
    uint64_t low = c->acknowledged;

    if (!o->has_record && o->verdict == VERDICT_UNKNOWN_ROUND && i->type == COMMAND_ROUND_CLOSE &&
        !ledger_has_round(w->check->rules, i->player, i->round, c->acknowledged)) {
        return; /* nothing is decided */
    }
    if (!o->has_record || clients_number(o->record.id, &found) != 0 || found != number) {
        world_fail(w, "t%llu is answered %s with the record of %.*s", (unsigned long long)number,
                   verdict_code(o->verdict), o->has_record ? (int)o->record.id.len : 4,
                   o->has_record ? o->record.id.base : "none");
        return;
    }
    if (o->replayed ? i->attempts == 1 : a->decided_earlier) {
        world_fail(w, "t%llu is answered as %s", (unsigned long long)number,
                   o->replayed ? "replayed, and was never tried before"
                               : "new, and was answered before");
    }
    /* What a repeat shows is not older than what it repeats. */
    low = o->record.seq > low && o->record.seq <= w->check->n_ledger ? o->record.seq : low;
    if (o->verdict != o->record.verdict || !check_balance(w->check, i->player, o->balance_now_minor,
                                                          low, w->check->n_ledger, &as_of)) {
        world_fail(w, "t%llu is answered with a verdict or balance that it never had",
                   (unsigned long long)number);
    }
    remember(w, i, o, number);
    w->hash = mix(w->hash, mix(number, i->seq));
}

/* Of a withdrawal's end: its record is made once, and the other end never. */
static void take_end(struct world *w, const struct attempt *a, const struct outcome *o)
{
    const struct intent *i = &w->clients->intents[a->intent];

    if (o->has_record
            ? i->ended_seq != o->record.seq || o->record.type != a->end
            : o->verdict != VERDICT_HOLD_CLOSED && o->verdict != VERDICT_UNKNOWN_TRANSACTION) {
        world_fail(w, "the end of withdrawal t%llu is answered %s", (unsigned long long)a->intent,
                   verdict_code(o->verdict));
    } else if (o->has_record && o->record.seq > w->check->acknowledged) {
        w->check->acknowledged = o->record.seq;
    }
}

/* All items, or the record of the one that was refused. */
static void take_group(struct world *w, struct client *c, const struct attempt *a,
                       struct outcome *o)
{
    const struct intent *first = &w->clients->intents[a->intent];
    struct outcome item;
    struct fault fault;
    unsigned at = 0;

    if (o->has_item) {
        take_record(w, c, a, a->intent + o->item, o);
        return;
    }
    while (outcome_next(o, &item, &fault) == 1 && at < first->n_items) {
        take_record(w, c, a, a->intent + at++, &item);
    }
    if (at != first->n_items) {
        world_fail(w, "the atomic command of t%llu is answered %s with %u items",
                   (unsigned long long)a->intent, verdict_code(o->verdict), at);
    }
}

static void take_outcome(struct world *w, struct client *c, const struct attempt *a,
                         struct outcome *o)
{
    if (episode_postpones(o)) { /* another copy of it in the log may have had an outcome */
        count_attempt(w->clients, a, true, false);
        return;
    }
    if (a->end == COMMAND_SESSION_OPEN || a->end == COMMAND_SESSION_CLOSE) {
        session_answered(w, a, o);
        return;
    }
    if (a->end == COMMAND_REVERSAL) {
        disputes_reversal_answered(w, a, o);
        return;
    }
    if (a->end != 0) {
        take_end(w, a, o);
        return;
    }
    if (a->conflicting) {
        if (o->verdict != VERDICT_IDEMPOTENCY_CONFLICT) {
            world_fail(w, "t%llu with another content is answered %s",
                       (unsigned long long)a->intent, verdict_code(o->verdict));
        }
        return;
    }
    count_attempt(w->clients, a, true, false);
    if (w->clients->intents[a->intent].n_items > 1) {
        take_group(w, c, a, o);
    } else {
        take_record(w, c, a, a->intent, o);
    }
}

void intents_answered(struct world *w, struct client *c)
{
    struct cursor frames = cursor_of(c->ticket->out.base, c->ticket->out.len);
    struct slice frame;
    struct outcome o;
    struct fault fault;
    unsigned n = 0;

    while (frame_next(&frames, &frame)) {
        if (outcome_decode(frame.base, frame.len, &o, &fault) != 0) {
            world_fail(w, "an outcome can't be read: %s", fault.text);
            return;
        }
        if (c->setup && !verdict_is_success(o.verdict)) {
            world_fail(w, "set-up: %s", verdict_code(o.verdict));
        } else if (n < c->n_attempts && c->attempts[n].of_story) {
            stories_answered(w, c->attempts[n].request, frame);
        } else if (!c->setup && n < c->n_attempts) {
            take_outcome(w, c, &c->attempts[n], &o);
        }
        n++;
    }
    if (frames.failed || n != c->ticket->n_commands) {
        world_fail(w, "%u commands were answered with %u outcomes", c->ticket->n_commands, n);
    }
    w->clients->ready = w->clients->ready || c->setup;
}

/* It was promised that it will never be applied. */
static void must_be_absent(struct world *w, uint64_t number)
{
    struct intent *i = &w->clients->intents[number];

    if (i->recorded_seq != 0 && i->attempts == 0) {
        world_fail(w, "t%llu was answered as certainly not applied, and is record %llu",
                   (unsigned long long)number, (unsigned long long)i->recorded_seq);
    }
}

void intents_unanswered(struct world *w, struct client *c, enum ticket_result result)
{
    bool certain = result != RESULT_UNKNOWN;
    unsigned n, at;

    for (n = 0; n < c->n_attempts; n++) {
        const struct attempt *a = &c->attempts[n];
        if (a->of_story) {
            if (certain) {
                stories_not_applied(w, a->request);
            }
            continue;
        }
        const struct intent *i = &w->clients->intents[a->intent];
        count_attempt(w->clients, a, true, certain);
        for (at = 0; certain && a->end == 0 && at < i->n_items; at++) {
            must_be_absent(w, a->intent + at);
        }
    }
}

/* ---- the ledger's side ---- */

/* From level 2 on, a successful rollback inherits its original's round. */
static uint32_t expected_round(const struct clients *c, const struct intent *i,
                               const struct record *r, unsigned level)
{
    bool inherits = level >= FEATURE_LEVEL_2 && i->type == COMMAND_ROLLBACK &&
                    verdict_is_success(r->verdict) && i->original < c->n_intents &&
                    c->intents[i->original].recorded_seq != 0;

    return inherits ? c->intents[i->original].round : i->round;
}

void clients_recorded(struct world *w, const struct record *r, unsigned level)
{
    struct clients *c = w->clients;
    uint64_t number;
    struct intent *i;

    if (clients_number(r->id, &number) != 0 || number >= c->n_intents) {
        world_fail(w, "record %llu has an id that nobody gave", (unsigned long long)r->seq);
        return;
    }
    i = &c->intents[number];
    if (clients_ends_original(r->type)) {
        if (i->ended_seq != 0) {
            world_fail(w, "t%llu ends twice", (unsigned long long)number);
        }
        i->ended_seq = r->seq;
        return;
    }
    if (i->recorded_seq != 0) {
        world_fail(w, "t%llu is in the ledger twice: %llu and %llu", (unsigned long long)number,
                   (unsigned long long)i->recorded_seq, (unsigned long long)r->seq);
    }
    i->recorded_seq = r->seq;
    i->applied = r->verdict == VERDICT_APPLIED;
    must_be_absent(w, number);
    if (r->type != i->type || (uint32_t)check_player(r->player) != i->player ||
        clients_round(r->round) != (int)expected_round(c, i, r, level) ||
        (r->session.len > 0) != i->has_session ||
        (i->type != COMMAND_ROLLBACK && r->requested_minor != i->amount_minor)) {
        world_fail(w, "t%llu is in the ledger with another content", (unsigned long long)number);
    }
}

void clients_end(struct world *w)
{
    struct clients *c = w->clients;
    uint64_t number;

    for (number = 0; number < c->n_intents; number++) {
        const struct intent *i = &c->intents[number];
        if (i->decided && i->recorded_seq != i->seq) {
            world_fail(w, "t%llu was acknowledged as record %llu, and is %llu",
                       (unsigned long long)number, (unsigned long long)i->seq,
                       (unsigned long long)i->recorded_seq);
        }
    }
}
