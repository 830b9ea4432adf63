/* Claims and handovers. The model ignores the entries that a payment brings back and keeps using
 * its ledger, so the engine's carried entries must act like the records that they stand for. */
#include "tests/model/shard/rules.h"
#include "tests/model/payment/rules.h"

#include <stdio.h>

static void *row(struct table *table, struct slice principal, struct slice id)
{
    struct table_key key = table_key2(principal, id);

    return table_at(table, &key);
}

/* ---- Handovers ---- */

struct m_handover *model_handover(struct model *m, const struct unallocated *payment)
{
    return row(&m->handovers, payment->gateway, payment->id);
}

static bool has_left(struct model *m, struct slice gateway, struct slice id)
{
    const struct m_handover *h = row(&m->handovers, gateway, id);

    return h->state == HANDOVER_RESERVED || h->state == HANDOVER_SENT;
}

struct unallocated model_shown_payment(struct model *m, const struct unallocated *payment)
{
    const struct m_handover *h = model_handover(m, payment);
    struct unallocated shown = *payment;

    shown.remaining_minor = model_remaining(m, payment);
    shown.seq = h->arrival_seq != 0 ? h->arrival_seq : shown.seq;
    return shown;
}

struct handover model_pack(struct model *m, const struct unallocated *payment)
{
    const struct m_handover *last = model_handover(m, payment);
    const struct capture *capture = row(&m->captures, payment->gateway, payment->id);
    struct handover h = {last->generation, PEER, last->former,
                         .payment = model_shown_payment(m, payment)};

    bytes_clear(&m->scratch);
    if (capture->payment.id.len > 0 || capture->n_refunds > 0 || capture->n_capped > 0 ||
        capture->captured) {
        capture_append(&m->scratch, capture);
    }
    h.capture.len = m->scratch.len;
    for (uint64_t i = payment->seq - 1; i < m->seq; i++) {
        const struct record *r = &m->records[i];

        if (r->type == COMMAND_UNALLOCATED && !m->notes[i].is_transfer &&
            slice_equal(r->gateway, payment->gateway) && slice_equal(r->original, payment->id)) {
            struct slice metadata = r->credit.kind == ACCOUNT_GATEWAY ? r->metadata : slice_of("");

            handover_entry_append(&m->scratch,
                                  &(struct handover_entry){r->id, metadata, model_returned(m, r)});
        }
    }
    h.capture.base = (const char *)m->scratch.base;
    h.entries = (struct slice){h.capture.base + h.capture.len, m->scratch.len - h.capture.len};
    return h;
}

static enum verdict reserve(struct model *m, const struct command *c, struct outcome *o)
{
    const struct unallocated *payment = row(&m->unallocated, c->principal, c->id);
    struct m_handover *last = row(&m->handovers, c->principal, c->id);

    if (has_left(m, c->principal, c->id)) {
        return VERDICT_HANDED_OVER;
    }
    if (payment->seq == 0) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (payment->player.len > 0 || model_remaining(m, payment) <= 0) {
        return VERDICT_PAYMENT_RESOLVED;
    }
    last->state = HANDOVER_RESERVED;
    last->generation++;
    last->former |= SHARD_BIT(SHARD_HOME);
    const struct handover h = model_pack(m, payment);

    bytes_clear(&m->payload);
    handover_append(&m->payload, &h);
    o->payload = slice_of_bytes(&m->payload);
    return VERDICT_APPLIED;
}

static enum verdict commit(struct model *m, const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base + 1, c->payload.len - 1);
    const struct handover h = handover_take(&in);
    struct unallocated *payment = row(&m->unallocated, h.payment.gateway, h.payment.id);
    struct m_handover *last = model_handover(m, &h.payment);
    bool arrives = h.holder == SHARD_HOME;
    char generation[16];

    if (h.generation < last->generation + (last->state != HANDOVER_RESERVED)) {
        return VERDICT_APPLIED;
    }
    if (payment->seq == 0) { /* only in a shrunk script */
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    snprintf(generation, sizeof generation, "%u", h.generation);
    model_transfer(m, c, payment, arrives ? h.payment.remaining_minor : 0,
                   model_with_pair(m, slice_of(""), "handover", slice_of(generation)));
    m->notes[m->seq - 1].is_transfer = true;
    *last = (struct m_handover){arrives ? HANDOVER_RECEIVED : HANDOVER_SENT, h.generation, h.former,
                                m->seq};
    return VERDICT_APPLIED;
}

/* ---- Claims ---- */

static bool has_id(struct model *m, struct claimed_id id)
{
    const struct command asker = {.principal = id.principal, .gateway = id.principal};

    return id.kind == CLAIM_GRANT ? model_grant(m, id.principal, id.id)->player.len > 0
                                  : model_payment(m, &asker, id.id, true) != NULL;
}

static enum verdict claim(struct model *m, const struct command *c, struct outcome *o)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    const struct claim_page page = claim_page_take(&in);
    const struct claimed_id id = claim_take(&in);
    struct table_key key =
        table_key3(slice_of(id.kind == CLAIM_GRANT ? "grant" : ""), id.principal, id.id);
    uint8_t *owner = table_at(&m->claims, &key);

    if (m->epoch == 0 || page.epoch != m->epoch) {
        return VERDICT_UNCLAIMED;
    }
    if (*owner == SHARD_NONE && !has_id(m, id)) {
        *owner = (uint8_t)page.shard;
    }
    bytes_clear(&m->payload);
    bytes_append_u8(&m->payload, *owner != SHARD_NONE ? *owner : SHARD_HOME);
    o->payload = slice_of_bytes(&m->payload);
    return VERDICT_APPLIED;
}

static bool shares_ids(struct model *m, struct slice gateway)
{
    const struct m_principal *p = model_principal(m, gateway);

    return p->role == ROLE_GATEWAY && p->policy.shared_ids &&
           p->policy.ids_scope == IDS_PER_PRINCIPAL;
}

static bool needs_claim(struct model *m, const struct command *c, struct slice gateway)
{
    const struct m_principal *p = model_principal(m, gateway);

    return shares_ids(m, gateway) ||
           (c->staff && p->role == ROLE_GATEWAY && p->policy.ids_scope == IDS_PER_PRINCIPAL);
}

static bool lacks_claim(m_rule *rule, struct model *m, const struct command *c)
{
    struct claimed_id id;

    if (c->claim_epoch >= m->epoch || (m->level_10 && m->call.previews) ||
        !claim_of_command(c, &id) ||
        (id.kind == CLAIM_GRANT ? has_id(m, id) : !needs_claim(m, c, id.principal))) {
        return false;
    }
    struct m_mark mark = model_try(m);

    model_touch(m, row(&m->grants, c->principal, c->id), sizeof(struct grant));
    model_touch(m, row(&m->captures, c->principal, c->id), sizeof(struct capture));
    model_touch(m, row(&m->unallocated, c->principal, c->id), sizeof(struct unallocated));
    rule(m, c, &(struct m_outcome){0});
    bool takes_id = id.kind == CLAIM_GRANT ? has_id(m, id) : m->seq > mark.seq;

    model_undo(m, mark);
    return takes_id;
}

void model_on_shard(m_rule *rule, struct model *m, const struct command *c, struct m_outcome *out)
{
    bool may_share = m->epoch > 0 && c->type == COMMAND_PRINCIPAL_UPDATE && !shares_ids(m, c->name);
    struct outcome *o = &out->outcome;

    if (c->type == COMMAND_SHARD_UPDATE) {
        o->verdict = m->epoch == 0 ? VERDICT_APPLIED : VERDICT_SHARD_MAP_CHANGED;
        m->epoch += m->epoch == 0;
    } else if (c->type == COMMAND_MERGE) {
        o->verdict = model_merge(m, c, o);
    } else if (c->type == COMMAND_CLAIM) {
        o->verdict = claim(m, c, o);
    } else if (c->type == COMMAND_HANDOVER && m->epoch == 0) {
        o->verdict = VERDICT_WRONG_SHARD;
    } else if (c->type == COMMAND_HANDOVER) {
        o->verdict = c->payload.base[0] == HANDOVER_RESERVE ? reserve(m, c, o) : commit(m, c);
    } else if (c->type == COMMAND_PAYMENT && c->payload.base[0] != PAYMENT_RECEIVED &&
               has_left(m, c->principal, c->original.len > 0 ? c->original : c->id)) {
        o->verdict = VERDICT_HANDED_OVER;
    } else if (lacks_claim(rule, m, c)) {
        o->verdict = VERDICT_UNCLAIMED;
    } else {
        rule(m, c, out);
    }
    if (c->claim_epoch != 0 && o->verdict == VERDICT_UNKNOWN_PLAYER) { /* another shard's */
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        o->conflicts = CONFLICT_PLAYER;
    }
    m->epoch += may_share && shares_ids(m, c->name);
}
