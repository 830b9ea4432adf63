/* Bounds on the cash that a player may have had from bonuses, worked out from the ledger.
 *
 * From the rules it takes only the terms of a grant, the leg and bonus part of a bet, and whether a
 * win is held for its bet. It ignores what records say about the split of a win, wagering, value
 * and conversion. Zero-initialize; one thread. */
#ifndef FLORIN_LAWS_BONUS_BOUNDS_H
#define FLORIN_LAWS_BONUS_BOUNDS_H

#include "tests/laws/world.h"

enum { BOUNDS_ENTRIES_MAX = 256, BOUNDS_NAME_MAX = 32 };

/* A grant, bet, win, settle or rollback in the trial's currency. Amounts are in minor units. */
struct entry {
    enum command_type type;
    char principal[BOUNDS_NAME_MAX], id[BOUNDS_NAME_MAX], round[BOUNDS_NAME_MAX];
    uint64_t seq;
    uint64_t leg; /* the first stake of the leg that a bet joined or a win is for; 0: no bonus */
    int64_t amount;
    int64_t replaced; /* of a settle, by this win */
    bool stands, held, awaits_bet;
    /* A win's bet, or what a rollback reversed. */
    struct entry *named;
    const struct entry *overtaken; /* the bet that an early win was released for, or NULL */
    /* The grant that a bet's leg or a free spin belongs to, or NULL. */
    struct entry *bonus;
    int64_t part, wagered; /* of a bet */
    bool promo, by_own_bet, is_late;
    /* Of a grant. */
    struct bonus_terms terms; /* its texts say only whether they are present */
    char reference[BOUNDS_NAME_MAX];
    uint64_t expires_at_ms;
    bool ended, met;
};

struct bounds {
    uint64_t seq; /* the last record read */
    int64_t debt; /* after it */
    int64_t paid; /* what bonus:ann and house:bonus have lost */
    unsigned n;
    struct entry entries[BOUNDS_ENTRIES_MAX];
};

/* Reads the trial's new records, and expects the bounds to hold. */
void bounds_check(struct trial *t, struct bounds *b);

/* The grant that is neither ended nor wagered, or NULL. */
struct entry *bounds_active(struct bounds *b, uint64_t now_ms);

#endif
