/* Checks, at the start of a repair, that the shards do not overlap; overlap.h has the contract.
 *
 * The check reads every player outside the home shard, and then the payment and grant ids of the
 * restored shards. It lets a conflict pass if neither of the two shards was restored. Such a
 * conflict is not the restore's doing, and staff resolve it by retracting a payment or grant. The
 * same holds for a conflict from below feature level 4, which may be older than every backup. If
 * the shards continue histories that were admitted together, only the newest records are read
 * (repair_limit_to_tail).
 *
 * The check continues after its first finding, so that the point that it names precedes all the
 * overlaps that it finds for that shard. It names only one shard, so the next repair may name
 * another.
 *
 * The check takes no snapshot. If STAGE_PLAYERS later meets a new duplicate player, the repair
 * fails there, when the catalogue has been written but no shard has been admitted. */
#include "api/v1/shards/overlap.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/v1/shards/conflicts.h"

constexpr int UNKNOWN_SEQ = 0;

/* Keeps the earliest finding of the first shard that has any. `first_seq` is the record that a
 * restore must stop before. */
static void note(struct finding *f, unsigned shard, uint64_t first_seq, bool is_player,
                 struct slice id)
{
    if (f->shard == SHARD_NONE || (f->shard == shard && first_seq < f->first_seq)) {
        *f = (struct finding){.shard = shard, .first_seq = first_seq, .is_player = is_player};
        snprintf(f->id, sizeof f->id, "%.*s", (int)id.len, id.base);
    }
}

/* Sets *seq to the last record before the player's creation. A creation has no seq of its own, and
 * a restore keeps everything that precedes its first omitted record. So a restore must omit that
 * earlier record in order to lose the player. */
static int find_creation(const struct shard_call *call, unsigned shard, struct slice player,
                         uint64_t *seq)
{
    struct ticket *held;
    struct answer a;
    int rc = shard_ask(call, shard, TICKET_QUERY, &(struct query){QUERY_PLAYER, .player = player},
                       &held, &a);

    ticket_release(held);
    if (rc != 0) {
        return -1;
    }
    rc = shard_ask(call, shard, TICKET_QUERY, &(struct query){QUERY_HEAD, .seq = a.created_at_ms},
                   &held, &a);
    *seq = rc == 0 ? a.seq : UNKNOWN_SEQ;
    ticket_release(held);
    return rc;
}

/* Chooses the copy to give up: one on a restored shard, and if possible a stray. */
static int note_player(struct repair *r, const struct duplicate *d)
{
    uint64_t strays = duplicate_strays(d) & r->restored, copies = d->copies & r->restored;
    uint64_t set = strays != 0 ? strays : copies, seq = UNKNOWN_SEQ;
    /* If no copy is on a restored shard, it is the home shard's directory that has gone back. */
    unsigned shard = set != 0 ? (unsigned)(63 - __builtin_clzll(set)) : SHARD_HOME;

    if (set != 0 && find_creation(&r->edit.call, shard, d->player, &seq) != 0) {
        return -1;
    }
    note(&r->cursor.finding, shard, seq, true, d->player);
    return 0;
}

static int visit_player(struct shard_call *call, const struct player_walk *walk,
                        struct placement owner)
{
    struct duplicate d;

    if (duplicate_read(call, owner.player, &d) != 0) {
        return -1;
    }
    return duplicate_is_merged(&d) ? 0 : note_player(walk->context, &d);
}

/* Finds the seq of the holding's record. The search starts at *at, which is the start of the page
 * that has the record. */
static int find_record(const struct shard_call *call, const struct position *at,
                       const struct holding *holding, uint64_t *seq)
{
    struct query q = {QUERY_LEDGER, .seq = at->number > 0 ? at->number : 1,
                      .limit = QUERY_RECORDS_MAX};
    int rc = 0;

    *seq = UNKNOWN_SEQ;
    while (rc == 0 && *seq == UNKNOWN_SEQ && q.seq != 0 && holding->record.len > 0) {
        struct record record;
        struct ticket *held;
        struct fault fault;
        struct answer a;

        rc = shard_ask(call, at->shard, TICKET_QUERY, &q, &held, &a);
        while (rc == 0 && *seq == UNKNOWN_SEQ && answer_next_record(&a, &record, &fault) == 1) {
            if (slice_equal(record.id, holding->record) &&
                slice_equal(record.player, holding->player)) {
                *seq = record.seq;
            }
        }
        q.seq = rc == 0 ? a.next : 0;
        ticket_release(held);
    }
    return rc;
}

/* Returns 1 if the shard has this record from below feature level 4, 0, or -1. */
static int is_old(const struct shard_call *call, unsigned shard, uint64_t seq)
{
    const struct query q = {QUERY_HEAD, .seq = HEAD_OF_LEVEL_4, .limit = HEAD_OF_LEVEL_4};
    struct ticket *held;
    struct answer a;
    int rc = shard_ask(call, shard, TICKET_QUERY, &q, &held, &a);

    ticket_release(held);
    return rc != 0 ? -1 : seq != UNKNOWN_SEQ && seq < a.seq;
}

static int visit_conflict(struct shard_call *call, const struct conflict *c, void *context)
{
    struct repair *r = context;
    const struct position *at = &r->cursor.at;
    uint64_t seq = UNKNOWN_SEQ;

    if ((c->shards & SHARD_BIT(at->shard)) == 0) {
        return 0;
    }
    if (c->id.kind != CLAIM_GRANT && find_record(call, at, &c->of[at->shard], &seq) != 0) {
        return -1;
    }
    /* A grant has no record, so it is old if the shard's last record is. */
    int rc = is_old(call, at->shard, seq != UNKNOWN_SEQ ? seq : r->status[at->shard].seq);

    if (rc == 0) {
        note(&r->cursor.finding, at->shard, seq, false, c->id.id);
    }
    return rc < 0 ? -1 : 1;
}

static int reject(struct repair *r)
{
    const char *merging = " Data before 0.4.0: restore with 1.2.0, then `shard merge`.";
    const struct finding *f = &r->cursor.finding;
    char point[sizeof "--to-seq  or less" + 20] = "a point before it had that one";

    if (f->first_seq != UNKNOWN_SEQ) {
        snprintf(point, sizeof point, "--to-seq %" PRIu64 " or less", f->first_seq - 1);
    }
    return problem_set(r->edit.call.problem, PROBLEM_SHARD_CONFLICT,
                       "%s %.64s would be on two shards, so none was admitted. Restore shard %s "
                       "from the history that the others have, or to %s.%s",
                       f->is_player ? "Player" : "Payment or grant", f->id,
                       r->status[f->shard].name, point, f->is_player ? merging : "");
}

int overlap_reject_player(struct repair *r, const struct duplicate *d)
{
    return note_player(r, d) != 0 ? -1 : reject(r);
}

static int check_players(struct repair *r)
{
    struct player_walk walk = {&r->cursor.at, .skips_unlisted = true, .visit = visit_player,
                               .context = r};

    if (players_walk(&r->edit.call, &walk) != 0) {
        return -1;
    }
    if (r->cursor.at.shard > r->edit.draft.map.count) {
        r->cursor.stage = STAGE_CHECK_IDS;
        r->cursor.at = (struct position){.shard = SHARD_HOME};
    }
    return 0;
}

/* Reads only the restored shards. A conflict between two shards that kept running is not the
 * restore's doing, and staff resolve it by retracting a payment or grant. */
static int check_ids(struct repair *r)
{
    struct shard_call call = r->edit.call;

    if (conflicts_walk(&call, r->restored, repair_since_ms(r), &r->cursor.at, visit_conflict, r) !=
        0) {
        return -1;
    }
    if (r->cursor.at.shard <= r->edit.draft.map.count) {
        return 0;
    }
    r->cursor.stage = STAGE_CHECKED;
    return r->cursor.finding.shard == SHARD_NONE ? 0 : reject(r);
}

int overlap_check(struct repair *r)
{
    return r->cursor.stage == STAGE_CHECK_PLAYERS ? check_players(r) : check_ids(r);
}
