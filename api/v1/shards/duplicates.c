/* Finds and contains duplicate players; duplicates.h has the contract.
 *
 * Containment is a series of commands to several shards, and is not atomic. Each step can be
 * repeated, so the next repair finishes an interrupted attempt. The marks come last, because a
 * duplicate counts as contained once its strays are frozen and marked. At feature level 2 nothing
 * is suspended, and the frozen owner still takes wins and rollbacks. From level 4 on, a repair
 * contains no duplicate, and fails instead (overlap.h).
 *
 * The owner's restrictions only get stricter. A closed stray gives the owner a block and not a
 * closure, because the owner may hold money. At level 2, a stray's block may be rejected while the
 * owner is self-excluded. Containment then goes on without the block, and the merge sends it again.
 * An owner that has to be created gets no password.
 *
 * A player counts as merged only while the set of strays and each stray's last record are as the
 * merge left them. If a restore changes a stray, the player must be merged again. */
#include "api/v1/shards/duplicates.h"

#include <sodium.h>
#include <stdio.h>
#include <sys/param.h>

#include "api/shard/directory.h"
#include "statemachine/types/texts.h"
#include "statemachine/types/zone_rules.h"

#define REASON "The player exists on several shards after a restore."

/* Replaces each player's shard by the entry in one shard's directory, which may be SHARD_NONE. */
static int read_entries(const struct shard_call *call, unsigned shard, struct placement *players,
                        size_t n)
{
    struct bytes page = {0}, reply = {0};

    for (size_t i = 0; i < n; i++) {
        placement_append(&page, players[i]);
    }
    const struct query q = {QUERY_DIRECTORY, .payload = slice_of_bytes(&page)};
    int rc = n == 0 ? 0 : shard_query(call, shard, TICKET_QUERY, &q, &reply);

    for (size_t i = 0; i < n; i++) {
        unsigned entry = i < reply.len ? reply.base[i] : SHARD_NONE;

        players[i].shard = entry == SHARD_HERE ? shard : entry;
    }
    bytes_release(&page);
    bytes_release(&reply);
    return rc;
}

static void walk_past(struct player_walk *walk, struct slice player)
{
    snprintf(walk->at->after, sizeof walk->at->after, "%.*s", (int)player.len, player.base);
}

/* Sets the shard of each player whom the directory lacks: another shard that has a copy, or else
 * `own`, the shard that the walk is reading. */
static int locate_unlisted(const struct shard_call *call, unsigned own, struct placement *players,
                           size_t n)
{
    struct placement there[DIRECTORY_PAGE_MAX];
    bool any = false;
    int rc = 0;

    for (size_t i = 0; i < n; i++) {
        any |= players[i].shard == SHARD_NONE;
    }
    for (unsigned shard = SHARD_HOME + 1; any && rc == 0 && shard <= call->topology->map.count;
         shard++) {
        memcpy(there, players, n * sizeof *there);
        rc = read_entries(call, shard, there, shard == own ? 0 : n);
        for (size_t i = 0; i < n; i++) {
            if (players[i].shard == SHARD_NONE) {
                players[i].shard = there[i].shard;
            }
        }
    }
    for (size_t i = 0; i < n; i++) {
        if (players[i].shard == SHARD_NONE) {
            players[i].shard = own;
        }
    }
    return rc;
}

/* Returns 1 if the walk is to pause. */
static int walk_page(struct shard_call *call, struct player_walk *walk, struct list_step step,
                     unsigned reserve_ms)
{
    struct placement players[DIRECTORY_PAGE_MAX], local[DIRECTORY_PAGE_MAX];
    struct list_item item;
    size_t n = 0;

    while (n < DIRECTORY_PAGE_MAX && list_step_next(&step, &item) == 1) {
        players[n++] = (struct placement){item.name, walk->at->shard};
    }
    memcpy(local, players, n * sizeof *local);
    int rc = walk->enters ? directory_place(call, players, n)
                          : read_entries(call, SHARD_HOME, players, n);

    if (rc == 0 && walk->skips_unlisted) {
        rc = locate_unlisted(call, walk->at->shard, players, n);
    }
    rc = rc != 0 ? -1 : read_entries(call, walk->at->shard, local, n);
    for (size_t i = 0; rc == 0 && i < n; i++) {
        if ((players[i].shard != walk->at->shard || local[i].shard == SHARD_NONE) &&
            (rc = walk->visit(call, walk, players[i])) == 0) {
            rc = shard_call_left_ms(call) <= reserve_ms;
        }
        walk_past(walk, players[i].player);
        walk->n_players++;
    }
    if (rc == 0) {
        walk_past(walk, step.cursor.len > 0 ? step.cursor : slice_of(""));
        walk->at->shard += step.cursor.len == 0;
    }
    return rc;
}

int players_walk(struct shard_call *call, struct player_walk *walk)
{
    unsigned reserve_ms = shard_call_left_ms(call) / 2;
    struct bytes page = {0};
    int rc = 0;

    while (rc == 0 && walk->at->shard <= call->topology->map.count) {
        const struct query q = {QUERY_LIST, .limit = DIRECTORY_PAGE_MAX,
                                .list = {LIST_PLAYERS, .cursor = slice_of(walk->at->after)}};

        bytes_clear(&page);
        rc = shard_query(call, walk->at->shard, TICKET_QUERY, &q, &page);
        rc = rc != 0 ? -1 : walk_page(call, walk, list_step_of(slice_of_bytes(&page)), reserve_ms);
        if (rc == 0) {
            rc = shard_call_left_ms(call) <= reserve_ms;
        }
    }
    bytes_release(&page);
    return rc < 0 ? -1 : 0;
}

static int read_mark(const struct shard_call *call, unsigned shard, struct duplicate *d)
{
    char name[DUPLICATE_MARK_BYTES];
    struct placement p = {duplicate_mark(d->player, name), SHARD_NONE};
    int rc = read_entries(call, shard, &p, 1);

    d->marked |= p.shard != SHARD_NONE ? SHARD_BIT(shard) : 0;
    return rc;
}

static int set_mark(const struct shard_call *call, unsigned shard, struct slice player)
{
    char name[DUPLICATE_MARK_BYTES];
    struct bytes page = {0};

    placement_append(&page, (struct placement){duplicate_mark(player, name), shard});
    int rc = shard_send(call, shard, COMMAND_PLACE, &page, NULL);

    bytes_release(&page);
    return rc;
}

/* Returns `rc`, but treats upgrade_required as a success. Feature level 2 has no merge commands, so
 * there only the freezes contain a duplicate. */
static int allow_level_2(const struct shard_call *call, int rc)
{
    if (rc == 0 || !shard_call_needs_upgrade(call)) {
        return rc;
    }
    *call->problem = (struct problem){0};
    return 0;
}

static int append_last_hash(const struct shard_call *call, unsigned shard, struct slice player,
                            struct bytes *out)
{
    const struct query q = {QUERY_HISTORY, .player = player, .limit = 1};
    struct record last = {0};
    struct ticket *held;
    struct fault fault;
    struct answer a;
    int rc = shard_ask(call, shard, TICKET_QUERY, &q, &held, &a);

    if (rc == 0 && answer_next_record(&a, &last, &fault) < 0) {
        rc = problem_set(call->problem, PROBLEM_INTERNAL, "%s", fault.text);
    }
    bytes_append(out, last.hash, HASH_BYTES);
    ticket_release(held);
    return rc;
}

/* Hashes the set of strays and each stray's last record. If a restore changes or removes a stray
 * after a merge, the hash changes, and the player no longer counts as merged. */
static int name_histories(const struct shard_call *call, const struct duplicate *d,
                          char name[static HASH_BYTES])
{
    struct bytes text = {0};
    int rc = 0;

    bytes_append_u64(&text, duplicate_strays(d));
    for (uint64_t set = duplicate_strays(d); rc == 0 && set != 0; set &= set - 1) {
        rc = append_last_hash(call, (unsigned)__builtin_ctzll(set), d->player, &text);
    }
    crypto_generichash((uint8_t *)name, HASH_BYTES, text.base, text.len, NULL, 0);
    bytes_release(&text);
    return rc;
}

static int read_status(const struct shard_call *call, struct duplicate *d)
{
    const struct query q = {QUERY_MERGES, .player = d->player};
    struct bytes reply = {0};
    char name[HASH_BYTES];
    int rc = allow_level_2(call, shard_query(call, d->owner, TICKET_QUERY, &q, &reply));

    if (rc == 0 && reply.len > 0 && (rc = name_histories(call, d, name)) == 0) {
        struct cursor in = cursor_of(reply.base, reply.len);
        const struct merge_status s = merge_status_take(&in);

        d->pass = s.pass;
        d->merged = slice_equal(s.histories, (struct slice){name, sizeof name});
        snprintf(d->undecided, sizeof d->undecided, "%.*s", (int)s.undecided.len, s.undecided.base);
        snprintf(d->blocked, sizeof d->blocked, "%.*s", (int)s.blocked.len, s.blocked.base);
    }
    bytes_release(&reply);
    return rc;
}

static int read_copy(const struct shard_call *call, unsigned shard, struct duplicate *d)
{
    uint64_t bit = SHARD_BIT(shard);
    struct ticket *held;
    struct answer a;
    int rc = shard_ask(call, shard, TICKET_QUERY,
                       &(struct query){QUERY_PLAYER, .player = d->player}, &held, &a);

    if (rc == 0 && a.verdict == VERDICT_APPLIED) {
        d->copies |= bit;
        d->frozen |= a.profile.frozen ? bit : 0;
    }
    ticket_release(held);
    if (rc != 0 || (d->copies & bit) == 0 || shard == SHARD_HOME) {
        return rc;
    }
    return read_mark(call, shard, d);
}

int duplicate_read(const struct shard_call *call, struct slice player, struct duplicate *d)
{
    struct placement owner = {player, SHARD_NONE};
    int rc = read_entries(call, SHARD_HOME, &owner, 1);

    if (rc == 0 && owner.shard > call->topology->map.count) {
        return shard_call_reject(call, VERDICT_WRONG_SHARD);
    }
    *d = (struct duplicate){player, .owner = owner.shard};
    for (unsigned shard = SHARD_HOME; rc == 0 && shard <= call->topology->map.count; shard++) {
        rc = read_copy(call, shard, d);
    }
    return rc != 0 || d->owner == SHARD_NONE ? rc : read_status(call, d);
}

static void begin_update(struct command *c, struct actor by, struct slice player, uint32_t sets)
{
    *c = (struct command){COMMAND_PLAYER_UPDATE,      .player = player, .sets = sets,
                          .reason = slice_of(REASON), .n_by = 1,        .by = {by}};
}

/* Sends the owner an update with the terms of the stray's rule set. Those terms then bind the owner
 * for one cooling-off period. */
static int send_with_terms(const struct shard_call *call, const struct duplicate *d,
                           const struct answer *stray, struct command *c)
{
    const struct protection *p = &stray->profile.protection;
    struct terms terms = protection_terms_at(p, 0);
    struct bytes payload = {0};

    if (p->exclusion.on_request) {
        terms.return_on_request = true;
        terms.return_wait_s = MAX(terms.return_wait_s, p->exclusion.return_wait_s);
    }
    if (stray->profile.has_protection) {
        terms_append(&payload, terms);
    }
    c->payload = slice_of_bytes(&payload);
    int rc = shard_command(call, d->owner, c, NULL);

    bytes_release(&payload);
    return rc;
}

/* Gives the owner the stray's status if that is stricter. A closed stray becomes a block, because
 * the owner may hold money. */
static int copy_status(const struct shard_call *call, struct actor by, const struct duplicate *d,
                       const struct answer *stray)
{
    struct command c;

    if (stray->status == PLAYER_ACTIVE) {
        return 0;
    }
    begin_update(&c, by, d->player, SET_TIGHTEN_ONLY | SET_STATUS);
    c.status = stray->status == PLAYER_CLOSED ? PLAYER_BLOCKED : stray->status;
    c.until_ms = stray->status == PLAYER_CLOSED ? 0 : stray->until_ms;
    c.sets |= c.status == PLAYER_SELF_EXCLUDED && c.until_ms != 0 ? SET_KEEPS_BLOCK : 0U;
    /* Below level 3, a block is rejected during the owner's self-exclusion. */
    if (send_with_terms(call, d, stray, &c) != 0 &&
        call->problem->verdict != VERDICT_FORBIDDEN_CHANGE) {
        return -1;
    }
    *call->problem = (struct problem){0};
    return 0;
}

static int copy_limits(const struct shard_call *call, struct actor by, const struct duplicate *d,
                       const struct answer *stray)
{
    struct command c;

    for (uint32_t i = 0; i < stray->n_limits;) {
        begin_update(&c, by, d->player, SET_TIGHTEN_ONLY);
        for (; i < stray->n_limits && c.n_limits < LIMIT_CHANGES_MAX; i++) {
            const struct limit_info *l = &stray->limits[i];

            c.limits[c.n_limits++] =
                (struct limit_change){l->kind, l->period, l->currency, .set_by = l->set_by,
                                      .amount = {l->amount_minor, l->scale}};
        }
        if (shard_command(call, d->owner, &c, NULL) != 0) {
            return -1;
        }
    }
    return 0;
}

/* An owner who has a rule set keeps it. */
static int copy_rule_set(const struct shard_call *call, struct actor by, const struct duplicate *d,
                         const struct answer *stray)
{
    struct command c;

    if (!stray->profile.has_protection) {
        return 0;
    }
    struct slice id = stray->profile.protection.rule_set;

    begin_update(&c, by, d->player, SET_TIGHTEN_ONLY | (id.len > 0 ? SET_RULE_SET : 0U));
    c.rule_set = id;
    return send_with_terms(call, d, stray, &c);
}

static int restrict_by(const struct shard_call *call, struct actor by, const struct duplicate *d,
                       unsigned stray)
{
    struct query q = {QUERY_PLAYER, .player = d->player};
    struct ticket *held;
    struct answer a;
    bool done = shard_ask(call, stray, TICKET_QUERY, &q, &held, &a) == 0 &&
                copy_status(call, by, d, &a) == 0 && copy_limits(call, by, d, &a) == 0 &&
                copy_rule_set(call, by, d, &a) == 0;

    /* A closure or a self-exclusion can hide another restriction, which the owner must get too. */
    if (done && (a.status == PLAYER_CLOSED || a.status == PLAYER_SELF_EXCLUDED)) {
        q.seq = a.status == PLAYER_CLOSED ? PLAYER_AS_IF_OPEN : PLAYER_AS_IF_RETURNED;
        ticket_release(held);
        done = shard_ask(call, stray, TICKET_QUERY, &q, &held, &a) == 0 &&
               copy_status(call, by, d, &a) == 0;
    }
    ticket_release(held);
    return done ? 0 : -1;
}

int duplicate_restrict(const struct shard_call *call, struct actor by, const struct duplicate *d)
{
    int rc = 0;

    for (uint64_t set = duplicate_strays(d); rc == 0 && set != 0; set &= set - 1) {
        rc = restrict_by(call, by, d, (unsigned)__builtin_ctzll(set));
    }
    return rc;
}

/* Creates the player on the owner's shard, with the profile of a stray. A directory entry does not
 * follow its player, so the player must be created where the entry points. */
static int create_at_owner(const struct shard_call *call, struct actor by,
                           const struct duplicate *d)
{
    const struct query q = {QUERY_PLAYER, .player = d->player};
    struct command c = {COMMAND_PLAYER_CREATE, .player = d->player, .n_by = 1, .by = {by},
                        .payload = call->topology->map.shards[d->owner].name};
    struct compiled_zone zone;
    struct ticket *held;
    struct answer a;
    int rc = shard_ask(call, (unsigned)__builtin_ctzll(d->copies), TICKET_QUERY, &q, &held, &a);

    if (rc == 0) {
        struct cursor currencies = cursor_of(a.profile.currencies.base, a.profile.currencies.len);

        while (currencies.left > 0 && c.n_currencies < CURRENCIES_PER_PLAYER) {
            c.currencies[c.n_currencies++] = text_take(&currencies);
        }
        if (a.profile.time_zone.len > 0 && zone_rules_compile(a.profile.time_zone, &zone) == 0) {
            c.time_zone = slice_of(zone.name);
            c.zone_rules = (struct slice){zone.rules, zone.rules_len};
        }
        c.metadata = a.profile.metadata;
        c.segment = a.profile.segment;
        rc = shard_command(call, d->owner, &c, NULL);
    }
    ticket_release(held);
    return rc;
}

int duplicate_step(const struct shard_call *call, unsigned shard, struct command *c,
                   enum merge_step step, struct slice data, struct bytes *reply)
{
    struct bytes payload = {0};

    bytes_append_u8(&payload, (uint8_t)step);
    bytes_append(&payload, data.base, data.len);
    c->type = COMMAND_MERGE;
    c->payload = slice_of_bytes(&payload);
    int rc = shard_command(call, shard, c, reply);

    bytes_release(&payload);
    return rc;
}

int duplicate_suspend(const struct shard_call *call, const struct duplicate *d)
{
    struct command c = {.player = d->player};
    int rc = duplicate_step(call, d->owner, &c, MERGE_SUSPEND, slice_of(""), NULL);

    for (uint64_t set = duplicate_strays(d); rc == 0 && set != 0; set &= set - 1) {
        rc = duplicate_step(call, (unsigned)__builtin_ctzll(set), &c, MERGE_SEAL, slice_of(""),
                            NULL);
    }
    return rc;
}

int duplicate_next_merged(const struct shard_call *call, char player[static ID_MAX + 1])
{
    const struct query q = {QUERY_MERGES, .id = slice_of(player)};
    char first[ID_MAX + 1] = "", next[ID_MAX + 1];
    struct bytes reply = {0};
    int rc = 0;

    for (unsigned shard = SHARD_HOME; rc == 0 && shard <= call->topology->map.count; shard++) {
        bytes_clear(&reply);
        rc = allow_level_2(call, shard_query(call, shard, TICKET_QUERY, &q, &reply));
        if (reply.len > 0) {
            snprintf(next, sizeof next, "%.*s", (int)reply.len, (const char *)reply.base);
            if (first[0] == '\0' || strcmp(next, first) < 0) {
                memcpy(first, next, sizeof first);
            }
        }
    }
    memcpy(player, first, sizeof first);
    bytes_release(&reply);
    return rc;
}

/* Points the directory at an unmarked copy, or else at the home shard. A restored directory may
 * name a copy that has since become a stray, and that a merge may have emptied. */
static int redirect(const struct shard_call *call, struct duplicate *d)
{
    uint64_t live = d->copies & ~d->marked;
    const char owner = (char)(live != 0 ? __builtin_ctzll(live) : SHARD_HOME);
    int rc = duplicate_step(call, SHARD_HOME, &(struct command){.player = d->player},
                            MERGE_REDIRECT, (struct slice){&owner, 1}, NULL);

    return rc == 0 ? duplicate_read(call, d->player, d) : allow_level_2(call, rc);
}

int duplicate_contain(const struct shard_call *call, struct actor by, struct duplicate *d)
{
    int rc = (d->marked & SHARD_BIT(d->owner)) != 0 ? redirect(call, d) : 0;
    uint64_t strays = duplicate_strays(d), owner = SHARD_BIT(d->owner);
    struct command freeze;

    if (rc != 0 || duplicate_is_merged(d)) {
        return rc;
    }
    rc = (d->copies & owner) != 0 ? 0 : create_at_owner(call, by, d);
    rc = rc != 0 ? -1 : allow_level_2(call, duplicate_suspend(call, d));
    begin_update(&freeze, by, d->player, SET_FROZEN);
    freeze.frozen = true;
    for (uint64_t set = (strays | owner) & ~d->frozen; rc == 0 && set != 0; set &= set - 1) {
        rc = shard_command(call, (unsigned)__builtin_ctzll(set), &freeze, NULL);
    }
    rc = rc != 0 ? -1 : duplicate_restrict(call, by, d);
    for (uint64_t set = strays & ~d->marked; rc == 0 && set != 0; set &= set - 1) {
        rc = set_mark(call, (unsigned)__builtin_ctzll(set), d->player);
    }
    return rc;
}

int duplicate_resume(const struct shard_call *call, const struct duplicate *d)
{
    char name[HASH_BYTES];

    return name_histories(call, d, name) != 0
               ? -1
               : duplicate_step(call, d->owner, &(struct command){.player = d->player},
                                MERGE_RESUME, (struct slice){name, sizeof name}, NULL);
}

int player_freeze(struct shard_call *call, struct actor by, struct slice player, const char *reason)
{
    struct placement p = {player, SHARD_NONE};
    struct ticket *held;
    struct command freeze;
    struct answer a;

    if (directory_locate(call, &p, 1) != 0) {
        return -1;
    }
    int rc = shard_ask(call, p.shard, TICKET_QUERY, &(struct query){QUERY_PLAYER, .player = player},
                       &held, &a);

    ticket_release(held);
    if (rc != 0 || a.profile.frozen) {
        return rc;
    }
    begin_update(&freeze, by, player, SET_FROZEN);
    freeze.frozen = true;
    freeze.reason = slice_of(reason);
    return shard_command(call, p.shard, &freeze, NULL);
}
