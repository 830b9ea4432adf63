/* From a request's fields to a command of the ledger, and from the ledger's outcome to an answer.
 */
#ifndef FLORIN_COMMANDS_H
#define FLORIN_COMMANDS_H

#include "api/request/submit.h"
#include "api/request/fields.h"

/* Reads the body (NULL: none) of a money command for this principal. `in_batch`: a field `type`
 * stands beside the others (the caller has read it). The command borrows from the values and the
 * principal. 0, or -1 with the problem. Pure but for `origin`, which is the caller's. */
int commands_read_money(const struct value *object, enum command_type type, bool in_batch,
                        const struct caller *who, struct command *c, struct problem *problem);

/* After fields_read: tells a max_write_off of zero from none (see struct command). */
void commands_note_max_write_off(const struct value *object, struct command *c);

/* Writes the members of what an applied outcome of money answers: a transaction, or `transactions`.
 * 0, or -1 with the problem. */
int commands_render(struct writer *w, const struct caller *reader, struct outcome *o,
                    struct problem *problem);

#endif
