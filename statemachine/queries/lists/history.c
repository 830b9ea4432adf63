/* Lists a player's history, with filters.
 *
 * Each record links to its player's previous record, so the history needs no index of its own: a
 * list is a walk down that chain. The indexes only tell where to enter the chain and where to stop.
 * For example, INDEX_SAMPLE has about one in 64 of the player's records, so a list for a past time
 * can enter the chain shortly after that time. */
#include "statemachine/queries/lists/step.h"
#include "statemachine/store/scan.h"

struct walk {
    struct player player;
    uint64_t newest, oldest; /* the range of seqs to list, inclusive */
};

/* Sets the range from the query's times and cursor. It is empty for an unknown player. */
static int begin(struct step *step, struct walk *w)
{
    const struct list_filter *f = step->filter;
    struct cursor in = cursor_of(f->cursor.base, f->cursor.len);
    uint64_t before = cursor_u64(&in);
    int rc = state_player(step->state, step->query->player, &w->player, step->fault);

    w->newest = 0;
    w->oldest = 1;
    if (rc < 1) {
        step->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    w->newest = before != 0 && before <= w->player.last_seq ? before - 1 : w->player.last_seq;
    if (f->to_ms != 0 && state_seq_at(step->state, f->to_ms, &w->newest, step->fault) != 0) {
        return -1;
    }
    if (f->from_ms != 0) {
        w->oldest = w->newest;
        rc = state_seq_at(step->state, f->from_ms - 1, &w->oldest, step->fault);
        w->oldest++;
    }
    return rc < 0 ? -1 : 0;
}

/* Reads up to `most` index entries after `key` that have the same kind and names. Sets *first and
 * *last to the first and last of their seqs, and returns their number, or -1. */
static int index_range(const struct step *step, struct index_key key, int most, uint64_t *first,
                       uint64_t *last)
{
    struct slice found, value;
    struct scan scan;
    int n = 0, rc = 0;

    scan_open_part(&scan, &step->state->layers, TABLE_INDEX,
                   (struct slice){key.bytes, INDEX_NAMES_BYTES},
                   (struct slice){key.bytes, INDEX_KEY_BYTES}, (size_t)most);
    while (n < most && (rc = scan_next(&scan, &found, &value, step->fault)) == 1) {
        *last = index_position(found);
        if (n++ == 0) {
            *first = *last;
        }
    }
    scan_close(&scan);
    return rc < 0 ? -1 : n;
}

/* 1 if the record is the player's, 0 if not, or -1. */
static int is_own(const struct step *step, uint64_t seq)
{
    struct record r;

    if (state_record(step->state, seq, &r, step->fault) != 0) {
        return -1;
    }
    return slice_equal(r.player, step->query->player);
}

/* Finds where to enter the chain: a record of the player at w->newest, or shortly after it. */
static int find_entry(const struct step *step, const struct walk *w, uint64_t *seq)
{
    int rc;

    *seq = w->newest;
    rc = is_own(step, *seq);
    if (rc == 0) { /* a cursor from an earlier step is the seq of such a record */
        rc = is_own(step, ++*seq);
    }
    while (rc == 0) {
        struct index_key key = index_key(INDEX_SAMPLE, step->query->player, slice_of(NULL), *seq);

        *seq = w->player.last_seq;
        rc = index_range(step, key, 1, seq, seq) < 0 ? -1 : is_own(step, *seq);
    }
    return rc < 0 ? -1 : 0;
}

static int visit(struct step *step, const struct record *r)
{
    const bool is_left_out =
        step->filter->kind == LIST_NOT_PLAY && (record_is_play(r) || r->verdict != VERDICT_APPLIED);

    step->n_rows++;
    store_le64((uint8_t *)step->cursor, r->seq);
    return !is_left_out && step_wants_record(step, r) &&
                   step_matches(step->query->name, r->currency)
               ? step_add_record(step, (struct list_item){.state = ITEM_NONE}, r->seq)
               : 0;
}

static int walk_chain(struct step *step, const struct walk *w)
{
    struct record r;
    uint64_t seq;

    if (w->newest < w->oldest) {
        return 0;
    }
    if (find_entry(step, w, &seq) != 0) {
        return -1;
    }
    for (; seq >= w->oldest && !step_is_full(step); seq = r.previous) {
        if (state_record(step->state, seq, &r, step->fault) != 0 ||
            (step->filter->round.len > 0 &&
             index_inherit_round(step->state, &r, step->fault) != 0)) {
            return -1;
        }
        if (seq <= w->newest && visit(step, &r) != 0) {
            return -1;
        }
    }
    step->cursor_len = seq >= w->oldest ? sizeof seq : 0;
    return 0;
}

int list_history(struct step *step)
{
    struct slice round = step->filter->round;
    struct walk w;

    if (begin(step, &w) != 0) {
        return -1;
    }
    if (round.len > 0) {
        struct index_key key = index_key(INDEX_ROUND, round, step->query->player, w.oldest - 1);
        uint64_t last = 0;
        int n = index_range(step, key, LIST_STEP_ROWS, &w.oldest, &last);

        if (n < 0) {
            return -1;
        }
        if (n < LIST_STEP_ROWS && last < w.newest) {
            w.newest = last;
        }
    }
    return walk_chain(step, &w);
}

/* Visits the records of INDEX_NOT_PLAY in the range. 1 if the step is full, 0 or -1. */
static int walk_index(struct step *step, const struct walk *w)
{
    const struct index_key start =
        index_key(INDEX_NOT_PLAY, step->query->player, slice_of(NULL), w->newest + 1);
    struct slice key, value;
    struct scan scan;
    struct record r;
    int rc = 0;

    scan_open_part(&scan, &step->state->layers, TABLE_INDEX,
                   (struct slice){start.bytes, INDEX_NAMES_BYTES},
                   (struct slice){start.bytes, INDEX_KEY_BYTES}, LIST_STEP_ROWS + 1);
    while (!step_is_full(step) && (rc = scan_next(&scan, &key, &value, step->fault)) == 1 &&
           index_position(key) >= w->oldest) {
        if (state_record(step->state, index_position(key), &r, step->fault) != 0 ||
            visit(step, &r) != 0) {
            rc = -1;
            break;
        }
    }
    scan_close(&scan);
    return rc < 0 ? -1 : step_is_full(step);
}

/* The index begins with level 10, so the older part of the range is a walk down the chain. */
int list_not_play(struct step *step)
{
    const uint64_t indexed_from = step->state->level_10_seq;
    struct walk w;

    if (begin(step, &w) != 0) {
        return -1;
    }
    if (indexed_from != 0 && w.newest >= indexed_from) {
        const int rc = walk_index(step, &w);

        if (rc != 0) {
            step->cursor_len = sizeof(uint64_t);
            return rc < 0 ? -1 : 0;
        }
        w.newest = indexed_from - 1;
    }
    return walk_chain(step, &w);
}

int list_history_ahead(struct step *step)
{
    const int wanted = (int)(step->query->limit / INDEX_SAMPLE_EVERY) + 1;
    uint64_t first = 0, last = 0;
    struct record r;
    struct walk w;

    if (begin(step, &w) != 0) {
        return -1;
    }
    struct index_key key =
        index_key(INDEX_SAMPLE, step->query->player, slice_of(NULL), w.oldest - 1);
    int n = index_range(step, key, wanted, &first, &last);

    if (n < wanted) {
        return n < 0 ? -1 : 0;
    }
    if (state_record(step->state, last, &r, step->fault) != 0) {
        return -1;
    }
    store_le64((uint8_t *)step->cursor, state_effective_ms(step->state, last, r.at_ms));
    step->cursor_len = sizeof(uint64_t);
    return 0;
}

/* The balance at a past time is in the player's last record in that currency up to that time.
 * INDEX_CURRENCY finds that record, but covers only the time since the player has held several
 * currencies. Before that, every record is in the player's first currency. */
int list_balance_at(struct step *step)
{
    struct slice player = step->query->player, currency = step->query->name;
    struct walk w;
    uint64_t seq;
    int n = 1;

    if (begin(step, &w) != 0) {
        return -1;
    }
    if (w.newest == 0 || !player_holds(&w.player, currency)) {
        return 0;
    }
    if (w.player.n_held > 1) {
        n = index_range(step, index_key(INDEX_ONE_CURRENCY, player, slice_of(NULL), w.newest - 1),
                        1, &seq, &seq);
    }
    if (n == 1) { /* the player held one currency at that time */
        n = slice_equal(currency, w.player.held[0]);
    } else if (n == 0) {
        n = index_range(step, index_key(INDEX_CURRENCY, player, currency, w.newest + 1), 1,
                        &w.newest, &seq);
    }
    return n == 1 ? walk_chain(step, &w) : n;
}
