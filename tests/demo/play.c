/* Ordinary traffic: deposits, rounds that return about 95%, retries and a few rollbacks. */
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "tests/demo/demo.h"

constexpr int ROUND_EVERY_MS = 20;

static bool one_in(uint32_t n)
{
    return randombytes_uniform(n) == 0;
}

struct provider_text demo_id(const char *prefix)
{
    struct provider_text id;

    snprintf(id.text, sizeof id.text, "%s%08x%04x", prefix, randombytes_random(),
             randombytes_uniform(1U << 16));
    return id;
}

struct demo_round demo_round(const struct demo_player *player)
{
    return (struct demo_round){player, demo_id("r-"), demo_id("tx-"), demo_id("tx-")};
}

struct provider_call demo_call(const struct demo_round *round, enum provider_action action,
                               int64_t amount)
{
    return (struct provider_call){
        .action = action,
        .player = round->player->id,
        .currency = CURRENCY,
        .token = round->player->token,
        .game = round->player->game,
        .round = round->id.text,
        .id = action == PROVIDER_BET ? round->bet.text : round->result.text,
        .original = action == PROVIDER_BET ? NULL : round->bet.text,
        .amount = amount,
    };
}

void demo_list(struct demo *d, struct provider_call call)
{
    static const char *const types[] = {
        [PROVIDER_BET] = "bet", [PROVIDER_WIN] = "win", [PROVIDER_ROLLBACK] = "rollback"};
    long long cents = call.amount / PROVIDER_CENT;
    time_t now = time(NULL);
    struct tm utc;
    char at[32];

    strftime(at, sizeof at, "%FT%TZ", gmtime_r(&now, &utc));
    fprintf(d->statement, "%s,%s,%s,%s,%lld.%02lld,%s,%s\n", call.id, types[call.action],
            call.player, call.currency, cents / 100, cents % 100, at, call.game);
    fflush(d->statement); /* an interrupted run leaves complete rows */
}

bool demo_send_unlisted(struct demo *d, enum partner from, struct provider_call call)
{
    struct provider_result result;

    provider_send(d->partners[from].client, &call, 1, &result);
    if (result.outcome != PROVIDER_ACCEPTED && result.outcome != PROVIDER_REJECTED) {
        exit(ctl_fail(CTL_UNAVAILABLE, "%s: %s %s", d->partners[from].name, result.code,
                      result.detail));
    }
    return result.outcome == PROVIDER_ACCEPTED;
}

bool demo_send(struct demo *d, enum partner from, struct provider_call call)
{
    bool accepted = demo_send_unlisted(d, from, call);

    if (accepted && from == HUB88) {
        demo_list(d, call);
    }
    d->n_accepted += accepted;
    return accepted;
}

static struct provider_text deposit_at(struct demo *d, enum partner gateway, const char *player,
                                       int64_t amount)
{
    struct provider_text id = demo_id(gateway == STRIPE ? "pi_" : "PSP");

    demo_send(d, gateway,
              (struct provider_call){PROVIDER_PAYMENT, player, CURRENCY, .id = id.text,
                                     .amount = amount});
    return id;
}

struct provider_text demo_deposit(struct demo *d, const char *player, int64_t amount)
{
    return deposit_at(d, STRIPE, player, amount);
}

struct provider_text demo_withdraw(struct demo *d, const char *player, int64_t amount)
{
    struct provider_text id = demo_id("wd-");

    demo_staff(d, "POST", "/v1/withdrawals",
               json_pack("{ss ss ss ss ss}", "id", id.text, "player", player, "currency", CURRENCY,
                         "amount", provider_decimal(amount).text, "gateway", "bank"));
    return id;
}

static int64_t payout(int64_t stake)
{
    static const int64_t tenths[20] = {5, 5, 10, 10, 15, 20, 20, 25, 30, 50};

    return stake * tenths[randombytes_uniform(20)] / 10;
}

static void play_round(struct demo *d, struct demo_player *player)
{
    struct demo_round round = demo_round(player);
    int64_t stake = player->usual_stake * (one_in(4) ? 2 : 1);
    struct provider_call bet = demo_call(&round, PROVIDER_BET, stake);

    if (!demo_send(d, player->provider, bet)) {
        player->token[0] = '\0'; /* out of money, or stopped by staff */
        return;
    }
    if (one_in(50)) {
        demo_send_unlisted(d, player->provider, bet); /* a retry */
    }
    demo_send(d, player->provider,
              one_in(60) ? demo_call(&round, PROVIDER_ROLLBACK, stake)
                         : demo_call(&round, PROVIDER_WIN, payout(stake)));
}

/* Everyone deposits and plays one round, however short the time is. */
void demo_play(struct demo *d, uint64_t seconds)
{
    uint64_t end_ms = ctl_now_ms() + seconds * 1000;

    for (unsigned turn = 0; turn < REGULARS || ctl_now_ms() < end_ms; turn++) {
        bool arrives = turn < REGULARS;
        struct demo_player *player = &d->players[arrives ? turn : randombytes_uniform(REGULARS)];

        if (player->token[0] != '\0') {
            if (arrives || one_in(100)) {
                deposit_at(d, turn % 2 == 0 ? STRIPE : ADYEN, player->id, 25 * player->usual_stake);
            }
            play_round(d, player);
        }
        ctl_pause_ms(ROUND_EVERY_MS);
    }
}
