/* The transactions that came in one request, as they stand now (level 10). An adjustment names no
 * original, so its request is all that links a fee to its win. Loop thread. */
#ifndef FLORIN_RULES_REQUEST_H
#define FLORIN_RULES_REQUEST_H

#include "statemachine/rules/exit.h"

/* Oldest first. A play can have more, but then has no adjustments. */
struct request_seqs {
    unsigned n;
    uint64_t seqs[ITEMS_MAX];
};

struct request_entries {
    struct request_seqs wins, fees;  /* reversed ones too; a fee is any negative adjustment */
    struct request_seqs standing;    /* the bets and wins that stand */
    struct request_seqs paying;      /* the wins above zero that stand */
    struct request_seqs adjustments; /* those that stand */
    struct request_seqs voided;      /* the other adjustments, which only staff can reverse */
    uint64_t last_seq;               /* of its bets and wins, or 0 */
    bool has_voided_fee, has_standing_fee;
    bool has_held;     /* one of its credits was held when it came */
    bool has_rollback; /* by the provider, which then returns the fees itself */
};

/* `member` is an applied bet, win or adjustment. */
void request_read(const struct state *s, const struct entry_ref *member,
                  struct request_entries *request);

#endif
