/* The /v1 routes that call a game provider. */
#ifndef FLORIN_V1_LAUNCH_HANDLERS_H
#define FLORIN_V1_LAUNCH_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_launch(struct exchange *x);
[[nodiscard]] int handle_game_list(struct exchange *x);
[[nodiscard]] int handle_table_list(struct exchange *x);

[[nodiscard]] int handle_free_rounds_grant(struct exchange *x);
[[nodiscard]] int handle_free_rounds(struct exchange *x);
[[nodiscard]] int handle_free_rounds_retry(struct exchange *x);
[[nodiscard]] int handle_free_rounds_cancel(struct exchange *x);
[[nodiscard]] int handle_free_rounds_list(struct exchange *x);
[[nodiscard]] int handle_free_rounds_bets(struct exchange *x);

/* For approvals of COMMAND_FREE_ROUNDS. free_rounds_put_operation writes the command's terms into
 * an open map. free_rounds_after_approval tries to issue the approved rounds. If that fails, the
 * approval stands, and the rounds' status shows that they need a retry. */
void free_rounds_put_operation(struct writer *w, const struct command *c);
void free_rounds_after_approval(struct exchange *x, const struct command *c);

#endif
