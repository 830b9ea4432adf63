/* Tells what a record of type `unallocated` stands for.
 *
 * A payment that could not be credited to a player waits in the account house:unallocated. Every
 * movement of it in that account has that one type, and names the payment as its original: the
 * payment itself, its refunds, chargebacks and their reversals, its assignment to a player, and its
 * handovers to another shard. Readers of the ledger need to know which it is, so this derives it
 * from the record's direction, id and metadata.
 *
 * Pure; any thread. Slices borrow from the record. */
#ifndef FLORIN_UNALLOCATED_ENTRY_H
#define FLORIN_UNALLOCATED_ENTRY_H

#include "statemachine/types/record.h"

struct unallocated_entry {
    /* COMMAND_REFUND, COMMAND_CHARGEBACK, COMMAND_REVERSAL or COMMAND_UNALLOCATED. The last is the
     * payment itself or, with `internal`, its assignment or handover. A record that undoes a refund
     * by staff acts as COMMAND_REFUND too, although its money moves the other way. */
    enum command_type acts_as;
    bool internal; /* it is no event of the gateway, so the gateway's statement lacks it */
    /* The amount that the gateway reported for a refund or chargeback, as text. The record moves
     * less if staff had already booked a part. */
    struct slice full_amount;
    /* The id that a reversal undoes. It may be empty if that id exceeds 120 bytes. */
    struct slice reversed;
};

struct unallocated_entry unallocated_entry_of(const struct record *r);

#endif
