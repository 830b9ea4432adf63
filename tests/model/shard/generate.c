/* Plays the peer of a home shard: it claims ids, takes payments over and hands them back. */
#define _GNU_SOURCE /* memmem */
#include "tests/model/generate.h"

#include "tests/model/shard/rules.h"

static bool holds_seq(struct slice id)
{
    static const char *const words[] = {":part:", ":refund:", ":assign:", ":reopen:"};

    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (memmem(id.base, id.len, words[i], strlen(words[i])) != NULL) {
            return true;
        }
    }
    return false;
}

/* The generator cannot foresee VERDICT_INDEXING, so its seqs may differ from those of the run. An
 * id that holds one would then name an entry of the peer's own, which the model does not keep. */
static struct slice without_seqs(struct slice entries, struct bytes *out)
{
    for (struct cursor in = cursor_of(entries.base, entries.len); in.left > 0;) {
        const struct handover_entry entry = handover_entry_take(&in);

        if (!holds_seq(entry.id)) {
            handover_entry_append(out, &entry);
        }
    }
    return slice_of_bytes(out);
}

static void next_step(struct generator *g, struct command *c, const struct unallocated *payment,
                      struct bytes *payload)
{
    enum handover_state state = model_handover(&g->model, payment)->state;
    struct handover h = model_pack(&g->model, payment);

    if (state == HANDOVER_NONE || state == HANDOVER_RECEIVED) {
        write_reserve(c, payload, payment->gateway, payment->id, PEER);
        return;
    }
    if (state == HANDOVER_SENT || generator_percent(g, 50)) {
        h.generation++;
        h.holder = SHARD_HOME;
        h.former |= SHARD_BIT(PEER);
        /* The peer has booked events of its own. */
        h.payment.remaining_minor =
            1 + (payment->amount_minor - 1) / (1 + chance_below(&g->chance, 3));
    }
    struct bytes entries = {0};

    h.entries = without_seqs(h.entries, &entries);
    write_commit(c, payload, &h);
    bytes_release(&entries);
}

/* Makes a bet or win one that a stray copy of its player has booked. */
static void adopt(struct generator *g, struct command *c)
{
    const struct m_currency *currency = model_currency(&g->model, c->currency);
    struct bytes payload = {0};
    int64_t minor;

    if (!currency->exists || decimal_to_minor(c->amount, currency->scale, &minor) != 0 ||
        minor == 0) {
        return;
    }
    const struct record r = stray_record(c, minor, currency->scale);

    command_init(c);
    write_adoption(c, &payload, &r, 1);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

void generator_shard(struct generator *g, struct command *c)
{
    struct model *m = &g->model;
    struct bytes payload = {0};
    struct claimed_id id;

    if (m->level_3 && !g->level_4 && (c->type == COMMAND_BET || c->type == COMMAND_WIN) &&
        generator_percent(g, 3)) {
        adopt(g, c);
        return;
    }
    if (!m->level_3 || g->script->seed % 2 == 0 || g->payment == NULL) {
        return;
    }
    struct table_key key = table_key2(g->payment->gateway, g->payment->id);
    const struct unallocated *payment = table_at(&m->unallocated, &key);
    uint32_t epoch = m->epoch - (m->epoch > 0 && generator_percent(g, 15));
    bool claimable = claim_of_command(c, &id);

    if (claimable && generator_percent(g, 85)) {
        c->claim_epoch = epoch;
    } else if (m->epoch == 0) {
        command_init(c);
        write_join(c, &payload, SHARD_HOME);
    } else if (claimable) {
        id.id = generator_percent(g, 50) ? slice_of("contested") : id.id;
        command_init(c);
        write_claim(c, &payload, epoch, generator_percent(g, 50) ? PEER : SHARD_HOME, id);
    } else if (payment->seq > m->level_2_seq && generator_percent(g, 15)) {
        /* Not for older payments: the order of their entries depends on when they were indexed. */
        command_init(c);
        next_step(g, c, payment, &payload);
    }
    if (payload.len > 0) {
        c->payload = generator_bytes(g, payload.base, payload.len);
    }
    bytes_release(&payload);
}
