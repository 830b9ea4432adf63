/* GET /v1/search and GET /v1/whoami: where a back-office client starts. */
#include "api/v1/office/listing.h"
#include "api/v1/office/office.h"
#include "api/v1/render.h"
#include "statemachine/types/dialect/foreign_id.h"

enum { SEARCH_LIMIT_DEFAULT = 20 };

static void write_round(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;
    struct writer *w = &l->x->w;

    writer_open_map(w);
    writer_put_text(w, "round", l->query.list.round);
    writer_put_text(w, "provider", r->principal);
    writer_put_text(w, "player", r->player);
    writer_put_text(w, "currency", r->currency);
    writer_put_given(w, "game", r->game);
    writer_put_string(w, "state", item_state_name(listed->item.state));
    listing_put_lifecycle(w, listed->item.round_lifecycle);
    render_put_time(w, "opened_at", r->at_ms);
    writer_close_map(w);
}

/* Writes the lists of kinds `first` to `last` as one member. */
static int write_matches(struct listing *l, const char *member, enum list_kind first,
                         enum list_kind last, listing_visit_fn *write, bool *more)
{
    writer_key(&l->x->w, member);
    writer_open_list(&l->x->w);
    for (enum list_kind kind = first; kind <= last; kind++) {
        if (listing_run_kind(l, kind, write) != 0) {
            return -1;
        }
        *more = *more || l->cursor_len > 0;
    }
    writer_close_list(&l->x->w);
    return 0;
}

int handle_search(struct exchange *x)
{
    char text[PARAMETER_TEXT_MAX + 1] = "", ledger_id[ID_MAX + 1];
    struct listing l;
    const struct parameter parameters[] = {{"q", PARAMETER_TEXT, text},
                                           {"limit", PARAMETER_LIMIT, &l.query.limit}};
    struct slice id;
    bool more = false;

    listing_init(&l, x, LIST_PLAYERS);
    l.query.limit = SEARCH_LIMIT_DEFAULT;
    if (listing_parameters(&l, BY_PLAYER | BY_PROVIDER, parameters, 2) != 0) {
        return -1;
    }
    id = foreign_id(slice_trimmed(slice_of(text)), ledger_id); /* as a dialect would store it */
    if (id.len == 0) {
        return problem_set(&x->problem, PROBLEM_BAD_ID,
                           "q: expected the id of a player, transaction or round");
    }
    l.query.list.prefix = l.query.id = id;
    writer_open_map(&x->w);
    if (write_matches(&l, "players", LIST_PLAYERS, LIST_PLAYERS, listing_write_player, &more) !=
            0 ||
        write_matches(&l, "transactions", LIST_BY_ID, LIST_BY_SCOPED_ID, listing_write_entry,
                      &more) != 0) {
        return -1;
    }
    l.query.list.round = id;
    if (write_matches(&l, "rounds", LIST_ROUNDS, LIST_ROUNDS, write_round, &more) != 0) {
        return -1;
    }
    writer_put_bool(&x->w, "more", more);
    writer_close_map(&x->w);
    return 0;
}

int handle_whoami(struct exchange *x)
{
    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_string(&x->w, "principal", x->who.name);
    writer_put_string(&x->w, "role", role_name(x->who.role));
    writer_put_string(&x->w, "key", x->who.key);
    writer_close_map(&x->w);
    return 0;
}
