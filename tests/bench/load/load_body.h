/* The requests of a load: bets of random players under fresh ids, alone or in batches, or reads. */
#ifndef FLORIN_BENCH_LOAD_BODY_H
#define FLORIN_BENCH_LOAD_BODY_H

#include "statemachine/base/bytes.h"
#include "tests/bench/load/load.h"

enum { LOAD_ID_LEN = 32 };

struct load_body {
    const struct load *load;
    uint64_t run;    /* makes this load's ids differ from all others' */
    uint64_t made;   /* ids so far */
    uint64_t random; /* state of a generator that is no secret */
    struct bytes body;
    uint64_t *revisions; /* etcd: of each player's key, when it was last written */
};

void load_body_init(struct load_body *b, const struct load *load);
void load_body_release(struct load_body *b);

uint64_t load_body_random(struct load_body *b);
/* Writes a unique id, without a NUL. */
void load_body_id(struct load_body *b, char id[static LOAD_ID_LEN]);
/* Replaces `out` with a request that carries b->body. `key` may be NULL. */
void load_body_wrap(const struct load_body *b, const char *method, const char *path,
                    const char *key, struct bytes *out);

/* Replaces `out` by the next request; *player is whose it is, for the answer. */
void load_body_request(struct load_body *b, struct bytes *out, unsigned *player);

/* One connection's wins for LOAD_LATE_WINS, as JSON items that each end with a comma. All zeros at
 * first; release both texts. */
struct late_wins {
    struct bytes due;  /* of bets that are booked */
    struct bytes owed; /* of the bets in the request that is under way */
};

/* Replaces `out` by a batch of the wins that are due, filled up with new bets. A connection's first
 * batch has only bets, and half of those are lost. */
void load_body_late_request(struct load_body *b, struct late_wins *wins, struct bytes *out);
/* Call this when that batch is booked. Otherwise the next batch repeats its wins. */
void late_wins_advance(struct late_wins *wins);

/* How much of it an answer (ends in NUL behind `len`) says is done: of a batch, the items that were
 * applied. */
uint64_t load_body_done(struct load_body *b, unsigned player, const char *answer, size_t len);

#endif
