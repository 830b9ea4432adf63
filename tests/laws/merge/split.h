/* A player whose history is split over two copies, for the laws across a merge. One thread. */
#ifndef FLORIN_LAWS_SPLIT_H
#define FLORIN_LAWS_SPLIT_H

#include "tests/laws/laws.h"
#include "tests/model/shard/commands.h"

constexpr int SENT_MAX = 64;
enum copy { OWNER, STRAY, COPIES };
constexpr int BOTH = 1 << OWNER | 1 << STRAY;

struct split {
    struct trial *t; /* has everything */
    struct trial *copies[COPIES];
    struct text sent[SENT_MAX], undos[SENT_MAX];
    unsigned n_sent, n_undos, n_passes;
    unsigned results[ADOPTION_RESULTS];
    struct bytes differing; /* the last such item */
    bool crossed;           /* a rollback has reached the copy that lacks its original */
    struct bytes payload;
};

void open_copies(struct split *s);
/* Also gives both copies 1,000, a bet b of 10 in round r, and a pending withdrawal w of 20. */
bool open_alike(struct split *s);
void close_copies(struct split *s);
void upgrade_all(struct split *s);

enum verdict send_to(struct split *s, enum copy copy, struct text line);
const struct outcome *send_command(struct split *s, enum copy copy, struct command *c);
/* Sends a line to a set of copies. Each has only a part of the money, so one may decide otherwise
 * than the single shard. The line is then forgotten, as the histories could not be compared. */
bool send_split(struct split *s, unsigned copies, struct text line, bool crosses);
/* Sends a line to the single shard and the merged owner, and expects the same of both. */
void send_both(struct split *s, struct text line, unsigned figures);

void merge(struct split *s);
/* Makes the owner the stray of a new owner, which has its first `n_lines` lines. The former
 * stray is lost. */
void restore_owner(struct split *s, unsigned n_lines);
/* What the owner says about s->differing. It borrows until the owner's next command. */
struct merge_comparison compare(struct split *s);
/* Decides s->differing, twice. */
void send_choice(struct split *s, struct merge_decision decision);
/* By whichever choice takes an amount. */
void send_decision(struct split *s, int64_t minor);

/* The balances of house:adjustment and house:bonus: a merge offsets a stray's grant in the first.
 */
wide_sum adjustments(struct trial *t);
/* In the trial's currency. */
wide_sum account_balance(struct trial *t, enum account_kind kind, const char *name);
void expect_merged(struct split *s, unsigned figures);
void expect_counted_once(struct split *s);
void expect_repeatable(struct split *s);

#endif
