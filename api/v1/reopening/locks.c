/* Locks, when a restored cluster opens, the withdrawals of players whose cash may be wrong.
 *
 * An opening (open.c) repeats passes until one finds no lock missing, and only then opens the
 * cluster, so that those players cannot withdraw in between. From feature level 5 on, the ledger
 * rejects the opening if an unlocked player has been listed since the last pass. At level 4, such a
 * player is locked only by one more pass after the opening. If the request fails before that pass
 * has set the lock, the player stays unlocked, because repeating the request on an open cluster
 * sets no locks.
 *
 * The passes store nothing but the locks. A pass recognizes an earlier opening's lock by its reason
 * in the audit log, so an interrupted opening can be repeated on any node. A player whom staff have
 * unlocked since counts as lacking the lock. Only the player's latest page of updates is read
 * (own_shard.h), so a lock from before that page is set again.
 *
 * Nothing here lifts a lock, or checks whether the player's cash is in fact wrong. Staff do
 * both. */
#include "api/v1/reopening/locks.h"

#include <glib.h>

#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "api/v1/reopening/own_shard.h"
#include "statemachine/types/reopening/rejection.h"

/* An opening recognizes its locks in the audit log by this reason, so the text must not change. */
static const char lock_reason[] =
    "After a restore, the order of resent transactions may have changed this player's cash. "
    "Do not unlock until finance has checked it.";

constexpr int LOCKS_PER_TICKET = 100;

static GHashTable *new_set(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
}

void locks_init(struct locks *l, struct exchange *x)
{
    *l = (struct locks){x, .from_seq = 1, .set = new_set()};
}

void locks_release(struct locks *l)
{
    g_hash_table_destroy(l->set);
}

unsigned locks_count(const struct locks *l)
{
    return g_hash_table_size(l->set);
}

/* Adds the players of the transactions that have been listed since the last pass. */
static int read_list(struct locks *l, GHashTable *players)
{
    struct query q = {QUERY_WAIVED, .seq = l->from_seq, .limit = QUERY_RECORDS_MAX};
    struct ticket *held;
    struct answer a;

    while (q.seq != 0) {
        if (own_shard_ask(l->x, TICKET_STALE_QUERY, &q, &held, &a) != 0) {
            return -1;
        }
        struct cursor in = cursor_of(a.payload.base, a.payload.len);

        reopening_take(&in);
        while (cursor_u8(&in) == 1) {
            const struct rejection listed = rejection_take(&in);

            if (listed.player.len > 0) {
                g_hash_table_add(players, g_strndup(listed.player.base, listed.player.len));
            }
        }
        q.seq = cursor_u64(&in);
        ticket_release(held);
        if (in.failed) {
            return problem_set(&l->x->problem, PROBLEM_INTERNAL, "The list is malformed.");
        }
    }
    return 0;
}

/* ---- Questions about one player. Each returns 1, 0, or -1 with the problem set. ---- */

static int had_bonus(struct exchange *x, const char *player)
{
    const struct query q = {QUERY_BONUSES, .player = slice_of(player), .limit = 1};
    struct ticket *held;
    struct answer a;

    if (own_shard_ask(x, TICKET_STALE_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    cursor_u64(&in); /* where the next page begins */
    ticket_release(held);
    return !in.failed && in.left > 0;
}

struct lock_history {
    /* The numbers of the last audit event of an opening's lock, and of the last unlock. */
    uint64_t locked, unlocked;
};

static void note_update(void *context, const struct action *event)
{
    struct lock_history *last = context;

    if (event_says(event, "withdrawals_locked", "false")) {
        last->unlocked = MAX(last->unlocked, event->number);
    } else if (event_says(event, "reason", lock_reason)) {
        last->locked = MAX(last->locked, event->number);
    }
}

/* Whether the player needs a lock and lacks it. If an opening has already locked the player, adds
 * the player to l->set. A lock with another reason does not count, because whoever lifts that lock
 * would not learn that the cash is in doubt. */
static int lacks_lock(struct locks *l, const char *player)
{
    const struct event_filter updates = {.subject = slice_of(player),
                                         .call = command_type_name(COMMAND_PLAYER_UPDATE)};
    struct lock_history last = {0};
    int rc = had_bonus(l->x, player);

    if (rc != 1) {
        return rc;
    }
    if (own_shard_each_event(l->x, updates, note_update, &last) != 0) {
        return -1;
    }
    if (last.locked <= last.unlocked) {
        return 1;
    }
    g_hash_table_add(l->set, g_strdup(player));
    return 0;
}

/* ---- A pass ---- */

static int submit(struct exchange *x, struct ticket *t)
{
    struct outcome outcome;
    struct fault fault;
    struct slice frame;

    if (ask_submit(x->api->gate, t, x->timeout_ms, &x->problem) != 0) {
        return -1;
    }
    for (struct cursor frames = cursor_of(t->out.base, t->out.len); frame_next(&frames, &frame);) {
        if (outcome_decode(frame.base, frame.len, &outcome, &fault) != 0) {
            return problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
        }
        if (!verdict_is_success(outcome.verdict)) {
            problem_of_outcome(&x->problem, &outcome);
            return -1;
        }
    }
    return 0;
}

static int lock(struct locks *l, const char *const *players, unsigned n)
{
    struct exchange *x = l->x;
    struct command c = {COMMAND_PLAYER_UPDATE,      .sets = SET_WITHDRAWALS_LOCKED,
                        .withdrawals_locked = true, .reason = slice_of(lock_reason),
                        .by = {audit_actor(x)},     .n_by = 1};
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    int rc = 0;

    t->n_commands = n;
    t->exempt = true;
    ticket_name(t, x->request_id);
    for (unsigned i = 0; rc == 0 && i < n; i++) {
        c.player = slice_of(players[i]);
        c.origin = ask_origin(x->api->origins);
        rc = commands_append(&c, &t->in, &x->problem);
        g_hash_table_add(l->set, g_strdup(players[i]));
    }
    rc = rc != 0 ? -1 : submit(x, t);
    ticket_release(t);
    return rc;
}

static int lock_missing(struct locks *l, GHashTable *players, bool apply)
{
    const char *batch[LOCKS_PER_TICKET];
    GHashTableIter each;
    unsigned n = 0;
    void *player;

    for (g_hash_table_iter_init(&each, players); g_hash_table_iter_next(&each, &player, NULL);) {
        int rc = lacks_lock(l, player);

        if (rc < 0) {
            return -1;
        }
        l->missing += (unsigned)rc;
        if (rc == 1 && apply) {
            batch[n++] = player;
        }
        if (n == LOCKS_PER_TICKET && lock(l, batch, n) != 0) {
            return -1;
        }
        n %= LOCKS_PER_TICKET;
    }
    return n > 0 ? lock(l, batch, n) : 0;
}

int locks_pass(struct locks *l, bool apply)
{
    struct ticket *held;
    struct answer head;

    if (own_shard_ask(l->x, TICKET_QUERY, &(struct query){.type = QUERY_HEAD}, &held, &head) != 0) {
        return -1;
    }
    ticket_release(held);
    /* The pass uses stale reads, so this node must first catch up with the leader. */
    if (reads_await_seq(l->x, head.seq) != 0 || reads_await_audit(l->x) != 0) {
        return -1;
    }
    GHashTable *players = new_set();

    l->missing = 0;
    int rc = read_list(l, players) != 0 ? -1 : lock_missing(l, players, apply);

    l->from_seq = head.seq + 1;
    g_hash_table_destroy(players);
    return rc;
}
