/* One of each case that support and finance deal with. */
#include "tests/demo/demo.h"

#define EUROS(n) ((n) * PROVIDER_UNIT)

/* Deposits 100, and places a bet that the caller may settle. */
static struct demo_round open_round(struct demo *d, const struct demo_player *p, int64_t stake)
{
    struct demo_round round = demo_round(p);

    demo_deposit(d, p->id, EUROS(100));
    demo_send(d, p->provider, demo_call(&round, PROVIDER_BET, stake));
    return round;
}

static void update_player(struct demo *d, const struct demo_player *p, json_t *changes)
{
    char path[64];

    snprintf(path, sizeof path, "/v1/players/%s", p->id);
    demo_support(d, "PATCH", path, changes);
}

/* A duplicate, a wrong amount, a bet that is not listed, and a win that never arrived. */
static void statement_differences(struct demo *d, const struct demo_player *p)
{
    struct demo_round first = open_round(d, p, EUROS(5)), second = demo_round(p);
    struct demo_round stuck = open_round(d, p, EUROS(20));

    demo_list(d, demo_call(&first, PROVIDER_BET, EUROS(5)));
    demo_send_unlisted(d, HUB88, demo_call(&first, PROVIDER_WIN, EUROS(12)));
    demo_list(d, demo_call(&first, PROVIDER_WIN, EUROS(21)));
    demo_send_unlisted(d, HUB88, demo_call(&second, PROVIDER_BET, EUROS(2)));
    demo_send(d, HUB88, demo_call(&second, PROVIDER_WIN, 0));
    demo_list(d, demo_call(&stuck, PROVIDER_WIN, EUROS(36)));
    printf("  %-18s a round whose win never arrived\n", stuck.id.text);
}

static void held_win(struct demo *d, const struct demo_player *p)
{
    struct demo_round round = open_round(d, p, EUROS(10));

    demo_send(d, p->provider, demo_call(&round, PROVIDER_WIN, MAX_WIN + EUROS(50)));
    printf("  %-18s a win that is held for review\n", round.result.text);
}

static void chargeback(struct demo *d, const struct demo_player *p)
{
    struct provider_text payment = demo_deposit(d, p->id, EUROS(500));
    struct demo_round round = open_round(d, p, EUROS(350));

    demo_send(d, p->provider, demo_call(&round, PROVIDER_WIN, 0));
    demo_send(d, STRIPE,
              (struct provider_call){PROVIDER_DISPUTE, p->id, CURRENCY, .id = demo_id("dp_").text,
                                     .original = payment.text, .amount = EUROS(500)});
    update_player(d, p, json_pack("{sb ss}", "frozen", true, "reason", "Chargeback under review"));
    printf("  %-18s a frozen player, in debt after a chargeback\n", p->id);
}

/* The second payment exceeds the limit, so it stays unallocated. */
static void deposit_limit(struct demo *d, const struct demo_player *p)
{
    update_player(d, p,
                  json_pack("{s[{ss ss ss ss}] ss}", "limits", "kind", "deposit", "period", "week",
                            "currency", CURRENCY, "amount", "200", "reason", "Player's request"));
    demo_deposit(d, p->id, EUROS(150));
    demo_deposit(d, p->id, EUROS(250));
    printf("  %-18s a player who paid more than their deposit limit\n", p->id);
}

static void withdrawals(struct demo *d, const struct demo_player *p)
{
    char path[128];

    demo_deposit(d, p->id, EUROS(400));
    snprintf(path, sizeof path, "/v1/withdrawals/%s/confirm",
             demo_withdraw(d, p->id, EUROS(120)).text);
    demo_staff(d, "POST", path, json_pack("{ss}", "player", p->id));
    demo_withdraw(d, p->id, EUROS(80));
}

static void goodwill(struct demo *d, const struct demo_player *p)
{
    demo_staff(d, "POST", "/v1/corrections",
               json_pack("{ss ss ss ss ss}", "id", demo_id("correction-").text, "player", p->id,
                         "currency", CURRENCY, "amount", "15", "reason",
                         "Goodwill after a game outage"));
}

/* Gives every node an error rate to show. */
static void bad_signatures(struct demo *d, const struct demo_player *p)
{
    struct demo_round round = demo_round(p);
    struct provider_call bet = demo_call(&round, PROVIDER_BET, EUROS(1));

    bet.bad_signature = true;
    for (unsigned i = 0; i < d->ctl.n_endpoints; i++) {
        demo_send(d, p->provider, bet);
    }
}

static void high_roller(struct demo *d, const struct demo_player *p)
{
    demo_deposit(d, p->id, EUROS(1000));
    struct demo_round round = open_round(d, p, EUROS(900));

    demo_send(d, p->provider, demo_call(&round, PROVIDER_WIN, 0));
}

static void settle(struct demo *d, const struct demo_round *round, const char *amount)
{
    const struct demo_player *p = round->player;
    char path[sizeof round->id.text + 32];

    snprintf(path, sizeof path, "/v1/rounds/%s/settle", round->id.text);
    demo_support(d, "POST", path,
                 json_pack("{ss ss ss ss ss ss}", "id", demo_id("ticket-").text, "provider",
                           d->partners[p->provider].name, "player", p->id, "currency", CURRENCY,
                           "amount", amount, "reason", "The provider confirms this win"));
}

/* The second exceeds the allowance, so it waits for approval. */
static void missing_wins(struct demo *d, const struct demo_player *p)
{
    struct demo_round small = open_round(d, p, EUROS(5)), large = open_round(d, p, EUROS(25));

    settle(d, &small, "40");
    settle(d, &large, "750");
    printf("  %-18s a missing win that support has paid, and one that awaits approval\n", p->id);
}

static void late_win(struct demo *d, const struct demo_player *p)
{
    struct demo_round round = open_round(d, p, EUROS(100));

    update_player(d, p, json_pack("{ss ss}", "status", "closed", "reason", "Player's request"));
    demo_send(d, p->provider, demo_call(&round, PROVIDER_WIN, EUROS(180)));
    printf("  %-18s a closed account that a late win has reached\n", p->id);
}

void demo_stage_incidents(struct demo *d)
{
    static void (*const incidents[PLAYERS - REGULARS])(struct demo *,
                                                       const struct demo_player *) = {
        statement_differences, held_win, chargeback,         deposit_limit,
        withdrawals,           goodwill, bad_signatures,     high_roller,
        missing_wins,          late_win, demo_grant_bonuses,
    };
    static_assert(REGULARS % QTECH == HUB88, "the first incident is at Hub88");

    printf("Paste these into the console's search box:\n");
    for (unsigned i = 0; i < PLAYERS - REGULARS; i++) {
        incidents[i](d, &d->players[REGULARS + i]);
    }
    demo_deposit(d, "player-101", EUROS(50)); /* a mistyped id */
}
