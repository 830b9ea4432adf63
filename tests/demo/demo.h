/* `make demo`: a small casino that plays against a running cluster, through every dialect.
 *
 * One thread. Any failure prints its cause and exits. Amounts are in the unit of client.h. */
#ifndef FLORIN_DEMO_H
#define FLORIN_DEMO_H

#include "cluster-config/ctl/provider/client.h"
#include "cluster-config/ctl/provider/text.h"

#define CURRENCY "EUR"
#define MAX_WIN  (1000 * PROVIDER_UNIT)
#define MAX_LOSS (20000 * PROVIDER_UNIT)

/* Each provider, and each gateway, is named after its dialect. */
enum partner {
    HUB88,
    EVOLUTION,
    SLOTEGRATOR,
    BEEXAR,
    QTECH,
    STRIPE,
    ADYEN,
    PARTNERS,
    PROVIDERS = STRIPE
};

/* The first REGULARS play all the time. The others each have one incident. */
enum { REGULARS = 40, PLAYERS = REGULARS + 11 };

struct demo_player {
    char id[16], token[PROVIDER_TEXT_MAX];
    enum partner provider;
    const char *game;
    int64_t usual_stake;
};

struct demo {
    struct ctl ctl;
    struct {
        const char *name;
        char url[64], credential[4096];
        struct provider *client;
    } partners[PARTNERS];
    struct demo_player players[PLAYERS];
    char support_key[CTL_KEY_MAX];
    FILE *statement; /* Hub88's own record of what it sent */
    unsigned n_accepted;
};

/* The ids of one game round. */
struct demo_round {
    const struct demo_player *player;
    struct provider_text id, bet, result;
};

/* setup.c */
/* Exits unless the code is CTL_OK. */
void demo_must(int exit_code);
void demo_open(struct demo *d);
void demo_close(struct demo *d);
/* A request with the platform's key. Takes over `body`. */
void demo_staff(struct demo *d, const char *method, const char *path, json_t *body);

/* people.c */
/* Creates a key for each preset, and prints it. */
void demo_add_people(struct demo *d);
/* demo_staff with the support key. The request may be left waiting for approval. */
void demo_support(struct demo *d, const char *method, const char *path, json_t *body);

/* play.c */
struct provider_text demo_id(const char *prefix);
struct demo_round demo_round(const struct demo_player *player);
/* The call borrows from `round`. */
struct provider_call demo_call(const struct demo_round *round, enum provider_action action,
                               int64_t amount);
/* True if the wallet accepted the call. demo_send also lists it in the statement. */
bool demo_send_unlisted(struct demo *d, enum partner from, struct provider_call call);
bool demo_send(struct demo *d, enum partner from, struct provider_call call);
void demo_list(struct demo *d, struct provider_call call);
/* These two return the id of the payment or of the pending withdrawal. */
struct provider_text demo_deposit(struct demo *d, const char *player, int64_t amount);
struct provider_text demo_withdraw(struct demo *d, const char *player, int64_t amount);
void demo_play(struct demo *d, uint64_t seconds);

/* bonuses.c */
/* `p` gets three, and must play a game that counts in full. */
void demo_grant_bonuses(struct demo *d, const struct demo_player *p);

/* incidents.c */
void demo_stage_incidents(struct demo *d);

#endif
