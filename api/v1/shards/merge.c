/* GET /v1/shards/duplicates and POST /v1/shards/duplicates/{id}/merge.
 *
 * This file drives the merge of a contained duplicate player (duplicates.h). The shards apply the
 * steps, which statemachine/types/shard/merge.h defines. One pass of a merge does this:
 * 1. It suspends the owner, seals the strays, and gives the owner the strays' restrictions.
 * 2. It exports each stray's history in pages, and has the owner adopt each page. If the owner has
 *    another outcome for an item, it sends the request's decision, or lists the difference.
 * 3. It retires each stray after the stray's last page, which sets the stray's balances to zero.
 * 4. If no difference is undecided, the owner books the counterparty's side of any records that a
 *    restore has taken from the strays (MERGE_COVER), and resumes.
 *
 * If both copies have a deposit of 100, the owner a bet of 10 and the stray a bet of 30, the owner
 * adopts the bet of 30 and ends at 60.
 *
 * A pass with an undecided difference leaves the owner suspended, and staff run another pass with
 * their decisions. Every step is idempotent, so a transaction is adopted once however many passes
 * run. A request does a part of a pass, and returns a signed cursor. */
#include <sodium.h>
#include <stdio.h>

#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/render.h"
#include "api/v1/shards/difference.h"
#include "api/v1/shards/duplicates.h"
#include "api/v1/shards/handlers.h"
#include "statemachine/types/texts.h"

enum { PAGE_MAX = 100, MERGE_CURSOR_BYTES = MERGE_KEY_MAX + 48 };
/* The value of `stray` in struct merge during step 4. */
enum { COVERING = SHARDS_MAX + 1 };

/* Takes the place of a shard's name in the list's cursor during list_owners. No shard can have this
 * name. */
#define MERGED_PLAYERS "merged players"

static int begin(struct exchange *x, struct shard_call *call)
{
    *call = routing_call(x);
    call->authoritative = true;
    return x->topology == NULL ? 0 : shards_refresh(call, SHARD_HOME);
}

static void write_duplicate(struct writer *w, const struct shard_map *map,
                            const struct duplicate *d)
{
    writer_put_text(w, "player", d->player);
    writer_put_given(w, "shard", map->shards[d->owner].name);
    writer_key(w, "strays");
    writer_open_list(w);
    for (uint64_t set = duplicate_strays(d); set != 0; set &= set - 1) {
        writer_text(w, map->shards[__builtin_ctzll(set)].name);
    }
    writer_close_list(w);
    writer_put_bool(w, "contained", duplicate_is_contained(d));
}

struct listing {
    struct writer *w;
    unsigned n;
};

/* Returns 1 if the page is full. */
static int add_to_list(const struct shard_call *call, struct listing *listing,
                       const struct duplicate *d)
{
    if (listing->w != NULL) {
        writer_open_map(listing->w);
        write_duplicate(listing->w, &call->topology->map, d);
        writer_put_given(listing->w, "undecided", slice_of(d->undecided));
        writer_put_given(listing->w, "blocked_undo", slice_of(d->blocked));
        writer_close_map(listing->w);
    }
    return ++listing->n == PAGE_MAX;
}

static int list_duplicate(struct shard_call *call, const struct player_walk *walk,
                          struct placement owner)
{
    struct duplicate d;

    if (duplicate_read(call, owner.player, &d) != 0) {
        return -1;
    }
    uint64_t strays = duplicate_strays(&d) | d.marked;

    /* The walk meets each stray, so the player is listed only on the first stray's shard. */
    return (strays & -strays) != SHARD_BIT(walk->at->shard) || duplicate_is_merged(&d)
               ? 0
               : add_to_list(call, walk->context, &d);
}

/* Lists the owners that the walk over the strays would miss: unmerged owners whose strays are gone,
 * and merged owners with a blocked undo. Returns 1 to pause, -1, or 0 with *at at the start of the
 * walk over the strays. */
static int list_owners(struct shard_call *call, struct listing *listing, struct position *at)
{
    unsigned reserve_ms = shard_call_left_ms(call) / 2;
    struct duplicate d;
    int rc;

    while ((rc = duplicate_next_merged(call, at->after)) == 0 && at->after[0] != '\0') {
        if (duplicate_read(call, slice_of(at->after), &d) != 0) {
            return -1;
        }
        bool listed =
            duplicate_is_merged(&d) ? d.blocked[0] != '\0' : (duplicate_strays(&d) | d.marked) == 0;

        if ((listed && add_to_list(call, listing, &d) == 1) ||
            shard_call_left_ms(call) <= reserve_ms) {
            return 1;
        }
    }
    at->shard++;
    return rc;
}

int duplicates_list(struct shard_call *call, struct position *at, struct writer *w, unsigned *n)
{
    struct listing listing = {.w = w};
    struct player_walk walk = {at, .visit = list_duplicate, .context = &listing};
    int rc = at->shard == SHARD_HOME ? list_owners(call, &listing, at) : 0;

    if (rc == 0) {
        rc = players_walk(call, &walk);
    }
    *n = listing.n;
    return rc < 0 ? -1 : 0;
}

int handle_duplicate_list(struct exchange *x)
{
    struct parameter_pair after = {0};
    const struct parameter parameter = {"after", PARAMETER_PAIR, &after};
    struct position at = {.shard = SHARD_HOME};
    unsigned n;
    char next[PARAMETER_PAIR_MAX + 1];
    struct shard_call call;

    if (parameters_read(x, &parameter, 1) != 0 || begin(x, &call) != 0) {
        return -1;
    }
    /* The cursor is the pair of a shard's name and the last player. Neither half of a pair may be
     * empty, so the start of a shard is written as the pair of "home" and that shard's name. */
    if (after.first[0] != '\0' && call.topology != NULL) {
        bool starts = strcmp(after.first, SHARD_HOME_NAME) == 0;

        at.shard =
            shard_map_find(&call.topology->map, slice_of(starts ? after.second : after.first));
        if (strcmp(after.first, MERGED_PLAYERS) == 0) {
            at.shard = SHARD_HOME;
        }
        memcpy(at.after, after.second, starts ? 0 : sizeof at.after);
    }
    if (at.shard < SHARD_HOME) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "after: expected the `next` of the previous response");
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "duplicates");
    writer_open_list(&x->w);
    if (call.topology != NULL && duplicates_list(&call, &at, &x->w, &n) != 0) {
        return -1;
    }
    writer_close_list(&x->w);
    writer_key(&x->w, "next");
    if (call.topology == NULL || at.shard > call.topology->map.count) {
        writer_null(&x->w);
    } else {
        struct slice name = at.shard == SHARD_HOME ? slice_of(MERGED_PLAYERS)
                                                   : call.topology->map.shards[at.shard].name;
        bool starts = at.after[0] == '\0';

        parameters_format_pair(starts ? slice_of(SHARD_HOME_NAME) : name,
                               starts ? name : slice_of(at.after), next);
        writer_text(&x->w, slice_of(next));
    }
    writer_close_map(&x->w);
    return 0;
}

/* The state of one request of a merge. The request stops after about half of its time. */
struct merge {
    struct exchange *x;
    struct shard_call call;
    struct duplicate d;
    struct slice reason;
    const struct value *decisions;
    unsigned stray;        /* the shard being exported; SHARD_NONE at first, COVERING at the end */
    uint32_t pass;         /* 0 if the player was merged already */
    struct bytes position; /* encoded: of the stray's export, or of MERGE_COVER */
    bool ended;
    bool undecided; /* this request or an earlier one has listed a difference */
    uint64_t counts[ADOPTION_RESULTS], n_decided;
};

static struct command staff_command(const struct merge *m)
{
    return (struct command){.principal = slice_of(m->x->who.name),
                            .player = m->d.player,
                            .key = slice_of(m->x->who.key),
                            .reason = m->reason};
}

/* Sends the request's decision about the item. Returns 1 if the owner accepted it, 0 if there is no
 * decision or the owner refused it, or -1. */
static int decide(struct merge *m, struct difference *d)
{
    struct command c = staff_command(m);
    struct bytes data = {0}, result = {0};
    struct merge_decision decision;
    int rc = difference_find_decision(d, m->decisions, &decision, &m->x->problem);

    if (rc < 1) {
        return rc;
    }
    merge_decision_append(&data, decision);
    bytes_append(&data, d->item->encoded.base, d->item->encoded.len);
    rc = duplicate_step(&m->call, m->d.owner, &c, MERGE_DECIDE, slice_of_bytes(&data), &result);
    rc = rc != 0 ? -1 : result.len == 1 && result.base[0] != ADOPTION_DIFFERS;
    d->is_refused = rc == 0;
    m->n_decided += rc == 1 && result.base[0] == ADOPTION_BOOKED;
    bytes_release(&data);
    bytes_release(&result);
    return rc;
}

static int list_difference(struct merge *m, const struct difference *d)
{
    struct bytes reply = {0};
    int rc = duplicate_step(&m->call, m->d.owner, &(struct command){.player = m->d.player},
                            MERGE_COMPARE, d->item->encoded, &reply);

    if (rc == 0) {
        struct cursor in = cursor_of(reply.base, reply.len);
        const struct merge_comparison comparison = merge_comparison_take(&in);

        difference_write(&m->x->w, d, m->call.topology->map.shards[m->stray].name,
                         in.failed ? &(struct merge_comparison){0} : &comparison);
    }
    bytes_release(&reply);
    return rc;
}

/* Sends the request's decision about the item, or else lists the item. The owner records the first
 * undecided item of a pass, so that `verify` can report it. */
static int handle_difference(struct merge *m, const struct merge_item *item, const struct record *r)
{
    struct difference d = difference_of(item, r);
    bool is_first = !m->undecided;
    int rc = decide(m, &d);

    if (rc != 0 || (rc = list_difference(m, &d)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    m->undecided = true;
    return !is_first
               ? 0
               : duplicate_step(&m->call, m->d.owner, &(struct command){.player = m->d.player},
                                MERGE_SUSPEND, item->kind == MERGE_RECORD ? r->id : item->id, NULL);
}

static int send_items(struct merge *m, struct slice items, struct bytes *results)
{
    return duplicate_step(&m->call, m->d.owner, &(struct command){.player = m->d.player},
                          MERGE_ADOPT, items, results);
}

/* Offers an item again that waits for a decision about its payment. That payment may be on the same
 * page, and so may have just been decided. Replaces *result. */
static int send_again(struct merge *m, const struct merge_item *item, uint8_t *result)
{
    struct bytes again = {0};
    int rc = send_items(m, item->encoded, &again);

    if (rc == 0 && again.len == 1 && again.base[0] < ADOPTION_RESULTS) {
        *result = again.base[0];
    }
    bytes_release(&again);
    return rc;
}

static int adopt(struct merge *m, struct cursor items)
{
    struct bytes results = {0};
    int rc = send_items(m, (struct slice){(const char *)items.at, items.left}, &results);

    for (size_t i = 0; rc == 0 && i < results.len && results.base[i] < ADOPTION_RESULTS; i++) {
        struct record r;
        const struct merge_item item = merge_item_take(&items, &r);

        if (results.base[i] == ADOPTION_WAITS && !items.failed) {
            rc = send_again(m, &item, &results.base[i]);
        }
        if (rc == 0 && results.base[i] == ADOPTION_DIFFERS && !items.failed) {
            rc = handle_difference(m, &item, &r);
        }
        m->undecided |= results.base[i] == ADOPTION_WAITS;
        m->counts[results.base[i]] += item.kind == MERGE_RECORD;
    }
    bytes_release(&results);
    return rc;
}

static void begin_next_stray(struct merge *m)
{
    uint64_t later = duplicate_strays(&m->d) >> m->stray >> 1;

    m->stray = later == 0 ? COVERING : m->stray + 1 + (unsigned)__builtin_ctzll(later);
    bytes_clear(&m->position);
    if (later != 0) {
        merge_position_append(&m->position, &(struct merge_position){.kind = MERGE_RECORD});
    }
}

/* Has the owner adopt the stray's next page. After the last page, retires the stray. */
static int advance(struct merge *m)
{
    struct command c = {.player = m->d.player};
    struct bytes page = {0};
    int rc =
        duplicate_step(&m->call, m->stray, &c, MERGE_EXPORT, slice_of_bytes(&m->position), &page);
    struct cursor in = cursor_of(page.base, page.len);
    const struct merge_position next = merge_position_take(&in);

    if (rc == 0 && (in.left == 0 || (rc = adopt(m, in)) == 0)) {
        bytes_clear(&m->position);
        merge_position_append(&m->position, &next);
    }
    bytes_release(&page);
    if (rc != 0 || next.kind != MERGE_END) {
        return rc;
    }
    c = staff_command(m);
    rc = duplicate_step(&m->call, m->stray, &c, MERGE_RETIRE, slice_of(""), NULL);
    begin_next_stray(m);
    return rc;
}

static int start(struct merge *m)
{
    begin_next_stray(m);
    if (duplicate_is_merged(&m->d)) {
        /* Such a pass needs no suspension, but still retires a stray that a restore has brought
         * back. */
        return 0;
    }
    if (duplicate_suspend(&m->call, &m->d) == 0) {
        struct duplicate now;

        if (duplicate_read(&m->call, m->d.player, &now) != 0) {
            return -1;
        }
        m->pass = now.pass;
        return duplicate_restrict(&m->call, audit_actor(m->x), &m->d);
    }
    if (shard_call_needs_upgrade(&m->call)) {
        snprintf(m->call.problem->detail, sizeof m->call.problem->detail,
                 "A merge needs feature level 3. Keep the player frozen, and run: florinctl "
                 "cluster upgrade --shard home");
    }
    return -1;
}

/* Runs one page of MERGE_COVER, and resumes the owner after the last page. The owner resumes last,
 * so that `verify` fails until the merge is complete. */
static int finish(struct merge *m)
{
    struct bytes data = {0};

    if (m->undecided) {
        m->ended = true;
        return 0;
    }
    bytes_append_u32(&data, m->pass);
    bytes_append(&data, m->position.base, m->position.len);
    bytes_clear(&m->position);
    int rc = duplicate_step(&m->call, m->d.owner, &(struct command){.player = m->d.player},
                            MERGE_COVER, slice_of_bytes(&data), &m->position);

    bytes_release(&data);
    m->ended = rc == 0 && m->position.len == 0;
    return m->ended ? duplicate_resume(&m->call, &m->d) : rc;
}

/* A cursor is the hex of a u8 stray, a u8 undecided, a u32 pass, a position, and a keyed hash. The
 * hash covers those fields, the player, the set of copies and the epoch. It rejects the cursor of
 * another player or from before a repair, with which the merge would skip records. */
static void sign_cursor(const struct merge *m, struct slice data,
                        uint8_t out[static crypto_generichash_BYTES_MIN])
{
    const struct shard_map *map = &m->call.topology->map;
    struct bytes text = {0};

    bytes_append_u32(&text, map->epoch);
    bytes_append_u64(&text, m->d.copies);
    text_append(&text, m->d.player);
    bytes_append(&text, data.base, data.len);
    crypto_generichash(out, crypto_generichash_BYTES_MIN, text.base, text.len, map->secret,
                       sizeof map->secret);
    bytes_release(&text);
}

static void write_cursor(const struct merge *m)
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    char hex[2 * MERGE_CURSOR_BYTES + 1];
    struct bytes raw = {0};

    bytes_append_u8(&raw, (uint8_t)m->stray);
    bytes_append_u8(&raw, m->undecided);
    bytes_append_u32(&raw, m->pass);
    bytes_append(&raw, m->position.base, m->position.len);
    sign_cursor(m, slice_of_bytes(&raw), hash);
    bytes_append(&raw, hash, sizeof hash);
    writer_text(&m->x->w, slice_of(sodium_bin2hex(hex, sizeof hex, raw.base, raw.len)));
    bytes_release(&raw);
}

static bool read_cursor(struct merge *m, struct slice hex)
{
    uint8_t raw[MERGE_CURSOR_BYTES], hash[crypto_generichash_BYTES_MIN];
    size_t len;

    if (sodium_hex2bin(raw, sizeof raw, hex.base, hex.len, NULL, &len, NULL) != 0 ||
        len < sizeof hash) {
        return false;
    }
    len -= sizeof hash;
    sign_cursor(m, (struct slice){(const char *)raw, len}, hash);
    struct cursor in = cursor_of(raw, len);

    m->stray = cursor_u8(&in);
    m->undecided = cursor_u8(&in) != 0;
    m->pass = cursor_u32(&in);
    bytes_append(&m->position, in.at, in.left);
    return sodium_memcmp(hash, raw + len, sizeof hash) == 0;
}

static int run(struct merge *m, struct slice after)
{
    unsigned reserve_ms = shard_call_left_ms(&m->call) / 2;
    struct writer *w = &m->x->w;
    int rc = after.len == 0 ? start(m) : 0;

    if (after.len > 0 && !read_cursor(m, after)) {
        return problem_set(&m->x->problem, PROBLEM_MALFORMED,
                           "after: expected the `next` of the previous response. After a repair, "
                           "start the merge again without it.");
    }
    m->x->changed = true;
    writer_open_map(w);
    write_duplicate(w, &m->call.topology->map, &m->d);
    writer_key(w, "differences");
    writer_open_list(w);
    for (bool more = true; rc == 0 && more && !m->ended;) {
        rc = m->stray == COVERING ? finish(m) : advance(m);
        more = shard_call_left_ms(&m->call) > reserve_ms && m->counts[ADOPTION_DIFFERS] < PAGE_MAX;
    }
    if (rc != 0) {
        return -1;
    }
    writer_close_list(w);
    writer_put_u64(w, "adopted", m->counts[ADOPTION_BOOKED]);
    writer_put_u64(w, "known", m->counts[ADOPTION_KNOWN]);
    writer_put_u64(w, "decided", m->n_decided);
    writer_put_bool(w, "merged", m->ended && !m->undecided);
    writer_key(w, "next");
    if (m->ended) {
        writer_null(w);
    } else {
        write_cursor(m);
    }
    writer_close_map(w);
    return 0;
}

int handle_duplicate_merge(struct exchange *x)
{
    static const struct field fields[] = {
        {"reason", FIELD_REASON, offsetof(struct merge, reason), true},
        {"after", FIELD_SKIP, 0, false},
        {"decisions", FIELD_LIST, offsetof(struct merge, decisions), false},
    };
    struct merge m = {.x = x};

    if (x->who.rights.limited) {
        problem_of_verdict(&x->problem, VERDICT_ALLOWANCE_EXCEEDED);
        snprintf(x->problem.detail, sizeof x->problem.detail,
                 "A merge moves any amount and cannot wait for approval. Use a key without an "
                 "allowance.");
        return -1;
    }
    if (fields_read(x->tree.root, fields, 3, &m, &x->problem) != 0 ||
        difference_check_decisions(m.decisions, &x->problem) != 0 || begin(x, &m.call) != 0 ||
        (m.call.topology != NULL && duplicate_read(&m.call, slice_of(x->ids[0]), &m.d) != 0)) {
        return -1;
    }
    if (m.call.topology == NULL || (duplicate_strays(&m.d) | m.d.marked | m.d.pass) == 0) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "The player is no duplicate. See: florinctl shard duplicates");
    }
    if (ask_view(x->api->gate).feature_level >= FEATURE_LEVEL_4 && duplicate_is_merged(&m.d) &&
        m.d.blocked[0] == '\0') {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT, "The player is merged already.");
    }
    if (!duplicate_is_contained(&m.d)) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "The copies are not contained yet. Run: florinctl shard repair");
    }
    int rc = run(&m, value_text(value_get(x->tree.root, "after")));

    bytes_release(&m.position);
    return rc;
}
