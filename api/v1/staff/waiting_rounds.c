/* Finds a player's rounds that wait for a result; waiting_rounds.h has the contract.
 *
 * The ledger lists open rounds only for one provider and player, so this asks about each provider.
 * It does not use the reports, which may be off or behind. The check need not be part of the
 * erasure's command, because only a closed account is erased, and that takes no further bet. */
#include "api/v1/staff/waiting_rounds.h"

#include <stdio.h>
#include <sys/param.h>

#include "api/v1/listing.h"
#include "statemachine/types/texts.h"

enum {
    PAGE = 1000,
    NAMES_BYTES = 170, /* what a problem's detail has left for the rounds */
};

struct search {
    struct exchange *x;
    struct slice player;
    struct bytes names; /* "ROUND of PROVIDER, ..." */
    bool has_more;      /* a further round waits, whose name does not fit */
};

static void note_provider(struct listing *l, const struct listed *listed)
{
    if (!listed->answer->policy.silent_losses) {
        text_append(l->context, listed->item.name);
    }
}

static void note_bet(struct listing *l, const struct listed *listed)
{
    bool *waits = l->context;

    *waits |= listed->record->type == COMMAND_BET && listed->item.lifecycle == LIFECYCLE_OPEN;
}

static void name_round(struct search *s, struct slice provider, struct slice round)
{
    s->has_more =
        s->names.len > 0 && s->names.len + sizeof ",  of " + round.len + provider.len > NAMES_BYTES;
    if (!s->has_more) {
        bytes_append(&s->names, ", ", s->names.len > 0 ? 2 : 0);
        bytes_append(&s->names, round.base, round.len);
        bytes_append(&s->names, " of ", 4);
        bytes_append(&s->names, provider.base, provider.len);
    }
}

static int check_round(struct search *s, struct slice provider, struct slice round)
{
    bool waits = false;
    struct listing l;

    listing_init(&l, s->x, LIST_ROUND);
    l.query.principal = provider;
    l.query.player = s->player;
    l.query.list.round = round;
    l.query.limit = LISTING_ITEMS_MAX;
    l.context = &waits;
    do {
        if (listing_run(&l, note_bet) != 0) {
            return -1;
        }
    } while (!waits && l.cursor_len > 0);
    if (waits) {
        name_round(s, provider, round);
    }
    return 0;
}

static int check_provider(struct search *s, struct slice provider)
{
    char after[ID_MAX + 1] = "";
    int rc = 0;

    do {
        const struct query q = {.type = QUERY_ROUNDS,
                                .principal = provider,
                                .player = s->player,
                                .name = after[0] != '\0' ? s->player : slice_of(""),
                                .id = slice_of(after),
                                .limit = PAGE};
        struct round_info round;
        struct ticket *held;
        struct fault fault;
        struct answer a;
        int more = 0;

        if (reads_ask(s->x, TICKET_QUERY, &q, &held, &a) != 0) {
            return -1;
        }
        while (rc == 0 && !s->has_more && (more = answer_next_round(&a, &round, &fault)) == 1) {
            rc = round.bets > 0 ? check_round(s, provider, round.round) : 0;
        }
        snprintf(after, sizeof after, "%.*s", (int)a.next_round.len, a.next_round.base);
        ticket_release(held);
        if (more < 0) {
            return problem_set(&s->x->problem, PROBLEM_INTERNAL, "%s", fault.text);
        }
    } while (rc == 0 && !s->has_more && after[0] != '\0');
    return rc;
}

/* Appends the names as texts. The player's shard has its own copy of the providers. */
static int read_providers(struct exchange *x, struct bytes *names)
{
    struct listing l;
    int rc;

    listing_init(&l, x, LIST_PROVIDERS);
    l.stays = true;
    l.query.limit = PAGE;
    l.context = names;
    do {
        rc = listing_run(&l, note_provider);
    } while (rc == 0 && l.cursor_len > 0);
    return rc;
}

static int read_closed(struct exchange *x, struct slice player, bool *is_closed)
{
    const struct query q = {.type = QUERY_PLAYER, .player = player};
    struct ticket *held;
    struct answer a;

    if (routing_follow_player(x, player) != 0 || reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    *is_closed = a.status == PLAYER_CLOSED;
    return 0;
}

/* An open account gets the ledger's own refusal, so that nobody closes the rounds of a player who
 * is at play. */
static void refuse(const struct search *s, bool is_closed)
{
    struct problem *p = &s->x->problem;

    problem_of_verdict(p, is_closed ? VERDICT_INVALID_STATE : VERDICT_RECORDS_NOT_KEPT);
    if (is_closed) {
        snprintf(p->detail, sizeof p->detail,
                 "Close these rounds first, or wait for their results: %.*s%s.",
                 (int)MIN(s->names.len, NAMES_BYTES), (const char *)s->names.base,
                 s->has_more ? ", and more" : "");
    }
}

int waiting_rounds_check(struct exchange *x, struct slice player)
{
    struct search s = {x, .player = player};
    struct bytes providers = {0};
    bool is_closed;
    int rc = read_closed(x, player, &is_closed) != 0 ? -1 : read_providers(x, &providers);

    for (struct cursor in = cursor_of(providers.base, providers.len);
         rc == 0 && !s.has_more && in.left > 0;) {
        rc = check_provider(&s, text_take(&in));
    }
    if (rc == 0 && s.names.len > 0) {
        refuse(&s, is_closed);
        rc = -1;
    }
    bytes_release(&providers);
    bytes_release(&s.names);
    return rc;
}
