/* Actions: whatever says by whom it came is written down with how it ended, once for each origin.
 */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/model/model.h"

static void *must(void *memory)
{
    if (memory == NULL) {
        fprintf(stderr, "model: out of memory\n");
        exit(1);
    }
    return memory;
}

static struct m_origin *origin_of(struct model *m, uint64_t origin)
{
    char text[24];
    struct table_key key;

    snprintf(text, sizeof text, "%" PRIu64, origin);
    key = table_key1(slice_of(text));
    return table_at(&m->origins, &key);
}

bool model_acted_before(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_origin *origin = origin_of(m, c->origin);

    if (origin->number == 0) {
        return false;
    }
    o->verdict = m->actions[origin->number - 1].verdict;
    return true;
}

bool model_may_act(struct model *m, const struct command *c, struct outcome *o)
{
    struct table_key name = table_key1(c->by[0].key);
    const struct m_key *k = table_at(&m->keys, &name);

    if (k->exists && (k->disabled || model_principal(m, k->principal)->disabled)) {
        o->verdict = VERDICT_KEY_DISABLED;
        return false;
    }
    return true;
}

static void note_return(struct model *m, const struct command *c, const struct outcome *o,
                        struct bytes *detail)
{
    if (c->type != COMMAND_PLAYER_UPDATE || o->verdict != VERDICT_APPLIED ||
        !(c->sets & SET_STATUS) || c->status != PLAYER_ACTIVE ||
        model_status(m, model_player(m, c->player)) != PLAYER_SELF_EXCLUDED) {
        return;
    }
    char text[ACTION_DETAIL_MAX];
    int len = snprintf(text, sizeof text, "returns_at_ms=%llu %.*s",
                       (unsigned long long)model_player(m, c->player)->returns_at_ms,
                       (int)detail->len, (const char *)detail->base);

    bytes_clear(detail);
    bytes_append(detail, text, (size_t)len);
}

/* From level 11, an update's event begins with each of its limits that keeps its old amount. */
static void note_current_limits(struct model *m, const struct command *c, const struct outcome *o,
                                struct bytes *detail)
{
    if (!m->level_11 || c->type != COMMAND_PLAYER_UPDATE || o->verdict != VERDICT_APPLIED) {
        return;
    }
    for (unsigned i = c->n_limits; i-- > 0;) {
        const struct limit_change *asked = &c->limits[i];
        const struct m_limit *l = model_limit(m, c->player, asked);
        char text[ACTION_DETAIL_MAX], amount[AMOUNT_TEXT_MAX];

        if (!l->exists || !l->pending) {
            continue;
        }
        money_format(l->minor, model_currency(m, asked->currency)->scale, amount);
        int len = snprintf(text, sizeof text, "current_%slimit=%s/%s/%.*s:%s %.*s",
                           asked->set_by == SET_BY_OPERATOR ? "operator_" : "",
                           limit_kind_name(asked->kind), limit_period_name(asked->period),
                           (int)asked->currency.len, asked->currency.base, amount, (int)detail->len,
                           (const char *)detail->base);

        bytes_clear(detail);
        bytes_append(detail, text, (size_t)len);
    }
}

/* From level 10, an event about a key begins with that key's principal. */
static void note_owner(struct model *m, const struct command *c, struct bytes *detail)
{
    struct slice owner = c->type == COMMAND_KEY_CREATE ? c->principal : slice_of("");
    char text[ACTION_DETAIL_MAX];

    if (c->type == COMMAND_KEY_UPDATE) {
        struct table_key name = table_key1(c->name);
        const struct m_key *k = table_at(&m->keys, &name);

        owner = k->exists ? k->principal : owner;
    }
    if (owner.len == 0 || !m->level_10) {
        return;
    }
    int len = snprintf(text, sizeof text, "owner=%.*s%s%.*s", (int)owner.len, owner.base,
                       detail->len > 0 ? " " : "", (int)detail->len, (const char *)detail->base);

    bytes_clear(detail);
    bytes_append(detail, text, (size_t)len);
}

void model_write_action(struct model *m, const struct command *c, const struct outcome *o)
{
    crypto_generichash_state hash;
    struct bytes detail;
    struct action *a;

    bytes_init(&detail);
    if (m->call.block_waits && c->status == PLAYER_BLOCKED) {
        action_describe_update(c, true, &detail);
    } else {
        action_describe(c, &detail);
    }
    bytes_append(&detail, m->detail.base, m->detail.len);
    note_return(m, c, o, &detail);
    note_current_limits(m, c, o, &detail);
    note_owner(m, c, &detail);
    m->actions = must(reallocarray(m->actions, m->n_actions + 1, sizeof *m->actions));
    a = &m->actions[m->n_actions];
    *a = (struct action){
        .number = m->n_actions + 1,
        .at_ms = m->clock_ms,
        .seq = m->seq,
        .by = c->by[0],
        .call = c->type == COMMAND_ACTION ? c->id : slice_of(command_type_name(c->type)),
        .subject = c->name.len > 0 ? c->name : c->player,
        .detail = {(const char *)detail.base, detail.len},
        .asked = c->type == COMMAND_ACTION && o->verdict == VERDICT_APPLIED,
        .verdict = o->verdict,
    };
    if (m->seq > 0) {
        memcpy(a->head, m->records[m->seq - 1].hash, HASH_BYTES);
    }
    if (m->n_actions > 0) {
        memcpy(a->prev_hash, m->actions[m->n_actions - 1].hash, HASH_BYTES);
    }
    bytes_clear(&m->scratch);
    action_encode(a, &m->scratch);
    crypto_generichash_init(&hash, NULL, 0, HASH_BYTES);
    crypto_generichash_update(&hash, a->prev_hash, HASH_BYTES);
    crypto_generichash_update(&hash, m->scratch.base, m->scratch.len);
    crypto_generichash_final(&hash, a->hash, HASH_BYTES);
    m->n_actions++;
    origin_of(m, c->origin)->number = a->number;
}
