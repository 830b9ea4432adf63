/* Serves stops, the ceilings of a currency, and the providers' losses of the day. */
#include "api/request/parameters.h"
#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "statemachine/types/stops/stop.h"

#define AT(member) offsetof(struct command, member)

/* A field that is absent or null changes nothing. The word "none" removes the ceiling. */
static int read_ceiling(struct exchange *x, const char *name, uint32_t bit, struct command *c,
                        struct limit_change *ceiling, uint8_t *n)
{
    const struct value *value = value_get(x->tree.root, name);

    if (value == NULL) {
        return 0;
    }
    c->sets |= bit;
    if (slice_is(value_text(value), "none")) {
        return 0;
    }
    *ceiling = (struct limit_change){.currency = c->name};
    *n = 1;
    return field_read_amount(&(struct field){name, .kind = FIELD_AMOUNT_OR_ZERO}, value,
                             &ceiling->amount, &x->problem);
}

int handle_currency_update(struct exchange *x)
{
    static const struct field fields[] = {{"max_win", .kind = FIELD_SKIP},
                                          {"max_loss", .kind = FIELD_SKIP}};
    struct command c = {COMMAND_CURRENCY_UPDATE, .name = slice_of(x->ids[0])};

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &c, &x->problem) != 0 ||
        read_ceiling(x, "max_win", SET_MAX_WINS, &c, c.max_wins, &c.n_max_wins) != 0 ||
        read_ceiling(x, "max_loss", SET_MAX_LOSSES, &c, c.max_losses, &c.n_max_losses) != 0) {
        return -1;
    }
    if (c.sets == 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "expected max_win or max_loss");
    }
    return commands_apply(x, &c) != 0 ? -1 : handle_currency(x);
}

static void write_stop(struct writer *w, const struct stop *stop)
{
    writer_open_map(w);
    writer_put_text(w, "id", stop->id);
    writer_put_string(w, "what", stop_what_name(stop->what));
    writer_put_given(w, stop->what == STOP_PAYOUTS ? "gateway" : "provider", stop->principal);
    writer_put_given(w, "game", stop->game);
    writer_put_text(w, "reason", stop->reason);
    writer_put_text(w, "by", stop->by);
    render_put_time(w, "since", stop->since_ms);
    writer_close_map(w);
}

/* Every route answers with all active stops, so whoever lifts one sees what is still stopped. */
static int write_stops(struct exchange *x, enum ticket_kind kind)
{
    struct ticket *held;
    struct answer a;

    if (reads_ask(x, kind, &(struct query){.type = QUERY_STOPS}, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    writer_open_map(&x->w);
    writer_key(&x->w, "stops");
    writer_open_list(&x->w);
    while (in.left > 0 && !in.failed) {
        const struct stop stop = stop_take(&in);

        write_stop(&x->w, &stop);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A stop is malformed.") : 0;
}

int handle_stop_list(struct exchange *x)
{
    enum ticket_kind kind = TICKET_QUERY;

    return reads_consistency(x, &kind) != 0 ? -1 : write_stops(x, kind);
}

/* A forgotten field must not stop the whole casino, so that takes `all`. */
int handle_stop_set(struct exchange *x)
{
    struct request {
        struct command c;
        struct slice provider, gateway;
        bool all;
    } r = {.c.type = COMMAND_STOP_SET};
    static const struct field fields[] = {
        {"what", FIELD_ID, AT(category), true},
        {"provider", FIELD_ID, offsetof(struct request, provider), false},
        {"gateway", FIELD_ID, offsetof(struct request, gateway), false},
        {"all", FIELD_BOOL, offsetof(struct request, all), false},
        {"game", FIELD_LONG_ID, AT(game), false},
        {"reason", FIELD_REASON, AT(reason), true},
    };
    enum stop_what what;

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &r, &x->problem) != 0) {
        return -1;
    }
    if (stop_what_parse(r.c.category, &what) != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "what: expected bets, wins or payouts");
    }
    r.c.name = what == STOP_PAYOUTS ? r.gateway : r.provider;
    if (r.provider.len + r.gateway.len != r.c.name.len || r.all == (r.c.name.len > 0)) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "give either %s or all",
                           what == STOP_PAYOUTS ? "gateway" : "provider");
    }
    if (r.c.game.len > 0 && r.provider.len == 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "game: give its provider too");
    }
    return commands_apply(x, &r.c) != 0 ? -1 : write_stops(x, TICKET_QUERY);
}

int handle_stop_lift(struct exchange *x)
{
    static const struct field fields[] = {{"reason", FIELD_REASON, AT(reason), false}};
    struct command c = {COMMAND_STOP_LIFT, .id = slice_of(x->ids[0])};

    if (x->tree.root != NULL &&
        fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &c, &x->problem) != 0) {
        return -1;
    }
    return commands_apply(x, &c) != 0 ? -1 : write_stops(x, TICKET_QUERY);
}

int handle_loss_list(struct exchange *x)
{
    enum ticket_kind kind = TICKET_QUERY;
    struct ticket *held;
    struct answer a;

    if (reads_consistency(x, &kind) != 0 ||
        reads_ask(x, kind, &(struct query){.type = QUERY_LOSSES}, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    writer_open_map(&x->w);
    writer_key(&x->w, "losses");
    writer_open_list(&x->w);
    while (in.left > 0) {
        const struct provider_loss loss = loss_take(&in);

        if (in.failed) {
            break;
        }
        writer_open_map(&x->w);
        writer_put_text(&x->w, "provider", loss.provider);
        writer_put_text(&x->w, "currency", loss.currency);
        render_put_money(&x->w, "loss", loss.loss_minor, loss.scale);
        render_ceilings(&x->w, loss.ceilings, loss.scale);
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A loss is malformed.") : 0;
}
