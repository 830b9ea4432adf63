/* Answers QUERY_ACTIVITY (types/activity.h) for as many players as LIST_STEP_ROWS allows.
 *
 * The last activity is found by a walk down the player's chain of records. For a past time, the
 * walk enters the chain at the next sample (INDEX_SAMPLE). Opening a scan walks the memtables, so
 * all players of a query share one scan of the index. */
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/features/notes/notes.h"
#include "statemachine/machine_private.h"
#include "statemachine/state/index.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/activity.h"
#include "statemachine/types/texts.h"

struct search {
    struct state *state;
    struct fault *fault;
    struct activity_request request;
    uint64_t newest_seq; /* the ledger's last record before end_ms */
    uint64_t resume_seq;
    unsigned n_rows;
    size_t n_players;
    struct slice players[ACTIVITY_PLAYERS_MAX];
    uint64_t hashes[ACTIVITY_PLAYERS_MAX]; /* of their names in the index, sorted */
    bool is_scanning;
    struct scan scan;
};

static int compare_hashes(const void *a, const void *b)
{
    const uint64_t left = *(const uint64_t *)a, right = *(const uint64_t *)b;

    return (left > right) - (left < right);
}

static uint64_t name_hash(const char *key)
{
    return load_le64((const uint8_t *)key + 1);
}

static bool is_of_a_player(const void *context, struct slice key)
{
    const struct search *s = context;

    if (key.base[0] != INDEX_SAMPLE && key.base[0] != INDEX_SESSION) {
        return false;
    }
    const uint64_t hash = name_hash(key.base);

    return bsearch(&hash, s->hashes, s->n_players, sizeof hash, compare_hashes) != NULL;
}

static void seek(struct search *s, const struct index_key *start)
{
    if (!s->is_scanning) {
        for (size_t i = 0; i < s->n_players; i++) {
            s->hashes[i] =
                name_hash(index_key(INDEX_SAMPLE, s->players[i], slice_of(NULL), 0).bytes);
        }
        qsort(s->hashes, s->n_players, sizeof *s->hashes, compare_hashes);
        scan_open_filtered(&s->scan, &s->state->layers, TABLE_INDEX,
                           (struct scan_filter){is_of_a_player, s});
        s->is_scanning = true;
    }
    scan_skip_to(&s->scan, (struct slice){start->bytes, INDEX_KEY_BYTES});
}

/* The next key with the kind and names of `start`: 1, 0 or -1. */
static int next_key(struct search *s, const struct index_key *start, struct slice *key)
{
    struct slice value;
    const int rc = scan_next(&s->scan, key, &value, s->fault);

    s->n_rows++;
    if (rc != 1) {
        return rc;
    }
    return key->len >= INDEX_KEY_BYTES && memcmp(key->base, start->bytes, INDEX_NAMES_BYTES) == 0;
}

/* Lowers *seq from the player's last record to the first sample from newest_seq on. 0 or -1. */
static int enter_chain(struct search *s, struct slice player, uint64_t *seq)
{
    const struct index_key start = index_key(INDEX_SAMPLE, player, slice_of(NULL), s->newest_seq);
    struct slice key;
    struct record r;
    int rc;

    for (seek(s, &start); (rc = next_key(s, &start, &key)) == 1;) {
        if (state_record(s->state, index_position(key), &r, s->fault) != 0) {
            return -1;
        }
        if (slice_equal(r.player, player)) {
            *seq = r.seq;
            break;
        }
    }
    return MIN(rc, 0);
}

static bool is_activity(const struct record *r)
{
    return !r->imported &&
           (r->type == COMMAND_BET || r->type == COMMAND_DEPOSIT || r->type == COMMAND_WITHDRAW);
}

/* Walks down from `seq`. Returns 1, 0 if the step is full and resume_seq is set, or -1. */
static int find_entry(struct search *s, uint64_t seq, struct activity *found)
{
    struct record r;

    for (; seq != 0 && found->entry_type == 0; seq = r.previous) {
        if (s->n_rows++ >= LIST_STEP_ROWS) {
            s->resume_seq = seq;
            return 0;
        }
        if (state_record(s->state, seq, &r, s->fault) != 0) {
            return -1;
        }
        if (seq <= s->newest_seq) {
            found->entry_ms = state_effective_ms(s->state, seq, r.at_ms);
            found->entry_type = is_activity(&r) ? r.type : 0;
        }
    }
    return 1;
}

static int find_session(struct search *s, struct slice player, struct activity *found)
{
    const struct index_key start =
        index_key(INDEX_SESSION, player, slice_of(NULL), s->request.end_ms - 1);
    struct session session;
    struct slice key;
    int rc;

    for (seek(s, &start); (rc = next_key(s, &start, &key)) == 1;) {
        const struct slice id = {key.base + INDEX_KEY_BYTES, key.len - INDEX_KEY_BYTES};

        if ((rc = state_session(s->state, id, &session, s->fault)) < 1) {
            return rc < 0 ? -1 : fault_set(s->fault, "state: an indexed session is missing");
        }
        if (slice_equal(session.info.player, player)) {
            found->session_ms = session.info.opened_at_ms;
            break;
        }
    }
    return MIN(rc, 0);
}

/* `seq` is where an earlier query has stopped, or 0. Returns as find_entry does. */
static int describe(struct search *s, struct slice player, uint64_t seq, struct activity *found)
{
    struct player p;
    int rc = long_id_valid(player) ? state_player(s->state, player, &p, s->fault) : 0;

    s->n_rows++;
    if (rc < 1 || state_notebook(s->state, player, &found->notebook, s->fault) < 0) {
        return rc == 0 ? 1 : -1;
    }
    if (s->request.end_ms == 0) {
        return 1;
    }
    if (seq == 0 || seq > p.last_seq) {
        seq = p.last_seq;
        if (seq > s->newest_seq && enter_chain(s, player, &seq) != 0) {
            return -1;
        }
    }
    rc = find_entry(s, seq, found);
    if (rc == 1 && found->entry_ms != 0 && found->entry_ms < s->request.cutoff_ms) {
        return find_session(s, player, found) == 0 ? 1 : -1;
    }
    return rc;
}

static int describe_all(struct search *s, struct bytes *items)
{
    struct cursor in = cursor_of(s->request.players.base, s->request.players.len);
    int rc = 1;

    while (in.left > 0 && !in.failed && s->n_players < ACTIVITY_PLAYERS_MAX) {
        s->players[s->n_players++] = text_take(&in);
    }
    if (s->request.end_ms != 0 &&
        state_seq_at(s->state, s->request.end_ms - 1, &s->newest_seq, s->fault) != 0) {
        return -1;
    }
    for (size_t i = 0; rc == 1 && i < s->n_players && s->n_rows < LIST_STEP_ROWS; i++) {
        struct activity found = {0};

        rc = describe(s, s->players[i], i == 0 ? s->request.resume_seq : 0, &found);
        if (rc == 1) {
            activity_append(items, &found);
        }
    }
    if (s->is_scanning) {
        scan_close(&s->scan);
    }
    return MIN(rc, 0);
}

int query_activity(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    struct search s = {&m->state, fault, activity_request_of(q->payload),
                       .newest_seq = m->state.seq};
    struct index_progress progress = {.sessions_left = false};
    struct bytes items = {0};
    int rc = s.request.end_ms != 0 ? index_progress(s.state, &progress, fault) : 0;

    if (rc == 0 && index_is_complete(&progress)) {
        rc = describe_all(&s, &items);
    }
    activity_step_append(&m->records,
                         &(struct activity_step){!index_is_complete(&progress), s.resume_seq,
                                                 cursor_of(items.base, items.len)});
    bytes_release(&items);
    a->payload = slice_of_bytes(&m->records);
    return rc;
}
