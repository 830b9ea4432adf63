#include "tests/model/model.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/level.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/staff/rules.h"
#include "statemachine/types/command_spec.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/import/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/voids/rules.h"

/* The bytes that an object had before it was changed. */
struct undo {
    struct undo *next;
    void *object;
    size_t size;
    uint8_t old[];
};

enum { TABLES = 33 };

struct sized {
    struct table *table;
    size_t bytes;
};

static void tables_of(struct model *m, struct sized tables[static TABLES])
{
    const struct sized all[TABLES] = {
        {&m->currencies, sizeof(struct m_currency)},
        {&m->principals, sizeof(struct m_principal)},
        {&m->keys, sizeof(struct m_key)},
        {&m->players, sizeof(struct m_player)},
        {&m->accounts, sizeof(struct m_account)},
        {&m->transactions, sizeof(struct m_transaction)},
        {&m->rounds, sizeof(struct m_round)},
        {&m->holds, sizeof(struct m_hold)},
        {&m->ends, sizeof(struct m_end)},
        {&m->sessions, sizeof(struct m_session)},
        {&m->tokens, sizeof(struct m_token)},
        {&m->limits, sizeof(struct m_limit)},
        {&m->rule_sets, sizeof(struct m_rule_set)},
        {&m->calls, sizeof(struct m_call)},
        {&m->origins, sizeof(struct m_origin)},
        {&m->references, sizeof(struct slice)},
        {&m->grants, sizeof(struct grant)},
        {&m->unallocated, sizeof(struct unallocated)},
        {&m->captures, sizeof(struct capture)},
        {&m->kept, sizeof(struct kept_event)},
        {&m->outcomes, sizeof(bool)},
        {&m->handovers, sizeof(struct m_handover)},
        {&m->claims, sizeof(uint8_t)},
        {&m->listed, sizeof(uint64_t)},
        {&m->carriers, sizeof(struct m_carrier)},
        {&m->aliases, sizeof(uint64_t)},
        {&m->once_free, sizeof(bool)},
        {&m->approvals, sizeof(struct m_approval)},
        {&m->bonuses, sizeof(struct m_bonus)},
        {&m->free_rounds, sizeof(struct m_rounds)},
        {&m->weights, sizeof(struct m_weights)},
        {&m->plays, sizeof(struct m_changed_play)},
        {&m->texts, TABLE_KEY_MAX},
    };

    memcpy(tables, all, sizeof all);
}

void model_init(struct model *m)
{
    struct sized tables[TABLES];
    int i;

    *m = (struct model){.level = FEATURE_LEVEL_1};
    tables_of(m, tables);
    for (i = 0; i < TABLES; i++) {
        table_init(tables[i].table, tables[i].bytes);
    }
    bytes_init(&m->scratch);
    bytes_init(&m->payload);
}

void model_release(struct model *m)
{
    struct sized tables[TABLES];
    uint64_t at;
    int i;

    tables_of(m, tables);
    for (i = 0; i < TABLES; i++) {
        table_release(tables[i].table);
    }
    for (at = 0; at < m->n_actions; at++) {
        free((char *)m->actions[at].detail.base);
    }
    bytes_release(&m->scratch);
    bytes_release(&m->payload);
    bytes_release(&m->detail);
    free(m->records);
    free(m->notes);
    free(m->actions);
}

void model_touch(struct model *m, void *object, size_t size)
{
    struct undo *u;

    if (m->tries == 0) {
        return;
    }
    u = malloc(sizeof *u + size);
    if (u == NULL) {
        fprintf(stderr, "model: out of memory\n");
        exit(1);
    }
    u->next = m->undo;
    u->object = object;
    u->size = size;
    memcpy(u->old, object, size);
    m->undo = u;
}

struct m_mark model_try(struct model *m)
{
    m->tries++;
    return (struct m_mark){m->undo, m->seq};
}

static void drop_undo(struct model *m, const struct undo *until, bool write_back)
{
    while (m->undo != until) {
        struct undo *u = m->undo;

        if (write_back) {
            memcpy(u->object, u->old, u->size);
        }
        m->undo = u->next;
        free(u);
    }
}

void model_keep(struct model *m)
{
    if (--m->tries == 0) { /* else an outer try may still undo it */
        drop_undo(m, NULL, false);
    }
}

void model_undo(struct model *m, struct m_mark mark)
{
    m->tries--;
    drop_undo(m, mark.undo, true);
    m->seq = mark.seq;
}

struct m_currency *model_currency(struct model *m, struct slice code)
{
    struct table_key key = table_key1(code);

    return table_at(&m->currencies, &key);
}

struct m_principal *model_principal(struct model *m, struct slice name)
{
    struct table_key key = table_key1(name);

    return table_at(&m->principals, &key);
}

struct m_player *model_player(struct model *m, struct slice name)
{
    struct table_key key = table_key1(name);

    return table_at(&m->players, &key);
}

struct m_account *model_account(struct model *m, struct account a, struct slice currency)
{
    char kind = (char)('0' + (int)a.kind);
    struct table_key key = table_key3((struct slice){&kind, 1}, a.name, currency);

    return table_at(&m->accounts, &key);
}

struct slice model_ids_of(struct model *m, struct slice principal, struct slice player)
{
    return model_principal(m, principal)->policy.ids_scope == IDS_PER_PLAYER ? player
                                                                             : slice_of("");
}

struct m_transaction *model_transaction(struct model *m, struct slice principal,
                                        struct slice player, struct slice id)
{
    struct table_key key = table_key3(principal, model_ids_of(m, principal, player), id);

    return table_at(&m->transactions, &key);
}

const struct record *model_record(struct model *m, const struct command *c, struct slice id)
{
    uint64_t seq = model_transaction(m, c->principal, c->player, id)->seq;

    return seq == 0 || seq > m->seq ? NULL : &m->records[seq - 1];
}

struct m_round *model_round(struct model *m, struct slice principal, struct slice player,
                            struct slice round)
{
    struct table_key key = table_key3(principal, player, round);

    return table_at(&m->rounds, &key);
}

struct m_hold *model_hold(struct model *m, struct slice principal, struct slice player,
                          struct slice id)
{
    struct table_key key = table_key3(principal, model_ids_of(m, principal, player), id);

    return table_at(&m->holds, &key);
}

struct m_session *model_session(struct model *m, struct slice id)
{
    struct table_key key = table_key1(id);

    return table_at(&m->sessions, &key);
}

static void chain(struct model *m, struct record *r)
{
    crypto_generichash_state hash;

    if (r->seq > 1) {
        memcpy(r->prev_hash, m->records[r->seq - 2].hash, HASH_BYTES);
    }
    bytes_clear(&m->scratch);
    record_encode(r, &m->scratch);
    crypto_generichash_init(&hash, NULL, 0, HASH_BYTES);
    crypto_generichash_update(&hash, r->prev_hash, HASH_BYTES);
    crypto_generichash_update(&hash, m->scratch.base, m->scratch.len);
    crypto_generichash_final(&hash, r->hash, HASH_BYTES);
}

void model_append(struct model *m, struct record *r)
{
    struct m_player *player = r->player.len > 0 ? model_player(m, r->player) : NULL;

    r->actor = m->call.actor.len > 0 ? m->call.actor : r->actor;
    if (m->seq == m->room) {
        m->room = m->room == 0 ? 1024 : 2 * m->room;
        m->records = realloc(m->records, m->room * sizeof *m->records);
        m->notes = realloc(m->notes, m->room * sizeof *m->notes);
        if (m->records == NULL || m->notes == NULL) {
            fprintf(stderr, "model: out of memory\n");
            exit(1);
        }
    }
    if (m->n_actions > 0 && m->actions[m->n_actions - 1].seq == m->seq) {
        r->action = m->n_actions;
        memcpy(r->action_hash, m->actions[m->n_actions - 1].hash, HASH_BYTES);
    }
    r->seq = ++m->seq;
    r->at_ms = m->clock_ms;
    r->approver = m->call.approver;
    r->approval = m->call.approval;
    r->previous = player != NULL ? player->last_seq : 0;
    chain(m, r);
    m->records[r->seq - 1] = *r;
    m->notes[r->seq - 1] =
        (struct m_note){.available_minor = model_available(m, r->player, r->currency),
                        .call_seq = m->call.seq_before,
                        .bonus_balance = model_bonus_balance(m, r->player, r->currency)};
    if (player == NULL) {
        return;
    }
    model_touch(m, player, sizeof *player);
    player->last_seq = r->seq;
    m->notes[r->seq - 1].day = model_today(m, r->player, r->currency);
    for (int period = 0; period < LIMIT_PERIODS; period++) {
        m->notes[r->seq - 1].periods[period] = model_period(m->notes[r->seq - 1].day, period);
    }
}

/* Decides, says what would be, and takes it all back. */
static void apply_dry(struct model *m, const struct command *c, struct m_outcome *o)
{
    struct m_mark mark = model_try(m);
    unsigned i;

    if (c->type == COMMAND_ATOMIC) {
        model_atomic(m, c, o);
    } else if (c->type == COMMAND_BONUS_GRANT) {
        model_bonus_command(m, c, &o->outcome);
    } else {
        model_money(m, c, &o->outcome);
    }
    model_undo(m, mark);
    for (i = 0; i <= o->outcome.n_items; i++) {
        struct outcome *one = i == 0 ? &o->outcome : &o->items[i - 1];

        if (one->has_record && one->record.seq > m->seq) { /* not made before */
            one->dry_run = true;
            one->record.seq = one->record.previous = one->record.action = 0;
            memset(one->record.prev_hash, 0, HASH_BYTES);
            memset(one->record.hash, 0, HASH_BYTES);
        }
    }
    o->outcome.dry_run = true;
}

static void decide(struct model *m, const struct command *c, struct m_outcome *out)
{
    struct outcome *o = &out->outcome;

    switch (c->type) {
    case COMMAND_BET:
    case COMMAND_WIN:
    case COMMAND_ROLLBACK:
    case COMMAND_DEPOSIT:
    case COMMAND_ADJUST:
    case COMMAND_WITHDRAW:
    case COMMAND_ROUND_CLOSE:
    case COMMAND_ROUND_VOID:
    case COMMAND_CHARGEBACK:
    case COMMAND_REFUND:
    case COMMAND_CORRECTION:
    case COMMAND_OPENING_BALANCE:
        model_money(m, c, o);
        break;
    case COMMAND_SETTLE:
        model_settle(m, c, o);
        break;
    case COMMAND_SETTLE_FINAL:
        model_settle_final(m, c, o);
        break;
    case COMMAND_BONUS_GRANT:
    case COMMAND_BONUS_END:
    case COMMAND_WEIGHTS_CREATE:
        model_bonus_command(m, c, o);
        break;
    case COMMAND_FREE_ROUNDS:
    case COMMAND_FREE_ROUNDS_STEP:
    case COMMAND_FREE_ROUNDS_CANCEL:
        model_free_rounds(m, c, o);
        break;
    case COMMAND_REVERSAL:
        if (!model_reopen(m, c, o)) {
            model_reversal(m, c, false, o);
        }
        break;
    case COMMAND_VOID:
    case COMMAND_WIN_RELEASE:
        model_review(m, c, o);
        break;
    case COMMAND_RESOLVE:
        model_resolve(m, c, o);
        break;
    case COMMAND_UPGRADE:
        m->level_1_seq = m->level_2 ? m->level_1_seq : m->seq;
        m->level_2_seq = m->level_3 ? m->level_2_seq : m->seq;
        m->level_3_seq = m->level_4 ? m->level_3_seq : m->seq;
        m->level_9_seq = m->level_10 ? m->level_9_seq : m->seq;
        m->level_10_seq = m->level_11 ? m->level_10_seq : m->seq;
        const bool rises = c->scale > m->level;

        m->level = rises ? c->scale : m->level;
        m->level_2 = true;
        m->level_3 = m->level >= FEATURE_LEVEL_3;
        m->level_4 = m->level >= FEATURE_LEVEL_4;
        m->level_5 = m->level >= FEATURE_LEVEL_5;
        m->level_6 = m->level >= FEATURE_LEVEL_6;
        m->level_7 = m->level >= FEATURE_LEVEL_7;
        m->level_8 = m->level >= FEATURE_LEVEL_8;
        m->level_9 = m->level >= FEATURE_LEVEL_9;
        m->level_10 = m->level >= FEATURE_LEVEL_10;
        m->level_11 = m->level >= FEATURE_LEVEL_11;
        if (rises) {
            model_keep_waiting_holds(m);
        }
        break;
    case COMMAND_RESTORE:
    case COMMAND_OPEN:
        o->verdict = model_change_phase(m, c);
        break;
    case COMMAND_PLAY:
        model_play(m, c, o);
        break;
    case COMMAND_PAYMENT:
        model_flagged_event(m, c, o);
        break;
    case COMMAND_KEPT_RETRIED:
        model_kept_retried(m, c);
        break;
    case COMMAND_GRANT:
        model_grant_command(m, c, o);
        break;
    case COMMAND_ATOMIC:
        model_atomic(m, c, out);
        break;
    case COMMAND_WITHDRAW_CONFIRM:
    case COMMAND_WITHDRAW_CANCEL:
        model_end_hold(m, c, o);
        break;
    case COMMAND_WITHDRAW_RETURN:
        model_return(m, c, o);
        break;
    case COMMAND_IMPORT:
        model_import(m, c, o);
        break;
    case COMMAND_IMPORT_USAGE:
        model_import_usage(m, c, o);
        break;
    case COMMAND_CURRENCY_CREATE:
    case COMMAND_PRINCIPAL_CREATE:
    case COMMAND_KEY_CREATE:
    case COMMAND_PLAYER_CREATE:
        model_create(m, c, o);
        break;
    case COMMAND_RULE_SET_CREATE:
        o->verdict = model_create_rule_set(m, c);
        break;
    case COMMAND_PLAYER_UPDATE:
        model_player_update(m, c, o);
        break;
    case COMMAND_PASSWORD_SET:
    case COMMAND_PRINCIPAL_UPDATE:
    case COMMAND_KEY_UPDATE:
        model_update(m, c, o);
        break;
    case COMMAND_SESSION_OPEN:
    case COMMAND_SESSION_CLOSE:
    case COMMAND_SESSION_ROTATE:
    case COMMAND_SESSION_AUTHENTICATE:
        model_sessions(m, c, o);
        break;
    default: /* an action is only written down; other types are not generated */
        break;
    }
}

static void decide_from_view(struct model *m, const struct command *c, struct m_outcome *out)
{
    model_with_revision(decide, m, c, out);
}

/* A person's new payment counts as the gateway's. Returns c or `copy`. */
static const struct command *name_person(struct model *m, const struct command *c,
                                         struct command *copy)
{
    m->call.staff = c->staff;
    if (m->level_3 && c->type == COMMAND_PAYMENT && c->key.len > 0) {
        struct table_key name = table_key1(c->key);
        const struct m_key *key = table_at(&m->keys, &name);

        m->call.actor = key->exists && key->role == ROLE_PLATFORM ? key->principal : slice_of("");
    }
    if (!c->staff || c->id.len == 0 || c->gateway.len == 0 ||
        model_principal(m, c->gateway)->role != ROLE_GATEWAY) {
        return c;
    }
    m->call.actor = c->principal;
    memcpy(copy, c, offsetof(struct command, items)); /* a generated one ends early */
    copy->principal = c->gateway;
    return copy;
}

/* Whether the id ends like those that a gateway's events derive. */
static bool takes_derived_id(const struct command *c)
{
    static const char *const suffixes[] = {"reverse",  "rest",    "lost",  "unallocated",
                                           "replaced", "gateway", "merged"};
    bool found = false;

    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        struct slice id = c->id;

        found |= foreign_id_strip(&id, slice_of(suffixes[i]));
    }
    return found;
}

static void execute(struct model *m, const struct command *c, struct m_outcome *out)
{
    struct command as_gateway;

    c = name_person(m, c, &as_gateway);
    if ((c == &as_gateway || c->type == COMMAND_WITHDRAW_RETURN) && takes_derived_id(c)) {
        out->outcome.verdict = VERDICT_RESERVED_ID;
        return;
    }
    model_before_rule(m, c);
    model_on_shard(decide_from_view, m, c, out);
    if (!m->call.previews) {
        model_after_rule(m, c, &out->outcome);
    }
}

static void decide_for_sender(struct model *m, const struct command *c, struct m_outcome *out)
{
    if (c->n_by > 0 && !model_may_act(m, c, &out->outcome)) {
        return;
    }
    if (c->type == COMMAND_APPROVE || c->type == COMMAND_REJECT) {
        model_decide_approval(execute, m, c, &out->outcome);
    } else {
        model_within_allowance(execute, m, c, out);
    }
}

void model_apply(struct model *m, uint64_t time_ms, const struct command *c, struct m_outcome *out)
{
    struct outcome *o = &out->outcome;
    struct command as_gateway;

    if (time_ms > m->clock_ms) {
        m->clock_ms = time_ms;
    }
    if (m->begins_entry) {
        model_expire_bonuses(m);
    }
    *o = (struct outcome){.at_ms = m->clock_ms};
    m->call = (struct m_context){.sent = c, .type = c->type, .seq_before = m->seq};
    if (c->type != COMMAND_UPGRADE && command_level(c) > m->level) {
        o->verdict = VERDICT_UPGRADE_REQUIRED;
        return;
    }
    const struct command *named = name_person(m, c, &as_gateway);

    if (model_must_wait(m, named) && !(named == &as_gateway && takes_derived_id(named))) {
        o->verdict = VERDICT_CLUSTER_CLOSED;
        o->dry_run = c->dry_run && command_has_preview(c, m->level);
        return;
    }
    if (model_preview(decide_for_sender, execute, m, c, out)) {
        return;
    }
    if (c->dry_run) {
        apply_dry(m, named, out);
        return;
    }
    if (c->n_by > 0 && model_acted_before(m, c, o)) {
        return;
    }
    bytes_clear(&m->detail);
    decide_for_sender(m, c, out);
    if (c->n_by > 0 && o->verdict != VERDICT_UNCLAIMED) {
        model_write_action(m, c, o);
    }
    model_hold_deferred(m, c->origin);
    model_release_early_wins(m);
}
