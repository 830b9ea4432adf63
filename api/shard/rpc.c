/* Encodes and decodes the headers of the messages between shards; rpc.h has the contract.
 *
 * Shards are upgraded one at a time, so these messages pass between different releases. A decoder
 * rejects a header with an unknown method or with bytes left over. The layout therefore cannot
 * change, and a new field may be sent only under a flag, to a shard that is known to read it.
 *
 * RPC_TICKET carries a ticket, which is an encoded command or query, so the callee repeats neither
 * parsing nor authentication. The header names the deployment and the shard, so that a wrong
 * address cannot apply a command to another ledger. The header expires after a minute, and a replay
 * within that time acts like a retry. RPC_GAMES is exempt from the checks of name and time, because
 * a game list belongs to no shard: any node with the secret box key may ask for one. A call to a
 * report peer (api/monitor/report_peer.h) is checked by a secret of that node instead of by name.
 */
#include "api/shard/rpc.h"

#include "statemachine/types/texts.h"

const char *rpc_cause_name(enum rpc_cause cause)
{
    static const char *const names[RPC_CAUSES] = {
        [CAUSE_NONE] = "none",
        [CAUSE_UNREACHABLE] = "unreachable",
        [CAUSE_NO_LEADER] = "no_leader",
        [CAUSE_WRONG_CLUSTER] = "wrong_cluster",
        [CAUSE_RESTORED] = "restored",
        [CAUSE_CLOCK_SKEW] = "clock_skew",
        [CAUSE_SECRET_BOX] = "secret_box",
    };

    return names[cause];
}

enum rpc_cause rpc_cause_of(struct slice reason)
{
    if (slice_is(reason, RPC_CLOCK_TEXT)) {
        return CAUSE_CLOCK_SKEW;
    }
    if (slice_is(reason, RPC_NOT_A_SHARD_TEXT) || slice_is(reason, RPC_OTHER_SHARD_TEXT) ||
        slice_is(reason, "it " SHARD_REPLACED_TEXT)) {
        return CAUSE_WRONG_CLUSTER;
    }
    return slice_is(reason, "it " SHARD_RESTORED_TEXT) ? CAUSE_RESTORED : CAUSE_NO_LEADER;
}

static uint32_t count_offset(const struct rpc_header *header)
{
    return header->kind == TICKET_COMMANDS && (header->flags & RPC_ABOVE_LEVEL_2) ? 1 : 0;
}

void rpc_header_encode(const struct rpc_header *header, struct bytes *out)
{
    bytes_append_u8(out, (uint8_t)header->method);
    bytes_append_u8(out, (uint8_t)header->flags);
    bytes_append_u64(out, header->sent_at_ms);
    bytes_append_u32(out, header->timeout_ms);
    bytes_append(out, header->secret, sizeof header->secret);
    text_append(out, header->shard);
    bytes_append_u8(out, header->joining);
    text_append(out, header->request_id);
    bytes_append_u8(out, (uint8_t)header->kind);
    bytes_append_u32(out, header->n_commands + count_offset(header));
    if (header->flags & RPC_HAS_GENERATION) {
        text_append(out, header->cluster);
    }
}

int rpc_header_decode(struct slice encoded, struct rpc_header *header)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    header->method = cursor_u8(&in);
    header->flags = cursor_u8(&in);
    header->sent_at_ms = cursor_u64(&in);
    header->timeout_ms = cursor_u32(&in);
    cursor_copy(&in, header->secret, sizeof header->secret);
    header->shard = text_take_id(&in);
    header->joining = cursor_u8(&in) != 0;
    header->request_id = text_take_id(&in);
    header->kind = cursor_u8(&in);
    header->n_commands = cursor_u32(&in) - count_offset(header);
    header->cluster = header->flags & RPC_HAS_GENERATION ? text_take_id(&in) : slice_of("");
    return in.failed || in.left > 0 || header->method < RPC_TICKET ||
                   header->method > RPC_REPORTS || header->kind > TICKET_STALE_QUERY
               ? -1
               : 0;
}
