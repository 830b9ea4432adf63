/* Has a node of another shard run a whole request; relay.h has the contract.
 *
 * Most requests forward only an encoded command or query. A backup, a stream or a change of
 * membership cannot be expressed that way, so its whole request is relayed, and the client may
 * still send it to any node.
 *
 * The client's credential does not travel. The other node trusts the caller, role and rights that
 * this node has authenticated, because the call is encrypted with the secret box key. The handler
 * there sees only the headers Accept, Content-Type and Last-Event-ID.
 *
 * Once the other node has accepted the request, it may outlast the deadline. If the call breaks
 * after the response has begun, the client gets a response that is cut short, because its status
 * has already been sent.
 *
 * A node that would answer 503 declines instead, and the request goes to the shard's next endpoint.
 * The request may also be sent again after a lost response, so it can run more than once. The other
 * node still checks that the caller's role and rights allow the route. */
#include "api/request/relay.h"

#include <stdio.h>

/* The flags of a relayed request. HAS_RIGHTS is safe to send: rights exist only from feature level
 * 3, so a release that does not know the flag never receives it. */
enum { IS_HEAD = 1, HAS_RIGHTS = 2 };

/* Appends a string with its NUL, so that the receiver can use it in place. An empty frame stands
 * for NULL. */
static void string_append(struct bytes *out, const char *text)
{
    frame_append(out, text, text == NULL ? 0 : strlen(text) + 1);
}

static const char *string_take(struct cursor *in)
{
    struct slice frame = {0};

    if (!frame_next(in, &frame) || (frame.len > 0 && frame.base[frame.len - 1] != '\0')) {
        in->failed = true;
    }
    return in->failed || frame.len == 0 ? NULL : frame.base;
}

static void string_copy(struct cursor *in, char *out, size_t size)
{
    const char *text = string_take(in);

    snprintf(out, size, "%s", text == NULL ? "" : text);
}

void relay_encode(const struct exchange *x, struct bytes *out)
{
    bool restricted = rights_restrict(&x->who.rights);

    string_append(out, x->method);
    string_append(out, x->path);
    string_append(out, x->query);
    string_append(out, x->headers.accept);
    string_append(out, x->headers.content_type);
    string_append(out, x->headers.last_event_id);
    string_append(out, x->remote);
    string_append(out, x->who.name);
    string_append(out, x->who.key);
    bytes_append_u8(out, (uint8_t)x->who.role);
    bytes_append_u8(out, (x->head ? IS_HEAD : 0) | (restricted ? HAS_RIGHTS : 0));
    if (restricted) {
        rights_append(&x->who.rights, out);
    }
    bytes_append(out, x->body.base, x->body.len);
}

int relay_decode(struct slice encoded, struct exchange *x)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    x->relayed = true;
    x->method = string_take(&in);
    x->path = string_take(&in);
    x->query = string_take(&in);
    x->headers.accept = string_take(&in);
    x->headers.content_type = string_take(&in);
    x->headers.last_event_id = string_take(&in);
    string_copy(&in, x->remote, sizeof x->remote);
    string_copy(&in, x->who.name, sizeof x->who.name);
    string_copy(&in, x->who.key, sizeof x->who.key);
    x->who.role = cursor_u8(&in);
    unsigned flags = cursor_u8(&in);

    x->head = (flags & IS_HEAD) != 0;
    if (flags & HAS_RIGHTS) {
        rights_take(&in, &x->who.rights);
    }
    x->body = (struct slice){(const char *)in.at, in.left};
    return in.failed || x->method == NULL || x->path == NULL || x->who.role > ROLE_AUDITOR ? -1 : 0;
}

int relay_send(const struct exchange *x, const struct shard_call *call, unsigned shard,
               bool (*receive)(void *context, struct slice data), void *context)
{
    struct rpc_call rpc = {
        .header.method = RPC_RELAY, .long_running = true, .receive = receive, .context = context};
    struct bytes request = {0};

    relay_encode(x, &request);
    rpc.body = slice_of_bytes(&request);
    int rc = shard_rpc(call, shard, &rpc, strcmp(x->method, "GET") != 0);
    bytes_release(&request);
    return rc;
}

static bool copy_to_client(void *context, struct slice data)
{
    struct exchange *x = context;
    struct cursor in = cursor_of(data.base, data.len);

    if (!x->responded) {
        x->status = cursor_u16(&in);
        x->responded = true;
    }
    return x->client->write(x->client->context, in.at, in.left);
}

int relay_to_client(struct exchange *x)
{
    struct shard_call call = routing_call(x);

    x->shards_used = SHARD_BIT(x->shard);
    if (relay_send(x, &call, x->shard, copy_to_client, x) != 0 && !x->responded) {
        return -1;
    }
    x->problem = (struct problem){0};
    return 0;
}
