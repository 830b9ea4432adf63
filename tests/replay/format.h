/* The format of a saved command log, shared by the recorder and the replay program.
 *
 * A file is one zstd frame of logs. A log is a u32 length and the events of one machine, from an
 * empty store on. Integers are little-endian. An event is a u8 kind and then:
 *
 *   command  u64 time, u32 length, bytes, u16 verdict, u32 outcome hash, u32 ledger records added,
 *            u16 chain head hash
 *   query    u64 time, u32 length, bytes, u32 answer hash
 *   end      nothing: the Raft entry ends
 *   state    the chain head (MACHINE_CHECK_BYTES) and the digest (HASH_BYTES)
 *
 * The kind has the bit EVENT_NEW_EDGE if the event was the first to reach some edge of the code.
 * A time is the difference in ms from the last command's, modulo 2^64, which compresses well. */
#ifndef FLORIN_REPLAY_FORMAT_H
#define FLORIN_REPLAY_FORMAT_H

#include "statemachine/machine.h"

enum event_kind { EVENT_COMMAND = 'c', EVENT_QUERY = 'q', EVENT_END = 'e', EVENT_STATE = 's' };
constexpr int EVENT_NEW_EDGE = 0x80;

/* FNV-1a, so that the check shares no code with the product. */
static inline uint32_t log_hash(const uint8_t *data, size_t len)
{
    uint32_t hash = 2166136261U;

    for (size_t i = 0; i < len; i++) {
        hash = (hash ^ data[i]) * 16777619U;
    }
    return hash;
}

/* 16 bits locate a divergence, because it persists. State events compare the whole head. */
static inline uint16_t log_head_hash(const struct machine *m)
{
    uint8_t head[MACHINE_CHECK_BYTES];

    machine_head(m, head);
    return (uint16_t)(log_hash(head, sizeof head) >> 16);
}

#endif
