/* The requests of one connection in the realistic load (LOAD_MIX). One thread.
 *
 * A client opens a session for a random player, plays 50 rounds and closes the session. A round is
 * a bet and a round close, with a win between them for 30% of the bets and a rollback for 1%. The
 * client sends 1% of its transactions twice. */
#ifndef FLORIN_BENCH_MIX_H
#define FLORIN_BENCH_MIX_H

#include "tests/bench/load/load_body.h"

enum mix_step {
    MIX_OPEN_SESSION,
    MIX_BET,
    MIX_WIN,
    MIX_ROLLBACK,
    MIX_CLOSE_ROUND,
    MIX_CLOSE_SESSION
};

/* Starts zeroed. */
struct mix_client {
    enum mix_step step;
    bool resend;
    unsigned player, rounds;
    char session[65], round[LOAD_ID_LEN + 1], bet[LOAD_ID_LEN + 1];
};

/* `out` holds the client's previous request. Replaces it with the next, or keeps it for a retry. */
void mix_request(struct mix_client *client, struct load_body *b, struct bytes *out);

/* Advances the client after a successful response, which is NUL-terminated. */
void mix_advance(struct mix_client *client, struct load_body *b, const char *response);

#endif
