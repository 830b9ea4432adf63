/* The caches for a tool that replays many commands on a store that it only reads.
 *
 * A running node keeps the filter of ids and the players in memory. A machine on a read-only store
 * starts with neither, because most tools ask it little. Without them, each replayed bet waits for
 * the disk about seven times. The caches change no outcome. */
#ifndef FLORIN_REPLAY_CACHES_H
#define FLORIN_REPLAY_CACHES_H

#include "statemachine/machine.h"

/* Loads both caches, within the sizes in the machine's options. Call it on the machine's own
 * thread, before the first command is applied. Failures are ignored: the replay then reads the
 * store, and meets any damage itself. */
void replay_caches_load(struct machine *m);

#endif
