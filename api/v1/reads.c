/* Questions: nothing here changes anything. */
#include "api/v1/handlers.h"
#include "api/request/parameters.h"
#include "api/v1/render.h"
#include "api/v1/resume.h"

enum { LIMIT_DEFAULT = 100 };

int reads_consistency(struct exchange *x, enum ticket_kind *kind)
{
    const struct parameter parameters[] = {{"consistency", PARAMETER_CONSISTENCY, kind}};

    return parameters_read(x, parameters, 1);
}

static int read_record(struct exchange *x, struct answer *a, struct record *r)
{
    struct fault fault;
    int more = answer_next_record(a, r, &fault);

    if (more < 0) {
        problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
    }
    return more;
}

/* A page of the ledger, and where the next one begins. */
static int write_page(struct exchange *x, struct answer *a)
{
    struct record r;
    int more;

    writer_open_map(&x->w);
    writer_key(&x->w, "entries");
    writer_open_list(&x->w);
    while ((more = read_record(x, a, &r)) == 1) {
        writer_open_map(&x->w);
        render_entry(&x->w, &r);
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    render_put_nonzero(&x->w, "next", a->next);
    writer_close_map(&x->w);
    return more;
}

int handle_ledger(struct exchange *x)
{
    struct query q = {.type = QUERY_LEDGER, .limit = LIMIT_DEFAULT};
    enum ticket_kind kind = TICKET_QUERY;
    struct parameter_hash prev_hash = {0};
    const struct parameter parameters[] = {
        {"consistency", PARAMETER_CONSISTENCY, &kind},
        {"from", PARAMETER_NUMBER, &q.seq},
        {"prev_hash", PARAMETER_HASH, &prev_hash},
        {"limit", PARAMETER_LIMIT, &q.limit},
    };
    struct ticket *held;
    struct answer a;
    int result;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        resume_check_from(x, q.type, q.seq, &prev_hash) != 0 ||
        reads_ask(x, kind, &q, &held, &a) != 0) {
        return -1;
    }
    result = write_page(x, &a);
    ticket_release(held);
    return result;
}

/* Writes one shard's open rounds and deducts them from the limit. `next` is empty at their end. */
static int write_shard_rounds(struct exchange *x, enum ticket_kind kind, struct query *q,
                              char next[static PARAMETER_PAIR_MAX + 1])
{
    struct round_info r;
    struct ticket *held;
    struct fault fault;
    struct answer a;
    int more;

    if (reads_ask(x, kind, q, &held, &a) != 0) {
        return -1;
    }
    for (; (more = answer_next_round(&a, &r, &fault)) == 1; q->limit--) {
        writer_open_map(&x->w);
        render_round(&x->w, &r);
        writer_close_map(&x->w);
    }
    if (a.next_round.len > 0) {
        parameters_format_pair(a.next_player, a.next_round, next);
    }
    ticket_release(held);
    return more == 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

/* Without a player, one shard after the other: the cursor's player says where to continue. */
static int write_rounds(struct exchange *x, enum ticket_kind kind, struct query *q)
{
    char next[PARAMETER_PAIR_MAX + 1] = "";
    bool all = q->player.len == 0;

    x->shard = SHARD_HOME;
    if (all && (routing_cover_all(x, kind) != 0 || routing_follow_player(x, q->name) != 0)) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "rounds");
    writer_open_list(&x->w);
    do {
        if (write_shard_rounds(x, kind, q, next) != 0) {
            return -1;
        }
        q->name = q->id = slice_of("");
    } while (all && next[0] == '\0' && ++x->shard <= routing_shard_count(x));
    writer_close_list(&x->w);
    writer_key(&x->w, "next");
    if (next[0] != '\0') {
        writer_text(&x->w, slice_of(next));
    } else {
        writer_null(&x->w);
    }
    writer_close_map(&x->w);
    return 0;
}

/* A provider's own; for others `provider` says whose. */
int handle_rounds(struct exchange *x)
{
    struct query q = {.type = QUERY_ROUNDS, .limit = LIMIT_DEFAULT};
    enum ticket_kind kind = TICKET_QUERY;
    struct parameter_pair after = {"", ""};
    char player[ID_MAX + 1] = "";
    char provider[ID_MAX + 1] = "";
    const struct parameter parameters[] = {
        {"consistency", PARAMETER_CONSISTENCY, &kind}, {"player", PARAMETER_LONG_ID, player},
        {"provider", PARAMETER_ID, provider},          {"after", PARAMETER_PAIR, &after},
        {"limit", PARAMETER_LIMIT, &q.limit},
    };
    bool own = x->who.role == ROLE_PROVIDER;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0) {
        return -1;
    }
    if (own && provider[0] != '\0' && strcmp(provider, x->who.name) != 0) {
        return problem_set(
            &x->problem, PROBLEM_FORBIDDEN,
            "A provider can list only its own rounds. Omit the `provider` parameter.");
    }
    if (!own && provider[0] == '\0') {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "missing parameter: provider");
    }
    q.principal = slice_of(own ? x->who.name : provider);
    q.player = slice_of(player);
    q.name = slice_of(after.first);
    q.id = slice_of(after.second);
    return write_rounds(x, kind, &q);
}
