/* Builds the secondary indexes for the data of feature level 1; backfill.h has the contract.
 *
 * New records are indexed as they are booked, so the backfill has a fixed amount of work. It
 * changes no record and no balance. Until it is complete, a missing index entry proves nothing. A
 * command that needs the whole index, such as the void of a round, then gets VERDICT_INDEXING. So
 * does a switch to the policy `settlement: once`, which allows one win for each bet, and would
 * overlook an old win that is not counted yet. Until all sessions are indexed, every player is
 * taken to have a session, so that no rightful command is rejected (profile.h). The steps come only
 * with log entries, so an idle cluster needs COMMAND_REINDEX to make progress. */
#include "statemachine/state/backfill.h"

#include "statemachine/state/profile.h"
#include "statemachine/state/settlement.h"
#include "statemachine/state/state_private.h"
#include "statemachine/store/scan.h"

/* Copies the ids into s->spare first, because nothing may be put during a scan. */
static int backfill_sessions(struct state *s, struct index_progress *p, size_t *rows,
                             struct fault *fault)
{
    struct slice id, value;
    struct session session;
    struct scan scan;
    int rc = 1;

    bytes_clear(&s->spare);
    scan_open_part(&scan, &s->layers, TABLE_SESSION, slice_of(NULL), p->last_session, *rows);
    for (; *rows > 0 && (rc = scan_next(&scan, &id, &value, fault)) == 1; --*rows) {
        text_append(&s->spare, id);
    }
    scan_close(&scan);
    if (rc < 0) {
        return -1;
    }
    for (struct cursor ids = cursor_of(s->spare.base, s->spare.len); ids.left > 0;) {
        p->last_session = text_take(&ids);
        if (state_session(s, p->last_session, &session, fault) != 1 ||
            state_note_session(s, &session, fault) != 0) {
            return -1;
        }
        index_session(s, &session.info);
    }
    p->sessions_left = rc == 1;
    return 0;
}

static int backfill_record(struct state *s, uint64_t seq, struct fault *fault)
{
    struct id_space ids;
    struct entry_ref bet;
    struct player player;
    struct record r;
    int rc;

    if (state_record(s, seq, &r, fault) != 0 || index_inherit_round(s, &r, fault) != 0 ||
        state_id_space(s, r.principal, r.player, &ids, fault) != 0) {
        return -1;
    }
    rc = state_player(s, r.player, &player, fault);
    if (rc < 1) {
        return rc < 0 ? -1 : state_damaged(fault, "player", r.player);
    }
    index_record(s, &r, ids, &player, player.n_held);
    rc = settlement_of_record(s, ids, &r, &bet, fault);
    if (rc == 1) {
        settlement_add_win(s, &bet);
    }
    return rc < 0 ? -1 : 0;
}

int backfill_step(struct state *s, size_t rows, struct fault *fault)
{
    struct index_progress p;

    if (s->backfilled || s->level < FEATURE_LEVEL_2) {
        return 0;
    }
    if (index_progress(s, &p, fault) != 0) {
        return -1;
    }
    if (index_is_complete(&p)) {
        s->backfilled = true;
        return 0;
    }
    if (p.sessions_left && backfill_sessions(s, &p, &rows, fault) != 0) {
        return -1;
    }
    for (; rows > 0 && p.records_left > 0; rows--, p.records_left--) {
        if (backfill_record(s, p.records_left, fault) != 0) {
            return -1;
        }
    }
    index_put_progress(s, &p);
    return 0;
}
