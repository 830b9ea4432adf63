/* Stores what a dialect must remember beyond the ledger, because a provider's or gateway's later
 * message leaves it out. A payout of free spins names only a grant, a win may name its bet only by
 * a reference, and a refund names only its payment. These rows are replicated, so the later message
 * gets the same outcome whichever node receives it.
 *
 * Each key includes the principal, so the ids of two providers or gateways never collide. No row is
 * ever removed. A put checks nothing and replaces any earlier row, so it is the rules that keep a
 * reference from being bound twice. */
#include "statemachine/state/state_dialect.h"

#include "statemachine/state/state_private.h"
#include "statemachine/types/dialect/foreign_id.h"

struct slice dialect_key(char kind, struct slice principal, struct slice id,
                         char out[static STORE_KEY_MAX])
{
    size_t len = principal.len == 0 ? 1 : put_key_text(out, 1, principal);

    out[0] = kind;
    if (id.len > 0) {
        memcpy(out + len, id.base, id.len);
    }
    return (struct slice){out, len + id.len};
}

static int get(const struct state *s, char kind, struct slice principal, struct slice id,
               struct slice *value, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return layers_get(&s->layers, TABLE_DIALECT, dialect_key(kind, principal, id, key), value,
                      fault);
}

static void put(struct state *s, char kind, struct slice principal, struct slice id)
{
    char key[STORE_KEY_MAX];

    state_put(s, TABLE_DIALECT, dialect_key(kind, principal, id, key));
}

static int decoded(const struct cursor *in, const char *what, struct slice name,
                   struct fault *fault)
{
    return in->failed || in->left > 0 ? state_damaged(fault, what, name) : 1;
}

int state_dialect(const struct state *s, struct slice principal, struct dialect_settings *settings,
                  struct fault *fault)
{
    struct slice value;
    struct cursor in;
    int rc = get(s, 's', principal, slice_of(""), &value, fault);

    if (rc != 1) {
        return rc;
    }
    in = cursor_over(value);
    *settings = dialect_settings_take(&in);
    return decoded(&in, "dialect of", principal, fault);
}

void state_put_dialect(struct state *s, struct slice principal,
                       const struct dialect_settings *settings)
{
    bytes_clear(&s->value);
    dialect_settings_append(&s->value, settings);
    put(s, 's', principal, slice_of(""));
}

struct slice dialect_settings_key(struct slice principal, char out[static STORE_KEY_MAX])
{
    return dialect_key('s', principal, slice_of(""), out);
}

int state_grant(const struct state *s, struct slice provider, struct slice id, struct grant *grant,
                struct fault *fault)
{
    struct slice value;
    struct cursor in;
    int rc = get(s, 'g', provider, id, &value, fault);

    if (rc != 1) {
        return rc;
    }
    in = cursor_over(value);
    *grant = grant_take(&in);
    return decoded(&in, "grant", id, fault);
}

void state_put_grant(struct state *s, struct slice provider, struct slice id,
                     const struct grant *grant)
{
    if (MUTANT(s, MUTANT_FORGET_PAYOUT) && grant->status == GRANT_PAID) {
        return;
    }
    bytes_clear(&s->value);
    grant_append(&s->value, grant);
    put(s, 'g', provider, id);
}

int state_reference(const struct state *s, struct slice provider, struct slice player,
                    struct slice reference, struct slice *bet, struct fault *fault)
{
    char key[STORE_KEY_MAX];

    return layers_get(&s->layers, TABLE_REFERENCE, round_key(provider, player, reference, key), bet,
                      fault);
}

void state_put_reference(struct state *s, struct slice provider, struct slice player,
                         struct slice reference, struct slice bet)
{
    char key[STORE_KEY_MAX];

    layers_put(&s->layers, TABLE_REFERENCE, round_key(provider, player, reference, key), bet);
}

struct slice unallocated_key(struct slice gateway, struct slice id, char out[static STORE_KEY_MAX])
{
    return dialect_key('u', gateway, id, out);
}

int unallocated_decode(struct slice value, struct unallocated *payment, struct fault *fault)
{
    struct cursor in = cursor_over(value);

    *payment = unallocated_take(&in);
    return decoded(&in, "unallocated payment", payment->id, fault);
}

int state_unallocated(const struct state *s, struct slice gateway, struct slice id,
                      struct unallocated *payment, struct fault *fault)
{
    struct slice value;
    int rc = get(s, 'u', gateway, id, &value, fault);

    return rc == 1 ? unallocated_decode(value, payment, fault) : rc;
}

void state_put_unallocated(struct state *s, const struct unallocated *payment)
{
    char key[STORE_KEY_MAX];

    state_partial_index(s, QUEUE_PAYMENTS, unallocated_key(payment->gateway, payment->id, key));
    if (MUTANT(s, MUTANT_ASSIGN_TWICE) && payment->player.len > 0) {
        return;
    }
    bytes_clear(&s->value);
    unallocated_append(&s->value, payment);
    put(s, 'u', payment->gateway, payment->id);
}

int state_capture(const struct state *s, struct slice gateway, struct slice payment,
                  struct slice *encoded, struct fault *fault)
{
    int rc = get(s, 'c', gateway, payment, encoded, fault);

    if (rc != 1) {
        *encoded = slice_of("");
    }
    return rc;
}

void state_put_capture(struct state *s, struct slice gateway, struct slice payment,
                       const struct capture *capture)
{
    bytes_clear(&s->value);
    capture_append(&s->value, capture);
    put(s, 'c', gateway, payment);
}

int state_outcome(const struct state *s, struct slice gateway, struct slice id, struct fault *fault)
{
    return get(s, 'o', gateway, id, &(struct slice){0}, fault);
}

int state_is_replaced(const struct state *s, struct slice gateway, struct slice deposit,
                      struct fault *fault)
{
    char id[ID_MAX + 1];

    return state_outcome(s, gateway, foreign_id_derive(deposit, slice_of("replaced"), id), fault);
}

void state_put_outcome(struct state *s, struct slice gateway, struct slice id)
{
    bytes_clear(&s->value);
    bytes_append_u8(&s->value, 1);
    put(s, 'o', gateway, id);
}
