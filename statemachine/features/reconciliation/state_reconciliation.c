/* Stores saved reconciliations (types/staff/reconciliation.h).
 *
 * A save can take several commands, and must not show until it is whole. So its differences are
 * staged first, and only state_publish_reconciliation writes the summary and the number by which
 * lists find it. Each difference has its own row, so that resolving one difference rewrites no
 * other. The count of bytes stored today reads as zero on any other UTC day, so no command has
 * to reset it.
 *
 * No row is ever removed, so a saved reconciliation stays in the store for good, and abandoning a
 * save frees no space. state_reconciliation also finds a reconciliation that is only staged, so a
 * reader must check that the save has finished. */
#include "statemachine/features/reconciliation/state_reconciliation.h"

#include "statemachine/state/state_private.h"

static const char totals_key[] = "t";

static struct slice key_of(char kind, struct slice id, char out[static STORE_KEY_MAX])
{
    out[0] = kind;
    return (struct slice){out, put_key_text(out, 1, id)};
}

static struct slice difference_key(struct slice id, unsigned number, char out[static STORE_KEY_MAX])
{
    size_t len = key_of('d', id, out).len;

    memcpy(out + len, &(uint16_t){htobe16((uint16_t)number)}, 2);
    return (struct slice){out, len + 2};
}

static struct slice number_key(uint64_t number, char out[static STORE_KEY_MAX])
{
    out[0] = 'n';
    memcpy(out + 1, &(uint64_t){htobe64(number)}, 8);
    return (struct slice){out, 1 + 8};
}

static int check_intact(bool intact, struct fault *fault)
{
    return intact ? 0 : state_damaged(fault, "table", slice_of("reconciliation"));
}

static int check_read(const struct cursor *in, struct fault *fault)
{
    return check_intact(!in->failed && in->left == 0, fault);
}

static int require(const struct state *s, struct slice key, struct slice *value,
                   struct fault *fault)
{
    int rc = layers_get(&s->layers, TABLE_RECONCILIATION, key, value, fault);

    return rc < 0 ? -1 : check_intact(rc == 1, fault);
}

int state_reconciliation(const struct state *s, struct slice id, struct reconciliation *r,
                         struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_RECONCILIATION, key_of('r', id, key), &value, fault);

    *r = (struct reconciliation){.id = id};
    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    *r = reconciliation_take(&in);
    in.failed |= !slice_equal(r->id, id);
    r->id = id;
    return check_read(&in, fault) != 0 ? -1 : 1;
}

void state_put_reconciliation(struct state *s, const struct reconciliation *r)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    reconciliation_append(&s->value, r);
    state_put(s, TABLE_RECONCILIATION, key_of('r', r->id, key));
}

void state_publish_reconciliation(struct state *s, const struct reconciliation *r,
                                  struct slice summary)
{
    char key[STORE_KEY_MAX];

    state_put_reconciliation(s, r);
    layers_put(&s->layers, TABLE_RECONCILIATION, key_of('s', r->id, key), summary);
    layers_put(&s->layers, TABLE_RECONCILIATION, number_key(r->number, key), r->id);
}

int state_reconciliation_at(const struct state *s, uint64_t number, struct reconciliation *r,
                            struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice id;

    if (require(s, number_key(number, key), &id, fault) != 0 ||
        check_intact(id_valid(id), fault) != 0 || state_reconciliation(s, id, r, fault) < 0) {
        return -1;
    }
    return check_intact(r->number == number, fault);
}

int state_reconciliation_summary(const struct state *s, struct slice id, struct slice *summary,
                                 struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return require(s, key_of('s', id, key), summary, fault);
}

int state_difference(const struct state *s, struct slice id, unsigned number,
                     struct saved_difference *d, struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct slice value;

    if (require(s, difference_key(id, number, key), &value, fault) != 0) {
        return -1;
    }
    struct cursor in = cursor_over(value);

    *d = saved_difference_take(&in);
    return check_read(&in, fault);
}

void state_put_difference(struct state *s, struct slice id, unsigned number,
                          const struct saved_difference *d)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    saved_difference_append(&s->value, d);
    state_put(s, TABLE_RECONCILIATION, difference_key(id, number, key));
}

int state_reconciliation_totals(const struct state *s, struct reconciliation_totals *t,
                                struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_RECONCILIATION, slice_of(totals_key), &value, fault);

    *t = (struct reconciliation_totals){0};
    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    t->last = cursor_u64(&in);
    t->bytes_today = cursor_u64(&in);
    if (cursor_u32(&in) != s->clock_ms / MS_PER_DAY) {
        t->bytes_today = 0;
    }
    return check_read(&in, fault);
}

void state_put_reconciliation_totals(struct state *s, const struct reconciliation_totals *t)
{
    bytes_clear(&s->value);
    bytes_append_u64(&s->value, t->last);
    bytes_append_u64(&s->value, t->bytes_today);
    bytes_append_u32(&s->value, (uint32_t)(s->clock_ms / MS_PER_DAY));
    state_put(s, TABLE_RECONCILIATION, slice_of(totals_key));
}
