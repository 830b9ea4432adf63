/* Reads and writes a key's `scopes`, `allowance` and `expires_at`; key_rights.h has the contract.
 *
 * An update must be able to change one right and leave the others alone, so a request can say three
 * things about each right. An absent member leaves the right as it is, null lifts the restriction,
 * and a value sets it. A generated client may send null for every member that its caller has not
 * set, so the update of a key (api/v1/operators.c) ignores the nulls that seem to be of that kind.
 * If the update has the list `clear`, only the restrictions in that list are lifted.
 *
 * An empty list is a restriction, and so the opposite of null: it grants no scope, or allows no
 * amount without an approval. An unknown scope fails the request, so that a typing error cannot
 * give a key other rights than were meant.
 *
 * A list replaces the whole right, and is not added to it. An allowance that lists only 500 EUR
 * allows nothing in any other currency without an approval. This file checks only the form; whether
 * a currency exists, and whether the key's role may have these rights, is decided later. */
#include "api/v1/staff/key_rights.h"

#include "api/request/fields.h"
#include "api/v1/render.h"

static int read_scopes(const struct value *list, struct rights *r, struct problem *problem)
{
    bool valid = value_is(list, VALUE_LIST);

    r->scoped = true;
    for (const struct value *v = value_first(list); valid && v != NULL; v = v->next) {
        enum staff_scope scope = 0;

        valid = scope_parse(value_text(v), &scope) == 0;
        r->scopes |= (uint16_t)scope;
    }
    return valid ? 0
                 : problem_set(problem, PROBLEM_MALFORMED,
                               "scopes: expected a list of read, players, sessions, payments, "
                               "disputes, corrections, bonuses, imports, approve and compliance");
}

static int read_allowance(const struct value *list, struct rights *r, struct problem *problem)
{
    static const struct field fields[] = {
        {"currency", FIELD_ID, offsetof(struct limit_change, currency), true},
        {"amount", FIELD_AMOUNT_OR_ZERO, offsetof(struct limit_change, amount), true},
    };
    bool valid = value_is(list, VALUE_LIST);

    r->limited = true;
    for (const struct value *v = value_first(list); valid && v != NULL; v = v->next) {
        struct limit_change item = {0};

        valid = value_is(v, VALUE_MAP);
        if (valid && fields_read(v, fields, sizeof fields / sizeof *fields, &item, problem) != 0) {
            return -1;
        }
        valid = valid && rights_allow(r, item.currency, item.amount) == 0;
    }
    return valid ? 0
                 : problem_set(problem, PROBLEM_MALFORMED,
                               "allowance: expected a list of at most %d objects with a currency "
                               "code and an amount, each currency once",
                               ALLOWANCES_MAX);
}

static int read_expiry(const struct value *time, struct rights *r, struct problem *problem)
{
    static const struct field field = {"expires_at", FIELD_TIME, 0, false};

    return field_read_time(&field, time, &r->expires_at_ms, problem);
}

int key_rights_read(const struct value *object, struct rights *r, uint32_t *sets,
                    struct problem *problem)
{
    static const struct {
        const char *name;
        uint32_t bit;
        int (*read)(const struct value *value, struct rights *r, struct problem *problem);
    } parts[] = {
        {"scopes", SET_SCOPES, read_scopes},
        {"allowance", SET_ALLOWANCE, read_allowance},
        {"expires_at", SET_EXPIRY, read_expiry},
    };

    *r = (struct rights){0};
    *sets = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        const struct value *value = value_get(object, parts[i].name);

        if (value == NULL) {
            continue;
        }
        *sets |= parts[i].bit;
        if (parts[i].read(value, r, problem) != 0) {
            return -1;
        }
    }
    return 0;
}

static void write_allowance(struct writer *w, const struct rights *r)
{
    writer_key(w, "allowance");
    writer_open_list(w);
    for (const struct allowance *a = r->allowances; a < r->allowances + r->n_allowances; a++) {
        char amount[AMOUNT_TEXT_MAX];

        money_format(a->amount.digits, a->amount.after_point, amount);
        writer_open_map(w);
        writer_put_string(w, "currency", a->currency);
        writer_put_string(w, "amount", amount);
        writer_close_map(w);
    }
    writer_close_list(w);
}

void key_rights_write(struct writer *w, const struct rights *r)
{
    if (r->scoped) {
        writer_key(w, "scopes");
        writer_open_list(w);
        for (unsigned left = r->scopes; left != 0; left &= left - 1) {
            writer_text(w, slice_of(scope_name(left & -left)));
        }
        writer_close_list(w);
    }
    if (r->service) {
        writer_put_bool(w, "service", true);
    }
    if (r->limited) {
        write_allowance(w, r);
    }
    if (r->expires_at_ms != 0) {
        render_put_time(w, "expires_at", r->expires_at_ms);
    }
}
