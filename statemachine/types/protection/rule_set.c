/* The data type of a rule set: one jurisdiction's player protection; rule_set.h has the contract.
 *
 * Two sets of terms are combined field by field, so the terms that apply during a change may be
 * those of neither set. The wait for looser terms is the cooling-off period that was in force
 * before the change, and not the new set's. If a player moves from a set with 7 days to a set with
 * 1 day, the stricter terms stay for 7 days. A further move to looser terms within those days
 * starts the wait again (features/protection/rule_sets.c).
 *
 * The former terms end by ledger time, without any write. A rule must therefore use
 * protection_terms_at, and not read `terms` directly. */
#include "statemachine/types/protection/rule_set.h"

#include <sys/param.h>

#include "statemachine/types/texts.h"

enum { CONFIRM_INCREASE = 1, RETURN_ON_REQUEST = 2, NO_EXPIRY = 4, TERMS_FLAGS = 7 };

static uint8_t flags_of(struct terms t)
{
    return (uint8_t)((t.confirm_increase ? CONFIRM_INCREASE : 0) |
                     (t.return_on_request ? RETURN_ON_REQUEST : 0) |
                     (t.withdrawals_no_expiry ? NO_EXPIRY : 0));
}

struct terms terms_strictest(struct terms a, struct terms b)
{
    return (struct terms){
        .cooling_off_s = MAX(a.cooling_off_s, b.cooling_off_s),
        .return_wait_s = MAX(a.return_wait_s, b.return_wait_s),
        .max_wagering = MIN(a.max_wagering, b.max_wagering),
        .confirm_increase = a.confirm_increase || b.confirm_increase,
        .return_on_request = a.return_on_request || b.return_on_request,
        .withdrawals_no_expiry = a.withdrawals_no_expiry || b.withdrawals_no_expiry,
    };
}

bool terms_equal(struct terms a, struct terms b)
{
    return a.cooling_off_s == b.cooling_off_s && a.return_wait_s == b.return_wait_s &&
           a.max_wagering == b.max_wagering && flags_of(a) == flags_of(b);
}

void terms_append(struct bytes *out, struct terms terms)
{
    bytes_append_u32(out, terms.cooling_off_s);
    bytes_append_u32(out, terms.return_wait_s);
    bytes_append_u32(out, terms.max_wagering);
    bytes_append_u8(out, flags_of(terms));
}

struct terms terms_take(struct cursor *in)
{
    struct terms t = {.cooling_off_s = cursor_u32(in)};

    t.return_wait_s = cursor_u32(in);
    t.max_wagering = cursor_u32(in);
    uint8_t flags = cursor_u8(in);

    t.confirm_increase = (flags & CONFIRM_INCREASE) != 0;
    t.return_on_request = (flags & RETURN_ON_REQUEST) != 0;
    t.withdrawals_no_expiry = (flags & NO_EXPIRY) != 0;
    in->failed |= flags > TERMS_FLAGS || t.cooling_off_s > TERMS_WAIT_S_MAX ||
                  t.return_wait_s > (t.return_on_request ? TERMS_WAIT_S_MAX : 0) ||
                  (t.max_wagering > TERMS_WAGERING_MAX && t.max_wagering != TERMS_ANY_WAGERING);
    return t;
}

bool terms_decode(struct slice encoded, struct terms *terms)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    *terms = terms_take(&in);
    return !in.failed && in.left == 0;
}

void rule_set_append(struct bytes *out, const struct rule_set *set)
{
    bytes_append_u64(out, set->origin);
    terms_append(out, set->terms);
    for (const struct limit_change *l = set->limits; l < set->limits + set->n_limits; l++) {
        bytes_append_u8(out, (uint8_t)l->kind);
        bytes_append_u8(out, (uint8_t)l->period);
        text_append(out, l->currency);
        bytes_append_u8(out, l->amount.after_point);
        bytes_append_u64(out, (uint64_t)l->amount.digits);
    }
}

static struct limit_change take_default(struct cursor *in)
{
    struct limit_change l = {.kind = cursor_u8(in), .set_by = SET_BY_RULE_SET};

    l.period = cursor_u8(in);
    l.currency = text_take_id(in);
    l.amount.after_point = cursor_u8(in);
    l.amount.digits = (int64_t)cursor_u64(in);
    in->failed |= l.kind >= LIMIT_KINDS || l.period >= LIMIT_PERIODS || l.currency.len == 0 ||
                  l.amount.after_point > SCALE_MAX || l.amount.digits < 0;
    return l;
}

bool rule_set_decode(struct slice row, struct rule_set *set)
{
    struct cursor in = cursor_of(row.base, row.len);

    set->origin = cursor_u64(&in);
    set->terms = terms_take(&in);
    set->n_limits = 0;
    while (in.left > 0 && !in.failed && set->n_limits < DEFAULT_LIMITS_MAX) {
        set->limits[set->n_limits++] = take_default(&in);
    }
    return !in.failed && in.left == 0;
}

struct terms protection_terms_at(const struct protection *p, uint64_t clock_ms)
{
    return p->former_until_ms > clock_ms ? terms_strictest(p->terms, p->former) : p->terms;
}

void protection_append(struct bytes *out, const struct protection *p)
{
    text_append(out, p->rule_set);
    terms_append(out, p->terms);
    terms_append(out, p->former);
    bytes_append_u64(out, p->former_until_ms);
    bytes_append_u64(out, p->exclusion.until_ms);
    bytes_append_u32(out, p->exclusion.return_wait_s);
    bytes_append_u8(out, p->exclusion.on_request);
}

struct protection protection_take(struct cursor *in)
{
    struct protection p = {.rule_set = text_take_id(in)};

    p.terms = terms_take(in);
    p.former = terms_take(in);
    p.former_until_ms = cursor_u64(in);
    p.exclusion.until_ms = cursor_u64(in);
    p.exclusion.return_wait_s = cursor_u32(in);
    p.exclusion.on_request = cursor_u8(in) != 0;
    return p;
}

bool rule_set_command_valid(const struct command *c)
{
    bool creates = c->type == COMMAND_RULE_SET_CREATE, copies = (c->sets & SET_TIGHTEN_ONLY) != 0;

    for (const struct limit_change *l = c->limits; l < c->limits + c->n_limits; l++) {
        if (creates ? l->none || l->set_by != SET_BY_PLAYER
                    : l->set_by == SET_BY_RULE_SET && !copies) {
            return false;
        }
    }
    if (creates ? c->n_limits > DEFAULT_LIMITS_MAX : c->payload.len > 0 && !copies) {
        return false;
    }
    return c->payload.len == 0 || terms_decode(c->payload, &(struct terms){0});
}
