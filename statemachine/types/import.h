/* The payload of COMMAND_IMPORT: a transaction that another wallet has booked (level 6).
 *
 * The command's principal is the transaction's provider or gateway, its key is the importer's, and
 * its optional until_ms is the time at which the other wallet booked it. Its other fields are those
 * of the transaction. Payload: u8 type, then the reference up to the end.
 *
 * COMMAND_IMPORT_USAGE has no payload. Its `limits` are what the player had used at until_ms.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_TYPES_IMPORT_H
#define FLORIN_TYPES_IMPORT_H

#include "statemachine/types/command.h"

struct import_row {
    enum command_type type; /* bet, win, rollback, deposit, refund, chargeback or reversal */
    struct slice reference; /* optional second name of a bet; see struct play_step */
};

void import_row_append(struct bytes *out, struct import_row row);
/* The payload must not be empty. */
struct import_row import_row_of(const struct command *c);

/* NULL if the command has the fields of its row's type; else what is wrong, for a client. */
const char *import_row_error(const struct command *c);

#endif
