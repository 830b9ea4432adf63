/* The payload of COMMAND_IMPORT (feature level 6): a transaction that the casino's previous wallet
 * has booked. The import moves no money. It makes the transaction's id known, so that a retry is
 * not booked again and a later rollback or refund finds its original.
 *
 * The command's principal is the transaction's provider or gateway, and its key is the importer's.
 * Its optional until_ms is the time at which the other wallet booked the transaction. Its other
 * fields are those of the transaction. The payload is a u8 type, then the reference up to the end.
 *
 * COMMAND_IMPORT_USAGE has no payload. Its `limits` say how much of each limit the player had used
 * at until_ms.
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
