/* The actions, checked from the ground up: their chain, and how it is woven into the ledger.
 *
 * The actions are read in pieces. Each piece takes the action before its first one on trust. The
 * previous piece checks that action, and its fault would come first. */
#include <sys/param.h>

#include "statemachine/verify/audit_pieces.h"

enum { PIECES_WANTED = 256, PIECE_ACTIONS_MIN = 16, PIECE_ACTIONS_MAX = 4096 };

struct piece {
    uint64_t first, last;    /* numbers of actions */
    struct action_head head; /* of the last action that was checked */
    uint64_t n_woven;        /* actions that the next ledger record holds */
};

struct progress {
    uint64_t n_planned, n_woven;
    struct action_head head;
};

static int wrong(struct fault *fault, uint64_t number, const char *what)
{
    return fault_set(fault, "audit: action %llu: %s", (unsigned long long)number, what);
}

/* What stands in the action of the ledger, and the other way round. `last`: the
 * ledger's next record is to hold it. */
static int audit_weave(const struct state *s, const struct action *a, bool last,
                       struct fault *fault)
{
    struct record r;

    if (a->seq > 0) {
        if (state_record(s, a->seq, &r, fault) != 0) {
            return -1;
        }
        if (memcmp(r.hash, a->head, HASH_BYTES) != 0) {
            return wrong(fault, a->number, "the ledger record that it holds is another one");
        }
    }
    if (last && a->seq < s->seq) {
        if (state_record(s, a->seq + 1, &r, fault) != 0) {
            return -1;
        }
        if (r.action != a->number || memcmp(r.action_hash, a->hash, HASH_BYTES) != 0) {
            return wrong(fault, a->number, "the next ledger record does not hold it");
        }
    }
    return 0;
}

/* True when no later action holds the same ledger record: the next record then holds this one. */
static int is_last(const struct state *s, const struct action *a, bool *last, struct fault *fault)
{
    struct action next;

    *last = a->number == s->actions.number;
    if (*last) {
        return 0;
    }
    if (state_action(s, a->number + 1, &next, fault) != 0) {
        return -1;
    }
    *last = next.seq != a->seq;
    return 0;
}

static int audit_action(struct audit *audit, uint64_t number, struct action_head *head,
                        uint64_t *woven, struct fault *fault)
{
    const struct state *s = audit->state;
    struct slice sealed;
    struct action a;
    uint8_t hash[HASH_BYTES];
    bool last;

    if (state_action(s, number, &a, fault) != 0 ||
        state_sealed_action(s, number, &sealed, fault) != 0) {
        return -1;
    }
    record_hash(head->hash, sealed.base, sealed.len - 2 * HASH_BYTES, hash);
    if (memcmp(a.prev_hash, head->hash, HASH_BYTES) != 0 || memcmp(a.hash, hash, HASH_BYTES) != 0) {
        return wrong(fault, number, "the hash chain is broken here: it was changed afterwards");
    }
    if (a.seq < head->seq || a.seq > s->seq) {
        return wrong(fault, number, "its place in the ledger is not behind the one before it");
    }
    if (is_last(s, &a, &last, fault) != 0) {
        return -1;
    }
    *woven += last && a.seq < s->seq ? 1 : 0;
    head->number = number;
    head->seq = a.seq;
    memcpy(head->hash, a.hash, HASH_BYTES);
    audit_index_action(audit, &a);
    return audit_weave(s, &a, last, fault);
}

static bool plan(struct audit *a, void *context, void *memory)
{
    const uint64_t n_actions = a->state->actions.number;
    const uint64_t size = MIN(n_actions / PIECES_WANTED + PIECE_ACTIONS_MIN, PIECE_ACTIONS_MAX);
    struct progress *progress = context;
    struct piece *piece = memory;

    if (progress->n_planned == n_actions) {
        return false;
    }
    *piece =
        (struct piece){.first = progress->n_planned + 1,
                       .last = progress->n_planned + MIN(size, n_actions - progress->n_planned)};
    progress->n_planned = piece->last;
    return true;
}

static int read_actions(struct audit *a, void *memory, struct fault *fault)
{
    struct piece *piece = memory;
    struct action before;

    if (piece->first > 1) {
        if (state_action(a->state, piece->first - 1, &before, fault) != 0) {
            return -1;
        }
        piece->head.seq = before.seq;
        memcpy(piece->head.hash, before.hash, HASH_BYTES);
    }
    for (uint64_t number = piece->first; number <= piece->last; number++) {
        layers_release(&a->state->layers);
        if (audit_action(a, number, &piece->head, &piece->n_woven, fault) != 0 ||
            audit_go_on(&a->watch, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

static int count_actions(struct audit *a, void *context, const void *memory, struct fault *fault)
{
    struct progress *progress = context;
    const struct piece *piece = memory;

    (void)a;
    (void)fault;
    progress->n_woven += piece->n_woven;
    progress->head = piece->head;
    return 0;
}

static int audit_origin(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct cursor in = cursor_of(value.base, value.len);
    uint64_t of = cursor_u64(&in);

    (void)key;
    if (in.failed || of == 0 || of > a->state->actions.number) {
        return fault_set(fault, "audit: an origin belongs to action %llu, which is not there",
                         (unsigned long long)of);
    }
    return 0;
}

int audit_actions(struct audit *a, struct fault *fault)
{
    const struct state *s = a->state;
    struct progress progress = {0};
    const struct audit_stage stage = {sizeof(struct piece), &progress, plan, read_actions,
                                      count_actions};
    uint64_t n_origins;

    if (audit_in_pieces(a, &stage, fault) != 0) {
        return -1;
    }
    if (memcmp(progress.head.hash, s->actions.hash, HASH_BYTES) != 0 ||
        progress.head.seq != s->actions.seq) {
        return fault_set(fault, "audit: the actions' head is not the last one");
    }
    if (progress.n_woven != a->n_woven) {
        return fault_set(fault, "audit: the ledger holds %llu actions, and should hold %llu",
                         (unsigned long long)a->n_woven, (unsigned long long)progress.n_woven);
    }
    if (audit_each(a, TABLE_ORIGIN, audit_origin, &n_origins, fault) != 0) {
        return -1;
    }
    return n_origins != s->actions.number
               ? fault_set(fault, "audit: %llu commands left %llu actions",
                           (unsigned long long)n_origins, (unsigned long long)s->actions.number)
               : 0;
}
