/* The paged lists: GET /v1/players, /providers, /sessions and so on. */
#include <stdio.h>

#include "api/v1/bonus/render_bonus.h"
#include "api/v1/listing.h"
#include "api/v1/lookups/handlers.h"
#include "api/v1/player_view.h"
#include "api/v1/render.h"

enum { STATES_MAX = 6 };

struct list_spec {
    const char *member;
    enum list_kind kind;
    listing_visit_fn *write;
    unsigned filters;                       /* a list without any takes `prefix` */
    enum item_state states[STATES_MAX + 1]; /* the values of `status`, ended by ITEM_NONE */
    enum item_state default_state;
};

static int read_status(struct listing *l, const struct list_spec *spec, const char *status)
{
    char expected[STATES_MAX * 16] = "";
    size_t len = 0;

    if (status[0] == '\0' || strcmp(status, "all") == 0) {
        l->query.list.state = status[0] == '\0' ? spec->default_state : ITEM_NONE;
        return 0;
    }
    for (const enum item_state *state = spec->states; *state != ITEM_NONE; state++) {
        if (strcmp(status, item_state_name(*state)) == 0) {
            l->query.list.state = *state;
            return 0;
        }
        len += (size_t)snprintf(expected + len, sizeof expected - len, "%s, ",
                                item_state_name(*state));
    }
    return problem_set(&l->x->problem, PROBLEM_MALFORMED, "status: expected one of %sall",
                       expected);
}

static int handle_list(struct exchange *x, const struct list_spec *spec)
{
    char after[PARAMETER_TEXT_MAX + 1] = "", status[PARAMETER_TEXT_MAX + 1] = "";
    char prefix[PARAMETER_TEXT_MAX + 1] = "";
    struct listing l;
    const struct parameter parameters[] = {
        {"limit", PARAMETER_LIMIT, &l.query.limit},
        {"after", PARAMETER_TEXT, after},
        {"next", PARAMETER_TEXT, after},
        {"status", PARAMETER_TEXT, status},
        {"prefix", PARAMETER_TEXT, prefix},
    };
    size_t n = sizeof parameters / sizeof *parameters;

    listing_init(&l, x, spec->kind);
    if (listing_parameters(&l, spec->filters, parameters, spec->filters == 0 ? n : n - 1) != 0 ||
        read_status(&l, spec, status) != 0) {
        return -1;
    }
    l.query.list.prefix = slice_of(prefix);
    if (l.query.list.prefix.len > ID_MAX) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "prefix: expected at most %d bytes",
                           ID_MAX);
    }
    writer_open_map(&x->w);
    if (listing_resume(&l, after) != 0 || listing_write_page(&l, spec->member, spec->write) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

static void write_principal(struct listing *l, const struct listed *listed)
{
    writer_open_map(&l->x->w);
    render_principal(&l->x->w, listed->item.name, listed->answer);
    writer_close_map(&l->x->w);
}

static void write_currency(struct listing *l, const struct listed *listed)
{
    writer_open_map(&l->x->w);
    writer_put_text(&l->x->w, "code", listed->item.name);
    writer_put_u64(&l->x->w, "scale", listed->answer->scale);
    writer_close_map(&l->x->w);
}

static void write_rule_set(struct listing *l, const struct listed *listed)
{
    render_rule_set(&l->x->w, listed->item.name, listed->answer->payload);
}

static void write_weights(struct listing *l, const struct listed *listed)
{
    render_weights(&l->x->w, listed->item.name, listed->answer->payload);
}

static void write_session(struct listing *l, const struct listed *listed)
{
    writer_open_map(&l->x->w);
    render_session(&l->x->w, &listed->answer->session);
    writer_put_string(&l->x->w, "state", item_state_name(listed->item.state));
    writer_close_map(&l->x->w);
}

int handle_player_list(struct exchange *x)
{
    static const struct list_spec spec = {"players", LIST_PLAYERS, listing_write_player,
                                          .states = {ITEM_ACTIVE, ITEM_BLOCKED, ITEM_SELF_EXCLUDED,
                                                     ITEM_CLOSED, ITEM_FROZEN,
                                                     ITEM_CLOSED_WITH_FUNDS}};

    return handle_list(x, &spec);
}

int handle_provider_list(struct exchange *x)
{
    static const struct list_spec spec = {"providers", LIST_PROVIDERS, write_principal,
                                          .states = {ITEM_ACTIVE, ITEM_DISABLED}};

    return handle_list(x, &spec);
}

int handle_gateway_list(struct exchange *x)
{
    static const struct list_spec spec = {"gateways", LIST_GATEWAYS, write_principal,
                                          .states = {ITEM_ACTIVE, ITEM_DISABLED}};

    return handle_list(x, &spec);
}

int handle_currency_list(struct exchange *x)
{
    static const struct list_spec spec = {"currencies", LIST_CURRENCIES, .write = write_currency};

    return handle_list(x, &spec);
}

int handle_rule_set_list(struct exchange *x)
{
    static const struct list_spec spec = {"rule_sets", LIST_RULE_SETS, .write = write_rule_set};

    return handle_list(x, &spec);
}

int handle_weights_list(struct exchange *x)
{
    static const struct list_spec spec = {"game_weights", LIST_WEIGHTS, .write = write_weights};

    return handle_list(x, &spec);
}

int handle_session_list(struct exchange *x)
{
    static const struct list_spec spec = {"sessions", LIST_SESSIONS, write_session,
                                          BY_PLAYER | BY_PROVIDER,
                                          .states = {ITEM_ACTIVE, ITEM_CLOSED, ITEM_EXPIRED}};

    return handle_list(x, &spec);
}

int handle_withdrawal_list(struct exchange *x)
{
    static const struct list_spec spec = {
        "withdrawals", LIST_WITHDRAWALS, listing_write_entry, BY_PLAYER | BY_GATEWAY,
        .states = {ITEM_PENDING, ITEM_CONFIRMED, ITEM_CANCELLED, ITEM_EXPIRED}};

    return handle_list(x, &spec);
}

int handle_held_win_list(struct exchange *x)
{
    static const struct list_spec spec = {"wins",
                                          LIST_HELD_WINS,
                                          listing_write_entry,
                                          BY_PLAYER | BY_PROVIDER,
                                          .states = {ITEM_HELD, ITEM_RELEASED, ITEM_VOIDED},
                                          .default_state = ITEM_HELD};

    return handle_list(x, &spec);
}
