/* Reads one player's records forwards; player_records.h has the contract. */
#include "statemachine/queries/player_records.h"

#include "statemachine/state/index.h"
#include "statemachine/store/scan.h"
#include "statemachine/types/list.h"

constexpr int SCAN_ROWS = 200; /* what opening a scan can cost, which walks the memtables */

int player_records_open(struct player_records *p, const struct state *s, struct slice player,
                        struct fault *fault)
{
    struct player row = {.last_seq = 0};
    const int rc = state_player(s, player, &row, fault);

    *p = (struct player_records){s, player, .is_usable = rc == 1, .last_seq = row.last_seq};
    return rc < 0 ? -1 : 0;
}

void player_records_release(struct player_records *p)
{
    bytes_release(&p->seqs);
}

/* Lowers *seq to the player's first sample after `after`, if there is one. */
static int find_sample(struct player_records *p, uint64_t after, uint64_t *seq, struct fault *fault)
{
    const struct index_key key = index_key(INDEX_SAMPLE, p->player, slice_of(NULL), after);
    struct slice found, value;
    struct scan scan;

    scan_open_part(&scan, &p->state->layers, TABLE_INDEX,
                   (struct slice){key.bytes, INDEX_NAMES_BYTES},
                   (struct slice){key.bytes, INDEX_KEY_BYTES}, 1);
    const int rc = scan_next(&scan, &found, &value, fault);

    *seq = rc == 1 ? index_position(found) : *seq;
    scan_close(&scan);
    p->n_rows += SCAN_ROWS;
    return rc < 0 ? -1 : 0;
}

/* Lists the records from the next sample back to `after`. A reader who follows the end of the
 * ledger is so near the player's last record that no scan pays. */
static int fill(struct player_records *p, uint64_t after, struct fault *fault)
{
    uint64_t seq = p->last_seq;
    struct record r;

    if (seq - after > SCAN_ROWS && find_sample(p, after, &seq, fault) != 0) {
        return -1;
    }
    for (; seq > after && p->is_usable; seq = r.previous) {
        if (state_record(p->state, seq, &r, fault) != 0) {
            return -1;
        }
        /* Two players' hashes can collide in the index, and its backfill may be incomplete. */
        p->is_usable =
            slice_equal(r.player, p->player) && p->seqs.len < LIST_STEP_ROWS * sizeof seq;
        bytes_append_u64(&p->seqs, seq);
        p->n_rows++;
    }
    return 0;
}

static uint64_t oldest(const struct player_records *p)
{
    return load_le64(p->seqs.base + p->seqs.len - sizeof(uint64_t));
}

int player_records_next(struct player_records *p, uint64_t after, uint64_t *seq,
                        struct fault *fault)
{
    while (p->seqs.len > 0 && oldest(p) <= after) {
        p->seqs.len -= sizeof(uint64_t);
    }
    if (p->is_usable && p->seqs.len == 0 && p->last_seq > after && fill(p, after, fault) != 0) {
        return -1;
    }
    if (!p->is_usable) {
        *seq = after + 1;
    } else {
        *seq = p->seqs.len > 0 ? oldest(p) : p->state->seq + 1;
    }
    return 0;
}
