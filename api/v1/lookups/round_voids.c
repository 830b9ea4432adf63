/* Writes the member `voids`: the wins and settles of a round that staff have voided.
 *
 * Whoever is about to pay a missing win must see them, or pays a voided win again. A win under
 * another round counts if it names a bet of this round. A void that has been undone is left out. */
#include "api/v1/lookups/handlers.h"
#include "api/v1/lookups/round_bets.h"
#include "api/v1/render.h"

constexpr int VOIDS_SHOWN_MAX = 10;

struct search {
    struct slice round;
    struct round_bets bets;
    struct bytes reversed; /* the u64 seqs of the wins and settles that do not stand */
    uint64_t void_seq; /* of the entry that is being followed; 0 unless staff reversed it last */
    unsigned n_shown;
};

bool round_voids_payment(const struct record *r)
{
    return r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED && r->actor.len > 0 &&
           r->debit.kind == ACCOUNT_PLAYER && !r->reinstates;
}

static void note_reversed(struct search *s, const struct listed *listed)
{
    if (listed->item.lifecycle == LIFECYCLE_REVERSED && listed->record->type != COMMAND_BET &&
        listed->record->credit.kind == ACCOUNT_PLAYER) {
        bytes_append_u64(&s->reversed, listed->record->seq);
    }
}

static void note_member(struct listing *l, const struct listed *listed)
{
    struct search *s = l->context;

    round_bets_note(&s->bets, listed);
    note_reversed(s, listed);
}

static void note_win_elsewhere(struct listing *l, const struct listed *listed)
{
    struct search *s = l->context;

    if (!slice_equal(listed->record->round, s->round)) {
        note_reversed(s, listed);
    }
}

/* Visits the rollbacks of one entry, oldest first. */
static void note_rollback(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;
    struct search *s = l->context;

    if (r->reinstates || round_voids_payment(r)) {
        s->void_seq = r->reinstates ? 0 : r->seq;
    }
}

static void write_void(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;
    struct writer *w = &l->x->w;

    writer_open_map(w);
    writer_put_text(w, "original", r->original);
    render_put_money(w, "amount", r->requested_minor, r->scale);
    writer_put_text(w, "currency", r->currency);
    writer_put_text(w, "actor", r->actor);
    render_put_time(w, "at", r->at_ms);
    writer_put_text(w, "reason", r->reason);
    writer_close_map(w);
}

static int write_voids(struct listing *l, struct search *s)
{
    struct cursor seqs = cursor_of(s->reversed.base, s->reversed.len);

    l->query.list.type = COMMAND_ROLLBACK;
    while (seqs.left > 0 && s->n_shown < VOIDS_SHOWN_MAX) {
        s->void_seq = 0;
        l->query.seq = cursor_u64(&seqs);
        if (listing_run_kind(l, LIST_REFERENCES, note_rollback) != 0) {
            return -1;
        }
        l->query.seq = s->void_seq;
        if (s->void_seq != 0 && listing_run_kind(l, LIST_RECORD, write_void) != 0) {
            return -1;
        }
        s->n_shown += s->void_seq != 0;
    }
    return 0;
}

int round_put_voids(struct exchange *x, enum ticket_kind consistency, struct slice provider,
                    struct slice player, struct slice round)
{
    struct search s = {.round = round};
    struct listing l;

    listing_init(&l, x, LIST_ROUND);
    l.context = &s;
    l.consistency = consistency;
    l.query.principal = provider;
    l.query.player = player;
    l.query.list.round = round;
    l.query.limit = LISTING_ITEMS_MAX;
    int rc = listing_run(&l, note_member);

    l.query.list.round = slice_of("");
    l.query.list.type = COMMAND_WIN;
    if (rc == 0) {
        rc = listing_run_references(&l, round_bets_followed(&s.bets), note_win_elsewhere);
    }
    writer_key(&x->w, "voids");
    writer_open_list(&x->w);
    if (rc == 0) {
        rc = write_voids(&l, &s);
    }
    writer_close_list(&x->w);
    round_bets_release(&s.bets);
    bytes_release(&s.reversed);
    return rc;
}
