/* Asks other members of this node's cluster a question over the peer connections. node/ implements
 * this interface for api/. Each member replies with api_server_reply. No leader is needed, and the
 * Raft log is not involved. */
#ifndef FLORIN_PEER_RPC_H
#define FLORIN_PEER_RPC_H

#include "statemachine/base/bytes.h"

struct member_reply {
    uint64_t id; /* set by the caller, who leaves the rest zero and releases `body` */
    bool answered;
    struct bytes body;
};

struct peer_rpc {
    void *impl;
    /* Worker threads. Returns when all have replied or proved unreachable, or after timeout_ms. */
    void (*ask)(void *impl, struct slice question, struct member_reply *replies, size_t n,
                unsigned timeout_ms);
};

#endif
