/* The links' transport (transport.h): who the peers are, and what is sent to them. */
#include "consensus/peer/peer_private.h"

#include <stdlib.h>
#include <string.h>

#include "statemachine/base/alloc.h"

struct peer_link *peer_links_find(struct peer_links *links, uint64_t id)
{
    struct peer_link *link;

    for (link = links->links; link != NULL && link->id != id; link = link->next) {
    }
    return link;
}

static char *address_copy(const char *address)
{
    size_t size = strlen(address) + 1;

    return memcpy(xcalloc(1, size), address, size);
}

static void link_add(struct peer_links *links, uint64_t id, const char *address)
{
    struct peer_link *link = xcalloc(1, sizeof *link);

    link->links = links;
    link->id = id;
    link->address = address_copy(address);
    link->redial_at_ms = 0; /* with the timer's next turn */
    link->redial_wait_ms = PEER_REDIAL_FIRST_MS;
    link->next = links->links;
    links->links = link;
}

void peer_link_remove(struct peer_link *link)
{
    struct peer_link **at = &link->links->links;

    while (*at != link) {
        at = &(*at)->next;
    }
    *at = link->next;
    if (link->out != NULL) {
        peer_outbound_abandon(link->out);
    }
    free(link->address);
    free(link);
}

/* Also its connection to us: it shall come again as the stranger that it is now. */
static void drop_inbound_of(struct peer_links *links, uint64_t id)
{
    struct peer_inbound *in, *next;

    for (in = links->inbound; in != NULL; in = next) {
        next = in->next;
        if (in->handshake.peer == id) {
            peer_inbound_drop(in);
        }
    }
}

/* A link that is up must say that it goes down, and this may not be said from within set_peers:
 * the end of the turn does it. */
static void link_move(struct peer_link *link, const char *address)
{
    free(link->address);
    link->address = address_copy(address);
    link->told = false;
    link->redial_wait_ms = PEER_REDIAL_FIRST_MS;
    link->at_once_from_ms = 0;
    if (link->up) {
        link->moved = true;
        peer_links_dirty(link);
        return;
    }
    if (link->out != NULL) {
        peer_outbound_abandon(link->out);
        link->out = NULL;
    }
    link->redial_at_ms = 0;
}

static bool ids_hold(const uint64_t *ids, size_t n, uint64_t id)
{
    size_t i;

    for (i = 0; i < n && ids[i] != id; i++) {
    }
    return i < n;
}

static void set_peers(void *impl, const uint64_t *ids, const char *const *addresses, size_t n)
{
    struct peer_links *links = impl;
    struct peer_link *link, *next;
    size_t i;

    for (link = links->links; link != NULL; link = next) {
        next = link->next;
        if (!ids_hold(ids, n, link->id)) {
            drop_inbound_of(links, link->id);
            peer_link_remove(link);
        }
    }
    for (i = 0; i < n; i++) {
        link = peer_links_find(links, ids[i]);
        if (ids[i] == links->options.node_id || ids[i] == 0) {
            continue;
        }
        if (link == NULL) {
            link_add(links, ids[i], addresses[i]);
        } else if (strcmp(link->address, addresses[i]) != 0) {
            link_move(link, addresses[i]);
        }
    }
    peer_links_rearm(links);
}

static bool transport_send(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    struct peer_link *link = peer_links_find(impl, peer);

    if (link == NULL || !link->up || link->moved) {
        return false;
    }
    return peer_outbound_send(link->out, kind, frame);
}

static bool transport_connected(void *impl, uint64_t peer)
{
    const struct peer_link *link = peer_links_find(impl, peer);

    return link != NULL && link->up;
}

void peer_links_transport(struct peer_links *links, struct transport *transport)
{
    *transport = (struct transport){links, transport_send, transport_connected, set_peers};
}
