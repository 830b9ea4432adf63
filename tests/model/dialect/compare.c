/* Compares grants and unallocated payments with the model. */
#include "tests/model/compare.h"

#include "tests/model/shard/rules.h"

/* Both append nothing for an object that does not exist. */
static void encode_grant(struct model *m, const void *object, struct bytes *out)
{
    const struct grant *grant = object;

    (void)m;
    if (grant->player.len > 0) {
        grant_append(out, grant);
    }
}

static void encode_payment(struct model *m, const void *object, struct bytes *out)
{
    struct unallocated payment = *(const struct unallocated *)object;

    if (payment.seq != 0 && model_handover(m, &payment)->state != HANDOVER_SENT) {
        payment = model_shown_payment(m, &payment);
        unallocated_append(out, &payment);
    }
}

bool compare_dialects(struct engine *e, struct model *m, struct bytes *bytes)
{
    const struct {
        const char *name;
        const struct table *table;
        enum query_type query;
        void (*encode)(struct model *m, const void *object, struct bytes *out);
    } kinds[] = {{"grant", &m->grants, QUERY_GRANT, encode_grant},
                 {"unallocated payment", &m->unallocated, QUERY_UNALLOCATED, encode_payment}};

    for (size_t k = 0; k < sizeof kinds / sizeof *kinds; k++) {
        for (size_t i = 0; i < kinds[k].table->n; i++) {
            const struct table_entry *entry = kinds[k].table->list[i];
            struct query q = {.type = kinds[k].query,
                              .principal = table_part(entry, 0),
                              .id = table_part(entry, 1)};
            struct answer a;

            if (engine_ask(e, &q, &a, bytes) != 0) {
                return false;
            }
            bytes_clear(&m->scratch);
            kinds[k].encode(m, entry->object, &m->scratch);
            if (!slice_equal(a.payload,
                             (struct slice){(const char *)m->scratch.base, m->scratch.len})) {
                fault_set(&e->f.fault, "%s %s differs", kinds[k].name, q.id.base);
                return false;
            }
        }
    }
    return true;
}
