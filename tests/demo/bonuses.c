/* Bonuses in every state but expired, and regulars who go on wagering theirs. */
#include "tests/demo/demo.h"

#define EUROS(n) ((n) * PROVIDER_UNIT)
#define WEIGHTS  "casino"

enum { WEEK_S = 7 * 86400, EVERY_NTH_REGULAR = 5 };

static void add_weights(struct demo *d)
{
    demo_must(ctl_key_resolve(&d->ctl, CTL_OPERATOR));
    demo_staff(d, "POST", "/v1/game-weights",
               json_pack("{ss si s[{ss si}]}", "id", WEIGHTS, "default", 100, "rules", "provider",
                         d->partners[EVOLUTION].name, "percent", 10));
    demo_must(ctl_key_resolve(&d->ctl, CTL_PLATFORM));
}

static struct provider_text grant(struct demo *d, const struct demo_player *p, const char *campaign,
                                  int64_t amount, int wagering)
{
    struct provider_text id = demo_id("bonus-");

    demo_staff(d, "POST", "/v1/bonuses",
               json_pack("{ss ss ss ss si si ss ss ss ss ss}", "id", id.text, "player", p->id,
                         "currency", CURRENCY, "amount", provider_decimal(amount).text, "wagering",
                         wagering, "expires_s", WEEK_S, "spend", "bonus_first", "max_bet", "20",
                         "max_conversion", provider_decimal(5 * amount).text, "weights", WEIGHTS,
                         "campaign", campaign));
    return id;
}

static void play(struct demo *d, const struct demo_player *p, int64_t stake, int64_t win)
{
    struct demo_round round = demo_round(p);

    demo_send(d, p->provider, demo_call(&round, PROVIDER_BET, stake));
    demo_send(d, p->provider, demo_call(&round, PROVIDER_WIN, win));
}

void demo_grant_bonuses(struct demo *d, const struct demo_player *p)
{
    char path[128];

    add_weights(d);
    demo_deposit(d, p->id, EUROS(50));
    grant(d, p, "welcome", EUROS(10), 2);
    play(d, p, EUROS(10), EUROS(25));
    play(d, p, EUROS(10), 0);
    snprintf(path, sizeof path, "/v1/players/%s/bonuses/%s/forfeit", p->id,
             grant(d, p, "weekend", EUROS(20), 10).text);
    demo_staff(d, "POST", path, json_pack("{ss}", "reason", "Player's request"));
    grant(d, p, "reload", EUROS(25), 4);
    play(d, p, EUROS(20), EUROS(32));
    play(d, p, EUROS(20), EUROS(15));
    printf("  %-18s a player who has converted one bonus, and is wagering another\n", p->id);
    for (unsigned n = 0; n < REGULARS; n += EVERY_NTH_REGULAR) {
        grant(d, &d->players[n], "welcome", 10 * d->players[n].usual_stake, 10);
    }
}
