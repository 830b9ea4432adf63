/* Maps a provider's id of any length and alphabet to a ledger id. Pure; any thread.
 *
 * The mapping is part of the stored format and must never change. Otherwise a retry would not find
 * the transaction of its first attempt, and would be booked again. */
#ifndef FLORIN_FOREIGN_ID_H
#define FLORIN_FOREIGN_ID_H

#include "statemachine/types/record.h"

/* Empty text and a valid long id map to themselves. Any other id becomes its first 48 bytes (with
 * `_` for each byte that is not visible ASCII), then `~` and the id's SHA-256 in hex. The result is
 * in `out` and ends in NUL. */
struct slice foreign_id(struct slice id, char out[static ID_MAX + 1]);

/* The ledger id of "ID:SUFFIX", for a record that has no id of its own in the protocol. */
struct slice foreign_id_derive(struct slice id, struct slice suffix, char out[static ID_MAX + 1]);

/* Removes ":SUFFIX" from the end of *id. False if it is not there. */
bool foreign_id_strip(struct slice *id, struct slice suffix);

/* Maps an id such as "ID:void". The ledger appends such a suffix after it has mapped ID, so a
 * record's id can exceed ID_MAX. If `id` is longer than ID_MAX and ends in a command's id_suffix,
 * this returns the record's id, in `out`. Otherwise it returns empty text. */
struct slice foreign_id_with_suffix(struct slice id, char out[static RECORD_ID_MAX + 1]);

#endif
