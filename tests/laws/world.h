/* Random starting states, and the different commands that have one effect.
 *
 * Every trial has the player `ann`, the platform `office`, the provider `game` and the gateway
 * `psp`. The provider `other` and the gateway `bank` supply unrelated traffic. Only `bank` and
 * `game` may have ids per player, because payment events do not support that. */
#ifndef FLORIN_LAWS_WORLD_H
#define FLORIN_LAWS_WORLD_H

#include "tests/laws/books.h"

/* Creates all of these with random policies and a history. The level may still be 2. */
void world_create(struct trial *t);

/* Up to `most` unrelated events, and perhaps the upgrade. Their ids start with `h`. */
void history(struct trial *t, unsigned most);
/* Changes a status, limit or policy in a way that may stop new business. */
void restrict_player(struct trial *t);
/* The player loses most of what is available at another provider. */
void spend(struct trial *t);
/* The player spends a deposit that is then charged back. */
void run_into_debt(struct trial *t);
void swap_currencies(struct trial *t);
int64_t minor_per_unit(const struct trial *t); /* of the trial's currency */

/* A line that grants a bonus with random terms. Free spins are at `game`, perhaps only in `slots`.
 */
struct text any_grant(struct trial *t, const char *id);
/* A pattern that, from level 4 on, may give a win the reference of such a grant. */
const char *any_spins(const struct trial *t);
/* In percent, for a bonus that has weights. */
unsigned weight_of(struct slice provider, struct slice game);

enum route { NATIVE, ATOMIC, PLAY, ROUTES };

enum route any_route(struct trial *t);

/* Each returns a line for `game` and `ann`. `round` and `options` are patterns, such as "round r"
 * and "{bet b|}", and may be empty. */
struct text bet(struct trial *t, enum route route, const char *id, unsigned amount,
                const char *round);
struct text win(struct trial *t, enum route route, const char *id, unsigned amount,
                const char *round, const char *options);
struct text rollback(struct trial *t, enum route route, const char *id, const char *original);
struct text undo_rollback(struct trial *t, const char *id, const char *original);
/* Rolls back each of `originals` in one atomic command or play. */
struct text rollback_list(struct trial *t, enum route route, const struct text *originals,
                          unsigned n);
struct text staff_void(struct trial *t, const char *original);
/* The field by which a release says that its win is not one that a settle has paid, if needed. */
const char *as_another_win(const struct trial *t);
struct text release(struct trial *t, const char *original);
struct text round_void(struct trial *t); /* of round r */

#endif
