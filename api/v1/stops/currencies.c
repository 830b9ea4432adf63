/* Creates and shows a currency, and sets its ceilings (statemachine/types/stops/ceilings.h). */
#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "api/v1/similar_name.h"
#include "api/v1/stops/handlers.h"
#include "statemachine/base/count.h"

#define CEILING_FIELDS                                                                             \
    {"max_win", .kind = FIELD_SKIP},                                                               \
    {                                                                                              \
        "max_loss", .kind = FIELD_SKIP                                                             \
    }

/* Leaves *n at 0 if the field is absent, or the word "none". */
static int read_ceiling(struct exchange *x, struct field field, struct slice code,
                        struct limit_change *ceiling, uint8_t *n)
{
    const struct value *value = value_get(x->tree.root, field.name);

    if (value == NULL || slice_is(value_text(value), "none")) {
        return 0;
    }
    *ceiling = (struct limit_change){.currency = code};
    *n = 1;
    return field_read_amount(&field, value, &ceiling->amount, &x->problem);
}

static int read_ceilings(struct exchange *x, struct command *c)
{
    const struct field max_win = {"max_win", .kind = FIELD_AMOUNT_OR_ZERO};
    const struct field max_loss = {"max_loss", .kind = FIELD_AMOUNT};

    return read_ceiling(x, max_win, c->name, c->max_wins, &c->n_max_wins) != 0
               ? -1
               : read_ceiling(x, max_loss, c->name, c->max_losses, &c->n_max_losses);
}

/* Leaves the map open. */
static void write_currency(struct exchange *x, struct slice code, uint8_t scale,
                           struct ceilings ceilings)
{
    writer_open_map(&x->w);
    writer_put_text(&x->w, "code", code);
    writer_put_u64(&x->w, "scale", scale);
    render_ceilings(&x->w, ceilings, scale);
}

static int read_and_write(struct exchange *x, enum ticket_kind kind, struct slice code)
{
    struct ticket *held;
    struct answer a;

    if (reads_ask(x, kind, &(struct query){QUERY_CURRENCY, .name = code}, &held, &a) != 0) {
        return -1;
    }
    write_currency(x, code, a.scale, a.ceilings);
    ticket_release(held);
    return 0;
}

/* The ledger has accepted the amount at this scale. */
static int64_t ceiling_minor(const struct limit_change *ceiling, uint8_t n, uint8_t scale)
{
    int64_t minor;

    return n > 0 && decimal_to_minor(ceiling->amount, scale, &minor) == 0 ? minor : CEILING_NONE;
}

int handle_currency_create(struct exchange *x)
{
    static const struct field fields[] = {
        {"code", FIELD_ID, offsetof(struct command, name), true},
        {"scale", FIELD_SCALE, offsetof(struct command, scale), false},
        CEILING_FIELDS,
    };
    struct command c = {.type = COMMAND_CURRENCY_CREATE, .scale = SCALE_DEFAULT};

    if (fields_read(x->tree.root, fields, COUNT(fields), &c, &x->problem) != 0) {
        return -1;
    }
    if (c.name.len > CURRENCY_CODE_MAX) {
        return problem_set(&x->problem, PROBLEM_BAD_ID,
                           "a currency's code has at most %d characters", CURRENCY_CODE_MAX);
    }
    if (read_ceilings(x, &c) != 0 || commands_apply(x, &c) != 0) {
        return -1;
    }
    x->status = 201;
    write_currency(x, c.name, c.scale,
                   (struct ceilings){ceiling_minor(c.max_wins, c.n_max_wins, c.scale),
                                     ceiling_minor(c.max_losses, c.n_max_losses, c.scale)});
    similar_name_warn(x, QUERY_CURRENCY, c.name);
    writer_close_map(&x->w);
    return 0;
}

int handle_currency(struct exchange *x)
{
    enum ticket_kind kind = TICKET_QUERY;

    if (reads_consistency(x, &kind) != 0 || read_and_write(x, kind, slice_of(x->ids[0])) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

int handle_currency_update(struct exchange *x)
{
    static const struct field fields[] = {CEILING_FIELDS};
    struct command c = {COMMAND_CURRENCY_UPDATE, .name = slice_of(x->ids[0])};

    if (fields_read(x->tree.root, fields, COUNT(fields), &c, &x->problem) != 0 ||
        read_ceilings(x, &c) != 0) {
        return -1;
    }
    c.sets |= value_get(x->tree.root, "max_win") != NULL ? SET_MAX_WINS : 0U;
    c.sets |= value_get(x->tree.root, "max_loss") != NULL ? SET_MAX_LOSSES : 0U;
    if (c.sets == 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "expected max_win or max_loss");
    }
    if (commands_apply(x, &c) != 0 || read_and_write(x, TICKET_QUERY, c.name) != 0) {
        return -1;
    }
    routing_put_applied(x);
    writer_close_map(&x->w);
    return 0;
}
