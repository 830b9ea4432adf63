/* /v1/grants. A provider's payout of free spins may name only the id of those spins. A grant tells
 * the ledger in advance which player and currency that id belongs to. */
#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/shard_choice.h"
#include "api/request/submit.h"
#include "api/v1/dialects/handlers.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/play.h"

static int write_grant(struct exchange *x, struct slice provider, struct slice id)
{
    static const char *const statuses[] = {
        [GRANT_OPEN] = "open", [GRANT_PAID] = "paid", [GRANT_CANCELLED] = "cancelled"};
    const struct query query = {.type = QUERY_GRANT, .principal = provider, .id = id};
    struct ticket *held;
    struct answer answer;
    struct grant grant;
    struct cursor in;

    if (reads_ask(x, TICKET_QUERY, &query, &held, &answer) != 0) {
        return -1;
    }
    in = cursor_of(answer.payload.base, answer.payload.len);
    grant = grant_take(&in);
    if (!in.failed) {
        writer_open_map(&x->w);
        writer_put_text(&x->w, "id", id);
        writer_put_text(&x->w, "provider", provider);
        writer_put_text(&x->w, "player", grant.player);
        writer_put_text(&x->w, "currency", grant.currency);
        writer_put_given(&x->w, "game", grant.game);
        writer_put_string(&x->w, "status", statuses[grant.status]);
        writer_put_given(&x->w, "transaction", grant.transaction);
        writer_close_map(&x->w);
    }
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "The grant is malformed.") : 0;
}

static int change_grant(struct exchange *x, struct command *c)
{
    if (commands_apply(x, c) != 0) {
        return -1;
    }
    return write_grant(x, c->principal, c->id);
}

int handle_grant_create(struct exchange *x)
{
    static const struct field fields[] = {
        {"id", FIELD_SKIP, 0, true},
        {"provider", FIELD_ID, offsetof(struct command, principal), true},
        {"player", FIELD_LONG_ID, offsetof(struct command, player), true},
        {"currency", FIELD_ID, offsetof(struct command, currency), true},
        {"game", FIELD_LONG_ID, offsetof(struct command, game), false},
    };
    struct command c = {.type = COMMAND_GRANT};
    char id[ID_MAX + 1];

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &c, &x->problem) != 0) {
        return -1;
    }
    c.id = foreign_id(value_text(value_get(x->tree.root, "id")), id);
    if (c.id.len == 0) {
        return field_wrong(&fields[0], "a string that is not empty", &x->problem);
    }
    x->status = 201;
    return change_grant(x, &c);
}

/* Reads the parameter `provider`. The optional `player` selects the shard, in case two shards have
 * a grant with this id. */
static int read_provider(struct exchange *x, char provider[static ID_MAX + 1])
{
    char player[ID_MAX + 1] = "";
    const struct parameter parameters[] = {{"provider", PARAMETER_ID, provider},
                                           {"player", PARAMETER_LONG_ID, player}};

    provider[0] = '\0';
    if (parameters_read(x, parameters, 2) != 0) {
        return -1;
    }
    return provider[0] != '\0'
               ? routing_follow_player(x, slice_of(player))
               : problem_set(&x->problem, PROBLEM_MALFORMED, "missing parameter: provider");
}

int handle_grant(struct exchange *x)
{
    char provider[ID_MAX + 1];

    if (read_provider(x, provider) != 0) {
        return -1;
    }
    return write_grant(x, slice_of(provider), slice_of(x->ids[0]));
}

int handle_grant_cancel(struct exchange *x)
{
    struct command c = {.type = COMMAND_GRANT, .id = slice_of(x->ids[0]), .disabled = true};
    char provider[ID_MAX + 1];

    if (read_provider(x, provider) != 0) {
        return -1;
    }
    c.principal = slice_of(provider);
    return change_grant(x, &c);
}
