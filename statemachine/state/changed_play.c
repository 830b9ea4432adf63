/* Stores changed plays and closed exceptions; changed_play.h has the contract.
 *
 * The rows share TABLE_REFERENCE. A key that begins with a zero is no principal's:
 *   0 'p' id        u64 last member, u64 decided seq, u32 members, u8 has_result
 *   0 'm' id seq    u64 the member before it
 *   0 'e' seq       u64 id of the entry's play; an earlier play's list still has the entry
 *   0 'i' id        u64 the play's seq in the index of open plays, or 0
 *   0 'r' seq       u64 seq of the record that has closed the entry's exception
 *   a round's key and an empty text    u64 id of the round's newest play */
#include "statemachine/state/changed_play.h"

#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/state/open_plays.h"
#include "statemachine/state/state_private.h"

static struct slice key_of(char kind, uint64_t first, uint64_t second, char out[static 18])
{
    out[0] = 0;
    out[1] = kind;
    store_le64((uint8_t *)out + 2, first);
    store_le64((uint8_t *)out + 10, second);
    return (struct slice){out, kind == 'm' ? 18 : 10};
}

#define KEY(kind, first, second) key_of(kind, first, second, (char[18]){0})

static struct slice key_of_round(const struct record *member, struct slice round,
                                 char out[static STORE_KEY_MAX])
{
    const size_t len = round_key(member->principal, member->player, round, out).len;

    return (struct slice){out, put_key_text(out, len, slice_of(""))};
}

static int get_number(const struct state *s, struct slice key, uint64_t *number,
                      struct fault *fault)
{
    struct slice value;
    const int rc = layers_get(&s->layers, TABLE_REFERENCE, key, &value, fault);

    *number = 0;
    if (rc == 1 && value.len != sizeof *number) {
        return state_damaged(fault, "link of", slice_of("a changed play"));
    }
    if (rc == 1) {
        *number = load_le64((const uint8_t *)value.base);
    }
    return rc;
}

static void put_number(struct state *s, struct slice key, uint64_t number)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, number);
    state_put(s, TABLE_REFERENCE, key);
}

int changed_play_read(const struct state *s, uint64_t id, struct changed_play *play,
                      struct fault *fault)
{
    struct slice value = {0};

    *play = (struct changed_play){.id = id};
    if (id == 0) {
        return 0;
    }
    if (layers_get(&s->layers, TABLE_REFERENCE, KEY('p', id, 0), &value, fault) < 0) {
        return -1;
    }
    struct cursor in = cursor_over(value);

    play->last_member = cursor_u64(&in);
    play->decided_seq = cursor_u64(&in);
    play->n_members = cursor_u32(&in);
    play->has_result = cursor_u8(&in) != 0;
    return in.failed || in.left > 0 ? state_damaged(fault, "row of", slice_of("a changed play"))
                                    : 0;
}

static int follow(const struct state *s, struct slice link, struct changed_play *play,
                  struct fault *fault)
{
    uint64_t id;

    return get_number(s, link, &id, fault) < 0 ? -1 : changed_play_read(s, id, play, fault);
}

int changed_play_of_entry(const struct state *s, uint64_t seq, struct changed_play *play,
                          struct fault *fault)
{
    return follow(s, KEY('e', seq, 0), play, fault);
}

int changed_play_of_round(const struct state *s, const struct record *member, struct slice round,
                          struct changed_play *play, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return follow(s, key_of_round(member, round, key), play, fault);
}

static void touch(struct state *s, uint64_t id)
{
    if (id != 0 && s->touched.is_noted) {
        bytes_append(&s->touched.ids, &id, sizeof id);
    }
}

void changed_play_put(struct state *s, const struct changed_play *play)
{
    touch(s, play->id);
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, play->last_member);
    bytes_append_u64(&s->value, play->decided_seq);
    bytes_append_u32(&s->value, play->n_members);
    bytes_append_u8(&s->value, play->has_result);
    state_put(s, TABLE_REFERENCE, KEY('p', play->id, 0));
}

int changed_play_add(struct state *s, struct changed_play *play, uint64_t seq, struct fault *fault)
{
    const int rc = get_number(s, KEY('m', play->id, seq), &(uint64_t){0}, fault);
    uint64_t former_id;

    if (rc < 0 || get_number(s, KEY('e', seq, 0), &former_id, fault) < 0) {
        return -1;
    }
    touch(s, former_id);
    put_number(s, KEY('e', seq, 0), play->id);
    if (rc == 0 && play->n_members < CHANGED_PLAY_MAX) {
        put_number(s, KEY('m', play->id, seq), play->last_member);
        play->last_member = seq;
        play->n_members++;
    }
    return 0;
}

void changed_play_put_round(struct state *s, const struct record *member, struct slice round,
                            uint64_t id)
{
    char key[STORE_KEY_MAX];

    put_number(s, key_of_round(member, round, key), id);
}

static int read_member(const struct state *s, uint64_t seq, struct play_member *member,
                       struct fault *fault)
{
    struct entry_ref *e = &member->entry;
    struct record undo = {.imported = false};

    if (state_record(s, seq, &e->record, fault) != 0 ||
        state_id_space(s, e->record.principal, e->record.player, &e->ids, fault) != 0 ||
        state_transaction_of(s, &e->record, &e->transaction, fault) < 0 ||
        (e->transaction.rolled_by != 0 &&
         state_record(s, e->transaction.rolled_by, &undo, fault) != 0)) {
        return -1;
    }
    member->is_voided = undo.actor.len > 0 && !undo.imported;
    return 1;
}

int changed_play_next(const struct state *s, const struct changed_play *play, uint64_t *seq,
                      struct play_member *member, struct fault *fault)
{
    while (*seq != 0) {
        const uint64_t listed = *seq;
        uint64_t id;

        if (get_number(s, KEY('m', play->id, listed), seq, fault) < 0 ||
            get_number(s, KEY('e', listed, 0), &id, fault) < 0) {
            return -1;
        }
        if (id == play->id) {
            return read_member(s, listed, member, fault);
        }
    }
    return 0;
}

/* Whether the entry shows that the provider has gone on. That holds even if the provider has rolled
 * the entry back, because its books may still have what staff have voided. */
static bool is_later(const struct play_member *m)
{
    return (!m->is_voided && record_is(&m->entry.record, CATEGORY_AFTER_VOID)) ||
           entry_awaits_version(&m->entry);
}

/* Whether the provider's version would undo the entry's void. A voided loss does not count. */
static bool is_open_void(const struct play_member *m)
{
    const struct entry_ref *e = &m->entry;

    return m->is_voided && !entry_void_is_followed(e) &&
           (e->record.requested_minor > 0 || e->record.type == COMMAND_BET);
}

/* The seq of the row that the member gives an open play, or 0. A void gives it a new row too, so
 * that nobody who has read an older row undoes that void. */
static uint64_t row_of(const struct play_member *m)
{
    if (is_open_void(m)) {
        return m->entry.transaction.rolled_by;
    }
    return is_later(m) ? m->entry.record.seq : 0;
}

/* Counts the member, and returns what the provider's version adds for it. */
static int64_t count_member(const struct changed_play *play, const struct play_member *m,
                            struct versions *v)
{
    const struct entry_ref *e = &m->entry;
    const int64_t minor = e->record.requested_minor;

    if (is_open_void(m)) {
        v->n_voided++;
        v->has_kept_void |= e->transaction.rolled_by <= play->decided_seq;
        v->has_voided_credit |= entry_credits(e);
        v->has_voided_stake |= e->record.type == COMMAND_BET && minor > 0;
        return entry_credits(e) ? minor : -minor;
    }
    v->n_held += entry_awaits_version(e);
    return entry_awaits_version(e) ? minor - e->transaction.prepaid_minor : 0;
}

/* Whether the provider has followed the void of a win, and may now book that win anew. */
static bool may_be_rebooked(const struct changed_play *play, const struct play_member *m)
{
    const struct entry_ref *e = &m->entry;

    return m->is_voided && entry_void_is_followed(e) && entry_credits(e) &&
           e->record.requested_minor > 0 && e->transaction.rolled_by > play->decided_seq;
}

int changed_play_is_disputed(const struct state *s, const struct changed_play *play,
                             struct fault *fault)
{
    uint64_t seq = play->last_member;
    struct versions v = {0};
    struct play_member m;
    int rc;

    if (play->n_members == CHANGED_PLAY_MAX) { /* it may have entries that it could not list */
        return 1;
    }
    while ((rc = changed_play_next(s, play, &seq, &m, fault)) == 1) {
        count_member(play, &m, &v);
        if (v.n_voided + v.n_held > 0 || may_be_rebooked(play, &m)) {
            break;
        }
    }
    return rc;
}

/* Ends early if the play is open at `last_seq`, and only v->open_seq is then right. Pass 0 for the
 * whole sum. */
static int sum_versions(const struct state *s, const struct changed_play *play,
                        struct slice currency, uint64_t last_seq, struct versions *v,
                        struct fault *fault)
{
    uint64_t newest_seq = 0, row_seq = 0, seq = play->last_member;
    struct play_member m;
    int rc;

    *v = (struct versions){0};
    while ((rc = changed_play_next(s, play, &seq, &m, fault)) == 1) {
        const int64_t added_minor = count_member(play, &m, v);

        v->difference_minor += slice_equal(m.entry.record.currency, currency) ? added_minor : 0;
        newest_seq = is_later(&m) ? MAX(newest_seq, m.entry.record.seq) : newest_seq;
        row_seq = MAX(row_seq, row_of(&m));
        if (v->n_held > 0 || (v->n_voided > 0 && newest_seq > play->decided_seq)) {
            v->open_seq = row_seq;
        }
        if (last_seq != 0 && v->open_seq == last_seq) {
            return 0;
        }
    }
    return rc;
}

int changed_play_versions(const struct state *s, const struct changed_play *play,
                          struct versions *v, struct fault *fault)
{
    return sum_versions(s, play, slice_of(""), 0, v, fault);
}

int changed_play_member_of(const struct state *s, const struct record *r, uint64_t *seq,
                           struct fault *fault)
{
    struct transaction voided = {0};
    struct id_space ids;

    if (r->type == COMMAND_ROLLBACK && r->actor.len > 0 &&
        (state_id_space(s, r->principal, r->player, &ids, fault) != 0 ||
         state_transaction(s, ids, r->original, &voided, fault) < 0)) {
        return -1;
    }
    *seq = voided.seq != 0 ? voided.seq : r->seq;
    return 0;
}

int changed_play_versions_at(const struct state *s, const struct record *r, struct versions *v,
                             struct fault *fault)
{
    struct changed_play play;
    struct play_member m;
    uint64_t member_seq;
    int rc;

    *v = (struct versions){0};
    if (!entry_may_stand_for_play(s, r)) {
        return 0;
    }
    if (changed_play_member_of(s, r, &member_seq, fault) != 0 ||
        changed_play_of_entry(s, member_seq, &play, fault) != 0) {
        return -1;
    }
    if ((rc = get_number(s, KEY('m', play.id, member_seq), &(uint64_t){0}, fault)) < 1) {
        return rc; /* the play was full */
    }
    uint64_t seq = play.last_member;

    while ((rc = changed_play_next(s, &play, &seq, &m, fault)) == 1 &&
           m.entry.record.seq != member_seq) {
        if (row_of(&m) > r->seq) {
            return 0;
        }
    }
    if (rc == 1 && row_of(&m) == r->seq) {
        return sum_versions(s, &play, r->currency, 0, v, fault);
    }
    return rc < 0 ? -1 : 0;
}

/* ---- The index of open plays ---- */

/* The seq that the index must have for the play, or 0. A hold from below level 11 has no row. */
static int find_row(const struct state *s, uint64_t id, uint64_t *seq, struct fault *fault)
{
    struct changed_play play;
    struct versions v;
    struct record r;
    const int rc =
        layers_get(&s->layers, TABLE_REFERENCE, KEY('p', id, 0), &(struct slice){0}, fault);

    *seq = 0;
    if (rc != 1) {
        return rc; /* a draft has begun the play, and was dropped */
    }
    if (changed_play_read(s, id, &play, fault) != 0 ||
        sum_versions(s, &play, slice_of(""), s->seq, &v, fault) != 0 ||
        (v.open_seq != 0 && state_record(s, v.open_seq, &r, fault) != 0)) {
        return -1;
    }
    *seq = v.open_seq != 0 && entry_may_stand_for_play(s, &r) ? v.open_seq : 0;
    return 0;
}

/* Takes the play's seq out of the index if it has changed, and appends a new one to `opened`. */
static int move_row(struct state *s, uint64_t id, struct bytes *opened, struct fault *fault)
{
    uint64_t before, now;

    if (get_number(s, KEY('i', id, 0), &before, fault) < 0 || find_row(s, id, &now, fault) != 0) {
        return -1;
    }
    if (now == before) {
        return 0;
    }
    put_number(s, KEY('i', id, 0), now);
    if (now != 0) {
        bytes_append_u64(opened, now);
    }
    return before == 0 ? 0 : open_plays_set(s, before, false, fault);
}

static int compare_ids(const void *left, const void *right)
{
    const uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;

    return (a > b) - (a < b);
}

/* Adds the plays of the touched members to the touched plays. An entry that a full play could not
 * list changes nothing. */
static int touch_plays_of_members(struct state *s, struct fault *fault)
{
    const uint64_t *seqs = (const uint64_t *)(const void *)s->touched.members.base;

    for (size_t i = 0; i < s->touched.members.len / sizeof *seqs; i++) {
        uint64_t id;
        const int rc = get_number(s, KEY('e', seqs[i], 0), &id, fault) < 0
                           ? -1
                           : get_number(s, KEY('m', id, seqs[i]), &(uint64_t){0}, fault);

        if (rc < 0) {
            return -1;
        }
        if (rc == 1) {
            bytes_append(&s->touched.ids, &id, sizeof id);
        }
    }
    return 0;
}

/* A row can move from one play to another, so all removals come before the additions. */
int changed_play_update_index(struct state *s, struct fault *fault)
{
    struct bytes opened = {0};
    int rc = touch_plays_of_members(s, fault);
    uint64_t *ids = (uint64_t *)(void *)s->touched.ids.base;
    const size_t n = s->touched.ids.len / sizeof *ids;

    if (n > 1) {
        qsort(ids, n, sizeof *ids, compare_ids);
    }
    for (size_t i = 0; rc == 0 && i < n; i++) {
        rc = i > 0 && ids[i] == ids[i - 1] ? 0 : move_row(s, ids[i], &opened, fault);
    }
    for (struct cursor in = cursor_of(opened.base, opened.len); rc == 0 && in.left > 0;) {
        rc = open_plays_set(s, cursor_u64(&in), true, fault);
    }
    bytes_release(&opened);
    bytes_clear(&s->touched.ids);
    bytes_clear(&s->touched.members);
    return rc;
}

int state_is_resolved(const struct state *s, uint64_t seq, struct fault *fault)
{
    return get_number(s, KEY('r', seq, 0), &(uint64_t){0}, fault);
}

void state_put_resolved(struct state *s, uint64_t seq, uint64_t by_seq)
{
    put_number(s, KEY('r', seq, 0), by_seq);
}
